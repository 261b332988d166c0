/// What a backhaul carried, or a link that several sites share.
package struct SharedLinkSpan: Sendable {
  let carriedBytes: Int64
  let seconds: Double
  /// What it could have carried, in bit/s.
  let capacity: Double
  /// Its use in every window.
  var link = ResourceUse()

  var use: Double { Double(carriedBytes) * 8 / seconds / capacity }
}

/// Links that several edge sites share.
package struct SharedLinkMetrics: MetricGroup {
  package typealias Subject = SharedLinkSpan

  package let traffic = Measure<SharedLinkSpan>(
    "shared_gbps", "traffic on shared links", unit: "Gbit/s", in: [.eachSummary, .eachSeries]
  ) { Double($0.carriedBytes) * 8e-9 / $0.seconds }
  package let use = Measure<SharedLinkSpan>(
    "shared_utilisation", "shared link utilisation", in: [.eachSummary, .eachSeries],
    .chart(.sharedUtilisation)
  ) { $0.use }
  package let peakUse = Measure<SharedLinkSpan>(
    "shared_utilisation_peak", "peak shared link utilisation", in: .eachSummary,
    .use(of: "the shared link {where}")
  ) { $0.link.peak }
  package let fullTime = Measure<SharedLinkSpan>(
    "shared_full_s", "time with a full shared link", unit: "s", in: .eachSummary,
    .full("the shared link{s} {where}")
  ) { $0.link.fullSeconds }
}
