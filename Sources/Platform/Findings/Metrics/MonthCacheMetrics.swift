import PlatformCore
import Scenarios

/// What the caches do in the month of the bill.
package struct MonthCaches: Sendable {
  let byteHitRatio: Double
  let originBytes: Double
  /// `nil` if no cache is prefilled.
  let prefill: [PrefillUse]?
}

package struct MonthCacheMetrics: MetricGroup {
  package typealias Subject = MonthCaches

  package let byteHitRatio = Measure<MonthCaches>(
    "month_byte_hit_ratio", "edge byte hit ratio of the month", better: .more
  ) { $0.byteHitRatio }
  package let originBytes = Measure<MonthCaches>(
    "month_origin_bytes", "origin traffic of the month, on the whole platform", unit: "bytes", better: .less
  ) { $0.originBytes }
  package let prefillShare = Measure<MonthCaches>(
    "prefill_hit_share", "largest share of a tier's upstream traffic that hits on its prefill save on the billed days",
    when: { $0.prefill != nil }
  ) { $0.prefill?.map(\.share).max() ?? 0 }
  package let refusedShare = Measure<MonthCaches>(
    "prefill_refused_share", "largest such share for prefilled objects that the cache itself would not store",
    when: { $0.prefill != nil }
  ) { $0.prefill?.map(\.refusedShare).max() ?? 0 }
  package let prefillDays = Measure<MonthCaches>(
    "prefill_needed_days", "estimate of the warm-up after which the prefill has worn off", unit: "d",
    when: { $0.prefill != nil }
  ) { $0.prefill?.filter { $0.share > PrefillUse.negligibleShare }.map(\.neededDays).max() ?? 0 }
}

extension PlatformResults {
  /// Rows of summary.csv.
  var monthCacheRows: [MetricRow] {
    let isPrefilled = scenario.cdn.tiers.contains { $0.cache.prefill == .popular }
    let caches = MonthCaches(
      byteHitRatio: month.byteHitRatio,
      originBytes: (month.traffic(.sent, of: [topology.origin]).gigabytes * 1e9 / scale.keptShare).rounded(),
      prefill: isPrefilled ? month.prefillUse(in: scenario) : nil)
    return Metrics.monthCaches.rows(of: caches, in: .summary)
  }
}
