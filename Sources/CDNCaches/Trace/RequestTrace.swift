import AccessLogs

/// A trace in memory: object names replaced by dense numbers in order of first appearance.
///
/// Policies index their tables with the numbers, so no run hashes a name, and many runs share one trace.
public struct RequestTrace: Sendable {
  /// What the trace is called in tables.
  public var name: String
  /// Object number of each request, 0-based.
  package var ids: [Int32] = []
  /// Size of each request, in bytes, positive.
  package var bytes = RequestSizes()
  /// Original name of each object, by number.
  package var keys: [UInt64] = []
  /// Number of the next request for the same object, `.max` if none; empty until `linkRequests()`.
  var nextRequests: [Int32] = []
  /// When each request arrived, in microseconds since the first one; empty unless asked for.
  package var times: [Int64] = []
  /// What the cache that wrote the log did with each request; empty where no log says so.
  var answers: [LoggedAnswer] = []
  /// The title, rendition and position of each object; empty unless asked for, or if the trace has no titles.
  package var videos: [VideoSegment] = []
  /// The requests for a part of their object, in order; `bytes` has the size of the whole object.
  package internal(set) var parts: [RequestedPart] = []
  /// The bytes that were sent after the warm-up, before sampling; `nil` without parts.
  package var sentBytes: Int64?
  /// Whether the objects are slices, which are always fetched whole.
  var isSliced = false
  /// The size of the slices that the cache of a log stores, as far as its answers show.
  package var loggedSliceBytes: Int64?
  /// Requests at the beginning that fill caches and are not counted.
  package var warmUpCount = 0
  /// Requests of size zero that were left out.
  package var skippedZeroSizes = 0
  /// Requests that the trace held before sampling, equal to `count` if it was not sampled.
  var unsampledCount = 0
  /// Bytes requested before sampling.
  var unsampledBytes: Int64 = 0
  /// Share of the objects that were kept by sampling.
  package var sampleRate = 1.0

  /// A trace of already dense requests, mostly for tests.
  ///
  /// - Precondition: the numbers 0..<n all occur, in order of first appearance; sizes are positive.
  package init(name: String, ids: [Int32], bytes: [Int64]) {
    precondition(ids.count == bytes.count, "one size for each request")
    self.name = name
    self.ids = ids
    self.bytes = RequestSizes(bytes)
    let objects = Int(ids.max() ?? -1) + 1
    keys = (0..<UInt64(objects)).map { $0 }
    unsampledCount = ids.count
    unsampledBytes = bytes.reduce(0, +)
  }

  package init(name: String) { self.name = name }

  /// Number of requests.
  public var count: Int { ids.count }
  /// Number of distinct objects.
  public var objectCount: Int { keys.count }

  /// Sum of the sizes of all objects at their first request, in bytes.
  public var footprintBytes: Int64 {
    var sum: Int64 = 0
    var seen: Int32 = 0
    for (id, size) in zip(ids, bytes) where id == seen {
      sum += size
      seen += 1
    }
    return sum
  }

  /// Lets the first requests fill caches without being counted.
  ///
  /// - Precondition: the trace has times.
  package mutating func warmUp(nanoseconds: Int64) {
    precondition(times.count == count, "a warm-up needs the times of requests")
    warmUpCount = times.firstIndex { $0 >= nanoseconds / 1000 } ?? count
    unsampledCount = count - warmUpCount
    unsampledBytes = bytes[warmUpCount...].reduce(0, +)
    countSentBytes()
  }

  /// Replaces the times by equal distances: so many requests a second.
  package mutating func setRate(perSecond rate: Double) {
    times = (0..<count).map { Int64(Double($0) / rate * 1_000_000) }
  }

  /// What the cache that wrote the log counted, if each miss fetched a whole object; nil where the log does not say.
  package func measuredCounts(ignoringSizes: Bool) -> ReplayCounts? {
    if answers.count != count || !answers.contains(.hit) { return nil }
    var counts = ReplayCounts()
    for index in warmUpCount..<count where answers[index] != .unknown {
      let size = ignoringSizes ? 1 : bytes[index]
      counts.requests += 1
      counts.requestBytes += size
      if answers[index] == .miss {
        counts.misses += 1
        counts.missBytes += size
      }
    }
    return reported(counts, ignoringSizes: ignoringSizes)
  }

  /// Requests and first size of each object.
  package func census(ignoringSizes: Bool) -> ObjectCensus {
    var requests = [Int32](repeating: 0, count: objectCount)
    var sizes = [Int64](repeating: 1, count: objectCount)
    for (id, size) in zip(ids, bytes) {
      if requests[Int(id)] == 0 && !ignoringSizes { sizes[Int(id)] = size }
      requests[Int(id)] += 1
    }
    return ObjectCensus(requests: requests, bytes: sizes)
  }

  /// Fills `nextRequests`, which clairvoyant policies need.
  ///
  /// - Complexity: O(requests).
  package mutating func linkRequests() {
    if nextRequests.count == ids.count { return }
    var upcoming = [Int32](repeating: .max, count: objectCount)
    var nexts = [Int32](repeating: .max, count: ids.count)
    for index in ids.indices.reversed() {
      let id = Int(ids[index])
      nexts[index] = upcoming[id]
      upcoming[id] = Int32(truncatingIfNeeded: index)
    }
    nextRequests = nexts
  }

  /// Whether an object is ever requested with different sizes.
  package var changesSizes: Bool {
    var sizes = [Int64](repeating: 0, count: objectCount)
    for (id, size) in zip(ids, bytes) {
      if sizes[Int(id)] == 0 {
        sizes[Int(id)] = size
      } else if sizes[Int(id)] != size {
        return true
      }
    }
    return false
  }

  /// The largest size of any request, in bytes; 0 for an empty trace.
  package var largestBytes: Int64 { bytes.max() ?? 0 }

  /// A pass over a trace reports after so many requests.
  static let requestsPerReport = 1 << 16
}
