import CDNCore
package import NetModel
package import Scenarios
import SimEngine

/// Runs scenarios with `"fidelity": "caches"`: nobody is played, and all sessions reach the caches as visits.
///
///     visits of each site --request log--> edge caches --misses and fills--> regional cache --> shield --> origin
///
/// This is the history of other runs, observed window by window. Configurations that differ in cache settings only share
/// the visits, and each has the results that it would have alone.
package struct CacheRun {
  private let scenarios: [Scenario]
  private let world: WorldPlan
  private let batches: CacheBatches
  private let edgeTrace: CapacityTrace?
  private let bounds: EdgeBounds?

  /// A fill counts from the start of the step in which it arrives, so steps are short.
  private static let longestStep = SimDuration.seconds(900)

  /// - Parameter scenarios: they differ in cache settings only, and have one sampling rate.
  /// - Throws: `PolicyFailure` where a policy cannot work with its disk.
  package init(
    _ scenarios: [Scenario], pattern: SegmentPattern, edgeTrace: CapacityTrace?, identity: RunIdentity,
    addsBounds: Bool = false
  )
    throws
  {
    let modelled = scenarios.map(\.withoutOmissions)
    let catalog = Catalog(scenario: modelled[0], pattern: pattern, identity: identity)
    world = WorldPlan(
      scenario: modelled[0], scale: PlatformScale(scenario: modelled[0]), catalog: catalog, pattern: pattern,
      identity: identity)
    (self.scenarios, self.edgeTrace, batches) = (scenarios, edgeTrace, try CacheBatches(modelled, in: world))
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

  /// The record of each scenario; `nil` if the run was stopped.
  ///
  /// - Parameter keepsGoing: told the share of the work that is done.
  package func run(jobs: Int, keepsGoing: (Double) -> Bool) -> [RunRecord]? {
    let schedule = CacheRunWindows(world.scenario, until: .zero + world.scenario.duration)
    var records = scenarios.map { CacheRunRecord($0, world: world, edgeTrace: edgeTrace, schedule) }
    let isComplete = try? batches.forEach(jobs: jobs, keepsGoing: keepsGoing) { batch in
      run(batch, schedule, into: &records, jobs: jobs, keepsGoing: keepsGoing)
    }
    guard let isComplete else { preconditionFailure("the caches were checked") }
    guard isComplete else { return nil }
    return zip(records, batches.plans).map { found, plan in
      var record = found.record
      record.pluginFailure = plan.pluginFailure.value
      return record
    }
  }

  /// The record of a run that was stopped; some of its sites have not begun, so nothing is observed.
  var stoppedRecord: RunRecord {
    var record = CacheRunRecord(
      scenarios[0], world: world, edgeTrace: edgeTrace, CacheRunWindows(world.scenario, until: .zero + .nanoseconds(1)))
    record.addIdleCaches()
    var stopped = record.record
    stopped.pluginFailure = pluginFailure
    return stopped
  }

  private func run(
    _ batch: CacheBatches.Batch, _ schedule: CacheRunWindows, into records: inout [CacheRunRecord], jobs: Int,
    keepsGoing: (Double) -> Bool
  ) -> Bool {
    let (hierarchies, plan) = (batch.hierarchies, batches.plans[batch.configurations.lowerBound])
    let countsSessions = hierarchies.contains { $0.edges[0].countsSessions }
    let sites = hierarchies[0].sites.map {
      SiteRequests(site: $0, world: world, plan: plan, logsSessionStarts: countsSessions)
    }
    let bounded = batch.configurations.contains(0) ? bounds?.begin(sites: hierarchies[0].sites, jobs: jobs) ?? [] : []
    var ledgers = hierarchies.map { ($0.edges + $0.middle).map(CacheLedger.init) }
    let caches = hierarchies.flatMap { $0.edges + $0.middle }
    var (start, snapshots) = (SimTime.zero, schedule.snapshots[...])
    for (window, moment) in schedule.ends.enumerated() {
      while start < moment {
        guard keepsGoing(batch.progress(start.sinceStart / world.scenario.duration)) else { return false }
        let end = min(moment, start + Self.longestStep, hierarchies[0].nextFault(after: start))
        let logs = ReplicationPool.map(count: sites.count, jobs: jobs) { index in
          let log = sites[index].log(until: end)
          if !bounded.isEmpty { bounded[index].consume(log) }
          return log
        }
        for cache in caches { cache.applyChanges(before: end) }
        hierarchies.each(jobs: jobs) { $0.commit(logs, until: nil, jobs: max(1, jobs / hierarchies.count)) }
        for index in ledgers.indices { for cache in ledgers[index].indices { ledgers[index][cache].step(end - start) } }
        start = end
      }
      let isSnapshot = snapshots.first == window
      if isSnapshot { snapshots.removeFirst() }
      for site in sites { site.endWindow() }
      for index in ledgers.indices {
        for cache in ledgers[index].indices { ledgers[index][cache].endWindow(at: moment, isSnapshot: isSnapshot) }
      }
    }
    bounds?.end(bounded)
    for (index, number) in batch.configurations.enumerated() {
      records[number].add(hierarchies[index], ledgers[index], sites)
    }
    return true
  }
}
