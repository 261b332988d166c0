// The three ways in which a table is read by others: CSV by programs, JSON by scripts, aligned columns by people.

/// How a table is printed.
package enum TableFormat: String, CaseIterable, Sendable {
  /// Aligned columns for people.
  case table
  /// RFC 4180: a header row, LF, quotes only where they are needed, numbers as the shortest text that reads back the
  /// same; `inf`, `-inf` and `nan` for what is not finite, which pandas, R and DuckDB read as such.
  case csv
  /// An array of objects.
  case json
}

/// Turns rows into text, piece by piece.
///
/// A text in a column of numbers that is one keeps its digits and stands in JSON without quotes.
///
/// Aligned columns are as wide as the first piece needs; a longer field further down moves the rest of its row.
package struct TableText {
  private let columns: [Table.Column]
  private let format: TableFormat
  /// Rows printed so far.
  package private(set) var rowCount = 0
  private var hasBegun = false
  private var layout: ColumnLayout
  /// What stands before the value of each column in JSON.
  private var keys: [[UInt8]] = []
  /// An aligned field before its place is known.
  private var scratch: [UInt8] = []

  package init(_ columns: [Table.Column], _ format: TableFormat) {
    self.columns = columns
    self.format = format
    layout = ColumnLayout(columns, fitting: [])
    if format == .json {
      keys = columns.enumerated().map { index, column in
        Array("\(index == 0 ? "" : ",")\n    \(JSONValue.text(column.name).text()): ".utf8)
      }
    }
  }

  /// Appends rows to the text.
  ///
  /// - Parameter leading: what every row begins with; its cells and those of the rows fill the columns.
  package mutating func append(_ rows: Table, after leading: [Table.Cell] = [], to text: inout [UInt8]) {
    precondition(leading.count + rows.columns.count == columns.count, "rows of other columns than the table has")
    begin(rows, leading, &text)
    var reader = rows.fields.makeReader()
    var head = Table(Array(columns.prefix(leading.count)))
    head.append(leading)
    var headReader = head.fields.makeReader()
    var start: [UInt8] = []
    for index in leading.indices { append(headReader.nextField(), of: headReader.bytes, index, &start) }
    for _ in 0..<rows.count {
      if format == .json { text.append(contentsOf: (rowCount == 0 ? "[\n  {" : ",\n  {").utf8) }
      text += start
      for index in leading.count..<columns.count { append(reader.nextField(), of: reader.bytes, index, &text) }
      endRow(&text)
    }
  }

  /// Ends the text.
  package mutating func end(_ text: inout [UInt8]) {
    begin(Table(columns), [], &text)
    if format == .json { text.append(contentsOf: (rowCount == 0 ? "[]\n" : "\n]\n").utf8) }
  }

  /// Prints the header, once.
  private mutating func begin(_ rows: Table, _ leading: [Table.Cell], _ text: inout [UInt8]) {
    guard !hasBegun else { return }
    hasBegun = true
    switch format {
    case .json: break
    case .csv:
      for (index, column) in columns.enumerated() {
        if index > 0 { text.append(UInt8(ascii: ",")) }
        CSVText.append(Array(column.name.utf8)[...], to: &text)
      }
      text.append(UInt8(ascii: "\n"))
    case .table:
      var widths = columns.map(\.name.count)
      for (index, cell) in leading.enumerated() { widths[index] = max(widths[index], cell.displayText.count) }
      var reader = rows.fields.makeReader()
      for _ in 0..<rows.count {
        for index in leading.count..<columns.count {
          display(reader.nextField(), of: reader.bytes)
          widths[index] = max(widths[index], scratchWidth)
        }
      }
      layout.widths = widths
      for (index, column) in columns.enumerated() {
        scratch = Array(column.name.shortened(to: .max).utf8)
        layout.append(scratch, width: scratchWidth, in: index, to: &text)
      }
      ColumnLayout.endLine(&text)
      text.append(contentsOf: layout.line(layout.rule, in: columns.indices).utf8)
    }
  }

  private mutating func append(_ field: TableFields.Field, of bytes: [UInt8], _ index: Int, _ text: inout [UInt8]) {
    switch format {
    case .csv:
      if index > 0 { text.append(UInt8(ascii: ",")) }
      if case .text(let range) = field, !columns[index].ownTexts.isEmpty {
        let isOwn = columns[index].ownTexts.contains(String(decoding: bytes[range], as: UTF8.self))
        CSVText.append(bytes[range], guardsFormulas: !isOwn, to: &text)
      } else {
        CSVText.append(field, of: bytes, to: &text)
      }
    case .json:
      text.append(contentsOf: keys[index])
      switch field {
      case .empty: text.append(contentsOf: "null".utf8)
      case .number(let number) where !number.isFinite: text.append(contentsOf: "null".utf8)
      case .text(let range):
        let string = String(decoding: bytes[range], as: UTF8.self)
        // RFC 8259 section 6: no leading zeros, no bare points.
        let isNumber =
          columns[index].kind == .number
          && string.wholeMatch(of: /-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?/) != nil
        text.append(contentsOf: isNumber ? string.utf8 : JSONValue.text(string).text().utf8)
      default: CSVText.append(field, of: bytes, to: &text)
      }
    case .table:
      display(field, of: bytes)
      layout.append(scratch, width: scratchWidth, in: index, to: &text)
    }
  }

  private mutating func endRow(_ text: inout [UInt8]) {
    rowCount += 1
    switch format {
    case .csv: text.append(UInt8(ascii: "\n"))
    case .json: text.append(contentsOf: "\n  }".utf8)
    case .table: ColumnLayout.endLine(&text)
    }
  }

  // MARK: Aligned columns

  /// Puts a field for people into `scratch`.
  private mutating func display(_ field: TableFields.Field, of bytes: [UInt8]) {
    scratch.removeAll(keepingCapacity: true)
    switch field {
    case .empty: break
    case .integer(let integer): NumberText.append(integer, to: &scratch)
    case .number(let number): scratch.append(contentsOf: NumberText.significant(number).utf8)
    case .text(let range) where bytes[range].allSatisfy { (0x20..<0x7F).contains($0) }:
      scratch.append(contentsOf: bytes[range])
    case .text(let range):
      scratch.append(contentsOf: String(decoding: bytes[range], as: UTF8.self).shortened(to: .max).utf8)
    }
  }

  /// Characters of the field in `scratch`, as a reader counts them.
  private var scratchWidth: Int {
    scratch.allSatisfy { $0 < 0x80 } ? scratch.count : String(decoding: scratch, as: UTF8.self).count
  }
}

extension Table {
  package func text(_ format: TableFormat) -> String {
    var printer = TableText(columns, format)
    var text: [UInt8] = []
    printer.append(self, to: &text)
    printer.end(&text)
    return String(decoding: text, as: UTF8.self)
  }
}

extension Table.Cell {
  /// The field for people: numbers rounded to five digits.
  package var displayText: String {
    if case .number(let number) = self { return NumberText.significant(number) }
    return plainText
  }
}
