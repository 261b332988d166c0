import Advice
import CommandSupport
import Runs
import ScenarioFiles
import Scenarios
import Reporting
import Studies
import TextFormats

/// `simrun sweep plan` and `simrun sweep collect`: runs for job arrays.
enum SweepVerbs {
  static let verb = Verb(
    "sweep", "Plan many runs for a job array, and collect their results.", verbs: [planVerb, collectVerb])

  private static let planVerb = Verb(
    "plan", "Write a design: one complete argument list per line.",
    discussion: """
      DIR/design.txt gets one line per configuration and replication. Run line K with 'simrun run --from \
      DIR/design.txt --line K', on any machine that sees the same folders. Lines run in any order, and those with an \
      up-to-date result are skipped. scripts/slurm/sweep.sbatch is a Slurm job array; with GNU parallel: seq "$(wc -l \
      < DIR/design.txt)" | parallel simrun run --from DIR/design.txt --line {}
      """,
    operands: [Operand("SCENARIO", "A scenario file.", completion: .file)],
    options: [
      .repeated("vary", "PATH=V1,V2,...", isRequired: true, "A key and its values; several give every combination."),
      .choice(
        "design", ["grid", "one-at-a-time", "latin-hypercube"], standard: "grid",
        "grid: every combination; one-at-a-time: change one key from the first values; latin-hypercube: sample "
          + "lists and ranges A..B."),
      .value("points", "N", "Configurations of a Latin hypercube; 20 by default."),
      .value("replications", "N", standard: "10", "Replications of each configuration."),
      .value("out", "DIR", short: "o", isRequired: true, completion: .folder, "Folder of the sweep."),
      ForceOption.folder,
      .value("seed", "N", "Root seed, in place of the scenario's."),
      .repeated("set", "PATH=VALUE", "Override one scenario key in every run."),
      .value("until", "DURATION", "Stop after this much simulated time."), ScenarioOptions.days, ScenarioOptions.exact,
      .value("jobs", "N", short: "j", standard: "1", "Threads per run; results do not depend on it."),
    ],
    examples: [
      Example(
        "simrun sweep plan scenarios/peak.json --vary cdn.edge.disk=4TB,8TB,16TB --replications 20 --out reports/disks",
        "Sixty runs."),
      Example(
        "simrun sweep plan scenarios/peak.json --design latin-hypercube --points 50 --vary cdn.edge.disk=1TB..20TB "
          + "--vary network.edge_link=10Gbit/s..100Gbit/s --replications 1 --out reports/sizes",
        "Fifty combinations of disk and link size, for a response surface."),
    ], action: plan)

  private static let collectVerb = Verb(
    "collect", "Merge the results of a sweep.",
    discussion: """
      Writes summary.csv and the other tables of all finished lines, compare.csv and report.html into DIR, the same \
      bytes as 'simrun compare' would. Lines without a result, or from before an input was edited, are named. As long as \
      there are any, the exit status is 1 and complete tables are not replaced.
      """,
    operands: [Operand("DIR", "The folder of a sweep.", completion: .folder)],
    options: [
      .value(
        "baseline", "V", "The baseline configuration, by its value; the first by default."),
      CompareVerb.rankOption, .flag("no-html", "No report.html and no charts."),
      .flag("quiet", short: "q", "No summary."), SummaryOption.verbose, ForceOption.folder,
    ],
    examples: [Example("simrun sweep collect reports/disks", "Merge the sixty runs.")], action: collect)

