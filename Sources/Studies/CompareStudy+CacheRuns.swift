import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

extension CompareStudy {
  /// One replication of configurations with `"fidelity": "caches"` that differ in cache settings only.
  ///
  /// - Parameter progress: told the share of the work that is done.
  static func cacheRuns(of files: [ScenarioFile], number: Int, addsBounds: Bool, jobs: Int, progress: (Double) -> Void)
    throws
    -> [Replication]
  {
    // Their caches run side by side within a budget of their own, and then their tables are kept.
    let needs = try files.map { try $0.memory() }
    let need = min(needs.reduce(0, +), (needs.max() ?? 0) + 2.5, MemoryBudget.machine.gigabytes)
    return try MemoryBudget.machine.lending(need) { _ in
      let identity = RunIdentity(seed: UInt64(files[0].scenario.seed), replication: UInt64(number))
      let all = BoundedComparison(files.map(\.scenario), addsBounds: addsBounds)
      let run = try CacheRun(
        all.scenarios, pattern: files[0].pattern, edgeTrace: files[0].edgeTrace, identity: identity,
        addsBounds: addsBounds)
      let records = run.run(jobs: jobs) { done in
        progress(done)
        return !Interruption.requested
      }
      guard let records else { throw Interrupted() }
      let replications = try records.map { try Replication(failed: $0) ?? Replication(PlatformResults($0)) }
      return all.finish(replications, misses: run.boundMisses, in: records[0])
    }
  }
}
