import SimEngine

/// The next episode of a viewer who has finished one.
struct NextEpisode {
  let plan: SessionPlan
  let name: RequestRecord.Session
  let at: SimTime
  var displacedFrom = Viewer.stays
}

extension EdgeSiteState {
  /// Plans the next episode of a viewer who has watched to the end, if they go on.
  mutating func planNextEpisode(of viewer: UnsafeMutablePointer<Viewer>, at now: SimTime) {
    guard viewer.pointee.visit.seesEnd, let episodes = audience.profile.episodes,
      let plan = episodes.next(after: SessionPlan(finishedBy: viewer.pointee), at: now + episodes.pause)
    else { return }
    let old = viewer.pointee.name
    let name = RequestRecord.Session(
      home: old.home, process: old.process, replication: old.replication,
      number: EpisodeChains.number(old.number, episode: plan.visit.episode))
    unscheduledEpisodes.append(
      NextEpisode(plan: plan, name: name, at: now + episodes.pause, displacedFrom: viewer.pointee.displacedFrom))
    if audience.mode == .exact { scheduleEpisodes() }
  }

  /// Puts the planned episodes into the site's queue.
  ///
  /// Fast mode does so when the window can no longer be rolled back.
  mutating func scheduleEpisodes() {
    for episode in unscheduledEpisodes {
      audience.clock.queue.schedule(
        .nextEpisode(scheduledEpisodes.insert(episode)), at: max(episode.at, windows?.boundary ?? .zero))
    }
    unscheduledEpisodes.removeAll()
  }

  mutating func episodeBegins(_ number: UInt32, at now: SimTime) {
    let episode = scheduledEpisodes.remove(number)
    arrivals.count(draws: episode.plan.draws)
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
      stallPatience: .zero, draws: 0, samples: viewer.samples, visit: viewer.visit, isRoundTripComplete: true)
  }
}
