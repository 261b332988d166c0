/// Reads CSV rows one at a time from a file or from memory, with a fixed delimiter and the header in the first row.
///
/// Fields may be quoted and then hold delimiters, quotes (doubled) and line breaks. Empty lines are skipped.
@available(*, deprecated, message: "simrun reads its tables with a reader that detects their dialect")
public struct CSVReader {
  /// Name of the input in messages.
  public let source: String
  /// Columns that the header row has, once it was read.
  public private(set) var width = 0
  private let records: RecordReader

  /// Reads a file; `-` stands for the standard input.
  /// - Throws: `FileError` when it cannot be opened.
  public init(file path: String, delimiter: Character = ",") throws(FileError) {
    self.init(try TextInput(path: path), delimiter)
  }

  /// Reads bytes in memory.
  public init(bytes: [UInt8], source: String, delimiter: Character = ",") {
    self.init(TextInput(bytes: bytes, source: source), delimiter)
  }

  private init(_ input: TextInput, _ delimiter: Character) {
    source = input.source
    records = RecordReader(input, delimiter: delimiter.asciiValue ?? UInt8(ascii: ","), trims: false)
  }

  /// The next row; `nil` at the end of the input.
  /// - Throws: `InputError` for malformed quoting, `FileError` when reading fails.
  public mutating func next() throws -> CSVRow? {
    guard let cells = try records.next() else { return nil }
    var row = CSVRow(source: source, line: records.line)
    for cell in cells { row.append(CSVText.withoutFormulaGuard(cell)) }
    return row
  }

  /// Reads the header row and finds columns by name.
  /// - Returns: For each name the index of its column.
  /// - Throws: `InputError` naming every missing column, with the nearest name that is there.
  public mutating func header(_ names: [String]) throws -> [Int] { try header(names, optional: []).required }

  /// Reads the header row and finds columns by name, some of which may be missing.
  /// - Parameter refusesOthers: whether a column with another name is an error, because it would do nothing.
  /// - Returns: For each name the index of its column, `nil` for an optional one that is not there.
  /// - Throws: `InputError` naming every missing column, with the nearest name that is there.
  public mutating func header(
    _ names: [String], optional: [String], refusesOthers: Bool = false
  ) throws -> (required: [Int], optional: [Int?]) {
    guard let header = try next() else {
      throw InputError(InputPlace(source: source, line: 1), "the text is empty where a header row is wanted")
    }
    width = header.count
    let columns = TableHeader(names: header.texts, place: InputPlace(source: source, line: header.line))
    return try columns.find(names, optional: optional, others: refusesOthers ? .refuse : .ignore)
  }
}
