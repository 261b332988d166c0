// The viewers at a site with their players, and the edge link that they share:
//
//   planRequest -> (the edge answers) -> serve -> release, windowOpens ... -> windowSent -> segmentArrives -> planRequest
//                                          checkProgress: give a slow download up
//   timerFires: has the viewer seen enough, or waited for too long?
//
// On a warm connection a request costs one event and one completion on the link. Half a round trip lies between player
// and edge each way; what the player decides on is known when the segment is sent, so its next request is planned then,
// for later.

import CDNModel
import NetModel
import PlayerModel
import SimEngine

/// The viewers at a site, their players, and the link that they share.
///
/// This file follows a segment request from its planning to its last byte, as in the diagram above. Extensions add the
/// handling of a full link, and the viewers who are already watching when the run starts.
struct SiteAudience {
  let profile: PlayerProfile
  let health: PlaceHealth
  /// The clock by which events are ordered now.
  private var current: SiteClock
  /// The site's own clock, while the viewers of an exact window have another.
  private var siteClock: SiteClock?
  var viewers = ViewerTable()
  /// Those among them who are missing from a live audience, and try to start again.
  private(set) var attempts = 0
  private var capKbps: Double?
  var observer: SiteObserver
  private(set) var mode: SiteMode
  /// What the transfers of a predicted window ask of the edge link.
  let load = LinkLoad()
  /// What live viewers have on top; `nil` where nothing is live.
  var live: LiveEdge?
  /// Bytes on the wire that were released and had not been sent when everybody reached the last window boundary; and those that
  /// never were, because their download was given up.
  var unsentBytes: Int64 = 0
  var droppedBytes: Int64 = 0
  /// Bytes on the wire of abandoned misses that the link carried ahead of their fetch, which a real edge never sends.
  private var unfetchedBytes: Int64 = 0
  /// The renditions that viewers avoid, by slot; an entry is valid while its viewer `hasExclusions`.
  ///
  /// Few viewers need one, so it is not part of `Viewer`.
  var exclusions: [UInt32: ExcludedRenditions] = [:]
  /// The unfinished segments of the viewers who have waited for audio, by slot.
  var tracks: [UInt32: TrackResponses] = [:]

  init(
    profile: PlayerProfile, health: PlaceHealth = PlaceHealth(), clock: consuming LinkClock<SiteEvent>,
    observer: SiteObserver, mode: SiteMode
  ) {
    (self.profile, current, self.observer, self.mode) = (profile, SiteClock(clock), observer, mode)
    self.health = health
  }

  /// The viewers at the site, without those who count as missing.
  var concurrency: Int { viewers.count - attempts }

  var clock: LinkClock<SiteEvent> {
    @inline(__always) _read { yield current.clock }
    @inline(__always) nonmutating _modify { yield &current.clock }
  }

  /// Whether each viewer who watches has an event list and an access line of their own, and shares no queue and no link.
  @inline(__always) var isPredicting: Bool { mode == .predicted }

  /// Plans an event of a viewer: a predicted viewer keeps it, and all others have it in the site's queue.
  mutating func plan(_ event: SiteEvent, for viewer: ViewerHandle, at time: SimTime) {
    if isPredicting, viewer.stage == .watching {
      viewer.viewerEvents.plan(event, at: time)
    } else {
      clock.queue.schedule(event, at: time)
    }
  }

  // MARK: - Exact windows

  /// The viewers who watch share the queue and the link of a clock from now on.
  mutating func share(_ clock: SiteClock, mode: SiteMode) { (siteClock, current, self.mode) = (current, clock, mode) }

  /// They are predicted again; returns the clock that they shared.
  mutating func endSharing() -> SiteClock {
    guard let own = siteClock.take() else { preconditionFailure("no window runs exactly") }
    defer { (current, mode) = (own, .predicted) }
    return current
  }

  // MARK: - Coming and going

