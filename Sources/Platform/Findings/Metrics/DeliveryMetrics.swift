import PlatformCore
import SimEngine

/// What the caches of the edge answered, and what they had to fetch.
package struct EdgeMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let requests = Measure<SiteSpan>("requests", "edge requests", .cacheRuns) { Double($0.totals.requests) }
  package let hitRatio = Measure<SiteSpan>(
    "hit_ratio", "edge hit ratio", better: .more, in: [.summary, .series, .eachSummary], .comparison,
    .line(.edgeHits, "{} of requests"), .chart(.hitRatio, as: "edge, requests"), .cacheRuns
  ) { Double($0.totals.cache.hits) / Double($0.totals.cache.requests) }
  package let byteHitRatio = Measure<SiteSpan>(
    "byte_hit_ratio", "edge byte hit ratio", better: .more, in: [.summary, .series, .eachSummary, .eachSeries],
    .comparison,
    .comparedOverTime, .line(.edgeHits, "{} of bytes"),
    .chart(.hitRatio, as: "edge, bytes"), .cacheRuns
  ) { Double($0.totals.cache.hitBytes) / Double($0.totals.cache.requestedBytes) }
  package let coalesced = Measure<SiteSpan>("coalesced", "coalesced requests", .cacheRuns) {
    Double($0.totals.cache[.coalesced])
  }
  package let firstByteMedian = Measure<SiteSpan>(
    "first_byte_p50_s", "median time to first byte (TTFB) of a segment", unit: "s", better: .less
  ) { $0.firstByteTimes.quantile(0.5) }
  package let firstByteLate = Measure<SiteSpan>(
    "first_byte_p95_s", "p95 time to first byte (TTFB)", unit: "s", better: .less
  ) { $0.firstByteTimes.quantile(0.95) }
  package let firstByteLatest = Measure<SiteSpan>(
    "first_byte_p99_s", "p99 time to first byte (TTFB)", unit: "s", better: .less
  ) { $0.firstByteTimes.quantile(0.99) }
  package let serverImbalance = Measure<SiteSpan>(
    "server_imbalance", "load of the busiest server relative to its site's mean", better: .less, .cacheRuns
  ) { $0.serverImbalance }
  package let memoryHitRatio = Measure<SiteSpan>(
    "memory_hit_ratio", "share of requests served from memory", better: .more, .cacheRuns
  ) { Double($0.totals.cache[.memoryHits]) / Double($0.totals.requests) }
  package let fillBytes = Measure<SiteSpan>(
    "fill_bytes", "bytes pre-positioned", unit: "bytes", .line(.placement, "{} filled"), .cacheRuns, .quietAtZero
  ) { Double($0.totals.fills.bytes) }
  package let missedFillBytes = Measure<SiteSpan>(
    "fill_missed_bytes", "bytes not pre-positioned for lack of time", unit: "bytes", better: .less, .cacheRuns,
    .quietAtZero
  ) { Double($0.totals.fills.missedBytes) }
  package let forecastRate = Measure<SiteSpan>(
    "forecasts_per_s", "rate of popularity forecasts", unit: "1/s", .cacheRuns, .quietAtZero, when: { $0.placesFiles }
  ) { Double($0.totals.fills.forecasts) / $0.seconds }
  package let forecastLoad = Measure<SiteSpan>(
    "forecast_load", "share of a core used for forecasts", better: .less, in: [.summary, .eachSummary],
    .line(.forecasts, "{} of a core at {where}"), .use(of: "the forecasting core of {where}"), .cacheRuns, .quietAtZero,
    when: { $0.placesFiles }
  ) { $0.core.peak }
  package let forecastFullTime = Measure<SiteSpan>(
    "forecast_full_s", "time with a saturated forecasting core", unit: "s", better: .less,
    in: [.summary, .eachSummary], .full("the forecasting core{s} of {where}"), .quietAtZero, when: { $0.placesFiles }
  ) { $0.core.fullSeconds }
  package let prefetchedBytes = Measure<SiteSpan>(
    "prefetched_bytes", "prefetched bytes", unit: "bytes", .cacheRuns
  ) { Double($0.totals.cache[.prefetchedBytes]) }
  package let prefetchUsedBytes = Measure<SiteSpan>(
    "prefetch_used_bytes", "prefetched bytes that were used", unit: "bytes", better: .more, .cacheRuns
  ) { Double($0.totals.cache[.prefetchUsedBytes]) }
  package let prefetchWastedBytes = Measure<SiteSpan>(
    "prefetch_wasted_bytes", "prefetched bytes evicted unused", unit: "bytes", better: .less, .cacheRuns
  ) { Double($0.totals.cache[.prefetchWastedBytes]) }
  package let confirmations = Measure<SiteSpan>(
    "confirmations", "revalidations (conditional requests)", .cacheRuns
  ) { Double($0.totals.cache[.revalidations]) }
  package let staleHits = Measure<SiteSpan>(
    "stale_hits", "expired segments served during a revalidation"
  ) { Double($0.totals.cache[.staleHits]) }
  package let staleOnError = Measure<SiteSpan>(
    "stale_on_error", "expired segments served after a failed revalidation"
  ) { Double($0.totals.staleOnError) }
  package let brokenDownloads = Measure<SiteSpan>(
    "broken_downloads", "downloads aborted by a server failure", better: .less
  ) { Double($0.totals.brokenDownloads) }
  package let edgeBytes = Measure<SiteSpan>("edge_bytes", "edge traffic", unit: "bytes", .cacheRuns) {
    Double($0.totals.carriedBytes)
  }
  package let fetchedTraffic = Measure<SiteSpan>(
    "fetched_gbps", "upstream fetch rate of the edge", unit: "Gbit/s", better: .less,
    in: [.summary, .eachSummary, .eachSeries], .cacheRuns
  ) { Double($0.totals.cache[.fetchedBytes]) * 8e-9 / $0.seconds }
  package let takenOver = Measure<SiteSpan>(
    "viewers_taken_over", "viewers steered in from another site", in: [.summary, .eachSummary],
    .line(.steering, "{} viewers were steered to another site; {where} took the most"), .quietAtZero
  ) { Double($0.totals.steeredHere - $0.totals.returnedHere) }
  package let evictions = Measure<SiteSpan>("evictions", "edge evictions", .cacheRuns) {
    Double(max(0, $0.totals.cache[.evictions]))
  }
  package let requestRate = Measure<SiteSpan>(
    "requests_per_s", "edge request rate", unit: "1/s", in: .series, .chart(.requests, as: "requests"), .cacheRuns
  ) { Double($0.totals.requests) / $0.seconds }
  package let audioRequests = Measure<SiteSpan>(
    "audio_requests", "edge requests for separate audio", .cacheRuns, when: { $0.requestsPerAudioObject > 0 }
  ) { (Double($0.totals.cache[.audioRequests]) * $0.requestsPerAudioObject).rounded() }
  package let audioHitRatio = Measure<SiteSpan>(
    "audio_hit_ratio", "edge hit ratio of audio", better: .more, in: [.summary, .eachSummary], .cacheRuns,
    when: { $0.requestsPerAudioObject > 0 }
  ) { 1 - Double($0.totals.cache[.audioMisses]) / Double($0.totals.cache[.audioRequests]) }
}

