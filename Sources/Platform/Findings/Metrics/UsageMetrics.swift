package import PlatformCore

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

extension PlatformResults {
  package var monthUsage: Usage { Usage(month.weighted(days: 30), keptShare: scale.keptShare) }

  /// That of the measured period alone.
  package var measuredUsage: Usage { Usage([(accounts, accounts.periods.map { _ in 1 })], keptShare: scale.keptShare) }
}
