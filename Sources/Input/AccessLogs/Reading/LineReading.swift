internal import TextFormats

/// Reads the requests of one log, whose format may change on the way.
final class LineReading {
  typealias Detection = (wrapping: LogLines.Wrapping, format: LineFormat)

  let lines: LogLines
  /// The formats that were met, the first one first.
  private(set) var formats: [LineFormat]
  /// The cutter of the last line that was understood.
  @exclusivity(unchecked) private(set) var cutter: LineCutter
  private var cutters: [LineCutter]
  private lazy var knownCutters = LineFormat.known.map { LineCutter($0) }
  let options: LogOptions
  /// Lines from all parts of the log, once they are needed.
  private var spread: [[UInt8]]?
  /// The line from which on the lines ahead are searched for another format again, and how often that may still fail.
  private var (nextSearch, searchesLeft) = (0, 16)

  /// Bytes that are searched for a date that shows the order of day and month.
  private static let dateSearchBytes = 64 << 20

  /// Bytes that are searched for the values of fields that are empty at first.
  private static let valueSearchBytes = 2 << 20

  /// Detects wrapping and format; nil for a log without any request line.
  ///
  /// - Throws: `InputError` where no format reads the first lines.
  init?(_ input: TextInput, _ options: LogOptions, detection: Detection? = nil) throws {
    let (text, isWhole) = try input.sample()
    guard let (wrapping, detected) = try detection ?? Self.detect(text, options) else {
      let content = LogLines.messages(of: text, wrapping: LogLines.Wrapping()).filter {
        !FormatRecognition.isBlank($0) && $0[0] != UInt8(ascii: "#") && $0 != Array("[]".utf8)
      }
      let names = content.count == 1 ? content[0].split { ",;\t|".utf8.contains($0) } : []
      let isHeader = names.count { FieldNames.role(of: String(decoding: $0, as: UTF8.self)) != nil } >= 2
      if isWhole && (content.isEmpty || isHeader) { return nil }
      throw InputError(
        InputPlace(source: input.source, line: 1),
        "these lines match no known access log format" + (Self.fault(in: text, options).map { ": \($0)" } ?? ""),
        suggestion: "give the server's own with --log-format '$remote_addr [$time_local] \"$request\" $status "
          + "$body_bytes_sent', or say where the fields are with --columns time=1,url=3,bytes=5")
    }
    var format = detected
    lines = LogLines(input, wrapping: wrapping)
    if format.dateOrder == nil, format.dates(in: try lines.sample(limit: 200)).contains(where: LogTime.dependsOnOrder) {
      let dates = format.dates(in: try lines.sample(bytes: Self.dateSearchBytes))
      format.dateOrder = dates.lazy.compactMap { $0.withBytes(DateOrder.init) }.first
    }
    if format.sources.contains(where: \.wasEmpty) {
      RoleGuess.assignLateRoles(&format, lines: try lines.sample(bytes: Self.valueSearchBytes))
    }
    self.options = options
    formats = [format]
    cutter = LineCutter(format)
    cutters = [cutter]
  }

  /// Tests the fields of the first format, and takes the best reading.
  ///
  /// - Parameter earlier: formats before and after the test of earlier logs, whose result holds for this one too.
  /// - Returns: the lines that it was tested on, none where the result was known.
  func testFields(earlier: inout [(guessed: LineFormat, tested: LineFormat)]) throws -> [[UInt8]] {
    var (guessed, sample) = (formats[0], [[UInt8]]())
    if options.format != nil { guessed.settledRoles += FieldRole.allCases.filter { $0 != .forwardedFor } }
    let known = earlier.first { other, tested in
      tested.testedRequests >= 1000 && other.name == guessed.name && other.fieldTexts == guessed.fieldTexts
        && other.sources.map(\.name) == guessed.sources.map(\.name)
    }
    if let known {
      (formats[0].sources, formats[0].stampsEnd) = (known.tested.sources, known.tested.stampsEnd)
    } else {
      // Where nothing is left to choose, the first lines are enough to check the format for a replay.
      sample = try lines.sample(bytes: 1 << 19)
      if options.readsViewers || FieldCandidates(guessed, lines: sample).leaveChoice(in: guessed) {
        sample = try spreadLines()
      }
      formats[0] = FieldTest.tested(guessed, lines: sample, key: options.key)
      if earlier.count < 64 { earlier.append((guessed, formats[0])) }
    }
    cutter = LineCutter(formats[0])
    cutters = [cutter]
    return sample
  }

  /// Lines from all parts of the log; to be called before any line is read.
  func spreadLines() throws -> [[UInt8]] {
    let sample = try spread ?? LogSample.lines(of: lines, header: formats[0].header)
    spread = sample
    return sample
  }

  /// Shows HAProxy's server as the cache status, after a late hit.
  func confirmCache() {
    for (index, format) in formats.enumerated() where format.awaitsCache {
      if let backend = format.undecidedBackend { formats[index].sources[backend].role = .backend }
    }
  }

  func releaseSpreadLines() { spread = nil }

  private static func fault(in text: [UInt8], _ options: LogOptions) -> String? {
    let lines = LogLines.messages(of: text, wrapping: LogLines.wrappings(of: text)[0], limit: 1000)
    return FormatRecognition(lines: lines, columns: options.columns).fault
  }

