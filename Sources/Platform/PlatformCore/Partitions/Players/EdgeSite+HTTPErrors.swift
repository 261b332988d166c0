// Requests that the edge answers with an HTTP error, because some part has failed or a live segment does not exist.

import PlayerModel
import SimEngine

/// A viewer's progress through its `HTTPErrorPolicy`.
struct HTTPErrorState: BitwiseCopyable {
  var counts = HTTPErrorCounts()
  /// What the player has decided after the last attempt; `nil` unless that ended in an error.
  var action: HTTPErrorPolicy.Action?
  /// Whether `SiteAudience.exclusions` has renditions that this viewer avoids.
  var hasExclusions = false
}

extension Viewer {
  /// Whether the last attempt to load a segment has timed out or failed.
  var isRetrying: Bool { download.timeouts > 0 || download.errors.action != nil }
}

extension SiteAudience {
  /// The rendition that a viewer with exclusions requests at a time, if the ABR algorithm wants `quality`.
  @inline(never)
  mutating func allowedQuality(for quality: Int, for viewer: ViewerHandle, at time: SimTime) -> Int {
    guard let excluded = exclusions[viewer.slot] else { return quality }
    viewer.download.errors.hasExclusions = excluded.isActive(at: time)
    return excluded.allowed(for: quality, at: time)
  }

  /// The player reports a fatal error at a time, without another request.
  mutating func fail(_ viewer: ViewerHandle, at time: SimTime) {
    viewer.download.awaitsRetry()
    viewer.download.errors.action = .fail
    plan(.retry(viewer.ref, number: viewer.download.number), for: viewer, at: time)
  }

  /// A live player jumps over the segment that it cannot load.
  mutating func skipLiveSegment(_ viewer: ViewerHandle, at now: SimTime) {
    guard let live else { return }
    let time = viewer.clock(now)
    countLive(of: viewer, to: time)
    live.liveViewers[viewer].follower.skipSegment(
      of: &viewer.player, at: time, title: live.title(of: viewer.choice, profile))
    scheduleTimer(for: viewer, at: time)
  }
}

extension EdgeSiteState {
  /// The edge answers a waiting request with an error; schedules what the player does next.
  ///
  /// - Parameters:
  ///   - hasVideo: whether only the separate audio has failed.
  ///   - audioErrors: its consecutive errors.
  mutating func requestFails(_ viewer: ViewerHandle, hasVideo: Bool = false, audioErrors: Int = 0, at now: SimTime) {
    audience.noteFault(of: viewer, at: now)
    giveUpRequest(of: viewer, at: now)
    viewer.download.awaitsRetry()
    let receivedAt = now + viewer.halfRoundTrip
    var state = viewer.download.errors
    if retries(of: viewer).sharesAttempts, !hasVideo {
      state.counts.video = UInt8(clamping: Int(state.counts.video) + Int(viewer.download.timeouts))
      viewer.download.timeouts = 0
    }
    let renditions = audience.profile.title(of: viewer.choice).ladder.count
    var excluded =
      (state.hasExclusions ? audience.exclusions[viewer.slot] : nil) ?? ExcludedRenditions(renditions: renditions)
    var reaction = retries(of: viewer).react(
      to: hasVideo ? .audioOnly : playlistFails(for: viewer, at: now) ? .playlist : .segment, audioErrors: audioErrors,
      rendition: Int(viewer.download.quality), counts: &state.counts, excluded: &excluded, at: receivedAt)
    resolve(&reaction, for: viewer, at: receivedAt)

    state.action = reaction.action
    state.hasExclusions = excluded.isActive(at: receivedAt)
    viewer.download.errors = state
    if state.hasExclusions { audience.exclusions[viewer.slot] = excluded }
    scheduleRetry(for: viewer, at: receivedAt + reaction.delay)
  }

  /// Whether the playlist fails before the segment does.
  ///
  /// On demand, it does if it has to be fetched. Live playlists fail during an outage, unless a cache may serve them stale.
  private func playlistFails(for viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard audience.isLive(viewer) else { return viewer.download.smallFiles.areMissing }
    return node.cache.originOutages.contains { $0.contains(now) } && !node.cache.hasStaleIfError
  }

  /// Applies what a reaction depends on besides the errors: the buffer, and the live stream.
  private func resolve(
    _ reaction: inout HTTPErrorPolicy.Reaction, for viewer: ViewerHandle, at now: SimTime
  ) {
    let segment = viewer.player.segment
    let stream = { audience.live?.programme.stream(ofTitle: Int(viewer.choice.title)) }
    switch reaction.action {
    case .retry, .fail: break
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
}
