import CDNModel
import PlayerModel
import SimEngine

extension EdgeSiteState {
  /// A request for a live segment has reached the edge.
  mutating func liveRequestReachesEdge(_ viewer: ViewerHandle, at now: SimTime, _ live: LiveEdge) {
    requestManifests(at: now, live)
    let isFurtherPart = live.liveViewers[viewer].goesOn
    if !isFurtherPart { live.liveViewers[viewer].chunks = 0 }
    let key = live.object(
      of: viewer, in: live.programme.object(for: viewer, audience.profile.catalog), audience.profile)
    let bytes = live.programme.bytes(of: key, audience.profile.catalog)
    let store = node.cache.store(ofLive: key)
    let predicted =
      live.predicts(key, store: store, at: now)
      ? live.predictedCache?.ask(
        key, by: viewer.slot, liveViewer: live.liveViewers[viewer], store: store, inTurn: audience.mode != .predicted,
        at: now) : nil
    let found: LiveLookup
    if let predicted {
      found = predicted.found
    } else {
      let stream = live.programme.stream(ofTitle: key.title)
      let answer = live.liveCache.ask(key, for: waiter(viewer), of: stream, store: store, at: now)
      found = answer.found
      live.liveViewers[viewer].state.isPredicted = false
      if found != .missing { live.liveViewers[viewer].state.asks(answer.source, isMiss: found == .fetches, at: now) }
    }
    audience.observer.totals.live.requests += 1
    if live.isInExactWindow, visits != nil, !isFurtherPart { showVisits(requestOf: viewer, for: key, at: now, live) }
    guard found != .missing else { return refuseEarly(viewer, at: now) }
    if found == .fetches {
      if let predicted, let course = live.predictedCache?.course {
        requests.fetchLive(key, at: course.reaches(sentAt: predicted.askedAt))
      } else {
        live.upstream.ask(SegmentRequest(key: key), at: now, &outbox)
      }
    }
    if found == .fetches { audience.observer.totals.live.fetches += 1 }
    if !isAtLock(viewer, live) {
      liveTally.countLive(
        isFetched: found == .fetches, isJoined: found == .joins, bytes: bytes, isPredicted: predicted != nil)
    }
    let finding = CacheFetcher.Finding(
      outcome: found == .fetches ? .compulsoryMiss : .reactiveHit,
      source: found == .here ? .memory : found == .joins ? .coalesced : .fetch)
    if isFurtherPart {
      // Tables list a segment once.
      audience.observer.totals.requests += 1
    } else {
      audience.observer.reachesCache(viewer, finding, bytes: bytes, at: now)
    }
    audience.sendChunk(viewer, at: now)
    guard predicted == nil else { return }
    if found == .joins, !isAtLock(viewer, live), let end = live.liveCache.endOfStream(of: key) {
      stream(to: viewer, until: end, at: now)
    }
    scheduleTimeout(for: viewer, at: now)
    if isAtLock(viewer, live), let timeout = live.lockTimeout { scheduleLockTimeout(for: viewer, at: now + timeout) }
  }

  private mutating func requestManifests(at now: SimTime, _ live: LiveEdge) {
    for missing in live.takeMissingManifests() {
      if let course = live.predictedCourse {
        // The viewer who needed it may have been taken further than this one.
        requests.fetchLive(missing.key, at: course.reaches(sentAt: missing.at))
      } else {
        live.upstream.ask(SegmentRequest(key: missing.key), isSegment: false, at: now, &outbox)
      }
    }
  }

  private func waiter(_ viewer: ViewerHandle) -> LiveEdge.Waiter {
    LiveEdge.Waiter(viewer: viewer.ref, request: viewer.download.number)
  }

  /// The viewer of a request, if it still waits for the upstream tier.
  private func waitingViewer(_ waiter: LiveEdge.Waiter) -> ViewerHandle? {
    waiter.viewer.flatMap { waitingViewer($0, waiter.request) }
  }

  private func isWaiting(_ waiter: LiveEdge.Waiter) -> Bool { waitingViewer(waiter) != nil }

  /// Whether a request waits at the lock: only when that is over is it known to be a hit or a miss, and counted.
  private func isAtLock(_ viewer: ViewerHandle, _ live: LiveEdge) -> Bool {
    live.liveViewers[viewer].source == .lock && !live.liveViewers[viewer].state.isPredicted
  }

  /// Who waits for the answer to somebody else has waited for long enough, and becomes a request of its own.
  mutating func liveLockExpires(_ viewer: ViewerHandle, at now: SimTime, _ live: LiveEdge) {
    guard isAtLock(viewer, live) else { return }
    let key = live.object(
      of: viewer, in: live.programme.object(for: viewer, audience.profile.catalog), audience.profile)
    fetchAlone(key, for: viewer, at: now, live)
  }

  private mutating func fetchAlone(_ key: SegmentKey, for viewer: ViewerHandle, at now: SimTime, _ live: LiveEdge) {
    live.liveViewers[viewer].state.asks(.own, isMiss: true, at: now)
    live.liveCache.asksAlone(key, for: waiter(viewer))
    live.upstream.ask(SegmentRequest(key: key), at: now, &outbox)
    audience.observer.totals.live.fetches += 1
    liveTally.countLive(
      isFetched: true, isJoined: false, bytes: live.programme.bytes(of: key, audience.profile.catalog))
  }

