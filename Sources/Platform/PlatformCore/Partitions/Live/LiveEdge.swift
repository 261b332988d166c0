import CDNModel
import PlayerModel
import Scenarios
package import SimEngine

/// Everything that a site has for live viewers beside what it has for all: their state, the segments, and what is seen of
/// both.
///
/// An object, because a site without live viewers then pays for one empty reference. Only its site uses it, a part at a time:
/// that is not looked after at every access.
final class LiveEdge {
  /// A viewer who waits for something, and the number of the request.
  struct Waiter: BitwiseCopyable {
    /// `nil` for a visit.
    var viewer: ViewerRef?
    var request: UInt32

    static let visit = Waiter(viewer: nil, request: 0)
  }

  /// All that a predicted window can change, besides the `LiveViewers`.
  struct State {
    /// The segments that were fetched in predicted windows; `nil` in exact mode.
    fileprivate var predictedCache: PredictedLiveCache?
    fileprivate var manifests = LiveManifests()
    /// Manifests that the edge has to ask for, and since when.
    fileprivate var missingManifests: [PredictedFetch] = []
    /// What the viewers of each channel got.
    fileprivate var channels: [LiveChannelFindings]
    /// From the moment at which the newest media was ready to its being with a player, in seconds.
    fileprivate var lateness = LogLinearHistogram()
    /// The first invariant that a viewer broke, if any.
    fileprivate var contradiction: String?
  }

  @exclusivity(unchecked)
  var state: State
  var predictedCache: PredictedLiveCache? {
    get { state.predictedCache }
    _modify { yield &state.predictedCache }
  }
  var contradiction: String? { state.contradiction }
  let programme: LiveProgramme
  @exclusivity(unchecked)
  var liveViewers = LiveViewers()
  @exclusivity(unchecked)
  var liveCache: LiveCache<Waiter>
  @exclusivity(unchecked)
  var upstream: Upstream
  /// Whether the present window of fast mode is exact on the whole platform.
  var isInExactWindow = false
  /// The objects that the visits request in exact windows, and when; later ones wait for their window.
  var requestsOfVisits: [PredictedFetch] = []
  /// The segments that the players have requested in this exact window, by the file of their channel.
  var playedRequests = SegmentTable<LiveCensus.Requests>()
  /// The newest segment of each file that a player has requested in an exact window.
  var newestPlayed = SegmentTable<Int>()
  /// The requests of players that have got an error or a 404.
  var failedRequests: Int64 = 0
  /// Of the requests that a failed fetch has ended, those of viewers who have not started.
  var failedStarts = LiveCensus.Failures()
  /// The failed fetches behind a lock after which another request went upstream.
  var lockHandovers = 0
  /// How long it waits before it asks again for what the origin failed to give; `nil` if it passes errors on.
  let retryAfter: SimDuration?
  /// For how long the edge answers with one, at least as long as it takes to get the next.
  let manifestLife: SimDuration

  /// How long a request waits behind nginx's cache lock before it goes upstream; `nil` without that lock.
  let lockTimeout: SimDuration?
  /// Whether all requests for a segment share one response, and its error.
  let sharesErrors: Bool

  /// The default of nginx's `proxy_cache_lock_timeout`.
  static let standardLockTimeout = SimDuration.seconds(5)
  /// How often nginx looks whether the answer that it waits for is complete (ngx_http_file_cache_lock_wait_handler).
  private static let lockInterval = SimDuration.milliseconds(500)

  /// - Parameter fetchTime: how long the edge waits for a manifest.
  init(
    _ programme: LiveProgramme, settings: LiveEdgeSettings, controls: CacheControls, upstream: Upstream,
    retryAfter: SimDuration?, fetchTime: SimDuration
  ) {
    var settings = settings
    if !controls.coalesces { settings.coalescing = .none }
    lockTimeout = settings.coalescing == .locked ? controls.lockTimeout ?? Self.standardLockTimeout : nil
    sharesErrors = settings.coalescing == .streamed
    manifestLife = max(.milliseconds(1), settings.playlistLife + fetchTime)
    self.programme = programme
    self.upstream = upstream
    self.retryAfter = retryAfter
    liveCache = LiveCache(settings)
    state = State(channels: Self.nothingFound(programme))
  }

  /// When a request that has waited behind the lock since a time first sees a response that is complete at `ready`.
  static func nextPoll(since: SimTime, from ready: SimTime) -> SimTime {
    since + lockInterval
      * max(0, ((ready - since).nanoseconds + lockInterval.nanoseconds - 1) / lockInterval.nanoseconds)
  }

  private static func nothingFound(_ programme: LiveProgramme) -> [LiveChannelFindings] {
    programme.channels.map { _ in LiveChannelFindings() }
  }

  /// The way of predicted fetches; `nil` while fetches are messages.
  var predictedCourse: LiveFetchTimes? { isInExactWindow ? nil : state.predictedCache?.course }

