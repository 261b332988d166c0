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
  /// Bytes that a sampled segment takes in a cache, with ghosts and spare capacity.
  package static let bytesPerSample = 110.0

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
    let groups = groupsOfSites
    for (number, sites) in groups.enumerated() {
      var first = 0
      while first < plans.count {
        let batch = first..<endOfBatch(from: first, sites: sites.count)
        let done = (Double(number) + Double(first) / Double(plans.count)) / Double(groups.count)
        let shadows = try batch.map { try ShadowCaches(plans[$0], sites: sites, includesProviders: number == 0) }
        guard history?.pass(through: shadows.map(\.caches), jobs: jobs, keepsGoing: { keepsGoing(done) }) ?? true,
          replay(through: shadows, jobs: jobs, keepsGoing: { keepsGoing(done) })
        else { return false }
        for (index, shadow) in zip(batch, shadows) {
          collect(shadow, of: plans[index].scenario, into: &findings[index])
        }
        first = batch.upperBound
      }
    }
    for plan in plans { try take(record(of: plan.scenario, findings.removeFirst())) }
    return true
  }

  /// The sites that have no cache in common with the others.
  private var groupsOfSites: [[Int]] {
    let (sites, map) = (Array(record.sites.indices), RegionalMap(scenario: record.scenario))
    if record.shield != nil { return [sites] }
    guard record.regionals.isEmpty else {
      return record.regionals.indices.map { number in sites.filter { map.regional(of: $0) == number } }
    }
    return stride(from: 0, to: sites.count, by: 25).map { Array(sites[$0..<min(sites.count, $0 + 25)]) }
  }

  private func endOfBatch(from first: Int, sites: Int) -> Int {
    var (end, bytes) = (first, 0.0)
    while end < plans.count {
      let share = Double(sites) / Double(record.sites.count)
      bytes +=
        plans[end].sample.storedSamples(scenario: plans[end].scenario, catalog: record.catalog) * share
        * Self.bytesPerSample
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
