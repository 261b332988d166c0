import TextFormats

/// One value of a run, as a line of summary.csv or timeseries.csv has it.
public struct MetricRow: Sendable, Equatable {
  /// Part of the platform: `viewers`, `player`, `cdn`, `origin`, `network`, `engine`.
  public var component: String
  /// Which one: `all`, or for example `edge-3`.
  public var entity: String
  /// Name of the metric.
  public var metric: String
  /// Unit of the value; empty for ratios and counts.
  public var unit: String
  /// The value; NaN where nothing was observed.
  public var value: Double
  /// End of the window in seconds of simulated time, for time series.
  public var timeS: Double?

  /// A row.
  package init(
    component: String, entity: String = "all", metric: String, unit: String = "", value: Double, timeS: Double? = nil
  ) {
    self.component = component
    self.entity = entity
    self.metric = metric
    self.unit = unit
    self.value = value
    self.timeS = timeS
  }

  /// Two rows without a value are equal, so that the tables of equal runs are.
  public static func == (left: MetricRow, right: MetricRow) -> Bool {
    (left.component, left.entity, left.metric, left.unit, left.timeS) == (
      right.component, right.entity, right.metric, right.unit, right.timeS
    )
      && (left.value == right.value || left.value.isNaN && right.value.isNaN)
  }
}

extension [MetricRow] {
  /// The value of a platform-wide metric.
  package func value(of metric: Metric) -> Double? {
    first { $0.metric == metric.name && $0.entity == "all" && $0.component == metric.component }?.value
  }

  /// The rows by the ends of their windows; those of one window keep their order.
  package var inTimeOrder: [MetricRow] {
    let byTime = Dictionary(grouping: indices) { self[$0].timeS ?? 0 }
    var ordered: [MetricRow] = []
    ordered.reserveCapacity(count)
    for time in byTime.keys.sortedOutOfLine() {
      for index in byTime[time] ?? [] { ordered.append(self[index]) }
    }
    return ordered
  }

  /// Keeps so many significant digits of each value, and all before the decimal point.
  package mutating func round(toDigits digits: Int) {
    guard digits < 16 else { return }
    let limit = (1..<digits).reduce(1.0) { power, _ in power * 10 }
    for index in indices where self[index].value != 0 {
      let value = self[index].value
      var scale = 1.0
      // Larger powers of ten are not exact.
      while abs(value) * scale < limit, scale < 1e22 { scale *= 10 }
      if scale < 1e22 { self[index].value = (value * scale).rounded() / scale }
    }
  }

  /// The rows of a metric that have a value, of any entity.
  package func finiteRows(named name: String) -> [MetricRow] { filter { $0.metric == name && $0.value.isFinite } }
}
