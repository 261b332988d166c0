// A whole session as one value: rule, estimator, buffer and statistics, driven by whoever owns clock and network. The
// platform, `simrun play`, benchmarks and the training of learned rules all drive this one.
//
//   nextRequest --> .wait(until)                 the buffer is full: ask again then
//               --> .request(segment, quality)   send it (at `sendAt`), then tell `completed` or `abandoned`
//               --> .nothing                     every segment is there: play out
//
// Asking changes nothing that the viewer sees, so a driver whose network tells it nothing in between may ask ahead of
// time: `plannedRequest` does.

public import SimEngine

/// What a session wants to do next.
@frozen public enum SegmentAction: BitwiseCopyable, Sendable, Equatable {
  /// The buffer is full until then; ask again at that time.
  case wait(until: SimTime)
  /// Request this segment at this quality, no earlier than `sendAt`.
  case request(segment: Int, quality: Int, sendAt: SimTime)
  /// Every segment has been requested.
  case nothing
}

/// A request that a session is going to send, and what it believes of its network as it chooses.
package struct PlannedRequest: BitwiseCopyable, Sendable {
  /// Quality of the segment.
  package let quality: Int
  /// When it is sent.
  package let sendAt: SimTime
  /// Throughput in kbit/s, `nil` before the first transfer.
  package let throughputKbps: Double?
  /// Time to the first byte in milliseconds.
  package let latencyMs: Double
}

/// A playing session in at most 288 bytes.
public struct SegmentPlayer: BitwiseCopyable, Sendable {
  /// The buffer and its stalls.
  public internal(set) var buffer: PlaybackBuffer
  /// What was watched.
  @usableFromInline package internal(set) var statistics: PlaybackStatistics
  /// What the session believes about its network.
  package internal(set) var estimator: ThroughputEstimator {
    get { estimate.estimator }
    set { estimate = EstimatorState(newValue) }
  }
  /// The same in the form that the per-segment path works on.
  package private(set) var estimate: EstimatorState
  /// The bitrate rule.
  var rule: RuleState
  @usableFromInline var nextSegment: Int32
  /// Qualities that have been requested before, a bit each.
  private var opened: UInt32 = 0
  /// The quality requested last; -1 before the first request.
  private(set) var quality: Int8 = -1
  /// Whether a part of the segment under way is in the buffer already.
  private var hasPart = false
  /// Whether the last segment ended a stall.
  private var hasJustResumed: Bool { sinceLastSegment & Self.resumed != 0 }
  /// Whether the buffer has been full since the last segment, for a player that then waits for its refill level.
  private var isDraining: Bool { sinceLastSegment & Self.draining != 0 }
  /// A bit for each of these two, so that the player takes no more bytes.
  private var sinceLastSegment: UInt8 = 0
  private static var resumed: UInt8 { 1 }
  private static var draining: UInt8 { 2 }
  private let firstQuality: Int8
  /// The highest quality that it may request for now.
  package var ceiling = Int8.max
  /// The player's limit in bytes, if a buffer of this title can reach it.
  private let byteLimit: ByteLimit?
  /// The target that dash.js has left at the highest quality after it met that limit, in tenths of a second.
  private var loweredTarget = UInt16.max
  /// Total time from first to last byte of all transfers, in milliseconds.
  private var transferMs: Float = 0
  /// The last time to first byte, without the time that the server took, in milliseconds.
  private var roundTripMs: Float = 0

  /// A session at the moment the viewer asks to play, starting at media time `offset`.
  ///
  /// Playback starts on a segment border: the one at or before `offset`.
  ///
  /// - Parameter remembered: the quality to begin with, as players do that keep what an earlier session found out; `nil`
  ///   leaves the first choice to the rule.
  public init(
    at time: SimTime, offset: SimDuration = .zero, settings: PlayerSettings, title: TitleView, remembered: Int? = nil
  ) {
    firstQuality = Int8(remembered.map { min($0, title.ladder.top) } ?? -1)
    byteLimit = settings.byteLimit.flatMap {
      $0.mayApply(to: settings.bufferTarget(quality: title.ladder.top, title: title), of: title.ladder) ? $0 : nil
    }
    let highestMark = settings.highestThreshold(segmentDuration: title.segmentDuration)
    let first = title.segment(at: offset)
    let border = title.start(ofSegment: first)
    buffer = PlaybackBuffer(
      at: time, offset: border, startThreshold: min(settings.startThreshold, highestMark),
      resumeThreshold: min(settings.resumeThreshold, highestMark))
    statistics = PlaybackStatistics(offset: border)
    estimate = EstimatorState(settings.makeEstimator())
    rule = RuleState(settings.makeRule(for: title))
    nextSegment = Int32(first)
    if first > 0 { rule.sought(segment: first) }
  }

