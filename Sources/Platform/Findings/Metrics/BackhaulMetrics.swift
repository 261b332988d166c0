/// The backhauls that have a capacity.
package struct BackhaulMetrics: MetricGroup {
  package typealias Subject = SharedLinkSpan

  package let traffic = Measure<SharedLinkSpan>(
    "backhaul_gbps", "misses and fills on a backhaul", unit: "Gbit/s", in: [.eachSummary, .eachSeries]
  ) { Double($0.carriedBytes) * 8e-9 / $0.seconds }
  package let use = Measure<SharedLinkSpan>(
    "backhaul_utilisation", "backhaul utilisation", in: [.eachSummary, .eachSeries]
  ) { $0.use }
  package let peakUse = Measure<SharedLinkSpan>(
    "backhaul_utilisation_peak", "peak backhaul utilisation", in: .eachSummary, .use(of: "the link {where}")
  ) { $0.link.peak }
  package let fullTime = Measure<SharedLinkSpan>(
    "backhaul_full_s", "time with a full backhaul", unit: "s", in: .eachSummary, .full("the link{s} {where}")
  ) { $0.link.fullSeconds }
}
