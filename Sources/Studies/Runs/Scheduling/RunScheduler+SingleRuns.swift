import CDNModel
package import Findings
import Glibc
package import Platform
import Reporting
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

// For studies that need more of a run than its tables. Such a run has all threads.
extension RunScheduler {
  /// Receives the share of a run that is done, and its events if they were counted.
  typealias Progress = (_ share: Double, _ events: UInt64?) -> Void

  /// Simulates a scenario, by default its first replication.
  ///
  /// - Throws: `Interrupted`, `BrokenInvariants`, `PolicyFailure`, and `InputError` if memory is short.
  package func results(of file: ScenarioFile, _ identity: RunIdentity? = nil, title: String = "") throws
    -> PlatformResults
  {
    try PlatformResults(record(of: file, identity, title: title))
  }

  /// Returns what the viewers of a run receive; its month is not simulated.
  package func usage(of file: ScenarioFile) throws -> Usage {
    var coarse = file.changed { $0.cdn.chosenSampleRate = 997 }
    coarse.purpose = RunPurpose(isCutShort: true)
    return try results(of: coarse, RunIdentity(seed: 1)).measuredUsage
  }

  /// Returns the record of a run, with the requests at some sites.
  package func record(
    of file: ScenarioFile, _ identity: RunIdentity? = nil, exporting sites: [Int] = [], title: String = ""
  )
    throws -> RunRecord
  {
    var options = RunOptions(jobs: jobs)
    options.exportedSites = sites
    let line = ProgressLine(title: title, isQuiet: isQuiet)
    defer { line.finish() }
    let identity = identity ?? RunIdentity(seed: UInt64(file.scenario.seed))
    let record = try withRecord(of: file, identity, options, progress: { line.update($0, events: $1) }, \.self)
    try Interruption.check()
    return record
  }

  /// Makes the `headroomRun` of a scenario, and then tries each single failure on its caches.
  package func headroom(of file: ScenarioFile, title: String) throws -> (results: PlatformResults, headroom: Headroom) {
    let caches = file.headroomRun
    let line = ProgressLine(title: title, isQuiet: isQuiet)
    defer { line.finish() }
    func keepsGoing(_ share: Double) -> Bool {
      line.update(share)
      return !Interruption.requested
    }
    return try memory.lending(try caches.memory()) { _ in
      let identity = RunIdentity(seed: UInt64(file.scenario.seed))
      let run = try CacheRun(
        forHeadroom: caches.scenario, pattern: file.pattern, edgeTrace: file.edgeTrace, identity: identity)
      let records = run.run(for: caches.purpose, jobs: jobs) { keepsGoing(0.75 * $0) }
      guard let record = records?.first else { throw Interrupted() }
      if let failure = record.pluginFailure { throw failure }
      let results = try PlatformResults(record)
      let found = try Headroom(results.normalLoad(of: file.scenario), of: run, jobs: jobs) { keepsGoing(0.75 + $0 / 4) }
      guard let found else { throw Interrupted() }
      return (results, found)
    }
  }

  /// Returns the numbers that a study derives from a run: from the store, or else from `simulate`, which are then saved.
  ///
  /// - Parameter name: with the scenario, it must identify all that the numbers depend on.
  package func values(_ name: String, of file: ScenarioFile, simulate: () throws -> [Double]) throws -> [Double] {
    let source = RunSource(name: name, file: file)
    if let stored = store?.find(0, of: source)?.traffic?.values[name] { return stored }
    let values = try simulate()
    var run = Replication(number: "0", summary: [], deviations: Table(ExtraRuns.subsampleColumns))
    run.traffic = StoredQuantities([name: values])
    store?.save(run, of: source)
    store?.warnOfFailure()
    return values
  }

  /// Simulates a scenario until it ends or is interrupted; its memory stays reserved while `read` takes the results.
  func withRecord<Result>(
    of file: ScenarioFile, _ identity: RunIdentity, _ options: RunOptions,
    history: (batch: WorldBatch, index: Int)? = nil,
    progress: Progress, _ read: (RunRecord) throws -> Result
  ) throws -> Result {
    // A function of its own, so that the world is freed before the results take memory.
    func simulate(in reservation: MemoryBudget.Reservation) throws -> RunRecord {
      var options = options
      options.viewerSample = file.viewerSample
      options.purpose = file.purpose
      options.reserveMemory = { restarted, sample in
        guard let need = try? file.memory(for: restarted, playing: sample) else { return false }
        reservation.change(to: max(need, reservation.gigabytes))
        Self.announceRestart(of: file, as: restarted, playing: sample, gigabytes: need)
        return true
      }
      var reported = SimTime.zero
      // Counting the events visits every site, and only a terminal shows them.
      let countsEvents = !isQuiet && isatty(STDERR_FILENO) == 1
      func keepsGoing(_ run: RunProgress) -> Bool {
        // Exact mode has millions of windows, so progress is reported in steps of a thousandth.
        if abs(run.time.nanoseconds - reported.nanoseconds) >= run.end.nanoseconds / 1_000 {
          reported = run.time
          progress(run.time.sinceStart / run.end.sinceStart, countsEvents ? run.events() : nil)
        }
        return !Interruption.requested
      }
      let shared = try history.map { try $0.batch.take($0.index) { !Interruption.requested } }
      let world =
        try shared
        ?? World(scenario: file.scenario, pattern: file.pattern, edgeTrace: file.edgeTrace, identity: identity)
      return world.run(options, keepsGoing: keepsGoing)
    }
    file.decideViewerSample(jobs: options.jobs)
    return try memory.lending(try file.memory()) { reservation in
      let record = try simulate(in: reservation)
      // A signal to the whole process group ends a plug-in too.
      if let failure = record.pluginFailure, !Interruption.requested { throw failure }
      try file.checkRestart(after: record)
      return try read(record)
    }
  }
}
