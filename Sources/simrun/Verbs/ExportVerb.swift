import CommandSupport
import Runs
import Studies

/// `simrun export SCENARIO`: the requests of chosen sites as cache traces.
enum ExportVerb {
  static let verb = Verb(
    "export", "Run a scenario and write every request of some edge sites as a cache trace.",
    discussion: """
      The trace has all requests for titles on demand, not only the sample of fast mode: time in seconds, object and \
      size. The file name chooses the format: .csv, or .oracleGeneral or .bin, each optionally followed by .gz or .zst. \
      `simrun cache` reads them all; libCacheSim reads neither .gz nor .csv.zst. For each site, the command prints the \
      run's byte hit ratio and the `simrun cache` command that replays the trace.
      """,
    operands: [Operand("SCENARIO", "A scenario file.", completion: .file)],
    options: ScenarioOptions.options + [
      .repeated("site", "NAME", "An edge site, by its name or number; the first one by default."),
      .flag("history", "Begin with the requests of cdn.history, which warm the cache up."),
      .value(
        "out", "FILE", short: "o", completion: .file, "The trace. For several sites, {site} stands for each one's name."
      ),
      ForceOption.file,
    ],
    examples: [
      Example(
        "simrun export scenarios/peak.json --set scale.fraction=0.004 --history -o edge-0.oracleGeneral.zst",
        "The cache pre-warming and the run, for one site.")
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    guard let path = invocation.text("out") else { throw invocation.missing("out") }
    let file = try ScenarioOptions.file(invocation)
    let study: ExportStudy
    do throws(ExportStudy.Refusal) {
      study = try ExportStudy(
        file, sites: invocation.texts("site"), path: path, includesHistory: invocation.flag("history"))
    } catch {
      throw invocation.error(error.option, error.reason, suggestion: error.suggestion)
    }
    for line in try study.run(on: RunScheduler(jobs: ScenarioOptions.jobs(invocation))) { printText(line) }
    return .success
  }
}
