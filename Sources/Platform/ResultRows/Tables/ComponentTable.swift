/// A table that one component leaves beside the common ones, for example cluster_events.csv.
package struct ComponentTable: Sendable, Equatable {
  /// Name of the file without `.csv`.
  package var name: String
  /// Names of the columns, units included.
  package var columns: [String]
  /// The rows; each has a field for every column.
  package var rows: [[Field]]

  /// A field of a row.
  package enum Field: Sendable, Equatable {
    /// Words.
    case text(String)
    /// A whole number.
    case integer(Int64)
    /// A number; nothing is written where it is not known.
    case number(Double?)
  }

  /// A table.
  package init(name: String, columns: [String], rows: [[Field]] = []) {
    self.name = name
    self.columns = columns
    self.rows = rows
  }
}

extension ComponentTable {
  package init(_ schema: TableSchema, rows: [[Field]] = []) {
    self.init(name: schema.name, columns: schema.names, rows: rows)
  }
}