  static func detect(_ text: [UInt8], _ options: LogOptions) throws(InputError) -> Detection? {
    var best: (wrapping: LogLines.Wrapping, format: LineFormat, lines: Int)?
    var failure: InputError?
    for wrapping in LogLines.wrappings(of: text) {
      let lines = LogLines.messages(of: text, wrapping: wrapping, limit: 1000)
      let recognition = FormatRecognition(lines: lines, columns: options.columns)
      do {
        guard !recognition.isEmpty, let (format, read) = try recognition.best(given: options.format) else { continue }
        // A leading time stamp belongs to the line unless a format that is no guess reads the rest.
        let isGuessed = format.name == "columns" || format.name == "csv"
        if wrapping.prefix == .timestamp && isGuessed { continue }
        if read > best?.lines ?? -1 { best = (wrapping, format, read) }
      } catch { failure = error }
    }
    if best == nil, let failure { throw failure }
    return best.map { ($0.wrapping, $0.format) }
  }

  /// The request of a line, or why there is none.
  @inline(__always)
  func request(
    in line: UnsafeRawBufferPointer, by interpreter: inout LineInterpreter, into request: inout LoggedRequest
  ) -> LeftOutReason? {
    cutter.cut(line) ? interpreter.request(cutter, into: &request) : .unreadable
  }

  /// Whether an unreadable line is no request by design: empty, a comment, a title or a header.
  func isFiller(_ line: UnsafeRawBufferPointer) -> Bool {
    line.first == UInt8(ascii: "#") || FormatRecognition.isBlank(line)
      || lines.input.lineNumber <= formats[0].headerLines
      || formats.contains { $0.header?.elementsEqual(line) ?? false }
  }

  /// Follows a `#Fields` directive, with which a W3C log changes its columns.
  func follow(directive line: [UInt8]) throws {
    guard options.format == nil, line.starts(with: "#Fields:".utf8) else { return }
    if let index = formats.firstIndex(where: { $0.header == line }) {
      cutter = cutters[index]
      return
    }
    let ahead = try lines.sample(bytes: 1 << 16, limit: 200).prefix { !$0.starts(with: "#Fields:".utf8) }
    let software = formats[0].name.contains("IIS") ? [Array(FormatRecognition.iisSoftware.utf8)] : []
    let recognition = FormatRecognition(lines: software + [line] + ahead, columns: options.columns)
    if let found = try? recognition.best(), found.format.header == line { try adopt(found.format) }
  }

  /// Reads a line that the present format does not: logs get mixed where a server's configuration changed.
  ///
  /// - Parameter line: a copy, since looking ahead ends the life of the line itself.
  func reread(
    _ line: UnsafeRawBufferPointer, by interpreter: inout LineInterpreter, into request: inout LoggedRequest
  ) throws -> LeftOutReason? {
    if options.format != nil || lines.wrapping.joinsJSON { return .unreadable }
    func read(by candidates: some Sequence<LineCutter>) -> LeftOutReason?? {
      for other in candidates where other.cut(line) {
        let reason = interpreter.request(other, into: &request)
        if reason == .unreadable { continue }
        cutter = other
        return reason
      }
      return .none
    }
    // Other columns of a W3C log could cut the line without meaning the same.
    let earlier = zip(formats, cutters).filter { $0.1 !== cutter && !$0.0.name.hasPrefix("w3c") }.map(\.1)
    if let reason = read(by: earlier) { return reason }
    let count = cutters.count
    try searchAhead(from: line)
    if cutters.count == count, options.columns == nil,
      let index = knownCutters.firstIndex(where: { $0.cut(line) }),
      !formats.contains(where: { $0.name == LineFormat.known[index].name }),
      var format = FormatRecognition(lines: [Array(line)]).validated(LineFormat.known[index])
    {
      format.refine(lines: [Array(line)])
      try adopt(format)
    }
    return read(by: cutters[count...]) ?? .unreadable
  }

  /// Adopts the format of the lines ahead, if a good part of them has none of those so far.
  private func searchAhead(from line: UnsafeRawBufferPointer) throws {
    guard lines.input.lineNumber >= nextSearch, searchesLeft > 0 else { return }
    nextSearch = lines.input.lineNumber + 100
    let ahead = [Array(line)] + (try lines.sample(bytes: 1 << 16, limit: 200))
    var (probe, request) = (LineInterpreter(), LoggedRequest())
    let unread = ahead.filter { line in
      !line.withUnsafeBytes { line in
        cutters.contains { $0.cut(line) && probe.request($0, into: &request) != .unreadable }
      }
    }
    guard unread.count >= 5, unread.count * 5 >= ahead.count else { return }
    searchesLeft -= 1
    // A format without sizes would only read lines that were cut off.
    guard let found = try? FormatRecognition(lines: unread, columns: options.columns).best(), found.lines >= 5,
      found.lines * 5 >= ahead.count, found.format.has(FieldRole.sizes)
    else { return }
    try adopt(found.format)
  }

  private func adopt(_ guessed: LineFormat) throws {
    guard formats.count < 64 else { return }
    let ahead = try lines.sample(bytes: 1 << 20).prefix { !$0.starts(with: "#Fields:".utf8) }
    let format = FieldTest.tested(guessed, lines: Array(ahead), key: options.key)
    formats.append(format)
    cutter = LineCutter(format)
    cutters.append(cutter)
  }
}

/// What the user says about logs; it overrides detection.
package struct LogOptions: Sendable {
  package var format: LineFormat?
  package var columns: LogColumns?
  package var key: CacheKeyChoice?
  /// Whether the viewers matter, and not only the objects.
  var readsViewers = false

  /// Options that leave all else to detection.
  package init(format: LineFormat? = nil) { self.format = format }
}
