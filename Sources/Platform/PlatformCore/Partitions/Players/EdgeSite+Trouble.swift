// A request at a place that is down, slow or failing. The small files before the segment are requests of their own here:
//
//   manifest --> playlist --> initialisation segment --> segment --> the cache
//       '-- each may be refused, get no response, get an error, or be late
//
// Without trouble, the player has allowed a round trip for each file, and nothing happens here.

import PlayerModel
import Scenarios
import SimEngine

extension EdgeSiteState {
  /// The small file that a player has to load from this place before its segment; `nil` if it has them all.
  func awaitedSmallFile(of viewer: ViewerHandle) -> SmallFiles.File? {
    let settings = audience.profile.settings(of: viewer.choice)
    var needed: SmallFiles.Files = []
    // A manifest that names several CDNs does not come from one of them.
    if steering.pathways == nil { needed.insert(.manifest) }
    if settings.pointee.loadsPlaylists, settings.pointee.live == nil { needed.insert(.playlist) }
    if settings.pointee.awaitsInitialisation { needed.insert(.initialisation) }
    return viewer.download.smallFiles.firstAwaited(of: needed, quality: Int(viewer.download.quality))
  }

  /// Whether a request that reaches the place at a time gets an error from it.
  ///
  /// - Parameter order: separates the requests that a player makes at one time.
  func getsError(_ viewer: ViewerHandle, order: UInt64, at time: SimTime) -> Bool {
    let served = audience.health.own.servedShare(at: time)
    guard served < 1 else { return false }
    return steering.draw(viewer.state, .error, StreamKey.mixed(UInt64(truncatingIfNeeded: time.nanoseconds)) &+ order)
      >= served
  }

  /// Handles a request that fails here or has to wait for a small file; returns `false` if it goes on to the cache.
  @inline(never)
  mutating func meetsTrouble(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    while true {
      let file = awaitedSmallFile(of: viewer)
      if file != .manifest, awaitsLivePlaylist(viewer, at: now) { return true }
      let request = file?.kind ?? .segment
      if isLost {
        if !audience.health.own.refuses(at: now) {
          awaitResponse(to: viewer, for: file, at: now)
          return true
        }
        viewer.download.cutOffWaitS = 0
        audience.observer.turnedAway(viewer, .unanswered, at: now)
        requestFails(attempt(.refusal, of: request, by: viewer), of: viewer, isFaultOfPlace: true, at: now)
        return true
      }
      viewer.download.cutOffWaitS = 0
      if getsError(viewer, order: UInt64(file?.rawValue ?? 0), at: now) {
        requestFails(attempt(.error, of: request, by: viewer), of: viewer, isFaultOfPlace: true, at: now)
        return true
      }
      guard let file else { break }
      let delay = audience.health.own.delay(at: now)
      if delay >= retries(of: viewer).timeout(of: request) {
        awaitResponse(to: viewer, for: file, at: now)
        return true
      }
      receive(file, by: viewer)
      if delay > .zero {
        postpone(viewer, until: now + delay, at: now)
        return true
      }
    }
    if audience.health.isImpaired { scheduleTimeout(for: viewer, at: now, isFetched: false) }
    return false
  }

  private func receive(_ file: SmallFiles.File, by viewer: ViewerHandle) {
    viewer.download.smallFiles.noteArrival(of: file)
    if file == .initialisation {
      retries(of: viewer).initialisationArrives(counts: &viewer.download.errors.counts)
    } else {
      viewer.download.errors.counts.smallFileArrives()
    }
  }

  /// The request for the segment leaves later, because the player waits for a small file.
  mutating func postpone(_ viewer: ViewerHandle, until time: SimTime, at now: SimTime) {
    let wait = time - now
    if wait > SiteAudience.slowFirstByte { audience.noteFault(of: viewer, at: now) }
    if !viewer.player.buffer.hasStarted { viewer.startUp.setUpTook(longer: wait) }
    viewer.download.postpone(by: wait)
    audience.plan(.request(viewer.ref, number: viewer.download.number), for: viewer, at: time)
  }
}