  /// Whether the `PredictedLiveCache` answers a request, and not the `LiveCache`.
  func predicts(_ key: SegmentKey, store: UInt32?, at now: SimTime) -> Bool {
    guard state.predictedCache != nil, !liveCache.holds(key, store: store) else { return false }
    return !isInExactWindow || state.predictedCache?.holds(key, store: store, at: now) == true
  }

  /// Whether a viewer watches a live channel.
  @inline(__always)
  func holds(_ viewer: Viewer.Choice) -> Bool { Int(viewer.title) >= programme.firstTitle }

  /// The live title of a viewer as the player sees it.
  @inline(__always)
  func title(of viewer: Viewer.Choice, _ profile: PlayerProfile) -> LiveTitle {
    let view = profile.title(of: viewer)
    return LiveTitle(programme.stream(ofTitle: Int(viewer.title)), ladder: view.ladder, sizes: view.sizes)
  }

  /// What a viewer's request is for: a segment, or of those that are handed out part by part the next part.
  ///
  /// - Parameter segment: the one that the player wants.
  func object(of viewer: ViewerHandle, in segment: SegmentKey, _ profile: PlayerProfile)
    -> SegmentKey
  {
    let liveViewer = liveViewers[viewer]
    guard liveViewer.follower.takesParts,
      profile.settings(of: viewer.choice).pointee.live?.delivery == .parts
    else { return segment }
    return programme.part(Int(liveViewer.chunks), of: segment)
  }

  /// Asks again for what the tier above failed to give; returns whether that is live.
  func asksAgain(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) -> Bool {
    guard programme.holds(request.key) else { return false }
    upstream.ask(request, at: now, &outbox)
    return true
  }

  // MARK: - Observation

  /// The newest media of a stream has reached a player so long after it was ready.
  func isLate(by time: SimDuration) { state.lateness.add(time) }

  /// Counts where a viewer of a channel has been since the last time, after the player has been brought up to `now`.
  ///
  /// - Parameter isEvent: `false` for an observation, which must not change the course of the latency.
  func count(
    _ viewer: ViewerHandle, settings: UnsafePointer<PlayerModel.PlayerSettings>, title: LiveTitle, channel: Int,
    of totals: inout LiveCounters, at now: SimTime, isEvent: Bool
  ) {
    let (liveViewer, player) = (liveViewers[viewer], viewer.player)
    guard player.buffer.hasStarted else { return }
    let latency = liveViewer.follower.latency(of: player, at: now, title: title)
    let before = liveViewer.counted
    let (played, gained) = (player.buffer.playTime(at: now), liveViewer.follower.gained(player, at: now))
    var reached = before.at == nil ? latency : before.latency
    if let since = before.at, now > since {
      let course = LatencyCourse(
        from: before.latency, at: since, played: played - before.played, gained: gained - before.gained, until: now)
      reached = course.last
      totals.watchedS += course.seconds
      if let live = settings.pointee.live, liveViewer.follower.isShifted(live) {
        // Who wants to be late does not count among those who try not to be.
        totals.shiftedS += course.seconds
        totals.shiftedLatencyS2 += course.integral
      } else {
        let inPlaceS = course.seconds(atMost: liveViewer.follower.target + title.stream.segmentDuration)
        totals.latencyS2 += course.integral
        totals.inPlaceS += inPlaceS
        state.channels[channel].totals.watchedS += course.seconds
        state.channels[channel].totals.inPlaceS += inPlaceS
        course.addSamples(to: &state.channels[channel].latencies)
      }
    }
    let hurried = liveViewer.follower.hurried(player, at: now)
    let jumps = liveViewer.follower.jumps
    totals.hurriedS += (hurried - before.hurried).seconds
    totals.jumps += Int64(jumps &- before.jumps)
    liveViewer.counted = LiveViewer.Counted(
      at: max(now, before.at ?? now), latency: isEvent ? latency : reached, played: played, gained: gained,
      hurried: hurried, jumps: jumps)
    check(liveViewer.follower, player, latency: latency, title: title, at: now)
  }

  /// What must hold for every viewer at every moment: latency, the place where they joined, what they have seen, what they have
  /// skipped and what was never made are together the time since the first picture was taken.
  private func check(
    _ follower: LiveFollower, _ player: SegmentPlayer, latency: SimDuration, title: LiveTitle, at now: SimTime
  ) {
    let played = player.buffer.playTime(at: now) + follower.gained(player, at: now)
    let missing = follower.missing(before: player, at: now, title: title)
    let sum = latency + follower.joined + played + follower.skipped + missing
    let difference = now - title.stream.begins - sum
    // Speeds round to a nanosecond.
    guard max(difference, .zero - difference) > .microseconds(100) else { return }
    contradict("a live viewer's latency, playback and resyncs are \(difference) short of the clock")
  }