  /// A request gets a 404, because its segment does not exist yet.
  ///
  /// To the player that is an error like any other.
  private mutating func refuseEarly(_ viewer: ViewerHandle, at now: SimTime) {
    audience.observer.totals.live.refusals += 1
    audience.live?.failedRequests += 1
    fetchFails(viewer, at: now)
  }

  private mutating func liveRequestFails(_ viewer: ViewerHandle, at now: SimTime) {
    if let live = audience.live {
      live.failedRequests += 1
      if !viewer.player.buffer.hasStarted { live.failedStarts.add(isMiss: live.liveViewers[viewer].isMiss) }
    }
    fetchFails(viewer, at: now)
  }

  /// One request gets the error of a failed fetch, or all if no fetch can succeed.
  ///
  /// Behind a lock the next one fetches again, and otherwise each of the others does.
  private mutating func liveFetchFailed(_ request: SegmentRequest, of chunks: Int, at now: SimTime, _ live: LiveEdge) {
    guard !live.sharesErrors || live.upstream.failsOnlySome(at: now) else {
      for waiter in live.liveCache.takeAllFailed(request.key) {
        if let viewer = waitingViewer(waiter) { liveRequestFails(viewer, at: now) }
      }
      return
    }
    if let failed = live.liveCache.takeFailed(request.key, isWaiting: { isWaiting($0) }),
      let viewer = waitingViewer(failed)
    {
      liveRequestFails(viewer, at: now)
    }
    for waiter in live.sharesErrors ? live.liveCache.takeWaiting(for: request.key) : [] {
      guard let viewer = waitingViewer(waiter) else { continue }
      // It has been counted as a hit, and counts again as a miss.
      audience.observer.totals.requests += 1
      fetchAlone(request.key, for: viewer, at: now, live)
    }
    guard let next = live.liveCache.nextToFetch(request.key, of: chunks, isWaiting: { isWaiting($0) }) else { return }
    if let viewer = waitingViewer(next), isAtLock(viewer, live) {
      if visitTakesLock(of: request.key, at: now, live) { return }
      return liveLockExpires(viewer, at: now, live)
    }
    live.upstream.ask(request, at: now, &outbox)
  }

  /// The upstream tier responds to the fetch of a live segment.
  mutating func receiveLiveResponse(_ reply: SegmentReply, at now: SimTime, _ live: LiveEdge) {
    let key = reply.request.key
    if live.programme.isManifest(key) { return }
    let count = live.programme.stream(ofTitle: key.title).chunksPerSegment
    let chunks: Int
    switch reply.outcome {
    case .segment:
      chunks = count
    case .chunks(let reached): chunks = Int(reached)
    case .lost:
      live.upstream.parentIsLost(at: now)
      live.upstream.ask(reply.request, at: now, &outbox)
      return
    case .failed:
      if let delay = live.retryAfter { return audience.clock.queue.schedule(.askAgain(reply.request), at: now + delay) }
      return liveFetchFailed(reply.request, of: count, at: now, live)
    case .missing:
      live.liveCache.isMissing(key, at: now)
      while let waiter = live.liveCache.nextToServe() {
        if let viewer = waitingViewer(waiter) { refuseEarly(viewer, at: now) }
      }
      return
    case .begins(let rest):
      let end = now + rest.duration
      for waiter in live.liveCache.begins(key, until: end) {
        if let viewer = waitingViewer(waiter) { stream(to: viewer, until: end, at: now) }
      }
      return
    case .unchanged: preconditionFailure("nobody asks whether a live segment has changed")
    }
    let client = live.liveCache.arrived(key, chunks: chunks, of: count)
    if chunks == count {
      let bytes = live.programme.bytes(of: key, audience.profile.catalog)
      if let client, client.viewer == nil {
        visits?.countLiveFetch(bytes: bytes)
      } else {
        liveTally.countArrival(bytes: bytes)
      }
    }
    if let ref = client?.viewer, let viewer = audience.viewers[ref], viewer.download.number == client?.request {
      // A last chunk may be here sooner than the many before it, which left together.
      let liveViewer = live.liveViewers[viewer]
      liveViewer.ownChunks = max(liveViewer.ownChunks, UInt8(chunks))
    }
    while let waiter = live.liveCache.nextToServe() {
      guard let viewer = waitingViewer(waiter) else { continue }
      guard !viewer.download.isStreamed else {
        deliver(to: viewer, at: now)
        continue
      }
      let liveViewer = live.liveViewers[viewer]
      var wait = SimDuration.zero
      if isAtLock(viewer, live) {
        liveTally.countLive(
          isFetched: false, isJoined: true, bytes: live.programme.bytes(of: key, audience.profile.catalog))
        // It looks again and again, not when the answer is complete.
        if live.lockTimeout != nil { wait = LiveEdge.nextPoll(since: liveViewer.askedAt, from: now) - now }
        liveViewer.source = .liveCache
      }
      audience.sendChunk(viewer, after: wait, at: now)
    }
  }
}
