// The way of a viewer through a site, besides watching:
//
//   viewerArrives -> sessionSetup: services, or the cluster -> audience: players request segments, and are served
//                                                              |
//   requestReachesEdge -> cache node: ready at once, from disk, or after `receiveResponse` -> audience.respond
//        '-- the site has failed, or the viewer is steered away: EdgeSite+Outages.swift
//
//   viewerSeeks, leave

import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

extension EdgeSiteState {
  // MARK: - Arrival

  mutating func scheduleArrival(process: Int) {
    guard let at = arrivals.next(of: process) else { return }
    audience.clock.queue.schedule(.arrival(process: UInt8(process)), at: at)
  }

  mutating func viewerArrives(process: Int, at now: SimTime) {
    let (number, plan) = arrivals.plan(of: process, at: now)
    scheduleArrival(process: process)
    beginSession(plan, named: arrivals.name(number, of: process, site: index), at: now)
  }

  /// - Parameter episode: what a viewer brings along from their last session.
  mutating func beginSession(
    _ plan: SessionPlan, named name: RequestRecord.Session, after episode: NextEpisode? = nil, at now: SimTime
  ) {
    let viewer = audience.insert(Viewer(plan, named: name, at: now, profile: audience.profile), at: now)
    viewer.state.countedCause = episode?.counted ?? .none
    arrivals.count(draws: sessionSetup.meet(&viewer.state))
    if plan.visit.isMissing, steering.sendsNewcomers {
      steering.route(newcomer: &viewer.state, at: index, now)
    } else {
      steering.route(newSession: &viewer.state, at: index, displacedFrom: episode?.displacedFrom ?? Viewer.stays, now)
    }
    audience.observer.arrived(viewer.state)
    audience.observer.titles.countPlay(
      of: plan.title, side: steering.titles?.hotSets[Int(name.home)].side(of: plan.title, at: now))
    audience.scheduleTimer(for: viewer, at: now)
    // A viewer who was steered here goes on with the next episode directly.
    if Int(name.home) != index {
      audience.profile.providerPaths.connect(&viewer.state, to: index)
      if !plan.visit.pressesPlayAgain { return audience.begin(viewer, at: now) }
    }
    sessionSetup.arrives(viewer, positionKey: arrivals.positionKey(of: name, at: index), &audience, &outbox, at: now)
  }

  /// Viewers who came before the run and still watch are there when it starts.
  mutating func letIn(_ earlier: consuming EarlierViewers) {
    var unplayed: [EarlierViewers.Visit] = []
    while let visit = earlier.next() {
      callers?.add(underway: visit)
      guard arrivals.isPlayed(visit.number, of: arrivals.all.count) else {
        if visit.plan.watch > visit.ago { unplayed.append(visit) }
        continue
      }
      let name = arrivals.name(visit.number, of: arrivals.all.count, site: index)
      guard let viewer = audience.insertUnderway(visit, named: name) else { continue }
      arrivals.count(draws: UInt64(visit.plan.draws))
      if steering.sendsNewcomers {
        steering.route(newcomer: &viewer.state, at: index, .zero, since: .zero - visit.ago)
      }
      arrivals.count(draws: sessionSetup.meet(&viewer.state))
      // Positions are written as if they had been all along.
      keepWatching(viewer, from: .zero - sessionSetup.sinceLastWrite(visit.ago))
    }
    for session in earlier.pausing { callers?.add(episode: session.plan, at: session.at) }
    let pausing = Dictionary(grouping: earlier.pausing) { arrivals.isPlayed($0.number, of: arrivals.all.count) }
    visits?.sessions.letIn(unplayed, pausing: pausing[false] ?? [])
    unscheduledEpisodes = (pausing[true] ?? []).map {
      NextEpisode(plan: $0.plan, name: arrivals.name($0.number, of: arrivals.all.count, site: index), at: $0.at)
    }
    scheduleEpisodes()
  }

