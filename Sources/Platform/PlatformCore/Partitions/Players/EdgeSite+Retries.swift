// Timeouts and retries of requests to something that has failed or is slow, by the logic of each player.

import NetModel
import PlayerModel
import Scenarios
import SimEngine

extension EdgeSiteState {
  func retries(of viewer: ViewerHandle) -> RequestRetries {
    audience.profile.settings(of: viewer.choice).pointee.retries
  }

  private func hasUsedAllAttempts(_ viewer: ViewerHandle) -> Bool {
    let renditions = audience.profile.title(of: viewer.choice).ladder.top + 1
    return retries(of: viewer).isExhausted(afterFailures: Int(viewer.download.timeouts), renditions: renditions)
  }

  /// How much longer a player can go on without another segment; `nil` while it is paused.
  func timeToStarve(_ viewer: ViewerHandle, at now: SimTime) -> SimDuration? {
    let buffer = viewer.player.buffer
    guard buffer.hasStarted, buffer.waitingSince == nil else { return .zero }
    return buffer.dryTime.map { max(.zero, $0 - now) }
  }

  /// How long a player waits for the rest of a download that stops now, in seconds; 0 for its usual timeout.
  ///
  /// A player that only limits the whole download waits for that limit, unless its ABR algorithm gives up earlier.
  mutating func cutOffWaitS(of viewer: ViewerHandle, at now: SimTime) -> UInt8 {
    let retries = retries(of: viewer)
    guard let limit = retries.loadTimeout else { return UInt8(retries.stallTimeout?.seconds ?? 0) }
    let received = audience.sentBytes(of: viewer, at: now)
    guard received > 0 else { return 0 }
    let title = audience.profile.title(of: viewer.choice)
    let seen = viewer.download.seen(
      segment: viewer.player.segment, receivedBytes: received, roundTrip: viewer.roundTrip)
    let longest = max(1, Int((seen.requestedAt + limit - now).seconds))
    let abandoned = (1..<longest).first {
      viewer.player.considerAbandon(seen, at: now + .seconds(Double($0)), title: title) != nil
    }
    return UInt8(clamping: abandoned ?? longest)
  }

  /// A request gets no response.
  ///
  /// TCP retransmits after 1, 3, 7, ... seconds (RFC 6298), so a site that recovers may still answer before the timeout.
  ///
  /// - Parameter cutOffWaitS: if not 0, replaces the timeout, because part of the response had arrived.
  mutating func awaitTimeout(_ viewer: ViewerHandle, cutOffWaitS: UInt8 = 0, at now: SimTime) {
    let retries = retries(of: viewer)
    let timeout = cutOffWaitS > 0 ? SimDuration.seconds(Double(cutOffWaitS)) : retries.timeout
    audience.observer.turnedAway(viewer, .unanswered, at: now)
    let recovery = (steering.availability.outage(of: index, at: now)?.upperBound ?? now) - now
    let earliestError = hasUsedAllAttempts(viewer) ? .zero : timeout
    viewer.download.errors.action = nil
    var wait = SimDuration.seconds(1)
    while wait < min(recovery, timeout) { wait = wait * 2 + .seconds(1) }
    if wait >= timeout {
      viewer.download.timeouts = UInt8(clamping: Int(viewer.download.timeouts) + 1)
      wait = timeout + retries.delay(afterFailures: Int(viewer.download.timeouts))
    }
    if retries.exhaustion == .failsWhenStarved, hasUsedAllAttempts(viewer), let left = timeToStarve(viewer, at: now) {
      wait = min(wait, max(earliestError, left))
    }
    scheduleRetry(for: viewer, at: now + wait)
  }

  mutating func scheduleRetry(for viewer: ViewerHandle, at time: SimTime) {
    let number = viewer.download.number
    audience.plan(.retry(viewer.ref, number: number), for: viewer, at: time)
  }

  /// A request reaches a place that has a brownout; returns whether it gets an error, and otherwise limits its wait.
  @inline(never)
  mutating func refuses(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    let served = audience.health.own.servedShare(at: now)
    guard served < 1, steering.draw(viewer.state, .error, StreamKey.mixed(UInt64(now.nanoseconds))) >= served else {
      scheduleTimeout(for: viewer, at: now, isFetched: false)
      return false
    }
    requestFails(viewer, at: now)
    return true
  }

  /// Limits the wait of a request; at an impaired place each request has that limit from its arrival on.
  ///
  /// Predicted viewers have no place for this event, and nothing is that slow in their windows.
  mutating func scheduleTimeout(for viewer: ViewerHandle, at now: SimTime, isFetched: Bool = true) {
    guard !audience.isPredicting, isFetched != audience.health.isImpaired,
      !isFetched || viewer.download.phase == .atCache || viewer.download.isStreamed
    else { return }
    expect(.timesOut(viewer.ref, number: viewer.download.number), at: now + retries(of: viewer).timeout)
  }

  /// The viewer of a timeout, unless the request is over or nothing can hold it up any more.
  @inline(always)  // Otherwise the whole site is copied for it.
  func timedViewer(_ ref: ViewerRef, _ number: UInt32) -> ViewerHandle? {
    waitingViewer(ref, number) ?? (audience.health.isImpaired ? requester(ref, number, .onLink) : nil)
  }

