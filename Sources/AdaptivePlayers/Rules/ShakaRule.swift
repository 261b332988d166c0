// How Shaka Player 5.2 chooses: what most of the estimate carries, every eight seconds.

/// The rule of Shaka Player 5.2 with its default settings, and when it cuts a request.
///
/// The buffer plays no part in the choice, which is made as soon as there is an estimate and then once in eight seconds,
/// while a segment loads too. The first choice cuts the running request whenever it differs, because a switch drops the
/// prefetched segment (media/segment_prefetch.js). A later one does so here if its own segment would be there before the
/// buffer is empty, or has fewer bytes than are left. The numbers are those of `Shaka`. State: 16 bytes.
///
/// The real player chooses only when a download makes progress. After a short wait, a choice before the request stands
/// for that. After a long wait, the choice falls with the first byte, when the estimate is lowest, and cuts the request.
///
/// Its rates are the declared peaks: unlike 4.16, it takes BANDWIDTH from a master playlist (hls/hls_parser.js).
package struct ShakaRule: AdaptationRule {
  /// The share of the estimate that is used.
  private let share: Double
  private var sinceChoiceMs = Float.infinity
  /// The quality chosen last; -1 before the first choice.
  private var current: Int8 = -1
  /// Whether what is chosen rests on a measurement.
  private var hasMeasured = false
  /// Whether `choose` has anticipated the choice at the first byte of the present request.
  private var hasAnticipated = false
  private var wasLastWaitLong = false

  init(share: Double?) { self.share = share ?? Shaka.share }

  /// The next quality by the rule above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    if sinceChoiceMs >= Shaka.switchIntervalMs, !wasLastWaitLong {
      current = Int8(clamping: quality(for: context.throughputKbps, in: context.ladder))
      // What comes before the first measurement is no choice.
      if hasMeasured {
        sinceChoiceMs = 0
        hasAnticipated = true
      }
    }
    return Decision(quality: min(Int(current), context.ladder.top))
  }

  /// Shaka chooses among variants, whose rates include the audio.
  private func quality(for kbps: Double, in ladder: LadderView) -> Int {
    ladder.highestQuality(atMostKbps: share * kbps - ladder.audioKbps)
  }

  /// The choice at a first byte that has taken long; `nil` if none is due then.
  private func choice(afterWaitMs waitMs: Double, kbps: Double?, in ladder: LadderView) -> Int? {
    guard let kbps, hasMeasured, hasAnticipated || sinceChoiceMs + Float(waitMs) >= Shaka.switchIntervalMs else {
      return nil
    }
    return quality(for: kbps, in: ladder)
  }

  /// The quality of a new choice while a segment loads, if it cuts the request.
  ///
  /// After the first choice, the estimate is taken to be this request's own rate.
  func considerAbandon(_ progress: DownloadProgress) -> Int? {
    let transferMs = progress.elapsedMs - progress.firstByteMs
    let ladder = progress.ladder
    let atFirstByte = choice(afterWaitMs: progress.firstByteMs, kbps: progress.kbpsAfterWait, in: ladder)
    if let atFirstByte, atFirstByte != progress.quality { return atFirstByte }
    let passedMs = atFirstByte == nil ? Double(sinceChoiceMs) + progress.elapsedMs : transferMs
    guard passedMs >= Double(Shaka.switchIntervalMs), transferMs > 0,
      hasMeasured || progress.receivedBits >= Double(Shaka.trustedAfterBytes) * 8
    else { return nil }
    guard hasMeasured else { return firstChoice(progress) }
    // The request's own rate says little about the estimate while the wait outweighs it.
    guard progress.kbpsAfterWait == nil || transferMs > progress.firstByteMs else { return nil }
    let kbps = progress.receivedBits / transferMs
    let choice = quality(for: kbps, in: ladder)
    let bits =
      progress.sizeBits * (ladder.bitrateKbps(choice) + ladder.audioKbps)
      / (ladder.bitrateKbps(progress.quality) + ladder.audioKbps)
    let isInTime = bits / kbps < progress.levelMs
    let isSmaller = bits < progress.sizeBits - progress.receivedBits
    return choice != progress.quality && (isInTime || isSmaller) ? choice : nil
  }

  /// The quality for the first estimate, if it is not that of the running request.
  ///
  /// The estimator has only this request's progress: the wait, and then the transfer.
  private func firstChoice(_ progress: DownloadProgress) -> Int? {
    let transferMs = progress.elapsedMs - progress.firstByteMs
    var estimate = DualEwma(
      fastHalfLifeSeconds: Shaka.halfLives.fastSeconds, slowHalfLifeSeconds: Shaka.halfLives.slowSeconds)
    if progress.firstByteMs > 0 { estimate.record(kbps: 0, transferMs: progress.firstByteMs, latencyMs: 0) }
    estimate.record(kbps: progress.receivedBits / transferMs, transferMs: transferMs, latencyMs: 0)
    guard let kbps = estimate.throughputKbps, progress.receivedBits < progress.sizeBits else { return nil }
    let choice = quality(for: kbps, in: progress.ladder)
    return choice == progress.quality ? nil : choice
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) {
    let atFirstByte = choice(afterWaitMs: outcome.firstByteMs, kbps: outcome.kbpsAfterWait, in: outcome.ladder)
    sinceChoiceMs += Float(outcome.totalMs)
    hasMeasured = hasMeasured || outcome.receivedBits >= Double(Shaka.trustedAfterBytes) * 8
    hasAnticipated = false
    wasLastWaitLong = outcome.kbpsAfterWait != nil
    if case .abandoned(let target) = outcome.ending {
      current = Int8(clamping: target)
      sinceChoiceMs = 0
    } else if let atFirstByte {
      // It differs from the segment's quality only where downloads are not watched.
      current = Int8(clamping: atFirstByte)
      sinceChoiceMs = Float(outcome.totalMs - outcome.firstByteMs)
    } else {
      current = Int8(clamping: outcome.quality)
    }
  }

  /// Takes in time idled on a full buffer.
  mutating func waited(milliseconds: Double) { sinceChoiceMs += Float(milliseconds) }
}
