// What becomes of viewers whose site or cache server fails, and of those whom a full site sends away:
//
//   siteFails -> reconnect -> requestReachesEdge -> meetsTrouble -> retry -- another place --> move ~~> viewerComesOver
//                                   |                                |------ none, or the site is back: reconnect
//                                   |                                '------ no retries left: a fatal error
//                                   '-- the viewer is to go elsewhere (Viewer.goesTo), or to return --> move

import CDNModel
import PlayerModel
import Scenarios
import SimEngine

extension EdgeSiteState {
  /// Moves the changes that the cache has scheduled into the site's event queue.
  mutating func scheduleCacheChanges() {
    for (change, time) in node.cache.schedule.takeAll() {
      audience.clock.queue.schedule(.cacheChanges(change), at: time)
    }
  }

  /// Applies a change to the cache; where servers fail, their downloads break off.
  mutating func changeCache(_ change: CacheChange, at now: SimTime) {
    var downloads: [(viewer: ViewerHandle, server: Int?)] = []
    if case .fail = change {
      downloads = audience.viewers.present.map { viewer in
        let key = viewer.key(audience.profile.catalog)
        let isLive = audience.isLive(viewer)
        return (viewer, isLive ? node.cache.servers.holder(of: key) : requests.server(of: viewer, requesting: key))
      }
    }
    if audience.mode == .exact, let backhaul { node.cache.fillLimit = backhaul.fairShare }
    let failed = node.cache.apply(change, at: now)
    scheduleCacheChanges()
    requests.requestFills(at: now, &outbox)
    guard !failed.isEmpty else { return }
    audience.observer.totals.serverFailures += Int64(failed.count)
    for (viewer, server) in downloads {
      guard node.cache.servers.count == 1 || server.map({ failed.contains($0) }) == true else { continue }
      if viewer.download.phase == .onLink {
        reconnect(viewer, at: now)
      } else {
        node.finish(waiter: viewer.slot)
      }
    }
  }

  /// The site is lost, with everybody who downloads from it.
  mutating func siteFails(at now: SimTime) {
    isLost = true
    audience.observer.totals.siteFailures += 1
    for viewer in audience.viewers.present { reconnect(viewer, at: now) }
  }

  /// A download broke off, or the wait for it: half a round trip later the player knows, and asks for the segment over a
  /// new connection.
  private mutating func reconnect(_ viewer: ViewerHandle, at now: SimTime) {
    // The servers of a lost site fail before `isLost` is set.
    if viewer.download.phase == .onLink, steering.availability.outage(of: index, at: now) != nil {
      viewer.download.cutOffWaitS = cutOffWaitS(of: viewer, at: now)
    }
    guard giveUpRequest(of: viewer, at: now) else { return }
    audience.observer.totals.brokenDownloads += 1
    audience.reconnect(viewer, at: now + viewer.halfRoundTrip)
  }

  /// The end of the present outage of this place or of the origin, if there is one.
  func endOfOutage(at now: SimTime) -> SimTime? {
    (steering.availability.outage(of: index, at: now) ?? node.cache.originOutages.first { $0.contains(now) })?
      .upperBound
  }

  /// Whether a viewer's next requests may fail, avoid renditions, end a failover, or lead back to a recovered place.
  func failoverConcerns(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    isLost || viewer.isRetrying || viewer.download.errors.hasExclusions || steering.followsActions(at: now)
      || viewer.displacedFrom != Viewer.stays && viewer.returnsFromS < .max
        && steering.mayReturn(to: Int(viewer.displacedFrom), at: now)
  }

  /// Handles a request that steering sends elsewhere; returns `false` for any other.
  mutating func divertsRequest(of viewer: ViewerHandle, at now: SimTime) -> Bool {
    let isRetry = steering.pathways != nil && viewer.download.errors.counts.isRetry
    if isRetry, retries(of: viewer).repeatsURL { return false }
    let left = viewer.displacedFrom
    // A request that has changed its pathway stays there until it is answered.
    let keepsPathway = viewer.returnsFromS > 0 && viewer.isRetrying
    if left != Viewer.stays, !keepsPathway, steering.hasRecovered(Int(left), for: viewer.state, at: now) {
      viewer.goesTo = left
      if Int(left) == index { (viewer.goesTo, viewer.displacedFrom) = (Viewer.stays, Viewer.stays) }
    }
    if viewer.goesTo == Viewer.stays, !isLost, let place = steering.diversion(of: viewer.state, from: index, at: now) {
      if viewer.displacedFrom == Viewer.stays { viewer.displacedFrom = UInt16(index) }
      viewer.goesTo = UInt16(place)
    }
    if viewer.goesTo != Viewer.stays, !audience.isWithinSegment(viewer) {
      if steering.pathways != nil { viewer.download.errors.counts = RetryCounts() }
      move(viewer, to: Int(viewer.goesTo), after: sessionSetup.latency, at: now)
      return true
    }
    guard isLost, steering.manifestDrops(index, for: viewer.state, at: now),
      let place = steering.failover(for: viewer.state, from: index, at: now)
    else { return false }
    audience.noteFault(of: viewer, at: now)
    viewer.download.errors.counts = RetryCounts()
    displace(viewer, to: place, at: now)
    return true
  }