  /// The quality that the player begins with because an earlier session found it out; `nil` where the rule chooses.
  package var remembered: Int? { firstQuality < 0 ? nil : Int(firstQuality) }

  /// What to do at `now`.
  public mutating func nextRequest(
    at now: SimTime, settings: PlayerSettings, title: TitleView
  ) -> SegmentAction {
    guard segment < title.segmentCount, buffer.phase(at: now) != .ended else { return .nothing }
    if let room = waitForRoom(at: now, settings: settings, title: title) { return .wait(until: room) }
    let decision = decide(at: now, settings: settings, title: title)
    return .request(segment: segment, quality: decision.quality, sendAt: decision.sendAt)
  }

  /// The next request as far as it can be foreseen at `now`: waits for room in the buffer are part of `sendAt`.
  ///
  /// `nil` when every segment has been requested. It holds until the viewer does something; a paused player must be asked
  /// with `nextRequest`.
  package mutating func plannedRequest(
    at now: SimTime, settings: PlayerSettings, title: TitleView
  ) -> PlannedRequest? {
    planRequest(at: now, settings: settings, title: title)
  }

  @inline(always)
  private mutating func planRequest(at now: SimTime, settings: PlayerSettings, title: TitleView) -> PlannedRequest? {
    guard segment < title.segmentCount, buffer.phase(at: now) != .ended else { return nil }
    let time = waitForRoom(at: now, settings: settings, title: title) ?? now
    return decide(at: time, settings: settings, title: title)
  }

  /// Puts the playhead of a session that has requested nothing at a media time, which may lie inside a segment.
  mutating func begin(at offset: SimDuration, now: SimTime, title: TitleView) {
    buffer.seek(to: offset, at: now)
    statistics.sought(to: offset)
    nextSegment = Int32(title.segment(at: offset))
    rule.sought(segment: segment)
  }

  /// The next segment has not been made yet, and will not be for so long.
  mutating func awaits(for time: SimDuration) { rule.awaited(milliseconds: time.milliseconds) }

  /// The qualities that have been requested before, a bit each.
  package var openedQualities: UInt32 { opened }

  /// When the buffer has room for the next segment; `nil` if it has by now.
  @inline(always)
  private mutating func waitForRoom(at now: SimTime, settings: PlayerSettings, title: TitleView) -> SimTime? {
    var capacity = settings.bufferTarget(quality: Int(quality), title: title)
    if let byteLimit { capacity = cut(capacity, to: byteLimit, isDashJs: settings.abr == .dashJs, at: now, title) }
    var excess = buffer.level(at: now) + title.duration(ofSegment: segment) - capacity
    if let refillLevel = settings.parameters.refillBelow, excess > .zero || isDraining {
      sinceLastSegment |= Self.draining
      excess = max(excess, buffer.level(at: now) - refillLevel)
    }
    guard excess > .zero else { return nil }
    if settings.fullBufferInterval > .zero {
      excess = settings.fullBufferInterval * Int64((excess / settings.fullBufferInterval).rounded(.up))
    }
    // A paused buffer does not drain: the rule is not told that the network idled, and the same answer follows later.
    if buffer.phase(at: now) == .playing { rule.waited(milliseconds: excess.milliseconds) }
    return now + excess
  }

