// One window of one site in fast mode. While the edge link is not full, viewers cannot affect each other, so each is
// simulated alone from one window boundary to the next:
//
//   the site's clock up to the boundary: arrivals, start-ups, faults, observation
//   predict, viewer after viewer --> validate: was the link ever full? -- no --> done
//                                                    '-- yes: roll back, and run the window exactly
//
// Both ways take the same steps (EdgeSite.take). They differ in who orders them: a viewer's event list, or a shared queue.
import CDNModel
import NetModel
import PlayerModel
import SimEngine

extension EdgeSiteState {
  /// Brings the viewers who watch to `end`; the site's own clock is there already, and so are its visits.
  ///
  /// - Parameter checksRollback: predicts the window twice, with a rollback in between.
  mutating func runWindow(to end: SimTime, _ workspace: WindowWorkspace, checksRollback: Bool) {
    guard let start = windows?.boundary, end > start else { return }
    requests.predictor?.beginWindow(fetchesAreExact: false)
    record.windowBegins()
    // Answers to exact fetches come through the queue, and cannot be rolled back.
    let awaitsAnswers = node.fetchesInFlight > 0 || audience.live?.liveCache.hasFetchesInFlight == true
    var isValid = !awaitsAnswers && !(audience.live != nil && windows?.backsOff() == true)
    // The visits have shown whether the link may fill, so a sample of players needs no validation.
    if visits?.link.playersPart != nil { isValid = false }
    if isValid {
      if checksRollback { predictTentatively(start..<end, workspace).restore(&self) }
      if visits == nil {
        let checkpoint = predictTentatively(start..<end, workspace)
        isValid = validate(start..<end)
        if !isValid { checkpoint.restore(&self) }
      } else {
        predict(start..<end, saving: nil)
      }
      if audience.live != nil { windows?.predictionEnded(isValid: isValid) }
    }
    if !isValid {
      beginExactWindow(at: start, mode: .exactSite)
      run(before: end)
      endExactWindow(at: end)
    } else {
      windows?.reached(end, wasExact: false)
      audience.live?.predictedCache?.reach(end)
      scheduleEpisodes()
    }
  }

  /// Predicts a window; returns the site as it was before.
  private mutating func predictTentatively(_ window: Range<SimTime>, _ workspace: WindowWorkspace) -> SiteCheckpoint {
    let checkpoint = SiteCheckpoint(self, workspace)
    predict(window, saving: checkpoint)
    return checkpoint
  }

  /// Simulates viewer after viewer.
  private mutating func predict(_ window: Range<SimTime>, saving checkpoint: SiteCheckpoint?) {
    // Without a checkpoint the load is not validated, and an empty span saves keeping it.
    audience.load.restart(from: window.lowerBound, to: checkpoint == nil ? window.lowerBound : window.upperBound)
    audience.unsentBytes = 0
    let viewers = audience.viewers.present
    for (index, viewer) in viewers.enumerated() {
      if index + 2 < viewers.count { viewers[index + 2].prefetch() }
      guard viewer.stage == .watching else { continue }
      checkpoint?.save(viewer, liveViewer: audience.isLive(viewer) ? audience.live?.liveViewers[viewer] : nil)
      advance(viewer, from: window.lowerBound, to: window.upperBound)
    }
  }

  /// Whether the edge link would have kept nobody waiting for long enough to notice.
  private mutating func validate(_ window: Range<SimTime>) -> Bool {
    guard var backlog = windows?.backlog, let capacity = windows?.leastCapacity else { return false }
    let wait = audience.load.longestWait(capacity: capacity.bitsPerSecond, backlog: &backlog)
    windows?.backlog = backlog
    return wait <= LinkLoad.leastNoticed(in: window.upperBound - window.lowerBound)
  }

  /// Simulates one viewer up to the end of the window.
  private mutating func advance(_ viewer: ViewerHandle, from start: SimTime, to end: SimTime) {
    if viewer.viewerEvents.link.isBusy {
      audience.load.add(
        viewer.viewerEvents.link.rate, from: start, to: viewer.viewerEvents.link.completion)
    }
    // Live segments have a timing model of their own, and tables list every step of a sampled viewer.
    let takesWholeSegments = !audience.isLive(viewer) && !viewer.isListed && !failoverConcerns(viewer, at: start)
    while audience.viewers.isPresent(viewer.ref) {
      if takesWholeSegments, let count = requests.predictor?.serve(&audience, for: viewer, before: end), count > 0 {
        note(SiteEvent.segments(UInt32(count), slot: viewer.slot), at: viewer.counted.at)
      }
      guard let step = viewer.state.nextStep(as: viewer.ref, before: end) else {
        return countWindow(of: viewer, to: end)
      }
      take(step)
    }
  }

  /// Counts what a viewer has seen by the end of the window, and what is on its way there.
  private mutating func countWindow(of viewer: ViewerHandle, to end: SimTime) {
    audience.countLive(of: viewer, to: end)
    audience.observer.playback(of: &viewer.state, to: end)
    audience.unsentBytes += viewer.viewerEvents.link.undelivered(at: end)
  }

