extension ChartAxis {
  /// A value of the axis as its ticks would call it: `21:07` on a clock, `90 min` on elapsed time.
  package func text(_ value: Double) -> String {
    AxisScale(self, values: [value], isTight: true, tickCount: 1).text(value)
  }
}

extension AxisScale {
  /// Fits an axis to values.
  /// - Parameters:
  ///   - values: What must be visible; numbers that are not finite are ignored.
  ///   - isTight: Whether the axis ends exactly with the values (as time does) or with a tick.
  ///   - tickCount: About how many ticks there should be.
  package init(_ axis: ChartAxis, values: some Sequence<Double>, isTight: Bool, tickCount: Int) {
    var label = axis.label
    let logarithmic = axis.scale == .logarithmic
    var low = Double.infinity
    var high = -Double.infinity
    for value in values where value.isFinite && (!logarithmic || value > 0) {
      low = min(low, value)
      high = max(high, value)
    }
    if low > high { (low, high) = logarithmic ? (1, 10) : (0, 1) }
    if axis.includesZero, axis.scale == .linear { (low, high) = (min(low, 0), max(high, 0)) }
    if let range = axis.range { (low, high) = (range.lowerBound, range.upperBound) }
    let fixed = isTight || axis.range != nil
    if logarithmic {
      let (lower, upper, ticks) = Self.logarithmic(low, high, isTight: fixed)
      self.init(scale: axis.scale, lower: lower, upper: upper, ticks: ticks, label: label)
      return
    }
    if low == high {
      let room = low == 0 ? 1 : abs(low) * 0.1
      (low, high) = (low - (axis.includesZero && low == 0 ? 0 : room), high + room)
    }
    let step: Double
    switch axis.scale {
    case .elapsed, .clock, .week, .stopwatch: step = AxisTicks.timeStep(for: (high - low) / Double(tickCount))
    case .linear, .logarithmic: step = AxisTicks.niceStep(for: (high - low) / Double(tickCount))
    }
    if !fixed {
      low = (low / step).rounded(.down) * step
      high = (high / step).rounded(.up) * step
    }
    let offset: Double
    switch axis.scale {
    case .clock(let start), .week(let start, _): offset = start
    case .linear, .logarithmic, .elapsed, .stopwatch: offset = 0
    }
    // Clock ticks stand on whole hours of the day, wherever the run starts.
    let first = ((low + offset) / step - 1e-9).rounded(.up)
    let last = ((high + offset) / step + 1e-9).rounded(.down)
    let count = max(0, Int(min(last - first, 100)))
    let values = (0...count).map { (first + Double($0)) * step - offset }
    // A rate or a size takes a larger prefix: 100 Tbit/s, not 100k Gbit/s.
    var factor = 1.0
    if case let largest = max(abs(low), abs(high)), largest >= 9_990,
      axis.unit.hasSuffix("bit/s") || axis.unit.hasSuffix("B")
    {
      let unit = DisplayUnit(for: largest, in: axis.unit)
      (factor, label) = (unit.factor, ChartAxis(axis.title, unit: unit.name).label)
    }
    let labels = AxisTicks.labels(values.map { $0 * factor }, step: step * factor, scale: axis.scale)
    let ticks =
      axis.namedTicks?.map { Tick(value: $0.value, label: $0.label) }
      ?? zip(values, labels).map { Tick(value: $0 == 0 ? 0 : $0, label: $1) }
    self.init(scale: axis.scale, lower: low, upper: high, ticks: ticks, label: label)
  }

  /// Decades between two numbers, and where there are few also their twos and fives.
  private static func logarithmic(_ low: Double, _ high: Double, isTight: Bool) -> (Double, Double, [Tick]) {
    var values: [Double] = []
    var decade = AxisTicks.decade(below: max(low, .leastNormalMagnitude))
    while decade <= high, values.count < 400 {
      values += [decade, 2 * decade, 5 * decade]
      decade *= 10
    }
    values.append(decade)
    let lower = isTight ? low : values.last { $0 <= low * (1 + 1e-12) } ?? low
    let upper = isTight ? high : values.first { $0 >= high * (1 - 1e-12) } ?? high
    var shown = values.filter { $0 >= lower * (1 - 1e-12) && $0 <= upper * (1 + 1e-12) }
    // A narrow range may hold none of these.
    if shown.count < 4, lower < upper, isTight {
      let step = AxisTicks.niceStep(for: (upper - lower) / 5)
      shown = stride(from: (lower / step).rounded(.up) * step, through: upper, by: step).map(\.self)
    }
    if shown.count > 10 { shown = shown.filter { abs($0 / AxisTicks.decade(below: $0) - 1) < 1e-6 } }
    return (lower, upper == lower ? lower * 10 : upper, shown.map { Tick(value: $0, label: DisplayNumber.scaled($0)) })
  }

  /// `21:00 to 21:05`, or a single value.
  package func text(_ range: ClosedRange<Double>) -> String {
    let (from, to) = (text(range.lowerBound), text(range.upperBound))
    return from == to ? from : "\(from) to \(to)"
  }

  /// A value as the axis labels it, for tooltips.
  func text(_ value: Double) -> String {
    switch scale {
    case .linear, .logarithmic: DisplayNumber.significant(value)
    case .clock, .week: AxisTicks.labels([value], step: 1, scale: scale).first ?? ""
    case .elapsed: AxisTicks.labels([(value * 1_000).rounded() / 1_000], step: 1, scale: scale).first ?? ""
    case .stopwatch: AxisTicks.labels([value], step: 0.1, scale: scale).first ?? ""
    }
  }
}
