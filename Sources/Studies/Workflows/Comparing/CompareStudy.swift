package import Advice
package import Findings
import Platform
package import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// `simrun compare`: several configurations of one scenario over the same viewers.
///
/// Every replication uses the same random streams in every configuration (common random numbers), so differences are
/// taken replication by replication and most of the noise cancels.
package struct CompareStudy {
  /// The configurations, the baseline among them.
  package var configurations: [Configuration]
  /// Index of the baseline.
  package var baseline: Int
  /// Replications of each configuration.
  package var replications: Int
  package var engine = EngineOptions()
  /// With `--shadow`, the baseline as a played run; it adds the viewer metrics to its cache run.
  var playedBaseline: ScenarioFile?
  /// Whether the results get the bounds of the edge caches; only for cache runs.
  package var addsBounds = false
  /// The scenario as it was given, before anything was varied.
  package var original: ScenarioFile?
  /// The columns and the criterion of the ranking, which select the finalists.
  package var metrics: [Metric] = []
  package var rankedBy: Metric?
  /// Whether the number of replications is a default, so that finalists may get more.
  package var mayRepeat = false
  /// Whether the finalists are also run under other assumptions.
  package var stresses = false
  /// Receives the purpose of some extra runs before they begin, for a benchmark.
  var beginPhase: (String) -> Void = { _ in }

  /// Whether the configurations are cache runs of one scenario, which all see the same requests.
  var variesCachesOnly: Bool {
    configurations.allSatisfy(\.file.scenario.runsCachesOnly)
      && Set(configurations.map(\.file.requestSettings)).count == 1
  }

  /// The runs whose mode the budget of work decides: with `--shadow`, only the baseline is played.
  package var mostExactRuns: [ScenarioFile] { playedBaseline.map { [$0] } ?? configurations.map(\.file) }

  var repeatsFinalists: Bool {
    mayRepeat && replications == 1 && configurations.allSatisfy(\.file.scenario.runsCachesOnly)
  }

  /// A comparison.
  ///
  /// - Precondition: there are at least two configurations, and `baseline` is one of them.
  package init(configurations: [Configuration], baseline: Int = 0, replications: Int) {
    precondition(configurations.count >= 2, "a comparison needs two configurations")
    precondition(configurations.indices.contains(baseline), "the baseline is one of the configurations")
    precondition(replications >= 1, "a comparison has at least one replication")
    self.configurations = configurations
    self.baseline = baseline
    self.replications = replications
  }

  /// The configurations of a design.
  ///
  /// - Parameter variations: for each key its values.
  /// - Throws: `InputError` for a value that a key cannot have, and for one that was given to a key that is varied.
  package static func configurations(
    of file: ScenarioFile, varying variations: [ExperimentDesign.Variation], design: ExperimentDesign = .grid
  ) throws -> [Configuration] {
    try sharingRates(variants(of: file, varying: variations, design: design))
  }

  static func variants(
    of file: ScenarioFile, varying variations: [ExperimentDesign.Variation], design: ExperimentDesign
  ) throws -> [Configuration] {
    for (path, _) in variations {
      guard let lost = file.overrides.first(where: { !$0.isDefault && $0.isReplaced(by: path) }) else { continue }
      throw InputError(
        InputPlace(source: lost.origin), "it has no effect, because '\(path)' is varied",
        suggestion: "remove it, or add its value to the list")
    }
    let configurations = try design.combinations(of: variations).map { settings in
      Configuration(
        settings,
        file: try file.with(
          settings.map { path, value in
            ScenarioOverride(path: path, value: value, origin: "--vary \(path)=\(value)", cause: .vary)
          }))
    }
    try SliceCheck.refuseVaryingWhatIsLeftOut(configurations.map(\.file.scenario))
    return configurations
  }

  /// One warm-up and one sampling rate for all, so that they meet the same segments and play the same viewers.
  static func sharingRates(_ configurations: [Configuration]) throws -> [Configuration] {
    try Currency.checkSame(configurations.map { ($0.file.path, $0.file.scenario.cdn.prices.currency) })
    let sameSegments = try sharingLowest(
      "cdn.sample_rate", among: sharingInterval(sharingDuration(sharingWarmUp(configurations))),
      automatic: \.automaticSampleRate)
    return try sharingLowest("viewers.sample_rate", among: sameSegments, automatic: \.automaticViewerSampleRate)
  }

  /// Sets a key to its lowest automatic value, in the configurations that choose it automatically.
  private static func sharingLowest(
    _ path: String, among configurations: [Configuration], automatic: (ScenarioFile) -> Int?
  ) throws -> [Configuration] {
    let rates = configurations.map { automatic($0.file) }
    guard let rate = rates.compactMap(\.self).min(), rates.contains(where: { $0 ?? rate != rate }) else {
      return configurations
    }
    let common = ScenarioOverride.commonRate(rate, at: path)
    return try zip(configurations, rates).map { configuration, own in
      own == nil ? configuration : configuration.with(try configuration.file.with([common]))
    }
  }

  /// Makes this a comparison with `--shadow`: all designs become cache runs, and the baseline is also played.
  package mutating func useShadows() throws {
    guard configurations[baseline].file.scenario.kind == .platform else {
      throw InputError(InputPlace(source: "--shadow"), "a cluster-only scenario has no caches")
    }
    guard !configurations[baseline].file.scenario.runsCachesOnly else { return }
    playedBaseline = configurations[baseline].file
    original = try original?.with([.shadow])
    configurations = try Self.sharingRates(configurations.map { $0.with(try $0.file.with([.shadow])) })
  }

  var runs: PairedRuns {
    let played = playedBaseline.map { (baseline, $0) }
    return PairedRuns(configurations, numbers: 0..<replications, played: played, addsBounds: addsBounds, engine: engine)
  }

  /// Checks every configuration before any runs.
  ///
  /// - Throws: `InputError` for one that needs more memory than the machine has, or whose caches cannot be built.
  package func check() throws { try runs.check() }

  /// The first replication of each configuration, without any files.
  package func firstReplications(on scheduler: RunScheduler) throws -> [Replication] {
    let first = try runs.run(on: scheduler, title: "").compactMap(\.first)
    try Interruption.check()
    return first
  }

  /// Values of a key as a list on the command line gives them; `name=value` after a comma is a further parameter of the
  /// value before it: `lru,s3fifo:small-ratio=0.1,ghost-ratio=0.9` are two.
  ///
  /// Lists, objects and parentheses are not split.
  package static func values(_ list: String) -> [String] {
    var values: [String] = []
    var depth = 0
    for piece in list.split(separator: ",", omittingEmptySubsequences: false) {
      let isInside = depth > 0
      depth += piece.reduce(0) { $0 + ("[{(".contains($1) ? 1 : "]})".contains($1) ? -1 : 0) }
      if let last = values.last,
        isInside
          || last.contains(":") && !last.hasSuffix("]") && !last.hasSuffix("}")
            && piece.prefix(while: { $0 != ":" }).contains("=")
      {
        values[values.count - 1] = last + "," + piece
      } else {
        values.append(String(piece))
      }
    }
    return values
  }

  /// Runs what is not finished yet, several runs at a time, and writes the tables of all.
  ///
  /// - Parameter addFiles: adds the advice and the page to the new tables; all replace the earlier results together.
  /// - Returns: the comparison; after an interruption over the replications that all configurations have finished, from which
  ///   the same command goes on.
  /// - Throws: `Interrupted` where there are none, or where they would replace finished results; `BrokenInvariants`, `FileError`.
  package func run(
    on scheduler: RunScheduler, writer: ResultWriter, addFiles: (ComparisonResults, OutputDirectory) throws -> Void
  ) throws -> ComparisonResults {
    let scenario = configurations[baseline].file.scenario
    let runs = runs
    try writer.check(for: scenario)
    try scheduler.announce(scenario.name, expectedRequests(after: runs.request))
    let found = try runs.run(on: scheduler, title: scenario.name)
    let all = ComparisonResults(configurations: zip(configurations, found).map { $0.results($1) }, baseline: baseline)
    let kept = configurations.indices.filter { all.failure(of: $0) == nil }
    var results = try all.keeping(kept)
    results.own = original.flatMap { Self.place(of: $0, among: kept.map { configurations[$0] }) }
    let isComplete = results.replications == replications
    guard try isComplete || results.replications > 0 && writer.admits(partial: results.configurations) else {
      throw Interrupted()
    }
    let references = original.map { UnchangedScenario.all($0, among: configurations) } ?? []
    results.unchanged = references.map { $0.configuration.results() }
    results.redrawsTitles = scenario.catalog.isRedrawn
    results.hasUnlikeSites = configurations.contains { SliceCheck.warning(for: $0.file.scenario) != nil }
    if isComplete {
      var followUp = FollowUpStudy(self, results: results, on: scheduler)
      try followUp.run(references: references.filter { !$0.isCompared }.map(\.configuration))
      results = followUp.results
    }
    if let original { results.checkLoggedHits(of: original) }
    let content = ResultWriter.Content(
      scenario: scenario, configurations: results.configurations, sources: kept.map { runs.request.sources[$0] },
      references: zip(references, results.unchanged).filter { !$0.0.isCompared }.map(\.1),
      files: configurations.flatMap(\.file.inputs), warnings: results.warnings, isComplete: isComplete)
    try writer.write(content) { folder in
      try folder.write(results.file, to: TableSchema.compare.fileName)
      try results.backTest?.write(to: folder)
      if !results.extra.runs.isEmpty {
        try folder.write(results.extra.table(scenario: scenario.name), to: ExtraRuns.fileName)
      }
      try addFiles(results, folder)
    }
    return results
  }

  /// The configuration that differs from the original scenario in the comparison's sampling rates at most.
  package static func place(of file: ScenarioFile, among configurations: [Configuration]) -> Int? {
    file.varied.isEmpty ? configurations.firstIndex { $0.file.equals(file) } : nil
  }

  /// The first runs and the extra ones; the finalists are not known yet, so the first configurations stand for them.
  private func expectedRequests(after request: RunRequest) -> [(request: RunRequest, times: Int)] {
    func first(_ count: Int) -> RunRequest {
      var some = request
      some.sources = Array(request.sources.prefix(count))
      some.played = nil
      return some
    }
    let repetitions =
      (repeatsFinalists ? Decision.finalistReplications.least - 1 : 0) + (stresses ? Stress.general.count : 0)
    let recordParts = RecordPart.all(of: configurations[0].file).count
    return [(request, 1), (first(Decision.mostFinalists), repetitions), (first(2), recordParts)]
  }
}
