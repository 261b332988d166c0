package import Platform
import Reporting
import Scenarios
import SimEngine
import Synchronization
package import TextFormats

/// `simrun run`: simulates a scenario and leaves its results in a folder.
package struct RunStudy {
  /// What to simulate.
  package var study: ReplicationStudy
  /// Folder of the results.
  package var directory: String
  /// Arguments of the command line, for run.json.
  package var arguments: [String]
  /// Version of the tool, for run.json.
  package var version: ToolVersion
  /// Whether progress is kept off the terminal.
  package var isQuiet: Bool
  /// Whether the results are also appended to results.sqlite.
  package var appendsToDatabase = false
  /// Whether report.html and its charts are written.
  package var writesPage = true
  /// Whether a run that extends its record makes a `RecordBackTest`; the lines of a sweep do not.
  package var testsRecord = true
  /// Whether a large platform, or a line of a sweep, writes its `PlacementPlan` too.
  package var isPlanRequested = false

  /// A run of a study into a folder.
  package init(
    _ study: ReplicationStudy, directory: String, arguments: [String], version: ToolVersion, isQuiet: Bool
  ) {
    self.study = study
    self.directory = directory
    self.arguments = arguments
    self.version = version
    self.isQuiet = isQuiet
  }

  /// How a run ended.
  package struct Outcome: Sendable {
    /// What to tell the user.
    package let summary: EndSummary
    /// Events and processor time by kind of event in the first replication, if that was asked for.
    package let eventProfile: [EventKindProfile]
    /// Why the run did not reach its end, if it did not; it leaves marked, partial results then, unless the folder has
    /// finished ones.
    package let interruption: String?
    /// Whether the folder has the results of this run, and not still the earlier ones.
    package let isWritten: Bool
    /// The finished runs that a repeated command would reuse.
    package let savedRuns: Int
    /// The warnings that follow from the results.
    package let warnings: [RunWarning]
    /// Where the placement plan is, if the scenario has one.
    package let planNote: String?
  }

  /// Runs what is not finished yet, writes every file, and sums up.
  ///
  /// - Throws: `FileError` if the folder cannot be written; `BrokenInvariants`.
  package func run() throws -> Outcome {
    let start = ProcessMeasure.start()
    let scenario = study.file.scenario
    let output = try OutputDirectory(directory)
    let source = RunSource(name: study.configuration, file: study.file)
    let input = source.input
    try ResultFiles.checkReplaceable(
      output, by: .run, for: scenario, hasPage: writesPage, source: ([input], study.seed))
    let finished = FinishedReplications(in: output, of: [source], seed: study.seed)
    if !isQuiet {
      let least = study.precision?.rule.minimum ?? study.replications
      let runs = (study.first..<study.first + least).count { !finished.contains(study.configuration, $0) }
      var cost = ExpectedCost()
      try cost.add(study.file, runs: runs)
      cost.announce(scenario.name, runs: runs)
    }
    let progressLine = SharedProgressLine(title: scenario.name, isQuiet: isQuiet)
    let outcome = try study.run(reusing: finished) { progressLine.update(fraction: $0, events: $1) }
    progressLine.finish()
    var base = ResultFiles.Configuration(study.file, name: study.configuration, replications: outcome.replications)
    base.unfinished = outcome.unfinished
    let configurations = [base]
    let replications = outcome.replications
    let isComplete =
      replications.allSatisfy(\.isComplete)
      && (replications.count == study.replications || outcome.precision != nil)
    let backTest =
      isComplete && testsRecord
      ? try finished.backTest(of: study.configuration)
        ?? RecordBackTest(study.file, configuration: study.configuration, jobs: study.jobs) : nil
    let warnings = base.warnings + (backTest?.warnings ?? [])
    let makesPlan = isComplete && (testsRecord || isPlanRequested)
    let plan = try makesPlan ? PlacementPlan(study.file, isRequested: isPlanRequested) : nil
    let machine = ProcessMeasure(since: start)
    let savedRuns = finished.count(
      of: [study.configuration], study.first..<study.first + (isComplete ? 0 : study.replications))
    let isWritten = try isComplete || ResultFiles.admits(partial: configurations, in: output)
    if isWritten {
      let manifest = try ResultFiles.replace(.run, in: output, isComplete: isComplete) { folder in
        let files = ResultFiles(directory: folder, scenario: scenario, seed: study.seed)
        let tables = try files.writeTables(configurations)
        try backTest?.write(to: folder)
        try plan?.write(to: folder)
        let manifest = try files.writeManifest(
          configurations, inputs: [input], files: study.file.inputs, warnings: warnings, tables: tables,
          version: version, arguments: arguments, machine: machine,
          isComplete: isComplete)
        if writesPage { try RunReport(ResultFolder(folder.path, title: output.path)).write(to: folder) }
        return manifest
      }
      var traffic = StoredTraffic()
      traffic.add(replications, of: source)
      traffic.write(to: output)
      if appendsToDatabase {
        try ResultsExport(folder: output, manifest: manifest).append(
          toDatabase: output.path(of: ResultsExport.fileName))
      }
    }
    let interruption = isComplete ? nil : "interrupted"
    return Outcome(
      summary: EndSummary(
        scenario: scenario, media: study.file.mediaDescription, defaults: base.defaults, outcome: outcome,
        backTest: backTest, warnings: warnings,
        interruption: interruption,
        machine: machine, isChanged: !study.file.overrides.isEmpty || study.file.purpose.isCutShort),
      eventProfile: outcome.eventProfile, interruption: interruption, isWritten: isWritten, savedRuns: savedRuns,
      warnings: warnings, planNote: plan.map { "\($0.fact.text)." })
  }
}

/// A progress line that several threads may tell.
final class SharedProgressLine: Sendable {
  private let line: Mutex<ProgressLine>

  init(title: String, isQuiet: Bool) { line = Mutex(ProgressLine(title: title, isQuiet: isQuiet)) }

  func update(fraction: Double, events: UInt64) { line.withLock { $0.update(fraction: fraction, events: events) } }
  func finish() { line.withLock { $0.finish() } }
}