  /// What a limit in bytes leaves of the buffer's target for the next segment: at least two segments.
  ///
  /// A player that waits to play is not limited, because its buffer would never drain.
  @inline(never)
  private mutating func cut(
    _ target: SimDuration, to limit: ByteLimit, isDashJs: Bool, at now: SimTime, _ title: TitleView
  ) -> SimDuration {
    let phase = buffer.phase(at: now)
    guard phase == .playing || phase == .paused else { return target }
    let isTop = Int(quality) == title.ladder.top
    var capacity = isTop && loweredTarget < .max ? min(target, .milliseconds(100) * Int64(loweredTarget)) : target
    let next = title.duration(ofSegment: segment)
    let room = limit.bytes - (limit == .browser ? title.bytes(segment: segment, quality: Int(quality)) : 0)
    let buffered = buffer.playhead(at: now)..<buffer.downloaded
    if let level = statistics.newestMedia(ofBytes: room, in: buffered, of: title),
      level < min(buffer.level(at: now), capacity - next)
    {
      capacity = level + next
      if isDashJs {
        loweredTarget = min(loweredTarget, UInt16(clamping: Int(capacity.seconds * DashJs.shareAfterQuotaError * 10)))
        if isTop { capacity = min(capacity, .milliseconds(100) * Int64(loweredTarget)) }
      }
    }
    return max(title.segmentDuration * 2, capacity)
  }

  @inline(always)
  private mutating func decide(
    at now: SimTime, settings: PlayerSettings, title: TitleView
  ) -> PlannedRequest {
    let (throughputKbps, latencyMs) = (estimate.throughputKbps, estimate.latencyMs)
    let context = decisionContext(
      at: now, believing: throughputKbps, latencyMs: latencyMs, settings: settings, title: title)
    var decision = rule.choose(context)
    if opened == 0, let remembered { decision = Decision(quality: remembered) }
    if decision.quality > Int(ceiling) { decision = Decision(quality: Int(ceiling)) }
    if decision.replacesLower { replaceLower(than: decision.quality, at: now, title) }
    let delay =
      decision.delayMs == 0 ? .zero : SimDuration.nanoseconds(Int64((decision.delayMs * 1e6).rounded()))
    return PlannedRequest(
      quality: decision.quality, sendAt: now + delay + open(decision.quality, settings),
      throughputKbps: throughputKbps, latencyMs: latencyMs)
  }

  /// Goes on from the segment on the screen if its last copy is below `quality`, so that all behind it is fetched again.
  @inline(never)
  private mutating func replaceLower(than quality: Int, at now: SimTime, _ title: TitleView) {
    // A browser stalls just before the end of its buffer, so the segment that ends the stall is not on the screen yet.
    guard !hasJustResumed else { return }
    let playhead = buffer.playhead(at: now)
    // The request may be planned for later; what is watched until then is not booked yet.
    var later = statistics
    later.played(to: playhead, segmentDuration: title.segmentDuration, ladder: title.ladder)
    let segment = title.segment(at: playhead)
    if let shown = later.nextPlayed, later.lateCopy(ofSegment: segment) ?? shown < quality {
      nextSegment = Int32(segment)
    }
  }

  /// Delay from a decision to its request: processing time, and the small files that the first use of a quality needs.
  ///
  /// For the first request both are part of the set-up. The small files take a round trip each, as hits do; whoever has
  /// the cache adds the time of their misses.
  @inline(always)
  private mutating func open(_ quality: Int, _ settings: PlayerSettings) -> SimDuration {
    let bit: UInt32 = 1 << UInt32(truncatingIfNeeded: quality)
    defer { opened |= bit }
    let processing = quality == Int(self.quality) ? settings.requestDelay : settings.switchDelay
    self.quality = Int8(truncatingIfNeeded: quality)
    guard opened & bit == 0 else { return processing }
    guard opened != 0 else { return .zero }
    // A live request may have waited for its segment, which the estimate smooths out.
    let latencyMs = min(Double(roundTripMs), estimate.latencyMs)
    return processing + .seconds(Double(settings.openingRequests) * latencyMs / 1000)
  }

  /// What a rule is told when it chooses the next segment's quality at `now`.
  @inline(__always)  // Else the whole session is copied for it.
  package func decisionContext(at now: SimTime, settings: PlayerSettings, title: TitleView) -> DecisionContext {
    decisionContext(
      at: now, believing: estimate.throughputKbps, latencyMs: estimate.latencyMs, settings: settings, title: title)
  }

