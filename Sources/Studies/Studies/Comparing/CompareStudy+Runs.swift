import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

extension CompareStudy {
  /// Runs all replications of all configurations that are not finished yet.
  func run(
    reusing earlier: FinishedReplications = FinishedReplications(),
    finished: @escaping @Sendable (Double) -> Void = { _ in }
  ) throws -> ComparisonResults {
    let results = try finishedRuns(reusing: earlier, finished: finished)
    if results.replications < replications { throw Interrupted() }
    return results
  }

  /// The same, as far as it came before an interruption.
  func finishedRuns(
    reusing earlier: FinishedReplications, finished: @escaping @Sendable (Double) -> Void
  ) throws -> ComparisonResults {
    let shared = withSharedViewers
    defer { earlier.warnOfFailure() }
    let results = try finishedRuns(of: shared, reusing: { earlier[$0, $1] }, savingIn: earlier, finished: finished)
    // A full upstream link shows only in the run. Where one configuration has had to play everyone, all do.
    let runs = results.configurations.flatMap(\.replications)
    @Sendable func isSampled(_ run: Replication) -> Bool { run.value(Metrics.viewerSample.sampledSites) ?? 0 > 0 }
    guard results.replications == replications,
      runs.contains(where: { $0.value(Metrics.viewerSample.upstreamLink) ?? 0 > 0 }),
      runs.contains(where: isSampled)
    else { return results }
    let everyone = shared.map { configuration in
      var sample = configuration.file.viewerSample
      sample.playEveryone(because: .upstreamLink)
      return configuration.with(configuration.file.playing(sample))
    }
    let repeated = earlier.variant("everyone played")
    return try finishedRuns(
      of: everyone,
      reusing: { name, number in
        let run = results.configurations.first { $0.name == name }?.replications.first { $0.number == number }
        return run.flatMap { isSampled($0) ? nil : $0 } ?? repeated[name, number]
      }, savingIn: repeated, finished: finished)
  }

  private func finishedRuns(
    of configurations: [Configuration], reusing earlier: @escaping @Sendable (String, Int) -> Replication?,
    savingIn store: FinishedReplications, finished: @escaping @Sendable (Double) -> Void
  ) throws -> ComparisonResults {
    let (baseline, usesShadows, addsBounds) = (baseline, usesShadows, addsBounds)
    // With shadows, all configurations of a replication are one task.
    let width = usesShadows ? configurations.count : 1
    let total = configurations.count * replications / width
    let jobsEach = max(1, jobs / total)
    let progress = TaskProgress(tasks: total) { finished($0 * Double(width)) }
    let budget = memoryBudget
    let firstReplication = firstReplication
    let histories =
      try usesShadows
      ? nil
      : SharedHistories(
        configurations.map(\.file), replications: firstReplication..<firstReplication + replications, jobs: jobs,
        budget: budget
      ) { earlier(configurations[$0].name, $1) != nil }
    let order = histories?.order ?? Array(0..<total)
    @Sendable func simulate(_ task: Int, number: Int, first: Int) throws -> [Replication] {
      let files = configurations[first..<first + width].map(\.file)
      if usesShadows {
        return try ShadowComparison.replications(
          of: files, baseline: baseline, number: number, addsBounds: addsBounds, jobs: jobsEach
        ) { progress.update(task, $0) }
      }
      let file = files[0]
      let identity = RunIdentity(seed: UInt64(file.scenario.seed), replication: UInt64(number))
      let results = try file.run(identity, jobs: jobsEach, shared: histories?.members[task]) { run in
        progress.update(task, run.time.sinceStart / run.end.sinceStart)
        return !Interruption.requested
      }
      guard results.isComplete else { throw Interrupted() }
      return [Replication(results)]
    }
    // Replication by replication, so that an early look at the progress says the same of every configuration.
    let outcomes = ReplicationPool.map(count: total, jobs: jobs) { position in
      Result { () -> [Replication] in
        let task = order[position]
        defer { progress.update(task, 1) }
        let number = firstReplication + task * width / configurations.count
        let first = task * width % configurations.count
        if configurations[first].file.scenario.runsCachesOnly {
          let batches = CacheRunBatches(number: number, addsBounds: addsBounds, jobs: jobsEach, budget: budget)
          return try batches.run(Array(configurations[first..<first + width]), reusing: earlier, savingIn: store) {
            progress.update(task, $0)
          }
        }
        let known = configurations[first..<first + width].compactMap { earlier($0.name, number) }
        if known.count == width { return known }
        try Interruption.check()
        let files = configurations[first..<first + width].map(\.file)
        let need = try usesShadows ? ShadowComparison.memory(of: files, baseline: baseline) : files[0].memory()
        let runs = try budget.lending(need) { _ in try simulate(task, number: number, first: first) }
        for (run, configuration) in zip(runs, configurations[first...]) { store.save(run, of: configuration.name) }
        return runs
      }
    }
    var runs: [Replication] = []
    do {
      for (_, outcome) in zip(order, outcomes).sorted(by: { $0.0 < $1.0 }) { runs += try outcome.get() }
    } catch is Interrupted {}
    return ComparisonResults(
      configurations: configurations.indices.map { index in
        configurations[index].results(
          (0..<runs.count / configurations.count).map { runs[$0 * configurations.count + index] })
      }, baseline: baseline)
  }
}
