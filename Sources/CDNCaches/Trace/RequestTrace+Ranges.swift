internal import AccessLogs

/// A response with less than its whole object: a byte range, an aborted transfer, or no body.
package struct RequestedPart: Sendable {
  var request: Int
  /// -1 where the input does not give it.
  package var offset: Int64
  var bytes: Int64

  var range: Range<Int64> { max(0, offset)..<max(0, offset) + bytes }

  /// Whether a response without a range is shorter than its object, by more than logged headers vary.
  static func isPart(_ sent: Int64, of size: Int64) -> Bool {
    size - sent > min(size / 2, ContentVersions.headerBytes)
  }
}

extension RequestTrace {
  /// Slices beyond the requests themselves; each takes up to 100 bytes of memory.
  private static let mostSlices: Int64 = 50_000_000

  /// The range that nginx passes upstream if it will not store the object; `nil` if all of that is requested.
  @inline(never)
  func passedPart(of request: Int) -> RequestedPart? {
    guard !isSliced else { return nil }
    var candidates = parts.indices
    while !candidates.isEmpty {
      let middle = candidates.lowerBound + candidates.count / 2
      if parts[middle].request == request { return parts[middle] }
      candidates = parts[middle].request < request ? candidates[(middle + 1)...] : candidates[..<middle]
    }
    return nil
  }

  /// Gives the last request the range of one of another trace.
  mutating func copyPart(of request: Int, from other: RequestTrace) {
    guard !other.parts.isEmpty, var part = other.passedPart(of: request) else { return }
    part.request = count - 1
    parts.append(part)
  }

  mutating func countSentBytes() {
    guard !parts.isEmpty else { return }
    sentBytes = parts.reduce(unsampledBytes) { $1.request < warmUpCount ? $0 : $0 - bytes[$1.request] + $1.bytes }
  }

  /// Adds the parts of a text trace; an object whose rows give only the sizes of their parts gets the size that these span.
  package mutating func setParts(_ found: [RequestedPart]) throws(PolicyFailure) {
    guard !found.isEmpty else { return }
    var spans = [(start: Int64, end: Int64, isSizeKnown: Bool)](repeating: (.max, 0, true), count: objectCount)
    for part in found {
      let (id, size) = (Int(ids[part.request]), bytes[part.request])
      let (start, end) = size > part.bytes ? (0, size) : (part.range.lowerBound, part.range.upperBound)
      spans[id] = (min(spans[id].start, start), max(spans[id].end, end), spans[id].isSizeKnown && size > part.bytes)
    }
    var (sizes, rest) = (RequestSizes(), found[...])
    unsampledBytes = 0
    for (request, id) in ids.enumerated() {
      var size = bytes[request]
      if rest.first?.request == request {
        var part = rest.removeFirst()
        if case let span = spans[Int(id)], !span.isSizeKnown {
          (size, part.offset) = (span.end - span.start, part.offset - span.start)
        }
        if part.bytes < size { parts.append(part) }
      }
      guard size <= ObjectWord.largestBytes, unsampledBytes <= TraceBuilder.mostBytes else {
        throw PolicyFailure("the ranges make an object larger than 2^48 bytes, or all requests larger than 2^62")
      }
      sizes.append(size)
      unsampledBytes += size
    }
    bytes = sizes
    countSentBytes()
  }

  /// The trace of a cache that keeps slices: a request for each slice that a response touches.
  ///
  /// A part without an offset is taken to start at the beginning of its object.
  package func sliced(into length: Int64) throws(PolicyFailure) -> RequestTrace {
    func forEachRequest(_ body: (_ request: Int, _ slices: ClosedRange<Int64>, _ sent: Range<Int64>) -> Void) {
      var rest = parts[...]
      for request in ids.indices {
        let whole = 0..<bytes[request]
        let sent = rest.first?.request == request ? rest.removeFirst().range.clamped(to: whole) : whole
        let first = min(sent.lowerBound, whole.upperBound - 1) / length
        body(request, first...max(first, (sent.upperBound - 1) / length), sent)
      }
    }
    var total: Int64 = 0
    forEachRequest { _, slices, _ in total += Int64(slices.count) }
    guard total <= min(Int64(Int32.max) - 1, Int64(count) + Self.mostSlices) else {
      throw PolicyFailure("the trace would have \(total) requests, and slices may add at most 50 million")
    }
    var (trace, numbers, sliceVideos) = (RequestTrace(name: name), NameNumbers(), [VideoSegment]())
    forEachRequest { request, slices, sent in
      let id = Int(ids[request])
      for slice in slices {
        let key = slice == 0 ? keys[id] : XXH64.hash(keys[id], seed: UInt64(slice))
        let (number, span) = (numbers.number(key), slice * length..<min(bytes[request], (slice + 1) * length))
        if number == trace.objectCount {
          trace.keys.append(key)
          if !videos.isEmpty { sliceVideos.append(videos[id]) }
        }
        if case let used = sent.clamped(to: span), used != span {
          trace.parts.append(
            RequestedPart(request: trace.count, offset: used.lowerBound - span.lowerBound, bytes: Int64(used.count)))
        }
        trace.ids.append(number)
        trace.bytes.append(Int64(span.count))
        if !times.isEmpty { trace.times.append(times[request]) }
        if !answers.isEmpty { trace.answers.append(answers[request]) }
        if request < warmUpCount { trace.warmUpCount += 1 } else { trace.unsampledBytes += Int64(span.count) }
      }
    }
    (trace.unsampledCount, trace.skippedZeroSizes) = (trace.count - trace.warmUpCount, skippedZeroSizes)
    if !videos.isEmpty { trace.setVideos { sliceVideos[$0] } }
    trace.countSentBytes()
    trace.isSliced = true
    return trace
  }
}