  @inline(always)
  private func decisionContext(
    at now: SimTime, believing throughputKbps: Double?, latencyMs: Double, settings: PlayerSettings, title: TitleView
  ) -> DecisionContext {
    let isTrusted = settings.trustsEstimate(bytes: statistics.receivedBytes, transferMs: transferMs)
    return DecisionContext(
      segment: segment, segmentCount: title.segmentCount, levelMs: buffer.level(at: now).milliseconds,
      throughputKbps: (isTrusted ? throughputKbps : nil) ?? settings.initialThroughputKbps, latencyMs: latencyMs,
      ladder: title.ladder, sizes: title.sizes, playbackRate: buffer.playbackSpeed.rate)
  }

  /// The segment that is requested, or will be next.
  @inlinable public var segment: Int { Int(nextSegment) }

  /// The lower quality to ask for instead of a running download, or `nil` to let it run.
  @inline(__always)
  public func considerAbandon(_ transfer: SegmentTransfer, at now: SimTime, title: TitleView) -> Int? {
    considerAbandon(
      transfer, of: title.bytes(segment: transfer.segment, quality: transfer.quality), at: now, ladder: title.ladder)
  }

  /// The same for the player's many progress checks; it changes nothing, but a reading call would copy the player.
  package mutating func checkProgress(of transfer: SegmentTransfer, at now: SimTime, title: TitleView) -> Int? {
    considerAbandon(transfer, at: now, title: title)
  }

  /// The same for a download of `bytes`, with a ladder of pieces as long as that.
  @inline(always)
  func considerAbandon(_ transfer: SegmentTransfer, of bytes: Int64, at now: SimTime, ladder: LadderView) -> Int? {
    rule.considerAbandon(progress(of: transfer, bytes: bytes, at: now, ladder: ladder))
  }

  @inline(always)
  private func progress(of transfer: SegmentTransfer, bytes: Int64, at now: SimTime, ladder: LadderView)
    -> DownloadProgress
  {
    let wait = transfer.firstByteAt - transfer.requestedAt
    return DownloadProgress(
      quality: transfer.quality, sizeBits: Double(bytes) * 8, receivedBits: Double(transfer.receivedBytes) * 8,
      elapsedMs: (now - transfer.requestedAt).milliseconds, firstByteMs: wait.milliseconds,
      levelMs: buffer.level(at: now).milliseconds, latencyMs: estimate.latencyMs, ladder: ladder,
      kbpsAfterWait: estimate.throughputKbps(afterWait: wait))
  }

  /// Whether the player may give up a request before its first byte.
  package var watchesWaits: Bool { rule.watcherOfWaits != nil }

  /// When the player gives up a request for the lowest quality, if it has no response in a period; `nil` if it waits.
  @inline(never)
  package func timeOfAbandoning(quality: Int, sentAt: SimTime, in period: Range<SimTime>, title: TitleView) -> SimTime?
  {
    guard let watcher = rule.watcherOfWaits else { return nil }
    let bytes = title.bytes(segment: segment, quality: quality)
    let checksBefore = max(1, ((period.lowerBound - sentAt) / Self.progressInterval).rounded(.up))
    var check = sentAt + Self.progressInterval * Int64(checksBefore)
    while check < period.upperBound {
      let wait = SegmentTransfer(
        segment: segment, quality: quality, requestedAt: sentAt, firstByteAt: check, receivedBytes: 0)
      if watcher.abandonsWait(progress(of: wait, bytes: bytes, at: check, ladder: title.ladder)) { return check }
      check += Self.progressInterval
    }
    return nil
  }

  /// When a running download is looked at next, `nil` if never: every `progressInterval` from `now` on, but not as long as
  /// `considerAbandon` is sure to let it run.
  ///
  /// It changes nothing, but a reading call would copy the player.
  package mutating func nextLook(at transfer: SegmentTransfer, after now: SimTime, title: TitleView) -> SimTime? {
    if rule.choosesOnProgress {
      if statistics.receivedBytes == 0, transfer.receivedBytes < Shaka.trustedAfterBytes {
        return now + Shaka.progressInterval
      }
      if now <= transfer.firstByteAt, transfer.hasWaitedLong { return now + .milliseconds(1) }
    }
    let sure =
      transfer.receivedBytes == 0
      ? rule.letsBegin(quality: transfer.quality)
      : rule.letsRun(
        quality: transfer.quality,
        sizeBits: Double(title.bytes(segment: transfer.segment, quality: transfer.quality)) * 8,
        receivedBits: Double(transfer.receivedBytes) * 8, title.ladder)
    guard sure < .infinity else { return nil }
    let passed = (now - transfer.firstByteAt).milliseconds
    if sure <= passed { return now + Self.progressInterval }
    return now + Self.progressInterval * (1 + Int64((sure - passed) / Self.progressInterval.milliseconds))
  }

