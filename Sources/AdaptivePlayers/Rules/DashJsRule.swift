// How dash.js 5.1 chooses: four rules name a quality each, the lowest is taken.

internal import SimEngine

/// The rules of dash.js 5.1 with its default settings, and when it gives a request up.
///
/// * ThroughputRule: what the safe estimate carries; in its place BolaRule while the buffer is long, which below the
///   highest quality it never gets;
/// * InsufficientBufferRule: what would arrive before the buffer runs dry, with a margin;
/// * SwitchHistoryRule: after a step down, for eight decisions not above the highest quality left in them.
///
/// After a request was given up the quality may only fall for ten seconds. Whenever the quality changes, buffered segments
/// are fetched again from the one on the screen on, if that one is lower. The numbers are those of `DashJs`. State: 48
/// bytes.
///
/// On a live stream the throughput's rule speaks with an empty buffer too, and every look at the schedule while the next
/// segment is not there counts as a decision. BOLA takes over once the buffer reaches the target latency, as it does during
/// catch-up. On a low-latency stream the player neither keeps the InsufficientBufferRule, nor gives requests up, nor fetches
/// anything again.
package struct DashJsRule: AdaptationRule {
  /// The state of the BolaRule, which persists while the ThroughputRule is active.
  private enum BolaPhase: UInt8, BitwiseCopyable {
    /// Never consulted.
    case unused
    /// Follows the throughput; no segment has arrived since the first decision or the last seek.
    case starting
    /// Follows the throughput until the buffer holds a segment.
    case filling
    /// Chooses by buffer level plus placeholder.
    case steady
  }

  /// Qualities before and after the latest decisions, a byte each, the latest lowest.
  private var before: UInt64 = 0
  private var after: UInt64 = 0
  private let safetyFactor: Double
  private var sinceAbandonedMs = Float.infinity
  private var placeholderMs: Float = 0
  /// The buffer target below the highest quality (`bufferTimeDefault`), above which no request is given up.
  private let bufferMs: Float
  /// BOLA begins at this level, and ends below half of it (5.1.1, `AbrController._updateDynamicAbrStrategy`).
  ///
  /// It is that buffer target, or a lower target latency. With one target for all qualities, the buffer never reaches it.
  private let bolaLevelMs: Float
  private let delivery: LiveDelivery?
  private var decisions: UInt8 = 0
  private var exemptSegments = DashJs.exemptSegments
  /// The quality requested last; -1 before the first request.
  private var current: Int8 = -1
  private var usesBola = false
  private var bolaPhase = BolaPhase.unused
  /// Whether the segment that is loading takes the place of one that was given up: that happens once a segment.
  private var isSecondTry = false

  /// A rule for a live stream with a target latency.
  init(
    live: LiveDelivery?, target: SimDuration?, safetyFactor: Double? = nil, buffer: SimDuration = DashJs.bufferTarget
  ) {
    delivery = live
    self.safetyFactor = safetyFactor ?? DashJs.safetyFactor
    bufferMs = Float(buffer.milliseconds)
    bolaLevelMs = Float(min(buffer, target ?? buffer).milliseconds)
  }

  private var isLowLatency: Bool { delivery == .chunks || delivery == .parts }

  /// The next quality by the rules above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    let ladder = context.ladder
    guard current >= 0 else {
      current = Int8(clamping: ladder.highestQuality(atMostKbps: context.throughputKbps))
      return Decision(quality: Int(current))
    }
    noteLevel(context.levelMs)
    let last = min(Int(current), ladder.top)
    let estimateKbps = context.throughputKbps.rounded()
    let isEmpty = context.levelMs <= DashJs.emptyBufferMs
    let mayRise = Double(sinceAbandonedMs) >= DashJs.abandonTimeoutMs
    var choice: Int?
    func cap(_ quality: Int) { choice = min(choice ?? quality, quality) }
    if mayRise, !isEmpty || delivery != nil {
      let safe = ladder.highestQuality(atMostKbps: safetyFactor * estimateKbps)
      cap(usesBola ? chooseByBuffer(context, safe: safe, last: last) : safe)
    }
    if exemptSegments == 0, !isLowLatency {
      let safeKbps = estimateKbps * DashJs.insufficientBufferFactor * context.levelMs / ladder.segmentMs
      cap(isEmpty ? 0 : ladder.highestQuality(atMostKbps: safeKbps))
    }
    if let highest = historyCap { cap(highest) }
    guard let choice else { return Decision(quality: last) }
    let quality = mayRise ? choice : min(choice, last)
    remember(from: last, to: quality)
    current = Int8(clamping: quality)
    // The fast switch (`StreamProcessor._prepareForFastQualitySwitch`).
    return Decision(quality: quality, replacesLower: quality != last && mayRise && !isLowLatency)
  }

  private mutating func remember(from last: Int, to quality: Int) {
    before = before << 8 | UInt64(last)
    after = after << 8 | UInt64(quality)
    decisions = min(decisions + 1, DashJs.historyLength)
  }

  /// The SwitchHistoryRule: nothing until eight decisions hold a step down.
  private var historyCap: Int? {
    guard decisions == DashJs.historyLength, before != after else { return nil }
    var highest: UInt8 = 0
    var hasFallen = false
    var fellFromHighest = false
    for index in 0..<UInt64(DashJs.historyLength) {
      let from = UInt8(truncatingIfNeeded: before >> (8 * index))
      let falls = UInt8(truncatingIfNeeded: after >> (8 * index)) < from
      hasFallen = hasFallen || falls
      if from > highest {
        highest = from
        fellFromHighest = false
      }
      if falls, from == highest { fellFromHighest = true }
    }
    guard hasFallen else { return nil }
    return Int(highest) - (fellFromHighest && highest > 0 ? 1 : 0)
  }

  /// Switches between the ThroughputRule and BOLA by buffer level; an empty buffer clears BOLA's placeholder.
  mutating func noteLevel(_ levelMs: Double) {
    usesBola = levelMs >= Double(usesBola ? bolaLevelMs / 2 : bolaLevelMs)
    if levelMs <= DashJs.emptyBufferMs, bolaPhase == .steady { placeholderMs = 0 }
  }

  private func objective(_ ladder: LadderView) -> BolaObjective {
    BolaObjective(bufferMs: Double(bolaLevelMs), ladder: ladder)
  }

  /// The BolaRule: BOLA with a placeholder buffer that begins at the throughput's choice.
  private mutating func chooseByBuffer(_ context: DecisionContext, safe: Int, last: Int) -> Int {
    let ladder = context.ladder
    guard ladder.top > 0 else { return 0 }
    let objective = objective(ladder)
    guard bolaPhase == .steady else {
      placeholderMs = Float(max(0, objective.lowestLevel(for: safe, ladder) - context.levelMs))
      if bolaPhase == .unused { bolaPhase = .starting }
      if bolaPhase == .filling, context.levelMs >= ladder.segmentMs { bolaPhase = .steady }
      return safe
    }
    // dash.js counts utilities from 0 in the score, but from 1 in the bounds on the placeholder.
    let best = objective.best(levelMs: context.levelMs + Double(placeholderMs), ladder, utilitiesFrom: 0)
    let quality = min(best, max(safe, last))
    limitPlaceholder(to: objective.highestLevel(for: quality, ladder) - context.levelMs)
    return quality
  }

  private mutating func limitPlaceholder(to milliseconds: Double) {
    placeholderMs = min(placeholderMs, Float(max(0, milliseconds)))
  }

  /// Updates the placeholder after a segment (`BolaRule._checkNewSegment`).
  ///
  /// - Parameter levelMs: the buffer level before the segment was appended.
  private mutating func updatePlaceholder(after outcome: DownloadOutcome, levelMs: Double) {
    let ladder = outcome.ladder
    if bolaPhase == .starting { bolaPhase = .filling }
    placeholderMs *= Float(DashJs.placeholderDecay)
    limitPlaceholder(to: objective(ladder).highestLevel(for: outcome.quality, ladder) - levelMs - outcome.totalMs)
    // All chunks of a segment have the same start time, so BOLA mistakes a chunked segment for a replacement.
    if outcome.isReplacement || isLowLatency { placeholderMs += Float(ladder.segmentMs) }
  }

  /// The AbandonRequestsRule: a request whose segment would take too long is given up for the quality that its own rate
  /// carries, if that means fewer bytes than are left.
  func considerAbandon(_ progress: DownloadProgress) -> Int? {
    let ladder = progress.ladder
    let transferMs = progress.elapsedMs - progress.firstByteMs
    guard !isSecondTry, !isLowLatency, progress.quality > 0, progress.levelMs <= Double(bufferMs),
      transferMs > DashJs.abandonGraceMs + Self.rounding,
      progress.receivedBits >= DashJs.abandonMinimumBits
    else { return nil }
    let kbps = (progress.receivedBits / transferMs).rounded()
    guard progress.sizeBits > kbps * DashJs.abandonMultiplier * ladder.segmentMs else { return nil }
    let target = ladder.highestQuality(atMostKbps: kbps)
    let left = progress.sizeBits - progress.receivedBits
    guard target < progress.quality,
      left > progress.sizeBits * ladder.bitrateKbps(target) / ladder.bitrateKbps(progress.quality)
    else { return nil }
    return target
  }

  /// Differences of times that are equal.
  private static let rounding = 1e-6

  /// Whether a request may be given up at all that has begun as the present one.
  func mayAbandon(quality: Int) -> Bool { !isSecondTry && !isLowLatency && quality > 0 }

  /// What has come stays, so that the rate needs a while to fall below that at which `considerAbandon` acts; and what is left
  /// only gets less.
  func letsRun(quality: Int, sizeBits: Double, receivedBits: Double, _ ladder: LadderView) -> Double {
    let least = sizeBits * ladder.bitrateKbps(0) / ladder.bitrateKbps(quality)
    guard mayAbandon(quality: quality), sizeBits - receivedBits > least else { return .infinity }
    let slowKbps = sizeBits / (DashJs.abandonMultiplier * ladder.segmentMs)
    // Rates are rounded.
    return max(DashJs.abandonGraceMs, receivedBits / (slowKbps + 0.5) - Self.rounding)
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) {
    sinceAbandonedMs += Float(outcome.totalMs)
    switch outcome.ending {
    case .completed:
      isSecondTry = false
      if exemptSegments > 0 { exemptSegments -= 1 }
      if outcome.quality != Int(current) {
        // What was really fetched counts, whoever chose it.
        current = Int8(clamping: outcome.quality)
        after = after & ~0xFF | UInt64(outcome.quality)
      }
      let appendedMs = outcome.isReplacement || isLowLatency ? 0 : outcome.ladder.segmentMs
      noteLevel(outcome.levelMs - appendedMs)
      if bolaPhase != .unused { updatePlaceholder(after: outcome, levelMs: outcome.levelMs - appendedMs) }
      noteLevel(outcome.levelMs)
    case .abandoned(let target):
      isSecondTry = true
      decisions = 0
      sinceAbandonedMs = 0
      current = Int8(clamping: target)
      guard bolaPhase != .unused else { return }
      let wantedMs =
        target > 0 ? objective(outcome.ladder).lowestLevel(for: target, outcome.ladder) : BolaObjective.minimumBufferMs
      limitPlaceholder(to: wantedMs - outcome.levelMs)
    case .replacementDropped: isSecondTry = false
    }
  }

  /// Takes in time idled on a full buffer.
  mutating func waited(milliseconds: Double) {
    sinceAbandonedMs += Float(milliseconds)
    if usesBola { placeholderMs += Float(milliseconds) }
  }

  /// Takes in time without a next segment: the player asked its rules again and again, and nothing changed.
  mutating func awaited(milliseconds: Double) {
    waited(milliseconds: milliseconds)
    guard current >= 0, milliseconds > 0 else { return }
    let looks = isLowLatency ? .infinity : milliseconds / DashJs.fullBufferInterval.milliseconds
    for _ in 0..<Int(min(looks, Double(DashJs.historyLength))) { remember(from: Int(current), to: Int(current)) }
  }

  /// Takes in a jump of the viewer.
  mutating func sought(segment: Int) {
    exemptSegments = DashJs.exemptSegments
    isSecondTry = false
    placeholderMs = 0
    if bolaPhase != .unused { bolaPhase = .starting }
  }
}
