// What a player does after a request has failed; `RequestRetries` has the rules.
//
//   requestFails --delay--> retry --> the same place, another pathway, or a fatal error

import PlayerModel
import Scenarios
import SimEngine

/// A viewer's progress through its `RequestRetries`.
struct RetryState: BitwiseCopyable {
  var counts = RetryCounts()
  /// What the player does at its next event `retry`; `nil` since the last response began.
  var action: RetryAction?
  /// Whether `SiteAudience.exclusions` has renditions that this viewer avoids.
  var hasExclusions = false

  /// A segment has arrived; one that has only begun may still time out.
  @inline(always)
  mutating func noteArrival() {
    counts.segmentArrives()
    action = nil
  }
}

extension Viewer {
  /// Whether the last attempt to load a segment has timed out or failed.
  var isRetrying: Bool { download.errors.action != nil }
}

extension SiteAudience {
  /// The rendition that a viewer with exclusions requests at a time, if the ABR algorithm wants `quality`.
  @inline(never)
  mutating func allowedQuality(for quality: Int, for viewer: ViewerHandle, at time: SimTime) -> Int {
    guard let excluded = exclusions[viewer.slot] else { return quality }
    viewer.download.errors.hasExclusions = excluded.isActive(at: time)
    return excluded.allowed(for: quality, at: time)
  }

  /// Changes a viewer's counts of failures, and the renditions that it avoids.
  fileprivate mutating func updateRetries<Result>(
    of viewer: ViewerHandle, at now: SimTime, _ update: (inout RetryCounts, inout ExcludedRenditions) -> Result
  ) -> Result {
    var state = viewer.download.errors
    let renditions = profile.title(of: viewer.choice).ladder.count
    var excluded = (state.hasExclusions ? exclusions[viewer.slot] : nil) ?? ExcludedRenditions(renditions: renditions)
    let result = update(&state.counts, &excluded)
    state.hasExclusions = excluded.isActive(at: now)
    viewer.download.errors = state
    if state.hasExclusions { exclusions[viewer.slot] = excluded }
    return result
  }

  /// The player does something at a time, and the events of its present request are void.
  mutating func schedule(_ action: RetryAction, for viewer: ViewerHandle, at time: SimTime) {
    viewer.download.awaitsRetry()
    viewer.download.errors.action = action
    plan(.retry(viewer.ref, number: viewer.download.number), for: viewer, at: time)
  }

  /// A live player jumps over the segment that it cannot load.
  fileprivate mutating func skipLiveSegment(_ viewer: ViewerHandle, at now: SimTime) {
    guard let live else { return }
    let time = viewer.clock(now)
    countLive(of: viewer, to: time)
    live.liveViewers[viewer].follower.skipSegment(
      of: &viewer.player, at: time, title: live.title(of: viewer.choice, profile))
    scheduleTimer(for: viewer, at: time)
  }

  /// The player gives up waiting for a first byte, and asks for the lowest rendition.
  fileprivate mutating func abandonWait(of viewer: ViewerHandle, at now: SimTime) {
    let time = viewer.clock(now)
    keepUp(viewer, to: time)
    observer.playback(of: &viewer.state, to: time)
    let retries = profile.settings(of: viewer.choice).pointee.retries
    updateRetries(of: viewer, at: now) { counts, excluded in
      retries.abandons(rendition: Int(viewer.download.quality), counts: &counts, excluded: &excluded)
    }
    let sentAt = min(viewer.download.sentAt, time)
    let wait = SegmentTransfer(
      segment: viewer.player.segment, quality: Int(viewer.download.quality), requestedAt: sentAt, firstByteAt: time,
      receivedBytes: 0, serverTime: max(.zero, time - sentAt - viewer.roundTrip))
    let next = viewer.player.abandoned(
      wait, target: 0, at: time, settings: profile.settings(of: viewer.choice).pointee,
      title: profile.title(of: viewer.choice))
    send(quality: 0, for: viewer, at: next)
  }
}

extension EdgeSiteState {
  func retries(of viewer: ViewerHandle) -> RequestRetries {
    audience.profile.settings(of: viewer.choice).pointee.retries
  }

  /// How much longer a player can go on without another segment; `nil` while it is paused.
  func timeToStarve(_ viewer: ViewerHandle, at now: SimTime) -> SimDuration? {
    let buffer = viewer.player.buffer
    guard buffer.hasStarted, buffer.waitingSince == nil else { return .zero }
    return buffer.dryTime.map { max(.zero, $0 - now) }
  }

  func attempt(_ failure: RequestFailure, of request: RequestKind, by viewer: ViewerHandle) -> RequestRetries.Attempt {
    RequestRetries.Attempt(failure, of: request, rendition: Int(viewer.download.quality))
  }

  /// The edge passes an error of the upstream tier on.
  ///
  /// - Parameters:
  ///   - hasVideo: whether only the separate audio has failed.
  ///   - audioErrors: its consecutive errors.
  mutating func fetchFails(_ viewer: ViewerHandle, hasVideo: Bool = false, audioErrors: Int = 0, at now: SimTime) {
    var attempt = attempt(.error, of: hasVideo ? .segment : audience.fetchedRequest(of: viewer), by: viewer)
    attempt.hasVideo = hasVideo
    attempt.audioErrors = audioErrors
    requestFails(attempt, of: viewer, isFaultOfPlace: false, at: now)
  }