  /// A part of a segment arrived at `now`, so that all of it up to media time `end` is there; more will come.
  @discardableResult
  mutating func partArrived(
    of transfer: SegmentTransfer, through end: SimDuration, at now: SimTime, title: TitleView
  ) -> PlaybackBuffer.Transition {
    settle(at: now, title)
    let growth = end - buffer.downloaded
    guard growth > .zero else { return .none }
    if !hasPart {
      hasPart = true
      statistics.buffered(
        quality: transfer.quality,
        end: title.start(ofSegment: transfer.segment) + title.duration(ofSegment: transfer.segment),
        segmentDuration: title.segmentDuration, ladder: title.ladder)
    }
    return buffer.segmentArrived(duration: growth, at: now)
  }

  /// The whole segment arrived at `now`.
  @discardableResult
  public mutating func completed(
    _ transfer: SegmentTransfer, at now: SimTime, settings: PlayerSettings, title: TitleView
  ) -> PlaybackBuffer.Transition {
    settle(at: now, title)
    return takeSegment(transfer, at: now, settings: settings, title: title)
  }

  /// The per-segment path: `completed`, then `plannedRequest`, in one call.
  ///
  /// Afterwards `statistics` may lag until the next `settle`, because a segment in the quality of the one before only
  /// extends a run.
  @inline(never)
  package mutating func advance(
    _ transfer: SegmentTransfer, at now: SimTime, settings: UnsafePointer<PlayerSettings>, title: TitleView
  ) -> (transition: PlaybackBuffer.Transition, next: PlannedRequest?) {
    let transition = takeSegment(transfer, at: now, settings: settings.pointee, title: title)
    return (transition, planRequest(at: now, settings: settings.pointee, title: title))
  }

  @inline(always)
  private mutating func takeSegment(
    _ transfer: SegmentTransfer, at now: SimTime, settings: PlayerSettings, title: TitleView
  ) -> PlaybackBuffer.Transition {
    let kbpsAfterWait = estimate.throughputKbps(afterWait: transfer.firstByteAt - transfer.requestedAt)
    learn(transfer, at: now, over: settings.throughputOver)
    let end = title.start(ofSegment: transfer.segment) + title.duration(ofSegment: transfer.segment)
    let growth = end - buffer.downloaded
    if growth <= .zero || hasPart || !statistics.canExtend(quality: transfer.quality) { settleRarely(at: now, title) }
    var transition = PlaybackBuffer.Transition.none
    if growth > .zero {
      transition = buffer.segmentArrived(
        duration: growth, at: now, isLast: transfer.segment == title.segmentCount - 1)
    }
    if growth > .zero, !hasPart {
      statistics.buffered(
        quality: transfer.quality, end: end, segmentDuration: title.segmentDuration, ladder: title.ladder)
    } else if growth <= .zero, title.start(ofSegment: transfer.segment) < buffer.playhead(at: now) {
      // The browser finishes the copy that it has begun to show.
      statistics.noteLateCopy(ofSegment: transfer.segment, quality: transfer.quality)
    } else {
      // The segment was there in another quality.
      statistics.replaced(quality: transfer.quality, end: end, segmentDuration: title.segmentDuration)
    }
    hasPart = false
    sinceLastSegment = if case .resumed = transition { Self.resumed } else { 0 }
    nextSegment = Int32(transfer.segment + 1)
    if rule.learnsFromSegments {
      var outcome = outcome(transfer, .completed, isReplacement: growth <= .zero, at: now, title)
      outcome.kbpsAfterWait = kbpsAfterWait
      rule.downloaded(outcome)
    }
    return transition
  }

