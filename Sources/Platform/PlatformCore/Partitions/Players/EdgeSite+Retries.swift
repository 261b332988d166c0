// Timeouts and retries of requests to a site or an origin that has failed, by the logic of each player.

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
    let recovery = (steering.outage(of: index, at: now)?.upperBound ?? now) - now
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

  /// Limits the wait of a request for the tier above, if the origin may be silent in that time.
  mutating func scheduleTimeout(for viewer: ViewerHandle, at now: SimTime) {
    guard !node.cache.originOutages.isEmpty, node.passesErrors else { return }
    let end = now + retries(of: viewer).timeout
    guard node.cache.originOutages.contains(where: { $0.overlaps(now..<end) }) else { return }
    expect(.timesOut(viewer.ref, number: viewer.download.number), at: end)
  }

  /// Whether a request has no response yet, or one that has stopped because the origin is silent.
  func isUnanswered(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard viewer.download.isStreamed else { return viewer.download.smallFiles.delay == .zero }
    return node.cache.originOutages.contains { $0.contains(now) }
  }

  /// The player's timeout ends a request that waits at the cache.
  mutating func requestTimesOut(_ viewer: ViewerHandle, at now: SimTime) {
    audience.noteFault(of: viewer, at: now)
    giveUpRequest(of: viewer, at: now)
    viewer.download.awaitsRetry()
    viewer.download.errors.action = nil
    viewer.download.timeouts = UInt8(clamping: Int(viewer.download.timeouts) + 1)
    let delay = retries(of: viewer).delay(afterFailures: Int(viewer.download.timeouts))
    scheduleRetry(for: viewer, at: now + viewer.halfRoundTrip + delay)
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
    case .afterTimeout: return (isLost || givesUp) && failOver(viewer, at: now)
    case .afterLastAttempt:
      guard givesUp, steering.failover(for: viewer.state, from: index, at: now) != nil else { return false }
      // The request to the next pathway has retries of its own.
      viewer.download.timeouts = 0
      viewer.returnsFromS = UInt16(
        clamping: Int((now + retries.pathwayPenalty - viewer.arrivedAt).seconds))
      return failOver(viewer, at: now)
    }
  }
}
