// The playlist reloads of a live player in trouble. They run beside its segment requests, and it requests only what they list.
//
// The answer to a reload follows from `Health` and from the viewer's random numbers, so reloads need no events. They are
// caught up whenever the player is about to request a segment.

import PlayerModel
import Scenarios
import SimEngine

/// The reloads of one live playlist, from a fault's beginning until one succeeds after its end.
struct PlaylistReloads: BitwiseCopyable {
  /// The rendition of the playlist; negative while the `LiveFollower` alone times the reloads.
  fileprivate var quality: Int8 = -1
  /// Whether the player has found itself outside the time-shift window, and goes on with the next playlist.
  fileprivate var resynchronises = false
  /// When the present reload was due, and when its latest attempt is sent.
  fileprivate var dueAt = SimTime.zero
  fileprivate var sentAt = SimTime.zero
  /// When the last playlist arrived; `nil` if none of this rendition has.
  fileprivate var listedAt: SimTime?

  /// The player turns to a rendition, whose playlist it loads at once.
  mutating func follow(quality wanted: Int, at time: SimTime) {
    guard quality >= 0, Int(quality) != wanted else { return }
    quality = Int8(wanted)
    listedAt = nil
    reload(at: time)
  }

  fileprivate mutating func reload(at time: SimTime) {
    dueAt = time
    sentAt = time
  }
}

extension EdgeSiteState {
  private typealias Answer = (failure: RequestFailure?, at: SimTime)

  /// Handles a request whose segment is in no playlist that has arrived; returns `false` for any other.
  mutating func awaitsLivePlaylist(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard let live = audience.live, live.holds(viewer.choice), !audience.isWithinSegment(viewer),
      let settings = audience.profile.settings(of: viewer.choice).pointee.live, settings.readsPlaylists
    else { return false }
    let stream = live.programme.stream(ofTitle: viewer.title)
    let period = settings.discovery == .playlist ? stream.segmentDuration : stream.chunkDuration
    let lastReload = live.liveViewers[viewer].follower.lastReload(by: now, settings)
    var reloads = live.liveViewers[viewer].state.reloads
    defer { live.liveViewers[viewer].state.reloads = reloads }
    if reloads.quality < 0 {
      guard hindersPlaylists(during: lastReload...now) else { return false }
      let isNew = !viewer.download.smallFiles.areLoaded(ofQuality: Int(viewer.download.quality))
      reloads = PlaylistReloads(quality: viewer.download.quality, listedAt: isNew ? nil : lastReload - period)
      reloads.reload(at: lastReload)
    }
    reloads.follow(quality: Int(viewer.download.quality), at: now)
    let ready = min(now, stream.firstChunkReady(ofSegment: viewer.player.segment))
    var pending: SimTime?
    while pending == nil {
      if reloads.sentAt > now, let listedAt = reloads.listedAt, listedAt < ready, reloads.sentAt == reloads.dueAt {
        // The follower, which knows what each playlist brings, has reloaded sooner.
        reloads.reload(at: lastReload > listedAt ? lastReload : now)
      }
      guard reloads.sentAt <= now else { break }
      let answer = answer(toReloadBy: viewer, at: reloads.sentAt, settings, live)
      if answer.at > now {
        pending = answer.at
      } else if let failure = answer.failure {
        guard retriesReload(&reloads, after: failure, of: viewer, failedAt: answer.at, now) else { return true }
      } else {
        viewer.download.errors.counts.smallFileArrives()
        let isOutside = viewer.player.segment < stream.firstInWindow(at: answer.at)
        reloads.resynchronises = isOutside && !reloads.resynchronises
        reloads.listedAt = answer.at
        reloads.reload(at: max(answer.at, reloads.dueAt + period))
      }
    }
    guard let listedAt = reloads.listedAt, listedAt >= ready, !reloads.resynchronises else {
      // A new steering manifest cuts a reload that is still waiting.
      postpone(
        viewer, until: min(pending ?? reloads.sentAt, steering.nextManifest(of: viewer.state, after: now)), at: now)
      return true
    }
    // Until the follower has reloaded after the fault too, a new start from its last reload would repeat the failures.
    if !hindersPlaylists(during: min(listedAt, reloads.dueAt, lastReload)...now) { reloads = PlaylistReloads() }
    guard viewer.player.segment < stream.firstInWindow(at: now) else { return false }
    audience.resend(viewer, at: now)
    return true
  }

  private func hindersPlaylists(during period: ClosedRange<SimTime>) -> Bool {
    audience.health.own.hinders(during: period) || audience.health.upstream.hinders(during: period)
  }