/// What edge sites take from the tier above: fetches and fills; in runs of the caches.
package struct UpstreamMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let bytes = Measure<SiteSpan>(
    "upstream_bytes", "upstream traffic of the edge, fills included", unit: "bytes", better: .less,
    in: [.summary, .eachSummary], .line(.upstream, "{} fetched and filled by the edge")
  ) { Double($0.totals.upstreamBytes) }
  package let traffic = Measure<SiteSpan>(
    "upstream_gbps", "upstream rate of the edge, fills included", unit: "Gbit/s", better: .less,
    in: [.series, .eachSeries],
    .comparedOverTime, .chart(.upstreamTraffic, as: "fetches and fills")
  ) { Double($0.totals.upstreamBytes) * 8e-9 / $0.seconds }
  package let fillTraffic = Measure<SiteSpan>(
    "fill_gbps", "fill rate of the edge", unit: "Gbit/s", in: .series, .chart(.upstreamTraffic, as: "fills")
  ) { Double($0.totals.fills.bytes) * 8e-9 / $0.seconds }
  package let peakTraffic = Measure<SiteSpan>(
    "upstream_peak_gbps", "peak upstream rate of the edge, fills included", unit: "Gbit/s", better: .less,
    in: [.summary, .eachSummary], .line(.upstream, "peak {}")
  ) { $0.upstreamPeakGbps }
}