  /// Moves a viewer to another place; returns `false` if the viewer knows none.
  mutating func failOver(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard let place = steering.failover(for: viewer.state, from: index, at: now) else { return false }
    displace(viewer, to: place, at: now)
    return true
  }

  /// Moves a viewer who returns when this place has recovered.
  mutating func displace(_ viewer: ViewerHandle, to place: Int, at now: SimTime) {
    if viewer.displacedFrom == Viewer.stays { viewer.displacedFrom = UInt16(index) }
    move(viewer, to: place, after: sessionSetup.latency, at: now)
  }

  /// The viewer leaves the site, and asks for the segment at another place after a while.
  private mutating func move(_ viewer: ViewerHandle, to place: Int, after delay: SimDuration, at now: SimTime) {
    audience.keepUp(viewer, to: now)
    audience.observer.playback(of: &viewer.state, to: now)
    // What is played again frame by frame ends here.
    audience.observer.replay(viewer, at: now)
    audience.observer.turnedAway(viewer, .steered, at: now)
    if place == Int(viewer.displacedFrom) { audience.observer.totals.returnedAway += 1 }
    audience.observer.forget(viewer)
    viewer.goesTo = Viewer.stays
    let home = Int(viewer.name.home)
    viewer.roundTrip =
      viewer.roundTrip - steering.extraRoundTrip(from: home, to: index)
      + steering.extraRoundTrip(from: home, to: place)
    if audience.mode == .exact || audience.mode == .exactPlatform {
      let moving = UnsafeMutablePointer<Traveller>.allocate(capacity: 1)
      moving.initialize(to: Traveller(viewer: viewer.state, liveViewer: audience.liveViewer(viewer)))
      outbox.send(.moved(moving), to: PartitionIndex(place), after: delay, at: now)
    } else {
      windows?.leaving.append(
        Passage(viewer: viewer.state, liveViewer: audience.liveViewer(viewer), to: place, at: now + delay))
    }
    audience.remove(viewer, at: now)
  }

  /// A viewer comes from another site: what was planned for them is planned anew, and the player asks for the segment that
  /// it could not get.
  mutating func viewerComesOver(_ moving: UnsafeMutablePointer<Traveller>, at now: SimTime) {
    let traveller = moving.move()
    moving.deallocate()
    comesOver(traveller.viewer, liveViewer: traveller.liveViewer, at: now)
  }

  /// See `viewerComesOver`.
  @discardableResult
  mutating func comesOver(_ coming: Viewer, liveViewer: LiveViewer? = nil, at now: SimTime) -> ViewerHandle {
    let viewer = audience.insert(coming, at: now)
    audience.profile.providerPaths.connect(&viewer.state, to: index)
    viewer.held = HeldAnswer(of: viewer.name)
    viewer.download.errors.hasExclusions = false
    viewer.download.errors.counts.forgetExcluded()
    viewer.download.cutOffWaitS = 0
    viewer.download.smallFiles.beginRequest()
    viewer.patience.cancelTimer()
    audience.observer.totals.steeredHere += 1
    if Int(viewer.displacedFrom) == index {
      audience.observer.totals.returnedHere += 1
      viewer.displacedFrom = Viewer.stays
      viewer.returnsFromS = 0
    }
    if var liveViewer {
      liveViewer.reloads = PlaylistReloads()
      audience.live?.liveViewers.store(liveViewer, for: viewer)
    }
    let (time, hasStarted) = (viewer.clock(now), viewer.player.buffer.hasStarted)
    audience.keepUp(viewer, to: now)
    audience.observer.playback(of: &viewer.state, to: time)
    audience.scheduleTimer(for: viewer, at: time)
    if hasStarted { keepWatching(viewer, from: time) }
    audience.reconnect(viewer, at: now)
    return viewer
  }

  /// A plan for the next interval is made: of those who watch here, some are to go elsewhere with their next request.
  mutating func follow(_ course: SteeringPlan.Course, at now: SimTime) {
    guard course.movingShare > 0 else { return }
    for viewer in audience.viewers.present where viewer.stage == .watching {
      if let place = steering.destination(ofWatching: viewer.state, course, at: now) {
        viewer.goesTo = UInt16(place)
      }
    }
  }

  /// A link that the site shares leaves it so much from now on, in bit/s.
  mutating func limit(to rate: Double, at now: SimTime) {
    audience.clock.limit(to: rate, at: now)
    windows?.limit(to: rate)
  }

  /// What the site's link has carried by now, for those who decide by load.
  mutating func loadReport(at now: SimTime) -> SiteLoads.Report {
    let played = audience.carriedBytes(at: now)
    let abandoned = audience.observer.totals.abandonedBytes
    return SiteLoads.Report(
      carriedBytes: visits?.carriedBytes(besides: played, abandonedBytes: abandoned) ?? played,
      possibleBytes: audience.clock.possibleBytes(at: now))
  }
}
