// CSV as it is written: RFC 4180 quoting, shortest round-trip numbers.

/// Fields of CSV as they are written.
package enum CSVText {
  /// Appends a field of a table.
  static func append(_ field: TableFields.Field, of fields: [UInt8], to bytes: inout [UInt8]) {
    switch field {
    case .empty: break
    case .integer(let integer): NumberText.append(integer, to: &bytes)
    case .number(let number): bytes.append(contentsOf: NumberText.shortest(number).utf8)
    case .text(let range): append(fields[range], to: &bytes)
    }
  }

  /// Appends a text as UTF-8, quoted if it holds a comma, a quote, a line break, or blanks at its ends.
  ///
  /// A text that a spreadsheet would compute, such as `=1+1`, gets an apostrophe in front, which the table reader removes.
  static func append(_ text: ArraySlice<UInt8>, to bytes: inout [UInt8]) {
    append(text, guardsFormulas: true, to: &bytes)
  }

  /// The same, with the apostrophe only if it is asked for.
  package static func append(_ text: ArraySlice<UInt8>, guardsFormulas: Bool, to bytes: inout [UInt8]) {
    let needsQuotes =
      text.first == 0x20 || text.last == 0x20 || text.first == 0x09 || text.last == 0x09
      || text.contains { $0 == 0x2C || $0 == 0x22 || $0 == 0x0A || $0 == 0x0D }
    if needsQuotes { bytes.append(0x22) }
    if guardsFormulas, text.withUnsafeBytes(needsFormulaGuard) { bytes.append(0x27) }
    guard needsQuotes else {
      bytes.append(contentsOf: text)
      return
    }
    for byte in text {
      if byte == 0x22 { bytes.append(0x22) }
      bytes.append(byte)
    }
    bytes.append(0x22)
  }

  /// A cell without the apostrophe that `append` puts before a formula.
  package static func withoutFormulaGuard(_ cell: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
    cell.first == 0x27 && needsFormulaGuard(cell) ? UnsafeRawBufferPointer(rebasing: cell.dropFirst()) : cell
  }

  /// Whether a text is a formula, or one behind apostrophes, which would otherwise lose one of them when it is read.
  private static func needsFormulaGuard(_ text: UnsafeRawBufferPointer) -> Bool {
    // Spreadsheets may skip white space before a formula.
    let rest = text.drop { $0 == 0x27 || $0 <= 0x20 }
    switch rest.first {
    case UInt8(ascii: "="), UInt8(ascii: "@"): return true
    case UInt8(ascii: "+"), UInt8(ascii: "-"):
      let number = rest.last == UInt8(ascii: "%") ? rest.dropLast() : rest
      return rest.count > 1 && Double(String(decoding: number, as: UTF8.self)) == nil
    default: return false
    }
  }
}
