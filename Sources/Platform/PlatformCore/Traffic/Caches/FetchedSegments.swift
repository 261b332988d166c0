import CDNModel
import SimEngine

/// Every video segment that a sampled cache has fetched since it was empty.
///
/// In such a cache, viewers follow each other closely through the same files. A follower's next sample lies ahead of the
/// leader, and so shows a miss where the follower hits.
struct FetchedSegments {
  let since: SimTime
  /// That of the cache, which a failure changes.
  let version: UInt8
  fileprivate var segments = SegmentRanges()
  fileprivate var bytes: Int64 = 0
  private var takenBytes: Int64 = 0

  init(since: SimTime, version: UInt8) { (self.since, self.version) = (since, version) }

  /// Returns the bytes that were fetched since the last call.
  mutating func takeNewBytes() -> Int64 {
    defer { takenBytes = bytes }
    return bytes - takenBytes
  }
}

extension CacheContent {
  /// Whether a lookup holds for its own segment only, and not up to the next sample.
  var looksUpEachSegment: Bool { looksUpOwnKeys || isBehindTrouble && controls.sessionKeyShare > 0 }

  /// Whether it goes by `fetchedSegments`.
  @inline(__always) var looksUpOwnKeys: Bool { isBehindTrouble && fetchedSegments != nil }

  /// Whether `fetchedSegments` could tell its content from now on: it is empty, and stores what it misses.
  var canListFetches: Bool {
    sample.rate > 1 && diskBytes > 0 && servers.residentBytes == 0 && isUp && workingShare >= 1
      && wouldStore(SegmentKey(title: 0, representation: 0, segment: 0), earlierMisses: 0)
  }

  /// Whether that still holds: nothing has failed, and nothing is evicted yet.
  var listsAllFetches: Bool { fetchedSegments.map { $0.version == version && $0.bytes < diskBytes } ?? false }

  /// Notes the fetch of a player; the tiers above learn of it only from the visits.
  func noteFetch(of key: SegmentKey) { noteRequests(1, from: key) { _, _ in } }

  /// Notes requests for successive segments, and calls `body` with each stretch that it had to fetch.
  func noteRequests(_ count: Int, from key: SegmentKey, _ body: (_ first: SegmentKey, _ count: Int) -> Void) {
    guard fetchedSegments != nil, sample.isVideo(key), key.title < catalog.firstLiveTitle else { return }
    var bytes: Int64 = 0
    fetchedSegments?.segments.request(count, from: key) { first, count in
      bytes += catalog.bytes(from: first, count: count)
      body(first, count)
    }
    fetchedSegments?.bytes += bytes
  }

  /// The same at this cache and at those above it.
  func noteRequests(_ count: Int, from key: SegmentKey) {
    noteRequests(count, from: key) { parent?.noteRequests($1, from: $0) }
  }

  /// Replaces the answer for a sample by that for the segment itself.
  @inline(never)
  func correct(_ answer: inout CacheAnswer, for key: SegmentKey) {
    guard sample.isVideo(key), answer.outcome != .pinnedHit, key.title < catalog.regularCount,
      let isHere = fetchedSegments?.segments.contains(key), isHere != answer.outcome.isHit
    else { return }
    answer.outcome = isHere ? .reactiveHit : .compulsoryMiss
    answer.isInMemory = false
    answer.isStale = false
  }
}
