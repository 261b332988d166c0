package import NetModel
package import Scenarios
import SimEngine

/// Who is played in a run: one viewer in `rate`, and everyone at the sites that have a reason for it.
///
/// It is decided before the run, and is the same in all replications.
package struct ViewerSample: Sendable, Equatable {
  /// Why a site plays everyone.
  package enum Reason: Sendable, CaseIterable {
    case exactMode
    case export
    case liveViewers
    case upstreamFailure
    /// An earlier attempt found an upstream link nearly full.
    case upstreamLink
    case edgeLink
    case steering
    /// No longer occurs; its metric is kept for conditions that use it.
    case backEnd
  }

  package private(set) var rate: Int
  /// By site; `nil` where viewers are sampled, or `rate` is 1.
  package private(set) var reasons: [Reason?]

  /// The sessions that `"auto"` plays at least: on the whole platform, and in a slice.
  private static let automaticSessions = 145_000.0
  private static let leastSessions = 20_000.0

  /// Decides from the scenario's demand and failures.
  package init(scenario: Scenario, pattern: SegmentPattern, edgeTrace: CapacityTrace?, seed: UInt64) {
    rate = Self.rate(of: scenario)
    reasons = Array(repeating: nil, count: scenario.kind == .platform ? scenario.simulatedEdgeSites : 0)
    guard rate > 1 else { return }
    if let reason = Self.reasonToPlayEveryone(in: scenario) {
      playEveryone(because: reason)
      return
    }
    let forecast = TrafficForecast.shared(scenario: scenario, pattern: pattern, seed: seed)
    let risks = SiteRisks(scenario: scenario, forecast: forecast, edgeTrace: edgeTrace)
    let (mayFill, maySteer) = (risks.linksThatMayFill, risks.sitesThatMaySteer)
    reasons = reasons.indices.map { site in
      if mayFill.contains(site) { return .edgeLink }
      return maySteer.contains(site) ? .steering : nil
    }
  }

  /// The value of `viewers.sample_rate`, with `"auto"` resolved.
  package static func rate(of scenario: Scenario) -> Int {
    guard scenario.kind == .platform, !scenario.runsCachesOnly else { return 1 }
    if let given = scenario.viewers.sampleRate { return given }
    let sessions = expectedSessions(scenario)
    let whole = automaticRate(sessions: sessions / PlatformScale(scenario: scenario).keptShare)
    return Int(max(1, min(Double(whole), sessions / leastSessions)))
  }

  /// The rate that `"auto"` chooses for so many sessions.
  package static func automaticRate(sessions: Double) -> Int {
    Int(max(1, min(Double(ViewerSettings.highestSampleRate), sessions / automaticSessions)))
  }

  /// The on-demand sessions that arrive at the simulated sites during the run.
  package static func expectedSessions(_ scenario: Scenario) -> Double {
    let (demand, end) = (ArrivalRates(scenario: scenario), scenario.duration.seconds)
    let sites = PlatformScale(scenario: scenario).keptShare * Double(scenario.cdn.edge.sites)
    let premieres = [demand.premiere, demand.ownPremiere].reduce(0) { $0 + ($1?.expectedArrivals(until: end) ?? 0) }
    return premieres * sites + demand.regular.expectedArrivals(until: end) * sites
  }

  private static func reasonToPlayEveryone(in scenario: Scenario) -> Reason? {
    if !scenario.runsFast { return .exactMode }
    // A channel's audience is spread over all sites.
    if scenario.live.contains(where: { $0.audience.viewers > 0 }) { return .liveViewers }
    return scenario.hasUpstreamOutage ? .upstreamFailure : nil
  }

  /// One viewer in so many is played at a site.
  package func rate(ofSite site: Int) -> Int { site < reasons.count && reasons[site] == nil ? rate : 1 }

  /// The number of sites at which viewers are sampled.
  package var sampledSites: Int { reasons.indices.count { rate(ofSite: $0) > 1 } }

  /// The share of the simulated viewers that is played.
  package func playedShare(of scenario: Scenario) -> Double {
    let shares = scenario.cdn.edge.siteShares
    let weights = reasons.indices.map { shares[$0] }
    let all = weights.reduce(0, +)
    return all > 0 ? weights.enumerated().reduce(0) { $0 + $1.element / Double(rate(ofSite: $1.offset)) } / all : 1
  }

  package mutating func playEveryone(because reason: Reason) {
    if sampledSites > 0 { reasons = reasons.map { _ in reason } }
  }

  /// Plays everyone wherever another configuration of a comparison does, unless that one runs in exact mode.
  package mutating func include(fullSitesOf other: ViewerSample) {
    for (site, reason) in zip(reasons.indices, other.reasons) where rate(ofSite: site) > 1 && reason != .exactMode {
      reasons[site] = reason
    }
  }
}
