import Findings
import Platform
import Scenarios

/// Adds the bounds to one replication of configurations that differ in cache settings only.
///
/// A policy's share of the gap is measured from LRU with the same other settings. Where the comparison has no such
/// configuration, one is simulated and not shown.
struct BoundedComparison {
  /// The configurations, and then the added ones.
  let scenarios: [Scenario]
  /// For each configuration, the place of its LRU among the scenarios; empty without bounds.
  private let references: [Int]

  init(_ configurations: [Scenario], addsBounds: Bool) {
    var scenarios = configurations
    references = (addsBounds ? configurations : []).map { configuration in
      var lru = configuration
      (lru.cdn.edge.cache.policy, lru.cdn.edge.cache.admission, lru.cdn.edge.cache.replicaShare) = ("lru", "none", 0)
      if !scenarios.contains(lru) { scenarios.append(lru) }
      return scenarios.firstIndex(of: lru) ?? 0
    }
    self.scenarios = scenarios
  }

  /// The replications of the configurations, from those of all scenarios.
  ///
  /// - Parameter record: any of the runs, for the requested bytes.
  func finish(_ replications: [Replication], misses: [BoundMisses], in record: RunRecord) -> [Replication] {
    guard !references.isEmpty else { return replications }
    return references.enumerated().map { index, reference in
      var replication = replications[index]
      guard let own = replication.value(Metrics.edge.byteHitRatio) else { return replication }
      let range = EdgeRange(
        own: own, lru: replications[reference].value(Metrics.edge.byteHitRatio) ?? .nan,
        offline: record.edgeByteHitRatio(missing: misses[index].offline),
        infinite: record.edgeByteHitRatio(missing: misses[index].infinite))
      replication.summary += range.rows
      return replication
    }
  }
}
