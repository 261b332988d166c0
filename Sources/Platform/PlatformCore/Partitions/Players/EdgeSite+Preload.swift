import CDNModel
import Glibc
import NetModel
import SimEngine

nonisolated(unsafe) let tuning = getenv("TUNE").map { Int(atoi($0)) } ?? 243

// A large site spends most of an exact window waiting for memory: each event reads another viewer, and each request
// other records of the cache. Loading those of the next milliseconds together lets the waits overlap. No result changes.

extension EdgeSiteState {
  /// Slots of 2^24 ns, or 17 ms, are buckets of the event queue.
  private static var slotMask: Int64 { (1 << Int64(tuning / 10)) - 1 }
  /// Fewer viewers stay in the processor's cache.
  private static var leastViewers: Int { 200 }

  /// Loads what the steps in the rest of this slot will read.
  @inline(never)
  mutating func preload(after now: SimTime) {
    let end = SimTime(nanoseconds: now.nanoseconds | Self.slotMask)
    preloadedThrough = end
    guard audience.viewers.count >= Self.leastViewers, tuning % 10 > 0 else { return }
    let viewers = audience.viewers.addresses
    var requesters: [ViewerRef] = []
    swap(&requesters, &preloaded.requesters)
    audience.clock.queue.peek(through: end) { event in
      if case .request(let ref, _) = event { requesters.append(ref) }
      if let ref = event.watcher { viewers.prefetch(slot: ref.slot) }
    }
    audience.clock.link.peekCompletions(through: end) { viewers.prefetch(slot: $0) }
    if requests.predictor == nil, tuning % 10 > 1 { preloadRequests(of: requesters) }
    requesters.removeAll(keepingCapacity: true)
    swap(&requesters, &preloaded.requesters)
  }

  private mutating func preloadRequests(of requesters: [ViewerRef]) {
    let cache = node.cache
    preloaded.keys.removeAll(keepingCapacity: true)
    for ref in requesters {
      guard let viewer = audience.viewers[ref], viewer.download.phase == .requested,
        viewer.title < cache.catalog.firstLiveTitle
      else { continue }
      let key = viewer.key(cache.catalog)
      preloaded.keys.append(key)
      if let audio = viewer.choice.audioFile(cache.catalog) { preloaded.keys.append(key.inFile(audio)) }
    }
    for key in preloaded.keys { cache.catalog.preloadSize(of: key) }
    if tuning % 10 > 2 { cache.servers.preloadRequests(&preloaded.keys) }
  }
}
