import PlatformCore
import SimEngine

/// What live viewers got in a stretch of time, and what the origin had to do for them.
package struct LiveSpan: Sendable {
  let sites: LiveCounters
  let origin: OriginCounters
  /// Since the warm-up, for all sites together.
  var found = LiveFindings()

  init(sites: LiveCounters, origin: OriginCounters, found: LiveFindings = LiveFindings()) {
    self.sites = sites
    self.origin = origin
    self.found = found
  }

  /// One channel.
  init(_ channel: LiveChannelFindings) {
    self.init(sites: channel.totals, origin: OriginCounters(), found: LiveFindings(channels: [channel]))
  }
}

/// Viewers of live channels: how far they are behind, and how they keep their place.
package struct LiveMetrics: MetricGroup {
  package typealias Subject = LiveSpan

  package let median = Measure<LiveSpan>(
    "latency_p50_s", "the median live latency", unit: "s", better: .less, in: [.summary, .eachSummary], .comparison,
    .ranked(.latency),
    .line(.live, "p50 {}"),
    .tile("behind the live pictures, median")
  ) { $0.found.latencies.quantile(0.5) }
  package let late = Measure<LiveSpan>(
    "latency_p95_s", "the live latency that a twentieth exceeds", unit: "s", better: .less,
    in: [.summary, .eachSummary], .comparison,
    .line(.live, "p95 {}")
  ) { $0.found.latencies.quantile(0.95) }
  /// Who cheers first: nine in ten viewers are within that of one another.
  package let spread = Measure<LiveSpan>(
    "latency_spread_s", "the latency between the first and the last to cheer", unit: "s", better: .less
  ) { $0.found.latencies.quantile(0.95) - $0.found.latencies.quantile(0.05) }
  package let mean = Measure<LiveSpan>(
    "latency_mean_s", "the mean live latency", unit: "s", better: .less, in: [.summary, .series], .comparedOverTime,
    .chart(.latency, as: "mean")
  ) { $0.sites.latencyS2 / $0.sites.atEdgeS }
  package let inPlace = Measure<LiveSpan>(
    "within_target", "the time no more than a segment behind the target", better: .more,
    in: [.summary, .eachSummary, .series], .comparison, .line(.live, "{} of the time within a segment of the target"),
    .chart(.livePlaces, as: "in place")
  ) { $0.sites.inPlaceS / $0.sites.atEdgeS }
  package let hurried = Measure<LiveSpan>(
    "hurried_share", "the time played faster to catch up", better: .less, in: [.summary, .series],
    .chart(.livePlaces, as: "playing faster")
  ) { $0.sites.hurriedS / $0.sites.watchedS }
  package let jumps = Measure<LiveSpan>(
    "jumps_per_hour", "jumps to the live edge per hour", unit: "1/h", better: .less
  ) { Double($0.sites.jumps) / ($0.sites.watchedS / 3_600) }
  package let shifted = Measure<LiveSpan>(
    "time_shifted_share", "the time watched further back because viewers wanted to",
    in: [.summary, .series], when: { $0.sites.shiftedS > 0 }
  ) { $0.sites.shiftedS / $0.sites.watchedS }
  package let shift = Measure<LiveSpan>(
    "time_shift_mean_s", "how far behind the live pictures these viewers are", unit: "s",
    when: { $0.sites.shiftedS > 0 }
  ) { $0.sites.shiftedLatencyS2 / $0.sites.shiftedS }
  package let newest = Measure<LiveSpan>(
    "newest_late_p50_s", "the median time until the newest media reaches a player", unit: "s", better: .less
  ) { $0.found.lateness.quantile(0.5) }
  package let newestLate = Measure<LiveSpan>(
    "newest_late_p95_s", "the time until the newest media reaches the last twentieth", unit: "s", better: .less
  ) { $0.found.lateness.quantile(0.95) }
  package let originRequests = Measure<LiveSpan>(
    "origin_requests_per_segment", "requests to the origin for each live segment", better: .less, .comparison,
    .line(.live, "{} requests to the origin a segment")
  ) { Double($0.origin.liveRequests) / Double($0.origin.liveSegments) }
  package let advertisingRequests = Measure<LiveSpan>(
    "advertising_requests", "requests to the origin for the films of breaks", better: .less,
    when: { $0.origin.advertisingRequests > 0 }
  ) { Double($0.origin.advertisingRequests) }
  package let manifests = Measure<LiveSpan>(
    "manifest_requests", "requests to the edge for manifests and playlists", better: .less
  ) { Double($0.sites.manifests) }
  package let manifestFetches = Measure<LiveSpan>(
    "manifest_fetches", "manifests and playlists that edges had to ask for", better: .less
  ) { Double($0.sites.manifestFetches) }
  package let originManifests = Measure<LiveSpan>(
    "manifest_origin_requests", "manifests and playlists that the origin was asked for", better: .less
  ) { Double($0.origin.manifestRequests) }
  package let refusals = Measure<LiveSpan>(
    "too_early_share", "requests for live segments that did not exist yet", better: .less,
    when: { $0.sites.refusals > 0 }
  ) { Double($0.sites.refusals) / Double($0.sites.requests) }
}

extension LiveCounters {
  /// Time for which viewers had a picture to look at and wanted it to be the newest, in seconds.
  fileprivate var atEdgeS: Double { watchedS - shiftedS }
}
