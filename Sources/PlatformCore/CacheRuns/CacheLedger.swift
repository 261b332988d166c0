import CDNCore
import SimEngine

/// Some segments and their bytes.
package struct Transfers: Sendable {
  package var segments: Int64 = 0
  package var bytes: Int64 = 0

  @inline(__always)
  mutating func add(_ other: Transfers) { (segments, bytes) = (segments + other.segments, bytes + other.bytes) }

  static func - (later: Transfers, earlier: Transfers) -> Transfers {
    Transfers(segments: later.segments - earlier.segments, bytes: later.bytes - earlier.bytes)
  }
}

/// What passed through one cache in one window of a run of the caches.
package struct CacheTraffic: Sendable {
  package var requested = Transfers()
  /// The misses.
  package var fetched = Transfers()
  package var filled = Transfers()

  /// The same as a cache counts it, without the causes of hits and misses.
  package var tally: CacheTally {
    var tally = CacheTally()
    tally.count(.reactiveHit, bytes: requested.bytes - fetched.bytes, requests: requested.segments - fetched.segments)
    tally.count(.capacityMiss, bytes: fetched.bytes, requests: fetched.segments)
    tally.countFetch(bytes: fetched.bytes, segments: fetched.segments)
    return tally
  }
}

/// What is observed of one cache in a run of the caches, and how that becomes its traffic.
///
/// The requests of a cache are known exactly: those of the visits, or what the tier below has fetched and filled. Its misses
/// are counted on the sample. Each day keeps its counted total, which `MissCurve` spreads over the windows.
struct CacheLedger {
  let cache: Cache
  /// At each snapshot.
  private(set) var observations: [CacheObservation] = []
  /// In each window: the misses of the sample, not scaled, the fills, and the time for which the cache was bypassed.
  private var windows: [(missed: Transfers, filled: Transfers, bypassed: SimDuration)] = []
  private var before = (missed: Transfers(), filled: Transfers())
  private var bypassed = SimDuration.zero
  /// The windows in which servers have failed or returned.
  private(set) var faults: [Int] = []
  private var version: UInt8 = 0
  /// The invariants that the cache has broken at a snapshot.
  private var violations: [String] = []

  init(_ cache: Cache) { self.cache = cache }

  /// Notes a step within a window, during which the cache neither fails nor returns.
  mutating func step(_ length: SimDuration) { if cache.isBypassable, !cache.isUp { bypassed += length } }

  mutating func endWindow(at now: SimTime, isSnapshot: Bool) {
    let missed = Transfers(segments: cache.tally[.fetched], bytes: cache.tally[.fetchedBytes])
    let filled = Transfers(segments: cache.fills.totals.segments, bytes: cache.fills.totals.bytes)
    if cache.version != version { faults.append(windows.count) }
    version = cache.version
    windows.append((missed - before.missed, filled - before.filled, bypassed))
    (before, bypassed) = ((missed, filled), .zero)
    guard isSnapshot else { return }
    observations.append(cache.observe(at: now))
    if violations.isEmpty, cache.servers.residentBytes > cache.diskBytes {
      violations.append("at \(now) a cache held \(cache.servers.residentBytes) bytes on a disk of \(cache.diskBytes)")
    }
  }

  /// The broken invariants of the cache and of its settled traffic.
  func violations(_ windows: [CacheTraffic], _ totals: [CacheTally]) -> [String] {
    var found = violations
    if !windows.allSatisfy({ $0.fetched.bytes >= 0 && $0.fetched.bytes <= $0.requested.bytes && $0.filled.bytes >= 0 })
    {
      found.append("a cache missed more bytes than were requested in a window, or fewer than none")
    }
    let requested = windows.reduce(0) { $0 + $1.requested.bytes }
    let fetched = windows.reduce(0) { $0 + $1.fetched.bytes }
    if let total = totals.last, total.requestedBytes != requested || total.hitBytes + fetched != requested {
      found.append("the hits and misses of a cache do not add up to its requests")
    }
    return found
  }

  /// The part of what the tier below sends in each window that goes past this cache, because it is down.
  func bypassing(_ sent: [Transfers], _ schedule: CacheRunWindows) -> [Transfers] {
    sent.indices.map { window in
      let share = windows[window].bypassed / (schedule[window].upperBound - schedule[window].lowerBound)
      return Transfers(
        segments: Int64(Double(sent[window].segments) * share), bytes: Int64(Double(sent[window].bytes) * share))
    }
  }

  /// The traffic of each window, and the running totals at each snapshot.
  ///
  /// - Parameters:
  ///   - weights: the bytes of each window to which its misses are proportional.
  ///   - breaks: windows whose miss ratio may have nothing to do with that of the window before.
  func settle(requested: [Transfers], weights: [Int64], breaks: [Int], _ schedule: CacheRunWindows) -> (
    windows: [CacheTraffic], totals: [CacheTally]
  ) {
    var (observations, all) = (observations, CacheTally())
    for (index, span) in schedule.spans.enumerated() {
      for window in requested[span] { all.count(.reactiveHit, bytes: window.bytes, requests: window.segments) }
      observations[index].predicted = all
    }
    var totals = CacheCurves(usesPredictions: false, endOfWarmup: nil).totals(observations, seesEveryRequest: true)
    let curve =
      cache.sample.rate > 1
      ? MissCurve.smoothed(windows.map(\.missed), weights: weights, breaks: breaks) : windows.map(\.missed.bytes)
    var (traffic, earlier) = ([CacheTraffic](), Transfers())
    for (index, span) in schedule.spans.enumerated() {
      let missed = Transfers(
        segments: totals[index].requests - totals[index].hits,
        bytes: totals[index].requestedBytes - totals[index].hitBytes)
      (totals[index][.fetches], totals[index][.fetched], totals[index][.fetchedBytes]) = (
        missed.segments, missed.segments, missed.bytes
      )
      let bytes = CacheCurves.spread(
        missed.bytes - earlier.bytes, like: Array(curve[span]), atMost: requested[span].map(\.bytes))
      let segments = CacheCurves.spread(
        missed.segments - earlier.segments, like: bytes, atMost: requested[span].map(\.segments))
      traffic += span.enumerated().map { place, window in
        CacheTraffic(
          requested: requested[window], fetched: Transfers(segments: segments[place], bytes: bytes[place]),
          filled: windows[window].filled)
      }
      earlier = missed
    }
    return (traffic, totals)
  }
}