  // MARK: - Viewers from other sites

  /// Takes in those who came from other sites before `end`; returns them with their arrival times.
  @discardableResult
  mutating func takeIn(before end: SimTime) -> [(ref: ViewerRef, at: SimTime)] {
    guard let coming = windows?.coming, !coming.isEmpty else { return [] }
    windows?.coming = coming.filter { $0.at >= end }
    return coming.filter { $0.at < end }.map { (comesOver($0.viewer, liveViewer: $0.liveViewer, at: $0.at).ref, $0.at) }
  }

  /// Brings those to `end` who came when everybody else was there already; their load on the link is not validated.
  mutating func catchUp(to end: SimTime) {
    for arrival in takeIn(before: end) {
      if let viewer = audience.viewers[arrival.ref] { advance(viewer, from: arrival.at, to: end) }
    }
    scheduleEpisodes()
  }

  // MARK: - Exact windows

  /// From `start` on the viewers who watch share the link and a queue of their own.
  mutating func beginExactWindow(at start: SimTime, mode: SiteMode) {
    guard let state = windows else { return }
    if mode == .exactPlatform {
      requests.predictor?.beginWindow(fetchesAreExact: true)
      if node.cache.controls.sessionKeyShare > 0 { audience.dropHeldAnswers() }
    }
    audience.unsentBytes = 0
    var link = state.capacitySchedule
    link.playersPart = visits?.link.playersPart ?? 1
    let shared = SiteClock(
      LinkClock(
        link, caps: audience.profile.linkCaps(at: index), buffer: audience.profile.edgeBuffer, backing: state.backing))
    shared.clock.applyCapacitySchedule(at: start, next: .linkChange)
    shared.clock.link.setQueuedBytes(state.queuedBytes, at: start)
    windows?.possibleBytesBefore = shared.clock.possibleBytes(at: start)
    for (event, time) in state.awaited {
      if case .timesOut = event, time < start { continue }
      shared.clock.queue.schedule(event, at: time)
    }
    windows?.awaited = []
    audience.share(shared, mode: mode)
    for viewer in audience.viewers.present where viewer.stage == .watching {
      if viewer.viewerEvents.link.isBusy {
        let rest = viewer.viewerEvents.link.undelivered(at: start)
        if !viewer.viewerEvents.link.rate.varies { viewer.viewerEvents.link.finish() }
        viewer.download.move(to: &shared.clock.link, undelivered: rest, at: start)
      } else {
        viewer.download.forgetFlow()
      }
      for plan in viewer.state.takePlans(as: viewer.ref) {
        shared.clock.queue.schedule(plan.event, at: plan.at)
      }
    }
  }

  /// Schedules an event that another partition has a part in.
  mutating func expect(_ event: SiteEvent, at time: SimTime) {
    // A viewer from another site is taken in by the site's own clock.
    if case .moved = event { return audience.clock.queue.schedule(event, at: time) }
    if audience.mode == .predicted, event.comesFromElsewhere {
      windows?.awaited.append((event, time))
    } else {
      audience.clock.queue.schedule(event, at: time)
    }
  }

  /// Ends an exact window: the pending events and the transfer of each viewer return to its `ViewerEvents`.
  mutating func endExactWindow(at end: SimTime) {
    let shared = audience.endSharing()
    while let event = shared.clock.queue.popNext(before: .distantFuture) {
      if case .timesOut(let ref, let number) = event, timedViewer(ref, number) == nil { continue }
      if event.comesFromElsewhere { expect(event, at: shared.clock.queue.now) }
      guard let ref = event.watcher, let viewer = audience.viewers[ref] else { continue }
      viewer.state.takeBack(event, at: shared.clock.queue.now)
    }
    for viewer in audience.viewers.present where viewer.stage == .watching {
      let line = viewer.viewerEvents.link
      let onLine = line.isBusy && line.completion >= end ? line.undelivered(at: end) : nil
      let onLink = viewer.download.undelivered(over: &shared.clock.link, at: end)
      viewer.viewerEvents.link.finish()
      if let rest = onLink.map({ max($0, onLine ?? 0) }) ?? onLine {
        viewer.download.move(to: &viewer.viewerEvents.link, undelivered: rest, at: end)
      }
      countWindow(of: viewer, to: end)
    }
    windows?.linkCarried(
      shared.clock.link.carriedBytes(at: end), possible: shared.clock.possibleBytes(at: end),
      queued: shared.clock.link.queuedBytes(at: end))
    windows?.reached(end, wasExact: true)
    audience.live?.predictedCache?.reach(end)
    audience.live?.isInExactWindow = false
    scheduleEpisodes()
    requests.predictor?.endExactFetches()
  }
}

extension CachePredictor {
  /// Unwraps the site's optional predictor once for the whole loop.
  @inline(__always)
  fileprivate mutating func serve(_ audience: inout SiteAudience, for viewer: ViewerHandle, before end: SimTime) -> Int
  {
    audience.playSegments(viewer, before: end, &self)
  }
}