/// What became of requests while servers, sites, caches or the origin were lost.
package struct OutageMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let steeredSessions = Measure<SiteSpan>(
    "steered_sessions", "sessions steered away from a failed site", better: .less
  ) {
    Double($0.totals.steeredAway - $0.totals.returnedAway)
  }
  package let returnedSessions = Measure<SiteSpan>(
    "returned_sessions", "sessions that returned to a recovered site"
  ) { Double($0.totals.returnedAway) }
  package let fatalErrors = Measure<SiteSpan>(
    "fatal_errors", "sessions whose player ran out of retries", better: .less
  ) { Double($0.totals.fatalErrors) }
  package let unansweredRequests = Measure<SiteSpan>(
    "unanswered_requests", "unanswered requests", better: .less
  ) {
    Double($0.totals.unanswered)
  }
  package let bypassedFetches = Measure<SiteSpan>(
    "bypassed_fetches", "fetches that bypassed a failed regional cache or shield", better: .less
  ) {
    Double($0.totals.bypasses)
  }
}

/// What viewers asked for in one codec.
package struct CodecMetrics: MetricGroup {
  package typealias Subject = Int64

  package let requestedBytes = Measure<Int64>(
    "requested_bytes", "requested bytes", unit: "bytes", in: .eachSummary, .chart(.codecBytes)
  ) { Double($0) }
}

/// The links from the edge sites to their viewers.
package struct EdgeLinkMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let traffic = Measure<SiteSpan>(
    "edge_gbps", "edge egress rate", unit: "Gbit/s", in: [.summary, .series, .eachSummary, .eachSeries],
    .chart(.edgeTraffic, as: "edge")
  ) { Double($0.totals.carriedBytes) * 8e-9 / $0.seconds }
  package let use = Measure<SiteSpan>(
    "edge_utilisation", "edge link utilisation", in: [.summary, .series, .eachSummary, .eachSeries],
    .comparedOverTime, .line(.edgeLinks, "{} mean utilisation"), .chart(.utilisation, as: "all edge links"),
    .chart(.edgeUtilisation)
  ) { $0.hasLink ? $0.totals.linkUse : .nan }
  package let peakUse = Measure<SiteSpan>(
    "edge_utilisation_peak", "peak utilisation of the busiest edge link", better: .less, in: [.summary, .eachSummary],
    .line(.edgeLinks, "peak {} at {where}"),
    .use(of: "the edge link of {where}")
  ) { $0.hasLink ? $0.link.peak : .nan }
  package let fullTime = Measure<SiteSpan>(
    "edge_full_s", "time with a full edge link", unit: "s", better: .less, in: [.summary, .eachSummary],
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

  init(_ totals: OriginCounters, seconds: Double) {
    self.totals = totals
    self.seconds = seconds
  }

  var gbps: Double { Double(totals.link.carriedBytes) * 8e-9 / seconds }
}

/// What the origin had to send.
package struct OriginMetrics: MetricGroup {
  package typealias Subject = OriginSpan

  package let failures = Measure<OriginSpan>(
    "origin_failures", "failed origin requests", better: .less
  ) { Double($0.totals.failures) }
  package let requests = Measure<OriginSpan>("origin_requests", "origin requests", better: .less, .cacheRuns) {
    Double($0.totals.link.sent)
  }
  package let revalidations = Measure<OriginSpan>(
    "origin_revalidations", "revalidations at the origin", better: .less, .cacheRuns
  ) { Double($0.totals.revalidations) }
  package let notFound = Measure<OriginSpan>(
    "origin_not_found", "404 responses of the origin", better: .less
  ) { Double($0.totals.notFound) }
  package let allRequests = Measure<OriginSpan>(
    "origin_all_requests", "origin requests with revalidations, 404s, manifests and failures", better: .less, .cacheRuns
  ) {
    let totals = $0.totals
    return Double(totals.link.sent + totals.revalidations + totals.notFound + totals.manifestRequests + totals.failures)
  }
  package let bytes = Measure<OriginSpan>(
    "origin_bytes", "origin traffic", unit: "bytes", better: .less, .comparison, .ranked(.origin),
    .cacheRuns
  ) {
    Double($0.totals.link.sentBytes)
  }
  package let traffic = Measure<OriginSpan>(
    "origin_gbps", "mean origin egress rate", unit: "Gbit/s", better: .less, in: [.summary, .series], .comparedOverTime,
    .line(.origin, "mean {}"), .chart(.originTraffic, as: "origin"), .cacheRuns
  ) { $0.gbps }
  package let peakTraffic = Measure<OriginSpan>(
    "origin_peak_gbps", "peak origin egress rate", unit: "Gbit/s", better: .less, .comparison,
    .line(.origin, "peak {}"), .cacheRuns
  ) { $0.peakGbps }
}

