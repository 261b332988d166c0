package import Scenarios
package import TextFormats

extension Table {
  /// The rows of timeseries.csv.
  ///
  /// - Parameter calendar: `nil` leaves the day and the time of day empty, as a checkpoint has them.
  package init(series metrics: [MetricRow], fields: [TableSchema.Field], calendar: EventCalendar?) {
    self.init(fields: fields)
    var windowEnd: Double?
    var clock: (day: Int, time: String)?
    for metric in metrics {
      if metric.timeS != windowEnd {
        windowEnd = metric.timeS
        clock = windowEnd.flatMap { calendar?.dayAndTime(atSeconds: $0) }
      }
      append(known: metric.timeS)
      append(fieldsOf: metric)
      if let clock { append(Int64(clock.day)) } else { appendEmpty() }
      append(clock?.time ?? "")
      endRow()
    }
  }

  /// Adds the fields of `TableSchema.metricValue` to the row that was begun.
  package mutating func append(fieldsOf metric: MetricRow) {
    append(metric.component)
    append(metric.entity)
    append(metric.metric)
    append(metric.unit)
    append(known: metric.value)
  }
}
