// Requests that wait: for a place that is silent, or for a response that is slow or has stopped.
//
//   awaitResponse: nothing will come ----------------.
//   scheduleTimeout --> checkTimeout: nothing came ---+--> a timeout, unless the player gives the request up earlier

import NetModel
import PlayerModel
import Scenarios
import SimEngine

extension SiteAudience {
  /// When the time-shift window cancels the present request of a live player; `nil` if it does not.
  fileprivate mutating func windowCut(of viewer: ViewerHandle) -> SimTime? {
    guard let rule = profile.settings(of: viewer.choice).pointee.retries.windowCut, viewer.player.buffer.hasStarted,
      let stream = live?.programme.stream(ofTitle: viewer.title), !isStuckOutsideWindow(viewer)
    else { return nil }
    let passed = rule == .once ? viewer.player.segment : viewer.player.segment + 1
    let cut = stream.ready(through: stream.start(ofSegment: passed)) + stream.window
    return cut > viewer.download.sentAt ? cut : nil
  }

  /// Whether a player that the window cuts only once has had that cut.
  ///
  /// It has no segment in the window to go on with, so it neither changes its pathway nor recovers from a fatal error.
  mutating func isStuckOutsideWindow(_ viewer: ViewerHandle) -> Bool {
    guard profile.settings(of: viewer.choice).pointee.retries.windowCut == .once, let live,
      viewer.player.buffer.hasStarted
    else { return false }
    let stream = live.programme.stream(ofTitle: viewer.title)
    let sentAt = viewer.download.sentAt
    let hasJumped = live.liveViewers[viewer].follower.jumps > 0 && viewer.player.buffer.phase(at: sentAt) == .seeking
    return hasJumped || stream.ready(through: stream.start(ofSegment: viewer.player.segment)) + stream.window <= sentAt
  }

  /// When the ABR algorithm gives up a request that has no first byte in a period; `nil` if it waits.
  @inline(never)
  mutating func timeOfAbandoning(_ viewer: ViewerHandle, from start: SimTime, before end: SimTime) -> SimTime? {
    let quality = Int(viewer.download.quality)
    guard start < end, profile.watchedLevel(viewer.choice) > .zero, viewer.player.watchesWaits,
      !viewer.download.errors.hasExclusions || allowedQuality(for: 0, for: viewer, at: start) < quality
    else { return nil }
    return viewer.player.timeOfAbandoning(
      quality: quality, sentAt: viewer.download.sentAt, in: start..<end, title: profile.title(of: viewer.choice))
  }

  /// What ends the wait for the first byte of a segment in a period; `nil` if nothing does.
  fileprivate mutating func interruption(of viewer: ViewerHandle, from start: SimTime, before end: SimTime)
    -> (action: RetryAction, at: SimTime)?
  {
    if let cut = windowCut(of: viewer), cut < end { return (.restart, max(start, cut)) }
    return timeOfAbandoning(viewer, from: start, before: end).map { (.abandon, $0) }
  }
}

