package import TextFormats

// What is done once for each file, before and after its lines are read.
extension AccessLogReader {
  /// Lines from which tokens are learned.
  private static let learningLines = 24_000

  private static func detect(_ start: [UInt8]) -> LineReading.Detection? {
    // Every address has a slash, which spares most traces the search for a format.
    start.has("/") ? try? LineReading.detect(start, LogOptions()) : nil
  }

  /// Whether a text is an access log; if it is, it must be the next one that is read.
  package mutating func recognises(_ input: TextInput) throws -> Bool {
    detection = Self.detect(try input.sample().text)
    return detection != nil
  }

  /// Reads a file, `-` for the standard input, and gives every request to `body` in the order of the lines.
  ///
  /// Lines that cannot be read are counted in `leftOut`. An empty file, as rotation leaves one, has no requests.
  ///
  /// - Throws: `FileError`; `InputError` where no known format reads the first lines, a date is ambiguous, or compression
  ///   is damaged.
  package mutating func read(_ path: String, _ body: (borrowing LoggedRequest) throws -> Void) throws {
    try read(TextInput(path: path), body)
  }

  /// Reads a log that is already open.
  package mutating func read(_ input: TextInput, _ body: (borrowing LoggedRequest) throws -> Void) throws {
    guard let reading = try begin(input) else { return }
    let tally = try readRequests(of: reading, finder: FormatSearch(reading), body)
    try end(reading, tally)
  }

  /// Finds out how a log is to be read; `nil` if it is empty.
  mutating func begin(_ input: TextInput) throws -> LineReading? {
    guard let reading = try LineReading(input, options, detection: detection.take()) else {
      report.emptyFiles.append(input.source)
      return nil
    }
    try learn(from: reading)
    return reading
  }

  /// Checks and reports how a log was read.
  mutating func end(_ reading: LineReading, _ tally: Tally) throws {
    let input = reading.lines.input
    if options.format != nil, tally.requests == 0 {
      throw InputError(
        InputPlace(source: input.source),
        "none of its \(tally.lines) lines has the format that was given"
          + (firstFault.map { ": \($0)" } ?? ""),
        suggestion: "without --format and --log-format, the format of each log is detected")
    }
    if hasCacheServer { reading.confirmCache() }
    format = reading.formats.last
    report.add(input, reading, sample: tally.sample, requests: tally.requests, objects: objects, keys: keys)
  }

  /// Tests the fields, and learns which parts of addresses are tokens and whether ranges are objects of their own.
  private mutating func learn(from reading: LineReading) throws {
    defer { reading.releaseSpreadLines() }
    let tested = try reading.testFields(earlier: &testedFormats)
    let isFirst = objects.count == 0
    let probe = LineProbe(reading)
    let head = try reading.lines.sample(bytes: isFirst ? 1 << 18 : 1 << 15)
    if isFirst {
      var parts = 0
      var addresses: [[UInt8]] = []
      probe.forEachAnswer(in: head) { request, interpreter in
        if request.rangeStart > 0 && request.rangeEnd >= 0 { parts += 1 }
        addresses.append(interpreter.address.whole)
      }
      objects.rangesAreObjects = parts * 3 > addresses.count
      let secrets = SecretParts(count: addresses.count) { addresses[$0][...] }
      probe.forEachAnswer(in: head) { report.addExample($0, $1, reading.cutter.slices, secrets: secrets) }
    }
    var learning = probe.study(tested.isEmpty ? head : tested, thinnedTo: 400, runs: 400)
    if learning.hasQuestions(for: keys, includingPaths: isFirst) {
      learning = probe.study(try reading.spreadLines(), thinnedTo: Self.learningLines, runs: 6)
    }
    learning.apply(to: &keys, includingPaths: isFirst)
  }
}
