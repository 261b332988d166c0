import PlayerModel
import SimEngine

/// The next episode of a viewer who has finished one, the return of one who has given up, or a live viewer's replacement.
struct NextEpisode {
  var plan: SessionPlan
  let name: RequestRecord.Session
  var at: SimTime
  var displacedFrom = Viewer.stays
  /// For a replacement that waits for a failure to end: when the wait is over.
  var waitsUntil = SimTime.zero
  /// Whether it is a return that `ServiceCallers` cannot foresee, because the delivery has caused it.
  var isUnforeseen = false
}

extension EdgeSiteState {
  /// Plans the next episode of a viewer who has watched to the end, if they go on.
  mutating func planNextEpisode(of viewer: ViewerHandle, at now: SimTime) {
    guard viewer.streams.seesEnd, let episodes = audience.profile.episodes,
      let plan = episodes.next(after: SessionPlan(finishedBy: viewer.state), at: now + episodes.pause)
    else { return }
    let name = viewer.name.continued(by: plan)
    unscheduledEpisodes.append(
      NextEpisode(plan: plan, name: name, at: now + episodes.pause, displacedFrom: viewer.displacedFrom))
    if audience.mode == .exact { scheduleEpisodes() }
  }

  /// Counts a viewer who gives up, and plans their return or their replacement.
  ///
  /// - Parameter part: the part of the start-up that they waited for, if it has parts.
  mutating func givesUp(_ viewer: ViewerHandle, waitingFor part: StartupPart?, at now: SimTime) {
    let cause = causeOfLoss(of: viewer, waitingFor: part, at: now)
    let comesBack =
      planReplacement(of: viewer, isMissing: cause != .ordinary, at: now) || planReturn(of: viewer, at: now)
    let attempt = viewer.streams
    let hasPlayed = attempt.hasPlayed || viewer.player.buffer.hasStarted
    let isLive = audience.isLive(viewer)
    audience.observer.count(for: attempt) {
      $0.people.count(attempt, cause, isLive: isLive, hasPlayed: hasPlayed, comesBack: comesBack)
    }
  }

  private func causeOfLoss(of viewer: ViewerHandle, waitingFor part: StartupPart?, at now: SimTime) -> LossCause {
    if part.map({ $0.rawValue <= StartupPart.resume.rawValue }) ?? (viewer.stage == .arriving) { return .backEnd }
    let wasCutOff = viewer.displacedFrom != Viewer.stays && viewer.timeouts > 0
    if isLost || wasCutOff || viewer.isRetrying && endOfOutage(at: now) != nil { return .failover }
    guard let live = audience.live, live.holds(viewer.choice) else {
      return originFaults.contains { $0.contains(now) } && viewer.download.phase == .atCache ? .failover : .delivery
    }
    let title = Int(viewer.choice.title)
    if live.programme.replacements.isSourceDown(of: title, at: now) { return .failover }
    // No site sees the upstream links, but they are too slow if a fetch takes longer than its segment lasts.
    let awaitsFetch = viewer.download.phase == .atCache || viewer.download.isStreamed
    let isOverdue = now - viewer.download.sentAt > live.programme.stream(ofTitle: title).segmentDuration
    return vacancies.isLinkFull || viewer.isRetrying || awaitsFetch && isOverdue ? .delivery : .ordinary
  }

  /// Plans the next attempt of a viewer on demand who gives up; returns whether they make one.
  private mutating func planReturn(of viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard let returns = audience.profile.returns else { return false }
    let buffer = viewer.player.buffer
    let playhead = buffer.playhead(at: viewer.clock(now))
    let unwatched = playhead..<max(playhead, viewer.patience.departsAt)
    var plan = SessionPlan(finishedBy: viewer.state)
    if viewer.choice.qualities < audience.profile.qualities(of: plan) {
      plan.qualities = viewer.choice.qualities
    }
    if buffer.hasStarted { plan.visit.hasPlayed = true }
    guard let next = returns.next(after: plan, unwatched: unwatched, at: now) else { return false }
    let episode = NextEpisode(
      plan: next.plan, name: viewer.name.continued(by: next.plan), at: next.at, displacedFrom: viewer.displacedFrom,
      isUnforeseen: viewer.stage == .watching && (isLost || !audience.isPredicting || viewer.download.isMiss))
    enqueue(episode, after: viewer)
    return true
  }

  private mutating func enqueue(_ episode: NextEpisode, after viewer: ViewerHandle) {
    // Until a viewer is admitted, its events are on the site's own clock, which never rolls back.
    let isFinal = audience.mode == .exact || viewer.stage != .watching
    if isFinal { schedule(episode) } else { unscheduledEpisodes.append(episode) }
  }

