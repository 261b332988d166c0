import SimEngine

/// One measure during a failure, against what it would have been without it.
///
/// The expected value is that of the windows before, made worse by as much as the unaffected sites got worse, so that a
/// premiere does not pass for an effect. The noise is the larger of two bounds: the spread of the windows before, and
/// what chance does to so few viewers.
struct FailureEffect {
  private typealias Sample = FailureMeasure.Sample

  let expected: Double
  let observed: Double
  let noise: Double
  let isSignificant: Bool
  /// For a count: half the 95 % interval of its excess that comes from playing only some of the viewers.
  private(set) var samplingHalfWidth: Double?

  /// The windows of some sites.
  struct Windows {
    let before: [FailureMeasure.Window]
    let during: [FailureMeasure.Window]
  }

  /// The level of one test; a failure has up to a dozen.
  private static let confidence = 0.995
  /// The same level, in standard deviations.
  private static let deviations = 3.0

  /// `nil` where the measure has no value before or during the failure.
  init?(_ measure: FailureMeasure, of own: Windows, control: Windows?) {
    func samples(_ windows: [FailureMeasure.Window]) -> [Sample] { windows.map(measure.sample).filter { $0.base > 0 } }
    func total(_ samples: [Sample]) -> Sample {
      samples.reduce(Sample()) { Sample(sum: $0.sum + $1.sum, base: $0.base + $1.base, units: $0.units + $1.units) }
    }
    let (earlier, later) = (samples(own.before), samples(own.during))
    guard !earlier.isEmpty, !later.isEmpty else { return nil }
    let (before, during) = (total(earlier), total(later))
    let sign = measure.better == .less ? 1.0 : -1
    var shift = control.map { total(samples($0.during)).ratio - total(samples($0.before)).ratio } ?? 0
    // Traffic depends on the size of a site, so the change elsewhere says nothing about it.
    if !(sign * shift > 0) || measure.name == FailureMeasure.traffic.name { shift = 0 }
    let expected = max(0, before.ratio + shift)

    // The half-width of the windows' mean, times the root of their number, is t times their standard deviation.
    let count = Double(earlier.count)
    let spread = (Estimate(replications: earlier.map(\.ratio), confidence: Self.confidence).halfWidth ?? 0)
    // Neighbouring windows are correlated, so k of them count as the root of k.
    var drift = earlier.count < 3 ? 0 : spread * (count / Double(later.count).squareRoot() + 1).squareRoot()
    let chance: Double
    switch measure.kind {
    case .overViewers(let deviation):
      chance = Self.deviations * deviation(expected) / (before.units / count).squareRoot()
    case .overSessions(let deviation):
      chance = Self.deviations * deviation(expected) * (1 / before.units + 1 / during.units).squareRoot()
    case .shareOfViewingTime:
      // A failed site is soon empty, and its stalls are those of the viewers who were there at the start.
      chance = 1 / max(during.units / Double(later.count), earlier[earlier.count - 1].units)
    case .count:
      // Poisson counts at the pooled rate, in which each played viewer weighs more than one.
      let pooled = total([before, during])
      let weight: Double = pooled.units > 0 ? pooled.sum / pooled.units : 1
      let exposure: Double = 1 / before.base + 1 / during.base
      chance = Self.deviations * (weight * pooled.ratio * exposure).squareRoot()
      // If one viewer in w is played, each event adds w - 1 to the variance of a weighted count.
      let lengths: Double = during.base / before.base
      let events: Double = during.sum + before.sum * lengths * lengths
      samplingHalfWidth = 1.96 * (max(0, weight - 1) * events).squareRoot()
    case .shareOfWindows:
      drift = 0
      chance = 2 * (expected * max(0, 1 - expected)).squareRoot()
    case .exact:
      return nil
    }
    let least = measure.leastChange(from: expected)
    let scale = measure.isCount ? during.base : 1
    self.expected = expected * scale
    observed = measure.isCount ? during.sum : during.ratio
    noise = max(drift, chance) * scale
    isSignificant = sign * (during.ratio - expected) > max(drift, chance, least)
  }
}
