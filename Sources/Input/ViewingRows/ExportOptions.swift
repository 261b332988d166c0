package import TextFormats

/// What the user says about session exports and tables of daily plays.
package struct ExportOptions: Sendable {
  /// What one row is; the raw values are those of `--rows`.
  package enum RowKind: String, CaseIterable, Sendable {
    case sessions
    /// The plays of a title in a period.
    case counts
    /// The plays of a title so far.
    case totals
  }

  /// The part of a record that is fitted.
  package struct Part: Sendable {
    /// Seconds since 1970 on the local clock; `to` is the end of the part.
    package var from: Double?
    package var to: Double?
    /// Hours from the start.
    package var hours: ClosedRange<Double>?
  }

  /// By role: the name or number of the column, or `none`.
  package var columns: [ColumnRole: (name: String, unit: StatedUnit?)] = [:]
  /// `nil` to decide by the values.
  package var rows: RowKind?
  package var part = Part()
  package var dateOrder: DateOrder?
  /// The sites that the user has named, which are never merged.
  package var keptSites: [String] = []
  /// For titles and sessions whose own values the table lacks.
  package var lengthS: Double?
  package var kbps: Double?

  package init() {}
}