  /// A viewer comes to the site.
  mutating func insert(_ viewer: Viewer, at now: SimTime) -> ViewerHandle {
    observer.count(viewers: concurrency, at: now)
    if viewer.streams.isMissing { attempts += 1 }
    let handle = viewers.insert(viewer)
    if capKbps != nil || viewer.player.ceiling < .max {
      handle.player.ceiling = profile.ceiling(of: viewer.choice, capKbps)
    }
    return handle
  }

  /// The operator caps the bit rate, or lifts the cap; it holds from each player's next decision on.
  mutating func setCap(kbps: Double?) {
    capKbps = kbps
    for viewer in viewers.present { viewer.player.ceiling = profile.ceiling(of: viewer.choice, kbps) }
  }

  /// A live viewer who was missing sees a frame again.
  mutating func endAbsence(of viewer: ViewerHandle, at now: SimTime) {
    guard viewer.streams.isMissing else { return }
    observer.count(viewers: concurrency, at: now)
    attempts -= 1
    observer.setMissing(false, &viewer.state.streams, home: viewer.name.home, at: now)
  }

  /// A viewer is no longer at the site.
  mutating func remove(_ viewer: ViewerHandle, at now: SimTime) {
    observer.count(viewers: concurrency, at: now)
    if viewer.streams.isMissing { attempts -= 1 }
    if !tracks.isEmpty { tracks[viewer.slot] = nil }
    viewers.remove(viewer)
  }

  /// Page, connection, TLS and manifest, then the first request.
  mutating func begin(_ viewer: ViewerHandle, at now: SimTime) {
    viewer.stage = .watching
    if isPredicting {
      // What was planned in the site's queue is planned anew.
      viewer.patience.cancelTimer()
      scheduleTimer(for: viewer, at: now)
    }
    // A viewer who is about to go to a provider loads the manifest from there.
    var roundTrip = viewer.roundTrip
    if viewer.goesTo != Viewer.stays {
      let paths = profile.providerPaths
      roundTrip += paths.extraRoundTrip(at: Int(viewer.goesTo)) - paths.extraRoundTrip(at: observer.site)
    }
    let steps = StartupSteps(of: viewer, roundTrip: roundTrip, profile)
    var ready = now + steps.total
    if isLive(viewer), let live = profile.settings(of: viewer.choice).pointee.live {
      ready = ready + live.manifestWait(at: ready)
    }
    viewer.startUp.hasManifest(after: ready - viewer.arrivedAt, roundTrip: roundTrip)
    viewer.download.connect(at: now, roundTrip: viewer.roundTrip, profile: profile.tcp)
    if let failure = steps.failure {
      viewer.failsToStart = now + failure.after <= viewer.patience.startupEnds
      viewer.patience.startupEnds = min(viewer.patience.startupEnds, now + failure.after)
      scheduleTimer(for: viewer, at: now)
      joinLive(viewer, at: now)
      return countLive(of: viewer, to: now)
    }
    joinLive(viewer, at: ready)
    planRequest(for: viewer, from: ready)
  }

  // MARK: - Requests

  /// Plans the next request for when the player is free at `time`: it waits for room in the buffer, asks the rule, and
  /// the request reaches the edge half a round trip later.
  mutating func planRequest(for viewer: ViewerHandle, from time: SimTime) {
    let choice = viewer.choice
    if let live, live.holds(choice) { return planLive(for: viewer, from: time, live) }
    plan(
      viewer.player.plannedRequest(
        at: time, settings: profile.settings(of: choice).pointee, title: profile.title(of: choice)), for: viewer)
  }

  private mutating func plan(_ request: PlannedRequest?, for viewer: ViewerHandle) {
    guard let request else {
      viewer.download.rest()
      return
    }
    viewer.download.forecast = DownloadForecast(
      throughputKbps: request.throughputKbps, latencyMs: request.latencyMs)
    send(quality: request.quality, for: viewer, at: request.sendAt)
  }

