package import AccessLogs
package import TextFormats

/// Makes a trace of the requests of an access log.
///
/// Servers write a line when an answer ends, and in blocks; a cache is asked when the request begins. So requests are
/// sorted by their beginning. Every request has the size of the whole object, because that is what
/// a cache fetches and keeps, however much of it a viewer took. What a shorter response has sent is kept beside it.
package struct LoggedTrace {
  private struct Waiting {
    var begin: Int64
    var object: Int32
    /// The size of a response that was meant to be whole; 0 for any other.
    var bytes: UInt32
    var answer: LoggedAnswer
    var missesIfCached: Bool
    /// Its place in `parts`; -1 if `bytes` says what was sent.
    var part: Int32
  }

  package private(set) var leftOut = LeftOutLines()
  /// The order of the lines.
  package private(set) var order = RequestOrder.ascending
  /// How often an address got new content.
  package private(set) var versionNote: String?
  private var trace: RequestTrace
  private let limit: Int
  private let keepsTimes: Bool
  private var waiting: [Waiting] = []
  private var parts: [(offset: Int64, bytes: Int64, isRange: Bool)] = []

  package init(name: String, limit: Int, keepsTimes: Bool) {
    trace = RequestTrace(name: name)
    self.limit = min(limit, Int(Int32.max) - 1)
    self.keepsTimes = keepsTimes
  }

  @inline(__always)
  package mutating func append(_ request: LoggedRequest) {
    if request.status >= 400 && !request.isAborted {
      leftOut.add(.failed, example: "status \(request.status)")
      return
    }
    let isRange = request.status == 206 || request.rangeStart >= 0 && request.status != 304
    let isPart = !request.isWhole || request.bytes > UInt32.max
    if isPart { parts.append((isRange ? request.rangeStart : 0, request.bytes, isRange)) }
    waiting.append(
      Waiting(
        begin: request.begin, object: request.object,
        bytes: request.isWhole ? UInt32(clamping: request.bytes) : 0,
        answer: request.cache, missesIfCached: request.missesIfCached,
        part: isPart ? Int32(clamping: parts.count - 1) : -1))
    if waiting.count == 2 * limit + 1 << 16 { keepEarliest() }
  }

  /// Counts the requests before the first hit of a HAProxy log as misses.
  package mutating func confirmCache() {
    for index in waiting.indices where waiting[index].missesIfCached { waiting[index].answer = .miss }
  }

  /// Sorts the requests, and drops those beyond the limit.
  private mutating func keepEarliest() {
    let found = RequestOrder(count: waiting.count) { waiting[$0].begin }
    // Lines with the same time keep the order in which they were written.
    if found == .descending { waiting.reverse() }
    if order == .ascending { order = found }
    waiting.sort { $0.begin < $1.begin }
    waiting.removeLast(max(0, waiting.count - limit))
  }

  /// The trace, objects numbered by first request; requests that the cache had no part in are left out.
  ///
  /// - Parameters:
  ///   - keepsRangesApart: whether a byte range is an object, and not a part of its file.
  ///   - addresses: if given, the trace gets the video of each object.
  package mutating func finish(_ objects: LoggedObjects, keepsRangesApart: Bool, addresses: MediaAddresses?)
    throws(InputError)
    -> RequestTrace
  {
    keepEarliest()
    var (objects, videos) = (objects, addresses?.entries ?? [])
    for index in waiting.indices where keepsRangesApart && !objects.rangesAreObjects && waiting[index].part >= 0 {
      let (part, file) = (parts[Int(waiting[index].part)], Int(waiting[index].object))
      guard part.isRange, part.offset >= 0, RequestedPart.isPart(part.bytes, of: objects.bytes[file]) else { continue }
      waiting[index].object = objects.number(ofRange: part.offset..<part.offset + part.bytes, in: file)
      if addresses != nil, objects.count > videos.count { videos.append(videos[file]) }
    }
    trace.ids = waiting.map(\.object)
    trace.answers = waiting.map(\.answer)
    if keepsTimes { trace.times = waiting.map { $0.begin - waiting[0].begin } }
    let versions = ContentVersions(objects: objects.count, requests: waiting.count) {
      let request = waiting[$0]
      return (Int(request.object), request.begin, Int64(request.bytes), request.answer)
    }
    var newContent = versions.starts[...]
    versionNote = versions.note
    let responses = waiting.map { (bytes: $0.bytes, part: $0.part) }
    // A log may have only the sizes of the objects.
    let hasSentBytes = responses.contains { $0.bytes > 0 } || parts.contains { $0.bytes > 0 }
    waiting = []
    let wholes = keepsRangesApart ? objects.wholes() : objects.files()
    var sizes = [Int64](repeating: 0, count: objects.count)
    for object in 0..<objects.count {
      let size = keepsRangesApart ? objects.bytes[object] : objects.leastFileBytes(of: object)
      sizes[Int(wholes[object])] = max(sizes[Int(wholes[object])], min(size, ObjectWord.largestBytes))
    }
    let tells = trace.answers.contains { $0 != .unknown }
    if !tells { trace.answers = [] }
    var numbers = [Int32](repeating: -1, count: objects.count)
    var generations: [Int: UInt64] = [:]
    var (kept, entries) = (0, [MediaAddresses.Entry]())
    for index in trace.ids.indices {
      let object = Int(wholes[Int(trace.ids[index])])
      if let start = newContent.first, start.request == index {
        (numbers[object], sizes[object]) = (-1, start.bytes)
        generations[object, default: 0] += 1
        newContent.removeFirst()
      }
      if tells && trace.answers[index] == .unknown {
        leftOut.add(.notCached, example: SecretParts.masked(objects.names.text(object)).shortened(to: 80))
        continue
      }
      if sizes[object] == 0 {
        trace.skippedZeroSizes += 1
        continue
      }
      if trace.unsampledBytes > TraceBuilder.mostBytes {
        throw InputError(InputPlace(source: trace.name), "the sizes add up to more than 2^62 bytes")
      }
      if numbers[object] < 0 {
        numbers[object] = Int32(trace.keys.count)
        trace.keys.append(objects.key(of: object) &+ (generations[object] ?? 0) &* 0x9E37_79B9_7F4A_7C15)
        if addresses != nil { entries.append(videos[Int(trace.ids[index])]) }
      }
      let response = responses[index]
      let sent =
        response.part < 0 ? (offset: 0, bytes: Int64(response.bytes), isRange: false) : parts[Int(response.part)]
      if hasSentBytes, sent.bytes < sizes[object] {
        let isRange = sent.isRange && (objects.starts[object] < 0 || !keepsRangesApart)
        if isRange || RequestedPart.isPart(sent.bytes, of: sizes[object]) {
          trace.parts.append(RequestedPart(request: kept, offset: isRange ? sent.offset : 0, bytes: sent.bytes))
        }
      }
      trace.ids[kept] = numbers[object]
      trace.bytes.append(sizes[object])
      trace.unsampledBytes += sizes[object]
      if tells { trace.answers[kept] = trace.answers[index] }
      if keepsTimes { trace.times[kept] = trace.times[index] }
      kept += 1
    }
    trace.ids.removeLast(trace.ids.count - kept)
    if tells { trace.answers.removeLast(trace.answers.count - kept) }
    if keepsTimes { trace.times.removeLast(trace.times.count - kept) }
    trace.unsampledCount = kept
    trace.countSentBytes()
    guard addresses != nil else { return trace }
    // The manifests of a title have no rendition, and are one more file.
    trace.setVideos {
      VideoSegment(title: entries[$0].title, rendition: entries[$0].rendition, segment: entries[$0].segment)
    }
    return trace
  }

  /// Appends the requests of one file, and shows them to `beginnings` and `learner` where these are wanted.
  package mutating func read(
    _ input: TextInput, by reader: inout AccessLogReader, beginnings: inout LogBeginnings, notesBeginnings: Bool,
    learner: inout AddressLearner, learnsAddresses: Bool
  ) throws {
    try reader.read(input) { request in
      if notesBeginnings { beginnings.note(request) }
      if learnsAddresses { learner.note(request) }
      append(request)
    }
  }
}
