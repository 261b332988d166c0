// Axes: what they measure, where a value lies on them, and where their ticks stand.

package struct ChartAxis: Sendable {
  /// How values lie on the axis.
  package enum Scale: Sendable, Equatable {
    /// Evenly.
    case linear
    /// By their logarithm; values up to zero are left out.
    case logarithmic
    /// Seconds, labelled as spans of time: `30 min`, `2 h`.
    case elapsed
    /// Seconds, labelled as times of day; the value 0 is this many seconds after midnight.
    case clock(startSeconds: Double)
    /// The same with weekdays; Monday is 0.
    case week(startSeconds: Double, weekday: Int)
    /// Seconds, labelled as minutes and seconds: `2:30`.
    case stopwatch
  }

  /// What the axis measures.
  package var title: String
  /// Its unit; empty for plain numbers.
  package var unit: String
  /// How values lie on it.
  package var scale: Scale
  /// Whether zero is shown even if no value is near it.
  ///
  /// Bars and areas always show zero.
  package var includesZero: Bool
  /// The range shown; `nil` to follow the values.
  package var range: ClosedRange<Double>?
  /// Ticks in place of the automatic ones.
  package var namedTicks: [(value: Double, label: String)]?

  package init(
    _ title: String, unit: String = "", scale: Scale = .linear, includesZero: Bool = true,
    range: ClosedRange<Double>? = nil
  ) {
    self.title = title
    self.unit = unit
    self.scale = scale
    self.includesZero = includesZero
    self.range = range
  }

  /// `Concurrency [viewers]`; times carry their units in the labels.
  package var label: String { unit.isEmpty ? title : "\(title) [\(unit)]" }
}

/// An axis fitted to values: a range and ticks.
package struct AxisScale {
  package struct Tick: Equatable {
    package var value: Double
    package var label: String

    package init(value: Double, label: String) {
      self.value = value
      self.label = label
    }
  }

  package let scale: ChartAxis.Scale
  package let lower: Double
  package let upper: Double
  package let ticks: [Tick]
  /// The title of the axis, with the unit of its ticks.
  package let label: String

  package var range: ClosedRange<Double> { lower...upper }

  /// An axis whose range and ticks have been chosen.
  package init(scale: ChartAxis.Scale, lower: Double, upper: Double, ticks: [Tick], label: String) {
    self.scale = scale
    self.lower = lower
    self.upper = upper
    self.ticks = ticks
    self.label = label
  }

  /// Where a value lies, 0 at the lower end and 1 at the upper; `nil` where it has no place.
  package func position(_ value: Double) -> Double? {
    guard value.isFinite else { return nil }
    guard scale == .logarithmic else { return (value - lower) / (upper - lower) }
    guard value > 0 else { return nil }
    return Self.log2(value / lower) / Self.log2(upper / lower)
  }

  /// The logarithm to base 2 of a positive number, by the series of 2 artanh for the significand.
  static func log2(_ number: Double) -> Double {
    let ratio = (number.significand - 1) / (number.significand + 1)
    var term = ratio
    var sum = 0.0
    for odd in stride(from: 1.0, through: 41, by: 2) {
      sum += term / odd
      term *= ratio * ratio
    }
    return Double(number.exponent) + 2 * sum / 0.693_147_180_559_945_3
  }
}
