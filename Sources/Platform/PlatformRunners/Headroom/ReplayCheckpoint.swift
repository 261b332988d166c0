import CDNModel
package import NetModel
package import PlatformCore
package import Scenarios
import SimEngine

/// The caches and visits of a run without failures at the start of a day, so that `FailureTrials` need not repeat earlier days.
final class ReplayCheckpoint {
  let time: SimTime
  /// By link, and by site.
  private var caches: [Int: CacheContent] = [:]
  private var visits: [Int: RoutedVisits.Progress] = [:]

  /// A period with this share of the highest expected demand may turn out to be the peak.
  private static let nearPeak = 0.85

  /// More memory is not spent on a checkpoint; the limit is fixed, so that no result depends on the machine.
  private static let mostBytes = 1e9

  /// A checkpoint before the first event and the expected peak; `nil` if it saves no time, or takes too much memory.
  init?(_ plan: CachePlan, _ topology: Topology) {
    let scenario = plan.scenario
    let samples = plan.sample.storedSamples(scenario: scenario, catalog: plan.catalog)
    // The peak of a record may lie anywhere, and the content of a provider cannot be copied.
    guard scenario.viewers.recording == nil, !scenario.cdn.shieldsProviders,
      samples * scenario.cdn.edge.cache.bytesPerStoredSample < Self.mostBytes
    else { return nil }
    let curves = DemandCurves(scenario, topology)
    let periods = TrafficAccounts.periods(
      from: .zero + scenario.warmup, days: min(7, Int((scenario.duration - scenario.warmup) / .day)))
    let first = topology.sites.reduce(scenario.firstEvent) { first, site in
      let levels = periods.map { curves.level(of: site, in: $0) }
      let least = Self.nearPeak * (levels.max() ?? 0)
      return min(first, levels.firstIndex { $0 >= least }.map { periods[$0].lowerBound } ?? .zero)
    }
    time = first.next(.day) - .day
    if time <= .zero, scenario.cdn.history == .zero { return nil }
  }

  /// Keeps a copy of one group of sites.
  func save(_ group: CacheHierarchy, _ visits: RoutedVisits, of run: CacheRun) {
    guard group.isCopyable, let copy = try? run.batches.plans[0].hierarchy(sites: group.sites, includesProviders: false)
    else { return }
    let links = group.sites + run.world.topology.caches(above: group.sites)
    for (link, (cache, original)) in zip(links, zip(copy.all, group.all)) {
      cache.copyContent(of: original)
      caches[link] = cache
    }
    self.visits.merge(visits.progress) { $1 }
  }

  /// Gives new caches and visits the saved state; returns `false` if it has none.
  ///
  /// - Parameter links: that of each cache.
  func restore(_ hierarchy: CacheHierarchy, links: [Int], _ visits: RoutedVisits) -> Bool {
    let saved = links.compactMap { caches[$0] }
    guard saved.count == links.count else { return false }
    for (cache, original) in zip(hierarchy.all, saved) { cache.copyContent(of: original) }
    visits.progress = self.visits
    return true
  }
}

extension CacheRun {
  /// The `headroomRun` of a scenario, which keeps a checkpoint for `Headroom`.
  package init(forHeadroom run: Scenario, pattern: SegmentPattern, edgeTrace: CapacityTrace?, identity: RunIdentity)
    throws
  {
    try self.init([run.withoutIdleChannels], pattern: pattern, edgeTrace: edgeTrace, identity: identity)
    checkpoint = ReplayCheckpoint(batches.plans[0], world.topology)
  }
}
