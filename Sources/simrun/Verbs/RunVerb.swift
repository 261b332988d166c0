import Advice
import CommandSupport
import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import Studies
import TextFormats

/// `simrun run SCENARIO`: simulate and leave results.
enum RunVerb {
  static let verb = Verb(
    "run", "Simulate a scenario and write its results.",
    discussion: """
      Writes summary.csv, timeseries.csv, cdn.csv, sessions.csv, run.json, report.html and its charts atomically, and \
      prints the main metrics. The same scenario and seed give the same bytes on every machine.
      """,
    operands: [
      Operand("SCENARIO", "A scenario file; with --from it comes from the design.", count: 0...1, completion: .file)
    ],
    options: ScenarioOptions.options + [
      .value("out", "DIR", short: "o", completion: .folder, "Output folder; reports/NAME by default."),
      ForceOption.folder,
      .value(
        "replications", "N",
        "Independent replications, run in parallel; the scenario sets the default. Finished ones in DIR are reused."),
      .value(
        "precision", "G",
        "Stop once the 95 % intervals are within +- G of the means (0.05 is 5 %), after 10 to N replications (100 by "
          + "default)."),
      .repeated(
        "metric", "M",
        "A metric that --precision applies to; "
          + "\(PrecisionTarget.standardMetrics.map(\.name).joined(separator: ", ")) by default."
      ),
      .value("replication", "K", "Only replication K, counted from 0, as a sweep runs it."),
      .value("configuration", "NAME", "Name of the configuration in the tables; base by default."),
      .value("from", "DIR/design.txt", completion: .file, "Run a line of a sweep's design (see sweep plan)."),
      .value("line", "K", "Line of the design, counted from 1; skipped if its result is up to date."),
      .value("index", "K", "The same, counted from 0 as Kubernetes and cloud batch services do."),
      .value(
        "baseline-dir", "DIR", completion: .folder,
        "Compare with an earlier run's folder; writes baseline.csv and prints what changed."),
      .value(
        "against", "DIR", completion: .folder,
        "Compare with measurements written by simrun fit; writes against.csv, and --fail-if applies to the differences."
      ),
      .repeated(
        "fail-if", "EXPR",
        "Exit with status 3 if METRIC.FIELD < > <= >= NUMBER holds, such as rebuffer_ratio.mean > 0.01, or with "
          + "--against |muc1.hit_ratio.difference| > 0.05."
      ),
    ] + FindOptions.options + PluginOptions.options + [
      CompareVerb.planOption, CompareVerb.rankOption,
      .choice(
        "queue", QueueBacking.allCases.map(\.rawValue), standard: QueueBacking.radix.rawValue,
        "Event queue implementation; results do not depend on it."),
      .value(SweepDesign.versionOption, "N", "Format version of a line of a design; sweep plan writes it."),
      .flag("profile-events", "Print event counts and CPU time by event type at the end."),
      .flag("sqlite", "Append the run to results.sqlite in the folder as well; earlier runs stay."),
      .flag("no-html", "No report.html and no charts."),
      .flag("dry-run", "Check the scenario, print it with all its defaults, and stop."),
      .flag("quiet", short: "q", "No progress and no summary."), SummaryOption.verbose,
    ],
    examples: [
      Example("simrun init peak && simrun run peak.json --out reports/seven --seed 7", "Another seed, another folder."),
      Example(
        "simrun run peak.json --replications 5 --baseline-dir reports/seven --out reports/new "
          + "--fail-if 'rebuffer_ratio.relative_difference > 0.1'",
        "A regression check for continuous integration."),
      Example(
        "simrun init smoke && simrun run smoke.json --find cdn.edge.disk --between 10GB,1TB --so-that 'byte_hit_ratio.mean > 0.9' "
          + "--replications 5",
        "Find the smallest disk that meets a target."),
      Example("simrun run evening.json --against measured", "Check a fitted scenario against the measurements."),
      Example(
        "simrun run peak.json --set scale.fraction=0.04 --set player.abr=throughput",
        "Override scenario keys."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    if let version = invocation.text(SweepDesign.versionOption) {
      try FormatVersion.sweepDesign.check(Int64(version), at: InputPlace(source: "--\(SweepDesign.versionOption)"))
    }
    if let design = invocation.text("from") {
      guard !invocation.isGiven("plugin") else { throw invocation.error("plugin", "cannot be combined with --from") }
      return try runLine(of: design, invocation)
    }
    for option in ["line", "index"] where invocation.isGiven(option) {
      WarningLog.post(RunWarning("unused-key", "--\(option) has no effect without --from"))
    }
    guard invocation.operand("SCENARIO") != nil else {
      throw invocation.error("SCENARIO is missing", suggestion: "simrun init smoke && simrun run smoke.json")
    }
    try SummaryOption.begin(invocation)
    try PluginOptions.register(invocation)
    let file = try ScenarioOptions.file(invocation) { file in
      if let count = invocation.isGiven("find") ? try FindOptions.expectedRuns(invocation) : nil { return count }
      guard !isComparison(file, invocation) else { return nil }
      return try precision(invocation)?.rule.minimum ?? ScenarioOptions.replications(invocation, file)
    }
    try PluginOptions.checkUse(invocation, by: file.scenario.cachePolicies)
    return try run(file, invocation, arguments: Array(CommandLine.arguments.dropFirst()))
  }

  /// Runs one line of a sweep's design, unless its result stands already.
  private static func runLine(of path: String, _ invocation: Invocation) throws -> ExitStatus {
    let design = try SweepDesign(readingFile: path)
    let count = Int64(design.lines.count)
    let line = try invocation.integer("line", in: 1...count)
    let index = try invocation.integer("index", in: 0...count - 1)
    guard let number = line ?? index.map({ $0 + 1 }) else { throw invocation.missing("line") }
    guard line == nil || index == nil else { throw invocation.error("index", "give either --index or --line") }
    let arguments = design.lines[Int(number) - 1]
    guard case .run(let inner) = try Simrun.table.parse(["run"] + arguments), inner.verb == ["run"],
      inner.text("from") == nil, inner.operand("SCENARIO") != nil
    else {
      throw InputError(InputPlace(source: path, line: Int(number)), "these are not arguments of 'simrun run'")
    }
    // Read once: it may stand on the standard input.
    let file = try ScenarioOptions.file(inner, isVaried: true)
    if SweepDesign.stands(arguments, of: file) { return .success }
    return try run(file, inner, arguments: ["run"] + arguments)
  }

  private static func run(
    _ file: ScenarioFile, _ invocation: Invocation, arguments: [String]
  ) throws -> ExitStatus {
    if invocation.flag("dry-run") {
      printData(file.resolvedText)
      return .success
    }
    if let path = invocation.text("find") {
      return try FindOptions.run(path, in: file, invocation, arguments: arguments)
    }
    for name in ["between", "so-that"] where invocation.isGiven(name) {
      throw invocation.error(name, "it needs --find", suggestion: "--find cdn.edge.disk")
    }
    if isComparison(file, invocation) { return try compareVariations(of: file, invocation) }
    let precision = try precision(invocation)
    let thresholds = try thresholds(invocation)
    if invocation.isGiven("baseline-dir") && invocation.isGiven("against") {
      throw invocation.error("against", "give either --against or --baseline-dir")
    }
    // Read before the run, which may write into the same folder.
    let measured = try invocation.text("against").map { try ResultFolder($0) }
    if let measured { OpenedFiles.protect("\(measured.path)/summary.csv") }
    let baseline = try invocation.text("baseline-dir").map { try ResultFolder($0) }
    var study = RunStudy(file)
    study.numbers = 0..<(try precision?.rule.maximum ?? ScenarioOptions.replications(invocation, file))
    study.precision = precision
    if let number = try invocation.integer("replication", in: 0...999_999) {
      guard precision == nil, !invocation.isGiven("replications") else {
        throw invocation.error("replication", "give either --replication or --replications")
      }
      study.numbers = Int(number)..<Int(number) + study.numbers.count
    }
    study.configuration = invocation.text("configuration") ?? study.configuration
    study.engine.queue = queue(invocation)
    study.engine.profilesEvents = invocation.flag("profile-events")
    study.testsRecord = !invocation.isGiven("replication")
    study.isPlanRequested = try CompareVerb.requestsPlan(invocation, of: [file])
    let isQuiet = invocation.flag("quiet")
    let finished = try StudyOptions.run(.run, named: file.scenario.name, invocation, arguments: arguments) {
      do { return try study.run(on: $0, writer: $1) } catch let error as UnknownMetric {
        throw invocation.error("metric", "there is no metric '\(error.name)'", suggestion: error.suggestion)
      }
    }
    guard let (outcome, folder, _) = finished else { return .interrupted }
    if !isQuiet {
      var screen = outcome.summary.screen(isVerbose: invocation.flag("verbose"))
      if let note = outcome.planNote { screen.paragraph(note) }
      if measured == nil || outcome.interruption != nil {
        SummaryOption.show(screen, folder: folder, invocation)
      } else {
        printText(screen.text)
      }
    } else if !invocation.isGiven("replication") {
      // Those of a sweep's lines are shown when they are collected.
      outcome.warnings.show()
    }
    if !outcome.eventProfile.isEmpty { try showProfile(outcome.eventProfile) }
    if let interruption = outcome.interruption {
      complain("simrun: \(interruption); the results are partial, as run.json records")
      return .interrupted
    }
    if let measured {
      let comparison = MeasuredComparison(try ResultFolder(folder), measured: measured)
      try comparison.write(redrawingPage: !invocation.flag("no-html"), in: Currency(of: file.scenario))
      if !isQuiet {
        let verdict = comparison.verdict
        printText(verdict.screen().text, terminator: "")
        if invocation.flag("verbose") { try OutputFormat.show(comparison.table, as: .table) }
        if verdict.hasDifferences { printText(comparison.explanation, terminator: "") }
        let scheduler = RunScheduler(jobs: try ScenarioOptions.jobs(invocation), isQuiet: false)
        let gap: GapExplanation?
        do { gap = try GapExplanation(study, comparison, on: scheduler) } catch is Interrupted {
          complain("simrun: interrupted; the results are complete, but the differences were not analysed")
          return .interrupted
        }
        if let gap {
          try OutputDirectory(folder).addToDescribedResult(in: Currency(of: file.scenario)) {
            try $0.write(gap.table, to: GapExplanation.tableName)
          }
          if verdict.hasDifferences { printText(gap.text, terminator: "") }
        }
        SummaryOption.show(Screen(), folder: folder, invocation)
      }
      return try judge(thresholds, on: [file.scenario], invocation) { threshold throws(Threshold.Malformed) in
        try comparison.met([threshold]).map(\.text)
      }
    }
    if let baseline {
      let comparison = BaselineComparison(try ResultFolder(folder), baseline: baseline)
      try OutputDirectory(folder).addToDescribedResult(in: Currency(of: file.scenario)) {
        try $0.write(comparison.table(configuration: "run"), to: "baseline.csv")
      }
      if !isQuiet { printText(comparison.verdict(against: baseline.path), terminator: "") }
    }
    if thresholds.isEmpty { return .success }
    let comparison = BaselineComparison(try ResultFolder(folder), baseline: baseline)
    return try judge(thresholds, on: [file.scenario], invocation) { threshold throws(Threshold.Malformed) in
      try comparison.met([threshold]).map(\.text)
    }
  }

  /// A scenario with `vary` is a comparison.
  private static func isComparison(_ file: ScenarioFile, _ invocation: Invocation) -> Bool {
    !file.scenario.vary.isEmpty && !invocation.isGiven("configuration") && !invocation.isGiven("replication")
  }

  private static func compareVariations(of file: ScenarioFile, _ invocation: Invocation) throws -> ExitStatus {
    for option in ["precision", "against", "baseline-dir", "profile-events"] where invocation.isGiven(option) {
      let text = "--\(option) has no effect, because the scenario has 'vary' (--configuration base runs it unvaried)"
      WarningLog.post(RunWarning("unused-key", text))
    }
    let variations = file.scenario.vary.map { (path: $0.path, values: $0.values) }
    let replications = try ScenarioOptions.replications(invocation, file)
    try ExperimentDesign.grid.checkSize(of: variations, replications: replications)
    let designs = try CompareStudy.configurations(of: file, varying: variations)
    let choice = ModeChoice(for: designs.map(\.file), replications: replications)
    let file = try choice.applied(to: file)
    let configurations =
      try choice.overrides.isEmpty ? designs : CompareStudy.configurations(of: file, varying: variations)
    var study = CompareStudy(configurations: configurations, replications: replications)
    study.engine.queue = queue(invocation)
    let thresholds = try thresholds(invocation)
    let results = try CompareVerb.compare(study, of: file, as: .run, invocation)
    return try results.map { try CompareVerb.judge(thresholds, $0, of: study, invocation) } ?? .interrupted
  }

  private static func queue(_ invocation: Invocation) -> QueueBacking {
    invocation.text("queue").flatMap(QueueBacking.init(rawValue:)) ?? .radix
  }

  /// The conditions of `--fail-if`.
  static func thresholds(_ invocation: Invocation) throws -> [Threshold] {
    try invocation.texts("fail-if").map { text throws(UsageError) in
      do throws(Threshold.Malformed) { return try Threshold(text) } catch {
        throw invocation.error("fail-if", error.description)
      }
    }
  }

  /// Answers with status 3 if a condition is met.
  ///
  /// - Parameter find: describes each case in which a condition is met.
  static func judge(
    _ thresholds: [Threshold], on scenarios: [Scenario], _ invocation: Invocation,
    _ find: (Threshold) throws(Threshold.Malformed) -> [String]
  ) throws -> ExitStatus {
    var met: [String] = []
    for threshold in thresholds {
      do throws(Threshold.Malformed) { met += try find(threshold) } catch {
        guard error.lacksValue, let part = threshold.lackingPart(in: scenarios) else {
          throw invocation.error("fail-if", error.description)
        }
        complain("simrun: the platform has no \(part), so this condition is false: \(threshold.text)")
      }
    }
    for text in met { complain("simrun: threshold met: \(text)") }
    return met.isEmpty ? .success : .thresholdNotMet
  }

  private static func precision(_ invocation: Invocation) throws -> PrecisionTarget? {
    let metrics = try CompareVerb.metrics(invocation)
    guard let precision = try invocation.number("precision", in: 0.0001...1) else {
      if metrics != nil {
        throw invocation.error("metric", "it needs --precision", suggestion: "--precision 0.05")
      }
      return nil
    }
    let maximum = try invocation.integer("replications", in: 1...1_000_000).map(Int.init) ?? 100
    guard maximum >= 10 else {
      throw invocation.error(
        "replications", "--precision needs at least 10 replications", suggestion: "--replications 50")
    }
    let rule = StoppingRule(precision: precision, minimum: 10, maximum: maximum)
    return metrics.map { PrecisionTarget(rule: rule, metrics: $0) } ?? PrecisionTarget(rule: rule)
  }

  private static func showProfile(_ profile: [EventKindProfile]) throws {
    let total = profile.reduce(0) { $0 + $1.cpuSeconds }
    var table = Table(
      ["component", "kind", "events", "cpu_s", "cpu_share", "ns_per_event"], text: ["component", "kind"])
    for row in profile {
      table.append([
        .text(row.component), .text(row.kind), .integer(Int64(row.events)), .number(row.cpuSeconds),
        .number(total > 0 ? row.cpuSeconds / total : 0),
        row.events > 0 ? .number(row.cpuSeconds * 1e9 / Double(row.events)) : .empty,
      ])
    }
    try OutputFormat.show(table, as: .forStandardOutput)
  }
}
