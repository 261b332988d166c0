import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// A visit whose misses are slow or fail, so that its template no longer says what it requests.
///
/// It has the ABR algorithm, buffer, retries and patience of a played viewer, on a line of constant rate without TCP.
/// It has no events, and adds to no viewer metric. Its times are those of the player's own clock.
struct SlowedVisit {
  /// What all of them have in common.
  final class Rules: Sendable {
    let profile: PlayerProfile
    let seeks: SeekSettings?
    let roundTrip: SimDuration
    let actions: ActionSchedule
    let silence: OriginSilence
    /// When a cache repeats a failed fetch; `nil` if it passes the error on.
    let cacheRetry: SimDuration?

    init(_ scenario: Scenario, profile: PlayerProfile) {
      self.profile = profile
      seeks = scenario.viewers.recording == nil ? scenario.viewers.seeks : nil
      roundTrip = scenario.viewers.roundTrip.mean
      actions = ActionSchedule(scenario, sites: scenario.simulatedEdgeSites)
      silence = OriginSilence(scenario)
      cacheRetry = scenario.cdn.origin.onError == .pass ? nil : scenario.cdn.origin.retryAfter
    }
  }

  /// Coming requests in a lower rendition, which a constant line would not cause.
  struct Dip {
    let first: SegmentKey
    let count: Int
  }

  /// `nil` once its session has ended; a fetch goes on without its viewer.
  var session: VisitRef?
  var place: Int
  var dip: Dip?
  /// The templates that it returns to; `nil` for any.
  let variants: PlaybackTemplates.Variants?
  private(set) var lastSample: LastSample
  /// When the viewer has left, in the time of the run.
  private(set) var ending: (at: SimTime, isWatched: Bool)?

  private let choice: Viewer.Choice
  private let sessionDraw: VendorDraw
  private var player: SegmentPlayer
  private var patience: Patience
  private var stream: RandomStream
  private let lineSecondsPerByte: Double
  private let roundTrip: SimDuration
  /// The time of the run less that of the player.
  private var shift = SimDuration.zero
  private var quitsAt = SimTime.distantFuture
  private var seeksAt = SimTime.distantFuture
  private var lastArrival = SimTime.zero
  private var hinderedAt = SimTime.zero

  /// The present request, and when it takes its next step.
  private var quality = 0
  private var sentAt = SimTime.zero
  private var next = SimTime.zero
  private var bytes: Int64 = 0
  private var source = FetchRoute.Source()
  /// The share of its fetch that has yet to arrive.
  private var unfetched = 0.0
  /// When the edge began to send, and when the player next checks a segment that is still being fetched.
  private var servedAt = SimTime.zero
  private var checkAt = SimTime.distantFuture
  /// What is left of fetches whose download was abandoned, which the caches complete.
  private var orphan = (bytes: 0.0, source: FetchRoute.Source(), since: SimTime.zero)
  /// The request that would continue the last one.
  private var following: SegmentKey?
  /// With prefetching: the last request, the requests before it in the same file, and how long ago its fetch began, in seconds.
  private var prefetch = (at: SimTime.zero, requests: 0, leadS: 0.0)
  private var smallFiles = SmallFiles()
  private var failures = (counts: RetryCounts(), audio: 0)
  /// The track that arrived while the other one failed; a retry does not ask for it again.
  private var arrived = (segment: -1, video: false, audio: false)
  private var excluded: ExcludedRenditions?
  /// The draws of session keys that the failed attempts at the present segment have used, one for each track.
  private var draw = 0

  /// A visit that nothing has hindered for so long follows a template again.
  private static let recovery = SimDuration.seconds(45)

