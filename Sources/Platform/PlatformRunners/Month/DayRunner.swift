import PlatformCore
import Scenarios
import SimEngine
import TextFormats

/// Plays the busiest hours of ordinary days that rest on visits, where players would get other traffic.
///
/// The same hours are simulated with players and with visits, and the difference corrects the bill. These runs do not
/// depend on the replication, so all replications share them. A calm platform needs none.
struct DayRunner {
  private(set) var days = PlayedDays()
  /// Whether only exact mode can play the limits.
  private var isExact = false

  /// One way to play: some hours, at all simulated sites or at a few whole ones.
  private struct Effort {
    let run: EventRun
    let work: Double
  }

  /// Loads that less of the traffic reaches are chance.
  private static let leastBusyShare = 0.005
  /// With more viewers for each server, the requests in flight are too even to reach the bound of `load_factor`.
  private static let mostSpillingViewers = 1_000.0
  /// The lengths that are tried, in minutes; the last one only in exact mode.
  private static let minutes: (day: Int64, evening: Int64, least: Int64, exact: Int64) = (1_440, 360, 120, 10)
  /// The few periods of exact mode also stand for those with this share of their demand, which differ by noise.
  private static let leastLoadInExactMode = 0.9
  /// The demand is level if no three hours have less than this share of the busiest ones.
  private static let levelDemand = (periods: 36, share: 0.8)
  /// A whole day is played if more of its busy traffic lies outside the evening.
  private static let mostBusyShareOutside = 0.25
  private static let sitesOfSlices = [4, 1]
  /// Players and steering settle before the measured hours, for at most half as long as these last.
  private static let lead = SimDuration.seconds(1_800)
  /// Overflow differs much between the evenings of a small platform, so it gets up to a week of them, until it has so many sessions.
  private static let steadyOverflow = (sessions: 15_000.0, evenings: 7)
  /// A full upstream link gets a fetch rate only if at most half of the viewers are played.
  private static let leastRateOnUpstreamLinks = 2

  init(_ parts: MonthParts, runs: BillRun, keepsGoing: () -> Bool) {
    let (scenario, cycle) = (parts.record.scenario.withoutEvents, parts.ordinary.week)
    guard parts.plan.playsEvents, parts.record.cacheRun != nil || parts.ordinary.basis != .run, !cycle.rows.isEmpty
    else { return }
    let demand = cycle.rates(.demand, of: Array(cycle.topology.places))
    let atLimits = LinkLimits(scenario, cycle.topology).demandAtLimits(in: cycle, demand: demand)
    let leastBusy = Self.leastBusyShare * demand.reduce(0, +)
    let ofLoad = [ShortcutLimit.fullLinks, .fullUpstreamLinks, .overflow].filter { limit in
      atLimits[limit, default: []].reduce(0, +) > leastBusy
    }
    let allDay = Self.limitsAtAnyLoad(of: scenario, in: cycle, pattern: runs.world.pattern)
    days.limits = allDay + ofLoad
    // The run's own players may show what no load explains.
    let collapse = parts.record.ordinaryCollapse.flatMap { limits.isEmpty || $0 == .failingServices ? $0 : nil }
    if let collapse { days.limits.append(collapse) }
    guard !limits.isEmpty else { return }
    isExact =
      collapse != nil || scenario.hasSlowLiveFetches(pattern: runs.world.pattern)
      || keepsCaches && scenario.cachesWithoutLiveCoalescing.contains(.edge)
      || limits.contains(.fullUpstreamLinks) && !scenario.cdn.tiers.allSatisfy(\.cache.coalesces)

    let busy = demand.indices.map { period in ofLoad.compactMap { atLimits[$0]?[period] }.max() ?? 0 }
    func beginsHour(_ period: Int) -> Bool {
      let clock = scenario.start + cycle.periods[period].lowerBound.sinceStart
      return clock.remainder(of: .seconds(3_600)) < TrafficAccounts.interval
    }
    func busiest(_ minutes: Int64) -> (period: Range<SimTime>, busy: Double) {
      let length = SimDuration.seconds(60) * minutes
      let series = RateSeries(periods: cycle.periods, rates: zip(demand, busy).map(+))
      let window = series.busiestWindow(of: length, canStart: beginsHour)
      let start = cycle.periods[window?.lowerBound ?? 0].lowerBound
      return (start..<start + length, busy[window ?? 0..<0].reduce(0, +))
    }
    let (day, evening) = (busiest(Self.minutes.day), busiest(Self.minutes.evening))
    let needsDay = !allDay.isEmpty || collapse != nil || evening.busy < (1 - Self.mostBusyShareOutside) * day.busy
    var periods = (needsDay ? [day.period] : []) + [evening.period, busiest(Self.minutes.least).period]
    if isExact { periods.append(busiest(Self.minutes.exact).period) }
    let efforts = periods.flatMap { self.efforts(in: $0, of: scenario, catalog: runs.world.catalog) }
    // Nothing tells at which load a collapse begins, so all loads are played if the budget allows.
    let playsAllLoads = collapse != nil && !Self.isLevel(demand)
    let preferredWork = playsAllLoads ? runs.budget : Work.share
    guard let effort = efforts.first(where: { $0.work <= preferredWork }) ?? efforts.min(by: { $0.work < $1.work }),
      effort.work <= runs.budget,
      let samples = play(effort, runs: runs, keepsGoing: keepsGoing)
    else { return }
    let holdsAtAnyLoad = !allDay.isEmpty || isExact && Self.isLevel(demand)
    let leastLoad = holdsAtAnyLoad ? 0 : isExact ? Self.leastLoadInExactMode : 1
    days.correction = PlayedCorrection(
      players: samples.players, visits: parts.repeated.added(to: samples.visits), leastLoad: leastLoad,
      changesMisses: keepsCaches)
    if let collapse, playsAllLoads, effort.run.scenario.duration < .day { days.partlyPlayed = [collapse] }
  }

