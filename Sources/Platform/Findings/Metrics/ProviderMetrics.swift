import CDNModel
import PlatformCore

/// What another provider carried in a stretch of time.
package struct ProviderSpan: Sendable {
  /// What was counted, of one provider or of all together.
  let totals: SiteCounters
  let seconds: Double
  /// Mean rates of five minutes each, in Mbit/s.
  var samples: [Double] = []
  /// The most viewers at once; `nil` for one of several contracts.
  var viewers: Double?
  /// What a provider with a capacity could carry, and its peak; of all together, that of the fullest.
  var possibleBytes: Double?
  var link = ResourceUse()
  /// What providers fetched past a shield although `for_providers` is not given.
  var bypassedBytes: Double?

  init(_ totals: SiteCounters, seconds: Double) {
    self.totals = totals
    self.seconds = seconds
  }
}

/// Networks of others that carry viewers.
package struct ProviderMetrics: MetricGroup {
  package typealias Subject = ProviderSpan

  package let sessions = Measure<ProviderSpan>(
    "provider_sessions", "sessions sent to vendors: third-party CDNs, and the origin where it serves viewers",
    in: [.summary, .eachSummary],
    .line(.overflow, "{} sessions")
  ) { Double($0.totals.steeredHere - $0.totals.returnedHere) }
  package let concurrencyPeak = Measure<ProviderSpan>(
    "provider_concurrency_peak", "peak concurrent viewers at vendors", in: [.summary, .eachSummary],
    when: { $0.viewers != nil }
  ) { $0.viewers ?? .nan }
  package let traffic = Measure<ProviderSpan>(
    "provider_gbps", "vendor egress rate", unit: "Gbit/s", in: [.summary, .series, .eachSummary, .eachSeries],
    .chart(.edgeTraffic, as: "vendors")
  ) { Double($0.totals.carriedBytes) * 8e-9 / $0.seconds }
  package let peakTraffic = Measure<ProviderSpan>(
    "provider_peak_gbps", "peak vendor egress rate", unit: "Gbit/s", in: [.summary, .eachSummary],
    .line(.overflow, "peak {}")
  ) { ($0.samples.max() ?? 0) / 1_000 }
  package let use = Measure<ProviderSpan>(
    "provider_utilisation", "utilisation of a vendor's capacity", in: [.eachSummary, .eachSeries],
    .chart(.providerUtilisation), when: { $0.possibleBytes != nil }
  ) { Double($0.totals.carriedBytes) / ($0.possibleBytes ?? .nan) }
  package let peakUse = Measure<ProviderSpan>(
    "provider_utilisation_peak", "peak utilisation of the busiest vendor", better: .less,
    in: [.summary, .eachSummary], .use(of: "the capacity at {where}"), when: { $0.possibleBytes != nil }
  ) { $0.link.peak }
  package let fullTime = Measure<ProviderSpan>(
    "provider_full_s", "time with a full vendor", unit: "s", better: .less, in: [.summary, .eachSummary],
    .full("the link{s} of {where}"), when: { $0.possibleBytes != nil }
  ) { $0.link.fullSeconds }
  package let bypassedBytes = Measure<ProviderSpan>(
    "provider_past_shield_bytes", "traffic that vendors fetched past the shield by default", unit: "bytes",
    .line(
      .warning,
      "vendors fetched {} from the origin past the shield (cdn.shield.for_providers=true sends that through it, and "
        + "false keeps it so)"), .quietAtZero, when: { $0.bypassedBytes != nil }
  ) { $0.bypassedBytes ?? 0 }
  package let bytes = Measure<ProviderSpan>(
    "provider_bytes", "vendor traffic", unit: "bytes", better: .less, in: [.summary, .eachSummary],
    .comparison
  ) { Double($0.totals.carriedBytes) }
  package let hitRatio = Measure<ProviderSpan>(
    "provider_byte_hit_ratio", "vendor byte hit ratio", in: [.summary, .eachSummary]
  ) { Double($0.totals.cache.hitBytes) / Double($0.totals.cache.requestedBytes) }
}

/// What providers are paid in a month.
package struct ProviderBillMetrics: MetricGroup {
  package typealias Subject = [BillLine]

  package let billedRate = Measure<[BillLine]>(
    "provider_billed_mbps", "rate billed by vendors", unit: "Mbit/s", in: [.summary, .eachSummary]
  ) { $0.reduce(0) { $0 + ($1.name.key.hasSuffix(".per_mbps") ? $1.quantity : 0) } }
  package let monthlyBill = Measure<[BillLine]>(
    "provider_month", "monthly bill of vendors", unit: "$", in: [.summary, .eachSummary],
    .line(.overflow, "{} per month")
  ) { $0.month }
  package let unusedCommitment = Measure<[BillLine]>(
    "provider_unused_commitment_month", "part of the vendors' monthly bill that pays for unused commitments", unit: "$",
    in: [.summary, .eachSummary]
  ) { $0.reduce(0) { $0 + $1.price * $1.unusedQuantity } }
}

/// What the delivery cost at one provider, the platform's own sites among them.
package struct ProviderCostMetrics: MetricGroup {
  package typealias Subject = Double

  package let cost = Measure<Double>(
    "cost_by_provider", "delivery cost by vendor", unit: "$", in: .eachSummary, .chart(.providerCost)
  ) { $0 }
}