  /// A seek within the buffer makes room in it: a request that waits for that is sent sooner.
  mutating func replanRequest(for viewer: ViewerHandle, at time: SimTime) {
    let download = viewer.download
    if download.phase == .requested, download.sentAt > time { planRequest(for: viewer, from: time) }
  }

  /// Asks for the segment again over a new connection.
  mutating func reconnect(_ viewer: ViewerHandle, at time: SimTime) {
    viewer.download.breakOff()
    resend(viewer, at: time)
  }

  /// Asks for the segment again.
  mutating func resend(_ viewer: ViewerHandle, at time: SimTime) {
    if let live, live.holds(viewer.choice) { return planLive(for: viewer, from: time, live) }
    send(quality: Int(viewer.download.quality), for: viewer, at: time)
  }

  /// Sends a request, in place of any earlier one.
  mutating func send(quality: Int, for viewer: ViewerHandle, at time: SimTime) {
    viewer.download.choose(
      quality: viewer.download.errors.hasExclusions ? allowedQuality(for: quality, for: viewer, at: time) : quality)
    observer.sends(viewer, at: time)
    let atEdge = viewer.download.request(at: time, roundTrip: viewer.roundTrip, profile: profile.tcp)
    plan(.request(viewer.ref, number: viewer.download.number), for: viewer, at: atEdge)
  }

  // MARK: - Transfers

  /// The edge has the segment that a viewer asked for.
  mutating func serve(_ viewer: ViewerHandle, at now: SimTime) {
    noteResponse(to: viewer, at: now)
    viewer.download.errors.action = nil
    if let live, live.holds(viewer.choice) { return serveLive(viewer, at: now, live) }
    viewer.download.serve(
      route: linkClass(of: viewer, at: now), owner: viewer.slot, roundTrip: viewer.roundTrip, profile: profile.tcp,
      at: now)
    observer.firstByte(to: viewer, at: now)
    release(viewer, at: now)
    let buffer = viewer.player.buffer
    let watchedLevel = profile.watchedLevel(viewer.choice)
    if let dry = buffer.dryTime, buffer.level(at: now) >= watchedLevel {
      // Where no level is watched, the buffer may have run dry before the segment came.
      setTimer(for: viewer, at: max(now, dry - watchedLevel))
    } else if watchedLevel > .zero {
      watch(viewer, received: 0, from: now)
    }
  }

  /// Gives the link what the window of a transfer allows.
  mutating func release(_ viewer: ViewerHandle, at now: SimTime) {
    let (wireBytes, next) =
      isPredicting ? releasePredicted(viewer, at: now) : viewer.download.release(on: &clock.link, at: now)
    if !isPredicting, viewer.viewerEvents.link.rate.varies {
      viewer.viewerEvents.link.carry(wireBytes, at: now)
    }
    observer.totals.releasedWireBytes += wireBytes
    guard let next else { return }
    plan(.windowOpens(viewer.ref, number: viewer.download.number), for: viewer, at: next)
  }

  private mutating func releasePredicted(
    _ viewer: ViewerHandle, at now: SimTime
  ) -> (wireBytes: Int64, next: SimTime?) {
    let busyUntil = viewer.viewerEvents.link.isBusy ? viewer.viewerEvents.link.completion : now
    let released = viewer.download.release(on: &viewer.viewerEvents.link, at: now)
    load.add(viewer.viewerEvents.link.rate, from: busyUntil, to: viewer.viewerEvents.link.completion)
    return released
  }

  /// The link has sent all that it was given of a transfer; returns what that means to the player if it was the whole
  /// segment.
  mutating func windowSent(_ viewer: ViewerHandle, at now: SimTime) -> PlaybackBuffer.Transition? {
    guard !awaitsFetch(viewer, at: now), let wireBytes = viewer.download.windowSent(at: now) else { return nil }
    viewer.download.errors.noteArrival()
    if let live, live.holds(viewer.choice) {
      return chunkSent(viewer, wireBytes: wireBytes, at: now, live)
    }
    observer.sent(to: viewer, wireBytes: wireBytes, at: now)
    return segmentArrives(
      viewer, at: now + viewer.halfRoundTrip, profile.settings(of: viewer.choice),
      profile.title(of: viewer.choice))
  }