  /// Continues a session from the first request of a run on.
  init(_ taken: VisitSessions.Taken, from run: VisitRun, at now: SimTime, _ rules: Rules) {
    let profile = rules.profile
    var plan = taken.plan
    let key = plan.visit.key(.slowedVisit).child(UInt64(now.nanoseconds))
    // Earlier segments than these have left no trace in the player.
    let remembered =
      Int(1.5 * (profile.bufferTarget(ofPlayer: plan.player, in: run) / run.playback.step)) + 4
      + Int(profile.players[plan.player].extraHistory(draw: key.bits) / run.playback.step)
    let hasSoughtBack = run.next.segment < plan.firstSegment
    plan.firstSegment = max(hasSoughtBack ? 0 : plan.firstSegment, run.next.segment - remembered)
    plan.roundTrip = rules.roundTrip
    stream = RandomStream(key)
    let viewer = Viewer(plan, named: taken.name, at: .zero, profile: profile)
    (session, place, lastSample) = (taken.session, taken.place, taken.lastSample)
    (choice, player, patience, roundTrip) = (viewer.choice, viewer.player, viewer.patience, viewer.roundTrip)
    let wireBits = Double(profile.tcp.wireBytes(payload: 1_000_000)) * 8e-6
    lineSecondsPerByte = wireBits / max(1e3, taken.lineRate ?? viewer.viewerEvents.link.rate.mean)
    variants = taken.variants
    sessionDraw = viewer.held.session
    following = run.entersFile ? nil : run.next

    let (settings, title) = (profile.settings(of: choice), profile.title(of: choice))
    send(player.plannedRequest(at: .zero, settings: settings.pointee, title: title))
    while player.segment < run.next.segment, next < .distantFuture {
      bytes = title.bytes(segment: player.segment, quality: quality)
      receive(transfer(servedAt: next), at: next + roundTrip + transferTime, settings, title)
    }
    if player.buffer.hasStarted { smallFiles = SmallFiles(loaded: player.openedQualities) }
    let start = next < .distantFuture ? next : lastArrival
    (shift, hinderedAt) = (now - start, start)
    patience.startupEnds = max(start, taken.arrivedAt + plan.startupPatience - shift)
    let length = profile.catalog.length(ofTitle: plan.title)
    let rest = max(.seconds(1), (taken.givesUp ? taken.arrivedAt + plan.watch : taken.leavesAt) - now)
    patience.departsAt = plan.visit.seesEnd ? length : min(length, player.buffer.playhead(at: start) + rest)
    if taken.givesUp || session == nil { quitsAt = taken.leavesAt - shift }
    if !plan.visit.watchesHighlights { planSeek(after: start, rules) }
  }

  var isFetching: Bool { unfetched > 0 }

  /// The media time that the viewer has yet to watch at a time of the run.
  func unwatched(at time: SimTime) -> Range<SimDuration> {
    let playhead = player.buffer.playhead(at: max(lastArrival, time - shift))
    return playhead..<max(playhead, patience.departsAt)
  }

  /// A player that loads in bursts meets no hindrance while it pauses, so its pause does not count.
  func hasRecovered(at time: SimTime, _ rules: Rules) -> Bool {
    let now = time - shift
    let pause = rules.profile.settings(of: choice).pointee.refillSwing
    return now - hinderedAt >= Self.recovery + pause && next < .distantFuture && excluded?.isActive(at: now) != true
      && player.buffer.phase(at: max(now, lastArrival)) == .playing
  }

  /// Lets time pass in which nothing happens to the visit.
  mutating func wait(for time: SimDuration) { shift += time }

