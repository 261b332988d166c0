import CDNModel
import PlayerModel
import SimEngine

// The visits of a live channel are only counted, but the first of them to request an object has the site fetch it.

extension EdgeSiteState {
  /// Fetches live objects for the visits, each as soon as it exists; returns the predicted fetches that no player had made.
  ///
  /// In an exact window the requests become events, and their fetches are counted when they arrive.
  mutating func fetchLive(_ keys: [SegmentKey], in window: Range<SimTime>) -> Transfers {
    var fetched = Transfers()
    guard let live = audience.live else { return fetched }
    let postponed = live.requestsOfVisits.takeAll().map(\.key)
    for key in postponed + keys {
      let ready = live.programme.stream(ofTitle: key.title).firstChunkReady(ofSegment: key.segment)
      let time = max(window.lowerBound, ready)
      // Older segments are requested throughout the window; all at its start would be a burst on the links above.
      let draw = StreamKey.mixed(key.rawValue ^ StreamKey.mixed(UInt64(index)))
      let spread = ready < time ? draw % UInt64((window.upperBound - time).nanoseconds) : 0
      let (sentAt, store) = (time + .nanoseconds(Int64(spread)), node.cache.store(ofLive: key))
      guard let course = live.predictedCourse else {
        // The templates of the visits know nothing of slow fetches, which make viewers avoid the higher renditions.
        let file = live.programme.channelFile(of: key)
        guard Double(draw >> 11) * 0x1p-53 < visits?.chanceOfRequest(in: file) ?? 1 else { continue }
        let lag = max(live.programme.lagOfVisits(key), visits?.lagBehindFullLink(in: file, at: index) ?? .zero)
        live.requestsOfVisits.append(PredictedFetch(key: key, at: max(sentAt, ready + lag)))
        continue
      }
      guard live.predicts(key, store: store, at: time),
        live.predictedCache?.request(key, by: FirstRequest.visits, store: store, at: time).isNew == true
      else { continue }
      requests.fetchLive(key, at: course.reaches(sentAt: sentAt))
      fetched.add(Transfers(segments: 1, bytes: live.programme.bytes(of: key, audience.profile.catalog)))
    }
    return fetched
  }

  /// Puts the requests of the visits into the queue of an exact window.
  mutating func scheduleRequestsOfVisits(before end: SimTime) {
    guard let live = audience.live else { return }
    for request in live.requestsOfVisits where request.at < end {
      audience.clock.queue.schedule(.visitsRequest(request.key), at: request.at)
    }
    live.requestsOfVisits.removeAll { $0.at < end }
  }

  /// The first visit requests a live object in an exact window.
  mutating func visitsRequest(_ key: SegmentKey, at now: SimTime) {
    guard let live = audience.live, !isLost else { return }
    let store = node.cache.store(ofLive: key)
    guard !live.predicts(key, store: store, at: now),
      live.liveCache.askForVisit(key, as: .visit, of: live.programme.stream(ofTitle: key.title), store: store, at: now)
    else { return }
    live.upstream.ask(SegmentRequest(key: key), at: now, &outbox)
  }

  /// Notes the request of a player in an exact window, which the visits follow.
  ///
  /// An object whose server is down is fetched again and again, so the requests of the player's visits count too.
  mutating func showVisits(requestOf viewer: ViewerHandle, for key: SegmentKey, at now: SimTime, _ live: LiveEdge) {
    let wanted = viewer.key(audience.profile.catalog)
    let isFirst = wanted.segment > live.newestPlayed[wanted.file] ?? -1
    if isFirst { live.newestPlayed.set(wanted.segment, for: wanted.file) }
    let ready = live.programme.stream(ofTitle: wanted.title).firstChunkReady(ofSegment: wanted.segment)
    var played = live.playedRequests[wanted.file] ?? LiveCensus.Requests()
    played.add(firstAfter: isFirst ? max(.zero, now - ready) : nil)
    live.playedRequests.set(played, for: wanted.file)
    guard let rate = visits?.weights.current, node.cache.store(ofLive: key) == nil else { return }
    let spread = live.programme.stream(ofTitle: key.title).segmentDuration.seconds * Self.repeats.spread
    let count = min(Self.repeats.most, Int(rate) - 1)
    for number in 0..<count {
      let delay = SimDuration.seconds(spread * Double(number + 1) / Double(count))
      audience.clock.queue.schedule(.visitsRequest(key), at: now + delay)
    }
  }

  /// The visits that repeat such a request, and the share of a segment's duration within which they do.
  private static let repeats = (most: 8, spread: 0.12)

  /// After a failed fetch, the next request at a lock goes upstream; returns whether that is one of the visits.
  mutating func visitTakesLock(of key: SegmentKey, at now: SimTime, _ live: LiveEdge) -> Bool {
    live.lockHandovers += 1
    guard let rate = visits?.weights.mean, !live.lockHandovers.isMultiple(of: rate) else { return false }
    live.liveCache.asksAlone(key, for: .visit)
    live.upstream.ask(SegmentRequest(key: key), at: now, &outbox)
    return true
  }
}
