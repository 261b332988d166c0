import CDNModel
import NetModel
import SimEngine

// A large site spends most of an exact window waiting for memory: each event reads another viewer, and each request
// other records of the cache. Loading those of the next milliseconds together lets the waits overlap. No result changes.

extension EdgeSiteState {
  /// Slots of 2^24 ns, or 17 ms, are buckets of the event queue.
  private static var slotMask: Int64 { 1 << 24 - 1 }
  /// Fewer viewers stay in the processor's cache.
  private static var leastViewers: Int { 200 }

  /// Loads what the steps in the rest of this slot will read.
  @inline(never)
  mutating func preload(after now: SimTime) {
    let end = SimTime(nanoseconds: now.nanoseconds | Self.slotMask)
    preloadedThrough = end
    guard audience.viewers.count >= Self.leastViewers else { return }
    let viewers = audience.viewers.addresses
    var requesters: [ViewerRef] = []
    swap(&requesters, &preloaded.requesters)
    audience.clock.queue.peek(through: end) { event in
      if case .request(let ref, _) = event { requesters.append(ref) }
      if let ref = event.watcher { viewers.prefetch(slot: ref.slot) }
    }
    audience.clock.link.peekCompletions(through: end) { viewers.prefetch(slot: $0) }
    if requests.predictor == nil { preloadRequests(of: requesters) }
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
    cache.servers.preloadRequests(&preloaded.keys)
  }
}
