// The one reader of tables, row by row: files may be far larger than memory.

/// Reads a table as programs and spreadsheets write it.
///
/// It detects the delimiter, skips titles and comments above the header and empty rows below it, and finds columns by
/// name in any letter case. Missing trailing cells are empty.
///
/// ```swift
/// let table = try TableReader(TextInput(path: "titles.csv"), columns: ["name", "length_s"])
/// let columns = try table.header.find(["name", "length_s"]).required
/// while let row = try table.next() {
///   let seconds = try row.double(columns[1])
/// }
/// ```
package final class TableReader {
  /// How the table is written.
  package let layout: TableLayout
  /// Name of the input in messages.
  package var source: String { records.input.source }
  /// The columns; it has no names if the table begins with data.
  package let header: TableHeader
  /// The line on which the last row starts.
  package var line: Int { records.line }

  private let records: RecordReader
  /// Cells of the header, 0 without one.
  private let width: Int
  private let totalsLine: Int
  /// The rows that are named like sums, and were read as data.
  private var totals: [(place: InputPlace, label: String)] = []
  /// First byte of the header line, to recognise it again in concatenated files.
  private let headerStart: UInt8?

  /// Reads the beginning of a table, up to and including its header.
  ///
  /// - Throws: `InputError` for an empty text where a header is needed; what `TextInput` throws.
  package init(_ input: TextInput, _ hints: TableLayout.Hints) throws {
    let sample = try input.sample()
    layout = TableLayout(sample: sample.text, isWholeInput: sample.isWholeInput, hints)
    records = RecordReader(input, delimiter: layout.delimiter)
    let rows = layout.rows
    header = TableHeader(names: layout.readerNames, place: InputPlace(source: input.source, line: layout.firstLine)) {
      index in
      rows.contains { index < $0.count && !$0[index].isEmpty }
    }
    width = layout.names.count
    totalsLine = layout.totalsLine ?? -1
    while input.lineNumber + 1 < layout.firstLine, try input.nextLine() != nil {}
    if width > 0 || !hints.allowsBareData { _ = try records.next() }
    headerStart = width > 1 ? records.text.first : nil
    if width == 0 && !hints.allowsBareData {
      throw InputError(InputPlace(source: input.source, line: 1), "expected a header row, but the text is empty")
    }
  }

  /// Reads the beginning of a table whose header has some of these names.
  package convenience init(_ input: TextInput, columns: [String]) throws {
    try self.init(input, TableLayout.Hints(columns: columns))
  }

  // MARK: Rows

  /// The next row, with at least as many cells as the header; `nil` at the end.
  ///
  /// - Throws: `InputError` for malformed quoting and a row that is longer than the header.
  package func next() throws -> CSVRow? {
    guard let cells = try nextCells() else {
      guard let first = totals.first else { return nil }
      let others = WarningText.likewise(totals.dropFirst().map { "line \($0.place.line ?? 0)" })
      InputWarnings.post(
        first.place, "the row '\(first.label)' is read as data" + others, suggestion: "remove it if it is a sum")
      return nil
    }
    let row = row(cells)
    if cells[0].first == UInt8(ascii: "T"), TableLayout.isTotalsLabel(row[0]) { totals.append((row.place(0), row[0])) }
    return row
  }

  /// A copy of the cells that `nextCells` has just returned.
  package func row(_ cells: RowCells) -> CSVRow {
    var row = CSVRow(source: source, line: line, marks: layout.marks, units: layout.conversions)
    for cell in cells { row.append(CSVText.withoutFormulaGuard(cell)) }
    row.pad(to: width)
    return row
  }

  /// The cells of the next row without copying them; there may be fewer than the header has.
  package func nextCells() throws -> RowCells? {
    while let cells = try records.next() {
      let start = records.text[0]
      // Nearly every row has a first cell, the header's width and nothing that could make it a comment.
      let isRegular = !cells[0].isEmpty && (cells.count == width || width == 0) && start > 0x28 && start != 0x60
      if isRegular && start != headerStart && records.line != totalsLine { return cells }
      if let cells = try dataCells(cells) { return cells }
    }
    return nil
  }

  /// The cells of a row; `nil` if it holds no data.
  @inline(never)
  private func dataCells(_ cells: RowCells) throws(InputError) -> RowCells? {
    // 0x1A is the end-of-file mark of DOS.
    if cells.allSatisfy({ $0.isEmpty || $0.elementsEqual([0x1A]) }) { return nil }
    if TableLayout.isComment(records.text) && (width == 0 || cells.count < width) { return nil }
    if width > 1 && cells.count == width && zip(cells, layout.names).allSatisfy({ $0.elementsEqual($1.utf8) }) {
      return nil
    }
    if line == totalsLine {
      InputWarnings.post(InputPlace(source: source, line: line), "the last row adds up the others and is skipped")
      return nil
    }
    if layout.hasTotalsLabelBeyondHeader(cells.lazy.map { String(decoding: $0, as: UTF8.self) }) { return nil }
    if width == 0 || cells.count <= width { return cells }
    if layout.hasTrailingDelimiter && cells[width...].allSatisfy(\.isEmpty) {
      return RowCells(rebasing: cells[..<width])
    }
    throw InputError(
      InputPlace(source: source, line: line, path: "column \(width + 1)"),
      "the row has \(cells.count) fields, the header \(width)",
      suggestion: layout.delimiter == 0x2C ? "a value with a comma needs quotes" : nil)
  }

  /// Where a cell of the last row stands, with its character column where the row still has the cell as written.
  package func place(of cell: UnsafeRawBufferPointer) -> InputPlace {
    let text = records.text
    var place = InputPlace(source: source, line: line)
    if let base = text.baseAddress, let start = cell.baseAddress, (0...text.count).contains(start - base) {
      place.column = 1 + text[..<(start - base)].count { $0 & 0xC0 != 0x80 }
    }
    return place
  }
}
