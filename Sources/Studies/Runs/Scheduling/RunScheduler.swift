import Findings
import Platform
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Makes the runs of every command.
///
/// It groups runs that can share work, divides threads and memory, announces the time, shows progress, and saves and
/// resumes through its store. None of that changes a result: sampling rates and stopping rules belong to the studies.
package struct RunScheduler: Sendable {
  package let jobs: Int
  /// `nil` if nothing is saved or reused.
  package var store: RunStore?
  let isQuiet: Bool
  var memory = MemoryBudget.machine
  let steps = ExpectedSteps()

  /// Larger batches of cache runs would save little time, and an interruption would lose more.
  private static let mostSharedCacheRuns = 16

  package init(jobs: Int, store: RunStore? = nil, isQuiet: Bool = true) {
    precondition(jobs >= 1, "a run needs a thread")
    self.jobs = jobs
    self.store = store
    self.isQuiet = isQuiet
  }

  /// Returns the replications of each source.
  ///
  /// - Throws: `Interrupted`, `BrokenInvariants`, `PolicyFailure`, and `InputError` if memory is short.
  package func run(_ request: RunRequest, title: String) throws -> [[Replication]] {
    let finished = try runUntilInterrupted(request, title: title).finished
    guard finished.allSatisfy({ $0.count == request.numbers.count }) else { throw Interrupted() }
    return finished
  }

  /// Returns the first replications that all sources have finished, and what an interruption has left of the next.
  package func runUntilInterrupted(_ wanted: RunRequest, title: String) throws -> (
    finished: [[Replication]], unfinished: Replication?
  ) {
    var request = wanted
    for run in store?.runs(of: request) ?? [] where request.known[run] == nil {
      request.known[run] = store?.find(run.number, of: request.sources[run.source])
    }
    var worker = self
    if request.isComparison { worker.memory = MemoryBudget(gigabytes: memory.gigabytes - request.resultGigabytes) }
    let tasks = try request.tasks(jobs: jobs, budget: worker.memory)
    let label = request.count > 1 ? "\(title), \(request.count) runs" : title
    let part = isQuiet ? 0...1 : steps.begin(work(of: request).seconds)
    let progress = ProgressLine(title: label, tasks: tasks.count, part: part, isQuiet: isQuiet)
    let outcomes = ReplicationPool.map(count: tasks.count, jobs: jobs) { [request, worker] index in
      Result { () -> [Replication] in
        // The first run of `simrun run` begins in any case, because it leaves partial results.
        if index > 0 || request.isComparison { try Interruption.check() }
        defer { progress.update(1, task: index) }
        let threads = worker.threads(ofTask: index, among: tasks.count)
        return try worker.perform(tasks[index], of: request, threads: threads) {
          progress.update($0, task: index, events: $1)
        }
      }
    }
    progress.finish()
    store?.warnOfFailure()
    for (task, outcome) in zip(tasks, outcomes) {
      if case .failure(is Interrupted) = outcome { break }
      for (source, run) in zip(task.sources, try outcome.get()) {
        request.add(run, of: source)
      }
    }
    var finished = request.sources.map { _ in [Replication]() }
    for number in request.numbers {
      let round = finished.indices.map { RunRequest.Run(source: $0, number: number) }
      let runs = round.filter(request.isFinished).compactMap { request.known[$0] }
      let unfinished = runs.first { !$0.isComplete && $0.failure == nil }
      guard runs.count == round.count, unfinished == nil else { return (finished, unfinished) }
      for source in finished.indices { finished[source].append(runs[source]) }
    }
    return (finished, nil)
  }

  /// A task has one thread, but the last ones divide those that would be idle.
  func threads(ofTask index: Int, among count: Int) -> Int {
    let last = count % jobs
    return index < count - last ? 1 : (jobs + count - 1 - index) / last
  }

  private func perform(_ task: RunRequest.Task, of request: RunRequest, threads: Int, progress: Progress) throws
    -> [Replication]
  {
    let first = request.sources[task.sources[0]]
    func simulate(_ file: ScenarioFile, progress: Progress) throws -> Replication {
      var options = RunOptions(jobs: threads)
      options.playedTraffic = first.playedTraffic
      options.phases = request.engine.phases
      return try withRecord(
        of: file, request.identity(of: file, task.number), options, history: task.history, progress: progress
      ) {
        var run = Replication(try PlatformResults($0), hasSeries: request.hasSeries, jobs: threads)
        if first.keepsAccounts { run.accounts = $0.ownAccounts }
        return run
      }
    }
    guard request.isComparison, first.file.scenario.runsCachesOnly else {
      let run = try simulate(first.file, progress: progress)
      store?.save(run, of: first)
      return [run]
    }
    guard let played = request.played, let place = task.sources.firstIndex(of: played.source) else {
      return try cacheRuns(task, of: request, threads: threads) { progress($0, nil) }
    }
    var runs = try cacheRuns(task, of: request, threads: threads) { progress($0 / 2, nil) }
    let viewers = try simulate(played.file) { progress((1 + $0) / 2, $1) }
    guard viewers.isComplete else { throw Interrupted() }
    runs[place] = runs[place].adding(played: viewers)
    store?.save(runs[place], of: request.sources[played.source])
    return runs
  }

  /// Makes cache runs with the same visits, as many at once as fit into memory.
  private func cacheRuns(_ task: RunRequest.Task, of request: RunRequest, threads: Int, progress: (Double) -> Void)
    throws -> [Replication]
  {
    let sources = task.sources.map { request.sources[$0] }
    var runs = task.sources.map { request.known[.init(source: $0, number: task.number)] }
    while case let waiting = runs.indices.filter({ runs[$0] == nil }), !waiting.isEmpty {
      try Interruption.check()
      // With bounds, each may need a run of LRU as well.
      var needs = try waiting.prefix(Self.mostSharedCacheRuns).map {
        try sources[$0].file.memory() * (request.addsBounds ? 2 : 1)
      }
      while needs.count > 1, needs.reduce(0, +) > memory.gigabytes { needs.removeLast() }
      let batch = waiting.prefix(needs.count)
      let file = sources[batch[0]].file
      let all = BoundedComparison(batch.map { sources[$0].file.scenario }, addsBounds: request.addsBounds)
      let finished = try memory.lending(needs.reduce(0, +)) { _ in
        var run = try CacheRun(
          all.scenarios, pattern: file.pattern, edgeTrace: file.edgeTrace,
          identity: request.identity(of: file, task.number),
          addsBounds: request.addsBounds)
        run.skipsWarmupTotals = request.skipsWarmupTotals
        let records = run.run(for: file.purpose, jobs: threads) { share in
          let runsLeft: Double = Double(waiting.count) - share * Double(batch.count)
          progress(1 - runsLeft / Double(sources.count))
          return !Interruption.requested
        }
        guard let records else { throw Interrupted() }
        let replications = try records.map {
          try Replication(failed: $0) ?? Replication(PlatformResults($0), hasSeries: request.hasSeries)
        }
        return all.finish(replications, misses: run.boundMisses, in: records[0])
      }
      for (index, run) in zip(batch, finished) {
        store?.save(run, of: sources[index])
        runs[index] = run
      }
    }
    return runs.compactMap(\.self)
  }
}
