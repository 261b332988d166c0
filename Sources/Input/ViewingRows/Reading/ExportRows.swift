import LogRequests
package import TextFormats

/// The rows of a CSV or JSON Lines file, as cells under named columns.
package protocol ExportRows: AnyObject {
  var names: [String] { get }
  /// The first rows, which `next` returns too.
  var sample: [[String]] { get }
  var marks: DecimalMarks { get }
  /// The line of the last row.
  var line: Int { get }
  /// The cells of the next row, valid until the next call; there may be fewer than names.
  func next() throws -> RowCells?
}

extension TextInput {
  /// Starts to read a table of either format.
  package func exportRows(givenNames: [String], hints: TableLayout.Hints? = nil) throws -> any ExportRows {
    let sample = try sample().text
    let lines = TextInput(decoded: sample)
    var start: UInt8?
    while start == nil, let line = try lines.nextLine() { start = firstByte(ofData: line) }
    return start == UInt8(ascii: "{")
      ? try JSONLinesRows(self, sample: sample)
      : try hints.map { try CSVRows(self, $0) } ?? CSVRows(self, sample: sample, givenNames: givenNames)
  }
}

/// `nil` for a blank line, a comment and the fence of a Markdown code block.
private func firstByte(ofData line: UnsafeRawBufferPointer) -> UInt8? {
  line.first { $0 > 0x20 }.flatMap { "#/`".utf8.contains($0) ? nil : $0 }
}

private final class CSVRows: ExportRows {
  private let reader: TableReader
  let names: [String]

  convenience init(_ input: TextInput, sample: [UInt8], givenNames: [String]) throws {
    let given = givenNames.map(TableLayout.key)
    var hints = TableLayout.Hints { given.contains($0) || ColumnRole.meanings[$0] != nil }
    // A first row with a date and no known name is data.
    let start = TableLayout(sample: Array(sample.prefix(16_384)), isWholeInput: false, hints)
    let isBare =
      1...2
      ~= start.names.count { ExportTimes.isDate($0) || Double($0).flatMap(ExportTimes.seconds(number:)) ?? 0 > 1.1e9 }
      && !start.names.contains { ColumnRole.meanings[TableLayout.key($0)] != nil }
    if isBare { hints = TableLayout.Hints(allowsBareData: true, delimiter: start.delimiter) { _ in false } }
    try self.init(input, hints)
  }

  init(_ input: TextInput, _ hints: TableLayout.Hints) throws {
    reader = try TableReader(input, hints)
    let first = reader.layout.rows.first ?? []
    names = reader.header.names.isEmpty ? first.indices.map { "column \($0 + 1)" } : reader.header.names
  }

  var sample: [[String]] { reader.layout.rows }
  var marks: DecimalMarks { reader.layout.marks }
  var line: Int { reader.line }
  func next() throws -> RowCells? { try reader.nextCells() }
}

/// One JSON object on each line.
///
/// The columns are the members of the first lines; nested ones are named `video.id`.
private final class JSONLinesRows: ExportRows {
  private(set) var names: [String] = []
  private(set) var sample: [[String]] = []
  let marks = DecimalMarks()
  var line: Int { input.lineNumber }

  private static let mostColumns = 4_096
  private let input: TextInput
  /// By the hash of the path.
  private var columns: [UInt64: Int] = [:]
  private let cells = UnsafeMutableBufferPointer<UnsafeRawBufferPointer>.allocate(capacity: mostColumns)
  private var scratch = LineScratch()

  init(_ input: TextInput, sample text: [UInt8]) throws {
    self.input = input
    cells.initialize(repeating: UnsafeRawBufferPointer(start: nil, count: 0))
    let lines = TextInput(decoded: text)
    while let line = try lines.nextLine() {
      if let row = row(line, addsColumns: true) { sample.append(row.map { String(decoding: $0, as: UTF8.self) }) }
    }
  }

  deinit { cells.deallocate() }

  func next() throws -> RowCells? {
    while let text = try input.nextLine() {
      if firstByte(ofData: text) == nil { continue }
      if let row = row(text, addsColumns: false) { return row }
      throw InputError(
        InputPlace(source: input.source, line: line), "the line is not a whole JSON object",
        suggestion: "JSON Lines has one object on each line")
    }
    return nil
  }

  private func row(_ text: UnsafeRawBufferPointer, addsColumns: Bool) -> RowCells? {
    for column in names.indices { cells[column] = UnsafeRawBufferPointer(start: nil, count: 0) }
    scratch.reset(capacity: text.count)
    return read(text, path: 0, prefix: addsColumns ? "" : nil, depth: 0)
      ? RowCells(rebasing: cells[..<names.count]) : nil
  }

  /// - Parameter prefix: of the names of new columns; `nil` to add none.
  private func read(_ object: UnsafeRawBufferPointer, path: UInt64, prefix: String?, depth: Int) -> Bool {
    var scanner = ObjectScanner(object)
    while let member = scanner.next() {
      let hash = NameTable.hash(member.key, seed: path)
      let name = prefix.map { $0 + String(decoding: member.key, as: UTF8.self) }
      if member.isObject {
        if depth < 3, !read(member.value, path: hash, prefix: name.map { $0 + "." }, depth: depth + 1) { return false }
        continue
      }
      if let name, columns[hash] == nil, names.count < Self.mostColumns {
        columns[hash] = names.count
        names.append(name)
      }
      guard let column = columns[hash] else { continue }
      cells[column] = member.hasEscapes ? scratch.add { ObjectScanner.unescape(member.value, into: $0) } : member.value
    }
    return scanner.isWhole
  }
}