  /// A whole segment is with the player, who asks for the next.
  private mutating func segmentArrives(
    _ viewer: ViewerHandle, at arrival: SimTime, _ settings: UnsafePointer<PlayerSettings>, _ title: TitleView
  ) -> PlaybackBuffer.Transition {
    let buffered = viewer.player.buffer.downloaded
    observer.playback(of: &viewer.state, untilSegmentAt: arrival, title)
    let transfer = viewer.download.seen(
      segment: viewer.player.segment, receivedBytes: viewer.download.bytes,
      roundTrip: viewer.roundTrip)
    let (transition, next) = viewer.player.advance(transfer, at: arrival, settings: settings, title: title)
    let isReplacement = viewer.player.buffer.downloaded == buffered
    observer.segmentArrived(at: viewer, transition, isReplacement: isReplacement, arrival)
    if transition != .none { scheduleTimer(for: viewer, at: arrival) }
    plan(next, for: viewer)
    return transition
  }

  // MARK: - Watching

  /// Plans the next progress check of a download of which so many bytes have been sent, unless the rule lets it run in any case.
  mutating func watch(_ viewer: ViewerHandle, received: Int64, from now: SimTime) {
    viewer.download.isWatched = true
    let half = viewer.halfRoundTrip
    let seen = viewer.download.seen(
      segment: viewer.player.segment, receivedBytes: received, roundTrip: viewer.roundTrip)
    let next = viewer.player.nextLook(
      at: seen, after: now + half, title: profile.title(of: viewer.choice))
    guard let next else { return }
    plan(.progress(viewer.ref, number: viewer.download.number), for: viewer, at: next - half)
  }

  /// Payload that the edge has sent of a viewer's segment, on whichever link that is.
  mutating func sentBytes(of viewer: ViewerHandle, at now: SimTime) -> Int64 {
    return isPredicting
      ? min(
        viewer.download.sentBytes(over: &viewer.viewerEvents.link, profile: profile.tcp, at: now),
        viewer.download.fetchedBytes(at: now))
      : min(
        viewer.download.sentBytes(over: &clock.link, profile: profile.tcp, at: now),
        payloadOverLine(of: viewer, at: now))
  }

  /// The ABR algorithm checks a slow download and may give it up for a lower quality, which is requested at once; returns
  /// whether it did.
  mutating func checkProgress(of viewer: ViewerHandle, at now: SimTime) -> Bool {
    let title = profile.title(of: viewer.choice)
    let received = sentBytes(of: viewer, at: now)
    let seen = viewer.download.seen(
      segment: viewer.player.segment, receivedBytes: received, roundTrip: viewer.roundTrip)
    // What the edge has sent by now is with the player half a round trip later.
    let time = now + viewer.halfRoundTrip
    keepUp(viewer, to: time)
    guard let target = viewer.player.checkProgress(of: seen, at: time, title: title),
      !viewer.download.errors.hasExclusions || allowedQuality(for: target, for: viewer, at: time) < seen.quality
    else {
      watch(viewer, received: received, from: now)
      return false
    }
    let transfer = breakOff(viewer, at: now)
    observer.gaveUp(viewer, transfer: transfer, at: now)
    observer.playback(of: &viewer.state, to: time)
    let next = viewer.player.abandoned(
      seen, target: target, at: time, settings: profile.settings(of: viewer.choice).pointee, title: title)
    send(quality: target, for: viewer, at: next)
    return true
  }

