// ITU-T P.1203 for sessions by the million: the same formulas as P1203Session, over sums that a player keeps up while it
// plays.

internal import SimEngine

/// The opinion score of a session that may still go on, in constant space.
///
/// P.1203.3 weighs every second by how long before the end it was, which nobody knows before the end. The course of the
/// scores is therefore kept as means of up to 16 equally long stretches; when these are full, two become one. What a
/// session of constant quality comes to is exact, and so are stalls; switches are seen as finely as the stretches are long.
/// Left out are the penalties for quick oscillation, which need more than ten reversals and no constant half minute.
package struct SessionRating: BitwiseCopyable, Sendable {
  private static let mostStretches = 16
  private static let firstStretch: Float = 4
  /// A length counts as reached from this share on.
  ///
  /// Playback often stops exactly at the end of a stretch, where rounding must not decide.
  private static let fullShare: Float = 0.9999
  /// Steps between two opinion scores: the means fit 16 bits.
  private static let steps = 10_000.0

  /// Mean video score of every full stretch.
  private var stretches = InlineArray<16, UInt16>(repeating: 0)
  private var fullStretches: UInt8 = 0
  private var stalls: UInt16 = 0
  /// Length of a stretch, in seconds of media.
  private var stretch = Self.firstStretch
  /// Seconds of the stretch that is not full yet, and their scores, summed.
  private var restSeconds: Float = 0
  private var restScore: Float = 0
  private var stalledSeconds: Float = 0
  /// The same with weights that halve every ten seconds of media, as of the last stall.
  private var recentlyStalledSeconds: Float = 0
  /// Media time of the first stall after the start, and of the last.
  private var firstStall: Float = 0
  private var lastStall: Float = 0

  /// Nothing was seen yet.
  package init() {}

  /// Seconds of media seen.
  var seconds: Double { Double(fullStretches) * Double(stretch) + Double(restSeconds) }

  /// So many seconds were played, whose video scores (O.22) add up to `score`.
  package mutating func played(seconds: Double, score: Double) {
    guard seconds > 0 else { return }
    // What is booked a little early belongs to other seconds: no second is better than 5.
    let mean = Float(min(max(score / seconds, 1), 5))
    var left = Float(seconds)
    while left > 0 {
      let part = min(left, stretch - restSeconds)
      restSeconds += part
      restScore += mean * part
      left -= part
      if restSeconds >= stretch * Self.fullShare { closeStretch() }
    }
  }

  private mutating func closeStretch() {
    stretches[Int(fullStretches)] = UInt16(Double(restScore / restSeconds) * Self.steps + 0.5)
    fullStretches += 1
    (restSeconds, restScore) = (0, 0)
    guard Int(fullStretches) == Self.mostStretches else { return }
    for index in 0..<Self.mostStretches / 2 {
      let first = UInt32(stretches[2 * index])
      let second = UInt32(stretches[2 * index + 1])
      stretches[index] = UInt16((first + second + 1) / 2)
    }
    fullStretches /= 2
    stretch *= 2
  }

  /// Playback stood still for so many seconds, after what was played; `begun` stalls began in them.
  package mutating func stalled(seconds: Double, begun: Int) {
    guard seconds > 0 || begun > 0 else { return }
    let position = Float(self.seconds)
    if stalls == 0 { firstStall = position }
    stalls += UInt16(min(begun, Int(UInt16.max - stalls)))
    let halvings = Double(position - lastStall) / P1203Integration.stallHalfLife
    recentlyStalledSeconds =
      recentlyStalledSeconds * Float(DeterministicMath.exp(-halvings * P1203Integration.ln2)) + Float(seconds)
    stalledSeconds += Float(seconds)
    lastStall = position
  }

  /// The score of the session so far, as `P1203Result.scoreWithoutForest` has it, from 1 to 5.
  ///
  /// - Parameters:
  ///   - startup: the wait for the first picture, in seconds.
  ///   - audio: score of every second of audio (O.21).
  /// - Returns: `nil` if less than a second was seen.
  package func score(startup: Double, audio: Double) -> Double? {
    let duration = seconds
    guard duration >= 1 else { return nil }
    let session = min(max(integrated(duration, audio: audio), 1), 5)
    return 1 + (session - 1) * stallIndication(duration, startup: startup)
  }

  /// The temporal integration (O.35) without oscillation and adaptation.
  private func integrated(_ duration: Double, audio: Double) -> Double {
    let full = Int(fullStretches)
    let count = full + (restSeconds > 0 ? 1 : 0)
    func start(_ piece: Int) -> Double { min(duration, Double(piece) * Double(stretch)) }
    // Audiovisual scores (O.34) of the stretches, later their deviations from the mean.
    var values = InlineArray<16, Double>(repeating: 0)
    for piece in 0..<count {
      let video = piece < full ? Double(stretches[piece]) / Self.steps : Double(restScore / restSeconds)
      values[piece] = P1203Integration.audiovisual(audio: audio, video: video)
    }
    var (weighted, weights, from) = (0.0, 0.0, 0.0)
    for piece in 0..<count where piece == count - 1 || values[piece + 1] != values[piece] {
      let weight =
        P1203Integration.lateWeight(from: from, to: start(piece + 1), of: duration)
        * P1203Integration.badness(values[piece])
      weighted += weight * values[piece]
      weights += weight
      from = start(piece + 1)
    }
    let base = weighted / weights
    for piece in 0..<count {
      let age = duration - (start(piece) + start(piece + 1)) / 2
      values[piece] = values[piece] < base ? (values[piece] - base) * P1203Integration.biasRecency(age) : 0
    }
    // The tenth of the seconds that is worst, seen from the end: three stretches at most.
    var (passed, percentile) = (0.0, 0.0)
    while passed < 0.1 * duration * Double(Self.fullShare) {
      var worst = 0
      for piece in 1..<count where values[piece] < values[worst] { worst = piece }
      passed += start(worst + 1) - start(worst)
      (percentile, values[worst]) = (values[worst], .infinity)
    }
    return base + percentile * P1203Integration.biasWeight
  }

  private func stallIndication(_ duration: Double, startup: Double) -> Double {
    let halvings = Double(Float(duration) - lastStall) / P1203Integration.stallHalfLife
    let recent = Double(recentlyStalledSeconds) * DeterministicMath.exp(-halvings * P1203Integration.ln2)
    let floor = P1203Integration.stallFloor
    var weighted = floor * Double(stalledSeconds) + (1 - floor) * recent
    var (count, gaps) = (Int(stalls), 0.0)
    if startup > 0 {
      // The start is a stall at the beginning.
      weighted += startup * P1203Integration.recency(duration, floor, P1203Integration.stallHalfLife)
      count += 1
      if count > 1 { gaps = Double(lastStall) / Double(count - 1) }
    } else if count > 1 {
      gaps = Double(lastStall - firstStall) / Double(count - 1)
    }
    return P1203Integration.stallIndication(count: count, weightedSeconds: weighted, gaps: gaps, duration: duration)
  }
}
