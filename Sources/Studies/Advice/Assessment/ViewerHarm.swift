import Findings
import Reporting
import Runs
import SimEngine

/// Tests whether a configuration does more harm than another, beyond the tolerance and the noise.
enum ViewerHarm {
  /// The values of the best and of the other configuration, by replication.
  typealias Pair = (best: [Double], other: [Double])

  /// In points of 100.
  static let shownQualityChange = 0.1
  private static let poissonDeviations = 3.0

  /// Whether some video qualities are far enough apart to be shown.
  static func differ(_ qualities: [Double]) -> Bool {
    let known = qualities.filter(\.isFinite)
    return (known.max() ?? 0) - (known.min() ?? 0) >= shownQualityChange
  }

  static func isHigher(_ shares: Pair, beyond tolerance: Tolerance) -> Bool {
    certainChange(shares).map { best, change in change > tolerance.amount(at: best) } ?? false
  }

  /// `nil` unless video quality is lower by more than the tolerated points.
  static func reason(quality: Pair, toleratedLoss: Double) -> String? {
    guard let (_, change) = certainChange(quality), change < -toleratedLoss else { return nil }
    return "video quality \(DisplayNumber.significant(-change, digits: 2)) points lower"
  }

  static func reason(rebuffering: Pair) -> String? {
    guard isHigher(rebuffering, beyond: .rebuffering), let (_, change) = certainChange(rebuffering) else { return nil }
    return "rebuffering \(DisplayNumber.significant(100 * change, digits: 2)) points higher"
  }

  /// Against a configuration that loses nothing, any loss counts; otherwise only a significantly higher one.
  static func losesMoreData(_ counts: Pair) -> Bool {
    guard counts.best.contains(where: { $0 > 0 }) else { return counts.other.contains { $0 > 0 } }
    return certainChange(counts)?.change ?? 0 > 0
  }

  /// The additional lost viewers; `nil` unless they exceed some number, and the difference is significant.
  ///
  /// One or two runs have no useful interval. A loss that is higher in every run therefore also counts if it exceeds three
  /// standard deviations of Poisson counts.
  /// - Parameter weight: what one played viewer adds to a mean.
  static func moreLostViewers(_ counts: Pair, weight: Double, beyond least: Double) -> Double? {
    let fewer = Estimate(known: counts.best).mean
    let more = Estimate(known: counts.other).mean
    guard more - fewer > least else { return nil }
    let exceedsInterval = counts.best.count > 1 && certainChange(counts) != nil
    let exceedsNoise = more - fewer > poissonDeviations * (weight * (more + fewer)).squareRoot()
    return exceedsInterval || exceedsNoise && zip(counts.best, counts.other).allSatisfy(<) ? more - fewer : nil
  }

  /// The share of the viewing hours that is lost; `nil` within the tolerance or the noise.
  ///
  /// Designs with other sites draw other viewers. A sum of sessions whose lengths vary as much as their mean has a relative
  /// variance of 2 / sessions, and the difference of two sums twice that.
  static func lostShare(ofHours hours: Pair, sessions: Double) -> Double? {
    guard let (usual, change) = certainChange(hours), -change > Tolerance.viewingHours.amount(at: usual) else {
      return nil
    }
    return -change / usual > poissonDeviations * (4 / max(1, sessions)).squareRoot() ? -change / usual : nil
  }

  /// `nil` unless late publication loses more plays.
  ///
  /// Late titles are rare and lose many plays at once, so the mean counts even if its interval includes zero.
  static func reason(lostPlays: Pair, of sessions: Double) -> String? {
    let change = Estimate(known: lostPlays.other).mean - Estimate(known: lostPlays.best).mean
    guard change > Tolerance.lostSessions.amount(at: sessions) else { return nil }
    return "\(DisplayNumber.significant(change, digits: 2)) more plays lost to late publication"
  }

  /// The rise in a count of titles; `nil` within the tolerance.
  static func gap(in counts: Pair, ofTitles titles: Double) -> Double? {
    guard let (_, change) = certainChange(counts), change > Tolerance.lateTitles.amount(at: titles) else { return nil }
    return change
  }

  /// The best configuration's mean and the paired difference; `nil` if its 95 % interval includes zero.
  private static func certainChange(_ pair: Pair) -> (best: Double, change: Double)? {
    let known = zip(pair.best, pair.other).filter { $0.isFinite && $1.isFinite }
    guard !known.isEmpty else { return nil }
    let change = Estimate(replications: known.map { $1 - $0 })
    return isCertain(change) ? (Estimate(replications: known.map(\.0)).mean, change.mean) : nil
  }

  /// Whether the 95 % interval of a paired difference excludes zero; one without an interval counts as it is.
  static func isCertain(_ change: Estimate) -> Bool { change.mean.magnitude > change.halfWidth ?? 0 }
}
