// BOLA-E: BOLA with a placeholder buffer, as dash.js ships it.

/// BOLA-E (Spiteri, Sitaraman, Sparacio, "From Theory to Practice: Improving Bitrate Adaptation in the DASH Reference
/// Player", MMSys 2018, section 4).
///
/// A virtual placeholder buffer is added to the real one, so that the objective reacts at start-up, after a jump and when
/// the application rather than the network holds the buffer down. The insufficient buffer rule guards a short real buffer.
/// State: 39 bytes.
package struct BolaERule: AdaptationRule {
  private let objective: BolaObjective
  private var placeholderMs: Double
  private var bufferGuard: InsufficientBufferGuard
  private var lastQuality: Int16
  private var choosesByThroughput: Bool
  private let guardsBuffer: Bool
  private let cap: BolaRule.OscillationCap

  /// A rule for a buffer of `bufferMs` milliseconds.
  ///
  /// - Parameters:
  ///   - bufferMs: buffer capacity in milliseconds.
  ///   - gammaP: weight of a stall against utility, only used without the insufficient buffer rule; 5 by default.
  ///   - insufficientBufferRule: whether a short buffer lowers the choice; with it the parameters follow from a low mark of
  ///     10 s and a high mark of at least 10 s + 2 s per quality.
  ///   - insufficientBufferFactor: fixed factor of that rule; `nil` for the decaying one.
  ///   - cap: what to do about oscillation.
  ///   - ladder: the title's ladder.
  init(
    bufferMs: Double, gammaP: Double = 5, insufficientBufferRule: Bool = true, insufficientBufferFactor: Double? = nil,
    cap: BolaRule.OscillationCap = .oneAbove, ladder: LadderView
  ) {
    if insufficientBufferRule {
      objective = BolaObjective(bufferMs: bufferMs, ladder: ladder)
    } else {
      let gammaP = gammaP - 1
      objective = BolaObjective(
        gammaP: gammaP, controlMs: (bufferMs - ladder.segmentMs) / (ladder.utilityFromOne(ladder.top) + gammaP))
    }
    placeholderMs = 0
    bufferGuard = InsufficientBufferGuard(fixedFactor: insufficientBufferFactor)
    lastQuality = 0
    choosesByThroughput = true
    guardsBuffer = insufficientBufferRule
    self.cap = cap
  }

  /// The next quality by the equations above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    let ladder = context.ladder
    let sustainable = ladder.sustainableQuality(throughputKbps: context.throughputKbps, latencyMs: context.latencyMs)
    if choosesByThroughput {
      choosesByThroughput = false
      bufferGuard.restart()
      placeholderMs = max(0, objective.lowestLevel(for: sustainable, ladder) - context.levelMs)
      return Decision(quality: sustainable)
    }
    let virtualMs = context.levelMs + placeholderMs
    var quality = objective.best(levelMs: virtualMs, ladder)
    let last = Int(lastQuality)
    if quality > last, quality > sustainable {
      quality = max(last, sustainable) + (cap == .oneAbove ? 1 : 0)
    }
    var delayMs = virtualMs - objective.highestLevel(for: quality, ladder)
    if delayMs > 0 {
      if delayMs <= placeholderMs {
        placeholderMs -= delayMs
        delayMs = 0
      } else {
        delayMs -= placeholderMs
        placeholderMs = 0
      }
    } else {
      delayMs = 0
    }
    if quality == ladder.top { delayMs = 0 }
    if guardsBuffer, let lower = bufferGuard.cap(quality, context) {
      quality = lower
      delayMs = 0
      placeholderMs = min(max(0, objective.lowestLevel(for: quality, ladder) - context.levelMs), placeholderMs)
    }
    return Decision(quality: quality, delayMs: delayMs)
  }

  /// The abandonment test described above.
  func considerAbandon(_ progress: DownloadProgress) -> Int? {
    var remaining = progress.sizeBits - progress.receivedBits
    guard progress.receivedBits > 0, remaining > 0 else { return nil }
    let levelMs = max(0, progress.levelMs + placeholderMs - progress.firstByteMs)
    let throughputKbps = progress.receivedBits / (progress.elapsedMs - progress.firstByteMs)
    // A new request costs another time to first byte, during which the running one would go on.
    remaining -= progress.firstByteMs * throughputKbps
    guard remaining > 0 else { return nil }
    return objective.instead(of: progress, remaining: remaining, levelMs: levelMs)
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) {
    lastQuality = Int16(outcome.quality)
    let ladder = outcome.ladder
    switch outcome.ending {
    case .completed where outcome.isReplacement:
      // The bits went into media that was already buffered.
      placeholderMs += ladder.segmentMs
    case .completed:
      let levelAtRequestMs = outcome.levelMs + outcome.totalMs
      placeholderMs = min(
        placeholderMs, max(0, objective.highestLevel(for: outcome.quality, ladder) - levelAtRequestMs))
      if outcome.levelMs > 0 {
        placeholderMs = max(placeholderMs, objective.lowestLevel(for: outcome.quality, ladder) - levelAtRequestMs)
      }
    case .abandoned(let target) where !outcome.isReplacement:
      let wantedMs = target > 0 ? objective.lowestLevel(for: target, ladder) : BolaObjective.minimumBufferMs
      placeholderMs = min(placeholderMs, max(0, wantedMs - outcome.levelMs))
    case .abandoned, .replacementDropped:
      break
    }
  }

  /// Takes in time idled on a full buffer.
  mutating func waited(milliseconds: Double) { placeholderMs += milliseconds }

  /// Takes in a jump of the viewer.
  mutating func sought(segment: Int) { choosesByThroughput = true }
}
