import CDNModel
package import Scenarios
import SimEngine

/// Replays the request log of a run through the caches of other configurations.
///
/// While no link is full, what viewers request hardly depends on the caches, so one simulation of the viewers serves every
/// cache policy and disk size. The replay takes one group of sites with the caches above it at a time, and as many
/// configurations side by side as fit into a memory budget, so that they share the drawing of the history.
package struct ShadowReplay {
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
  private let history: CacheHistory?
  private let plans: [CachePlan]

  /// Bytes that the caches of the configurations which are replayed side by side may take.
  package static let memoryBudget = 2.5e9

  /// - Parameter scenarios: they differ from that of the record in cache settings only.
  /// - Precondition: the run has recorded its log.
  package init(_ record: RunRecord, pattern: SegmentPattern, scenarios: [Scenario]) throws {
    guard let log = record.recording else { preconditionFailure("the run has not recorded its request log") }
    (self.record, self.log) = (record, log)
    let worlds = scenarios.map { scenario in
      var scenario = scenario
      // The run may have restarted in exact mode.
      scenario.fidelity = record.scenario.fidelity
      return WorldPlan(
        scenario: scenario, scale: record.scale, catalog: record.catalog, pattern: pattern, identity: record.identity)
    }
    history = worlds.first?.history
    plans = try worlds.map { try $0.cachePlan() }
    let rate = record.fastMode?.sampling.rate ?? 1
    precondition(plans.allSatisfy { $0.sample.rate == rate }, "a comparison has one sampling rate")
  }

  /// Replays the log, and hands over a record for each scenario in turn; returns `false` if it was stopped.
  ///
  /// - Parameter keepsGoing: told the share of the work that is done.
  package func run(jobs: Int, keepsGoing: (Double) -> Bool, take: (RunRecord) throws -> Void) throws -> Bool {
    var findings = plans.map { _ in Findings() }
    let groups = record.scenario.independentSiteGroups
    var first = 0
    while first < plans.count {
      let batch = first..<endOfBatch(from: first, groups: groups)
      var warmed: [CacheHierarchy] = []
      for (number, sites) in groups.enumerated() {
        let done = (Double(first) + Double(batch.count * number) / Double(groups.count)) / Double(plans.count)
        let shadows = try batch.map { try ShadowCaches(plans[$0], sites: sites, includesProviders: number == 0) }
        let next = number + 1 < groups.count ? groups[number + 1] : []
        guard try warm(shadows, of: batch, from: &warmed, next: next, jobs: jobs, keepsGoing: { keepsGoing(done) }),
          replay(through: shadows, jobs: jobs, keepsGoing: { keepsGoing(done) })
        else { return false }
        for (index, shadow) in zip(batch, shadows) {
          collect(shadow, of: plans[index].scenario, into: &findings[index])
        }
      }
      first = batch.upperBound
    }
    for plan in plans { try take(record(of: plan.scenario, findings.removeFirst())) }
    return true
  }

  /// Warms the caches of a group up, by a copy where an equal group has had the history; returns `false` if it was stopped.
  ///
  /// - Parameter warmed: for each configuration an earlier group as the history left it, if the next group is like it.
  private func warm(
    _ shadows: [ShadowCaches], of batch: Range<Int>, from warmed: inout [CacheHierarchy], next: [Int], jobs: Int,
    keepsGoing: () -> Bool
  ) throws -> Bool {
    guard let history else { return true }
    let all = shadows.map(\.caches)
    let (copyable, sites) = (all.indices.filter { all[$0].isCopyable }, all[0].sites)
    for (index, original) in zip(copyable, warmed) { all[index].copyContent(of: original) }
    let cold = warmed.isEmpty ? all : all.filter { !$0.isCopyable }
    guard history.pass(through: cold, jobs: jobs, keepsGoing: keepsGoing) else { return false }
    if !batch.allSatisfy({ history.areAlike(sites, next, in: plans[$0].scenario) }) {
      warmed = []
    } else if warmed.isEmpty {
      warmed = try copyable.map { index in
        let copy = try plans[batch.lowerBound + index].hierarchy(sites: sites, includesProviders: false)
        copy.copyContent(of: all[index])
        return copy
      }
    }
    return true
  }

  private func endOfBatch(from first: Int, groups: [[Int]]) -> Int {
    var (end, bytes) = (first, 0.0)
    // One group is replayed, and another may be kept as the history left it.
    let share = min(1, 2 * Double(groups.map(\.count).max() ?? 0) / Double(record.sites.count))
    while end < plans.count {
      bytes +=
        plans[end].sample.storedSamples(scenario: plans[end].scenario, catalog: record.catalog) * share
        * plans[end].scenario.cdn.edge.cache.bytesPerStoredSample
      if end > first, bytes > Self.memoryBudget { break }
      end += 1
    }
    return end
  }

  /// The places whose logs a hierarchy consumes.
  private func places(of caches: CacheHierarchy) -> [Int] {
    caches.sites + (0..<caches.edges.count - caches.sites.count).map { record.sites.count + $0 }
  }

  private func replay(through shadows: [ShadowCaches], jobs: Int, keepsGoing: () -> Bool) -> Bool {
    var readers = places(of: shadows[0].caches).map(log.reader)
    var start = SimTime.zero
    for moment in record.origin.snapshots.map(\.at) {
      while start < moment {
        guard keepsGoing() else { return false }
        let end = min(moment, start + LinkLoad.longest, shadows[0].nextFault(after: start))
        let logs = readers.indices.map { readers[$0].entries(before: end) }
        for shadow in shadows { shadow.replay(logs, until: end, jobs: jobs) }
        start = end
      }
      for shadow in shadows { shadow.observe(at: moment) }
    }
    return true
  }

  private func collect(_ shadow: ShadowCaches, of scenario: Scenario, into findings: inout Findings) {
    for (place, found) in zip(places(of: shadow.caches), shadow.edges) { findings.edges[place] = found }
    for (number, found) in zip(shadow.caches.regionalNumbers + [-1], shadow.middle) { findings.middle[number] = found }
    if findings.origin.isEmpty {
      (findings.origin, findings.sampling) = (shadow.origin, SamplingRecord(shadow.caches, scenario: scenario))
    } else {
      for (index, more) in shadow.origin.enumerated() { findings.origin[index].counted.add(more.counted) }
      findings.sampling?.add(shadow.caches, scenario: scenario)
    }
  }

  /// The record of the run with the caches of a shadow in place of its own.
  private func record(of scenario: Scenario, _ findings: Findings) -> RunRecord {
    func replace(_ observations: inout [CacheObservation], with found: [CacheObservation]?) {
      for (index, new) in (found ?? []).enumerated() {
        (observations[index].counted, observations[index].isEstimated) = (new.counted, true)
        (observations[index].residentBytes, observations[index].serverBytes) = (new.residentBytes, new.serverBytes)
        observations[index].fills = new.fills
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
