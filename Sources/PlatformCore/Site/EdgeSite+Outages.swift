// What becomes of viewers whose site, or whose cache server, is lost, and of those whom a full site sends away: they go on
// at another place, over a longer way; where there is none, the player keeps asking until the viewer has had enough.
//
//   siteFails -> reconnect -> requestReachesEdge -> turnAway -- steering --> Message.moved ~~> viewerComesOver
//                                   |                 '------ no steering, or no site left: ask again in a while
//                                   '-- the viewer is to go elsewhere (Viewer.goesTo) --> Message.moved ~~> viewerComesOver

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
    var downloads: [(slot: UInt32, server: Int?)] = []
    if case .fail = change {
      downloads = audience.viewers.presentSlots.map { slot in
        (slot, requests.server(of: slot, requesting: audience.viewers.at(slot).pointee.key(audience.profile.catalog)))
      }
    }
    let failed = node.cache.apply(change, at: now)
    scheduleCacheChanges()
    requests.requestFills(at: now, &outbox)
    guard !failed.isEmpty else { return }
    audience.observer.totals.serverFailures += Int64(failed.count)
    for (slot, server) in downloads {
      guard node.cache.servers.count == 1 || server.map({ failed.contains($0) }) == true else { continue }
      if audience.viewers.at(slot).pointee.download.phase == .onLink {
        reconnect(slot: slot, at: now)
      } else {
        node.finish(waiter: slot)
      }
    }
  }

  /// The site is lost, with everybody who downloads from it.
  mutating func siteFails(at now: SimTime) {
    isLost = true
    audience.observer.totals.siteFailures += 1
    for slot in audience.viewers.presentSlots { reconnect(slot: slot, at: now) }
  }

  /// A download broke off, or the wait for it: half a round trip later the player knows, and asks for the segment over a
  /// new connection.
  private mutating func reconnect(slot: UInt32, at now: SimTime) {
    guard giveUpRequest(slot: slot, at: now) else { return }
    audience.observer.totals.brokenDownloads += 1
    audience.reconnect(slot: slot, at: now + audience.viewers.at(slot).pointee.halfRoundTrip)
  }

  /// A request finds nobody at the site.
  mutating func turnAway(slot: UInt32, at now: SimTime) {
    let viewer = audience.viewers.at(slot)
    guard let place = steering.nextBest(for: viewer.pointee, from: index, at: now), let settings = steering.settings
    else {
      audience.observer.turnedAway(&viewer.pointee, slot: slot, .unanswered, at: now)
      audience.reconnect(slot: slot, at: now + Steering.askAgainAfter)
      return
    }
    move(slot: slot, to: place, after: max(settings.detection, entrance.latency), at: now)
  }

  /// A request of a viewer who is to go elsewhere; answers whether they do.
  mutating func sendsOn(slot: UInt32, at now: SimTime) -> Bool {
    let place = Int(audience.viewers.at(slot).pointee.goesTo)
    audience.viewers.at(slot).pointee.goesTo = Viewer.stays
    if steering.isLost(place, at: now) { return false }
    move(slot: slot, to: place, after: entrance.latency, at: now)
    return true
  }

  /// The viewer leaves the site, and asks for the segment at another place after a while.
  private mutating func move(slot: UInt32, to place: Int, after delay: SimDuration, at now: SimTime) {
    let viewer = audience.viewers.at(slot)
    audience.keepUp(slot: slot, to: now)
    audience.observer.playback(of: &viewer.pointee, to: now)
    // What is played again frame by frame ends here.
    audience.observer.replay(&viewer.pointee, slot: slot, at: now)
    audience.observer.turnedAway(&viewer.pointee, slot: slot, .steered, at: now)
    audience.observer.forget(viewer.pointee, slot: slot)
    viewer.pointee.goesTo = Viewer.stays
    let home = Int(viewer.pointee.name.home)
    viewer.pointee.roundTrip =
      viewer.pointee.roundTrip - steering.extraRoundTrip(from: home, to: index)
      + steering.extraRoundTrip(from: home, to: place)
    if audience.mode == .exact || audience.mode == .exactPlatform {
      let moving = UnsafeMutablePointer<Traveller>.allocate(capacity: 1)
      moving.initialize(to: Traveller(viewer: viewer.pointee, seat: audience.liveSeat(slot)))
      outbox.send(.moved(moving), to: PartitionIndex(place), after: delay, at: now)
    } else {
      windows?.leaving.append(
        Passage(viewer: viewer.pointee, seat: audience.liveSeat(slot), to: place, at: now + delay))
    }
    audience.remove(slot: slot, at: now)
  }

  /// A viewer comes from another site: what was planned for them is planned anew, and the player asks for the segment that
  /// it could not get.
  mutating func viewerComesOver(_ moving: UnsafeMutablePointer<Traveller>, at now: SimTime) {
    let traveller = moving.move()
    moving.deallocate()
    comesOver(traveller.viewer, seat: traveller.seat, at: now)
  }

  /// See `viewerComesOver`; answers where the viewer is now.
  @discardableResult
  mutating func comesOver(_ coming: Viewer, seat: LiveSeat? = nil, at now: SimTime) -> UInt32 {
    var viewer = coming
    viewer.held = HeldAnswer()
    viewer.patience.forgetLook()
    audience.observer.totals.steeredHere += 1
    let ref = audience.insert(viewer, at: now)
    if let seat { audience.live?.seats.take(ref.slot, seat) }
    audience.keepUp(slot: ref.slot, to: now)
    let time = viewer.clock(now)
    audience.observer.playback(of: &audience.viewers.at(ref.slot).pointee, to: time)
    audience.planNextLook(slot: ref.slot, at: time)
    if viewer.player.buffer.hasStarted { keepWatching(slot: ref.slot, from: time) }
    audience.reconnect(slot: ref.slot, at: now)
    return ref.slot
  }

  /// A plan for the next interval is made: of those who watch here, some are to go elsewhere with their next request.
  mutating func follow(_ course: SteeringPlan.Course, at now: SimTime) {
    guard course.movingShare > 0 else { return }
    for slot in audience.viewers.presentSlots where audience.viewers.at(slot).pointee.stage == .watching {
      if let place = steering.destination(ofWatching: audience.viewers.at(slot).pointee, course, at: now) {
        audience.viewers.at(slot).pointee.goesTo = UInt16(place)
      }
    }
  }

  /// A link that the site shares leaves it so much from now on, in bit/s.
  mutating func limit(to rate: Double, at now: SimTime) {
    audience.clock.limit(to: rate, at: now)
    windows?.limit(to: rate)
  }

  /// What the site's link has carried by now, for those who decide by load.
  mutating func loadReport(at now: SimTime) -> LoadBoard.Report {
    LoadBoard.Report(
      carriedBytes: audience.carriedBytes(at: now) + (visits?.wireBytes ?? 0),
      possibleBytes: audience.clock.possibleBytes(at: now),
      isLost: isLost)
  }
}
