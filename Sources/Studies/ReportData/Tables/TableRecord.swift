package import TextFormats

/// A row of a results table, whose fields are found by the names of their columns.
package struct TableRecord {
  fileprivate let columns: [String: Int]
  fileprivate let fields: [Table.Cell]

  /// Empty where the table lacks the column.
  package subscript(column: String) -> String { cell(column).plainText }

  package func number(_ column: String) -> Double? {
    let cell = cell(column)
    let number = if case .number(let number) = cell { number } else { Double(cell.plainText) ?? .nan }
    return number.isFinite ? number : nil
  }

  private func cell(_ column: String) -> Table.Cell {
    columns[column].flatMap { $0 < fields.count ? fields[$0] : nil } ?? .empty
  }
}

extension TableRecord {
  package init(_ cells: KeyValuePairs<String, String>) {
    self.init(
      columns: Dictionary(zip(cells.map(\.key), 0...), uniquingKeysWith: min), fields: cells.map { .text($0.value) })
  }

  /// The rows of a table that was read as text.
  package static func all(in table: (columns: [String], rows: [[String]])) -> [TableRecord] {
    let columns = Dictionary(table.columns.enumerated().map { ($1, $0) }, uniquingKeysWith: min)
    return table.rows.map { TableRecord(columns: columns, fields: $0.map(Table.Cell.text)) }
  }
}

extension Table {
  package var records: [TableRecord] {
    // determinism: `columns` is the table's array here
    let places = Dictionary(columns.enumerated().map { ($1.name, $0) }, uniquingKeysWith: Swift.min)
    return rows.map { TableRecord(columns: places, fields: $0) }
  }
}

extension TableReader {
  /// The fields of all rows that have not been read yet.
  package func remainingTexts() throws -> [[String]] {
    var rows: [[String]] = []
    while let row = try next() { rows.append(row.texts) }
    return rows
  }
}

extension [TableRecord] {
  /// The rows of one run.
  package func rows(of run: ResultFolder.Run) -> [TableRecord] {
    filter { $0["configuration"] == run.configuration && $0["replication"] == run.replication }
  }

  /// The rows that agree in some columns, in the order of their first row.
  package func grouped(by names: String...) -> [[TableRecord]] {
    var (groups, places) = ([[TableRecord]](), [[String]: Int]())
    for row in self {
      let key = names.map { row[$0] }
      if places[key] == nil {
        places[key] = groups.count
        groups.append([])
      }
      groups[places[key] ?? 0].append(row)
    }
    return groups
  }

  /// The mean of a column; NaN where it is empty.
  package func mean(_ column: String) -> Double {
    let values = compactMap { $0.number(column) }
    return values.reduce(0, +) / Double(values.count)
  }
}
