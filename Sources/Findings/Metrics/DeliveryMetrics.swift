import PlatformCore
import SimEngine

/// What the caches of the edge answered, and what they had to fetch.
package struct EdgeMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let requests = Measure<SiteSpan>("requests", "requests to the edge") { Double($0.totals.requests) }
  package let hitRatio = Measure<SiteSpan>(
    "hit_ratio", "the edge hit ratio", better: .more, in: [.summary, .series, .eachSummary], .comparison,
    .line(.edgeHits, "{} of requests"), .chart(.hitRatio, as: "edge, requests")
  ) { Double($0.totals.hits) / Double($0.totals.hits + $0.totals.misses) }
  package let byteHitRatio = Measure<SiteSpan>(
    "byte_hit_ratio", "the edge byte hit ratio", better: .more, in: [.summary, .series, .eachSummary, .eachSeries],
    .comparison,
    .comparedOverTime, .precision, .line(.edgeHits, "{} of bytes"), .tile("of bytes from the edge"),
    .chart(.hitRatio, as: "edge, bytes")
  ) { Double($0.totals.hitBytes) / Double($0.totals.requestedBytes) }
  package let coalesced = Measure<SiteSpan>("coalesced", "requests that joined a fetch under way") {
    Double($0.totals.coalesced)
  }
  package let firstByteMedian = Measure<SiteSpan>(
    "first_byte_p50_s", "the median time to the first byte of a segment", unit: "s", better: .less
  ) { $0.firstByteTimes.quantile(0.5) }
  package let firstByteLate = Measure<SiteSpan>(
    "first_byte_p95_s", "the time to the first byte of the slowest twentieth", unit: "s", better: .less
  ) { $0.firstByteTimes.quantile(0.95) }
  package let firstByteLatest = Measure<SiteSpan>(
    "first_byte_p99_s", "the time to the first byte of the slowest hundredth", unit: "s", better: .less
  ) { $0.firstByteTimes.quantile(0.99) }
  package let serverImbalance = Measure<SiteSpan>(
    "server_imbalance", "the load of the busiest server over the mean of its site", better: .less,
    when: { $0.serverImbalance > 1 }
  ) { $0.serverImbalance }
  package let memoryHitRatio = Measure<SiteSpan>(
    "memory_hit_ratio", "the share of the requests served from memory", better: .more,
    when: { $0.totals.memoryHits > 0 }
  ) { Double($0.totals.memoryHits) / Double($0.totals.requests) }
  package let fillBytes = Measure<SiteSpan>(
    "fill_bytes", "bytes placed ahead of demand", unit: "bytes", when: { $0.totals.fillBytes > 0 }
  ) { Double($0.totals.fillBytes) }
  package let missedFillBytes = Measure<SiteSpan>(
    "fill_missed_bytes", "bytes that were to be placed and had no time", unit: "bytes", better: .less,
    when: { $0.totals.fillBytes > 0 }
  ) { Double($0.totals.fillMissedBytes) }
  package let forecastRate = Measure<SiteSpan>(
    "forecasts_per_s", "the rate of titles foretold for placement", unit: "1/s", when: { $0.totals.forecastNs > 0 }
  ) { Double($0.totals.forecasts) / $0.seconds }
  package let forecastLoad = Measure<SiteSpan>(
    "forecast_load", "the share of a core that forecasts take", better: .less, in: [.summary, .eachSummary],
    .line(.forecasts, "{} of a core at {where}"), .use(of: "the core that foretells for {where}"),
    when: { $0.totals.forecastNs > 0 }
  ) { $0.core.peak }
  package let forecastFullTime = Measure<SiteSpan>(
    "forecast_full_s", "the time with a core full of forecasts", unit: "s", better: .less,
    in: [.summary, .eachSummary], .full("the core{s} that foretell for {where}"), when: { $0.totals.forecastNs > 0 }
  ) { $0.core.fullSeconds }
  package let prefetchedBytes = Measure<SiteSpan>(
    "prefetched_bytes", "bytes fetched before they were asked for", unit: "bytes",
    when: { $0.totals.prefetchedBytes > 0 }
  ) { Double($0.totals.prefetchedBytes) }
  package let prefetchUsedBytes = Measure<SiteSpan>(
    "prefetch_used_bytes", "prefetched bytes that were asked for in time", unit: "bytes", better: .more,
    when: { $0.totals.prefetchedBytes > 0 }
  ) { Double($0.totals.prefetchUsedBytes) }
  package let prefetchWastedBytes = Measure<SiteSpan>(
    "prefetch_wasted_bytes", "prefetched bytes that were dropped unused", unit: "bytes", better: .less,
    when: { $0.totals.prefetchedBytes > 0 }
  ) { Double($0.totals.prefetchWastedBytes) }
  package let confirmations = Measure<SiteSpan>(
    "confirmations", "questions whether a stored segment has changed", when: { $0.totals.confirmations > 0 }
  ) { Double($0.totals.confirmations) }
  package let brokenDownloads = Measure<SiteSpan>(
    "broken_downloads", "downloads that broke off with their server", better: .less,
    when: { $0.totals.brokenDownloads > 0 }
  ) { Double($0.totals.brokenDownloads) }
  package let edgeBytes = Measure<SiteSpan>("edge_bytes", "edge traffic", unit: "bytes") {
    Double($0.totals.carriedBytes)
  }
  package let fetchedTraffic = Measure<SiteSpan>(
    "fetched_gbps", "the rate at which the edge fetches", unit: "Gbit/s", better: .less,
    in: [.summary, .eachSummary, .eachSeries]
  ) { Double($0.totals.fetchedBytes) * 8e-9 / $0.seconds }
  package let takenOver = Measure<SiteSpan>(
    "viewers_taken_over", "viewers whom another site than their own served", in: [.summary, .eachSummary],
    .line(.steering, "{} viewers went to another site than their own, most of them to {where}"),
    when: { $0.totals.steeredHere > 0 }
  ) { Double($0.totals.steeredHere) }
  package let evictions = Measure<SiteSpan>("evictions", "objects evicted at the edge") { Double($0.totals.evictions) }
  package let requestRate = Measure<SiteSpan>(
    "requests_per_s", "the rate of requests to the edge", unit: "1/s", in: .series, .chart(.requests, as: "requests")
  ) { Double($0.totals.requests) / $0.seconds }
}

