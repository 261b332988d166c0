import CDNModel
import PlatformCore
import Scenarios
import SimEngine

/// What placement loses where it has the whole disk, and so stores nothing on a miss.
package struct PlacementMetrics: MetricGroup {
  package typealias Subject = Double

  /// The share of the hits from which the summary suggests a reactive share.
  private static let notableLoss = 0.2

  package let lostHits = Measure<Double>(
    "placement_lost_hit_share", "largest share of its byte hits that pure placement lost to a premiere or a failure",
    better: .less,
    .line(.placement, "lost {} of its hits to a premiere or failure; add :pinned-share=0.8 to the policy"),
    .quiet(upTo: Self.notableLoss)
  ) { $0 }
}

extension PlatformResults {
  /// Rows of summary.csv.
  var placementRows: [MetricRow] {
    guard !ownSites.isEmpty, case .hotTitlePlacement(pinnedShare: 1)? = try? EdgePolicy(scenario.cdn.edge.cache.policy)
    else { return [] }
    let premieres = scenario.occurrences.filter { $0.event.kind == .premiere }.map { premiere in
      lostHitShare(at: Array(sites), in: windows.filter { ($0.from..<$0.to).overlaps(premiere.span) })
    }
    let failures = incidents.filter { $0.kind?.target == .site && $0.kind?.stopsServers == true }.map {
      lostHitShare(at: $0.affected, in: $0.during + $0.after)
    }
    return Metrics.placement.rows(of: (premieres + failures).max() ?? 0, in: .summary)
  }

  /// How far the byte hit ratio of some sites lies below that of the windows before; 0 within the noise.
  private func lostHitShare(at members: [Int], in period: [ObservedWindow]) -> Double {
    guard let start = period.first?.from else { return 0 }
    let before = Array(windows.filter { $0.seconds > 0 && $0.to <= start }.suffix(Self.referenceWindows))
    let own = FailureEffect.Windows(
      before: sampled(before, members, withProviders: false), during: sampled(period, members, withProviders: false))
    guard let effect = FailureEffect(.byteHits, of: own, control: nil), effect.isSignificant else { return 0 }
    return 1 - effect.observed / effect.expected
  }
}
