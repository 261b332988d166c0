import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// One replication of configurations with `"fidelity": "caches"` that differ in cache settings only.
///
/// The configurations of a batch share their visits, and are saved together. No result depends on the batches.
struct CacheRunBatches {
  let number: Int
  let addsBounds: Bool
  let jobs: Int
  let budget: MemoryBudget
  var hasSeries = true

  /// Larger batches would save little time, and an interruption would lose more.
  private static let largest = 16

  /// The replication of every configuration.
  ///
  /// - Parameter progress: told the share of the work that is done.
  func run(
    _ configurations: [CompareStudy.Configuration], reusing earlier: (String, Int) -> Replication?,
    savingIn store: FinishedReplications, progress: (Double) -> Void
  ) throws -> [Replication] {
    var runs = configurations.map { earlier($0.name, number) }
    var waiting = runs.indices.filter { runs[$0] == nil }[...]
    while !waiting.isEmpty {
      try Interruption.check()
      let next = try nextBatch(of: waiting.prefix(Self.largest).map { configurations[$0].file })
      let batch = waiting.prefix(next.count)
      let done = Double(runs.count - waiting.count)
      let finished = try budget.lending(next.gigabytes) { _ in
        try cacheRuns(of: batch.map { configurations[$0].file }) {
          progress((done + $0 * Double(batch.count)) / Double(configurations.count))
        }
      }
      for (index, run) in zip(batch, finished) {
        store.save(run, of: configurations[index].name)
        runs[index] = run
      }
      waiting = waiting.dropFirst(batch.count)
    }
    return runs.compactMap(\.self)
  }

  /// How many of the first scenarios fit into the budget together, and what they take.
  private func nextBatch(of files: [ScenarioFile]) throws -> (count: Int, gigabytes: Double) {
    var batch = (count: 0, gigabytes: 0.0)
    for file in files {
      // With bounds, each may need a run of LRU as well.
      let need = try batch.gigabytes + file.memory() * (addsBounds ? 2 : 1)
      if batch.count > 0, need > budget.gigabytes { break }
      batch = (batch.count + 1, need)
    }
    return batch
  }

  private func cacheRuns(of files: [ScenarioFile], progress: (Double) -> Void) throws -> [Replication] {
    let identity = RunIdentity(seed: UInt64(files[0].scenario.seed), replication: UInt64(number))
    let all = BoundedComparison(files.map(\.scenario), addsBounds: addsBounds)
    let run = try CacheRun(
      all.scenarios, pattern: files[0].pattern, edgeTrace: files[0].edgeTrace, identity: identity,
      addsBounds: addsBounds)
    let records = run.run(for: files[0].purpose, jobs: jobs) { done in
      progress(done)
      return !Interruption.requested
    }
    guard let records else { throw Interrupted() }
    let replications = try records.map {
      try Replication(failed: $0) ?? Replication(PlatformResults($0), hasSeries: hasSeries)
    }
    return all.finish(replications, misses: run.boundMisses, in: records[0])
  }
}