  /// Makes the requests up to a time of the run.
  mutating func advance(to time: SimTime, on route: FetchRoute, _ rules: Rules, into requests: inout SlowedRequests) {
    let (profile, catalog, end) = (rules.profile, route.catalog, time - shift)
    let (settings, title) = (profile.settings(of: choice), profile.title(of: choice))
    let lowest = catalog.representation(rendition: 0, codec: Int(choice.codec))
    let vendor = route.caches[0].vendorAnswer(to: sessionDraw, title: Int(choice.title))
    requests.begin(codec: choice.codec, audioFile: choice.audioFile(catalog), session: session, vendor: vendor)
    defer {
      requests.endRun()
      continueOrphan(until: end, on: route, &requests)
    }
    // The caches have changed since the last window.
    source.end = 0
    player.ceiling = profile.ceiling(of: choice, rules.actions.capKbps(at: route.windowStart))
    while true {
      if isFetching {
        let checks = ending == nil && checkAt < end
        continueFetch(until: checks ? checkAt : end, on: route, &requests)
        if leaves(by: min(next, end)) || isFetching && !checks { return }
        if isFetching {
          checkFetch(on: route, settings, title, &requests)
          continue
        }
        download(settings, title, &requests)
      }
      if seeksAt < min(next, end), !leaves(by: seeksAt) { seek(rules, title) }
      if leaves(by: min(next, end)) || next >= end { return }
      if let lower = dip, lower.first.segment <= player.segment {
        quality = min(quality, max(0, lower.first.representation - lowest))
        if player.segment + 1 >= lower.first.segment + lower.count { dip = nil }
      }
      let key = SegmentKey(title: Int(choice.title), representation: lowest + quality, segment: player.segment)
      let (now, entersFile) = (next + shift, key != following)
      if entersFile, following != nil, route.prefetchDepth > 0 { wastePrefetches(on: route, &requests) }
      if entersFile || key.segment >= source.end {
        source = route.source(of: key, after: lastSample, draw: draw, vendor: vendor, at: now)
      }
      bytes = choice.transferBytes(of: key, catalog)
      if route.hinders(source) { hinderedAt = next }
      smallFiles.beginRequest()
      if source.hops != 0 {
        smallFiles.noteMiss(
          of: key, quality: quality, files: settings.pointee.openingRequests, renditions: title.ladder.count,
          at: route.caches[0], delay: route.impairment(upTo: route.caches.count, at: now).delay, now)
      }
      if route.isImpaired, fails(key, on: route, rules, &requests) { continue }
      if key.segment + 1 == source.end { lastSample = LastSample(file: UInt8(key.representation), tier: source.tier) }
      (following, failures.audio, draw) = (key.advanced(by: 1), 0, 0)
      failures.counts.segmentArrives()
      requests.add(key, bytes: bytes, entersFile: entersFile, transferTime: transferTime, at: now)
      requests.started += source.crossed * Double(bytes)
      if route.prefetchDepth > 0 { notePrefetch(depth: route.prefetchDepth, entersFile: entersFile) }
      if source.hops == 0 {
        smallFiles.markLoaded(ofQuality: quality)
        next += route.impairment(upTo: Int(source.reached), at: now).delay
        servedAt = next
        download(settings, title, &requests)
      } else {
        beginFetch(of: key, on: route, settings, title)
        if prefetch.leadS > 0 { takePrefetched(on: route, &requests) }
      }
    }
  }

  // MARK: - One segment

  private var transferTime: SimDuration { SimDuration(nearestToSeconds: Double(bytes) * lineSecondsPerByte) }

  private mutating func send(_ request: PlannedRequest?) {
    send(quality: request?.quality ?? quality, at: request?.sendAt ?? .distantFuture)
  }

  private mutating func send(quality wanted: Int, at time: SimTime) {
    (quality, sentAt, next) = (excluded?.allowed(for: wanted, at: time) ?? wanted, time, time)
  }

  /// The time for which the present request waits for its first byte.
  private func firstByte(of key: SegmentKey, on route: FetchRoute) -> SimDuration {
    route.latency(of: key, fromTier: Int(source.tier))
      + route.impairment(upTo: Int(source.reached), at: next + shift).delay
  }

  /// The edge sends the first byte as soon as it has it.
  private mutating func beginFetch(
    of key: SegmentKey, on route: FetchRoute, _ settings: UnsafePointer<PlayerModel.PlayerSettings>, _ title: TitleView
  ) {
    let wait = firstByte(of: key, on: route)
    let delay = smallFiles.load(ofQuality: quality, segmentWait: wait)
    (sentAt, next) = (sentAt + delay, next + delay + wait)
    (servedAt, unfetched, checkAt) = (next, 1, .distantFuture)
    let watchedLevel = settings.pointee.watchedLevel
    guard excluded == nil, watchedLevel > .zero else { return }
    var seen = transfer(servedAt: servedAt)
    seen.receivedBytes = 0
    let from = max(seen.firstByteAt, player.buffer.dryTime.map { $0 - watchedLevel } ?? .zero)
    if let check = player.nextLook(at: seen, after: from, title: title) { checkAt = check - roundTrip }
  }

  /// The fetch of a segment began with the request for the one `depth` before it, or with the first one of its file.
  private mutating func notePrefetch(depth: Int, entersFile: Bool) {
    let kept = prefetch.requests < depth ? 1 : 1 - 1 / Double(depth)
    prefetch =
      entersFile ? (next, 0, 0) : (next, prefetch.requests + 1, prefetch.leadS * kept + (next - prefetch.at).seconds)
  }

  /// After a switch or a seek, the caches still fetch the next segments of the last request.
  private mutating func wastePrefetches(on route: FetchRoute, _ requests: inout SlowedRequests) {
    let wasted = source.crossed * Double(bytes) * Double(route.prefetchDepth)
    requests.started += wasted
    requests.carried += wasted
    following = nil
  }

