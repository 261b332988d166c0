import CDNModel
import NetModel
import SimEngine

// A large site spends most of an exact window waiting for memory: each event reads another viewer, and each request
// other records of the cache. Loading those of the next milliseconds together lets the waits overlap. No result changes.

extension EdgeSiteState {
  /// Loads for a shorter time hardly overlap, and those for a longer one are evicted before they are used.
  private static var preloadedTime: ClosedRange<SimDuration> { .milliseconds(8)...SimDuration.milliseconds(20) }
  /// A small site loads for longer, so that it has about ten requests at a time.
  private static var viewerSeconds: Double { 45 }
  /// Fewer viewers stay in the processor's cache.
  private static var leastViewers: Int { 200 }

  /// Loads what the next requests and completions will read; if possible those up to the end of the window, after which other sites run.
  @inline(never)
  mutating func preload(after now: SimTime, before limit: SimTime) {
    let window = min(max(limit - now, Self.preloadedTime.lowerBound), Self.preloadedTime.upperBound)
    let end = now + max(window, .seconds(Self.viewerSeconds / Double(max(Self.leastViewers, audience.viewers.count))))
    preloadedThrough = end
    guard audience.viewers.count >= Self.leastViewers else { return }
    let viewers = audience.viewers.addresses
    var requesters: [ViewerRef] = []
    swap(&requesters, &preloaded.requesters)
    audience.clock.queue.peek(through: end) { event in
      guard case .request(let ref, _) = event else { return }
      requesters.append(ref)
      viewers.prefetch(slot: ref.slot, bytes: 0..<ViewerAddresses.transfer.upperBound)
    }
    // Behind a varying line, the player gets its segment only at `lineSent`.
    let completed = audience.profile.lines.anyVaries ? ViewerAddresses.transfer : ViewerAddresses.whole
    audience.clock.link.peekCompletions(through: end) { viewers.prefetch(slot: $0, bytes: completed) }
    if requests.predictor == nil, !requesters.isEmpty { preloadRequests(of: requesters) }
    requesters.removeAll(keepingCapacity: true)
    swap(&requesters, &preloaded.requesters)
  }

  /// Loads the viewer of the next event while the present step runs.
  @inline(always)
  mutating func preloadNextViewer() {
    guard audience.viewers.count >= Self.leastViewers, let event = audience.clock.queue.peekNext() else { return }
    switch event {
    case .request(let ref, _), .lineSent(let ref, _), .timer(let ref, _), .timesOut(let ref, _), .progress(let ref, _),
      .firstByte(let ref, _), .windowOpens(let ref, _), .chunkComes(let ref, _):
      audience.viewers.prefetch(ref)
    default: break
    }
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
