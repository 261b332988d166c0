package import NetModel
package import Scenarios
import SimEngine

/// Who is played in a run: one viewer in so many at each site.
///
/// It is decided before the run, and is the same in all replications. Sites that may exchange viewers have one rate,
/// unless there are live viewers, who take long to play.
package struct ViewerSample: Sendable, Equatable {
  package typealias Reason = FullPlayReason

  /// The value of `viewers.sample_rate`, with `"auto"` resolved for links that cannot fill.
  private let nominalRate: Int
  /// By site.
  private var rates: [Int]
  /// By site; `nil` where viewers are sampled, or `rate` is 1.
  package private(set) var reasons: [Reason?]
  /// The share of the played segments that is expected on links which may be full.
  package private(set) var busyShare = 0.0
  private var movesViewers = false
  private let hasLiveViewers: Bool
  private var groups: ExchangeGroups

  /// The simultaneous players that a link needs to behave like the whole one.
  package static let leastPlayers = 100
  /// The utilisation from which on a link needs them.
  package static let nearlyFullFrom = 0.9
  /// `"auto"` keeps so many, as long as that takes no more than these sessions.
  private static let amplePlayers = 400.0
  private static let cheapSessions = 40_000.0
  /// The sessions that `"auto"` plays of a medium platform.
  private static let automaticSessions = 141_000.0
  /// Beyond so many sessions, the rate tends to the second number of played ones.
  private static let largePlatform = (from: 700_000.0, sessions: 24_000.0)
  /// The sessions that `"auto"` plays at least in a slice, or in a short run.
  private static let leastSessions = 20_000.0
  /// A shorter run has the rate of one of this length, as far as `leastSessions` allows.
  private static let evening = SimDuration.seconds(4 * 3_600)

  /// Decides from the scenario's demand and failures.
  package init(scenario: Scenario, pattern: SegmentPattern, edgeTrace: CapacityTrace?, seed: UInt64, jobs: Int = 1) {
    hasLiveViewers = scenario.hasLiveViewers
    nominalRate = Self.rate(of: scenario)
    rates = Array(repeating: nominalRate, count: scenario.kind == .platform ? scenario.simulatedEdgeSites : 0)
    reasons = rates.map { _ in nil }
    groups = ExchangeGroups(sites: rates.count)
    guard nominalRate > 1, !rates.isEmpty else { return }
    guard scenario.runsFast else {
      playEveryone(because: .exactMode)
      return
    }
    let scenario = scenario.viewers.sampleRate == nil ? scenario.withFirstHourOfLiveEvents : scenario
    let steering = Steering(scenario: scenario, sites: rates.count)
    movesViewers = scenario.titleRouting != nil || steering.movesViewers
    let forecast = TrafficForecast.shared(
      scenario: scenario.withoutIdleChannels, pattern: pattern, seed: seed, jobs: jobs)
    let risks = SiteRisks(scenario: scenario, forecast: forecast, edgeTrace: edgeTrace, steering: steering)
    groups = risks.groups
    let shares = Array(scenario.cdn.edge.siteShares.prefix(rates.count))
    if scenario.viewers.sampleRate == nil {
      let affected = zip(shares, risks.sites).filter { movesViewers || $1.viewers.isFinite }.reduce(0) { $0 + $1.0 }
      let cheap = Self.workInSessions(scenario) * affected / shares.reduce(0, +) / Self.cheapSessions
      let highest = risks.sites.map { risk in
        let viewers = min(risk.viewers, risks.viewersElsewhere)
        return min(Double(nominalRate), viewers / Double(Self.leastPlayers), max(viewers / Self.amplePlayers, cheap))
      }
      // One tiny site must not make a large live audience play everyone.
      let lowest = hasLiveViewers && movesViewers && cheap >= 2 && highest.contains { $0 >= 2 } ? 2.0 : 1
      for (site, rate) in highest.enumerated() { lower(site, to: Int(max(lowest, rate)), because: .edgeLink) }
      equalise()
    }
    let played = zip(shares, rates).map { $0 / Double($1) }
    busyShare = zip(played, risks.sites).reduce(0) { $0 + $1.0 * $1.1.trafficShare } / played.reduce(1e-30, +)
  }

  mutating func lower(_ site: Int, to rate: Int, because reason: Reason?) {
    guard rate < rates[site] else { return }
    rates[site] = rate
    if rate == 1 { reasons[site] = reason }
  }

  private mutating func equalise() {
    guard movesViewers, !hasLiveViewers || rates.contains(1) else { return }
    // A site that plays everyone has no visits, and could take none from another group.
    let leaders = rates.contains(1) ? rates.map { _ in 0 } : groups.leaders
    let lowest = Dictionary(zip(leaders, rates), uniquingKeysWith: min)
    for (site, leader) in leaders.enumerated() { lower(site, to: lowest[leader] ?? 1, because: .steering) }
  }

  /// The highest rate of any site; the nominal one if everyone is played.
  package var rate: Int { sampledSites > 0 ? rates.max() ?? 1 : nominalRate }

  /// The value of `viewers.sample_rate`, with `"auto"` resolved.
  package static func rate(of scenario: Scenario) -> Int {
    guard scenario.kind == .platform, !scenario.runsCachesOnly else { return 1 }
    if let given = scenario.viewers.sampleRate { return given }
    let run = scenario.withFirstHourOfLiveEvents
    let whole = automaticRate(sessions: workOfEvening(run))
    return Int(max(1, min(Double(whole), workInSessions(run) / leastSessions)))
  }

  /// The work of playing everyone on the whole platform, if a shorter run went on like this for an evening.
  private static func workOfEvening(_ scenario: Scenario) -> Double {
    workInSessions(scenario) / PlatformScale(scenario: scenario).keptShare * max(1, evening / scenario.duration)
  }

  /// The rate that `"auto"` chooses for so many sessions.
  package static func automaticRate(sessions: Double) -> Int {
    let rate = max(sessions / automaticSessions, (sessions - largePlatform.from) / largePlatform.sessions)
    return Int(max(1, min(Double(ViewerSettings.highestSampleRate), rate)))
  }

  /// The on-demand sessions that arrive at the simulated sites during the run.
  package static func expectedSessions(_ scenario: Scenario) -> Double {
    let (demand, end) = (ArrivalRates(scenario: scenario), scenario.duration.seconds)
    let sites = PlatformScale(scenario: scenario).keptShare * Double(scenario.cdn.edge.sites)
    let premieres = [demand.premiere, demand.ownPremiere].reduce(0) { $0 + ($1?.expectedArrivals(until: end) ?? 0) }
    return premieres * sites + demand.regular.expectedArrivals(until: end) * sites
  }

  /// The live sessions at the simulated sites, and the segments and the chunks that they get during the run.
  ///
  /// - Parameter asVisits: whether to count weighted visits instead of viewers.
  package static func expectedLive(_ scenario: Scenario, asVisits: Bool = false) -> (
    sessions: Double, segments: Double, pieces: Double
  ) {
    let weights = asVisits ? scenario.visitWeights : scenario.live.map { _ in 1 }
    return zip(scenario.live, weights).reduce((0, 0, 0)) { sum, weighted in
      let channel = weighted.0
      let (sessions, seconds) = scenario.expectedViewing(of: channel)
      let kept = PlatformScale(scenario: scenario).keptShare / Double(weighted.1)
      return (
        sum.0 + sessions * kept, sum.1 + seconds * kept / channel.segment.seconds,
        sum.2 + seconds * kept / channel.piece.seconds
      )
    }
  }

  /// The work of playing everyone, in sessions on demand; one of these takes as long as 105 live segments or 420 chunks.
  private static func workInSessions(_ scenario: Scenario) -> Double {
    let live = expectedLive(scenario)
    return expectedSessions(scenario) + live.segments / 105 + live.pieces / 420
  }

  /// One viewer in so many is played at a site or a provider.
  package func rate(ofSite site: Int) -> Int { site < rates.count ? rates[site] : rates.first ?? 1 }

  /// The rate of each site, if players move between sites with different rates; otherwise empty.
  var mixedRates: [Int] { movesViewers && hasLiveViewers && rates.contains { $0 != rates[0] } ? rates : [] }

  /// The number of sites at which viewers are sampled.
  package var sampledSites: Int { rates.count { $0 > 1 } }

  /// The share of the simulated viewers that is played.
  package func playedShare(of scenario: Scenario) -> Double {
    let shares = scenario.cdn.edge.siteShares
    let weights = reasons.indices.map { shares[$0] }
    let all = weights.reduce(0, +)
    return all > 0 ? weights.enumerated().reduce(0) { $0 + $1.element / Double(rate(ofSite: $1.offset)) } / all : 1
  }

  package mutating func playEveryone(because reason: Reason) {
    guard sampledSites > 0 else { return }
    rates = rates.map { _ in 1 }
    reasons = reasons.map { _ in reason }
  }

  /// Also plays whoever another configuration of a comparison does, unless that one runs in exact mode.
  package mutating func include(playersOf other: ViewerSample) {
    for (site, reason) in zip(rates.indices, other.reasons) where other.nominalRate > 1 && reason != .exactMode {
      lower(site, to: other.rates[site], because: reason)
    }
    movesViewers = movesViewers || other.movesViewers
    if other.movesViewers { groups.formUnion(other.groups) }
    equalise()
  }
}

extension Scenario {
  /// The same run, long enough for the first hour of each live event that begins in it.
  ///
  /// A crowd has caused little work when it has just arrived, but all of it would be played at once.
  fileprivate var withFirstHourOfLiveEvents: Scenario {
    guard hasLiveEvent, viewers.recording == nil else { return self }
    var longer = self
    for occurrence in occurrences where occurrence.event.kind == .live && occurrence.span.lowerBound < .zero + duration
    {
      let end = min(occurrence.span.upperBound, occurrence.span.lowerBound + .seconds(3_600))
      longer.duration = max(longer.duration, end.sinceStart)
    }
    return longer.occurrences.map(\.span) == occurrences.map(\.span) ? longer : self
  }
}
