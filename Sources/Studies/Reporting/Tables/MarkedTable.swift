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

  /// A table without rows.
  package init(_ columns: [Table.Column]) { self.columns = columns }

  /// Adds a row.
  /// - Precondition: It has one field a column.
  package mutating func append(_ row: [Cell]) {
    precondition(row.count == columns.count, "a row has a field a column")
    rows.append(row)
  }

  /// The table for a terminal: aligned columns, an asterisk behind what is marked.
  ///
  /// - Parameter shown: numbers of the rows that are shown; all by default.
  package func text(rows shown: [Int]? = nil) -> String {
    let shown = shown ?? Array(rows.indices)
    // Where a column has a mark, all its fields leave room for one, so that digits stay below digits.
    let hasMark = columns.indices.map { column in shown.contains { rows[$0][column].isMarked } }
    func field(_ cell: Cell, _ column: Int) -> String {
      cell.text + (cell.isMarked ? "*" : hasMark[column] ? " " : "")
    }
    var lines = [columns.indices.map { columns[$0].name + (hasMark[$0] ? " " : "") }]
    lines += shown.map { row in columns.indices.map { field(rows[row][$0], $0) } }
    let widths = columns.indices.map { column in lines.map { $0[column].count }.max() ?? 0 }
    return lines.map { line in
      let fields = columns.indices.map { column in
        let space = String(repeating: " ", count: widths[column] - line[column].count)
        return columns[column].kind == .number ? space + line[column] : line[column] + space
      }
      var text = fields.joined(separator: "  ")
      while text.last == " " { text.removeLast() }
      return text + "\n"
    }.joined()
  }
}
