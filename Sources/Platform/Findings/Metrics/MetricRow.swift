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
    // Rankings call this often, and without optimisation `first(where:)` would copy every row.
    withUnsafeBufferPointer { rows in
      guard var row = rows.baseAddress else { return nil }
      let (name, end) = (metric.name, row + rows.count)
      while row != end {
        if row.pointee.metric == name, row.pointee.entity == "all", row.pointee.component == metric.component {
          return row.pointee.value
        }
        row += 1
      }
      return nil
    }
  }

  /// The rows of a metric that have a value, of any entity.
  package func finiteRows(named name: String) -> [MetricRow] { filter { $0.metric == name && $0.value.isFinite } }
}
