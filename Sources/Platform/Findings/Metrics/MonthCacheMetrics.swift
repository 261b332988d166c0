import PlatformCore

/// What the caches do in the month of the bill.
package struct MonthCaches: Sendable {
  let byteHitRatio: Double
  let originBytes: Double
}

package struct MonthCacheMetrics: MetricGroup {
  package typealias Subject = MonthCaches

  package let byteHitRatio = Measure<MonthCaches>(
    "month_byte_hit_ratio", "edge byte hit ratio of the month", better: .more
  ) { $0.byteHitRatio }
  package let originBytes = Measure<MonthCaches>(
    "month_origin_bytes", "origin traffic of the month, on the whole platform", unit: "bytes", better: .less
  ) { $0.originBytes }
}

extension PlatformResults {
  /// Rows of summary.csv.
  var monthCacheRows: [MetricRow] {
    let caches = MonthCaches(
      byteHitRatio: month.byteHitRatio,
      originBytes: (month.traffic(.sent, of: [topology.origin]).gigabytes * 1e9 / scale.keptShare).rounded())
    return Metrics.monthCaches.rows(of: caches, in: .summary)
  }
}
