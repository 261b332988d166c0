import PlatformCore
import Scenarios

/// Who was played at one site, or at all of them.
package struct ViewerSampleSpan: Sendable {
  /// The value of `viewers.sample_rate`, or that of the one site.
  let rate: Int
  let sites: [(sampling: SiteSampling, reason: ViewerSample.Reason?)]
  var providers: [SiteSampling] = []

  var denserRates: [Int] { sites.map(\.sampling.rate).filter { $0 > 1 && $0 < rate } }

  func count(where isCounted: (SiteSampling) -> Bool) -> Double { Double(sites.count { isCounted($0.sampling) }) }
  func count(_ reason: ViewerSample.Reason) -> Double { Double(sites.count { $0.reason == reason }) }
}

/// Who was played; only where `viewers.sample_rate` is above 1.
package struct ViewerSampleMetrics: MetricGroup {
  package typealias Subject = ViewerSampleSpan

  package let rate = Measure<ViewerSampleSpan>(
    "viewer_sample_rate", "viewer sampling rate: one in this many viewers has a simulated player",
    in: [.summary, .eachSummary], .line(.played, "1 in {} viewers")
  ) { Double($0.rate) }
  package let sampledSites = Measure<ViewerSampleSpan>(
    "viewer_sampled_sites", "sites at which viewers were sampled", .line(.played, "at {} site{s}")
  ) { $0.count { $0.rate > 1 } }
  package let denserSites = Measure<ViewerSampleSpan>(
    "viewer_denser_sites", "sampled sites with a lower sampling rate than the others",
    .line(.played, "more at {} site{s} near busy links"), when: { $0.denserRates.count > 0 }
  ) { Double($0.denserRates.count) }
  package let lowestRate = Measure<ViewerSampleSpan>(
    "viewer_sample_rate_lowest", "lowest viewer sampling rate of those sites", .line(.played, "up to 1 in {}"),
    when: { $0.denserRates.count > 0 }
  ) { Double($0.denserRates.min() ?? $0.rate) }
  package let backEnd = Self.fullSites("back_end", .backEnd, "that the back end sees")
  package let edgeLink = Self.fullSites("edge_link", .edgeLink, "whose link may fill with few viewers", isNamed: true)
  package let steering = Self.fullSites("steering", .steering, "that may exchange viewers with those", isNamed: true)
  package let live = Self.fullSites("live", .liveViewers, "because a live channel has ad breaks or a failing encoder")
  package let upstreamFailure = Self.fullSites("upstream_failure", .upstreamFailure, "because an upstream tier fails")
  package let upstreamLink = Self.fullSites("upstream_link", .upstreamLink, "because an upstream link fills")
  package let exactMode = Self.fullSites("exact_mode", .exactMode, "because exact mode ignores viewers.sample_rate")
  package let export = Self.fullSites("export", .export, "for the export")
  package let playedSessions = Measure<ViewerSampleSpan>(
    "played_sessions", "sessions with a simulated player, warm-up included", .line(.played, "{} sessions in all")
  ) { ($0.sites.map(\.sampling) + $0.providers).reduce(0) { $0 + Double($1.playedSessions) } }
  package let exceededLinks = Measure<ViewerSampleSpan>(
    "sampled_sites_over_link", "sampled sites whose traffic reached the capacity of their link",
    in: [.summary, .eachSummary], .quietAtZero
  ) { $0.count(where: \.exceededLink) }
  package let steered = Measure<ViewerSampleSpan>(
    "sampled_sites_steered", "sampled sites to or from which viewers were steered", in: [.summary, .eachSummary],
    .quietAtZero
  ) { $0.count(where: \.wasSteered) }
  package let fewPlayers = Measure<ViewerSampleSpan>(
    "sampled_links_few_players",
    "links to viewers that were nearly full with fewer than \(ViewerSample.leastPlayers) players on them",
    in: [.summary, .eachSummary],
    .line(
      .warning,
      "{} nearly full link{s}, such as that of {where}, had fewer than \(ViewerSample.leastPlayers) players, so start-up "
        + "and rebuffering may be off there (lower viewers.sample_rate)"), .quietAtZero, .namesParts
  ) { Double(($0.sites.map(\.sampling) + $0.providers).count(where: \.hasFewPlayers)) }

  private static func fullSites(_ name: String, _ reason: ViewerSample.Reason, _ words: String, isNamed: Bool = false)
    -> Measure<ViewerSampleSpan>
  {
    Measure(
      "fully_played_\(name)", "fully simulated sites \(words)", in: [.summary, .eachSummary],
      .line(.played, "everyone at {} site{s} \(words)" + (isNamed ? " (first {where})" : "")), .quietAtZero,
      .namesParts
    ) { $0.count(reason) }
  }
}

/// The standard errors of the viewer metrics, where viewers were sampled.
package struct SamplingErrorMetrics: MetricGroup {
  /// By the name of the viewer metric.
  package typealias Subject = [String: Double]

  /// The metrics that have one.
  package static let metrics = [
    Metrics.viewers.all, Metrics.people.all, Metrics.startupDelays.all, Metrics.playback.all, Metrics.player.all,
  ]
  .joined().filter { $0.isShown(.samplingError) }

  package let errors = Self.metrics.map { metric in
    Measure<Subject>(
      Self.name(of: metric), "standard error due to viewer sampling: \(metric.phrase)", unit: metric.unit
    ) { $0[metric.name] ?? .nan }
  }

  private static func name(of metric: Metric) -> String { metric.name + "_se" }

  /// The standard error of a metric, if it has one.
  package static func error(of metric: Metric) -> Metric? {
    metric.isShown(.samplingError) ? Metrics.samplingErrors.all.first { $0.name == name(of: metric) } : nil
  }
}
