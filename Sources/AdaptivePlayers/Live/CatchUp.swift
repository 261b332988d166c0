// How fast players of live streams play to get back to their place.

internal import SimEngine

/// How playback changes its speed when it is not where it wants to be.
enum CatchUp: Sendable, Equatable {
  /// Not at all.
  case none
  /// dash.js: along a logistic curve of the distance to the target, at most `range` faster or slower (`CatchupController`).
  case curve(range: Double)
  /// LoL+ of dash.js: the same, but slower once the buffer is short, and normal near the target.
  case curveWithBuffer(range: Double)
  /// hls.js: in steps of 0.05, only faster, up to `fastest`, and not at all if far behind (`latency-controller`).
  case steps(fastest: Double)
  /// Media3: in proportion to the distance to the target, within narrow limits (`DefaultLivePlaybackSpeedControl`).
  case proportional
  /// Shaka Player: one rate when too far behind, and another when too far ahead (`onTimeUpdate_`).
  case band

  /// What a player knows when it chooses its speed; times in seconds.
  struct Situation: Sendable {
    /// Latency less the target.
    var behind: Double
    /// The target.
    var target: Double
    /// Media in the buffer.
    var level: Double
    /// Playing time of a segment.
    var segment: Double
    /// Whether the buffer counts as empty, which suspends catch-up.
    var recovers: Bool

    /// Units as in the properties.
    init(behind: Double, target: Double, level: Double, segment: Double, recovers: Bool = false) {
      self.behind = behind
      self.target = target
      self.level = level
      self.segment = segment
      self.recovers = recovers
    }
  }

  /// The rate to play at, where 1 is normal.
  ///
  /// The real dash.js keeps a rate until it would change by 0.02, and so swings by some 15 ms around its target for ever. Here
  /// what is nearer to 1 than that is 1.
  func rate(_ situation: Situation, current: Double) -> Double {
    switch self {
    case .none: return 1
    case .curve(let range):
      return situation.recovers ? 1 : Self.settled(Self.curve(situation.behind, range), current, range)
    case .curveWithBuffer(let range):
      let short = situation.level - DashJs.lolPlusBufferSeconds
      if short < 0 { return Self.settled(Self.curve(short, range), current, range) }
      guard abs(situation.behind) > 0.02 * situation.target else { return 1 }
      return Self.settled(Self.curve(situation.behind, range), current, range)
    case .steps(let fastest):
      guard situation.behind > 0.05, situation.level > 1, situation.behind < situation.target + situation.segment else {
        return 1
      }
      let rate = (40 / (1 + DeterministicMath.exp(-0.75 * situation.behind))).rounded() / 20
      return min(fastest, max(1, rate))
    case .proportional:
      guard abs(situation.behind) >= Media3.toleranceSeconds else { return 1 }
      return min(Media3.rates.upperBound, max(Media3.rates.lowerBound, 1 + Media3.ratePerSecond * situation.behind))
    case .band:
      guard abs(situation.behind) > Shaka.toleranceSeconds else { return 1 }
      return situation.behind > 0 ? Shaka.rates.upperBound : Shaka.rates.lowerBound
    }
  }

  private static func curve(_ distance: Double, _ range: Double) -> Double {
    1 - range + 2 * range / (1 + DeterministicMath.exp(-5 * distance))
  }

  private static func settled(_ rate: Double, _ current: Double, _ range: Double) -> Double {
    let least = DashJs.leastRateChange * range / DashJs.catchUpRange
    if abs(rate - 1) < least { return 1 }
    return abs(rate - current) < least ? current : rate
  }
}
