package import CDNModel
package import NetModel
package import PlatformCore
package import Scenarios
import SimEngine

/// Runs scenarios with `"fidelity": "caches"`: nobody is played, and all sessions reach the caches as visits.
///
///     visits --routing--> edge caches --misses and fills--> regional cache --> shield --> origin
///
/// This is the history of other runs, observed window by window. Configurations that differ in cache settings only share
/// the visits, and each has the results that it would have alone.
package struct CacheRun {
  private let scenarios: [Scenario]
  let world: WorldPlan
  let batches: CacheBatches
  private let bounds: EdgeBounds?
  /// Gets the CPU time of the visits.
  var phases: PhaseTimes?
  /// Gets the state of the first scenario at its time.
  var checkpoint: ReplayCheckpoint?
  /// Whether the run has no time series, and so needs no totals of its warm-up.
  package var skipsWarmupTotals = false

  /// A fill counts from the start of the step in which it arrives, so steps are short.
  private static let longestStep = SimDuration.seconds(900)

  /// - Parameter scenarios: they differ in cache settings only, and have one sampling rate.
  /// - Throws: `PolicyFailure` where a policy cannot work with its disk.
  package init(
    _ scenarios: [Scenario], pattern: SegmentPattern, edgeTrace: CapacityTrace?, identity: RunIdentity,
    addsBounds: Bool = false
  ) throws(PolicyFailure) {
    let modelled = scenarios.map(\.withoutOmissions)
    let catalog = Catalog.shared(scenario: modelled[0], pattern: pattern, identity: identity)
    world = WorldPlan(
      scenario: modelled[0], scale: PlatformScale(scenario: modelled[0]), catalog: catalog, pattern: pattern,
      identity: identity, edgeTrace: edgeTrace)
    self.scenarios = scenarios
    batches = try CacheBatches(modelled, in: world)
    bounds = addsBounds ? EdgeBounds(modelled, in: world, sample: batches.plans[0].sample) : nil
    for plan in batches.plans {
      precondition(plan.sample.rate == batches.plans[0].sample.rate, "a comparison has one sampling rate")
      let (cdn, load) = (plan.scenario.cdn, CacheLoad(sampleRate: plan.sample.rate, objectCount: 0))
      let edges = (0..<min(world.scale.keptSites, max(1, cdn.edge.listed.count))).map { cdn.edge.cache(ofSite: $0) }
      for cache in edges + [cdn.regional?.tier.cache, cdn.shield?.cache] {
        _ = try cache?.makeCache(for: load, seed: 0)
      }
    }
  }

  var catalog: Catalog { world.catalog }
  /// For each scenario, after the run; empty unless bounds were asked for.
  package var boundMisses: [BoundMisses] { bounds?.misses ?? [] }
  /// The failure of a plug-in in the first scenario.
  var pluginFailure: PolicyFailure? { batches.plans[0].pluginFailure.value }

  /// The record of each scenario, without its month; `nil` if the run was stopped.
  ///
  /// - Parameter keepsGoing: told the share of the work that is done.
  func records(branches: Bool, jobs: Int, keepsGoing: (Double) -> Bool) -> [RunRecord]? {
    traffic(branches: branches, jobs: jobs, keepsGoing: keepsGoing).map { found in
      found.indices.map { record(of: $0, found[$0]) }
    }
  }

  /// The record of a run that was stopped; some of its sites have not begun, so nothing is observed.
  var stoppedRecord: RunRecord {
    let windows = CacheRunWindows(world.scenario, until: .zero + .nanoseconds(1))
    let traffic = PlatformTraffic(world.scenario, world.visitPlan, windows: windows)
    traffic.finish()
    return record(of: 0, (traffic, nil))
  }

  private func record(of number: Int, _ found: Findings) -> RunRecord {
    let (scenario, topology) = (found.traffic.scenario, found.traffic.topology)
    let accounts = CacheRunAccounts(found.traffic, tcp: world.profile.tcp)
    let reached = accounts.moments[accounts.moments.count - 1]
    var record = RunRecord(
      scenario: scenario, scale: world.scale, catalog: world.catalog, identity: world.identity, reached: reached,
      viewerSample: ViewerSample(scenario: scenario, pattern: world.pattern, edgeTrace: nil, seed: world.identity.seed),
      components: reached == .zero + scenario.duration ? world.ingestRecords : [])
    record.cacheRun = accounts
    if var sampling = found.sampling {
      sampling.estimateError(
        from: topology.sites.reduce(into: CacheTally()) { $0.add(accounts.sampled(at: $1)) },
        requestedBytes: topology.sites.reduce(0) { $0 + accounts.measured(place: $1).cache.requestedBytes })
      record.fastMode = FastModeRecord(sampling: sampling, exactFrom: nil, waitingShare: 0, evictedShare: 0)
    }
    record.ranks = world.ranks
    record.hotSetChanges = world.titleRouting?.changes ?? []
    record.omissions = scenarios[number].omissions
    record.pluginFailure = batches.plans[number].pluginFailure.value
    return record
  }

  typealias Findings = (traffic: PlatformTraffic, sampling: SamplingRecord?)

  /// The traffic of each scenario; `nil` if the run was stopped.
  ///
  /// - Parameters:
  ///   - skipsEqualGroups: whether equal groups of sites copy the traffic of the first, as they do in the history.
  ///   - branches: whether the traffic without the events is simulated too.
  func traffic(
    in given: CacheRunWindows? = nil, skipsEqualGroups: Bool = false, branches: Bool = false,
    jobs: Int, keepsGoing: (Double) -> Bool
  ) -> [Findings]? {
    var windows = given ?? CacheRunWindows(world.scenario, until: .zero + world.scenario.duration)
    if skipsWarmupTotals { windows.skipWarmupTotals() }
    let branch = branches ? EventFreeBranch(of: self, windows: windows) : nil
    var found: [Findings] = batches.plans.map { (PlatformTraffic($0.scenario, world.visitPlan, windows: windows), nil) }
    let isComplete = try? batches.forEach(skipsEqualGroups: skipsEqualGroups, jobs: jobs, keepsGoing: keepsGoing) {
      batch in
      run(batch, windows, branch, into: &found, jobs: jobs, keepsGoing: keepsGoing)
    }
    guard let isComplete else { preconditionFailure("the caches were checked") }
    guard isComplete else { return nil }
    for (traffic, _) in found { traffic.finish() }
    let hasBranched = branch?.complete(found.map(\.traffic), skipsEqualGroups: skipsEqualGroups, jobs: jobs) {
      keepsGoing(1)
    }
    return hasBranched == false ? nil : found
  }

  /// The replay of some visits from a time of the run on.
  ///
  /// - Parameter variant: the scenario whose events apply, if it is not that of the run.
  func replay(
    _ visits: RoutedVisits, through hierarchies: [CacheHierarchy], from start: SimTime = .zero,
    of variant: Scenario? = nil, jobs: Int
  )
    -> CacheReplay
  {
    let scenario = variant ?? world.scenario
    let replay = CacheReplay(visits, through: hierarchies, from: start, longestStep: Self.longestStep, jobs: jobs)
    replay.originDowntimes = scenario.originDowntimes
    // Ledgers count failures by step, and a live segment is fetched in the step of its first request.
    guard !scenario.hasContinuousChannel else { return replay }
    let failures = scenario.troubleSpans.map { $0.lowerBound..<$0.upperBound }
    let live = scenario.occurrences.filter { $0.event.kind == .live }.map(\.span)
    let steps = Int64(CacheHistory.step(sampleRate: batches.plans[0].sample.rate) / Self.longestStep)
    let isSparse = scenario.sessionsPerDay < 1e6 && batches.plans[0].sample.rate > 60
    replay.batching = (isSparse ? .day / 2 : Self.longestStep * max(1, steps), failures + live)
    return replay
  }

  private func run(
    _ batch: CacheBatches.Batch, _ windows: CacheRunWindows, _ branch: EventFreeBranch?, into found: inout [Findings],
    jobs: Int,
    keepsGoing: (Double) -> Bool
  ) -> Bool {
    let sites = batch.hierarchies[0].sites
    let bounded = batch.configurations.contains(0) ? bounds?.begin(sites: sites, jobs: jobs) ?? [] : []
    let visits = RoutedVisits(world.visitPlan, for: batch.hierarchies, windows: windows, isHistory: false)
    visits.phases = phases
    let replay = replay(visits, through: batch.hierarchies, jobs: jobs)
    replay.observe(in: windows)
    func goesOn() -> Bool { keepsGoing(batch.progress(replay.now.sinceStart / world.scenario.duration)) }
    func advance(through ends: [SimTime]) -> Bool {
      replay.advance(through: ends) {
        if !bounded.isEmpty { Array(zip(bounded, visits.served)).each(jobs: jobs) { $0.consume($1) } }
        return goesOn()
      }
    }
    let branchTime = branch?.start(in: replay) ?? .distantFuture
    for span in windows.spans {
      if replay.now == checkpoint?.time { checkpoint?.save(batch.hierarchies[0], visits, of: self) }
      let ends = Array(windows.ends[span])
      if let branch, (replay.now..<ends[ends.count - 1]).contains(branchTime) {
        guard advance(through: ends.filter { $0 <= branchTime }),
          branch.finish(batch, from: replay, visits, into: found.map(\.traffic), jobs: jobs, keepsGoing: goesOn)
        else { return false }
      }
      guard advance(through: ends) else { return false }
      replay.snapshot()
    }
    bounds?.end(bounded)
    for (index, number) in batch.configurations.enumerated() {
      found[number].traffic.add(sites: sites, visits.totals, replay.ledgers[index])
      if found[number].sampling?.add(batch.hierarchies[index], scenario: scenarios[number]) == nil {
        found[number].sampling = SamplingRecord(batch.hierarchies[index], scenario: scenarios[number])
      }
    }
    return true
  }
}