  /// The first frame is shown.
  mutating func playbackStarts(_ viewer: ViewerHandle, after delay: SimDuration) {
    audience.observer.started(viewer, after: delay, delayedAfter: sessionSetup.delayedAfter)
    audience.endAbsence(of: viewer, at: viewer.arrivedAt + delay)
    if viewer.streams.isFurtherAttempt {
      let counted = viewer.state.countedCause
      audience.observer.count(for: viewer.streams) { $0.people.comeBack(counted: counted) }
    }
    keepWatching(viewer, from: viewer.arrivedAt + delay)
  }

  /// Plans what viewers do while they watch.
  mutating func keepWatching(_ viewer: ViewerHandle, from time: SimTime) {
    sessionSetup.keepPosition(of: viewer, &audience, from: time)
    planSeek(for: viewer, from: max(.zero, time))
  }

  // MARK: - Requests

  mutating func requestReachesEdge(_ viewer: ViewerHandle, at now: SimTime) {
    if steering.movesViewers, divertsRequest(of: viewer, at: now) { return }
    if audience.health.mayHinder, meetsTrouble(viewer, at: now) { return }
    if let live = audience.live, live.holds(viewer.choice) {
      return liveRequestReachesEdge(viewer, at: now, live)
    }
    let key = viewer.key(audience.profile.catalog)
    let bytes = viewer.choice.transferBytes(of: key, audience.profile.catalog)
    viewer.download.reachesEdge(bytes: bytes)
    if !audience.tracks.isEmpty, repeatsAudio(viewer, at: now) { return }
    let finding = requests.request(key, bytes: bytes, of: viewer, at: now, &outbox)
    viewer.download.isMiss = finding.isFetched
    if finding.source == .fetch { audience.noteMiss(of: viewer, at: node.cache, now) }
    audience.observer.reachesCache(viewer, finding, bytes: bytes, at: now)
    let isHeld =
      !audience.health.upstream.faults.isEmpty
      && awaitsAudio(viewer, isFetched: finding.fetchesAudio, hasVideo: finding.readyAfter != nil, at: now)
    if let wait = finding.readyAfter, !isHeld {
      viewer.download.endFetch(at: now + finding.wholeAfter)
      return audience.respond(to: viewer, after: wait, at: now)
    }
    scheduleTimeout(for: viewer, at: now)
    guard finding.source == .coalesced else { return }
    if let timeout = node.cache.controls.lockTimeout { scheduleLockTimeout(for: viewer, at: now + timeout) }
    if finding.readyAfter == nil { joinStream(of: key, viewer, at: now) }
  }

  mutating func scheduleLockTimeout(for viewer: ViewerHandle, at time: SimTime) {
    let number = viewer.download.number
    audience.clock.queue.schedule(.lockExpires(viewer.ref, number: number), at: time)
  }

  /// A request has waited long enough for the fetch of another, and goes upstream itself.
  mutating func lockExpires(_ viewer: ViewerHandle, at now: SimTime) {
    if let live = audience.live, audience.isLive(viewer) { return liveLockExpires(viewer, at: now, live) }
    let key = viewer.key(audience.profile.catalog)
    node.lockExpires(SegmentRequest(key: key), waiter: viewer.slot, at: now, &outbox)
  }

  /// The upstream tier responds to the cache.
  mutating func receiveResponse(_ reply: SegmentReply, at now: SimTime) {
    if let live = audience.live, live.programme.holds(reply.request.key) {
      return receiveLiveResponse(reply, at: now, live)
    }
    switch node.answered(reply, at: now, &outbox) {
    case .streams(let end): while let viewer = nextServed() { stream(to: viewer, until: end, at: now) }
    case .serves:
      requests.fetchEnded(reply, at: now, &outbox)
      while let viewer = nextServed() { fetchEnds(reply.request.key, .arrived, for: viewer, at: now) }
    case .asksAgain(let wait): audience.clock.queue.schedule(.askAgain(reply.request), at: now + wait)
    case .waits: break
    case .refuses(let fetchesAgain):
      if !fetchesAgain { requests.fetchFailed(reply.request, at: now) }
      while let viewer = nextServed() { fetchEnds(reply.request.key, .failed, for: viewer, at: now) }
    }
  }