  /// Counts what has arrived of the present fetch before its request.
  private mutating func takePrefetched(on route: FetchRoute, _ requests: inout SlowedRequests) {
    let load = source.crossed * Double(bytes)
    // The last byte is left to `continueFetch`, which ends the fetch.
    let share = min(1 - 1 / Double(max(1, bytes)), prefetch.leadS / max(1e-9, (load * route.secondsPerByte).max()))
    requests.carried += load * share
    unfetched = 1 - share
  }

  /// The player checks a segment that is still being fetched, and may abandon it.
  private mutating func checkFetch(
    on route: FetchRoute, _ settings: UnsafePointer<PlayerModel.PlayerSettings>, _ title: TitleView,
    _ requests: inout SlowedRequests
  ) {
    var seen = transfer(servedAt: servedAt)
    let now = checkAt + roundTrip
    seen.receivedBytes = Int64(min(Double(bytes) * (1 - unfetched), (checkAt - servedAt).seconds / lineSecondsPerByte))
    guard let target = player.checkProgress(of: seen, at: now, title: title) else {
      checkAt = player.nextLook(at: seen, after: now, title: title).map { $0 - roundTrip } ?? .distantFuture
      return
    }
    continueOrphan(until: checkAt, on: route, &requests)
    orphan = (orphan.bytes + Double(bytes) * unfetched, source, checkAt)
    unfetched = 0
    abandon(seen, for: target, at: now, settings, title, &requests)
  }

  private mutating func abandon(
    _ seen: SegmentTransfer, for target: Int, at now: SimTime, _ settings: UnsafePointer<PlayerModel.PlayerSettings>,
    _ title: TitleView, _ requests: inout SlowedRequests
  ) {
    requests.abandonLast()
    lastArrival = now
    send(quality: target, at: player.abandoned(seen, target: target, at: now, settings: settings.pointee, title: title))
  }

  private mutating func continueOrphan(until end: SimTime, on route: FetchRoute, _ requests: inout SlowedRequests) {
    guard orphan.bytes > 0, end > orphan.since else { return }
    let crossed = orphan.source.crossed
    let bytes = min(orphan.bytes, (end - orphan.since).seconds / (crossed * route.secondsPerByte).max())
    requests.carried += crossed * bytes
    (orphan.bytes, orphan.since) = (orphan.bytes - bytes, end)
  }

  private mutating func continueFetch(until end: SimTime, on route: FetchRoute, _ requests: inout SlowedRequests) {
    let load = source.crossed * Double(bytes)
    let seconds = max(1e-9, (load * route.secondsPerByte).max())
    let share = min(unfetched, max(0, (end - next).seconds) / seconds)
    requests.carried += load * share
    unfetched -= share
    next = next + SimDuration(nearestToSeconds: share * seconds)
    if route.hinders(source) { hinderedAt = next }
  }

  private func transfer(servedAt time: SimTime) -> SegmentTransfer {
    SegmentTransfer(
      segment: player.segment, quality: quality, requestedAt: sentAt, firstByteAt: time + roundTrip,
      receivedBytes: bytes, serverTime: time - sentAt)
  }

  /// The edge sends what is left of the segment; a player with a low buffer may abandon it for a lower rendition.
  private mutating func download(
    _ settings: UnsafePointer<PlayerModel.PlayerSettings>, _ title: TitleView, _ requests: inout SlowedRequests
  ) {
    let whole = transfer(servedAt: servedAt)
    var (seen, now) = (whole, next + roundTrip)
    let arrival = max(now, whole.firstByteAt + transferTime)
    seen.receivedBytes = min(bytes, Int64((now - whole.firstByteAt).seconds / lineSecondsPerByte))
    let mayBeChecked = arrival - now > SegmentPlayer.progressInterval || whole.hasWaitedLong
    if mayBeChecked, player.buffer.level(at: now) < settings.pointee.watchedLevel {
      while excluded == nil, let check = player.nextLook(at: seen, after: now, title: title), check < arrival {
        now = check
        seen.receivedBytes = Int64((now - whole.firstByteAt).seconds / lineSecondsPerByte)
        if leaves(by: now) { return }
        guard let target = player.checkProgress(of: seen, at: now, title: title) else { continue }
        return abandon(seen, for: target, at: now, settings, title, &requests)
      }
    }
    if !leaves(by: arrival) { receive(whole, at: arrival, settings, title) }
  }

