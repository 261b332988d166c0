import Advice
package import Platform
import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
package import TextFormats

/// `simrun run`: simulates replications of a scenario and leaves their results in a folder.
package struct RunStudy {
  let file: ScenarioFile
  /// The numbers of the replications; with a precision to reach, of the most that are made.
  package var numbers = 0..<1
  /// When to stop before all replications are made.
  package var precision: PrecisionTarget?
  /// Name of the configuration in the tables.
  package var configuration = ResultFiles.baseName
  package var engine = EngineOptions()
  /// Whether a run that extends its record makes a `RecordBackTest`; the lines of a sweep do not.
  package var testsRecord = true
  /// Whether a large platform, or a line of a sweep, writes its `PlacementPlan` too.
  package var isPlanRequested = false

  package init(_ file: ScenarioFile) { self.file = file }

  /// How a run ended.
  package struct Outcome: Sendable {
    package let summary: EndSummary
    /// Events and CPU time by kind of event in the first replication, if that was asked for.
    package let eventProfile: [EventKindProfile]
    /// Why the run did not reach its end, if it did not; its results are then partial, and marked so.
    package let interruption: String?
    /// The warnings that follow from the results.
    package let warnings: [RunWarning]
    /// Where the placement plan is, if the scenario has one.
    package let planNote: String?
  }

  /// Runs what is not finished yet, writes every file, and sums up.
  ///
  /// - Throws: `Interrupted` if partial results would replace finished ones; `FileError`, `BrokenInvariants`, `UnknownMetric`.
  package func run(on scheduler: RunScheduler, writer: ResultWriter) throws -> Outcome {
    let source = RunSource(name: configuration, file: file)
    try writer.check(for: file.scenario)
    var writer = writer
    if testsRecord || isPlanRequested { writer.previousPlan = try PreviousPlan(in: writer.directory, for: [file]) }
    var base = ResultFiles.Configuration(file, name: configuration)
    let report = try replicate(source, into: &base, on: scheduler)
    let isComplete = base.replications.count == numbers.count || report != nil
    // Half a run has other means than a whole one, so it is in the tables only if there is no other.
    if base.replications.isEmpty, let unfinished = base.unfinished.take() { base.replications = [unfinished] }
    guard try isComplete || !base.replications.isEmpty && writer.admits(partial: [base]) else { throw Interrupted() }
    let backTest =
      try isComplete && testsRecord ? RecordBackTest(file, configuration: configuration, on: scheduler) : nil
    let warnings = base.warnings + (backTest?.warnings ?? [])
    let makesPlan = isComplete && (testsRecord || isPlanRequested)
    let plan = try makesPlan ? PlacementPlan(file, isRequested: isPlanRequested, previous: writer.previousPlan) : nil
    let interruption = isComplete ? nil : "interrupted"
    let summary = EndSummary(
      scenario: file.scenario, media: file.mediaDescription, defaults: base.defaults, replications: base.replications,
      precision: report, backTest: backTest, warnings: warnings, interruption: interruption, machine: writer.machine,
      isChanged: base.isChanged || file.purpose.isCutShort, modeNotes: file.modeNotes)
    let content = ResultWriter.Content(
      scenario: file.scenario, configurations: [base], sources: [source], files: file.inputs, warnings: warnings,
      isComplete: isComplete)
    try writer.write(content) { folder in
      try backTest?.write(to: folder)
      try plan?.write(to: folder)
      if writer.hasPage {
        try RunReport(ResultFolder(folder, title: writer.directory.path, holding: [base])).write(to: folder)
      }
    }
    return Outcome(
      summary: summary, eventProfile: base.replications[0].eventProfile, interruption: interruption, warnings: warnings,
      planNote: plan.map { "\($0.fact.text)." })
  }

  /// Adds replications until all are made or the precision is reached, and returns how it was.
  ///
  /// Those beyond the one that reaches it are left out, so the number of threads changes no result.
  private func replicate(_ source: RunSource, into base: inout ResultFiles.Configuration, on scheduler: RunScheduler)
    throws -> PrecisionTarget.Report?
  {
    var request = RunRequest([source], numbers: numbers.prefix(precision?.rule.minimum ?? numbers.count))
    request.engine = engine
    try scheduler.announce(file.scenario.name, [(request, 1)])
    while !request.numbers.isEmpty {
      let runs = try scheduler.runUntilInterrupted(request, title: file.scenario.name)
      for run in runs.finished[0] {
        if base.replications.isEmpty { try run.check(precision?.metrics ?? []) }
        base.replications.append(run)
        if let report = precision?.report(after: base.replications) { return report }
      }
      base.unfinished = runs.unfinished
      if runs.finished[0].count < request.numbers.count { break }
      request.numbers = numbers.dropFirst(base.replications.count).prefix(scheduler.jobs)
    }
    return nil
  }
}
