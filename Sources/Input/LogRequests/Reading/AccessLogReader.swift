internal import TextFormats

/// Reads access logs request by request, plain or compressed, in any format that `LineFormat` describes.
///
/// Several files may follow one another: numbers of clients and objects mean the same in all. Memory grows with distinct
/// objects and clients, not with lines.
///
/// ```swift
/// var reader = AccessLogReader()
/// try reader.read("edge.log.gz") { request in bytes += request.bytes }
/// ```
package struct AccessLogReader: ~Copyable {
  /// What the lines of one log came to.
  package struct Tally {
    package let lines: Int
    package let requests: Int
    package let sample: RequestSample
  }

  /// The format that was given or found last; nil until the first file is read.
  package var format: LineFormat?
  /// Lines that could not be read as requests.
  package private(set) var leftOut = LeftOutLines()
  /// Told stored bytes read and stored bytes of the file, about every megabyte.
  package var progress: (@Sendable (Int64, Int64) -> Void)?
  /// How the files so far were read.
  package var report = LogReport()

  package let options: LogOptions
  private var interpreter = LineInterpreter()
  package var keys: CacheKeys
  /// What `recognises` has found.
  package var detection: LineReading.Detection?
  package var testedFormats: [(guessed: LineFormat, tested: LineFormat)] = []
  /// What was wrong with the first unreadable line of the present log.
  package private(set) var firstFault: String?
  private var ranges = RangeCaching.Sample()

  /// A reader that recognises the format, or takes the given one.
  package init(format: LineFormat? = nil) { self.init(LogOptions(format: format)) }

  /// A reader that detects what the options leave open.
  package init(_ options: LogOptions) {
    self.options = options
    format = options.format
    keys = CacheKeys(choice: options.key)
  }

  /// The objects that were asked for so far.
  package var objects = LoggedObjects()
  /// The sites that lines named so far.
  var sites: NameTable { interpreter.sites }
  /// Whether a line of HAProxy has shown that there is a cache.
  package var hasCacheServer: Bool { interpreter.hasCacheServer }
  /// The first user agent that was taken for a program's.
  var firstProgram: String { interpreter.firstProgram }

  /// Gives the request of every remaining line to `body`.
  package mutating func readRequests(
    of reading: LineReading, finder: any FormatFinder, _ body: (borrowing LoggedRequest) throws -> Void
  ) throws -> Tally {
    let input = reading.lines.input
    firstFault = nil
    var request = LoggedRequest()
    var waiting = WaitingRequests()
    var sample = RequestSample()
    let (linesBefore, durationsBefore) = (leftOut.lines, interpreter.unreadableDurations)
    var found = 0
    while let line = try reading.lines.next() {
      var reason = reading.request(in: line, by: &interpreter, into: &request)
      if reason == nil {
        waiting.add(request, from: interpreter, keys: &keys)
      } else {
        let copy = Array(line)
        guard try copy.withUnsafeBytes({ try retry($0, reading, finder, &reason, &request, &waiting) }) else {
          continue
        }
      }
      leftOut.lines += 1
      if reason != nil { continue }
      found += 1
      if waiting.isFull { try release(&waiting, &sample, body) }
      if found & 0xFFF == 0 { progress?(input.stream.readBytes, input.stream.fileBytes) }
    }
    try release(&waiting, &sample, body)
    progress?(input.stream.readBytes, input.stream.fileBytes)
    sample.unreadableDurations = interpreter.unreadableDurations - durationsBefore
    objects.hostNames = keys.hosts
    return Tally(lines: leftOut.lines - linesBefore, requests: found, sample: sample)
  }

  /// Decides how the cache stores byte ranges, for the report, once all logs are read.
  package mutating func judgeRanges(isSliced: Bool = false) {
    let isCloudFront = format?.name.has("CloudFront") == true
    report.ranges = RangeCaching(ranges, objects: objects, isCloudFront: isCloudFront, isSliced: isSliced)
  }

  /// Handles a line that gave no request at first; false if it does not count as a line of the log.
  private mutating func retry(
    _ line: UnsafeRawBufferPointer, _ reading: LineReading, _ finder: any FormatFinder, _ reason: inout LeftOutReason?,
    _ request: inout LoggedRequest, _ waiting: inout WaitingRequests
  ) throws -> Bool {
    let input = reading.lines.input
    if reason == .unreadable {
      if let date = interpreter.takeAmbiguousDate() {
        let format = reading.formats[0]
        let source = format.index(of: [.time, .date]).map { format.sources[$0] }
        let (role, column) = (source?.role == .date ? "date" : "time", source?.reference ?? "1")
        throw DateText.ambiguity(
          date, at: InputPlace(source: input.source, line: input.lineNumber),
          option: "--columns \(role)_dmy=\(column) or \(role)_mdy=\(column)")
      }
      if reading.isFiller(line) {
        try reading.follow(directive: Array(line), finder: finder)
        return false
      }
      reason = try reading.reread(line, by: &interpreter, into: &request, finder: finder)
    }
    if reason == .notCached {
      report.shieldLines += 1
      return false
    }
    if let reason {
      if reason == .unreadable && firstFault == nil {
        firstFault = finder.fault(in: Array(line)) ?? "a value cannot be read"
      }
      let text = SecretParts.masked(String(decoding: line.prefix(2_048), as: UTF8.self)).shortened(to: 80)
      let fault = reason == .unreadable ? firstFault.map { " (\($0))" } ?? "" : ""
      leftOut.add(reason, example: "\(input.source):\(input.lineNumber): \(text)\(fault)")
    } else {
      waiting.add(request, from: interpreter, keys: &keys)
    }
    return true
  }

  private mutating func release(
    _ waiting: inout WaitingRequests, _ sample: inout RequestSample, _ body: (borrowing LoggedRequest) throws -> Void
  ) rethrows {
    objects.number(waiting)
    for index in 0..<waiting.count {
      sample.note(waiting.at(index).pointee.request)
      ranges.note(waiting.at(index).pointee.request)
      try body(waiting.at(index).pointee.request)
    }
    waiting.removeAll()
  }
}

extension LoggedRequest {
  /// An empty request to read into.
  init() {
    self.init(
      begin: 0, duration: -1, client: 0, object: 0, bytes: 0, rangeStart: -1, rangeEnd: -1, site: -1, status: 0,
      cache: .unknown, isProgram: false, player: PlayerReport())
  }
}