  /// Ends a request that has no response, whose response has stopped, or that takes too long as a whole.
  mutating func checkTimeout(of viewer: ViewerHandle, at now: SimTime) {
    let (download, retries, health) = (viewer.download, retries(of: viewer), audience.health)
    // A live request also waits at the cache between its chunks, and lasts as long as its segment.
    let hasChunks = audience.isLive(viewer) && audience.live?.liveViewers[viewer].chunks != 0
    if download.phase == .atCache, !hasChunks {
      if download.smallFiles.delay == .zero { requestTimesOut(viewer, at: now) }
      return
    }
    let isChoked = health.own.chokes(during: now...now)
    let hasStopped =
      isChoked && audience.sentBytes(of: viewer, at: now) < audience.profile.tcp.segmentBytes
      || (download.isStreamed || download.phase == .atCache) && node.cache.originOutages.contains { $0.contains(now) }
      || download.isStreamed && download.fetchEnds < now && health.upstream.chokes(during: now...now)
    let end = retries.wholeTimeout.map { download.sentAt + viewer.halfRoundTrip + $0 } ?? .distantFuture
    guard hasStopped || !hasChunks && (download.isStreamed || isChoked) else { return }
    if hasStopped || end <= now { return requestTimesOut(viewer, at: now) }
    expect(.timesOut(viewer.ref, number: download.number), at: min(end, now + retries.timeout))
  }

  private mutating func requestTimesOut(_ viewer: ViewerHandle, at now: SimTime) {
    audience.observer.totals.unanswered += 1
    audience.noteFault(of: viewer, at: now)
    giveUpRequest(of: viewer, at: now)
    viewer.download.awaitsRetry()
    viewer.download.errors.action = nil
    var failures = Int(viewer.download.timeouts) + 1
    if retries(of: viewer).sharesAttempts {
      failures += Int(viewer.download.errors.counts.video)
      viewer.download.errors.counts.video = 0
    }
    viewer.download.timeouts = UInt8(clamping: failures)
    scheduleRetry(for: viewer, at: now + viewer.halfRoundTrip + retries(of: viewer).delay(afterFailures: failures))
  }

  /// Whether the player reports a fatal error instead of making another attempt.
  private func givesUp(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    switch viewer.download.errors.action {
    case .retry, .skipSegment, .awaitWindow: false
    case .fail: true
    case .failIfStarved: timeToStarve(viewer, at: now) == .zero
    case nil:
      hasUsedAllAttempts(viewer)
        && (retries(of: viewer).exhaustion != .failsWhenStarved || timeToStarve(viewer, at: now) == .zero)
    }
  }

  /// The player asks again, at another place if it knows one, or gives up.
  mutating func retry(_ viewer: ViewerHandle, at now: SimTime) {
    let givesUp = givesUp(viewer, at: now)
    let afterError = viewer.download.errors.action
    if afterError == .skipSegment { audience.skipLiveSegment(viewer, at: now) }
    // The request log lists a move as a request of its own.
    audience.observer.sends(viewer, at: now)
    if steering.playersFailOver {
      if changePathway(viewer, givesUp: givesUp, at: now) { return }
    } else if isLost, !givesUp, failOver(viewer, at: now) {
      return
    }
    guard givesUp else {
      // An error leaves the connection open.
      return afterError == nil ? audience.reconnect(viewer, at: now) : audience.resend(viewer, at: now)
    }
    // The viewer watches what is buffered, and then has no reason to wait.
    audience.observer.totals.fatalErrors += 1
    viewer.download.rest()
    viewer.patience.stall = .milliseconds(1)
    if !viewer.player.buffer.hasStarted {
      viewer.failsToStart = true
      viewer.patience.startupEnds = now
    }
    if let ending = audience.timerFires(viewer, at: now) { leave(viewer, ending, at: now) }
  }

  /// Moves a player with content steering to its next pathway; returns `false` if it stays.
  private mutating func changePathway(_ viewer: ViewerHandle, givesUp: Bool, at now: SimTime) -> Bool {
    let retries = retries(of: viewer)
    switch retries.pathwayChange {
    case .never: return false
    case .afterTimeout:
      let isSlow = viewer.download.errors.action == nil && audience.health.own.delay(at: now) > .zero
      return (isLost || isSlow || givesUp) && leavePathway(viewer, for: .zero, at: now)
    case .afterLastAttempt:
      guard givesUp, steering.failover(for: viewer.state, from: index, at: now) != nil else { return false }
      // The request to the next pathway has retries of its own.
      viewer.download.timeouts = 0
      return leavePathway(viewer, for: retries.pathwayPenalty, at: now)
    }
  }

  /// Steering does not notice a brownout, so a player that has left because of one stays away until it is over.
  private mutating func leavePathway(_ viewer: ViewerHandle, for penalty: SimDuration, at now: SimTime) -> Bool {
    guard steering.failover(for: viewer.state, from: index, at: now) != nil else { return false }
    let end = audience.health.own.brownouts.fault(during: now...now)?.course.period.upperBound
    if end != nil || retries(of: viewer).pathwayChange == .afterLastAttempt {
      viewer.returnsFromS = UInt16(clamping: Int((max(now + penalty, end ?? now) - viewer.arrivedAt).seconds))
    }
    return failOver(viewer, at: now)
  }
}
