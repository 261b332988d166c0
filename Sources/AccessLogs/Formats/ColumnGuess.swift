/// Guesses the fields of a log whose format nobody gave, by what stands in its columns.
///
/// Servers separate fields by blanks and put those that may hold blanks into quotes or brackets.
enum ColumnGuess {
  /// A column of a line: where it stands, without the marks around it.
  private struct Cell {
    var range: Range<Int>
    var open: UInt8
  }

  static func format(of lines: [UnsafeRawBufferPointer]) -> LineFormat? {
    let cut = lines.map { ($0, cells($0)) }
    // The number of columns that most lines have.
    var counts: [Int: Int] = [:]
    for (_, cells) in cut { counts[cells.count, default: 0] += 1 }
    let width = counts.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? 0
    let rows = cut.filter { $0.1.count == width }
    guard width >= 3, let shape = rows.first?.1 else { return nil }
    var taken: Set<LogField> = []
    let fields = (0..<width).map { column in
      let texts = rows.map { String(decoding: $0.0[$0.1[column].range], as: UTF8.self) }
      let field = field(texts.filter { $0 != "-" && !$0.isEmpty }, shape[column].open, taken)
      if field != .ignored { taken.insert(field) }
      return field
    }
    var pieces: [LineFormat.Piece] = []
    for column in 0..<width {
      var end: [UInt8] = closing(shape[column].open).map { [$0] } ?? []
      if column + 1 < width {
        end.append(0x20)
        if shape[column + 1].open != 0 { end.append(shape[column + 1].open) }
      }
      pieces.append(LineFormat.Piece(field: fields[column], end: end))
    }
    let start = shape[0].open == 0 ? [] : [shape[0].open]
    let format = LineFormat(
      name: "columns " + fields.map { $0 == .ignored ? "-" : "\($0)" }.joined(separator: " "),
      shape: .sequence(start: start, pieces: pieces, quotes: false), stampsEnd: true)
    return format.missing == nil ? format : nil
  }

  private static func closing(_ open: UInt8) -> UInt8? {
    open == UInt8(ascii: "[") ? UInt8(ascii: "]") : open == 0 ? nil : open
  }

  private static func cells(_ line: UnsafeRawBufferPointer) -> [Cell] {
    var cells: [Cell] = []
    var position = 0
    while position < line.count && cells.count < 64 {
      let open = line[position] == UInt8(ascii: "\"") || line[position] == UInt8(ascii: "[") ? line[position] : 0
      let start = position + (open == 0 ? 0 : 1)
      let close = closing(open) ?? 0x20
      var end = start
      while end < line.count && (line[end] != close || open != 0 && line[end - 1] == UInt8(ascii: "\\")) { end += 1 }
      cells.append(Cell(range: start..<end, open: open))
      position = end + (open == 0 ? 1 : 2)
    }
    return cells
  }

  private static func field(_ texts: [String], _ open: UInt8, _ taken: Set<LogField>) -> LogField {
    if texts.isEmpty { return .ignored }
    let hasAddress = taken.contains(.requestLine) || taken.contains(.url)
    func most(_ test: (String) -> Bool) -> Bool { texts.count(where: test) * 10 >= texts.count * 7 }
    func some(_ test: (String) -> Bool) -> Bool { texts.contains(where: test) }
    // Made once: where it stands in the test, it is compiled for every text.
    let outcome = /(?i)([a-z]+[=_])*(hit|miss)(\/[0-9]+)?/
    for (field, fits) in [
      (LogField.requestLine, { most { $0.contains(" HTTP/") } }),
      (.time, { most(isTime) }),
      (.client, { most(isNetworkAddress) }),
      (.method, { most { $0 == "GET" || $0 == "HEAD" } }),
      (.url, { !hasAddress && most { $0.hasPrefix("/") || $0.hasPrefix("http") } }),
      (
        .cache,
        { some { $0.lowercased().contains("hit") } && some { $0.lowercased().contains("miss") } && open != 0x22 }
      ),
      // A new cache has no hits yet: `MISS`, `cs=MISS`, `TCP_MISS/200`.
      (.cache, { most { $0.wholeMatch(of: outcome) != nil } }),
      (.status, { hasAddress && most { $0.utf8.count == 3 && (Int($0).map { (100..<600).contains($0) } ?? false) } }),
      (.bytes, { taken.contains(.status) && most { Int64($0) != nil } }),
      (.seconds, { hasAddress && most { $0.contains(".") && (Double($0).map { $0 >= 0 } ?? false) } }),
      (.range, { most { $0.hasPrefix("bytes=") } }),
      (.agent, { open == 0x22 && some { $0.hasPrefix("Mozilla/") } }),
    ] as [(LogField, () -> Bool)] where !taken.contains(field) && fits() { return field }
    return .ignored
  }

  private static func isTime(_ text: String) -> Bool {
    var time = LogTime()
    var text = text
    let value = text.withUTF8 { time.read(UnsafeRawBufferPointer($0)) }
    // Between 2000 and 2100.
    return value.map { (946_684_800_000_000...4_102_444_800_000_000).contains($0) } ?? false
  }

  private static func isNetworkAddress(_ text: String) -> Bool {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    if parts.count == 4 { return parts.allSatisfy { UInt8($0) != nil } }
    return text.count { $0 == ":" } >= 2 && text.allSatisfy { $0.isHexDigit || $0 == ":" || $0 == "." }
  }
}
