package import TextFormats

/// The one reader of the tables that have a metric in each row, such as summary.csv and timeseries.csv.
package enum MetricReader {
  package struct Row {
    package let run: ResultFolder.Run
    package let key: ResultFolder.Key
    package let unit: String
    /// NaN where the field is empty.
    package let value: Double
    /// The end of the window; `nil` unless the table is read as a time series.
    package let time: Double?
    /// The fields of the further columns that were asked for.
    package let others: [String]

    package init(
      run: ResultFolder.Run, key: ResultFolder.Key, unit: String, value: Double, time: Double?, others: [String] = []
    ) {
      self.run = run
      self.key = key
      self.unit = unit
      self.value = value
      self.time = time
      self.others = others
    }
  }

  /// Calls `body` with each row.
  ///
  /// - Throws: `InputError` for a missing column, a short row, or a value that is no number.
  package static func read(
    _ input: TextInput, source: String, isSeries: Bool = false, others: [String] = [], _ body: (Row) throws -> Void
  ) throws {
    let common = ["configuration", "replication", "component", "entity", "metric", "unit", "value"]
    let names = common + (isSeries ? ["t_s"] : []) + others
    let reader = try TableReader(input, columns: names)
    let columns = try reader.header.find(names, others: .ignore).required
    let widest = columns.max() ?? 0
    while let row = try reader.next() {
      // simrun writes every cell, so a short row is a file that was cut off.
      guard row.writtenCount > widest else {
        throw InputError(InputPlace(source: source, line: row.line), "the row has only \(row.writtenCount) fields")
      }
      func number(_ column: Int) throws -> Double { row[column].isEmpty ? .nan : try row.double(column) }
      try body(
        Row(
          run: .init(configuration: row[columns[0]], replication: row[columns[1]]),
          key: .init(component: row[columns[2]], entity: row[columns[3]], metric: row[columns[4]]),
          unit: row[columns[5]], value: try number(columns[6]), time: isSeries ? try number(columns[7]) : nil,
          others: columns.suffix(others.count).map { row[$0] }))
    }
  }
}
