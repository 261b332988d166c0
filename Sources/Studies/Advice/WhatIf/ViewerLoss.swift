import Findings
import Reporting
import Runs

/// The people who give up because of a change, beyond today's share, and why.
struct ViewerLoss {
  let gaveUp: Double
  /// Their share of the played audience.
  let share: Double
  let causes: [Incident.Cause]
  private let returned: Double
  private let lost: Double
  private let mostMissing: Double
  private let played: Outcome

  /// `nil` within the tolerance or the noise.
  init?(_ played: Outcome) {
    let (runs, extent, results) = (played.runs, played.extent, played.runs.assessment.results)
    let growth = played.growth
    func counts(_ metric: Metric, _ entity: String = "all") -> (usual: Double, changed: Double) {
      (growth * (runs.today.mean(metric, entity: entity) ?? 0), runs.changed.mean(metric, entity: entity) ?? 0)
    }
    func excess(_ counts: (usual: Double, changed: Double)) -> Double { max(0, counts.changed - counts.usual) }
    let parts = PeopleMetrics.Cause.allCases.map { counts(Metrics.people.gaveUp, $0.rawValue) }
    // The causes leave out the live viewers who give up on any platform, which a new audience would add.
    let ofCauses: ViewerHarm.Pair = (
      [parts.map(\.usual).reduce(0, +)], [parts.map(\.changed).reduce(0, +)]
    )
    guard let more = results.moreViewers(extent.hasLikeAudiences ? played.giveUpCounts : ofCauses, in: 1) else {
      return nil
    }
    gaveUp = more * extent.shareOfPlatform
    share = more / results.audience(of: 1)
    returned = min(more, excess(counts(Metrics.people.returned))) * extent.shareOfPlatform
    lost = min(gaveUp - returned, excess(counts(Metrics.people.lost)) * extent.shareOfPlatform)
    let simulated = runs.changed.mean(Metrics.monthlyCost.simulatedShare) ?? 1
    mostMissing = excess(counts(Metrics.liveAudience.mostMissing)) / simulated * extent.shareOfPlatform
    let (usual, changed) = (played.incidents.today.ofRun?.causes ?? [], played.incidents.changed.ofRun?.causes ?? [])
    let known = changed.map { cause in
      var added = cause
      added.gaveUp = excess((growth * (usual.first(where: cause.isSame)?.gaveUp ?? 0), cause.gaveUp))
      return added
    }
    // Live viewers who are replaced at once have no cause, so only the counted ones are divided.
    let counted = min(more, ofCauses.other[0] - ofCauses.best[0])
    let rest = Incident.Cause(.other, gaveUp: counted - known.reduce(0) { $0 + $1.gaveUp })
    let found = (known + [rest]).filter { $0.gaveUp > 0 }
    // A link that the change fills needs capacity even if none of its viewers gave up.
    let filled = known.filter { $0.kind == .capacity && $0.gaveUp == 0 && !usual.contains(where: $0.isSame) }
    causes = found.isEmpty ? [Incident.Cause(.other, gaveUp: more)] : found + filled
    self.played = played
  }

  static func count(_ viewers: Double) -> String { DisplayNumber.count(viewers.rounded(.up).rounded(toDigits: 2)) }

  /// `failover 79 %, capacity at elm 21 %`, and what becomes of these people.
  var text: String {
    let fates = [
      returned >= 1 ? "\(Self.count(returned)) return" : nil,
      returned >= 1 && lost >= 1 ? "\(Self.count(lost)) are lost" : nil,
    ]
    let parts = [
      causes.text, fates.compactMap(\.self).joined(separator: ", and "),
      mostMissing >= 1 ? "up to \(Self.count(mostMissing)) of the live audience are missing at once" : "",
    ]
    return parts.filter { !$0.isEmpty }.joined(separator: "; ")
  }

  /// What helps against the largest part.
  func advice(hasPurchase: Bool) -> String? {
    causes.named.first?.advice(played.runs.changed, hasPurchase: hasPurchase, drained: played.checks.names)
  }
}