/// What became of requests while servers, sites, caches or the origin were lost; for scenarios with such failures.
package struct OutageMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let steeredSessions = Measure<SiteSpan>(
    "steered_sessions", "sessions steered away from a lost site", better: .less
  ) {
    Double($0.totals.steeredAway)
  }
  package let unansweredRequests = Measure<SiteSpan>(
    "unanswered_requests", "requests that no site answered", better: .less
  ) {
    Double($0.totals.unanswered)
  }
  package let bypassedFetches = Measure<SiteSpan>(
    "bypassed_fetches", "fetches past a lost regional cache", better: .less
  ) {
    Double($0.totals.bypasses)
  }
}

/// What viewers asked for in one codec.
package struct CodecMetrics: MetricGroup {
  package typealias Subject = Int64

  package let requestedBytes = Measure<Int64>(
    "requested_bytes", "bytes asked for", unit: "bytes", in: .eachSummary, .chart(.codecBytes)
  ) { Double($0) }
}

/// The links from the edge sites to their viewers.
package struct EdgeLinkMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let traffic = Measure<SiteSpan>(
    "edge_gbps", "the rate of the edge", unit: "Gbit/s", in: [.summary, .series, .eachSummary, .eachSeries],
    .chart(.edgeTraffic, as: "edge")
  ) { Double($0.totals.carriedBytes) * 8e-9 / $0.seconds }
  package let use = Measure<SiteSpan>(
    "edge_utilisation", "the use of the edge links", in: [.summary, .series, .eachSummary, .eachSeries],
    .comparedOverTime, .line(.edgeLinks, "{} used on average"), .chart(.utilisation, as: "all edge links"),
    .chart(.edgeUtilisation)
  ) { $0.totals.linkUse }
  package let peakUse = Measure<SiteSpan>(
    "edge_utilisation_peak", "the use of the fullest edge link", better: .less, in: [.summary, .eachSummary],
    .line(.edgeLinks, "{} at {where} in its busiest window"), .tile("of the edge link of {where}, busiest window"),
    .use(of: "the edge link of {where}")
  ) { $0.link.peak }
  package let fullTime = Measure<SiteSpan>(
    "edge_full_s", "the time with a full edge link", unit: "s", better: .less, in: [.summary, .eachSummary],
    .full("the edge link{s} of {where}")
  ) { $0.link.fullSeconds }
}

/// What the origin sent to the tiers below it in a stretch of time.
package struct OriginSpan: Sendable {
  let totals: OriginCounters
  let seconds: Double
  /// The highest rate of any window.
  var peakGbps = Double.nan
  /// The use of the egress link.
  var link = ResourceUse()
  /// Whether the scenario has outages.
  var hasOutages = false

  init(_ totals: OriginCounters, seconds: Double) {
    self.totals = totals
    self.seconds = seconds
  }

  var gbps: Double { Double(totals.carriedBytes) * 8e-9 / seconds }
}

