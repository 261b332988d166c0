import CDNModel
package import Findings
import Platform
package import Reporting
import Scenarios
import SimEngine
import TextFormats

/// `simrun compare`: several configurations of one scenario over the same viewers.
///
/// Every replication uses the same random streams in every configuration (common random numbers), so differences are
/// taken replication by replication and most of the noise cancels.
package struct CompareStudy {
  /// A named configuration.
  package struct Configuration: Sendable {
    /// The varied keys with their values; the name of the scenario file, if that is varied, has no key.
    package let settings: [ExperimentDesign.Setting]
    /// For example `cdn.edge.policy=lru`.
    package let name: String
    /// The scenario with these values.
    package var file: ScenarioFile

    package init(_ settings: [ExperimentDesign.Setting], file: ScenarioFile) {
      self.settings = settings
      name = ExperimentDesign.name(settings)
      self.file = file
    }

    func with(_ file: ScenarioFile) -> Configuration { Configuration(settings, file: file) }

    /// Its entry in the results.
    func results(_ replications: [Replication] = []) -> ResultFiles.Configuration {
      var results = ResultFiles.Configuration(file, settings: settings, name: name, replications: replications)
      results.seed = UInt64(file.scenario.seed)
      return results
    }
  }

  /// The configurations, the baseline among them.
  package var configurations: [Configuration]
  /// Index of the baseline.
  package var baseline: Int
  /// Replications of each configuration.
  package var replications: Int
  /// Threads; never changes a result.
  package var jobs: Int
  /// Whether the configurations are cache runs that share their visits.
  package var sharesVisits = false
  /// With `--shadow`, the baseline as a played run; it adds the viewer metrics to its cache run.
  var playedBaseline: Configuration?
  /// Whether the results get the bounds of the edge caches; only for cache runs.
  package var addsBounds = false
  /// Whether a long comparison says on standard error what it is expected to take.
  package var announcesCost = false
  /// The scenario as it was given, before anything was varied.
  package var original: ScenarioFile?
  /// The columns and the criterion of the ranking, which select the finalists.
  package var metrics: [Metric] = []
  package var rankedBy: Metric?
  /// Whether the number of replications is a default, so that finalists may get more.
  package var mayRepeat = false
  /// The command that the results belong to: `run` also compares, if its scenario has `vary`.
  package var kind = ResultKind.compare
  /// Whether the finalists are also run under other assumptions.
  package var stresses = false
  /// Told the purpose and the number of some extra runs; returns what is told their progress.
  package var beginPhase: (String, Int) -> @Sendable (Double) -> Void = { _, _ in { _ in } }
  var firstReplication = 0
  /// Whether the runs get time series.
  var hasSeries = true

  var repeatsFinalists: Bool {
    mayRepeat && replications == 1 && configurations.allSatisfy(\.file.scenario.runsCachesOnly)
  }

  /// A comparison.
  ///
  /// - Precondition: there are at least two configurations, and `baseline` is one of them.
  package init(configurations: [Configuration], baseline: Int = 0, replications: Int, jobs: Int) {
    precondition(configurations.count >= 2, "a comparison needs two configurations")
    precondition(configurations.indices.contains(baseline), "the baseline is one of the configurations")
    precondition(replications >= 1, "a comparison has at least one replication")
    self.configurations = configurations
    self.baseline = baseline
    self.replications = replications
    self.jobs = jobs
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

  /// One sampling rate for all, so that they meet the same segments and play the same viewers.
  static func sharingRates(_ configurations: [Configuration]) throws -> [Configuration] {
    try Money.checkSame(configurations.map { ($0.file.path, $0.file.scenario.cdn.prices.currency) })
    let sameSegments = try sharingLowest(
      "cdn.sample_rate", among: sharingInterval(sharingDuration(configurations)), automatic: \.automaticSampleRate)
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

  /// Checks every configuration before any runs.
  ///
  /// - Throws: `InputError` for one that needs more memory than the machine has, or whose caches cannot be built.
  package func check() throws {
    var needs: [Double] = []
    for configuration in withSharedViewers + [playedBaseline].compactMap(\.self) {
      if let objection = configuration.file.scenario.objectionToPlugins {
        throw InputError(InputPlace(source: "configuration \(configuration.name)"), objection)
      }
      let cdn = configuration.file.scenario.cdn
      let load = CacheLoad(sampleRate: configuration.file.sampleRate, objectCount: 0)
      do {
        let caches: [CacheSettings?] = [cdn.edge.cache, cdn.regional?.tier.cache, cdn.shield?.cache]
        for cache in caches { _ = try cache?.makeCache(for: load, seed: 0) }
        needs.append(try configuration.file.memory())
      } catch {
        throw InputError(InputPlace(source: "configuration \(configuration.name)"), "\(error)")
      }
    }
    try checkMemory(needs: needs)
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
  /// - Parameters:
  ///   - directory: where an earlier comparison may have left finished replications, and where the tables go.
  ///   - finished: told how many runs are done, parts of runs included; may be called from several threads.
  /// - Returns: the comparison; after an interruption over the replications that all configurations have finished, from which
  ///   the same command goes on.
  /// - Throws: `Interrupted` where there are none, or where they would replace finished results; `BrokenInvariants`, `FileError`.
  package func run(
    in directory: OutputDirectory, arguments: [String], version: ToolVersion,
    finished: @escaping @Sendable (Double) -> Void = { _ in }
  ) throws -> ComparisonResults {
    try run(
      in: directory, arguments: arguments, version: version, finished: finished, interrupted: { _ in },
      writePage: { _, _ in })
  }

  /// The same; `writePage` adds files to the new tables, and they all replace the earlier results together.
  ///
  /// - Parameter interrupted: told how many runs a repeated command would reuse.
  package func run(
    in directory: OutputDirectory, arguments: [String], version: ToolVersion,
    finished: @escaping @Sendable (Double) -> Void, interrupted: (Int) -> Void,
    writePage: (ComparisonResults, OutputDirectory) throws -> Void
  ) throws -> ComparisonResults {
    let start = ProcessMeasure.start()
    let scenario = configurations[baseline].file.scenario
    let sources = sources
    let inputs = sources.map(\.input)
    try ResultFiles.checkReplaceable(directory, by: kind, for: scenario, source: (inputs, UInt64(scenario.seed)))
    let earlier = FinishedReplications(in: directory, of: sources, seed: UInt64(scenario.seed))
    if announcesCost { try announceCost(of: withSharedViewers, reusing: earlier) }
    let all = try finishedRuns(reusing: earlier, finished: finished)
    let kept = configurations.indices.filter { all.failure(of: $0) == nil }
    var results = try all.keeping(kept)
    results.own = original.flatMap { Self.place(of: $0, among: kept.map { configurations[$0] }) }
    let isComplete = results.replications == replications
    if !isComplete { interrupted(earlier.count(of: configurations.map(\.name), 0..<replications)) }
    guard
      try isComplete || results.replications > 0 && ResultFiles.admits(partial: results.configurations, in: directory)
    else { throw Interrupted() }
    let references = original.map { UnchangedScenario.all($0, among: configurations) } ?? []
    results.unchanged = references.map { $0.configuration.results() }
    results.redrawsTitles = scenario.catalog.isRedrawn
    results.hasUnlikeSites = configurations.contains { SliceCheck.warning(for: $0.file.scenario) != nil }
    var traffic = StoredTraffic()
    if isComplete {
      var followUp = FollowUpStudy(self, results: results, reusing: earlier, in: directory)
      do {
        try followUp.run(references: references.filter { !$0.isCompared }.map(\.configuration))
      } catch let error as Interrupted {
        interrupted(earlier.count(of: configurations.map(\.name), 0..<replications))
        throw error
      }
      (results, traffic) = (followUp.results, followUp.traffic)
    }
    try ResultFiles.replace(kind, in: directory, isComplete: isComplete) { folder in
      let files = ResultFiles(directory: folder, scenario: scenario, seed: UInt64(scenario.seed))
      let tables = try files.writeTables(results.configurations)
      try folder.write(results.file, to: TableSchema.compare.fileName)
      try results.backTest?.write(to: folder)
      if !results.extra.runs.isEmpty {
        try folder.write(results.extra.table(scenario: scenario.name), to: ExtraRuns.fileName)
      }
      try files.writeManifest(
        results.configurations,
        references: zip(references, results.unchanged).filter { !$0.0.isCompared }.map(\.1),
        inputs: kept.map { inputs[$0] }, files: configurations.flatMap(\.file.inputs),
        warnings: results.warnings, tables: tables, version: version, arguments: arguments,
        machine: ProcessMeasure(since: start), isComplete: isComplete)
      try writePage(results, folder)
    }
    for (source, runs) in zip(sources, all.configurations) { traffic.add(runs.replications, of: source) }
    traffic.write(to: directory)
    return results
  }

  /// The configuration that differs from the original scenario in the comparison's sampling rates at most.
  package static func place(of file: ScenarioFile, among configurations: [Configuration]) -> Int? {
    file.varied.isEmpty ? configurations.firstIndex { $0.file.equals(file) } : nil
  }

  /// What the runs of each configuration are made from.
  var sources: [RunSource] {
    zip(withSharedViewers, configurations).map { configuration, own in
      RunSource(name: own.name, file: configuration.file) { hash in
        // Results with `--shadow` are reused only with the same played baseline, and likewise where other configurations
        // make this one play more viewers than it would by itself.
        let sample = configuration.file.viewerSample
        let played = playedBaseline.map { "shadow of \(hash($0.file))" }
        return [played ?? (sample == own.file.viewerSample ? nil : "\(sample)"), addsBounds ? "with bounds" : nil]
          .compactMap(\.self)
      }
    }
  }

  private func announceCost(of shared: [Configuration], reusing earlier: FinishedReplications) throws {
    var (cost, total) = (ExpectedCost(), 0)
    for (index, configuration) in shared.enumerated() {
      let runs = (0..<replications).count { !earlier.contains(configuration.name, $0) }
      try cost.add(configuration.file, runs: runs, sharesVisits: sharesVisits && index != baseline)
      if index == baseline, let playedBaseline { try cost.add(playedBaseline.file, runs: runs) }
      total += runs
      // Which configurations become finalists is not known yet, so the first ones stand for them.
      guard index < Decision.mostFinalists else { continue }
      let parts = index < 2 ? RecordPart.all(of: configuration.file).count : 0
      let extra =
        runs
        * ((repeatsFinalists ? FollowUpStudy.replications - 1 : 0) + (stresses ? Stress.general.count : 0) + parts)
      try cost.add(configuration.file, runs: extra, sharesVisits: sharesVisits && index > 0)
      total += extra
    }
    cost.announce(configurations[baseline].file.scenario.name, runs: total)
  }

}