  private mutating func receive(
    _ transfer: SegmentTransfer, at arrival: SimTime, _ settings: UnsafePointer<PlayerModel.PlayerSettings>,
    _ title: TitleView
  ) {
    lastArrival = arrival
    send(player.advance(transfer, at: lastArrival, settings: settings, title: title).next)
  }

  // MARK: - Errors and timeouts

  /// Whether a request fails; if so, plans the next attempt.
  @inline(never)
  private mutating func fails(_ key: SegmentKey, on route: FetchRoute, _ rules: Rules, _ requests: inout SlowedRequests)
    -> Bool
  {
    let now = next + shift
    let silence = rules.silence.remaining(at: now)
    let (delay, reachedServed) = route.impairment(upTo: Int(source.reached), at: now)
    let served = silence > .zero ? 0 : route.impairment(upTo: route.caches.count, at: now).served
    let vendor = route.caches[0].vendorAnswer(to: sessionDraw, title: key.title)
    let audioNeedsOrigin = choice.audioFile(route.catalog).map {
      route.needsOrigin(forAudio: $0, beside: key, after: lastSample, draw: draw, vendor: vendor, at: now)
    }
    let isRetry = arrived.segment == key.segment
    let videoFails =
      (source.needsOrigin || reachedServed < 1) && !(isRetry && arrived.video)
      && stream.uniform() >= (source.needsOrigin ? served : reachedServed)
    let audioFails = audioNeedsOrigin == true && !(isRetry && arrived.audio) && stream.uniform() >= served
    let timeout = rules.profile.settings(of: choice).pointee.retries.timeout(of: fetchedRequest(rules))
    guard videoFails || audioFails else { return givesUpWaiting(for: key, on: route, rules, &requests) }
    // After an error, the player's retry policy chooses the rendition.
    (hinderedAt, source.end, dip) = (next, 0, nil)
    let wait = rules.silence.wait(at: now) + route.latency(of: key, fromTier: route.caches.count) + delay
    if let pause = rules.cacheRetry, next + wait + pause - sentAt >= timeout {
      timeOut(at: sentAt + timeout, rules)
      return true
    }
    if rules.cacheRetry != nil || silence > .zero && silence <= min(rules.silence.timeout, timeout) {
      next = next + wait + (rules.cacheRetry ?? .zero)
      return true
    }
    draw += 2
    if videoFails { requests.addRefused(key, bytes: bytes, at: now) }
    guard wait < timeout else {
      timeOut(at: next + timeout, rules)
      return true
    }
    failures.audio = audioFails ? failures.audio + 1 : 0
    arrived = (key.segment, video: !videoFails, audio: !audioFails)
    var attempt = RequestRetries.Attempt(.error, of: videoFails ? fetchedRequest(rules) : .segment, rendition: quality)
    attempt.hasVideo = !videoFails
    attempt.audioErrors = failures.audio
    react(to: attempt, at: next + wait + roundTrip, rules)
    return true
  }

  /// What the present request stands for: the first of the small files that miss with it.
  private func fetchedRequest(_ rules: Rules) -> RequestKind {
    smallFiles.areMissing ? smallFiles.firstMissing(for: rules.profile.settings(of: choice).pointee) : .segment
  }

  /// Whether the player leaves the rendition or gives up before a slow first byte; its retries join the same fetch.
  private mutating func givesUpWaiting(
    for key: SegmentKey, on route: FetchRoute, _ rules: Rules, _ requests: inout SlowedRequests
  ) -> Bool {
    let settings = rules.profile.settings(of: choice)
    let title = rules.profile.title(of: choice)
    let timeout = settings.pointee.retries.timeout(of: fetchedRequest(rules))
    let first = (quality: quality, sentAt: sentAt, next: next)
    let arrival = next + firstByte(of: key, on: route)
    let isWatched = excluded == nil && settings.pointee.watchedLevel > .zero
    var abandonedAt: SimTime?
    while next < arrival, quality == first.quality {
      let wait = next..<min(arrival, next + timeout)
      if isWatched { abandonedAt = player.timeOfAbandoning(quality: quality, sentAt: next, in: wait, title: title) }
      guard abandonedAt == nil, wait.upperBound < arrival else { break }
      timeOut(at: wait.upperBound, rules)
    }
    guard abandonedAt != nil || next == .distantFuture || quality != first.quality else {
      (sentAt, next) = (first.sentAt, first.next)
      return false
    }
    requests.add(key, bytes: bytes, entersFile: false, transferTime: transferTime, at: first.next + shift)
    (source.end, dip) = (0, nil)
    guard let abandonedAt, !leaves(by: abandonedAt) else {
      requests.abandonLast()
      return true
    }
    var wait = transfer(servedAt: abandonedAt - roundTrip)
    wait.receivedBytes = 0
    abandon(wait, for: 0, at: abandonedAt, settings, title, &requests)
    return true
  }