  /// Breaks a transfer off, on whichever link it is.
  private mutating func breakOff(_ viewer: ViewerHandle, at now: SimTime) -> Download.AbortedTransfer {
    let overLine = payloadOverLine(of: viewer, at: now)
    var rest =
      isPredicting
      ? viewer.download.giveUp(on: &viewer.viewerEvents.link, profile: profile.tcp, at: now)
      : viewer.download.giveUp(on: &clock.link, profile: profile.tcp, at: now)
    viewer.viewerEvents.link.finish()
    if case let fetched = viewer.download.fetchedBytes(at: now), fetched < rest.payload {
      // The running total never decreases. Its highest value must not depend on when it is observed.
      if !isPredicting { countCarriedBytes(at: now) }
      unfetchedBytes += rest.sent - profile.tcp.wireBytes(payload: fetched)
    }
    rest.payload = min(rest.payload, overLine)
    droppedBytes += rest.released - rest.sent
    return rest
  }

  /// Gives up the request that is at the edge; returns where it was.
  mutating func giveUp(_ viewer: ViewerHandle, at now: SimTime) -> Download.Phase {
    let phase = viewer.download.phase
    if let live, live.holds(viewer.choice), phase == .atCache || phase == .onLink || isWithinSegment(viewer) {
      // Chunks of it that have come are of no use either.
      viewer.player.discarded(bytes: live.liveViewers[viewer].sentBytes)
    }
    switch phase {
    case .idle, .requested: break
    case .atCache:
      viewer.download.rest()
      observer.gaveUp(viewer, transfer: nil, at: now)
    case .onLink:
      let transfer = breakOff(viewer, at: now)
      viewer.player.discarded(bytes: transfer.payload)
      observer.gaveUp(viewer, transfer: transfer, at: now)
    }
    return phase
  }

  /// Checks whether a viewer has seen enough, or has waited too long; returns how the session ends, if it
  /// does.
  mutating func timerFires(_ viewer: ViewerHandle, at now: SimTime) -> SessionRecord.Ending? {
    let time = viewer.clock(now)
    keepUp(viewer, to: time)
    observer.playback(of: &viewer.state, to: time)
    if let ending = scheduleTimer(for: viewer, at: time) { return ending }
    watchIfLow(viewer, at: now)
    return nil
  }

  /// Has the rule watch a download from now on which began with more in the buffer than there is.
  mutating func watchIfLow(_ viewer: ViewerHandle, at now: SimTime) {
    let watchedLevel = profile.watchedLevel(viewer.choice)
    if viewer.download.phase == .onLink, !viewer.download.isWatched, watchedLevel > .zero,
      viewer.player.buffer.level(at: viewer.clock(now)) <= watchedLevel
    {
      watch(viewer, received: sentBytes(of: viewer, at: now), from: now)
    }
  }

  /// Schedules the timer of a viewer whose playback has been counted up to `time`.
  ///
  /// Returns how the session ends, if it ends at once.
  @discardableResult
  mutating func scheduleTimer(for viewer: ViewerHandle, at time: SimTime) -> SessionRecord.Ending? {
    let verdict = viewer.patience.verdict(
      on: viewer.player.buffer, watchedLevel: profile.watchedLevel(viewer.choice), at: time)
    switch verdict {
    case .stays(let until): setTimer(for: viewer, at: until)
    case .leaves(let ending):
      setTimer(for: viewer, at: time)
      return ending
    }
    return nil
  }

  private mutating func setTimer(for viewer: ViewerHandle, at time: SimTime) {
    guard let number = viewer.patience.setTimer(at: time) else { return }
    plan(.timer(viewer.ref, number: number), for: viewer, at: time)
  }

  // MARK: - Observation

  /// Counts what everybody has played up to `now`, after `observe`.
  ///
  /// This splits the scores of sessions, so it is done only at times that do not depend on `output.interval`.
  mutating func countPlayback(to now: SimTime) {
    // In a predicted window they were counted at its end, which this moment is.
    guard !isPredicting else { return }
    for viewer in viewers.present { observer.playback(of: &viewer.state, to: now) }
  }

  /// Ends a window of the time series; what has been played since the last events is counted on copies of the viewers.
  mutating func snapshot(at now: SimTime) {
    let totals = totals(at: now)
    observer.snapshot(totals, viewers: concurrency, at: now)
  }

