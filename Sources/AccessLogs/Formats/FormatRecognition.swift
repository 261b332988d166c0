internal import TextFormats

/// Finds out how a log is written from its first lines.
enum FormatRecognition {
  /// Lines that are looked at.
  private static let sampleLines = 200

  /// The format that reads most of the first lines, nil if none reads a fifth of them.
  ///
  /// Known formats come first; then what names its own fields (W3C, CSV with a header, JSON); then the columns are
  /// guessed by what stands in them.
  static func format(of text: UnsafeRawBufferPointer) -> LineFormat? {
    let lines = text.split(separator: 0x0A, maxSplits: sampleLines).prefix(sampleLines).map { line in
      UnsafeRawBufferPointer(rebasing: line.last == 0x0D ? line.dropLast() : line)
    }
    guard let first = lines.first else { return nil }
    var candidates = LineFormat.known
    if let fields = lines.lazy.compactMap(w3c(directive:)).first { candidates.append(fields) }
    if let object = keyed(lines) { candidates.append(object) }
    if let header = header(first) { candidates.append(header) }
    if let guessed = ColumnGuess.format(of: lines) { candidates.append(guessed) }
    var best: (format: LineFormat, lines: Int)?
    for format in candidates {
      let read = readable(lines, format)
      if read > best?.lines ?? 0 { best = (format, read) }
    }
    let content = lines.count { $0.first != UInt8(ascii: "#") }
    guard let best, best.lines * 5 >= content else { return nil }
    return best.format
  }

  /// How many lines a format reads.
  static func readable(_ lines: [UnsafeRawBufferPointer], _ format: LineFormat) -> Int {
    var reading = LineReading(format)
    var interpreter = LineInterpreter()
    var request = LoggedRequest()
    return lines.count { reading.request(in: $0, by: &interpreter, into: &request) != .unreadable }
  }

  /// The columns after `#Fields:` of a W3C log.
  static func w3c(directive line: UnsafeRawBufferPointer) -> LineFormat? {
    let text = String(decoding: line, as: UTF8.self)
    guard text.hasPrefix("#Fields:") else { return nil }
    let names = text.dropFirst(8).split { $0 == " " || $0 == "\t" }.map(String.init)
    // CloudFront separates names by blanks and values by tabs; IIS both by blanks.
    let isCloudFront = names.contains { $0.hasPrefix("x-edge") }
    let format = LineFormat.columns(names, separator: isCloudFront ? 0x09 : 0x20, quotes: false, name: "w3c")
    return format.missing == nil ? format : nil
  }

  /// CSV whose first line names its columns.
  private static func header(_ line: UnsafeRawBufferPointer) -> LineFormat? {
    guard let separator = [UInt8(0x2C), 0x09, 0x3B].first(where: { line.contains($0) }) else { return nil }
    let names = line.split(separator: separator, omittingEmptySubsequences: false).map { name in
      String(decoding: name.filter { $0 != UInt8(ascii: "\"") && $0 != 0x20 }, as: UTF8.self)
    }
    let format = LineFormat.columns(names, separator: separator, quotes: true, name: "csv")
    return format.missing == nil ? format : nil
  }

  /// JSON lines whose keys have names that tell what they are.
  private static func keyed(_ lines: [UnsafeRawBufferPointer]) -> LineFormat? {
    var keys: [(key: [UInt8], field: LogField)] = []
    var taken: Set<LogField> = []
    for line in lines where line.first == UInt8(ascii: "{") {
      var scanner = ObjectScanner(line)
      while let member = scanner.next() {
        let key = Array(line[member.key])
        if keys.contains(where: { $0.key == key }) { continue }
        guard var field = LogField(name: String(decoding: key, as: UTF8.self)) else { continue }
        if field == .clock { field = .time }
        if taken.insert(field).inserted { keys.append((key, field)) }
      }
    }
    let format = LineFormat(name: "json", shape: .keyed(keys), stampsEnd: false)
    return format.missing == nil ? format : nil
  }
}