  /// A chunk must not leave before it exists.
  func check(chunks: Int, of key: SegmentKey, sentAt now: SimTime) {
    if programme.stream(ofTitle: key.title).ready(chunks: chunks, ofSegment: key.segment) > now {
      contradict("chunk \(chunks) of segment \(key.segment) was sent before it was made")
    }
  }

  private func contradict(_ claim: String) { if state.contradiction == nil { state.contradiction = claim } }

  // MARK: - Manifests

  /// Counts the manifests and playlists that a viewer's player has loaded since the last time.
  ///
  /// They are small and many, so they are no events: the players compute their waits, and the bytes go out with the next
  /// segment.
  ///
  /// - Parameter object: what the viewer watches: playlists of advertising are personal, and come from the origin.
  func countManifests(
    of viewer: ViewerHandle, object: SegmentKey, live: PlayerModel.LiveSettings, title: LiveTitle,
    of totals: inout LiveCounters, at now: SimTime
  ) {
    let liveViewer = liveViewers[viewer]
    let loaded = liveViewer.follower.manifests(by: now, live: live, title: title)
    let known = liveViewer.manifests
    guard loaded > known.count else { return }
    let new = loaded - known.count
    liveViewer.manifests = (
      loaded, known.count == 0 ? now : known.first, now, known.bytes + programme.manifestBytes(object) * Int64(new)
    )
    totals.manifests += Int64(new)
    for number in known.count..<loaded {
      var (time, representation) = (liveViewer.manifests.first, object.representation)
      var life = (edge: manifestLife, upstream: programme.manifestLife)
      switch live.discovery {
      case .playlist where number > 0:
        // They are loaded at about equal distances.
        time = now - SimDuration(nanoseconds: (now - known.until).nanoseconds / Int64(new) * Int64(loaded - 1 - number))
      case .blockingPlaylist:
        // Each blocking reload has a URL of its own, so the TTL does not matter.
        life = (title.stream.chunkDuration, title.stream.chunkDuration)
        time = time + title.stream.chunkDuration * Int64(number)
      case .clock:
        // A manifest is one for all qualities.
        representation = SegmentKey.representationLimit - 1
        time = time + live.manifestInterval * Int64(number)
      case .playlist: break
      }
      func key(_ life: SimDuration) -> SegmentKey {
        programme.manifest(listing: object, representation: representation, life: life, at: time)
      }
      guard state.manifests.asked(for: key(life.edge), programme) else { continue }
      totals.manifestFetches += 1
      if programme.isPersonal(key(life.upstream)) {
        totals.personalManifests += 1
        totals.personalManifestBytes += programme.bytes(ofManifest: key(life.upstream))
      }
      state.missingManifests.append(PredictedFetch(key: key(life.upstream), at: now))
    }
  }

  /// Hands over what the edge has to ask for.
  func takeMissingManifests() -> [PredictedFetch] {
    if state.missingManifests.isEmpty { return [] }
    defer { state.missingManifests = [] }
    return state.missingManifests
  }

  /// The warm-up is over: distributions start anew.
  func endWarmup() {
    state.channels = Self.nothingFound(programme)
    state.lateness = LogLinearHistogram()
  }

  /// What the site found out about its live viewers.
  var findings: LiveFindings { LiveFindings(channels: state.channels, lateness: state.lateness) }
}

/// What the viewers of one live channel got since the warm-up, those aside who wanted to be further back.
package struct LiveChannelFindings: Sendable {
  /// How far they were behind the live edge, four times a second, in seconds.
  package var latencies = LogLinearHistogram()
  /// Time for which they had a picture to look at, and the part of it no more than a segment behind the target; nothing else is
  /// counted by channel.
  package var totals = LiveCounters()
}

/// What the live viewers of a site got, or of all sites together, since the warm-up.
package struct LiveFindings: Sendable {
  /// By channel, in the order of the scenario.
  package var channels: [LiveChannelFindings]
  /// From the moment at which the newest media was ready to its being with a player, in seconds.
  package var lateness = LogLinearHistogram()

  /// What was found; nothing, where nobody has looked yet.
  package init(channels: [LiveChannelFindings] = [], lateness: LogLinearHistogram = LogLinearHistogram()) {
    self.channels = channels
    self.lateness = lateness
  }

  /// How far the viewers of all channels were behind the live edge.
  package var latencies: LogLinearHistogram {
    channels.reduce(into: LogLinearHistogram()) { $0.merge($1.latencies) }
  }

  /// Adds what another site found.
  package mutating func merge(_ other: LiveFindings, weight: Int = 1) {
    lateness.merge(other.lateness, weight: UInt64(weight))
    if channels.isEmpty { channels = other.channels.map { _ in LiveChannelFindings() } }
    for (channel, found) in other.channels.enumerated() {
      channels[channel].latencies.merge(found.latencies, weight: UInt64(weight))
      channels[channel].totals.add(found.totals.times(weight))
    }
  }
}
