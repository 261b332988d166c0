package import CDNModel
package import Scenarios
import SimEngine

/// Builds and warms the caches of several configurations that have the same viewers.
///
/// It takes one group of sites with the caches above it at a time, and as many configurations side by side as fit into a
/// memory budget, so that these share the drawing of the visits.
package struct CacheBatches {
  /// The caches of one group of sites, for each of some configurations.
  package struct Batch {
    package let configurations: Range<Int>
    package let hierarchies: [CacheHierarchy]
    /// The share of all work that lies before the batch, and its own share.
    fileprivate let done: Double
    fileprivate let share: Double

    /// The share of all work that is done when a share of this batch is.
    package func progress(_ own: Double) -> Double { done + share * own }
  }

  package let plans: [CachePlan]
  private let history: CacheHistory?
  private let groups: SiteGroups

  /// Bytes that the caches of the configurations which run side by side may take.
  private static let memoryBudget = min(2.5e9, Double(ProcessLimits.current.memoryBytes) / 4)

  /// - Parameter scenarios: they differ from that of the world in cache settings only.
  package init(_ scenarios: [Scenario], in world: WorldPlan) throws(PolicyFailure) {
    plans = try scenarios.map { scenario throws(PolicyFailure) in try CachePlan(scenario, in: world) }
    history = world.history
    groups = world.visitPlan.groups
  }

  /// Calls `body` with every batch after its history; returns `false` if it was stopped.
  ///
  /// - Parameters:
  ///   - skipsEqualGroups: whether only the first of equal groups is taken.
  ///   - keepsGoing: told the share of the work that is done.
  ///   - body: returns `false` if it was stopped.
  @_optimize(none)
  package func forEach(skipsEqualGroups: Bool = false, jobs: Int, keepsGoing: (Double) -> Bool, _ body: (Batch) -> Bool)
    throws
    -> Bool
  {
    guard let scenario = plans.first?.scenario else { return true }
    let groups = groups.all.filter {
      !skipsEqualGroups || self.groups.original(of: $0, in: plans.map(\.scenario)) == $0
    }
    let all = Double(scenario.simulatedEdgeSites * plans.count)
    var (first, done) = (0, 0.0)
    while first < plans.count {
      let batch = first..<endOfBatch(from: first, groups: groups)
      var warmed: [CacheHierarchy] = []
      for (number, sites) in groups.enumerated() {
        let hierarchies = try batch.map {
          try plans[$0].hierarchy(sites: sites, includesProviders: number == 0 && !scenario.runsCachesOnly)
        }
        let (next, share) = (
          number + 1 < groups.count ? groups[number + 1] : [], Double(batch.count * sites.count) / all
        )
        guard try warm(hierarchies, of: batch, from: &warmed, next: next, jobs: jobs, keepsGoing: { keepsGoing(done) }),
          body(Batch(configurations: batch, hierarchies: hierarchies, done: done, share: share))
        else { return false }
        done += share
      }
      first = batch.upperBound
    }
    return true
  }

  /// Warms the caches of a group up, by a copy where an equal group has had the history; returns `false` if it was stopped.
  ///
  /// - Parameter warmed: for each configuration an earlier group as the history left it, if the next group is like it.
  @_optimize(none)
  private func warm(
    _ all: [CacheHierarchy], of batch: Range<Int>, from warmed: inout [CacheHierarchy], next: [Int], jobs: Int,
    keepsGoing: () -> Bool
  ) throws -> Bool {
    guard let history else { return true }
    let (copyable, sites) = (all.indices.filter { all[$0].isCopyable }, all[0].sites)
    for (index, original) in zip(copyable, warmed) { all[index].copyContent(of: original) }
    let cold = all.indices.filter { warmed.isEmpty || !copyable.contains($0) }
    let traffic = cold.map { plans[batch.lowerBound + $0].historyTraffic }
    guard
      history.pass(
        through: cold.map { all[$0] }, into: traffic.map { [$0].compactMap(\.self) }, jobs: jobs, keepsGoing: keepsGoing
      )
    else {
      return false
    }
    if !batch.allSatisfy({ groups.areAlike(sites, next, in: plans[$0].scenario) }) {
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
    let share = min(1, 2 * Double(groups.map(\.count).max() ?? 0) / Double(plans[first].scenario.simulatedEdgeSites))
    while end < plans.count {
      bytes +=
        plans[end].sample.storedSamples(scenario: plans[end].scenario, catalog: plans[end].catalog) * share
        * plans[end].scenario.cdn.edge.cache.bytesPerStoredSample
      if end > first, bytes > Self.memoryBudget { break }
      end += 1
    }
    return end
  }
}
