package import AccessLogs
package import TextFormats

/// Reads trace files, plain or compressed, into memory.
public struct TraceReader: Sendable {
  /// The format, `.auto` to find out.
  public var format = TraceFormat.auto
  /// Columns of text traces; once they are set, they override the header and the detection of access logs.
  package var columns: TraceColumns {
    get { givenColumns ?? TraceColumns() }
    set { givenColumns = newValue }
  }
  /// How the lines of an access log are written, nil to find out.
  var logFormat: LineFormat? {
    get { logOptions.format }
    set { logOptions.format = newValue }
  }
  /// What the user says about access logs.
  package var logOptions = LogOptions()
  /// Told how the input was read, in a few lines.
  package var summary: (@Sendable ([String]) -> Void)?
  /// Whether the trace gets the times of its requests, 8 bytes each.
  package var keepsTimes = false
  /// Whether the trace gets the title, rendition and position of each object, if it has titles.
  package var keepsFiles = false
  /// Whether a text trace must have sizes; without them, every object has size 1.
  package var needsSizes = true
  /// Whether the cache stores slices, so that the ranges of a log are parts of their files whatever it shows.
  package var isSliced = false
  /// Stop after this many requests.
  public var limit: Int?
  /// Told stored bytes read and stored bytes in all, about every megabyte.
  package var progress: (@Sendable (Int64, Int64) -> Void)?
  /// Told which lines of an access log were left out, one text a reason.
  package var leftOut: (@Sendable ([String]) -> Void)?

  private var givenColumns: TraceColumns?

  private static let sniffedBytes = 4096

  /// A reader that finds out the format.
  public init() {}

  /// Reads a trace.
  ///
  /// - Throws: `FileError` if the file cannot be read; `InputError` with line or byte offset for truncated, damaged or
  ///   non-numeric data, decreasing times, negative sizes, numbers out of range, and for a trace without requests.
  public func read(path: String) throws -> RequestTrace { try read(ByteStream(path: path)) }

  /// Reads the parts of one trace, or the logs of one cache; the first file with more than comments shows which they are.
  package func read(paths: [String]) throws -> RequestTrace {
    var (paths, stream) = (paths, try ByteStream(path: paths[0]))
    for index in paths.indices.dropFirst() where try Self.isBlank(stream) {
      paths.swapAt(0, index)
      stream = try ByteStream(path: paths[0])
    }
    return try read(stream, followedBy: Array(paths.dropFirst()))
  }

  /// Reads a trace or a log whose first file is already open.
  package func read(_ stream: ByteStream, followedBy others: [String] = []) throws -> RequestTrace {
    let (path, input, paths) = (stream.path, TextInput(stream), [stream.path] + others)
    if logFormat != nil || logOptions.columns != nil || format == .log { return try readLogs(paths, opened: input) }
    var logs = AccessLogReader(logOptions)
    if format == .auto, try !isBinary(stream), givenColumns == nil, try logs.recognises(input) {
      return try readLogs(paths, opened: input, by: logs)
    }
    if logOptions.key != nil {
      InputWarnings.post(InputPlace(source: path), "--cache-key is ignored, since this is not an access log")
    }
    let (sizes, first) = (InputSizes(paths: paths), try parser(of: input, after: nil))
    let order =
      others.isEmpty || sizes.total == 0 || paths.contains("-")
      ? Array(paths.indices) : orderInTime(of: paths, first: first)
    // A binary record has 24 bytes; a line of text is seldom shorter.
    var builder = TraceBuilder(
      name: Self.name(of: path), limit: limit, expectedRequests: Int(sizes.total / 24), keepsTimes: keepsTimes)
    var (titles, done, readings) = (TextTraceParser.Videos(), Int64(0), [String]())
    for index in order where !builder.isFull {
      let part = index == 0 ? input : try TextInput(path: paths[index])
      if index > 0, try Self.isBlank(part.stream) { continue }
      let parser = index == 0 ? first : try parser(of: part, after: first)
      try read(part.stream, by: parser, into: &builder, videos: &titles) {
        reportProgress(read: done + part.stream.readBytes, of: sizes.total, taken: $0)
      }
      done += part.stream.readBytes
      let binary = "read as oracleGeneral records: \(path) (a guess, since it is not text)"
      if let reading = parser?.layout.summary ?? (format == .auto ? binary : nil), !readings.contains(reading) {
        readings.append(reading)
      }
    }
    summary?(readings + (others.isEmpty ? [] : ["the \(paths.count) files are parts of one trace"]))
    let videos = titles.byKey
    var trace = builder.finish()
    do { try trace.setParts(builder.parts) } catch { throw InputError(InputPlace(source: path), error.description) }
    if builder.unknownSizes > 0 { leftOut?(["skipped \(builder.unknownSizes) requests of unknown size (-1)"]) }
    if !videos.isEmpty {
      trace.setVideos(byKey: videos)
    } else if keepsFiles, trace.hasSegmentKeys {
      trace.setVideosFromSegmentKeys()
      summary?(["titles and renditions are taken from the object ids, which look like those that simrun writes"])
    }
    if trace.count == 0 {
      let skipped = trace.skippedZeroSizes > 0 ? " but \(trace.skippedZeroSizes) of size zero" : ""
      throw InputError(InputPlace(source: path), "the trace has no requests\(skipped)")
    }
    return trace
  }

