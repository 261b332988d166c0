// Ranges of a scenario's value, as people write them: `1TB..20TB`, `2..16`, `0.5..0.9`.

import SimEngine
package import TextFormats

/// A range of numbers or of quantities of one kind.
///
/// Values in it are round numbers: they are read by people and stand in the names of configurations.
package struct ValueRange: Sendable, Equatable {
  /// What is counted.
  private enum Scale: Sendable, Equatable {
    case whole
    case decimal
    case quantity(QuantityKind)
  }

  private let scale: Scale
  /// Ends in base units: a billionth of one for decimal numbers, so that every value is a whole number of them.
  private let lowest: Double
  private let highest: Double
  /// The range as it was written.
  package let text: String

  /// A range from one value to a greater one.
  /// - Throws: `QuantityError` where the ends are no numbers, of different kinds, or in the wrong order.
  package init(from first: String, to last: String) throws(QuantityError) {
    try self.init(from: first, to: last, hasFractions: false)
  }

  /// The same; with `hasFractions` it has decimal values between whole ends too.
  package init(from first: String, to last: String, hasFractions: Bool) throws(QuantityError) {
    text = "\(first)..\(last)"
    if !hasFractions, let first = Int64(first), let last = Int64(last) {
      (scale, lowest, highest) = (.whole, Double(first), Double(last))
    } else if let first = Double(first), let last = Double(last), first.isFinite, last.isFinite {
      (scale, lowest, highest) = (.decimal, (first * Self.billion).rounded(), (last * Self.billion).rounded())
    } else if let found = Self.quantities(first, last) {
      (scale, lowest, highest) = (.quantity(found.kind), Double(found.first), Double(found.last))
    } else {
      throw QuantityError(
        "'\(first)' and '\(last)' are not two numbers or quantities of the same kind",
        suggestion: "for example 1TB,20TB")
    }
    guard lowest < highest else {
      throw QuantityError("'\(first)' is not less than '\(last)'", suggestion: "the lower end comes first")
    }
  }

  private static func quantities(_ first: String, _ last: String) -> (kind: QuantityKind, first: Int64, last: Int64)? {
    for kind in [QuantityKind.duration, .bitRate, .byteSize] {
      if let first = try? Quantity.baseUnits(first, kind), let last = try? Quantity.baseUnits(last, kind) {
        return (kind, first, last)
      }
    }
    return nil
  }

  /// The value at a share of the way from the lower end to the upper one, rounded to so many digits.
  ///
  /// Where the ends are an order of magnitude apart the way is measured in ratios, so that 1TB..100TB is half done at
  /// 10TB.
  package func value(at share: Double, digits: Int = 2) -> String {
    let value =
      isLogarithmic
      ? lowest * DeterministicMath.exp(share * DeterministicMath.log(highest / lowest))
      : lowest + share * (highest - lowest)
    return text(min(max(Self.rounded(value, digits: digits), lowest), highest))
  }

  /// All values of so many digits from the lower end to the upper one, both included, in rising order.
  package func values(digits: Int = 2) -> [String] {
    var values = [lowest]
    while let last = values.last, last < highest {
      let step = Self.step(last, digits: digits)
      values.append(min(((last / step).rounded(.down) + 1) * step, highest))
    }
    return values.map(text)
  }

  /// The same with one more value, which has the range's spelling.
  package func values(including value: String?) -> [String] {
    var all = values()
    guard let value, !all.contains(value) else { return all }
    all.insert(value, at: all.firstIndex { share(of: $0) > share(of: value) } ?? all.count)
    return all
  }

  /// A value as the range writes it; `nil` if it is of another kind or outside.
  package func spelling(of value: String) -> String? {
    baseUnits(value).flatMap { (lowest...highest).contains($0) ? text($0) : nil }
  }

  /// The inverse of `value(at:)`.
  package func share(of value: String) -> Double {
    let units = baseUnits(value) ?? lowest
    return isLogarithmic
      ? DeterministicMath.log(units / lowest) / DeterministicMath.log(highest / lowest)
      : (units - lowest) / (highest - lowest)
  }

  private var isLogarithmic: Bool { lowest > 0 && highest >= 10 * lowest }

  private func baseUnits(_ value: String) -> Double? {
    switch scale {
    case .whole: Int64(value).map { Double($0) }
    case .decimal: Double(value).map { ($0 * Self.billion).rounded() }
    case .quantity(let kind): (try? Quantity.baseUnits(value, kind)).map { Double($0) }
    }
  }

  private static let billion = 1e9

  /// The worth of the last of so many digits of a number of base units, at least one.
  private static func step(_ value: Double, digits: Int) -> Double {
    var step = 1.0
    var first = abs(value)
    for _ in 1..<digits { first /= 10 }
    while step * 10 <= first { step *= 10 }
    return step
  }

  private static func rounded(_ value: Double, digits: Int) -> Double {
    let step = step(value, digits: digits)
    return (value / step).rounded() * step
  }

  private func text(_ value: Double) -> String {
    switch scale {
    case .whole: "\(Int64(value.rounded()))"
    case .decimal: NumberText.shortest(value.rounded() / Self.billion)
    case .quantity(let kind): Quantity.text(baseUnits: Int64(value.rounded()), kind)
    }
  }
}
