import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

extension CompareStudy {
  /// One replication of configurations with `"fidelity": "caches"` that differ in cache settings only.
  ///
  /// - Parameter progress: told the share of the work that is done.
  static func cacheRuns(of files: [ScenarioFile], number: Int, jobs: Int, progress: (Double) -> Void) throws
    -> [Replication]
  {
    // Their caches run side by side within a budget of their own, and then their tables are kept.
    let needs = try files.map { try $0.memory() }
    let need = min(needs.reduce(0, +), (needs.max() ?? 0) + 2.5, MemoryBudget.machine.gigabytes)
    return try MemoryBudget.machine.lending(need) { _ in
      let identity = RunIdentity(seed: UInt64(files[0].scenario.seed), replication: UInt64(number))
      let run = try CacheRun(
        files.map(\.scenario), pattern: files[0].pattern, edgeTrace: files[0].edgeTrace, identity: identity)
      let records = run.run(jobs: jobs) { done in
        progress(done)
        return !Interruption.requested
      }
      guard let records else { throw Interrupted() }
      return try records.map { Replication(try PlatformResults($0)) }
    }
  }
}