  private static func isLevel(_ demand: [Double]) -> Bool {
    let sums = stride(from: 0, to: demand.count, by: levelDemand.periods).map {
      demand[$0...].prefix(levelDemand.periods).reduce(0, +)
    }
    return sums.min() ?? 0 >= levelDemand.share * (sums.max() ?? 0)
  }

  private static func limitsAtAnyLoad(of scenario: Scenario, in cycle: TrafficAccounts, pattern: SegmentPattern)
    -> [ShortcutLimit]
  {
    let topology = cycle.topology
    let spills = topology.caches.contains { link in
      guard let cache = topology.links[link].cache, cache.spillsOver else { return false }
      let (sent, all) = (cycle.peak(.sent, of: [link]), cycle.peak(.sent, of: Array(topology.places)))
      let viewers = Usage([(cycle, cycle.periods.map { _ in 1 })], keptShare: 1).peakViewers * sent / max(1, all)
      return viewers > 0 && viewers / Double(cache.servers) < mostSpillingViewers
    }
    let prefetches = scenario.cdn.edge.prefetch > 0 && scenario.cdn.edge.ownsSites && scenario.sessionsPerDay > 0
    let found: [(ShortcutLimit, Bool)] = [
      (.slowMisses, scenario.hasSlowMisses(pattern: pattern) || scenario.hasSlowLiveFetches(pattern: pattern)),
      (.spillOver, spills), (.prefetching, prefetches),
    ]
    return found.filter(\.1).map(\.0)
  }

  private var limits: [ShortcutLimit] { days.limits }
  private var concernsLinksToViewers: Bool { limits.contains(.fullLinks) || limits.contains(.overflow) }
  private var keepsCaches: Bool { limits.contains { $0 != .fullLinks && $0 != .overflow } }

