package import CDNModel
import SimEngine

/// What a cache has counted since the start of the run, in one row of numbers so that all can be scaled alike.
///
/// Bytes cover audio and video. Numbers of requests and fetches cover video, unless they are named for audio.
package struct CacheTally: Summable {
  package enum Counter: Int, CaseIterable {
    case memoryHits, memoryHitBytes
    /// Fetches that began, those that arrived, and their bytes.
    case fetches, fetched, fetchedBytes
    /// Conditional requests sent upstream, and their answers.
    case revalidations, revalidated
    case coalesced
    /// Conditional requests of the tier below among the requests, and their bytes.
    case unsent, unsentBytes
    case evictions, writtenBytes
    case prefetchedBytes, prefetchUsedBytes, prefetchWastedBytes
    /// Hits on an expired copy that did not wait, and the revalidations that they began.
    case staleHits, backgroundRevalidations
    case audioRequests, audioMisses
  }

  /// Requests by outcome, bytes by outcome, fetched bytes by subsample, then the counters.
  var values = InlineArray<43, Int64>(repeating: 0)

  package init() {}

  static func requests(_ outcome: EdgeOutcome) -> Int { Int(outcome.rawValue) }
  static func bytes(_ outcome: EdgeOutcome) -> Int { 8 + Int(outcome.rawValue) }
  static func fetchedBytes(group: Int) -> Int { 16 + group }
  static func index(_ counter: Counter) -> Int { 24 + counter.rawValue }

  package subscript(counter: Counter) -> Int64 {
    @inline(__always) get { values[Self.index(counter)] }
    @inline(__always) set { values[Self.index(counter)] = newValue }
  }

  @inline(__always)
  mutating func count(_ outcome: EdgeOutcome, bytes: Int64, requests: Int64 = 1) {
    values[Self.requests(outcome)] &+= requests
    values[Self.bytes(outcome)] &+= bytes
  }

  @inline(__always)
  mutating func countAudio(_ outcome: EdgeOutcome, bytes: Int64, requests: Int64) {
    values[Self.bytes(outcome)] &+= bytes
    self[.audioRequests] &+= requests
    if !outcome.isHit { self[.audioMisses] &+= requests }
  }

  /// Counts a fetch from its start to its arrival.
  @inline(__always)
  mutating func countFetch(bytes: Int64, segments: Int64 = 1) {
    self[.fetches] &+= segments
    self[.fetched] &+= segments
    self[.fetchedBytes] &+= bytes
  }

  /// Counts a request for a live segment, which lies in memory beside the cache.
  ///
  /// - Parameter isPredicted: whether a fetch is sure to arrive; otherwise `countArrival` follows if it does.
  mutating func countLive(isFetched: Bool, isJoined: Bool, bytes: Int64, isPredicted: Bool = false) {
    count(isFetched ? .compulsoryMiss : .reactiveHit, bytes: bytes)
    if isJoined { self[.coalesced] += 1 }
    if isFetched { self[.fetches] += 1 }
    if isFetched, isPredicted { countArrival(bytes: bytes) }
  }

  mutating func countArrival(bytes: Int64) {
    self[.fetched] += 1
    self[.fetchedBytes] += bytes
  }

  package func requests(_ outcome: EdgeOutcome) -> Int64 { values[Self.requests(outcome)] }
  package var requests: Int64 { EdgeOutcome.allCases.reduce(0) { $0 + requests($1) } }
  package var requestedBytes: Int64 { EdgeOutcome.allCases.reduce(0) { $0 + values[Self.bytes($1)] } }
  /// The fetched bytes of each subsample of the segments.
  package var fetchedBytesBySubsample: [Int64] {
    (0..<SegmentSample.groups).map { values[Self.fetchedBytes(group: $0)] }
  }
  package var hits: Int64 { requests(.pinnedHit) + requests(.reactiveHit) }
  package var hitBytes: Int64 { values[Self.bytes(.pinnedHit)] + values[Self.bytes(.reactiveHit)] }

  mutating func add(_ other: CacheTally, times factor: Int64) {
    // A subscript of `other.values` would copy the whole array each time.
    let added = other.values.span
    for index in added.indices { values[index] += added[index] * factor }
  }

  package mutating func add(_ other: CacheTally) { add(other, times: 1) }
  package mutating func subtract(_ earlier: CacheTally) { add(earlier, times: -1) }
  package mutating func multiply(by count: Int) { add(self, times: Int64(max(0, count - 1))) }
}
