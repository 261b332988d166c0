internal import TextFormats

/// Finds the formats that a log changes to while it is read.
final class FormatSearch: FormatFinder {
  private let reading: LineReading
  private lazy var knownCutters = LineFormat.known.map { LineCutter($0) }
  /// The line from which on the lines ahead are searched for another format again, and how often that may still fail.
  private var (nextSearch, searchesLeft) = (0, 16)

  init(_ reading: LineReading) { self.reading = reading }

  func findFormat(after line: [UInt8]) throws {
    let ahead = try reading.lines.sample(bytes: 1 << 16, limit: 200).prefix { !$0.starts(with: "#Fields:".utf8) }
    let software = reading.formats[0].name.contains("IIS") ? [Array(FormatRecognition.iisSoftware.utf8)] : []
    let recognition = FormatRecognition(lines: software + [line] + ahead, columns: reading.options.columns)
    if let found = try? recognition.best(), found.format.header == line { try adopt(found.format) }
  }

  func findFormat(of line: UnsafeRawBufferPointer) throws {
    let count = reading.cutters.count
    try searchAhead(from: line)
    if reading.cutters.count == count, reading.options.columns == nil,
      let index = knownCutters.firstIndex(cutting: line),
      !reading.formats.contains(where: { $0.name == LineFormat.known[index].name }),
      var format = FormatRecognition(lines: [Array(line)]).validated(LineFormat.known[index])
    {
      format.refine(lines: [Array(line)])
      try adopt(format)
    }
  }

  func fault(in line: [UInt8]) -> String? { reading.formats[0].fault(in: line) }

  /// Adopts the format of the lines ahead, if a good part of them has none of those so far.
  private func searchAhead(from line: UnsafeRawBufferPointer) throws {
    guard reading.lines.input.lineNumber >= nextSearch, searchesLeft > 0 else { return }
    nextSearch = reading.lines.input.lineNumber + 100
    let ahead = [Array(line)] + (try reading.lines.sample(bytes: 1 << 16, limit: 200))
    let unread = reading.unreadable(among: ahead)
    guard unread.count >= 5, unread.count * 5 >= ahead.count else { return }
    searchesLeft -= 1
    // A format without sizes would only read lines that were cut off.
    guard let found = try? FormatRecognition(lines: unread, columns: reading.options.columns).best(), found.lines >= 5,
      found.lines * 5 >= ahead.count, found.format.has(FieldRole.sizes)
    else { return }
    try adopt(found.format)
  }

  private func adopt(_ guessed: LineFormat) throws {
    guard reading.formats.count < 64 else { return }
    let ahead = try reading.lines.sample(bytes: 1 << 20).prefix { !$0.starts(with: "#Fields:".utf8) }
    let format = FieldTest.tested(guessed, lines: Array(ahead), key: reading.options.key)
    reading.continueWith(format)
  }
}
