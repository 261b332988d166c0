import Advice
import CommandSupport
import Findings
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import Studies
import TextFormats

/// `simrun compare SCENARIO --vary ...`: configurations over the same viewers.
enum CompareVerb {
  static let verb = Verb(
    "compare", "Compare cache policies, other designs or whole scenarios, and recommend one.",
    discussion: """
      Without --vary, it takes the scenario's own vary, or else ranks the scenario's cache policy, LRU, a tuned nginx, \
      S3-FIFO, video-aware and nightly placement in cache-only mode. \
      Every configuration gets the same viewers (common random numbers). Differences from the baseline are paired by \
      replication, with 95 % Student intervals and Holm-corrected p-values. Where viewers.sample_rate is above 1, a \
      single replication is enough: the intervals then come from its subsamples. The saving is against today's \
      design. Writes recommendation.csv, break_even.csv, ranking.csv, compare.csv, the \
      tables of all runs, run.json and report.html, and for cache policies the server directives and placement.csv. \
      Finished replications of the same build in the output folder are reused.
      """,
    operands: [
      Operand("SCENARIO", "A scenario file; of several, the first is the reference.", count: 1...100, completion: .file)
    ],
    options: ScenarioOptions.options + PluginOptions.options + ScenarioOptions.capacity + [
      .repeated(
        "vary", "PATH=V1,V2,...",
        "A key and its values; several give every combination. One value is compared with today."),
      .value(
        "replications", "N",
        "Replications of each configuration; by default the scenario's or 10, but 1 where viewers are sampled or only caches are simulated. "
          + "Without this option, the finalists in cache-only mode are repeated with up to three other catalogs."
      ),
      .value(
        "baseline", "V", "The baseline configuration, by its value; the first by default."),
      .flag(
        "shadow",
        "Rank all configurations in cache-only mode over the same period, and simulate players only for the baseline, "
          + "for its viewer metrics. Far faster; only for cache settings."),
      .flag(
        "bounds",
        "Add an offline bound and an infinite cache for the edge, and each policy's share of the gap between LRU and the "
          + "bound. For --shadow and cache-only runs."),
      .flag(
        "stress",
        "Repeat the finalists with half and twice the audience and the catalog, with slower and faster changes of "
          + "popularity, and with another exponent unless it is matched. A finalist over a limit pays for the capacity that it lacks. Writes stress.csv."
      ),
      planOption, rankOption, .repeated("metric", "M", "Show only this metric; the main ones by default."),
      .repeated("fail-if", "EXPR", "Exit with status 3 if a configuration meets METRIC.FIELD < > <= >= NUMBER."),
      .value("out", "DIR", short: "o", completion: .folder, "Output folder; reports/NAME-compare by default."),
      ForceOption.folder,
      .choice("format", TableFormat.allCases.map(\.rawValue), short: "f", "Print the whole table in this format."),
      .flag("no-html", "No report.html and no charts."),
      .flag("quiet", short: "q", "No progress and no summary."), SummaryOption.verbose,
    ],
    examples: [
      Example("simrun init national && simrun compare national.json", "Rank the CDN's cache policies."),
      Example(
        "simrun init peak && simrun compare peak.json --vary cdn.edge.policy=lru,s3fifo",
        "Two cache policies against the scenario's placement, on the whole platform."),
      Example(
        "simrun compare peak.json --shadow --vary cdn.edge.policy=lru,sieve,s3fifo,arc",
        "Four of them, sooner but without viewer metrics."),
      Example(
        "simrun init library && simrun compare library.json --vary cdn.edge.policy=lru,video-aware,hot-title-placement --bounds",
        "Two policies and nightly placement over four weeks, and how much is left to gain."),
      Example(
        "simrun init europe && simrun compare europe.json --days 14 --vary cdn.edge.disk_factor=1,4,16",
        "Three disk sizes, over two weeks of any platform."),
      Example(
        "simrun init smoke && simrun compare smoke.json --vary player.abr=bola,throughput --fail-if 'rebuffer_ratio.mean > 0.01'",
        "A check for continuous integration."),
    ], action: run)