  /// Whether a file has nothing but comments, as rotation may leave one.
  private static func isBlank(_ stream: ByteStream) throws -> Bool {
    let start = try stream.peek(sniffedBytes)
    let lines = start.split { $0 == 0x0A || $0 == 0x0D }
    return start.count < sniffedBytes && !start.contains(0) && lines.allSatisfy { $0.first == UInt8(ascii: "#") }
  }

  private func isBinary(_ stream: ByteStream) throws -> Bool {
    guard format == .auto else { return format == .oracleGeneral }
    let start = try stream.peek(Self.sniffedBytes)
    try ForeignFormat.refuse(start, source: stream.path)
    return ForeignFormat.isBinary(start)
  }

  /// `nil` for a binary trace.
  private func parser(of input: TextInput, after first: TextTraceParser?) throws -> TextTraceParser? {
    let needs = TraceLayout.Needs(times: keepsTimes, sizes: needsSizes, files: keepsFiles)
    return try isBinary(input.stream)
      ? nil : TextTraceParser(input, columns: givenColumns, format: format, needs: needs, after: first)
  }

  private func read(
    _ stream: ByteStream, by parser: TextTraceParser?, into builder: inout TraceBuilder,
    videos: inout TextTraceParser.Videos, progress: (_ taken: Int) -> Void
  ) throws {
    guard let parser else { return try BinaryTraceParser.read(stream, &builder, progress: progress) }
    try parser.read(into: &builder, videos: &videos, progress: progress)
  }

  /// Orders regular files by their first times, because a shell puts `day10` before `day2`.
  private func orderInTime(of paths: [String], first: TextTraceParser?) -> [Int] {
    let times = paths.map { path in
      var builder = TraceBuilder(name: path, limit: 1, expectedRequests: 1)
      var videos = TextTraceParser.Videos()
      // Faults are reported when the file is read.
      try? InputWarnings.handling(with: { _ in }) {
        let input = try TextInput(path: path)
        try read(input.stream, by: parser(of: input, after: first), into: &builder, videos: &videos) { _ in }
      }
      return builder.lastTime
    }
    return paths.indices.sorted { (times[$0], $0) < (times[$1], $1) }
  }

  /// The file's name without directories and known endings: `cloudphysics` of `a/cloudphysics.oracleGeneral.bin.zst`.
  static func name(of path: String) -> String {
    var name = path.split(separator: "/").last.map(String.init) ?? path
    let endings = [".gz", ".zst", ".bz2", ".xz", ".csv", ".txt", ".bin", ".oracleGeneral", ".lrb", ".tr", ".log"]
    while let ending = endings.first(where: { name.hasSuffix($0) && name.utf8.count > $0.utf8.count }) {
      name.removeLast(ending.count)
    }
    return name
  }

  /// Reads access logs of one cache: what it had to answer, in the order in which it was asked.
  ///
  /// - Parameter opened: the first log.
  private func readLogs(_ paths: [String], opened: TextInput, by given: consuming AccessLogReader? = nil) throws
    -> RequestTrace
  {
    var reader = given ?? AccessLogReader(logOptions)
    let sizes = InputSizes(paths: paths)
    let source = paths.first ?? ""
    var requests = LoggedTrace(name: Self.name(of: source), limit: limit ?? .max, keepsTimes: keepsTimes)
    var (beginnings, learner) = (LogBeginnings(), AddressLearner())
    for (index, path) in paths.enumerated() {
      reader.progress = { [progress] read, _ in progress?(sizes.position(inFile: index, read: read), sizes.total) }
      let input = index == 0 ? opened : try TextInput(path: path)
      try requests.read(
        input, by: &reader, beginnings: &beginnings, notesBeginnings: paths.count > 1, learner: &learner,
        learnsAddresses: keepsFiles)
      try beginnings.end(path)
    }
    if reader.hasCacheServer { requests.confirmCache() }
    reader.judgeRanges(isSliced: isSliced)
    var trace = try requests.finish(
      reader.objects, keepsRangesApart: reader.report.ranges?.keepsRangesApart == true,
      addresses: keepsFiles ? learner.addresses(of: reader.objects) : nil)
    trace.loggedSliceBytes = reader.report.ranges?.sliceBytes
    let skipped = reader.leftOut.adding(requests.leftOut)
    summary?(reader.report.summary + [requests.order.note, requests.versionNote].compactMap { $0 })
    leftOut?(skipped.texts)
    skipped.warnOfLargeShares(source: source)
    reader.report.ranges?.warnOfReplay(source: source)
    if trace.count == 0 {
      throw InputError(InputPlace(source: source), "no line of the log is a request for the cache")
    }
    return trace
  }

  /// Reports the bytes that were read, and those that will be: with a limit, the file may not be read to its end.
  private func reportProgress(read: Int64, of total: Int64, taken: Int) {
    let limited = limit.map { Double(read) * Double($0) / Double(max(taken, 1)) } ?? .infinity
    progress?(read, Int64(min(Double(total), limited)))
  }

}