  // Not inlined: while the copy of the observer lives, appending a snapshot would copy all earlier ones.
  @inline(never)
  private func totals(at now: SimTime) -> SiteCounters {
    var scratch = observer
    scratch.subsamples = []
    for viewer in isPredicting ? [] : viewers.present {
      var copy = viewer.state
      scratch.playback(of: &copy, to: now)
    }
    return scratch.totals
  }

  /// Brings the totals of the link, of the time at the site and of live latency up to `now`.
  mutating func observe(at now: SimTime) {
    observer.count(viewers: concurrency, at: now)
    if live != nil { for viewer in viewers.present { observeLatency(of: viewer, to: now) } }
    countCarriedBytes(at: now)
  }

  /// Brings the link's totals up to `now`.
  ///
  /// Fast mode calls it after every window, so the output interval has no effect.
  mutating func countCarriedBytes(at now: SimTime) {
    let possible = clock.possibleBytes(at: now)
    var carried = carriedBytes(at: now)
    if isPredicting {
      // Who came from another site when everybody here was at the window boundary already was not held up by a full link: what
      // that could not carry counts for the next window.
      let most = Double(observer.totals.carriedBytes) + possible - observer.totals.possibleBytes
      carried = Int64(min(Double(carried), most))
    }
    // Rounding must not make a running total go back.
    observer.totals.carriedBytes = max(observer.totals.carriedBytes, carried)
    observer.totals.possibleBytes = possible
  }

  /// Bytes that the edge link has carried by `now`; predicted viewers have reached that time.
  mutating func carriedBytes(at now: SimTime) -> Int64 {
    let carried =
      isPredicting
      ? observer.totals.releasedWireBytes - droppedBytes - unsentBytes : clock.link.carriedBytesWithFractions(at: now)
    return carried - unfetchedBytes
  }

  /// The run is over: lists the sessions that go on.
  mutating func endObservation(at end: SimTime) -> SiteObserver {
    for viewer in viewers.present {
      observer.replay(viewer, at: end)
      observer.remains(viewer.state)
    }
    observer.endObservation()
    return observer
  }

  /// What must hold of link and players at every snapshot of every run.
  func check(_ record: inout EventRecord, at now: SimTime) {
    let totals = observer.totals
    record.expectNone(live?.contradiction, at: now)
    record.expect(
      totals.arrivals + totals.alreadyThere + totals.steeredHere - totals.steeredAway
        == totals.completions + totals.lostAtStartup + totals.lostInStall + totals.lostAfterJump
        + Int64(viewers.count), "every session ends or is active", at: now)
    if !isPredicting { checkPlayers(&record, at: now) }
  }

  /// The invariants of every viewer.
  ///
  /// Predicted viewers are checked only at the end of the run.
  func checkPlayers(_ record: inout EventRecord, at now: SimTime) {
    let totals = observer.totals
    var (wire, windows, flows) = (Int64(0), Int64(0), 0)
    for viewer in viewers.present {
      let buffer = viewer.player.buffer
      record.expect(
        buffer.playhead(at: viewer.clock(now)) <= buffer.downloaded, "a playhead left its buffer", at: now)
      guard let transfer = viewer.download.transfer else { continue }
      wire += transfer.wireBytes - transfer.heldBytes
      windows += viewer.download.sentWindowBytes
      flows += !isPredicting && clock.link.isActive(transfer.flow) ? 1 : 0
    }
    record.expect(
      totals.releasedWireBytes == totals.segmentWireBytes + totals.givenUpWireBytes + wire,
      "bytes released are bytes received, given up, or in flight", at: now)
    record.expect(clock.link.activeFlows == flows, "each flow on the link belongs to one player", at: now)
    // A link that is shared for some stretches only has not carried what came in the others.
    guard !isPredicting, siteClock == nil else { return }
    record.expect(
      clock.link.completedBytes == totals.segmentWireBytes + totals.givenUpWindowBytes + windows,
      "players have what the link delivered", at: now)
  }
}
