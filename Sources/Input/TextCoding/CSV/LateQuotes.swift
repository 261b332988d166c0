/// Watches a CSV file for a first quote that comes too late for DuckDB, which looks for quotes in the first 20,480 lines.
package struct LateQuotes {
  private var lines = 0
  private var hasQuote = false
  private var length = 0
  /// The offsets of the first cell of the first data row.
  private var cellStart: Int?
  private var cellEnd: Int?

  private static let searchedLines = 20_000

  package init() {}

  /// The cell that needs quotes, so that the later ones are recognised; `nil` if none does.
  package var cellToQuote: Range<Int>? {
    guard hasQuote, lines >= Self.searchedLines, let cellStart, let cellEnd else { return nil }
    return cellStart..<cellEnd
  }

  /// Takes the next bytes of the file.
  package mutating func note(_ bytes: [UInt8]) {
    guard !hasQuote else { return }
    let quote = bytes.firstIndex(of: UInt8(ascii: "\""))
    hasQuote = quote != nil
    guard lines < Self.searchedLines else { return }
    for byte in bytes[..<(quote ?? bytes.count)] {
      let endsLine = byte == UInt8(ascii: "\n")
      if lines == 1, cellEnd == nil {
        cellStart = cellStart ?? length
        if endsLine || byte == UInt8(ascii: ",") { cellEnd = length }
      }
      if endsLine { lines += 1 }
      length += 1
    }
  }
}