  private func nextServed() -> ViewerHandle? { node.nextServed().map(audience.viewers.viewer(inSlot:)) }

  /// Gives up the request that a viewer has at the edge, if there is one; returns whether there was.
  @discardableResult
  mutating func giveUpRequest(of viewer: ViewerHandle, at now: SimTime) -> Bool {
    let key = viewer.key(audience.profile.catalog)
    switch audience.giveUp(viewer, at: now) {
    case .idle, .requested: return false
    case .atCache:
      node.leave(key, waiter: viewer.slot)
      leaveAudio(viewer)
    case .onLink where viewer.download.isStreamed: node.leave(key, waiter: viewer.slot)
    case .onLink: node.finish(waiter: viewer.slot)
    }
    return true
  }

  // MARK: - Seeks

  mutating func planSeek(for viewer: ViewerHandle, from time: SimTime) {
    if let live = audience.live, live.holds(viewer.choice) {
      return planRewind(for: viewer, from: time, live)
    }
    guard let (wait, draws) = seekModel?.wait(of: viewer.state, at: time) else { return }
    arrivals.count(draws: draws)
    audience.plan(.seek(viewer.ref), for: viewer, at: time + wait)
  }

  /// The viewer seeks; who is waiting for media just now does so later.
  mutating func viewerSeeks(_ viewer: ViewerHandle, at now: SimTime) {
    let catalog = audience.profile.catalog
    if let live = audience.live, live.holds(viewer.choice) { return rewinds(viewer, at: now, live) }
    let time = viewer.clock(now)
    audience.observer.playback(of: &viewer.state, to: time)
    if pausesOrPlaysOn(viewer, at: time) { return }
    guard viewer.player.buffer.phase(at: time) == .playing else {
      audience.plan(.seek(viewer.ref), for: viewer, at: time + .seconds(1))
      return
    }
    let from = viewer.player.buffer.playhead(at: time)
    let title = Int(viewer.choice.title)
    let end = catalog.length(ofTitle: title)
    guard
      let (target, draws) = seekModel?.target(
        of: viewer.state, from: from, last: end - catalog.segmentDuration(ofTitle: title))
    else { return }
    arrivals.count(draws: draws)
    audience.observer.replay(viewer, at: time)
    audience.observer.count(for: viewer.streams) { $0.seeks += 1 }
    viewer.seeks &+= 1
    if viewer.player.buffer.holds(target, at: time) {
      _ = viewer.player.seek(to: target, at: time, title: audience.profile.title(of: viewer.choice))
      audience.replanRequest(for: viewer, at: time)
      audience.watchIfLow(viewer, at: now)
    } else {
      giveUpRequest(of: viewer, at: now)
      _ = viewer.player.seek(to: target, at: time, title: audience.profile.title(of: viewer.choice))
      audience.planRequest(for: viewer, from: time)
    }
    viewer.patience.didSeek(from: from, to: viewer.player.buffer.playhead(at: time), end: end)
    audience.scheduleTimer(for: viewer, at: time)
    planSeek(for: viewer, from: time)
  }

  // MARK: - Leaving

  mutating func leave(_ viewer: ViewerHandle, _ ending: SessionRecord.Ending, at now: SimTime) {
    let part =
      ending == .leftAtStartup && sessionSetup.delayedAfter != nil
      ? viewer.state.awaitedPart(at: now, StartupSteps(takenBy: viewer, audience.profile)) : nil
    if ending == .watched {
      planNextEpisode(of: viewer, at: now)
    } else {
      if audience.isLive(viewer) { audience.observer.totals.live.gaveUp += 1 }
      givesUp(viewer, waitingFor: part, at: now)
    }
    sessionSetup.conclude(viewer.state, isAdmitted: false, at: now)
    audience.countLive(of: viewer, to: now)
    giveUpRequest(of: viewer, at: now)
    audience.observer.replay(viewer, at: now)
    audience.observer.left(viewer, ending, waitingFor: part)
    sessionSetup.left(viewer.state, &outbox, at: now)
    audience.remove(viewer, at: now)
  }
}