  private mutating func timeOut(at time: SimTime, _ rules: Rules) {
    react(
      to: RequestRetries.Attempt(.timeout, of: fetchedRequest(rules), rendition: quality), at: max(next, time), rules)
  }

  private mutating func react(to attempt: RequestRetries.Attempt, at time: SimTime, _ rules: Rules) {
    var avoided = excluded ?? ExcludedRenditions(renditions: rules.profile.title(of: choice).ladder.count)
    let retries = rules.profile.settings(of: choice).pointee.retries
    let reaction = retries.react(to: attempt, counts: &failures.counts, excluded: &avoided, at: time)
    excluded = avoided.isActive(at: time) ? avoided : nil
    retry(reaction.action, at: time + reaction.delay)
  }

  private mutating func retry(_ action: RetryAction, at time: SimTime) {
    let starvesAt = player.buffer.dryTime ?? next
    if action == .retry || action == .failIfStarved && time < starvesAt { return send(quality: quality, at: time) }
    // After a fatal error, the viewer watches what is buffered.
    quitsAt = min(quitsAt, max(starvesAt, action == .failIfStarved ? next : time))
    (next, seeksAt) = (.distantFuture, .distantFuture)
  }

  // MARK: - The viewer

  /// Whether the viewer has left by a time, if no segment arrives before.
  private mutating func leaves(by time: SimTime) -> Bool {
    guard ending == nil else { return true }
    var (end, isWatched) = (patience.startupEnds, false)
    if let dry = player.buffer.dryTime {
      if time < min(dry, quitsAt), player.buffer.downloaded < patience.departsAt { return false }
      isWatched = player.buffer.holdsEnd || patience.departsAt <= player.buffer.downloaded
      end = isWatched ? dry - max(.zero, player.buffer.downloaded - patience.departsAt) : dry + patience.stall
    } else if player.buffer.hasStarted {
      end = (player.buffer.waitingSince ?? lastArrival) + patience.stall
    }
    if min(end, quitsAt) <= time { ending = (min(end, quitsAt) + shift, isWatched && end <= quitsAt) }
    return ending != nil
  }

  private mutating func planSeek(after time: SimTime, _ rules: Rules) {
    guard let seeks = rules.seeks else { return }
    seeksAt = time + .seconds(min(1e7, stream.exponential(mean: 3_600 / seeks.perHour)))
  }

  /// Seeks between two requests; a viewer who waits for media does so later.
  @inline(never)
  private mutating func seek(_ rules: Rules, _ title: TitleView) {
    let now = max(seeksAt, lastArrival, hinderedAt)
    guard let seeks = rules.seeks, player.buffer.phase(at: now) == .playing else { return }
    let from = player.buffer.playhead(at: now)
    let target = seeks.target(from: from, last: title.start(ofSegment: title.segmentCount - 1), &stream)
    _ = player.seek(to: target, at: now, title: title)
    let length = rules.profile.catalog.length(ofTitle: Int(choice.title))
    patience.didSeek(from: from, to: player.buffer.playhead(at: now), end: length)
    lastArrival = now
    send(player.plannedRequest(at: now, settings: rules.profile.settings(of: choice).pointee, title: title))
    planSeek(after: now, rules)
  }
}

extension PlayerProfile {
  /// The media that a player buffers in the rendition of a run; for hls.js, that is minutes at a low bit rate.
  fileprivate func bufferTarget(ofPlayer player: Int, in run: VisitRun) -> SimDuration {
    let (title, codec) = (run.next.title, Int(run.codec))
    let view = catalog.view(title: title, codec: codec, qualities: catalog.renditionCount(ofTitle: title))
    let quality = run.next.representation - catalog.representation(rendition: 0, codec: codec)
    return players[player].bufferTarget(quality: min(quality, view.ladder.top), title: view)
  }
}
