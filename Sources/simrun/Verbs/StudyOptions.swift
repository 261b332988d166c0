import CommandSupport
import Reporting
import Runs
import Studies
import TextFormats

/// The scheduler and the writer that the options of a command ask for.
enum StudyOptions {
  /// Runs a study that stores its results in a folder; returns `nil` if it was interrupted before it wrote any.
  ///
  /// - Parameter name: that of the folder in reports/, unless `--out` is given.
  static func run<Outcome>(
    _ kind: ResultKind, named name: String, _ invocation: Invocation,
    arguments: [String] = Array(CommandLine.arguments.dropFirst()),
    study: (RunScheduler, ResultWriter) throws -> Outcome
  ) throws -> (outcome: Outcome, folder: String, savedRuns: Int)? {
    let jobs = try ScenarioOptions.jobs(invocation)
    Interruption.startPolling()
    let folder = invocation.text("out") ?? "reports/\(name)"
    var writer = try ResultWriter(kind, directory: folder, arguments: arguments, version: Simrun.version)
    writer.jobs = jobs
    writer.hasPage = kind != .find && !invocation.flag("no-html")
    writer.appendsToDatabase = kind == .run && invocation.flag("sqlite")
    let scheduler = RunScheduler(jobs: jobs, store: writer.store, isQuiet: invocation.flag("quiet"))
    do {
      return (try study(scheduler, writer), writer.directory.path, writer.store.savedRuns)
    } catch is Interrupted {
      let files = kind == .run ? "earlier results" : "tables"
      let advice = resumeAdvice(savedRuns: writer.store.savedRuns)
      complain("simrun: interrupted; the \(files) in \(writer.directory.path) are unchanged. \(advice)")
      return nil
    }
  }

  static func resumeAdvice(savedRuns: Int) -> String {
    savedRuns == 0
      ? "Nothing was kept, so the command would start from the beginning"
      : "\(savedRuns) finished \(savedRuns == 1 ? "run is" : "runs are") saved; repeat the command to resume"
  }
}