  /// Plans the next attempt, in another rendition if the player excludes this one; returns `false` if it makes none here.
  private mutating func retriesReload(
    _ reloads: inout PlaylistReloads, after failure: RequestFailure, of viewer: ViewerHandle, failedAt: SimTime,
    _ now: SimTime
  ) -> Bool {
    let sentAt = reloads.sentAt
    let isFaultOfPlace = audience.health.own.hinders(during: sentAt...sentAt)
    let health = isFaultOfPlace ? audience.health.own : audience.health.upstream
    if let fault = health.fault(during: sentAt...sentAt) { viewer.download.hindrance = .failure(fault.number) }
    if failure != .error { audience.observer.totals.unanswered += 1 }
    let attempt = attempt(failure, of: .playlist, by: viewer)
    let reaction = react(to: attempt, of: viewer, isFaultOfPlace: isFaultOfPlace, at: failedAt)
    let retryAt = failedAt + reaction.delay
    let hasBuffer = timeToStarve(viewer, at: max(now, retryAt)) != .zero
    guard reaction.action == .retry || reaction.action == .failIfStarved && hasBuffer else {
      reloads = PlaylistReloads()
      audience.schedule(reaction.action, for: viewer, at: max(now, retryAt))
      return false
    }
    // The next attempt belongs to the same reload.
    reloads.sentAt = max(retryAt, reloads.dueAt + .nanoseconds(1))
    guard viewer.download.errors.hasExclusions else { return true }
    let quality = audience.allowedQuality(for: Int(viewer.download.quality), for: viewer, at: retryAt)
    viewer.download.choose(quality: quality)
    reloads.follow(quality: quality, at: retryAt)
    return true
  }

  /// What becomes of a reload, and when the player knows.
  private func answer(
    toReloadBy viewer: ViewerHandle, at time: SimTime, _ settings: PlayerModel.LiveSettings, _ live: LiveEdge
  ) -> Answer {
    let timeout = retries(of: viewer).timeout(of: .playlist)
    let own = audience.health.own
    if steering.availability.isLost(index, at: time) {
      if own.refuses(at: time) { return (.refusal, time + viewer.roundTrip) }
      return timeToRetransmission(ofRequestAt: time, within: timeout).map { (nil, time + $0) } ?? (
        .timeout, time + timeout
      )
    }
    if getsError(viewer, order: UInt64(SmallFiles.File.playlist.rawValue), at: time) {
      return (.error, time + viewer.roundTrip)
    }
    let fetch = fetchOfPlaylist(for: viewer, at: time, settings, live)
    let wait = own.delay(at: time) + fetch.wait
    guard wait < timeout else { return (.timeout, time + timeout) }
    return fetch.fails ? (.error, time + wait + viewer.roundTrip) : (nil, time + wait)
  }

  /// What trouble above the place does to a reload, which the edge often answers from its cache.
  private func fetchOfPlaylist(
    for viewer: ViewerHandle, at time: SimTime, _ settings: PlayerModel.LiveSettings, _ live: LiveEdge
  ) -> (wait: SimDuration, fails: Bool) {
    let upstream = audience.health.upstream
    guard upstream.hinders(during: time...time) else { return (.zero, false) }
    if let outage = node.cache.originOutages.first(where: { $0.contains(time) }) {
      // A stale playlist is no error, so it is the segments that fail.
      if node.cache.hasStaleIfError { return (.zero, false) }
      let silence = node.cache.originSilence
      let endsInTime = silence.remaining(at: time) > .zero && silence.remaining(at: time) <= silence.timeout
      if live.retryAfter != nil || endsInTime { return (outage.upperBound - time, false) }
      return (silence.wait(at: time) + settings.manifests.time, true)
    }
    // Each fetch that succeeds is followed by hits, until the playlist expires.
    let counts = audience.observer.totals.live
    let fetching = Double(counts.manifestFetches + 1) / Double(max(counts.manifests, counts.manifestFetches) + 1)
    let errors = live.retryAfter == nil && !node.cache.hasStaleIfError ? 1 - upstream.servedShare(at: time) : 0
    let failing = errors * fetching / (fetching + (1 - fetching) * (1 - errors))
    let draw = steering.draw(viewer.state, .playlist, StreamKey.mixed(UInt64(truncatingIfNeeded: time.nanoseconds)))
    let delay = upstream.delay(at: time)
    if draw < failing { return (delay + settings.manifests.time, true) }
    guard delay > .zero, !settings.manifests.servesStale else { return (.zero, false) }
    // A reload joins the fetch that is under way, unless it has to begin one.
    if draw < fetching { return (delay, false) }
    let cycle = delay + live.manifestLife
    return (max(.zero, delay - .nanoseconds(max(0, time.nanoseconds) % cycle.nanoseconds)), false)
  }
}
