// BOLA: choose the quality that maximises a Lyapunov drift-plus-penalty objective over the buffer level.

/// BOLA in its basic, U and O variants (Spiteri, Urgaonkar, Sitaraman, "BOLA: Near-Optimal Bitrate Adaptation for Online
/// Videos", INFOCOM 2016; practical variants: Spiteri, Sitaraman, Sparacio, MMSys 2018, section 4).
///
/// The chosen quality maximises `(Vp * (u[q] + gp) - level) / b[q]`, all times in milliseconds. `basic` keeps the control
/// parameter Vp fixed by the buffer capacity; otherwise Vp follows the part of the title already played or still to come
/// (BOLA-FINITE), and slow downloads are abandoned by the same objective over the bits that remain.
/// An increase beyond what the throughput sustains is capped: BOLA-U goes one quality above the sustainable one,
/// BOLA-O stays at it and waits until the buffer asks for more.
/// State: 38 bytes.
package struct BolaRule: AdaptationRule {
  /// What to do when the objective asks for more than the network sustains.
  package enum OscillationCap: UInt8, BitwiseCopyable, Sendable {
    /// One quality above the sustainable one (BOLA-U).
    case oneAbove
    /// At the sustainable quality, waiting for the buffer to drain (BOLA-O).
    case strict
  }

  private let bufferMs: Double
  private let gammaP: Double
  private var controlMs: Double
  private var seekSegment: Int32
  private var lastQuality: Int16
  private let basic: Bool
  private let cap: OscillationCap

  /// A rule for a buffer of `bufferMs` milliseconds.
  ///
  /// - Parameters:
  ///   - bufferMs: buffer capacity in milliseconds, more than one segment.
  ///   - gammaP: weight of a stall against utility; 5 by default.
  ///   - basic: fixed control parameter and no abandonment.
  ///   - cap: what to do about oscillation.
  ///   - ladder: the title's ladder.
  init(
    bufferMs: Double, gammaP: Double = 5, basic: Bool = false, cap: OscillationCap = .oneAbove, ladder: LadderView
  ) {
    self.bufferMs = bufferMs
    self.gammaP = gammaP
    self.basic = basic
    self.cap = cap
    controlMs = (bufferMs - ladder.segmentMs) / (ladder.utility(ladder.top) + gammaP)
    seekSegment = 0
    lastQuality = 0
  }

  /// The next quality by the equations above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    decide(context, best: maximise(context))
  }

  /// The quality with the highest score, before the cap on increases.
  fileprivate mutating func maximise(_ context: DecisionContext) -> Int {
    if !basic { controlMs = control(segment: context.segment, of: context.segmentCount, context.ladder) }
    return best(controlMs: controlMs, levelMs: context.levelMs, context.ladder)
  }

  /// The distance in segments to the nearer end of the session, as far as the control parameter depends on it.
  @inline(always)
  fileprivate func horizon(_ context: DecisionContext) -> Int32 {
    let nearerEnd = min(context.segment - Int(seekSegment), context.segmentCount - context.segment)
    return Double(nearerEnd) * context.ladder.segmentMs >= 2 * bufferMs ? .max : Int32(clamping: nearerEnd)
  }

  @inline(always)
  fileprivate mutating func decide(_ context: DecisionContext, best: Int) -> Decision {
    let ladder = context.ladder
    var (quality, delayMs) = (best, 0.0)
    let last = Int(lastQuality)
    if quality > last {
      let sustainable = ladder.sustainableQuality(
        throughputKbps: context.throughputKbps, latencyMs: context.latencyMs)
      if quality > sustainable {
        if last > sustainable {
          quality = last
        } else if cap == .oneAbove {
          quality = sustainable + 1
        } else {
          quality = sustainable
          if quality < ladder.top {
            delayMs = max(0, context.levelMs - controlMs * (gammaP + ladder.utility(quality)))
          }
        }
      }
    }
    lastQuality = Int16(quality)
    return Decision(quality: quality, delayMs: delayMs)
  }

  /// Vp for a segment: it follows the part of the title that is played or to come, whichever is shorter.
  @inline(__always)
  private func control(segment: Int, of count: Int, _ ladder: LadderView) -> Double {
    let nearerEnd = min(segment - Int(seekSegment), count - segment)
    let dynamicMs = max(Double(nearerEnd) / 2, 3) * ladder.segmentMs
    return (min(bufferMs, dynamicMs) - ladder.segmentMs) / (ladder.utility(ladder.top) + gammaP)
  }

  /// The quality with the highest score.
  private func best(controlMs: Double, levelMs: Double, _ ladder: LadderView) -> Int {
    BolaObjective(gammaP: gammaP, controlMs: controlMs).best(levelMs: levelMs, ladder, utilitiesFrom: 0)
  }

  /// The abandonment test described above.
  func considerAbandon(_ progress: DownloadProgress) -> Int? {
    guard !basic else { return nil }
    let remaining = progress.sizeBits - progress.receivedBits
    guard progress.receivedBits > 0, remaining > 0 else { return nil }
    // A buffer above the level that this quality asks for is in no hurry.
    guard controlMs * (gammaP + progress.ladder.utility(progress.quality)) >= progress.levelMs else { return nil }
    return BolaObjective(gammaP: gammaP, controlMs: controlMs)
      .instead(of: progress, remaining: remaining, levelMs: progress.levelMs, utilitiesFrom: 0)
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) {
    if case .abandoned(let target) = outcome.ending { lastQuality = Int16(target) }
  }

  /// Takes in a jump of the viewer.
  mutating func sought(segment: Int) { seekSegment = Int32(clamping: segment) }
}

/// BOLA with the result of its last maximisation: a player with a full buffer makes the same one again and again.
struct MemoizedBola: AdaptationRule {
  private(set) var rule: BolaRule
  /// The inputs of the last maximisation; the ladder by a fingerprint.
  private var levelMs = Double.nan
  private var horizon: Int32 = 0
  private var ladder: UInt32 = 0
  private var best: Int16 = 0

  init(_ rule: BolaRule) { self.rule = rule }

  @inline(always)
  mutating func choose(_ context: DecisionContext) -> Decision {
    let horizon = rule.horizon(context)
    let address = Int(bitPattern: context.ladder.bitrates) &+ context.ladder.count
    let ladder = UInt32(
      truncatingIfNeeded: address ^ Int(truncatingIfNeeded: context.ladder.segmentMs.bitPattern >> 32))
    if context.levelMs != levelMs || horizon != self.horizon || ladder != self.ladder {
      (levelMs, self.horizon, self.ladder, best) = (context.levelMs, horizon, ladder, Int16(rule.maximise(context)))
    }
    return rule.decide(context, best: Int(best))
  }

  func considerAbandon(_ progress: DownloadProgress) -> Int? { rule.considerAbandon(progress) }
  mutating func downloaded(_ outcome: DownloadOutcome) { rule.downloaded(outcome) }
  mutating func sought(segment: Int) { rule.sought(segment: segment) }
}