  @Sendable static func plan(_ invocation: Invocation) throws -> ExitStatus {
    var file = try ScenarioOptions.file(
      invocation, isVaried: true, varying: CompareVerb.variations(invocation, allowsRanges: true))
    let experiment = try experiment(invocation, seed: UInt64(file.scenario.seed))
    let variations = try CompareVerb.variations(invocation, allowsRanges: experiment.drawsPoints)
    try experiment.checkSize(of: variations, replications: try ScenarioOptions.replications(invocation))
    // Every configuration is checked now: a job array is the wrong place to learn of a misspelt key.
    var configurations = try CompareStudy.configurations(of: file, varying: variations, design: experiment)
    let choice = ModeChoice(for: configurations.map(\.file), replications: try ScenarioOptions.replications(invocation))
    if !choice.overrides.isEmpty {
      file = try choice.applied(to: file)
      configurations = try CompareStudy.configurations(of: file, varying: variations, design: experiment)
    }
    ScenarioOptions.warnOfUnusedOverrides(in: configurations.map(\.file))
    // The configurations of a sweep share their sampling rates, as those of a comparison do.
    let rates: [(String, KeyPath<Scenario, Int?>)] = [
      ("cdn.sample_rate", \.cdn.sampleRate), ("viewers.sample_rate", \.viewers.sampleRate),
    ]
    let shared = rates.flatMap { path, rate -> [String] in
      guard file.scenario[keyPath: rate] == nil, !variations.contains(where: { $0.path == path }) else { return [] }
      return configurations.compactMap { $0.file.scenario[keyPath: rate] }.prefix(1).flatMap {
        ["--set", "\(path)=\($0)"]
      }
    }
    let design = SweepDesign(
      folder: invocation.required(option: "out"),
      scenario: ScenarioOptions.arguments(invocation)
        + choice.overrides.flatMap { ["--set", "\($0.path)=\($0.value)"] }
        + shared,
      combinations: try experiment.combinations(of: variations),
      replications: try ScenarioOptions.replications(invocation),
      jobs: try ScenarioOptions.jobs(invocation))
    let unvaried = CompareStudy.place(of: file, among: configurations).map { configurations[$0].name }
    let references = UnchangedScenario.all(file, among: configurations).filter(\.isCompared).map(\.configuration.name)
    let names = [unvaried ?? ""] + references.filter { $0 != unvaried }
    try design.write(unvaried: names)
    printText("\(design.folder)/\(SweepDesign.fileName)")
    let word = design.lines.count == 1 ? "run" : "runs"
    let command = ArgumentLine.text(["simrun", "sweep", "collect", ArgumentLine.operand(design.folder)])
    complain("\(design.lines.count) \(word); collect them with: \(command)")
    return .success
  }

  /// The design that `--design` names.
  private static func experiment(_ invocation: Invocation, seed: UInt64) throws -> ExperimentDesign {
    let points = try invocation.integer("points", in: 2...1_000_000)
    guard invocation.text("design") == "latin-hypercube" else {
      if points != nil { throw invocation.error("points", "--points needs --design latin-hypercube") }
      return invocation.text("design") == "one-at-a-time" ? .oneAtATime : .grid
    }
    return .latinHypercube(points: Int(points ?? 20), seed: seed)
  }

  @Sendable static func collect(_ invocation: Invocation) throws -> ExitStatus {
    try SummaryOption.begin(invocation)
    let design = try SweepDesign(readingFile: "\(invocation.required("DIR"))/\(SweepDesign.fileName)")
    let rank = try CompareVerb.rank(invocation)
    let outcome = try SweepCollection(design).collect(
      baseline: invocation.text("baseline"), rankedBy: rank, writesPage: !invocation.flag("no-html"))
    if outcome.keptEarlier {
      outcome.warnings.show()
      complain(
        "simrun: only \(outcome.finished) of \(design.lines.count) runs are finished, so the complete tables in "
          + "\(design.folder) are unchanged")
    } else if invocation.flag("quiet") {
      outcome.warnings.show()
    } else {
      if let results = outcome.results {
        let screen = RankedChoices(results, rankedBy: rank).screen(name: "sweep", isVerbose: invocation.flag("verbose"))
        printText(screen.text, terminator: "")
      }
      // The screen has the warnings of the results.
      let shown = outcome.results?.warnings ?? []
      outcome.warnings.filter { !shown.contains($0) }.show()
      printText("Results: \(design.folder), \(outcome.finished) of \(design.lines.count) runs")
    }
    if outcome.unpaired > 0 {
      complain("simrun: compare.csv leaves out \(outcome.unpaired) runs that lack a counterpart")
    }
    guard !outcome.missing.isEmpty else { return .success }
    let list = ranges(outcome.missing)
    // Slurm's default MaxArraySize allows indices up to 1000.
    let slurm = outcome.missing.allSatisfy { $0 <= 1_000 } ? "--array=\(list)" : "run sweep.sbatch again"
    complain("simrun: missing: line \(list) of \(design.lines.count) (for Slurm: \(slurm))")
    return .failure
  }

  /// Rising numbers as `2,5-7`.
  private static func ranges(_ numbers: [Int]) -> String {
    var parts: [String] = []
    var index = 0
    while index < numbers.count {
      var end = index
      while end + 1 < numbers.count, numbers[end + 1] == numbers[end] + 1 { end += 1 }
      parts.append(end == index ? "\(numbers[index])" : "\(numbers[index])-\(numbers[end])")
      index = end + 1
    }
    return parts.joined(separator: ",")
  }
}