  /// The request was given up at `now` in favour of `target`.
  ///
  /// The caller requests the same segment at `target`, at the time that this answers.
  @discardableResult
  public mutating func abandoned(
    _ transfer: SegmentTransfer, target: Int, at now: SimTime, settings: PlayerSettings, title: TitleView
  ) -> SimTime {
    settle(at: now, title)
    var outcome = outcome(transfer, .abandoned(target: target), at: now, title)
    outcome.kbpsAfterWait = estimate.throughputKbps(afterWait: transfer.firstByteAt - transfer.requestedAt)
    learn(transfer, at: now, over: settings.throughputOver, insteadKbps: title.ladder.bitrateKbps(target))
    rule.downloaded(outcome)
    return now + open(target, settings)
  }

  /// A request was broken off by something else than the rule: bytes of it that had arrived are of no use.
  package mutating func discarded(bytes: Int64) { statistics.received(bytes: bytes) }

  /// The viewer jumps to a media time: exactly within the buffer, else to the beginning of the segment that holds it, whose
  /// first picture is a keyframe.
  ///
  /// Answers whether a running request has become useless.
  public mutating func seek(to target: SimDuration, at now: SimTime, title: TitleView) -> Bool {
    settle(at: now, title)
    guard !buffer.holds(target, at: now) else {
      buffer.seek(to: target, at: now)
      statistics.skipped(to: target, segmentDuration: title.segmentDuration)
      return false
    }
    let segment = title.segment(at: target)
    let border = title.start(ofSegment: segment)
    buffer.seek(to: border, at: now)
    statistics.sought(to: border)
    hasPart = false
    nextSegment = Int32(segment)
    rule.sought(segment: segment)
    return true
  }

  /// The viewer pauses.
  public mutating func pause(at now: SimTime) { buffer.pause(at: now) }

  /// The viewer plays on.
  public mutating func resume(at now: SimTime) { buffer.resume(at: now) }

  /// The viewer leaves, or the title is over; everything is closed.
  public mutating func leave(at now: SimTime, title: TitleView) {
    settle(at: now, title)
    buffer.leave(at: now)
  }

  /// Books a stall and what was watched up to `now`; the figures of `buffer` and `statistics` are exact afterwards.
  @inline(__always)
  mutating func settle(at now: SimTime, _ title: TitleView) {
    buffer.advance(to: now)
    statistics.played(
      to: buffer.playhead(at: now), at: buffer.speed, segmentDuration: title.segmentDuration, ladder: title.ladder)
  }

  @inline(never)
  private mutating func settleRarely(at now: SimTime, _ title: TitleView) { settle(at: now, title) }

  /// Brings the session up to `now`; answers what the viewer has seen so far.
  public mutating func tally(at now: SimTime, title: TitleView) -> PlaybackTally {
    settle(at: now, title)
    return PlaybackTally(
      at: now, played: buffer.playTime(at: now), stalled: buffer.stallTime(at: now),
      stalls: Int32(buffer.stallCount(at: now)), switches: Int32(statistics.switches),
      playedKbit: statistics.playedKbit, playedScore: statistics.playedScore)
  }

  /// When the picture changes its quality next, if nothing interrupts it; `nil` while that is not known.
  @inlinable @inline(__always)
  package func nextChange(_ title: TitleView) -> SimTime? {
    guard let media = statistics.nextChange(segmentDuration: title.segmentDuration), media > buffer.playheadAtAnchor
    else {
      return nil
    }
    return buffer.time(ofPlayhead: media)
  }

  /// How often a watched download is looked at.
  @inlinable package static var progressInterval: SimDuration { .nanoseconds(500_000_000) }

  /// A shorter wait for a first byte falls between two such checks, and counts as part of the download.
  @inlinable package static var longWait: SimDuration { progressInterval }

