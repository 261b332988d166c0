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

  /// The first replication of each configuration, without any files.
  package func firstReplications() throws -> [Replication] { try run().configurations.map { $0.replications[0] } }

  /// The same as `run`, as far as it came before an interruption.
  func finishedRuns(
    reusing earlier: FinishedReplications, finished: @escaping @Sendable (Double) -> Void
  ) throws -> ComparisonResults {
    let shared = withSharedViewers
    defer { earlier.warnOfFailure() }
    let results = try finishedRuns(of: shared, reusing: { earlier[$0, $1] }, savingIn: earlier, finished: finished)
    // A full upstream link shows only in the run. Where one configuration has had to play everyone, all do.
    let runs = results.configurations.flatMap(\.replications)
    @Sendable func isSampled(_ run: Replication) -> Bool { run.value(Metrics.viewerSample.sampledSites) ?? 0 > 0 }
    guard results.replications == replications, playedBaseline == nil,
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
    let (baseline, addsBounds, played) = (baseline, addsBounds, playedBaseline?.file)
    // Configurations that share their visits are one task.
    let width = sharesVisits ? configurations.count : 1
    let total = configurations.count * replications / width
    let jobsEach = max(1, jobs / total)
    let progress = TaskProgress(tasks: total) { finished($0 * Double(width)) }
    let budget = memoryBudget
    let (firstReplication, hasSeries) = (firstReplication, hasSeries)
    let histories =
      try sharesVisits
      ? nil
      : SharedHistories(
        configurations.map(\.file), replications: firstReplication..<firstReplication + replications, jobs: jobs,
        budget: budget
      ) { earlier(configurations[$0].name, $1) != nil }
    let order = histories?.order ?? Array(0..<total)
    @Sendable func play(_ file: ScenarioFile, task: Int, number: Int, from done: Double) throws -> Replication {
      try Interruption.check()
      let identity = RunIdentity(seed: UInt64(file.scenario.seed), replication: UInt64(number))
      let results = try budget.lending(try file.memory()) { _ in
        try file.run(identity, jobs: jobsEach, shared: histories?.members[task]) { run in
          progress.update(task, done + (1 - done) * (run.time.sinceStart / run.end.sinceStart))
          return !Interruption.requested
        }
      }
      guard results.isComplete else { throw Interrupted() }
      return Replication(results, hasSeries: hasSeries)
    }
    // Replication by replication, so that an early look at the progress says the same of every configuration.
    let outcomes = ReplicationPool.map(count: total, jobs: jobs) { position in
      Result { () -> [Replication] in
        let task = order[position]
        defer { progress.update(task, 1) }
        let number = firstReplication + task * width / configurations.count
        let first = task * width % configurations.count
        let (name, file) = (configurations[first].name, configurations[first].file)
        guard file.scenario.runsCachesOnly else {
          if let known = earlier(name, number) { return [known] }
          let run = try play(file, task: task, number: number, from: 0)
          store.save(run, of: name)
          return [run]
        }
        let playedAfter = played != nil && (first..<first + width).contains(baseline) ? 0.5 : 1
        let batches = CacheRunBatches(
          number: number, addsBounds: addsBounds, jobs: jobsEach, budget: budget, hasSeries: hasSeries)
        var runs = try batches.run(Array(configurations[first..<first + width]), reusing: earlier, savingIn: store) {
          progress.update(task, $0 * playedAfter)
        }
        if let played, playedAfter < 1, !runs[baseline - first].hasViewerMetrics {
          let both = runs[baseline - first].adding(played: try play(played, task: task, number: number, from: 0.5))
          store.save(both, of: configurations[baseline].name)
          runs[baseline - first] = both
        }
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