  /// Plans the replacement of a live viewer who gives up; returns whether there is one.
  private mutating func planReplacement(of viewer: ViewerHandle, isMissing: Bool, at now: SimTime) -> Bool {
    guard let live = audience.live, live.holds(viewer.choice) else { return false }
    var plan = SessionPlan(finishedBy: viewer.state)
    if viewer.player.buffer.hasStarted { plan.visit.hasPlayed = true }
    plan.watch = viewer.patience.departsAt
    let (old, left) = (viewer.name, viewer.displacedFrom)
    let wasCutOff = left != Viewer.stays && viewer.timeouts > 0
    let outage = steering.outage(of: index, at: now) ?? (wasCutOff ? steering.outage(of: Int(left), at: now) : nil)
    guard
      var next = live.programme.replacements.next(
        after: plan, at: now, hasStarted: viewer.player.buffer.hasStarted, outageEnd: outage?.upperBound)
    else { return false }
    if isMissing || next.waits { audience.observer.setMissing(true, &next.plan.visit, home: old.home, at: now) }
    // The replacement ends the absence now.
    viewer.state.streams.isMissing = false
    let episode = NextEpisode(
      plan: next.plan, name: old.continued(by: next.plan), at: now + Replacements.pause, displacedFrom: left,
      waitsUntil: next.waits ? next.at : .zero)
    enqueue(episode, after: viewer)
    return true
  }

  /// Whether a replacement begins now; otherwise it is put off, or dropped if nobody wants it any more.
  private mutating func admits(_ replacement: NextEpisode, _ replacements: Replacements, at now: SimTime) -> Bool {
    let (isWanted, waitsUntil) = (replacements.isWanted(replacement.plan, at: now), replacement.waitsUntil)
    guard !isWanted || now < waitsUntil || isLost || vacancies.isLinkFull else { return true }
    var later = replacement
    audience.observer.setMissing(isWanted, &later.plan.visit, home: later.name.home, at: now)
    guard isWanted else {
      audience.observer.count(for: replacement.plan.visit) {
        $0.people.lose(hasPlayed: replacement.plan.visit.hasPlayed)
      }
      return false
    }
    later.at = min(now + Replacements.meanDelay, now < waitsUntil ? waitsUntil : .distantFuture)
    audience.clock.queue.schedule(.nextEpisode(scheduledEpisodes.insert(later)), at: later.at)
    return false
  }

  /// Puts the planned episodes into the site's queue.
  ///
  /// Fast mode does so when the window can no longer be rolled back.
  mutating func scheduleEpisodes() {
    for episode in unscheduledEpisodes { schedule(episode) }
    unscheduledEpisodes.removeAll()
  }

  private mutating func schedule(_ episode: NextEpisode) {
    let boundary = windows?.boundary ?? .zero
    let call = Returns.timeOfCall(episode.at, notBefore: boundary)
    if episode.isUnforeseen { callers?.add(start: episode.plan, at: call) }
    let callsItself = episode.plan.visit.returns > 0 && sessionSetup.callsServices
    audience.clock.queue.schedule(
      .nextEpisode(scheduledEpisodes.insert(episode)), at: callsItself ? call : max(episode.at, boundary))
  }

  mutating func episodeBegins(_ number: UInt32, at now: SimTime) {
    let episode = scheduledEpisodes.remove(number)
    if let programme = audience.live?.programme, episode.plan.title >= programme.firstTitle {
      guard admits(episode, programme.replacements, at: now) else { return }
    }
    arrivals.count(draws: UInt64(episode.plan.draws))
    beginSession(episode.plan, named: episode.name, displacedFrom: episode.displacedFrom, at: now)
  }
}

extension SessionPlan {
  /// What the next episode takes over from a finished session.
  fileprivate init(finishedBy viewer: Viewer) {
    let choice = viewer.choice
    self.init(
      title: Int(choice.title), accessClass: Int(choice.accessClass), device: Int(choice.device),
      player: choice.playerIndex, roundTrip: viewer.roundTrip, firstSegment: 0, watch: .zero, startupPatience: .zero,
      stallPatience: StallPatience(.zero), samples: viewer.samples, visit: viewer.streams,
      isRoundTripComplete: true)
  }
}

extension RequestRecord.Session {
  /// The name of a later session of the same viewer.
  fileprivate func continued(by plan: SessionPlan) -> Self {
    Self(
      home: home, process: process, replication: replication,
      number: EpisodeChains.number(number, episode: plan.visit.episode))
  }
}
