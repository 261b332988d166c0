// A small table that is made to be read, not to be computed with: texts that are already rounded, some of them marked.

package import TextFormats

/// A table for people in which some fields stand out.
package struct MarkedTable: Sendable {
  /// One field.
  package struct Cell: Sendable, ExpressibleByStringInterpolation {
    /// What it says.
    package var text: String
    /// Whether it stands out: bold on a page, with an asterisk on a terminal.
    package var isMarked: Bool

    /// A field.
    package init(_ text: String, isMarked: Bool = false) {
      self.text = text
      self.isMarked = isMarked
    }

    /// A field that does not stand out.
    package init(stringLiteral text: String) { self.init(text) }
  }

  /// The columns; their names are shown as they are.
  package let columns: [Table.Column]
  /// The rows, each with a field a column.
  package private(set) var rows: [[Cell]] = []

  /// Whether a page lets its reader sort and filter the rows.
  package var isSortable = false

  /// Whether it is narrow enough to stay a table on a phone, where each row of other tables becomes a card.
  package var isNarrow = false

  /// The columns that a narrow terminal may drop, the least important first.
  package var optionalColumns: [Int] = []

  /// A table without rows.
  package init(_ columns: [Table.Column]) { self.columns = columns }

  /// Adds a row.
  /// - Precondition: It has one field a column.
  package mutating func append(_ row: [Cell]) {
    precondition(row.count == columns.count, "a row has a field a column")
    rows.append(row)
  }
}