  static let rankOption = Option.value(
    "rank-by", "M",
    "Ranking criterion: cost (per month), origin, quality, stalls or any metric; for a cluster-only scenario unavailability, "
      + "failures, losses, writes, reshard or gossip. By default the first that applies; settings of ingest or the services "
      + "are ranked by their time to publish or their latency, and those of players by quality.")

  static let planOption = Option.flag(
    PlacementPlan.option, "Write placement.csv, the coming night of hot-title placement, even for a large platform.")

  /// Whether the plan is requested; refuses that if no scenario has one.
  static func requestsPlan(_ invocation: Invocation, of files: [ScenarioFile]) throws(UsageError) -> Bool {
    guard invocation.flag(PlacementPlan.option) else { return false }
    guard files.contains(where: PlacementPlan.exists) else {
      throw invocation.error(
        PlacementPlan.option, "no site is filled with titles each night",
        suggestion: "--set cdn.edge.policy=hot-title-placement --set cdn.edge.forecaster=nightly")
    }
    return true
  }

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    try SummaryOption.begin(invocation)
    try PluginOptions.register(invocation)
    let paths = invocation.operands("SCENARIO")
    guard Set(paths).count == paths.count else { throw invocation.error("the same scenario is given twice") }
    func read(_ path: String, _ invocation: Invocation) throws -> ScenarioFile {
      try ScenarioOptions.file(
        invocation, path: path, isVaried: true, varying: variations(invocation, allowsRanges: true),
        with: ScenarioOptions.capacityOverrides(invocation))
    }
    let isBare = paths.count == 1 && !invocation.isGiven("vary")
    let implied = try isBare ? ImpliedOptions(invocation) { try read(paths[0], $0) } : nil
    let invocation = implied?.invocation ?? invocation
    var files = try implied.map { [$0.file] } ?? paths.map { try read($0, invocation) }
    var study = try study(of: files, implied: implied, invocation)
    let choice = ModeChoice(for: study.mostExactRuns, replications: study.replications)
    if !choice.overrides.isEmpty {
      files = try files.map(choice.applied)
      study = try Self.study(of: files, implied: implied, invocation)
    }
    adviseShadows(for: study, of: files, invocation)
    let file = files.first { $0.path == study.configurations[study.baseline].file.path } ?? files[0]
    try PluginOptions.checkUse(invocation, by: study.configurations.flatMap(\.file.scenario.cachePolicies))
    let thresholds = try RunVerb.thresholds(invocation)
    _ = try metrics(invocation)
    let format = invocation.text("format").flatMap(TableFormat.init(rawValue:))
    let results = try compare(
      study, of: file, as: .compare, format: format, remarks: implied?.remarks ?? [], invocation)
    guard let results else { return .interrupted }
    return try judge(thresholds, results, of: study, invocation)
  }

  /// Runs a comparison, leaves its tables in a folder and prints a verdict; `nil` if it was interrupted.
  static func compare(
    _ study: CompareStudy, of file: ScenarioFile, as kind: ResultKind, format: TableFormat? = nil,
    remarks: [String] = [], _ invocation: Invocation
  ) throws -> ComparisonResults? {
    var study = study
    study.original = study.original ?? file
    try study.check()
    ScenarioOptions.warnOfUnusedOverrides(in: study.configurations.map(\.file))
    let shown = try metrics(invocation) ?? []
    let rank = try rank(invocation)
    let isPlanRequested = try requestsPlan(invocation, of: study.configurations.map(\.file))
    study.metrics = shown
    study.rankedBy = rank
    study.mayRepeat = !invocation.isGiven("replications")
    let asked = shown.map { ("metric", $0) } + (rank.map { [("rank-by", $0)] } ?? [])
    let isQuiet = invocation.flag("quiet")
    var deployment = Deployment()
    let name = file.scenario.name + (kind == .compare ? "-compare" : "")
    let finished = try StudyOptions.run(kind, named: name, invocation) { scheduler, writer in
      var writer = writer
      writer.previousPlan = try PreviousPlan(in: writer.directory, for: study.configurations.map(\.file))
      return try study.run(on: scheduler, writer: writer) { results, folder in
        // With a wrong metric the tables are kept, so that the corrected command reuses the runs.
        guard asked.allSatisfy({ results.contains($0.0 == "metric" ? $0.1 : results.metric(standingFor: $0.1)) })
        else { return }
        let choices = RankedChoices(results, metrics: shown, rankedBy: rank)
        try choices.write(to: folder)
        if results.replications == study.replications {
          deployment = try Deployment(
            choices, of: study.configurations, original: study.original,
            isPlanRequested: isPlanRequested, previousPlan: writer.previousPlan)
          try deployment.write(to: folder)
        }
        guard writer.hasPage else { return }
        try CompareReport(
          results, choices: choices, name: file.scenario.name,
          scenario: Scenario.settings.resolved(file.scenario),
          folder: ResultFolder(folder, title: writer.directory.path, holding: results.configurations),
          metrics: shown.isEmpty ? results.firstMetrics : shown
        ).write(to: folder)
      }
    }
    guard let (results, folder, savedRuns) = finished else { return nil }

    for (option, metric) in asked
    where !results.contains(option == "metric" ? metric : results.metric(standingFor: metric)) {
      throw invocation.error(option, "this scenario has no \(metric.fullName)")
    }
    let warnings = results.warnings.filter { $0.code != RunWarning.failedPlugin }
    let metrics = shown.isEmpty ? results.firstMetrics : shown
    if let format {
      for remark in remarks where !isQuiet { complain(remark) }
      try OutputFormat.show(results.table(metrics: metrics), as: format)
    } else if !isQuiet {
      var choices = RankedChoices(results, metrics: shown, rankedBy: rank)
      let failover = choices.failoverSentence(scenario: Scenario.settings.resolved(file.scenario))
      let mode = file.modeNotes.map { "Mode: \($0)." }
      (choices.deployment, choices.remarks) = (deployment, (failover.map { [$0] } ?? []) + mode + remarks)
      let screen = choices.screen(name: file.scenario.name, isVerbose: invocation.flag("verbose"))
      SummaryOption.show(screen, folder: folder, invocation)
    }
    if format != nil || isQuiet { warnings.show() }
    results.failures.show()
    if results.replications < study.replications {
      complain(
        "simrun: interrupted after \(results.replications) of \(study.replications) replications. "
          + StudyOptions.resumeAdvice(savedRuns: savedRuns))
      return nil
    }
    return results
  }

  /// The values to vary: for each key at least one, for some key several or, where that is allowed, a range.
  static func variations(
    _ invocation: Invocation, allowsRanges: Bool = false
  ) throws -> [ExperimentDesign.Variation] {
    let variations = try invocation.assignments("vary").map { (path: $0.path, values: CompareStudy.values($0.value)) }
    guard allowsRanges || variations.contains(where: { $0.values.count > 1 }) else {
      throw invocation.error(
        "vary", "there is nothing to compare", suggestion: "--vary cdn.edge.policy=lru,hot-title-placement")
    }
    return variations
  }

  private static func study(
    of files: [ScenarioFile], implied: ImpliedOptions?, _ invocation: Invocation
  ) throws -> CompareStudy {
    let file = files[0]
    let isOneScenario = files.count == 1
    let variations =
      try implied?.variations ?? variations(invocation, allowsRanges: !isOneScenario || invocation.isGiven("vary"))
    if !isOneScenario, invocation.flag("shadow") {
      throw invocation.error("shadow", "each scenario needs its own simulation", suggestion: "remove --shadow")
    }
    if file.scenario.kind == .cluster, invocation.flag("stress") {
      throw invocation.error("stress", "a cluster-only scenario has no audience or catalog")
    }
    let isGiven = invocation.isGiven("replications") || file.scenario.replications > 1 && !file.needsOneReplication
    let given = isGiven ? try ScenarioOptions.replications(invocation, file) : nil
    try ExperimentDesign.grid.checkSize(of: variations, replications: given ?? (file.needsOneReplication ? 1 : 10))
    if variations.contains(where: { $0.path == "seed" }) {
      WarningLog.post(
        RunWarning("varied-seed", "differences between seeds are noise; --replications N averages over it"))
    }
    if let key = variations.map(\.path).first(where: { $0 == "replications" }) {
      throw invocation.error(
        "vary", "'\(key)' cannot be varied",
        suggestion: "use --replications N for N runs of each configuration")
    }
    let usesShadows = invocation.flag("shadow")
    let isOneDesign = variations.allSatisfy { $0.values.count == 1 }
    let refused = variations.first {
      (isOneDesign || $0.values.count > 1) && Feature.of(key: $0.path)?.keepsRequests != true
    }
    if usesShadows, let refused {
      throw invocation.error(
        "shadow", "'\(refused.path)' is not a cache content setting, so it needs its own simulation",
        suggestion: "remove --shadow, or vary only keys such as cdn.edge.policy and cdn.edge.disk")
    }
    let rows = implied?.rows ?? []
    let configurations =
      try rows.isEmpty
      ? CompareStudy.configurations(of: files, varying: variations)
      : CompareStudy.configurations(of: file, rows: rows, varying: variations)
    let isSampled = configurations.allSatisfy { $0.file.needsOneReplication }
    var baseline = 0
    if let name = invocation.text("baseline") {
      let matches = configurations.indices.filter { index in
        let configuration = configurations[index]
        return configuration.name == name || configuration.file.path == name
          || configuration.settings.contains { $0.value == name }
      }
      guard let match = matches.first else {
        throw invocation.error(
          "baseline", "no configuration has the value '\(name)'",
          suggestion: configurations.map(\.name).joined(separator: ", "))
      }
      baseline = match
    }
    var study = CompareStudy(
      configurations: configurations, baseline: baseline, replications: given ?? (isSampled ? 1 : 10))
    if usesShadows {
      study.original = file
      try study.useShadows()
    }
    study.stresses = invocation.flag("stress")
    study.addsBounds = invocation.flag("bounds")
    guard !study.addsBounds || study.configurations.allSatisfy(\.file.scenario.runsCachesOnly) else {
      throw invocation.error("bounds", "needs a replay of the requests", suggestion: "add --shadow or --days")
    }
    return study
  }

  private static func adviseShadows(for study: CompareStudy, of files: [ScenarioFile], _ invocation: Invocation) {
    let designs = study.configurations.map(\.file)
    guard files.count == 1, files[0].scenario.runsFast, invocation.givenFlags.isDisjoint(with: ["shadow", "quiet"]),
      !designs.allSatisfy(\.needsOneReplication), Set(designs.map(\.requestSettings)).count == 1
    else { return }
    complain(
      SummaryOption.wrapped("simrun: only cache settings are varied, so --shadow gives hit ratios and cost much sooner")
    )
  }

  /// The metrics of `--metric`; `nil` where none is given.
  static func metrics(_ invocation: Invocation) throws -> [Metric]? {
    guard invocation.isGiven("metric") else { return nil }
    return try invocation.texts("metric").map { name throws(UsageError) in
      do throws(UnknownMetric) { return try Metrics.named(name) } catch {
        throw invocation.error("metric", "there is no metric '\(error.name)'", suggestion: error.suggestion)
      }
    }
  }

  /// The metric of `--rank-by`, which may also be a column of the ranked table; `nil` where it is not given.
  static func rank(_ invocation: Invocation) throws -> Metric? {
    guard let name = invocation.text("rank-by") else { return nil }
    let columns = Metrics.all.filter { metric in
      metric.shown.contains { if case .ranked(let column) = $0 { "\(column)" == name } else { false } }
    }
    let metric: Metric
    do throws(UnknownMetric) {
      metric = if let column = columns.first { column } else { try Metrics.named(name) }
    } catch {
      throw invocation.error("rank-by", "there is no metric '\(error.name)'", suggestion: error.suggestion)
    }
    guard metric.better != nil else {
      throw invocation.error("rank-by", "\(metric.fullName) cannot be ranked: neither higher nor lower is better")
    }
    return metric
  }

  /// The exit status of a finished comparison.
  static func judge(
    _ thresholds: [Threshold], _ results: ComparisonResults, of study: CompareStudy, _ invocation: Invocation
  ) throws -> ExitStatus {
    guard results.failures.isEmpty else { return .failure }
    let scenarios = study.configurations.map(\.file.scenario)
    return try RunVerb.judge(thresholds, on: scenarios, invocation) { threshold throws(Threshold.Malformed) in
      try threshold.rows(of: results, on: scenarios).map { "\(threshold.text) by \($0.configuration)" }
    }
  }
}