  /// Ends a request at the edge, and schedules what the player does next.
  ///
  /// - Parameter isFaultOfPlace: `false` if the failure comes from above, where all places have the same origin.
  mutating func requestFails(
    _ attempt: RequestRetries.Attempt, of viewer: ViewerHandle, isFaultOfPlace: Bool, at now: SimTime
  ) {
    audience.noteFault(of: viewer, at: now)
    giveUpRequest(of: viewer, at: now)
    viewer.download.smallFiles.noteFailure(attempt.failure)
    if attempt.failure != .error { viewer.download.breakOff() }
    // The player notices a timeout by itself.
    let noticedAt = attempt.failure == .timeout ? now : now + viewer.halfRoundTrip
    let reaction = react(to: attempt, of: viewer, isFaultOfPlace: isFaultOfPlace, at: noticedAt)
    let retryAt = noticedAt + reaction.delay
    // The ABR algorithm goes on watching a segment while the player waits to retry it.
    if reaction.action == .retry, !attempt.hasVideo, awaitedSmallFile(of: viewer) == nil,
      let time = audience.timeOfAbandoning(viewer, from: noticedAt, before: retryAt)
    {
      return audience.schedule(.abandon, for: viewer, at: time)
    }
    audience.schedule(reaction.action, for: viewer, at: retryAt)
  }

  /// Counts a failed attempt, and decides what follows it.
  mutating func react(
    to attempt: RequestRetries.Attempt, of viewer: ViewerHandle, isFaultOfPlace: Bool, at now: SimTime
  )
    -> RequestRetries.Reaction
  {
    var attempt = attempt
    let isStuck = attempt.failure == .timeout && audience.isStuckOutsideWindow(viewer)
    if isFaultOfPlace, !isStuck, let pathways = steering.pathways,
      steering.failover(for: viewer.state, from: index, at: now) != nil
    {
      attempt.pathways = pathways
    }
    let retries = retries(of: viewer)
    var reaction = audience.updateRetries(of: viewer, at: now) { counts, excluded in
      retries.react(to: attempt, counts: &counts, excluded: &excluded, at: now)
    }
    if isStuck, reaction.action == .awaitWindow { reaction.action = .fail }
    resolve(&reaction, for: viewer, at: now)
    viewer.download.errors.action = reaction.action
    return reaction
  }

  /// Applies what a reaction depends on besides the failures: the buffer, and the live stream.
  private func resolve(_ reaction: inout RequestRetries.Reaction, for viewer: ViewerHandle, at now: SimTime) {
    let segment = viewer.player.segment
    let stream = { audience.live?.programme.stream(ofTitle: Int(viewer.choice.title)) }
    switch reaction.action {
    case .retry, .changePathway, .fail, .timeOut, .abandon, .restart: break
    case .failIfStarved: reaction.delay = min(reaction.delay, timeToStarve(viewer, at: now) ?? reaction.delay)
    case .skipSegment:
      guard let stream = stream(), segment + 1 < stream.segmentCount else { return reaction.action = .fail }
      // The buffer cannot hold a gap, so it is played out first.
      reaction.delay = max(reaction.delay, timeToStarve(viewer, at: now) ?? .zero)
    case .awaitWindow:
      guard let stream = stream(), viewer.player.buffer.hasStarted else { return reaction.action = .fail }
      reaction.delay = max(reaction.delay, stream.ready(segment: segment) + stream.window - now)
    }
  }

  /// The player does what it has decided: it asks again, at another place if it knows one, or gives up.
  mutating func retry(_ viewer: ViewerHandle, at now: SimTime) {
    let action = viewer.download.errors.action ?? .retry
    switch action {
    case .retry, .changePathway, .awaitWindow: break
    case .fail: return reportFatalError(of: viewer, at: now)
    case .failIfStarved: if timeToStarve(viewer, at: now) == .zero { return reportFatalError(of: viewer, at: now) }
    case .skipSegment: audience.skipLiveSegment(viewer, at: now)
    case .timeOut:
      let request = awaitedSmallFile(of: viewer)?.kind ?? .segment
      return requestFails(attempt(.timeout, of: request, by: viewer), of: viewer, isFaultOfPlace: true, at: now)
    case .abandon:
      audience.noteFault(of: viewer, at: now)
      giveUpRequest(of: viewer, at: now)
      return audience.abandonWait(of: viewer, at: now)
    case .restart: viewer.download.errors.counts = RetryCounts()
    }
    // The request log lists a move as a request of its own.
    audience.observer.sends(viewer, at: now)
    if action == .changePathway, changePathway(viewer, at: now) { return }
    // A new connection has a new DNS answer.
    if isLost, steering.pathways == nil, failOver(viewer, at: now) { return }
    audience.resend(viewer, at: now)
  }

  /// The viewer watches what is buffered, and then has no reason to wait.
  private mutating func reportFatalError(of viewer: ViewerHandle, at now: SimTime) {
    audience.observer.totals.fatalErrors += 1
    viewer.download.rest()
    viewer.patience.stall = .milliseconds(1)
    if !viewer.player.buffer.hasStarted {
      viewer.failsToStart = true
      viewer.patience.startupEnds = now
    }
    if let ending = audience.timerFires(viewer, at: now) { leave(viewer, ending, at: now) }
  }

  /// Moves a player to its next pathway, and bans this one; returns `false` if it knows no other.
  private mutating func changePathway(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard let place = steering.failover(for: viewer.state, from: index, at: now) else { return false }
    let end = steering.endOfBan(by: viewer.state, with: retries(of: viewer), from: now)
    viewer.returnsFromS = end.map { UInt16(clamping: max(1, Int(($0 - viewer.arrivedAt).seconds))) } ?? .max
    displace(viewer, to: place, at: now)
    return true
  }
}
