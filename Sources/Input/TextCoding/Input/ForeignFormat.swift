/// File formats that people hand in for a table or a log, and that another tool has to convert first.
package enum ForeignFormat {
  /// Bytes that are enough to recognise every format.
  package static let signatureBytes = 512

  /// Refuses data that begins like one of these formats.
  ///
  /// - Throws: `InputError` with a command that converts the file.
  package static func refuse(_ start: [UInt8], source: String) throws(InputError) {
    func has(_ text: String, at offset: Int = 0) -> Bool { start.dropFirst(offset).starts(with: text.utf8) }
    let file = quoted(source)
    let spreadsheet = "save it as CSV, or run: soffice --headless --convert-to csv \(file)"
    let found: (format: String, advice: String)
    if has("PAR1") && start.contains(where: { $0 < 9 }) {
      found = ("a Parquet file", "convert it: duckdb -c \"COPY (FROM read_parquet(\(file))) TO 'converted.csv'\"")
    } else if has("PK\u{3}\u{4}") {
      // The name of the first member stands at offset 30.
      let isSheet =
        ["[Content_Types].xml", "_rels/", "docProps/", "xl/", "mimetype"].contains { has($0, at: 30) }
        || source.lowercased().hasSuffix(".xlsx")
      found = isSheet ? ("an xlsx or ods spreadsheet", spreadsheet) : ("a zip archive", "unpack it: unzip \(file)")
    } else if start.starts(with: [0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1]) {
      found = ("an xls spreadsheet", spreadsheet)
    } else if has("SQLite format 3\0") {
      found = ("an SQLite database", "export a table: sqlite3 -csv -header \(file) 'SELECT * FROM ...'")
    } else if has("ustar\0", at: 257) || has("ustar  \0", at: 257) {
      found = ("a tar archive", "unpack it: tar xf \(file)")
    } else if start.starts(with: [0x04, 0x22, 0x4D, 0x18]) {
      found = ("compressed with LZ4", "decompress it: lz4 -d \(file)")
    } else if start.starts(with: [0x37, 0x7A, 0xBC, 0xAF, 0x27, 0x1C]) {
      found = ("a 7z archive", "unpack it: 7z x \(file)")
    } else if has("-[ RECORD 1 ]") || has("*************************** 1. row") {
      throw InputError(
        InputPlace(source: source), "this is the expanded output of psql or mysql, with a line for each value",
        suggestion: "run the query without \\x or \\G")
    } else if let encoding = utf16(start) {
      throw notUTF8("the text is UTF-16, not UTF-8", source: source, encoding: encoding)
    } else {
      return
    }
    throw InputError(InputPlace(source: source), "this is \(found.format), not text", suggestion: found.advice)
  }

  /// Whether data that begins with these bytes has too many control characters for a text.
  package static func isBinary(_ start: [UInt8]) -> Bool {
    let controls = start.count { $0 < 0x20 && !(9...13).contains($0) && $0 != 0x1B }
    return controls > 2 && controls * 20 > start.count && utf16(start) == nil
  }

  /// The error for a text in another encoding, with the command that converts it.
  package static func notUTF8(_ message: String, source: String, line: Int = 1, encoding: String? = nil) -> InputError {
    InputError(
      InputPlace(source: source, line: line), message,
      suggestion:
        "save it as UTF-8, which Excel calls CSV UTF-8, or convert it: iconv -f \(encoding ?? "ENCODING") -t UTF-8 "
        + quoted(source) + (encoding == nil ? ", where ENCODING is its own, such as WINDOWS-1252" : ""))
  }

  /// iconv's name for UTF-16 that shows in a byte order mark, or in the zero bytes of mostly ASCII characters.
  private static func utf16(_ start: [UInt8]) -> String? {
    if start.starts(with: [0xFF, 0xFE]) && !start.starts(with: [0xFF, 0xFE, 0, 0]) || start.starts(with: [0xFE, 0xFF]) {
      return "UTF-16"
    }
    let units = start.count / 2
    return [(low: 0, name: "UTF-16LE"), (low: 1, name: "UTF-16BE")].first { low, _ in
      let ascii = (0..<units).count { start[2 * $0 + 1 - low] == 0 && (9..<127).contains(start[2 * $0 + low]) }
      return units >= 2 && ascii * 10 >= units * 8
    }?.name
  }

  private static func quoted(_ path: String) -> String { "'\(path.replacing("'", with: "'\\''"))'" }
}
