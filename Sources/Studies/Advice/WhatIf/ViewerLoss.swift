import Findings
import Reporting
import Runs

/// The people who give up because of a change, beyond today's share, and why.
struct ViewerLoss {
  typealias Cause = PeopleMetrics.Cause

  let gaveUp: Double
  /// The largest first; they add up to 1.
  let causes: [(cause: Cause, share: Double)]
  private let returned: Double
  private let mostMissing: Double
  private let played: PlayedDifference

  /// A smaller part is not named.
  private static let leastShare = 0.05

  /// `nil` within the tolerance or the noise.
  init?(_ played: PlayedDifference) {
    let (runs, extent, results) = (played.runs, played.extent, played.runs.assessment.results)
    let growth = extent.hasLikeAudiences ? results.audience(of: 1) / results.audience(of: 0) : extent.growthOnDemand
    func counts(_ metric: Metric, _ entity: String = "all") -> (usual: Double, changed: Double) {
      (growth * (runs.today.mean(metric, entity: entity) ?? 0), runs.changed.mean(metric, entity: entity) ?? 0)
    }
    func excess(_ counts: (usual: Double, changed: Double)) -> Double { max(0, counts.changed - counts.usual) }
    let parts = Cause.allCases.map { (cause: $0, counts: counts(Metrics.people.gaveUp, $0.rawValue)) }
    // The causes leave out the live viewers who give up on any platform, which a new audience would add.
    let ofCauses: ViewerHarm.Pair = (
      [parts.map(\.counts.usual).reduce(0, +)], [parts.map(\.counts.changed).reduce(0, +)]
    )
    let all = results.values(of: Metrics.people.gaveUp)
    guard
      let more = results.moreViewers(extent.hasLikeAudiences ? (all[0].map { $0 * growth }, all[1]) : ofCauses, in: 1)
    else { return nil }
    gaveUp = more * extent.shareOfPlatform
    returned = min(more, excess(counts(Metrics.people.returned))) * extent.shareOfPlatform
    let simulated = runs.changed.mean(Metrics.monthlyCost.simulatedShare) ?? 1
    mostMissing = excess(counts(Metrics.liveAudience.mostMissing)) / simulated * extent.shareOfPlatform
    let total = parts.map { excess($0.counts) }.reduce(0, +)
    causes = total > 0 ? parts.map { ($0.cause, excess($0.counts) / total) }.sorted { $0.1 > $1.1 } : [(.delivery, 1)]
    self.played = played
  }

  static func count(_ viewers: Double) -> String { DisplayNumber.count(viewers.rounded(.up).rounded(toDigits: 2)) }

  /// `failover 79 %, capacity 21 %`, and what becomes of these people.
  ///
  /// - Parameter isFull: whether any link or server was full.
  func text(isFull: Bool) -> String {
    let named = causes.filter { $0.share >= Self.leastShare }
    let parts = named.map {
      words(for: $0.cause, isFull: isFull) + (named.count > 1 ? " \(DisplayNumber.percent($0.share, digits: 2))" : "")
    }
    let outcomes = [
      returned >= 1 ? "\(Self.count(returned)) return, and \(Self.count(gaveUp - returned)) are lost" : nil,
      mostMissing >= 1 ? "up to \(Self.count(mostMissing)) of the live audience are missing at once" : nil,
    ]
    return ([parts.joined(separator: ", ")] + outcomes.compactMap(\.self)).joined(separator: "; ")
  }

  private func words(for cause: Cause, isFull: Bool) -> String {
    switch cause {
    case .failover: played.extent.failsOver ? "failover" : "the outage"
    case .delivery: isFull ? "capacity" : "slow or failed downloads"
    case .backEnd: "back end"
    }
  }

  /// What helps against the largest part.
  ///
  /// - Parameter isStranded: whether viewers have no other place even after the failover.
  func advice(isStranded: Bool, isFull: Bool, hasPurchase: Bool) -> String {
    switch causes[0].cause {
    case .failover where !played.extent.failsOver:
      "nothing takes over from what fails, so shorten the outage"
    case .failover where isStranded:
      "give the viewers another place to go to (cdn.steering or cdn.overflow)"
    case .failover:
      "shorten the failover (cdn.steering.ttl and detection); capacity does not help there"
    case .delivery where !isFull:
      "no link is full, so look at the origin's delays and errors, and at the player's settings"
    case .delivery:
      hasPurchase
        ? "add the capacity below, or lower the bit rates" : "add capacity ('simrun headroom' gives the sizes)"
    case .backEnd:
      "raise the limits of the back end (services)"
        + (PlatformLimit.worstStartupPart(in: played.runs.changed).map { ", since most wait for \($0.words)" } ?? "")
    }
  }
}
