internal import TextFormats

// Finds the format with which a log begins.
extension LineReading {
  /// Bytes that are searched for a date that shows the order of day and month.
  private static let dateSearchBytes = 64 << 20

  /// Bytes that are searched for the values of fields that are empty at first.
  private static let valueSearchBytes = 2 << 20

  /// Detects wrapping and format; nil for a log without any request line.
  ///
  /// - Throws: `InputError` where no format reads the first lines.
  convenience init?(_ input: TextInput, _ options: LogOptions, detection: Detection? = nil) throws {
    let (text, isWhole) = try input.sample()
    guard let (wrapping, detected) = try detection ?? Self.detect(text, options) else {
      let content = LogLines.messages(of: text, wrapping: LogLines.Wrapping()).filter {
        !LogLines.isBlank($0) && $0[0] != UInt8(ascii: "#") && $0 != Array("[]".utf8)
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
    let lines = LogLines(input, wrapping: wrapping)
    if format.dateOrder == nil, format.dates(in: try lines.sample(limit: 200)).contains(where: LogTime.dependsOnOrder) {
      format.dateOrder = format.order(shownIn: try lines.sample(bytes: Self.dateSearchBytes))
    }
    if format.sources.contains(where: \.wasEmpty) {
      RoleGuess.assignLateRoles(&format, lines: try lines.sample(bytes: Self.valueSearchBytes))
    }
    self.init(lines, format: format, options: options)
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
    restart()
    return sample
  }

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
}
