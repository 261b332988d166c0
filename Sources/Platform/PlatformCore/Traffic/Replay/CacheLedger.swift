import CDNModel
import SimEngine

/// What is observed of one cache in a run of the caches, and how that becomes its traffic.
///
/// The requests of a cache are known exactly: those of the visits, or what the tier below has fetched and filled. Its misses
/// are counted on the sample. Each day keeps its counted total, which `MissCurve` spreads over the windows.
///
/// Used by one thread at a time.
package final class CacheLedger: @unchecked Sendable {
  /// The misses and revalidations of the sample, not scaled; the fills; and the time for which the cache was bypassed.
  private struct Window {
    var missed = Transfers()
    var revalidations: Int64 = 0
    var filled = Transfers()
    var bypassedS = 0.0
  }

  /// The windows whose miss ratio may have nothing to do with that of the window before, because of a failure.
  private(set) var faults: [Int] = []
  /// The share of each window's requests that failed because the origin could not be reached.
  private(set) var failedShares: [Double]
  private let cache: CacheContent
  private let schedule: CacheRunWindows
  @exclusivity(unchecked) private var windows: [Window]
  /// At the start, and at each snapshot with the counts since the start.
  private var first: CacheObservation
  private var observations: [CacheObservation] = []
  private var version: UInt8
  /// The invariants that the cache has broken at a snapshot.
  private var violations: [String] = []

  init(_ cache: CacheContent, _ schedule: CacheRunWindows) {
    self.cache = cache
    self.schedule = schedule
    windows = schedule.ends.map { _ in Window() }
    failedShares = schedule.ends.map { _ in 0 }
    first = cache.observe(at: schedule.start)
    version = cache.version
  }

  /// Continues the ledger of another cache from the time at which a cache has copied its content.
  convenience init(_ cache: CacheContent, continuing original: CacheLedger, at now: SimTime) {
    self.init(cache, original.schedule)
    windows = original.windows
    observations = original.observations
    // The copy counts from zero, so its start lies back by what the original has counted.
    let reached = original.cache.observe(at: now)
    first = original.first
    first.counted.subtract(reached.counted)
  }

  /// Counts what the cache has asked upstream in a step, during which it neither fails nor returns.
  func note(_ upstream: UpstreamLog, in step: Range<SimTime>) {
    guard let start = schedule.index(at: step.lowerBound) else { return }
    let isBypassed = cache.isBypassable && !cache.isUp
    if isBypassed { windows[start].bypassedS += step.seconds }
    if cache.version != version { faults.append(start) }
    version = cache.version
    var window = start
    for (entry, bytes) in zip(upstream.entries, upstream.sizes) where !entry.key.isWhole {
      while schedule.ends[window] <= entry.at, schedule.ends[window] < step.upperBound { window += 1 }
      if entry.kind == .revalidation {
        if cache.sample.isVideo(entry.key) { windows[window].revalidations += 1 }
      } else if !isBypassed {
        windows[window].missed.add(Transfers(segments: 1, bytes: bytes))
      }
    }
    for fill in cache.fills.transfers {
      let audio = Int64(cache.catalog.isAudio(fill.key) ? fill.count : 0)
      windows[max(start, schedule.index(at: fill.at) ?? start)].filled.add(
        Transfers(segments: Int64(fill.count) - audio, bytes: fill.bytes, audioSegments: audio))
    }
  }

  /// Notes that only some requests of a step were served.
  func note(serving served: [LoggedRequest], of all: [LoggedRequest], in step: Range<SimTime>) {
    guard let window = schedule.index(at: step.lowerBound) else { return }
    let wanted = cache.requestedBytes(in: all)
    let failed = (wanted - cache.requestedBytes(in: served)) / max(1, wanted)
    failedShares[window] += failed * step.seconds / schedule[window].seconds
    faults += [window, window + 1]
  }

  /// The share of a window in which requests went past the cache.
  func bypassedShare(in window: Int) -> Double { min(1, windows[window].bypassedS / schedule[window].seconds) }

  func snapshot(at now: SimTime) {
    var observation = cache.observe(at: now)
    observation.counted.subtract(first.counted)
    observations.append(observation)
    if violations.isEmpty, let overfull = cache.overfullDisk { violations.append("by \(now) \(overfull)") }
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

  /// The traffic of the cache.
  ///
  /// - Parameters:
  ///   - sent: what viewers or the tier below ask of it in each window; while it is down, this goes past it.
  ///   - weights: the bytes of each window to which its misses are proportional; by default the requested ones.
  ///   - breaks: the `faults` that concern it.
  func settle(_ sent: [Transfers], weights: [Int64]?, breaks: [Int]) -> CacheFlow {
    let bypassing = sent.indices.map { sent[$0] * bypassedShare(in: $0) }
    let requested = zip(sent, bypassing).map(-)
    let (traffic, totals) = spreadMisses(over: requested, weights: weights ?? requested.map(\.bytes), breaks: breaks)
    var flow = CacheFlow(traffic, in: schedule)
    flow.totals = totals
    flow.observations = observations
    flow.violations = violations(traffic, totals)
    for window in windows.indices {
      flow.upstream.transfers[window].add(bypassing[window])
      flow.upstream.revalidations[window] = windows[window].revalidations * Int64(cache.sample.rate)
      if schedule.ends[window] > schedule.detailedFrom { flow.detailedBytes += Double(requested[window].bytes) }
    }
    let warm =
      schedule.snapshots.lastIndex { schedule.ends[$0] <= schedule.detailedFrom }.map { observations[$0] } ?? first
    flow.growthBytes = Double((observations.last ?? warm).residentBytes - warm.residentBytes)
    return flow
  }

  /// The traffic of each window, and the running totals at each snapshot.
  private func spreadMisses(over requested: [Transfers], weights: [Int64], breaks: [Int]) -> (
    [CacheTraffic], [CacheTally]
  ) {
    var (observations, all) = (observations, CacheTally())
    for (index, span) in schedule.spans.enumerated() {
      for window in requested[span] { all.add(CacheTraffic(requested: window).tally) }
      observations[index].predicted = all
    }
    let skipped = schedule.lastSkippedSnapshot
    let breaks = breaks + (skipped.map { [schedule.snapshots[$0] + 1] } ?? [])
    var totals = CacheCurves(usesPredictions: false, endOfWarmup: skipped, correctsMisses: true).totals(
      observations, seesEveryRequest: true)
    let curve =
      cache.sample.rate > 1
      ? MissCurve.smoothed(windows.map(\.missed), weights: weights, breaks: breaks) : windows.map(\.missed.bytes)
    var (traffic, earlier) = ([CacheTraffic](), Transfers())
    for (index, span) in schedule.spans.enumerated() {
      let missed = Transfers(
        segments: totals[index].requests - totals[index].hits,
        bytes: totals[index].requestedBytes - totals[index].hitBytes, audioSegments: totals[index][.audioMisses])
      (totals[index][.fetches], totals[index][.fetched], totals[index][.fetchedBytes]) = (
        missed.segments, missed.segments, missed.bytes
      )
      let bytes = CacheCurves.spread(
        missed.bytes - earlier.bytes, like: Array(curve[span]), atMost: requested[span].map(\.bytes))
      let segments = CacheCurves.spread(
        missed.segments - earlier.segments, like: bytes, atMost: requested[span].map(\.segments))
      let audio = CacheCurves.spread(
        missed.audioSegments - earlier.audioSegments, like: bytes, atMost: requested[span].map(\.audioSegments))
      traffic += span.enumerated().map { place, window in
        CacheTraffic(
          requested: requested[window],
          fetched: Transfers(segments: segments[place], bytes: bytes[place], audioSegments: audio[place]),
          filled: windows[window].filled)
      }
      earlier = missed
    }
    return (traffic, totals)
  }
}