/// The link of the origin.
package struct OriginLinkMetrics: MetricGroup {
  package typealias Subject = OriginSpan

  package let use = Measure<OriginSpan>(
    "origin_utilisation", "origin link utilisation", better: .less, in: [.summary, .series],
    .chart(.utilisation, as: "origin link")
  ) { $0.totals.link.linkUse }
  package let peakUse = Measure<OriginSpan>(
    "origin_utilisation_peak", "peak origin link utilisation", better: .less, .line(.origin, "{} of its link"),
    .use(of: "the origin link")
  ) { $0.link.peak }
  package let fullTime = Measure<OriginSpan>(
    "origin_full_s", "time with a full origin link", unit: "s", better: .less,
    .full("the origin link")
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

  package let requests = Measure<TierSpan>("{component}_requests", "{component} requests", .cacheRuns) {
    Double($0.totals.cache.requests)
  }
  package let hitRatio = Measure<TierSpan>(
    "{component}_hit_ratio", "{component} hit ratio", better: .more, in: [.summary, .series, .eachSummary],
    .chart(.hitRatio, as: "{component}, requests"), .cacheRuns
  ) { Double($0.totals.cache.hits) / Double($0.totals.cache.requests) }
  package let byteHitRatio = Measure<TierSpan>(
    "{component}_byte_hit_ratio", "{component} byte hit ratio", better: .more,
    in: [.summary, .series, .eachSummary],
    .chart(.hitRatio, as: "{component}, bytes"), .cacheRuns
  ) { Double($0.totals.cache.hitBytes) / Double($0.totals.cache.requestedBytes) }
  package let refusals = Measure<TierSpan>(
    "{component}_refusals", "requests refused by the {component} tier", better: .less
  ) { Double($0.totals.refusals) }
  package let coalesced = Measure<TierSpan>(
    "{component}_coalesced", "coalesced {component} requests", .cacheRuns
  ) { Double($0.totals.cache[.coalesced]) }
  package let bytes = Measure<TierSpan>("{component}_bytes", "{component} traffic", unit: "bytes", .cacheRuns) {
    Double($0.totals.link.sentBytes)
  }
  package let traffic = Measure<TierSpan>(
    "{component}_gbps", "{component} egress rate", unit: "Gbit/s", in: [.summary, .series, .eachSeries],
    .chart(.originTraffic, as: "{component}"), .cacheRuns
  ) { Double($0.totals.link.carriedBytes) * 8e-9 / $0.seconds }
  package let use = Measure<TierSpan>(
    "{component}_utilisation", "{component} link utilisation", in: [.summary, .series, .eachSeries],
    .chart(.utilisation, as: "{component} links"), .chart(.regionalUtilisation), .cacheRuns
  ) { $0.totals.link.linkUse }
  package let peakUse = Measure<TierSpan>(
    "{component}_utilisation_peak", "peak utilisation of the busiest {component} link", better: .less,
    in: [.summary, .eachSummary],
    .use(of: "the link of {where}"), .cacheRuns
  ) { $0.link.peak }
  package let fullTime = Measure<TierSpan>(
    "{component}_full_s", "time with a full {component} link", unit: "s", better: .less,
    in: [.summary, .eachSummary],
    .full("the link{s} of {where}"), .cacheRuns
  ) { $0.link.fullSeconds }
  package let writtenBytes = Measure<TierSpan>(
    "{component}_disk_written_bytes", "bytes written to {component} disks", unit: "bytes", better: .less, .cacheRuns
  ) { Double($0.totals.cache[.writtenBytes]) }
  package let requestRate = Measure<TierSpan>(
    "{component}_requests_per_s", "{component} request rate", unit: "1/s", in: .series, .cacheRuns
  ) { Double($0.totals.cache.requests) / $0.seconds }
}