  /// The ways to play a period, the most thorough first.
  private func efforts(in period: Range<SimTime>, of scenario: Scenario, catalog: Catalog) -> [Effort] {
    let length = period.upperBound - period.lowerBound
    let withLead = period.lowerBound - min(Self.lead, length / 2)..<period.upperBound
    guard var whole = scenario.runForBill(of: withLead, with: [], keepsCaches: keepsCaches) else { return [] }
    whole.scenario.catalog.isRedrawn = false
    whole.scenario.warmup = whole.scenario.duration - length
    if isExact { whole.scenario.mode = .exact }
    if limits.contains(.failingServices) {
      whole.scenario.services = scenario.services
      whole.scenario.cluster = scenario.cluster
      whole.scenario.cluster?.events = []
    }
    let cdn = scenario.cdn
    let hasLoad = concernsLinksToViewers || limits.contains(.fullUpstreamLinks) || isExact
    let areAlike = cdn.edge.listed.isEmpty && scenario.regions.isEmpty && scenario.network.sharedLinks.isEmpty
    let shareCache = keepsCaches && cdn.tiers.count > 1
    let slices = Self.sitesOfSlices.filter { $0 < scenario.simulatedEdgeSites && !shareCache && (areAlike || !hasLoad) }
    return ([nil] + slices).map { (sites: Int?) in
      var run = whole
      if let sites { run.scenario.scale.fraction = Double(sites) / Double(cdn.edge.sites) }
      run.scenario.viewers.chosenSampleRate = .number(sampleRate(of: run.scenario))
      let busyShare = limits.contains(.fullLinks) || limits.contains(.fullUpstreamLinks) ? 1.0 : 0
      var visits = run.scenario
      visits.mode = .caches
      let work = Work.of(run.scenario, catalog: catalog, busyShare: busyShare) + Work.of(visits, catalog: catalog)
      return Effort(run: run, work: work)
    }
  }

  /// Visits never wait for a miss, so slow misses need everyone played; they follow the players in all else.
  private func sampleRate(of run: Scenario) -> Int {
    let least = limits.contains(.fullUpstreamLinks) ? Self.leastRateOnUpstreamLinks : 1
    guard !limits.contains(.slowMisses) else { return least }
    let liveS = run.live.reduce(0) { $0 + run.expectedViewing(of: $1).seconds } * PlatformScale(scenario: run).keptShare
    let viewers = (ViewerSample.expectedSessions(run) * run.regularSessionS + liveS) / run.duration.seconds
    let shares = run.cdn.edge.siteShares.prefix(run.simulatedEdgeSites)
    let atSites = shares.map { viewers * $0 / shares.reduce(0, +) }
    let rate = concernsLinksToViewers ? BillRun.sampleRate(for: atSites, in: run) : Int(viewers / BillRun.mostPlayers)
    return max(least, min(rate, ViewerSettings.highestSampleRate))
  }

  /// The measured periods of all evenings; both modes have the same viewers and the same sample of the segments.
  private func play(_ effort: Effort, runs: BillRun, keepsGoing: () -> Bool)
    -> (players: TrafficAccounts, visits: TrafficAccounts)?
  {
    var played = effort.run
    played.scenario.cdn.chosenSampleRate = SegmentSample.rate(scenario: played.scenario, catalog: runs.world.catalog)
    var visited = played
    visited.scenario.mode = .caches
    let wanted = (Self.steadyOverflow.sessions / max(1, ViewerSample.expectedSessions(played.scenario))).rounded(.up)
    // A record has the same viewers on every attempt.
    let varies = limits.contains(.overflow) && played.scenario.viewers.recording == nil
    let evenings = varies ? min(Self.steadyOverflow.evenings, Int(min(wanted, Work.share / effort.work))) : 1
    let start = played.start + played.scenario.warmup
    var all: (players: TrafficAccounts, visits: TrafficAccounts)?
    for evening in 0..<UInt64(max(1, evenings)) {
      guard
        let players = runs.accounts(of: played, replication: evening, keepsGoing: keepsGoing)?
          .filter({ $0.lowerBound >= start }),
        let visits = runs.accounts(of: visited, replication: evening, keepsGoing: keepsGoing)?
          .resampled(to: players.periods)
      else { return nil }
      all = all ?? (players[[]], visits[[]])
      all?.players.append(players)
      all?.visits.append(visits)
    }
    return all
  }
}
