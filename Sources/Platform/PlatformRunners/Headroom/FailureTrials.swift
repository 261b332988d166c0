import CDNModel
import PlatformCore
import Scenarios
import SimEngine
import TextFormats

/// Five minutes of a failure, from the caches that a normal run has at that time.
struct FailureTrial {
  enum Phase {
    case outage
    /// The site is back with an empty disk, and has all its viewers again.
    case coldReturn
  }

  /// The link of a site, a cache or a provider.
  let failed: Int
  let phase: Phase
  let period: Range<SimTime>
  let isOfProvider: Bool
  /// Where the viewers of a failed site go; for a provider, the share of its own viewers that each site then serves.
  let route: VisitRouting.Route
  /// The caches whose requests or content change, a failed one first.
  let touched: [Int]
  /// Whether the sites also get the titles that `cdn.hot_titles` sends to the failed provider.
  var movesTitles = false

  init(_ phase: Phase, of failed: Int, in period: Range<SimTime>, route: VisitRouting.Route, _ topology: Topology) {
    self.failed = failed
    self.phase = phase
    self.period = period
    self.route = route
    isOfProvider = topology.links[failed].kind == .provider
    let lowest =
      (isOfProvider ? [] : [failed]) + route.map(\.place).filter { $0 != failed && topology.sites.contains($0) }
    touched = lowest + topology.caches(above: lowest)
  }
}

/// Simulates failures on copies of the caches that they touch, while a cache run without failures goes on.
struct FailureTrials {
  let run: CacheRun
  let jobs: Int
  private var topology: Topology { run.world.topology }

  /// For each trial the byte miss ratio of each touched cache, if it had requests; `nil` if stopped.
  ///
  /// - Parameter keepsGoing: told the share of the work that is done.
  func missRatios(of trials: [FailureTrial], keepsGoing: (Double) -> Bool) throws -> [[Double?]]? {
    guard trials.contains(where: { !$0.touched.isEmpty }) else { return trials.map { _ in [] } }
    let originals = trials.indices.map { index in trials.firstIndex { areAlike($0, trials[index]) } ?? index }
    let distinct = trials.indices.filter { originals[$0] == $0 && !trials[$0].touched.isEmpty }.sorted {
      (trials[$0].period.lowerBound, $0) < (trials[$1].period.lowerBound, $1)
    }
    // Caches that cannot be copied need a replay of their history for each trial.
    let isCopyable = try run.batches.plans[0].hierarchy(sites: [0], includesProviders: false).isCopyable
    let passes = isCopyable ? [distinct] : distinct.map { [$0] }
    var ratios = trials.map { _ in [Double?]() }
    for (number, pass) in passes.enumerated() {
      let found = try replay(pass.map { trials[$0] }) { keepsGoing((Double(number) + $0) / Double(passes.count)) }
      if let failure = run.pluginFailure { throw failure }
      guard let found else { return nil }
      for (index, own) in zip(pass, found) { ratios[index] = own }
    }
    return originals.map { ratios[$0] }
  }

  /// Whether two trials touch equal caches in the same way.
  private func areAlike(_ one: FailureTrial, _ other: FailureTrial) -> Bool {
    let scenario = run.world.scenario
    func audience(_ link: Int) -> [[Double]] {
      (topology.sites.contains(link) ? [link] : topology.sites.filter { topology.links[$0].parent == link })
        .map { [topology.shares[$0], Double(scenario.regionNumber(ofSite: $0))] }
    }
    return one.phase == other.phase && one.period == other.period && one.isOfProvider == other.isOfProvider
      && scenario.viewers.recording == nil && (one.failed == other.failed || !one.movesTitles && !other.movesTitles)
      && one.route.map(\.share) == other.route.map(\.share)
      && one.touched.elementsEqual(other.touched) {
        topology.links[$0].parent.map(one.touched.firstIndex) == topology.links[$1].parent.map(other.touched.firstIndex)
          && audience($0) == audience($1) && topology.links[$0].cache == topology.links[$1].cache
      }
  }