  @inline(always)
  private mutating func learn(
    _ transfer: SegmentTransfer, at now: SimTime, over span: ThroughputSpan, insteadKbps: Double? = nil
  ) {
    statistics.received(bytes: transfer.receivedBytes)
    roundTripMs = Float((transfer.firstByteAt - transfer.requestedAt - transfer.serverTime).milliseconds)
    let counted = span == .request ? transfer.serverTime : .zero
    let sampleMs = (now - transfer.firstByteAt - transfer.idleTime + counted).milliseconds
    transferMs += Float(sampleMs)
    guard !transfer.isExcludedFromEstimate else { return }
    estimate.record(
      TransferSample(
        segment: transfer.segment, quality: transfer.quality, bytes: transfer.receivedBytes,
        waitMs: (transfer.firstByteAt - transfer.requestedAt - counted).milliseconds,
        transferMs: sampleMs, insteadKbps: insteadKbps))
  }

  @inline(always)
  private func outcome(
    _ transfer: SegmentTransfer, _ ending: DownloadOutcome.Ending, isReplacement: Bool = false, at now: SimTime,
    _ title: TitleView
  ) -> DownloadOutcome {
    let size = title.bytes(segment: transfer.segment, quality: transfer.quality)
    var outcome = DownloadOutcome(
      segment: transfer.segment, quality: transfer.quality, sizeBits: Double(size) * 8,
      receivedBits: Double(transfer.receivedBytes) * 8, totalMs: (now - transfer.requestedAt).milliseconds,
      firstByteMs: (transfer.firstByteAt - transfer.requestedAt).milliseconds,
      levelMs: buffer.level(at: now).milliseconds, ending: ending, isReplacement: isReplacement, ladder: title.ladder)
    outcome.idleMs = transfer.idleTime.milliseconds
    return outcome
  }
}

/// A running or finished request, as the owner of the network knows it.
@frozen public struct SegmentTransfer: BitwiseCopyable, Sendable {
  /// Index of the segment.
  public var segment: Int
  /// Quality of the request.
  public var quality: Int
  /// When it was sent.
  public var requestedAt: SimTime
  /// When the first byte arrived.
  public var firstByteAt: SimTime
  /// Bytes received so far.
  public var receivedBytes: Int64
  /// Part of the time to the first byte for which the server had the request and sent nothing, as a cache does that has
  /// to fetch.
  public var serverTime: SimDuration
  /// Time after the first byte that does not count as transfer: the server had sent all that had been made of the segment.
  public var idleTime = SimDuration.zero
  /// Whether the estimator must not learn from it, for example because it came from a cache so near that it says nothing
  /// about the way to the next segment.
  public var isExcludedFromEstimate: Bool

  @inlinable package var hasWaitedLong: Bool { firstByteAt - requestedAt >= SegmentPlayer.longWait }

  /// A request; units as in the properties.
  @inlinable public init(
    segment: Int, quality: Int, requestedAt: SimTime, firstByteAt: SimTime, receivedBytes: Int64,
    serverTime: SimDuration = .zero, isExcludedFromEstimate: Bool = false
  ) {
    self.segment = segment
    self.quality = quality
    self.requestedAt = requestedAt
    self.firstByteAt = firstByteAt
    self.receivedBytes = receivedBytes
    self.serverTime = serverTime
    self.isExcludedFromEstimate = isExcludedFromEstimate
  }
}

/// What a viewer has seen of a session up to a moment; two tallies differ by what happened in between.
@frozen public struct PlaybackTally: BitwiseCopyable, Sendable, Equatable {
  /// The moment.
  public var at: SimTime
  /// Time played.
  public var played: SimDuration
  /// Time stalled.
  public var stalled: SimDuration
  /// Stalls that began.
  public var stalls: Int32
  /// Quality changes between consecutive played segments.
  public var switches: Int32
  /// Bitrate of what was played, integrated over its time, in kbit.
  public var playedKbit: Double
  /// Opinion score of what was played, integrated over its time, in seconds.
  package var playedScore: Double

  /// Units as in the properties; nothing seen yet unless told otherwise.
  package init(
    at: SimTime, played: SimDuration = .zero, stalled: SimDuration = .zero, stalls: Int32 = 0, switches: Int32 = 0,
    playedKbit: Double = 0, playedScore: Double = 0
  ) {
    self.at = at
    self.played = played
    self.stalled = stalled
    self.stalls = stalls
    self.switches = switches
    self.playedKbit = playedKbit
    self.playedScore = playedScore
  }
}
