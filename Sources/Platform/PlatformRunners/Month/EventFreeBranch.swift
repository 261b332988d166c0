import CDNModel
import PlatformCore
import Scenarios
import SimEngine

/// Simulates what a cache run would be without its events, with the same viewers and the same sample.
///
///     warm-up --- ordinary time ---+--- events ---------> the run
///                                  '--- no events ------> the branch
///
/// The branch copies the caches and the visits before the first event. A design that cannot be copied runs again.
struct EventFreeBranch {
  private let run: CacheRun
  private let windows: CacheRunWindows
  private let scenario: Scenario
  /// Its routes and links do not fail.
  private let plan: VisitPlan

  init(of run: CacheRun, windows: CacheRunWindows) {
    let world = run.world
    self.run = run
    self.windows = windows
    scenario = world.scenario.withoutEvents
    guard world.scenario.hasTrouble else {
      plan = world.visitPlan
      return
    }
    let working = WorldPlan(
      scenario: world.scenario.withoutFailures, scale: world.scale, catalog: world.catalog, pattern: world.pattern,
      identity: world.identity, edgeTrace: world.edgeTrace, visits: world.visits)
    plan = working.visitPlan
  }

  /// The last time before the events at which a step of a replay ends anyway, so that branching changes no result.
  func start(in replay: CacheReplay) -> SimTime {
    let original = run.world.scenario
    let firstEvent = original.occurrences.reduce(original.firstEvent) { min($0, $1.span.lowerBound) }
    let step = replay.batching?.length ?? TrafficAccounts.interval
    return windows.ends.last { $0 <= firstEvent && $0.sinceStart.remainder(of: step) == .zero } ?? .zero
  }

  /// Runs copies of a batch to the end, and adds them to `eventFree` of their designs; returns `false` if it was stopped.
  func finish(
    _ batch: CacheBatches.Batch, from original: CacheReplay, _ originalVisits: RoutedVisits,
    into traffic: [PlatformTraffic],
    jobs: Int, keepsGoing: () -> Bool
  ) -> Bool {
    let copies = batch.configurations.enumerated().compactMap { index, design in
      copy(batch.hierarchies[index], of: run.batches.plans[design]).map { (index: index, design: design, caches: $0) }
    }
    guard let sites = copies.first?.caches.sites else { return true }
    let visits = RoutedVisits(plan, for: copies.map(\.caches), windows: windows, isHistory: false)
    visits.continueWithoutEvents(originalVisits)
    let replay = run.replay(visits, through: copies.map(\.caches), from: original.now, of: scenario, jobs: jobs)
    replay.observe(continuing: copies.map { original.ledgers[$0.index] })
    for span in windows.spans where windows.ends[span.upperBound - 1] > original.now {
      guard replay.advance(through: Array(windows.ends[span]), keepsGoing: keepsGoing) else { return false }
      replay.snapshot()
    }
    for (copy, ledgers) in zip(copies, replay.ledgers) {
      let own = traffic[copy.design]
      own.eventFree =
        own.eventFree ?? PlatformTraffic(own.scenario.withoutEvents, run.world.visitPlan, windows: windows)
      own.eventFree?.add(sites: sites, visits.totals, ledgers)
    }
    return true
  }

  /// Completes `eventFree` of all designs after the last batch; returns `false` if it was stopped.
  func complete(_ traffic: [PlatformTraffic], skipsEqualGroups: Bool, jobs: Int, keepsGoing: () -> Bool) -> Bool {
    for design in traffic { design.eventFree?.finish() }
    let missing = traffic.indices.filter { traffic[$0].eventFree == nil }
    guard !missing.isEmpty else { return true }
    var scenarios = missing.map { traffic[$0].scenario.withoutEvents }
    for index in scenarios.indices { scenarios[index].cdn.chosenSampleRate = run.batches.plans[0].sample.rate }
    let world = run.world
    guard
      let again = try? CacheRun(scenarios, pattern: world.pattern, edgeTrace: world.edgeTrace, identity: world.identity)
    else { return true }
    let found = again.traffic(in: windows, skipsEqualGroups: skipsEqualGroups, jobs: jobs) { _ in keepsGoing() }
    guard let found else { return false }
    // Without these days, the bill says that it is a rough estimate.
    for (index, design) in missing.enumerated() where again.batches.plans[index].pluginFailure.value == nil {
      traffic[design].eventFree = found[index].traffic
    }
    return true
  }

  private func copy(_ original: CacheHierarchy, of plan: CachePlan) -> CacheHierarchy? {
    guard original.isCopyable, !plan.scenario.cdn.shieldsProviders, !plan.scenario.placesPremiere,
      let copy = try? plan.hierarchy(sites: original.sites, includesProviders: false)
    else { return nil }
    copy.copyContent(of: original)
    for cache in copy.all {
      cache.faults = CacheFaults()
      cache.schedule = CacheSchedule()
      cache.originOutages = []
      cache.originSilence = OriginSilence()
    }
    return copy
  }
}

extension Scenario {
  /// Whether a cache may store a premiere before it begins.
  fileprivate var placesPremiere: Bool {
    hasPremiere
      && (cdn.edge.placesFiles || cdn.tiers.contains { $0.cache.serverBytes.pinned > 0 || $0.cache.prefixSegments > 0 })
  }
}
