import PlayerModel
import SimEngine

/// The next episode of a viewer who has finished one, the return of one who has given up, or a live viewer's replacement.
struct NextEpisode {
  var plan: SessionPlan
  let name: RequestRecord.Session
  var at: SimTime
  var displacedFrom = Viewer.stays
  /// For a further attempt: the place at which the last one was given up, and the cause under which the person counts.
  var leftAt = Viewer.stays
  var counted = LossCause.none
  /// Whether it is an attempt that `ServiceCallers` cannot foresee, because the delivery has caused it.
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
    let (attempt, isLive, hadStarted) = (viewer.streams, audience.isLive(viewer), viewer.player.buffer.hasStarted)
    let found = audience.cause(ofLeaving: viewer, waitingFor: part, at: now)
    let cause = isLive && found == .other ? .none : found
    let earlier = viewer.state.countedCause
    let isNewCause =
      cause != .none
      && (earlier == .none
        || hadStarted && (cause != earlier || !cause.isFailure)
          && audience.health.hasNewFailure(during: viewer.arrivedAt...now))
    let counted = isNewCause ? cause : earlier
    var next = isLive ? replacement(of: viewer, wasHindered: cause != .none, at: now) : comeback(of: viewer, at: now)
    next?.counted = counted
    let comesBack = next != nil
    audience.observer.count(for: attempt) { totals in
      totals.people.giveUp(attempt, hadStarted: hadStarted, counted: counted, isNewCause: isNewCause)
      if cause == .backEnd, isLive ? !attempt.isReplacement : !comesBack { totals.people.lostAtBackEnd += 1 }
      if !comesBack { totals.people.lose(counted: counted, hasPlayed: attempt.hasPlayed || hadStarted) }
    }
    countUnserved(viewer, until: isLive ? next?.at : nil, at: now)
    guard let next else { return audience.endAbsence(of: viewer, at: now) }
    // Until a viewer is admitted, its events are on the site's own clock, which never rolls back.
    if audience.mode == .exact || viewer.stage != .watching { schedule(next) } else { unscheduledEpisodes.append(next) }
  }

  /// Counts the demand of a viewer who gives up in an outage: to its end, or for a live viewer to their next attempt.
  private mutating func countUnserved(_ viewer: ViewerHandle, until attempt: SimTime?, at now: SimTime) {
    // A viewer on demand who has come back was counted at the first attempt.
    guard viewer.streams.returns == 0 || viewer.player.buffer.hasStarted, let end = endOfOutage(at: now),
      isLost || viewer.isRetrying || viewer.streams.isMissing
    else { return }
    audience.observer.leavesUnserved(
      viewer.state, from: viewer.streams.isMissing ? viewer.arrivedAt : now, until: min(end, attempt ?? end))
  }

  /// The next attempt of a viewer on demand who gives up, if they make one.
  private func comeback(of viewer: ViewerHandle, at now: SimTime) -> NextEpisode? {
    guard let returns = audience.profile.returns else { return nil }
    let buffer = viewer.player.buffer
    let playhead = buffer.playhead(at: viewer.clock(now))
    let unwatched = playhead..<max(playhead, viewer.patience.departsAt)
    var plan = SessionPlan(finishedBy: viewer.state)
    if viewer.choice.qualities < audience.profile.qualities(of: plan) {
      plan.qualities = viewer.choice.qualities
    }
    if buffer.hasStarted { plan.visit.hasPlayed = true }
    guard let next = returns.next(after: plan, unwatched: unwatched, at: now) else { return nil }
    return NextEpisode(
      plan: next.plan, name: viewer.name.continued(by: next.plan), at: next.at, displacedFrom: viewer.displacedFrom,
      leftAt: UInt16(index),
      isUnforeseen: viewer.stage == .watching && (isLost || !audience.isPredicting || viewer.download.isMiss))
  }

  /// The same for a live viewer, who is missing meanwhile if the platform has hindered them.
  private mutating func replacement(of viewer: ViewerHandle, wasHindered: Bool, at now: SimTime) -> NextEpisode? {
    var plan = SessionPlan(finishedBy: viewer.state)
    if viewer.player.buffer.hasStarted { plan.visit.hasPlayed = true }
    plan.watch = viewer.patience.departsAt
    guard var next = audience.live?.programme.replacements.next(after: plan, at: now, wasHindered: wasHindered) else {
      return nil
    }
    if wasHindered { audience.observer.setMissing(true, &next.plan.visit, home: viewer.name.home, at: now) }
    return NextEpisode(
      plan: next.plan, name: viewer.name.continued(by: next.plan), at: next.at, displacedFrom: viewer.displacedFrom,
      leftAt: UInt16(index), isUnforeseen: next.plan.visit.isMissing && viewer.stage == .watching)
  }

  /// The sessions that are planned here, and have not begun.
  var waitingEpisodes: [NextEpisode] {
    scheduledEpisodes.occupied.map { scheduledEpisodes[$0] } + unscheduledEpisodes + (windows?.goingHome ?? [])
  }

  /// Puts the planned episodes into the site's queue.
  ///
  /// Fast mode does so when the window can no longer be rolled back.
  mutating func scheduleEpisodes() {
    for episode in unscheduledEpisodes { schedule(episode) }
    unscheduledEpisodes.removeAll()
  }

  mutating func schedule(_ episode: NextEpisode) {
    var episode = episode
    let (isMissing, home) = (episode.plan.visit.isMissing, Int(episode.name.home))
    // In fast mode, only the viewer's own site runs in step with the back end.
    if isMissing, home != index, windows != nil {
      episode.plan.roundTrip = episode.plan.roundTrip - steering.extraRoundTrip(from: home, to: index)
      windows?.goingHome.append(episode)
      return
    }
    let boundary = windows?.boundary ?? .zero
    let call = Returns.timeOfCall(episode.at, notBefore: boundary)
    if episode.isUnforeseen {
      // Visits on demand come back by themselves, whereas live visits only follow the players.
      callers?.add(start: episode.plan, at: call, viewers: isMissing ? visits?.rate ?? 1 : 1)
    }
    let isSpread = isMissing || episode.plan.visit.returns > 0 && sessionSetup.callsServices
    audience.clock.queue.schedule(
      .nextEpisode(scheduledEpisodes.insert(episode)), at: isSpread ? call : max(episode.at, boundary))
  }

  mutating func episodeBegins(_ number: UInt32, at now: SimTime) {
    var episode = scheduledEpisodes.remove(number)
    if let programme = audience.live?.programme, episode.plan.title >= programme.firstTitle,
      !programme.replacements.isWanted(episode.plan, at: now)
    {
      let (attempt, counted) = (episode.plan.visit, episode.counted)
      audience.observer.setMissing(false, &episode.plan.visit, home: episode.name.home, at: now)
      return audience.observer.count(for: attempt) { $0.people.lose(counted: counted, hasPlayed: attempt.hasPlayed) }
    }
    arrivals.count(draws: UInt64(episode.plan.draws))
    beginSession(episode.plan, named: episode.name, after: episode, at: now)
  }
}

extension SessionPlan {
  /// What the next episode takes over from a finished session.
  init(finishedBy viewer: Viewer) {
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