/// What the origin had to send.
package struct OriginMetrics: MetricGroup {
  package typealias Subject = OriginSpan

  package let failures = Measure<OriginSpan>(
    "origin_failures", "requests that failed at the origin", better: .less, when: { $0.hasOutages }
  ) { Double($0.totals.failures) }
  package let requests = Measure<OriginSpan>("origin_requests", "requests to the origin", better: .less) {
    Double($0.totals.sent)
  }
  package let bytes = Measure<OriginSpan>(
    "origin_bytes", "origin traffic", unit: "bytes", better: .less, .comparison, .ranked(.origin), .precision
  ) {
    Double($0.totals.sentBytes)
  }
  package let traffic = Measure<OriginSpan>(
    "origin_gbps", "the origin's mean rate", unit: "Gbit/s", better: .less, in: [.summary, .series], .comparedOverTime,
    .line(.origin, "{} on average"), .chart(.originTraffic, as: "origin")
  ) { $0.gbps }
  package let peakTraffic = Measure<OriginSpan>(
    "origin_peak_gbps", "the origin's peak rate", unit: "Gbit/s", better: .less, .comparison,
    .line(.origin, "{} at its peak"),
    .tile("from the origin, at most")
  ) { $0.peakGbps }
}

/// The link of the origin.
package struct OriginLinkMetrics: MetricGroup {
  package typealias Subject = OriginSpan

  package let use = Measure<OriginSpan>(
    "origin_utilisation", "the use of the origin's link", better: .less, in: [.summary, .series],
    .chart(.utilisation, as: "origin link")
  ) { $0.totals.linkUse }
  package let peakUse = Measure<OriginSpan>(
    "origin_utilisation_peak", "the greatest use of the origin's link", better: .less, .line(.origin, "{} of its link"),
    .use(of: "the link of the origin")
  ) { $0.link.peak }
  package let fullTime = Measure<OriginSpan>(
    "origin_full_s", "the time with a full link of the origin", unit: "s", better: .less,
    .full("the link of the origin")
  ) { $0.link.fullSeconds }
}

/// What the caches of a middle tier did in a stretch of time, or one of them.
package struct TierSpan: Sendable {
  let totals: RegionalCounters
  let seconds: Double
  /// The use of the egress link; of several caches that of the fullest link in every window.
  var link = ResourceUse()

  init(_ totals: RegionalCounters, seconds: Double) {
    self.totals = totals
    self.seconds = seconds
  }
}

/// The caches between edge and origin: regional ones, and the origin shield.
package struct TierMetrics: MetricGroup {
  package typealias Subject = TierSpan

  package let requests = Measure<TierSpan>("{component}_requests", "requests to the {component} tier") {
    Double($0.totals.requests(hits: false))
  }
  package let hitRatio = Measure<TierSpan>(
    "{component}_hit_ratio", "the {component} hit ratio", better: .more, in: [.summary, .series, .eachSummary],
    .chart(.hitRatio, as: "{component}, requests")
  ) { Double($0.totals.requests(hits: true)) / Double($0.totals.requests(hits: false)) }
  package let byteHitRatio = Measure<TierSpan>(
    "{component}_byte_hit_ratio", "the {component} byte hit ratio", better: .more,
    in: [.summary, .series, .eachSummary],
    .chart(.hitRatio, as: "{component}, bytes")
  ) { Double($0.totals.bytes(hits: true)) / Double($0.totals.bytes(hits: false)) }
  package let refusals = Measure<TierSpan>(
    "{component}_refusals", "requests that the {component} tier refused", better: .less,
    when: { $0.totals.refusals > 0 }
  ) { Double($0.totals.refusals) }
  package let coalesced = Measure<TierSpan>(
    "{component}_coalesced", "requests that joined a fetch of the {component} tier"
  ) { Double($0.totals.coalesced) }
  package let bytes = Measure<TierSpan>("{component}_bytes", "{component} traffic", unit: "bytes") {
    Double($0.totals.sentBytes)
  }
  package let traffic = Measure<TierSpan>(
    "{component}_gbps", "the rate of the {component} tier", unit: "Gbit/s", in: [.summary, .series],
    .chart(.originTraffic, as: "{component}")
  ) { Double($0.totals.carriedBytes) * 8e-9 / $0.seconds }
  package let use = Measure<TierSpan>(
    "{component}_utilisation", "the use of the {component} links", in: [.summary, .series],
    .chart(.utilisation, as: "{component} links")
  ) { $0.totals.linkUse }
  package let peakUse = Measure<TierSpan>(
    "{component}_utilisation_peak", "the use of the fullest {component} link", better: .less,
    in: [.summary, .eachSummary],
    .use(of: "the link of {where}")
  ) { $0.link.peak }
  package let fullTime = Measure<TierSpan>(
    "{component}_full_s", "the time with a full {component} link", unit: "s", better: .less,
    in: [.summary, .eachSummary],
    .full("the link{s} of {where}")
  ) { $0.link.fullSeconds }
  package let writtenBytes = Measure<TierSpan>(
    "{component}_disk_written_bytes", "bytes written to {component} disks", unit: "bytes", better: .less
  ) { Double($0.totals.diskWrittenBytes) }
  package let requestRate = Measure<TierSpan>(
    "{component}_requests_per_s", "the rate of requests to the {component} tier", unit: "1/s", in: .series
  ) { Double($0.totals.requests(hits: false)) / $0.seconds }
}
