import CDNModel
import SimEngine

/// Some video and audio segments, and the bytes of both.
package struct Transfers: Sendable {
  package var segments: Int64 = 0
  package var bytes: Int64 = 0
  var audioSegments: Int64 = 0

  @inline(__always)
  mutating func add(_ other: Transfers) {
    segments += other.segments
    bytes += other.bytes
    audioSegments += other.audioSegments
  }

  /// The one with more bytes: of the live fetches of two caches, what the tier above has to fetch for both.
  func covering(_ other: Transfers) -> Transfers { other.bytes > bytes ? other : self }

  static func * (transfers: Transfers, share: Double) -> Transfers {
    Transfers(
      segments: Int64(Double(transfers.segments) * share), bytes: Int64(Double(transfers.bytes) * share),
      audioSegments: Int64(Double(transfers.audioSegments) * share))
  }

  static func - (later: Transfers, earlier: Transfers) -> Transfers {
    Transfers(
      segments: later.segments - earlier.segments, bytes: later.bytes - earlier.bytes,
      audioSegments: later.audioSegments - earlier.audioSegments)
  }
}

/// What passed through one cache in one window of a run of the caches.
package struct CacheTraffic: Sendable {
  package var requested = Transfers()
  /// The misses.
  package var fetched = Transfers()
  package var filled = Transfers()
  /// The part of the requests and of the misses that is live.
  var live = (requested: Transfers(), fetched: Transfers())

  /// The same as a cache counts it, without the causes of hits and misses.
  package var tally: CacheTally {
    var tally = CacheTally()
    tally.count(.reactiveHit, bytes: requested.bytes - fetched.bytes, requests: requested.segments - fetched.segments)
    tally.count(.capacityMiss, bytes: fetched.bytes, requests: fetched.segments)
    tally.countFetch(bytes: fetched.bytes, segments: fetched.segments)
    tally[.audioRequests] = requested.audioSegments
    tally[.audioMisses] = fetched.audioSegments
    return tally
  }
}

/// What some caches ask of the tier above in each window.
struct UpstreamRequests {
  /// On demand.
  var transfers: [Transfers]
  /// The live fetches of all of them, and the distinct ones among these.
  var live: [(all: Transfers, distinct: Transfers)]
  var revalidations: [Int64]

  init(windows: Int) {
    transfers = Array(repeating: Transfers(), count: windows)
    live = Array(repeating: (Transfers(), Transfers()), count: windows)
    revalidations = Array(repeating: 0, count: windows)
  }
}

/// What passed through one cache in all windows of a replay.
struct CacheFlow {
  private(set) var windows: [CacheTraffic]
  var upstream: UpstreamRequests
  /// Running totals, and the state of the cache, at each snapshot.
  var totals: [CacheTally] = []
  var observations: [CacheObservation]
  var violations: [String] = []
  /// The bytes that were requested after the warm-up, and those by which the content grew.
  var detailedBytes = 0.0
  var growthBytes = 0.0

  init(_ windows: [CacheTraffic], in schedule: CacheRunWindows) {
    self.windows = windows
    upstream = UpstreamRequests(windows: windows.count)
    observations = schedule.snapshots.map { _ in CacheObservation() }
    var sum = CacheTally()
    for span in schedule.spans {
      for window in span {
        sum.add(windows[window].tally)
        upstream.transfers[window].add(windows[window].fetched)
        upstream.transfers[window].add(windows[window].filled)
      }
      totals.append(sum)
    }
  }

  /// Adds the live requests of each window, which lie in memory beside the cache, and their fetches.
  mutating func addLive(_ live: [(requested: Transfers, fetched: Transfers)], in schedule: CacheRunWindows) {
    guard live.contains(where: { $0.requested.segments > 0 }) else { return }
    var sum = CacheTally()
    for (index, span) in schedule.spans.enumerated() {
      for window in span {
        // A provider with a small share of a site's viewers fetches no more than these ask for.
        let requested = live[window].requested
        let wanted = live[window].fetched
        let fetched = Transfers(
          segments: min(wanted.segments, requested.segments), bytes: min(wanted.bytes, requested.bytes))
        windows[window].live = (requested, fetched)
        windows[window].requested.add(requested)
        windows[window].fetched.add(fetched)
        upstream.live[window] = (fetched, fetched)
        sum.add(CacheTraffic(requested: requested, fetched: fetched).tally)
      }
      totals[index].add(sum)
    }
  }

  /// For each window the share of the missed bytes that was written to disk between the snapshots around it.
  ///
  /// Live segments are never written.
  func storedShares(in schedule: CacheRunWindows) -> [Double] {
    schedule.spans.enumerated().flatMap { index, span in
      var tally = totals[index]
      if index > 0 { tally.subtract(totals[index - 1]) }
      let missed = windows[span].reduce(tally[.fetchedBytes]) { $0 - $1.live.fetched.bytes }
      return repeatElement(Double(tally[.writtenBytes]) / Double(max(1, missed)), count: span.count)
    }
  }
}