extension EdgeSiteState {
  /// How long a player waits for the rest of a download that stops now, in seconds; 0 for its usual timeout.
  ///
  /// A player that only limits the whole download waits for that limit, unless its ABR algorithm gives up earlier.
  mutating func cutOffWaitS(of viewer: ViewerHandle, at now: SimTime) -> UInt8 {
    let retries = retries(of: viewer)
    guard retries.awaitsWholeTimeout, let limit = retries.wholeTimeout else {
      return UInt8(retries.stallTimeout?.seconds ?? 0)
    }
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

  /// The time after which a silent place answers a request; `nil` if that is not within a timeout.
  ///
  /// TCP retransmits after 1, 3, 7, ... seconds (RFC 6298), so a place that recovers may still answer.
  func timeToRetransmission(ofRequestAt time: SimTime, within timeout: SimDuration) -> SimDuration? {
    guard let outage = steering.availability.outage(of: index, at: time) else { return nil }
    var wait = SimDuration.seconds(1)
    while wait < min(outage.upperBound - time, timeout) { wait = wait * 2 + .seconds(1) }
    return wait < timeout ? wait : nil
  }

  /// A request gets no response; schedules what ends the wait.
  ///
  /// - Parameter file: `nil` for the segment itself.
  mutating func awaitResponse(to viewer: ViewerHandle, for file: SmallFiles.File?, at now: SimTime) {
    let cutOffWaitS = viewer.download.cutOffWaitS
    viewer.download.cutOffWaitS = 0
    let timeout =
      cutOffWaitS > 0 ? .seconds(Double(cutOffWaitS)) : retries(of: viewer).timeout(of: file?.kind ?? .segment)
    audience.noteFault(of: viewer, at: now)
    audience.observer.turnedAway(viewer, .unanswered, at: now)
    var end: (action: RetryAction, at: SimTime) = (.timeOut, now + timeout)
    if let wait = timeToRetransmission(ofRequestAt: now, within: timeout) { end = (.retry, now + wait) }
    if viewer.download.errors.action == .failIfStarved, let left = timeToStarve(viewer, at: now), now + left < end.at {
      end = (.failIfStarved, now + left)
    }
    if file == nil, cutOffWaitS == 0 { end = audience.interruption(of: viewer, from: now, before: end.at) ?? end }
    viewer.download.breakOff()
    audience.schedule(end.action, for: viewer, at: end.at)
  }

  /// Limits the wait of a request; at an impaired place each request has that limit from its arrival on.
  ///
  /// Predicted viewers have no place for this event, and nothing is that slow in their windows.
  mutating func scheduleTimeout(for viewer: ViewerHandle, at now: SimTime, isFetched: Bool = true) {
    guard !audience.isPredicting, isFetched != audience.health.isImpaired,
      !isFetched || viewer.download.phase == .atCache || viewer.download.isStreamed
    else { return }
    var check = now + retries(of: viewer).timeout(of: audience.fetchedRequest(of: viewer))
    // Nearly every response begins before this first check, which saves finding out when the player would give up.
    if viewer.player.watchesWaits {
      check = min(check, now + audience.profile.title(of: viewer.choice).segmentDuration / 2 - viewer.roundTrip)
    } else if let cut = audience.windowCut(of: viewer) {
      check = min(check, cut)
    }
    expect(.timesOut(viewer.ref, number: viewer.download.number), at: max(now, check))
  }

  /// The viewer of a timeout, unless the request is over or nothing can hold it up any more.
  @inline(always)  // Otherwise the whole site is copied for it.
  func timedViewer(_ ref: ViewerRef, _ number: UInt32) -> ViewerHandle? {
    waitingViewer(ref, number) ?? (audience.health.isImpaired ? requester(ref, number, .onLink) : nil)
  }

  /// Ends a request that has no response, whose response has stopped, or that takes too long as a whole.
  mutating func checkTimeout(of viewer: ViewerHandle, at now: SimTime) {
    let download = viewer.download
    let retries = retries(of: viewer)
    let health = audience.health
    // A live request also waits at the cache between its chunks, and lasts as long as its segment.
    let hasChunks = audience.isLive(viewer) && audience.live?.liveViewers[viewer].chunks != 0
    let awaitsFirstByte = download.phase == .atCache && !hasChunks
    let timeout = retries.timeout(of: audience.fetchedRequest(of: viewer))
    let deadline = download.sentAt + viewer.halfRoundTrip + timeout
    guard now >= deadline else {
      let early = awaitsFirstByte ? audience.interruption(of: viewer, from: now, before: deadline) : nil
      guard let early, early.at <= now else {
        return expect(.timesOut(viewer.ref, number: download.number), at: early?.at ?? deadline)
      }
      audience.noteFault(of: viewer, at: now)
      giveUpRequest(of: viewer, at: now)
      return audience.schedule(early.action, for: viewer, at: now)
    }
    if awaitsFirstByte { return requestTimesOut(viewer, at: now) }
    let isChoked = health.own.chokes(during: now...now)
    let hasStopped =
      isChoked && audience.sentBytes(of: viewer, at: now) < audience.profile.tcp.segmentBytes
      || (download.isStreamed || download.phase == .atCache) && node.cache.originOutages.contains { $0.contains(now) }
      || download.isStreamed && download.fetchEnds < now && health.upstream.chokes(during: now...now)
    let end = retries.wholeTimeout.map { download.sentAt + viewer.halfRoundTrip + $0 } ?? .distantFuture
    guard hasStopped || !hasChunks && (download.isStreamed || isChoked) else { return }
    if hasStopped || end <= now { return requestTimesOut(viewer, at: now) }
    expect(.timesOut(viewer.ref, number: download.number), at: min(end, now + timeout))
  }

  private mutating func requestTimesOut(_ viewer: ViewerHandle, at now: SimTime) {
    audience.observer.totals.unanswered += 1
    let request = audience.fetchedRequest(of: viewer)
    let own = audience.health.own
    let sentAt = min(now, viewer.download.sentAt + viewer.halfRoundTrip)
    let isFaultOfPlace = own.delay(at: sentAt) > .zero || own.delay(at: now) > .zero || own.chokes(during: sentAt...now)
    requestFails(attempt(.timeout, of: request, by: viewer), of: viewer, isFaultOfPlace: isFaultOfPlace, at: now)
  }
}
