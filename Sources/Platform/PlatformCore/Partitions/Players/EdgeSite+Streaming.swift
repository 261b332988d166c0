// A miss is sent from its first byte on, and ends with the later of its transfer and its fetch:
//
//   first byte from upstream --> stream --> respond --> edge link --> windowSent --> awaitsFetch
//   last byte from upstream  --> deliver ----------------------------------------------'--> the segment arrives
//
// In fast mode both times are predicted, so `Download.fetchEnds` is known from the start.

import CDNModel
import PlayerModel
import Scenarios
import SimEngine

extension EdgeSiteState {
  /// Begins to send a viewer a segment that is still being fetched, unless its audio may yet fail.
  ///
  /// - Parameter end: when the last byte is expected.
  mutating func stream(to viewer: ViewerHandle, until end: SimTime, at now: SimTime) {
    guard audience.tracks.isEmpty || (audience.tracks[viewer.slot]?.audio ?? .arrived) == .arrived else { return }
    // After a parent has failed, the response of the next tier continues the same stream.
    let hasBegun = viewer.download.isStreamed
    viewer.download.streamFetch(until: end)
    if !hasBegun { audience.respond(to: viewer, at: now) }
  }

  /// Streams a segment to a viewer who has joined its fetch, if the first byte is there already.
  mutating func joinStream(of key: SegmentKey, _ viewer: ViewerHandle, at now: SimTime) {
    if let end = node.endOfStream(of: key) { stream(to: viewer, until: end, at: now) }
  }

  /// The edge has the last byte of the segment that a viewer waits for.
  mutating func deliver(to viewer: ViewerHandle, at now: SimTime) {
    let fetch = viewer.download.fetch
    viewer.download.endFetch(at: now)
    switch fetch {
    case .known: audience.respond(to: viewer, at: now)
    case .open: break
    case .awaited: windowSent(viewer, at: now)
    }
  }

  /// The player checks its download, and leaves the fetch if it abandons the request.
  mutating func checkProgress(of viewer: ViewerHandle, at now: SimTime) {
    let streamed = viewer.download.isStreamed ? viewer.key(audience.profile.catalog) : nil
    guard audience.checkProgress(of: viewer, at: now) else { return }
    if let streamed { node.leave(streamed, waiter: viewer.slot) } else { node.finish(waiter: viewer.slot) }
  }
}

extension SiteAudience {
  /// Whether a transfer that link and line have carried must still wait for its fetch; plans its end if that is known.
  @inline(__always)
  mutating func awaitsFetch(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard viewer.download.awaitsFetch(at: now) else { return false }
    if !viewer.download.isStreamed {
      plan(.lastByte(viewer.ref, number: viewer.download.number), for: viewer, at: viewer.download.fetchEnds)
    }
    return true
  }

  /// What a request stands for whose fetch fails or takes too long: the first of the small files that miss with it.
  mutating func fetchedRequest(of viewer: ViewerHandle) -> RequestKind {
    guard viewer.download.phase == .atCache, viewer.download.smallFiles.areMissing else { return .segment }
    return viewer.download.smallFiles.firstMissing(for: profile.settings(of: viewer.choice).pointee)
  }

  /// A request on demand has missed at the edge, and so may the small files before it.
  @inline(never)
  mutating func noteMiss(of viewer: ViewerHandle, at cache: CacheContent, _ now: SimTime) {
    let delay = health.upstream.faults.isEmpty ? .zero : health.upstream.delay(at: now)
    viewer.download.smallFiles.noteMiss(
      of: viewer.key(profile.catalog), quality: Int(viewer.download.quality),
      files: profile.settings(of: viewer.choice).pointee.openingRequests,
      renditions: profile.title(of: viewer.choice).ladder.count, at: cache, delay: delay, now)
  }
}
