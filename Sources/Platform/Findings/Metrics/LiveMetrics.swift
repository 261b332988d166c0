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
    "latency_p50_s", "median live latency", unit: "s", better: .less, in: [.summary, .eachSummary], .comparison,
    .ranked(.latency),
    .line(.live, "p50 {}")
  ) { $0.found.latencies.quantile(0.5) }
  package let late = Measure<LiveSpan>(
    "latency_p95_s", "p95 live latency", unit: "s", better: .less,
    in: [.summary, .eachSummary], .comparison,
    .line(.live, "p95 {}")
  ) { $0.found.latencies.quantile(0.95) }
  /// Who cheers first: nine in ten viewers are within that of one another.
  package let spread = Measure<LiveSpan>(
    "latency_spread_s", "spread of live latency between viewers", unit: "s", better: .less
  ) { $0.found.latencies.quantile(0.95) - $0.found.latencies.quantile(0.05) }
  package let mean = Measure<LiveSpan>(
    "latency_mean_s", "mean live latency", unit: "s", better: .less, in: [.summary, .series], .comparedOverTime,
    .chart(.latency, as: "mean")
  ) { $0.sites.latencyS2 / $0.sites.atEdgeS }
  package let inPlace = Measure<LiveSpan>(
    "within_target", "share of time within one segment of the target latency", better: .more,
    in: [.summary, .eachSummary, .series], .comparison, .line(.live, "{} of the time within a segment of the target"),
    .chart(.livePlaces, as: "on target")
  ) { $0.sites.inPlaceS / $0.sites.atEdgeS }
  package let hurried = Measure<LiveSpan>(
    "hurried_share", "share of time in catch-up playback", better: .less, in: [.summary, .series],
    .chart(.livePlaces, as: "catching up")
  ) { $0.sites.hurriedS / $0.sites.watchedS }
  package let jumps = Measure<LiveSpan>(
    "jumps_per_hour", "live-edge resyncs per hour", unit: "1/h", better: .less
  ) { Double($0.sites.jumps) / ($0.sites.watchedS / 3_600) }
  package let shifted = Measure<LiveSpan>(
    "time_shifted_share", "share of time watched time-shifted",
    in: [.summary, .series]
  ) { $0.sites.shiftedS / $0.sites.watchedS }
  package let shift = Measure<LiveSpan>(
    "time_shift_mean_s", "mean time shift of time-shifted viewers", unit: "s"
  ) { $0.sites.shiftedLatencyS2 / $0.sites.shiftedS }
  package let newest = Measure<LiveSpan>(
    "newest_late_p50_s", "median delivery delay of the newest media", unit: "s", better: .less
  ) { $0.found.lateness.quantile(0.5) }
  package let newestLate = Measure<LiveSpan>(
    "newest_late_p95_s", "p95 delivery delay of the newest media", unit: "s", better: .less
  ) { $0.found.lateness.quantile(0.95) }
  package let originRequests = Measure<LiveSpan>(
    "origin_requests_per_segment", "origin requests per live segment", better: .less, .comparison,
    .line(.live, "{} origin requests per segment")
  ) { $0.origin.liveSegments > 0 ? Double($0.origin.liveRequests) / Double($0.origin.liveSegments) : .nan }
  package let advertisingRequests = Measure<LiveSpan>(
    "advertising_requests", "origin requests for ads", better: .less
  ) { Double($0.origin.advertisingRequests) }
  package let manifests = Measure<LiveSpan>(
    "manifest_requests", "edge requests for manifests and playlists", better: .less
  ) { Double($0.sites.manifests) }
  package let manifestFetches = Measure<LiveSpan>(
    "manifest_fetches", "manifests and playlists fetched by the edge", better: .less
  ) { Double($0.sites.manifestFetches) }
  package let originManifests = Measure<LiveSpan>(
    "manifest_origin_requests", "origin requests for manifests and playlists", better: .less
  ) { Double($0.origin.manifestRequests) }
  package let refusals = Measure<LiveSpan>(
    "too_early_share", "share of requests for live segments that did not exist yet", better: .less
  ) { Double($0.sites.refusals) / Double($0.sites.requests) }
}

extension LiveCounters {
  /// Time for which viewers had a picture to look at and wanted it to be the newest, in seconds.
  fileprivate var atEdgeS: Double { watchedS - shiftedS }
}
