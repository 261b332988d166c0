import Findings
import Reporting
import SimEngine

extension ComparisonResults {
  /// The configurations that are worse for viewers than the one with the best quality, each with the reason.
  ///
  /// Shadows have no viewer metrics, and are never among them.
  var harmToViewers: [Int: String] {
    let quality = rankedMetrics.first { $0.shown.contains(.ranked(.quality)) }
    guard let best = quality.flatMap({ Ranking($0, of: self).subset?.ranked.first?.alternative }) else { return [:] }
    let (bitrates, stalls) = (values(of: Metrics.playback.meanBitrate), values(of: Metrics.playback.rebufferRatio))
    var reasons: [Int: String] = [:]
    for index in configurations.indices where index != best {
      reasons[index] = ViewerHarm.reason(
        bitrate: (bitrates[best], bitrates[index]), rebuffering: (stalls[best], stalls[index]))
    }
    return reasons
  }

  /// The configurations that exceed a limit of their hardware or links, each with the reason.
  var exceededLimits: [Int: String] {
    var reasons: [Int: String] = [:]
    let metrics = [Metrics.hardware.serverUse, Metrics.hardware.writeUse, Metrics.cacheRuns.overload]
    for index in configurations.indices
    where metrics.contains(where: { Estimate(known: values(of: $0)[index]).mean > 1 }) {
      let figures = RunFigures(configurations[index].replications)
      let link = figures.text(Metrics.cacheRuns.overload).map {
        figures.placed("link at \($0) of its capacity ({where})", Metrics.cacheRuns.overload)
      }
      reasons[index] = (PlatformLimit.exceededRatings(figures) + [link].compactMap(\.self)).joined(separator: ", ")
    }
    return reasons
  }
}

/// When a configuration is worse for viewers than another.
enum ViewerHarm {
  /// The values of the best and of the other configuration, by replication.
  typealias Pair = (best: [Double], other: [Double])

  /// `nil` unless the bit rate is over 1 % lower, or rebuffering both 10 % and 0.01 points higher.
  static func reason(bitrate: Pair, rebuffering: Pair) -> String? {
    var faults: [String] = []
    if let (best, change) = certainChange(bitrate), change < -0.01 * best {
      faults.append("bit rate \(DisplayNumber.significant(-100 * change / best, digits: 2)) % lower")
    }
    if let (best, change) = certainChange(rebuffering), change > 0.1 * best, change > 0.0001 {
      faults.append("rebuffering \(DisplayNumber.significant(100 * change, digits: 2)) points higher")
    }
    return faults.isEmpty ? nil : faults.joined(separator: ", ")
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
