/// Reads the rows of a table whose delimiter is known, joining the lines of a quoted cell.
final class RecordReader {
  let input: TextInput
  /// 1-based line on which the last row starts.
  @exclusivity(unchecked) private(set) var line = 0
  /// The last row as it is written.
  @exclusivity(unchecked) private(set) var text = UnsafeRawBufferPointer(start: nil, count: 0)
  @exclusivity(unchecked) private var splitter: FieldSplitter
  /// Holds a row of several lines.
  private var joined = UnsafeMutableRawBufferPointer(start: nil, count: 0)

  init(_ input: TextInput, delimiter: UInt8, trims: Bool = true) {
    self.input = input
    splitter = FieldSplitter(delimiter: delimiter, trims: trims)
  }

  deinit { joined.deallocate() }

  /// The cells of the next row; `nil` at the end.
  ///
  /// Empty lines are skipped.
  ///
  /// - Throws: `InputError` for malformed quoting, after which reading can go on; what `TextInput` throws.
  @inline(__always)
  func next() throws -> RowCells? {
    repeat {
      guard let next = try input.nextLine() else { return nil }
      text = next
    } while text.isEmpty
    line = input.lineNumber
    if let fault = splitter.split(text) { try recover(from: fault) }
    return splitter.cells
  }

  @inline(never)
  private func recover(from first: FieldSplitter.Fault) throws {
    var fault: FieldSplitter.Fault? = first
    if first == .openQuote {
      var row = Array(text)
      while fault == .openQuote && row.count <= InputLimits.lineBytes {
        row += input.lineEnding
        guard let next = try input.nextLine() else { break }
        row += next
        fault = splitter.split(next, isInsideQuotes: true)
      }
      joined.deallocate()
      joined = .allocate(byteCount: row.count, alignment: 1)
      joined.copyBytes(from: row)
      text = UnsafeRawBufferPointer(joined)
      fault = splitter.split(text)
    }
    let place = InputPlace(source: input.source, line: line, path: "column \(splitter.cells.count + 1)")
    switch fault {
    case nil: return
    case .openQuote: throw InputError(place, "the quoted field opened on line \(line) is not closed")
    case .textAfterQuote:
      throw InputError(
        place, "text after the closing quote of a field", suggestion: "a quote inside quotes is written \"\"")
    case .tooManyCells: throw InputError(place, "the row has more than \(InputLimits.columns) fields")
    }
  }
}
