import Findings
import Reporting
import Runs
import Scenarios
import SimEngine

extension ComparisonResults {
  /// The configurations that are worse for viewers, each with the reason.
  ///
  /// Rebuffering is compared with that of the best opinion score. Video quality is compared with the unchanged scenario if
  /// that was run, so that a better codec is not compulsory.
  var harmToViewers: [Int: String] {
    let real = Set(configurations.indices.filter { !isOracle($0) })
    let oracles = real.isEmpty ? [] : Set(configurations.indices).subtracting(real)
    let leaders = [Metrics.playback.opinion, Metrics.playback.pictureQuality].compactMap {
      Ranking($0, of: self, excluding: oracles).subset?.ranked.first?.alternative
    }
    guard let best = leaders.first else { return undoneWork }
    let qualities = values(of: Metrics.playback.pictureQuality)
    let stalls = values(of: Metrics.playback.rebufferRatio)
    // With `--shadow` only the baseline has an opinion score, which does not make it the best.
    let sharpest = own ?? (hasShadows ? leaders[leaders.count - 1] : best)
    var reasons = undoneWork
    for index in configurations.indices where (index != best || hasShadows) && reasons[index] == nil {
      reasons[index] = ViewerHarm.reason(
        quality: (qualities[sharpest], qualities[index]), rebuffering: (stalls[best], stalls[index]),
        toleratedLoss: toleratedQualityLoss)
    }
    // Lost plays lower the traffic, and so would look like a saving.
    let lost = values(of: Metrics.earlyPlays.lost)
    guard
      let punctual = Ranking(Metrics.earlyPlays.lost, of: self, excluding: oracles).subset?.ranked.first?.alternative
    else { return reasons }
    let sessions = Estimate(known: values(of: Metrics.arrivals.sessions)[punctual]).mean
    for index in configurations.indices {
      reasons[index] = ViewerHarm.reason(lostPlays: (lost[punctual], lost[index]), of: sessions) ?? reasons[index]
    }
    return reasons
  }

  /// In points of 100.
  var toleratedQualityLoss: Double {
    configurations[baseline].replications.first?.value(Metrics.unserved.toleratedQualityLoss)
      ?? ViewerSettings().toleratedQualityLoss
  }

  /// The configurations that leave more demand unserved than another one, each with the reason.
  ///
  /// Nobody pays for what is not delivered, so these would otherwise win by their traffic or their cost.
  var unservedViewers: [Int: String] {
    var reasons: [Int: String] = [:]
    for (metric, least, period) in [
      (Metrics.unserved.share, 0.0001, "the month's demand"),
      (Metrics.unserved.shareInOutages, 0.001, "the demand in the outage"),
    ] {
      let shares = values(of: metric)
      let known = shares.indices.filter { !isOracle($0) && shares[$0].contains(where: \.isFinite) }
      guard let best = known.min(by: { Estimate(known: shares[$0]).mean < Estimate(known: shares[$1]).mean }) else {
        continue
      }
      for index in shares.indices where ViewerHarm.isHigher((shares[best], shares[index]), byMoreThan: least) {
        reasons[index] =
          "\(DisplayNumber.percent(Estimate(known: shares[index]).mean, digits: 2)) of \(period) unserved"
      }
    }
    return reasons
  }

  /// The configurations whose full links hold back more of an event than those of an eligible one, each with the reason.
  ///
  /// A cache run has no video quality that would show this, and throttled viewers cost less.
  func throttledViewers(comparedWith eligible: [Int]) -> [Int: String] {
    let shares = values(of: Metrics.unserved.throttledShare)
    let means = shares.map { Estimate(known: $0).mean }
    guard let best = eligible.filter({ means[$0].isFinite }).min(by: { means[$0] < means[$1] }) else { return [:] }
    var reasons: [Int: String] = [:]
    for index in shares.indices
    where ViewerHarm.isHigher((shares[best], shares[index]), byMoreThan: ViewerHarm.toleratedThrottling) {
      reasons[index] = "\(DisplayNumber.percent(means[index], digits: 2)) of an event's traffic throttled"
    }
    return reasons
  }
}

/// When a configuration is worse for viewers than another.
enum ViewerHarm {
  /// The values of the best and of the other configuration, by replication.
  typealias Pair = (best: [Double], other: [Double])

  /// The share of an event's traffic that a design may hold back beyond the best one; it costs about a point of quality.
  static let toleratedThrottling = 0.03

  /// Whether some video qualities are far enough apart to be shown.
  static func differ(_ qualities: [Double]) -> Bool {
    let known = qualities.filter(\.isFinite)
    return (known.max() ?? 0) - (known.min() ?? 0) >= 0.1
  }

  /// Whether a share is higher than the best one by a tenth of that, and by some amount.
  static func isHigher(_ shares: Pair, byMoreThan least: Double) -> Bool {
    certainChange(shares).map { best, change in change > 0.1 * best && change > least } ?? false
  }

  /// `nil` unless video quality is lower by more than the tolerated points, or rebuffering both 10 % and 0.01 points higher.
  static func reason(quality: Pair, rebuffering: Pair, toleratedLoss: Double) -> String? {
    var faults: [String] = []
    if let (_, change) = certainChange(quality), change < -toleratedLoss {
      faults.append("video quality \(DisplayNumber.significant(-change, digits: 2)) points lower")
    }
    if isHigher(rebuffering, byMoreThan: 0.0001), let (_, change) = certainChange(rebuffering) {
      faults.append("rebuffering \(DisplayNumber.significant(100 * change, digits: 2)) points higher")
    }
    return faults.isEmpty ? nil : faults.joined(separator: ", ")
  }

  /// `nil` unless late publication loses more plays, by over 0.1 % of the sessions.
  ///
  /// Late titles are rare and lose many plays at once, so the mean counts even if its interval includes zero.
  static func reason(lostPlays: Pair, of sessions: Double) -> String? {
    let change = Estimate(known: lostPlays.other).mean - Estimate(known: lostPlays.best).mean
    guard change > 0.001 * sessions else { return nil }
    return "\(DisplayNumber.significant(change, digits: 2)) more plays lost to late publication"
  }

  /// The difference between two counts of titles; `nil` unless it is over 5 % of all titles.
  static func gap(in counts: Pair, ofTitles titles: Double) -> Double? {
    guard let (_, change) = certainChange(counts), abs(change) > max(1, 0.05 * titles) else { return nil }
    return abs(change)
  }

  /// The best configuration's mean and the paired difference; `nil` if its 95 % interval includes zero.
  private static func certainChange(_ pair: Pair) -> (best: Double, change: Double)? {
    let known = zip(pair.best, pair.other).filter { $0.isFinite && $1.isFinite }
    guard !known.isEmpty else { return nil }
    let change = Estimate(replications: known.map { $1 - $0 })
    return change.mean.magnitude > change.halfWidth ?? 0
      ? (Estimate(replications: known.map(\.0)).mean, change.mean) : nil
  }
}
