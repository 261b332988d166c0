import CDNModel
package import NetModel
package import Scenarios
import SimEngine

/// Replays the request log of a run through the caches of other configurations.
///
/// While no link is full, what viewers request hardly depends on the caches, so one simulation of the viewers serves every
/// cache policy and disk size.
package final class ShadowReplay {
  /// What was found for one configuration.
  private struct Findings {
    /// By place: sites, then providers.
    var edges: [Int: [CacheObservation]] = [:]
    /// By the number of the regional cache; the shield has -1.
    var middle: [Int: [CacheObservation]] = [:]
    var origin: [CacheObservation] = []
    var sampling: SamplingRecord?
  }

  private let record: RunRecord
  private let log: RecordedLog
  private let batches: CacheBatches
  private let world: WorldPlan
  private var plans: [CachePlan] { batches.plans }

  /// - Parameter scenarios: they differ from that of the record in cache settings only.
  /// - Precondition: the run has recorded its log.
  package init(_ record: RunRecord, pattern: SegmentPattern, edgeTrace: CapacityTrace? = nil, scenarios: [Scenario])
    throws
  {
    guard let log = record.recording else { preconditionFailure("the run has not recorded its request log") }
    (self.record, self.log) = (record, log)
    world = WorldPlan(
      scenario: record.scenario, scale: record.scale, catalog: record.catalog, pattern: pattern,
      identity: record.identity, edgeTrace: edgeTrace)
    let inSameMode = scenarios.map { scenario in
      var scenario = scenario
      // The run may have restarted in exact mode.
      scenario.mode = record.scenario.mode
      return scenario
    }
    batches = try CacheBatches(inSameMode, in: world)
    let rate = record.fastMode?.sampling.rate ?? 1
    precondition(plans.allSatisfy { $0.sample.rate == rate }, "a comparison has one sampling rate")
  }

  /// Replays the log, and hands over a record for each scenario in turn; returns `false` if it was stopped.
  ///
  /// - Parameter keepsGoing: told the share of the work that is done.
  package func run(jobs: Int, keepsGoing: (Double) -> Bool, take: (RunRecord) throws -> Void) throws -> Bool {
    var findings = plans.map { _ in Findings() }
    let isComplete = try batches.forEach(jobs: jobs, keepsGoing: keepsGoing) { batch in
      replay(batch, into: &findings, jobs: jobs) { keepsGoing(batch.progress($0)) }
    }
    guard isComplete else { return false }
    let working = plans.filter { $0.pluginFailure.value == nil }
    var days = try BilledDays.of(
      working.map(\.scenario), histories: working.map(\.historyTraffic), in: world, jobs: jobs
    ) {
      keepsGoing(1)
    }
    guard keepsGoing(1) else { return false }
    for plan in plans {
      var shadow = record(of: plan.scenario, findings.removeFirst())
      shadow.billedDays = working.contains { $0 === plan } ? days.removeFirst() : nil
      shadow.pluginFailure = plan.pluginFailure.value
      try take(shadow)
    }
    return true
  }

  /// The bounds of some scenarios, which differ from that of the record in cache settings only.
  package func boundMisses(of scenarios: [Scenario], jobs: Int) -> [BoundMisses] {
    let (bounds, log) = (EdgeBounds(scenarios, in: world, sample: plans[0].sample), log)
    for group in record.scenario.independentSiteGroups {
      let sites = bounds.begin(sites: group, jobs: jobs)
      Array(zip(group, sites)).each(jobs: jobs) { number, site in
        var reader = log.reader(of: number)
        site.consume(reader.entries(before: .distantFuture))
      }
      bounds.end(sites)
    }
    return bounds.misses
  }

  /// The places whose logs a hierarchy consumes.
  private func places(of caches: CacheHierarchy) -> [Int] {
    caches.sites + (0..<caches.edges.count - caches.sites.count).map { record.sites.count + $0 }
  }

  private func replay(
    _ batch: CacheBatches.Batch, into findings: inout [Findings], jobs: Int, keepsGoing: (Double) -> Bool
  ) -> Bool {
    let places = places(of: batch.hierarchies[0])
    let replay = CacheReplay(
      RecordedLog.Source(places.map(log.reader)), through: batch.hierarchies, from: .zero,
      longestStep: plans.map(\.scenario.longestWindow).min() ?? LinkLoad.longest, fetches: .timed, jobs: jobs)
    for (snapshot, now) in record.origin.snapshots.map(\.at).enumerated() {
      guard replay.advance(to: now, keepsGoing: { keepsGoing(replay.now.sinceStart / record.reached.sinceStart) })
      else {
        return false
      }
      for (index, caches) in zip(batch.configurations, batch.hierarchies) {
        for (place, cache) in zip(places, caches.edges) {
          findings[index].edges[place, default: []].append(cache.observe(at: now))
        }
        for (number, cache) in zip(caches.regionalNumbers + [-1], caches.middle) {
          findings[index].middle[number, default: []].append(cache.observe(at: now))
        }
        if findings[index].origin.count == snapshot { findings[index].origin.append(CacheObservation()) }
        findings[index].origin[snapshot].counted.add(caches.originTally)
      }
    }
    for (index, caches) in zip(batch.configurations, batch.hierarchies)
    where findings[index].sampling?.add(caches, scenario: plans[index].scenario) == nil {
      findings[index].sampling = SamplingRecord(caches, scenario: plans[index].scenario)
    }
    return true
  }

  /// The record of the run with the caches of a shadow in place of its own.
  private func record(of scenario: Scenario, _ findings: Findings) -> RunRecord {
    func replace(_ observations: inout [CacheObservation], with found: [CacheObservation]?) {
      for (index, new) in (found ?? []).enumerated() {
        (observations[index].counted, observations[index].isEstimated) = (new.counted, true)
        (observations[index].residentBytes, observations[index].serverBytes) = (new.residentBytes, new.serverBytes)
        (observations[index].fills, observations[index].history) = (new.fills, new.history)
        observations[index].hitsByRank = new.hitsByRank
      }
    }
    var shadow = record
    (shadow.scenario, shadow.isShadow, shadow.recording) = (scenario, true, nil)
    for site in shadow.sites.indices {
      replace(&shadow.sites[site].observations, with: findings.edges[site])
    }
    for number in shadow.regionals.indices {
      replace(&shadow.regionals[number].observations, with: findings.middle[number])
    }
    if var shield = shadow.shield {
      replace(&shield.observations, with: findings.middle[-1])
      shadow.shield = shield
    }
    replace(&shadow.origin.observations, with: findings.origin)
    if let sampling = findings.sampling { shadow.fastMode?.sampling = sampling }
    shadow.settleCaches(usesPredictions: false)
    return shadow
  }
}