  /// Replays the groups that some trials touch, and makes each trial when its time has come.
  private func replay(_ trials: [FailureTrial], keepsGoing: (Double) -> Bool) throws -> [[Double?]]? {
    let world = run.world
    let touched = Set(trials.flatMap(\.touched))
    let sites = world.visitPlan.groups.all.filter { !touched.isDisjoint(with: $0 + topology.caches(above: $0)) }
      .flatMap(\.self)
    let normal = try run.batches.plans[0].hierarchy(sites: sites, includesProviders: false)
    let copies = trials.count > 1 ? try run.batches.plans[0].hierarchy(sites: sites, includesProviders: false) : normal
    let visits = RoutedVisits(world.visitPlan, for: [normal], windows: CacheRunWindows(lastDays: 0), isHistory: false)
    visits.logsAllTitles = trials.contains(where: \.movesTitles)
    let links = sites + topology.providers.prefix(normal.shieldedProviders.count) + topology.caches(above: sites)
    var start = SimTime.zero
    if let saved = run.checkpoint, saved.time <= trials[0].period.lowerBound,
      saved.restore(normal, links: links, visits)
    {
      start = saved.time
    } else if world.history?.pass(through: [normal], jobs: jobs, keepsGoing: { keepsGoing(0) }) == false {
      return nil
    }
    let replay = run.replay(visits, through: [normal], from: start, jobs: jobs)
    var ratios: [[Double?]] = []
    while ratios.count < trials.count {
      let period = trials[ratios.count].period
      guard
        replay.advance(
          to: period.lowerBound, keepsGoing: { keepsGoing(replay.now.sinceStart / world.scenario.duration) })
      else { return nil }
      replay.beforeCommit = {
        for trial in trials where trial.period == period {
          ratios.append(simulate(trial, on: copies, from: normal, links: links, visits))
        }
      }
      _ = replay.advance(to: period.upperBound) { true }
      replay.beforeCommit = nil
    }
    return ratios
  }

  /// - Parameters:
  ///   - copies: the caches that the trial may change; the normal ones, if it is their last use.
  ///   - links: that of each cache.
  private func simulate(
    _ trial: FailureTrial, on copies: CacheHierarchy, from normal: CacheHierarchy, links: [Int], _ visits: RoutedVisits
  ) -> [Double?] {
    var logs = Dictionary(uniqueKeysWithValues: zip(links, visits.served))
    for (site, share) in trial.route where trial.isOfProvider {
      guard var requested = normal.sites.firstIndex(of: site).map({ visits.requested[$0] }) else { continue }
      for (side, entries) in zip(TitleSide.allCases, requested.entriesOffEdge) {
        guard let place = run.world.titleRouting?.provider(of: side, site: site),
          topology.links[trial.failed].members.contains(place)
        else { continue }
        requested.entries += entries
        requested.entries.sortByTime()
        logs[place] = []
      }
      logs[site] = requested.divided(by: requested.totals.map { _ in [(site, share)] })[site]
    }
    if trial.phase == .outage, let index = normal.sites.firstIndex(of: trial.failed) {
      let requested = visits.requested[index]
      let moved = requested.divided(by: requested.totals.map { _ in trial.route })
      logs[trial.failed] = []
      for site in trial.touched { logs[site]? += moved[site] ?? [] }
    }
    var ratios: [Int: Double] = [:]
    for (link, (copy, original)) in zip(links, zip(copies.all, normal.all)) {
      var log = logs[link] ?? []
      var upstream = log
      if !trial.touched.contains(link) {
        guard topology.caches(above: [link]).contains(where: trial.touched.contains) else { continue }
        upstream = original.expectedMisses(of: log)
      } else if link != trial.failed || trial.phase == .coldReturn {
        if copy !== original { copy.servers.copyState(of: original.servers) }
        if link == trial.failed { copy.restore(copy.fail(copy.allServers, losesContent: true)) }
        log.sortByTime()
        upstream = copy.consume(log, until: nil)
      }
      if case let asked = copy.requestedBytes(in: log), asked > 0 {
        ratios[link] = copy.requestedBytes(in: upstream) / asked
      }
      let fills = original.fills
      logs[topology.links[link].parent ?? topology.origin, default: []] += upstream + original.takeFillLog()
      original.fills = fills
    }
    return trial.touched.map { ratios[$0] }
  }
}

extension CacheContent {
  /// The requests of a few minutes that would miss, without changing the cache.
  fileprivate func expectedMisses(of log: [LoggedRequest]) -> [LoggedRequest] {
    var missed: [SegmentKey: Int] = [:]
    return log.filter { entry in
      guard entry.kind == .demand, !peek(entry.key, standIn: entry.key, at: entry.at).outcome.isHit else {
        return false
      }
      let earlier = missed[entry.key] ?? 0
      missed[entry.key] = earlier + 1
      return earlier == 0 || !wouldStore(entry.key, earlierMisses: earlier - 1)
    }
  }
}
