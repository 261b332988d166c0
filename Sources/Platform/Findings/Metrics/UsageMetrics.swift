package import PlatformCore
package import Scenarios

/// The figures that an operator knows of a month: 30 days of the whole platform, like the bill.
package struct UsageMetrics: MetricGroup {
  package typealias Subject = Usage

  package let traffic = Measure<Usage>(
    "month_traffic_bytes", "monthly traffic to viewers from sites and vendors", unit: "bytes"
  ) { $0.bytes }
  package let hours = Measure<Usage>("month_viewing_hours", "monthly viewing hours") { $0.hours }
  package let peakTraffic = Measure<Usage>(
    "month_peak_gbps", "highest five-minute traffic to viewers in the month", unit: "Gbit/s"
  ) { $0.peakGbps }
  package let peakViewers = Measure<Usage>(
    "month_peak_viewers", "highest five-minute mean of concurrent viewers in the month"
  ) { $0.peakViewers }
}

/// What the scenario states under `today`, so that stored results can be compared with it.
package struct TodayMetrics: MetricGroup {
  package typealias Subject = TodaySettings

  package let traffic = stated("traffic_bytes", "monthly traffic", unit: "bytes") { $0.trafficBytes }
  package let hours = stated("viewing_hours", "monthly viewing hours") { $0.viewingHours }
  package let peakTraffic = stated("peak_gbps", "peak traffic", unit: "Gbit/s") {
    $0.peakBitsPerSecond.map { $0 / 1e9 }
  }
  package let peakViewers = stated("peak_viewers", "peak viewers") { $0.peakViewers }
  package let byteHitRatio = stated("byte_hit_ratio", "edge byte hit ratio") { $0.byteHitRatio }
  package let bill = stated("bill", "monthly cost", unit: "$") { $0.bill }

  private static func stated(
    _ name: String, _ phrase: String, unit: String = "", _ value: @escaping @Sendable (TodaySettings) -> Double?
  ) -> Measure<TodaySettings> {
    Measure(
      "today_\(name)", "\(phrase) that the scenario states for today", unit: unit, when: { value($0) != nil },
      value: { value($0) ?? .nan })
  }
}

extension PlatformResults {
  /// Rows of summary.csv.
  package var usageRows: [MetricRow] {
    Metrics.usage.rows(of: monthUsage, in: .summary) + monthCacheRows
      + Metrics.today.rows(of: scenario.today ?? TodaySettings(), in: .summary)
  }

  package var monthUsage: Usage { Usage(month.weighted(days: 30), keptShare: scale.keptShare) }

  /// That of the measured period alone.
  package var measuredUsage: Usage { Usage([(accounts, accounts.periods.map { _ in 1 })], keptShare: scale.keptShare) }
}
