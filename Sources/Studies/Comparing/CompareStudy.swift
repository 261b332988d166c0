import CDNCore
package import Findings
import Platform
public import Reporting
import Scenarios
import SimEngine
import TextFormats

/// `simrun compare`: several configurations of one scenario over the same viewers.
///
/// Every replication uses the same random streams in every configuration (common random numbers), so differences are
/// taken replication by replication and most of the noise cancels.
public struct CompareStudy {
  /// A named configuration.
  public struct Configuration: Sendable {
    /// The varied values, for example `cdn.edge.policy=lru`.
    public var name: String
    /// The scenario with these values.
    public var file: ScenarioFile

    /// A configuration.
    public init(name: String, file: ScenarioFile) {
      self.name = name
      self.file = file
    }
  }

  /// The configurations, the baseline among them.
  public var configurations: [Configuration]
  /// Index of the baseline.
  public var baseline: Int
  /// Replications of each configuration.
  public var replications: Int
  /// Threads; never changes a result.
  public var jobs: Int
  /// Whether only the baseline is simulated, and the others replay its requests; in runs of the caches, whether all share
  /// their visits.
  package var usesShadows = false
  /// Whether the results get the bounds of the edge caches; only for shadows and runs of the caches.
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
  /// Whether the finalists are also run under other assumptions.
  package var stresses = false
  /// Told the purpose and the number of some extra runs; returns what is told their progress.
  package var beginPhase: (String, Int) -> @Sendable (Double) -> Void = { _, _ in { _ in } }
  var firstReplication = 0

  var repeatsFinalists: Bool {
    mayRepeat && replications == 1 && configurations.allSatisfy(\.file.scenario.runsCachesOnly)
  }

  /// A comparison.
  ///
  /// - Precondition: there are at least two configurations, and `baseline` is one of them.
  public init(configurations: [Configuration], baseline: Int = 0, replications: Int, jobs: Int) {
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
  public static func configurations(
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
        name: ExperimentDesign.name(settings),
        file: try file.with(
          settings.map { path, value in
            ScenarioOverride(path: path, value: value, origin: "--vary \(path)=\(value)")
          }))
    }
    try SliceCheck.refuseVaryingWhatIsLeftOut(configurations.map(\.file.scenario))
    return configurations
  }

  /// One sampling rate for all, so that they meet the same segments and play the same viewers.
  static func sharingRates(_ configurations: [Configuration]) throws -> [Configuration] {
    let sameSegments = try sharingLowest("cdn.sample_rate", among: configurations, automatic: \.automaticSampleRate)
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
      Configuration(
        name: configuration.name, file: own == nil ? configuration.file : try configuration.file.with([common]))
    }
  }

  /// Checks every configuration before any runs.
  ///
  /// - Throws: `InputError` for one that needs more memory than the machine has, or whose caches cannot be built.
  package func check() throws {
    var needs: [Double] = []
    for (index, configuration) in withSharedViewers.enumerated() {
      if !usesShadows || index == baseline, let objection = configuration.file.scenario.objectionToPlugins {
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
  public static func values(_ list: String) -> [String] {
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
  public func run(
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
    try ResultFiles.checkOwner(of: directory, for: scenario)
    let inputs = inputs
    let earlier = FinishedReplications(
      in: directory, configurations: zip(configurations.map(\.name), inputs).map { ($0, $1) },
      seed: UInt64(scenario.seed))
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
    results.unchanged = references.map(\.configuration.name)
    results.redrawsTitles = scenario.catalog.isRedrawn
    results.hasUnlikeSites = configurations.contains { SliceCheck.warning(for: $0.file.scenario) != nil }
    if isComplete {
      var followUp = FollowUpStudy(self, results: results, in: directory)
      do {
        try followUp.run(references: references.filter { !$0.isCompared }.map(\.configuration))
      } catch let error as Interrupted {
        interrupted(earlier.count(of: configurations.map(\.name), 0..<replications))
        throw error
      }
      results = followUp.results
    }
    try ResultFiles.replace(in: directory, isComplete: isComplete) { folder in
      let files = ResultFiles(directory: folder, scenario: scenario, seed: UInt64(scenario.seed))
      let tables = try files.writeTables(results.configurations)
      try folder.write(results.table(), to: "compare.csv")
      if !results.extra.runs.isEmpty {
        try folder.write(results.extra.table(scenario: scenario.name), to: ExtraRuns.fileName)
      }
      try files.writeManifest(
        results.configurations, inputs: kept.map { inputs[$0] }, files: configurations.flatMap(\.file.inputs),
        warnings: results.warnings, tables: tables, version: version, arguments: arguments,
        machine: ProcessMeasure(since: start), isComplete: isComplete)
      try writePage(results, folder)
    }
    return results
  }

  /// The configuration that differs from the original scenario in the comparison's sampling rates at most.
  package static func place(of file: ScenarioFile, among configurations: [Configuration]) -> Int? {
    file.varied.isEmpty ? configurations.firstIndex { $0.file.equals(file) } : nil
  }

  /// What the runs of each configuration are made from.
  var inputs: [String] {
    let scenario = configurations[baseline].file.scenario
    // Results with shadows are reused only by a comparison with shadows of the same baseline.
    let shadowOf = usesShadows && !scenario.runsCachesOnly ? configurations[baseline].file.inputSHA256 : nil
    return zip(withSharedViewers, configurations).map { configuration, own in
      // Likewise where other configurations make this one play more viewers than it would by itself.
      let sample = configuration.file.viewerSample
      let context = [
        shadowOf.map { "shadow of \($0)" } ?? (sample == own.file.viewerSample ? nil : "\(sample)"),
        addsBounds ? "with bounds" : nil,
      ].compactMap(\.self)
      guard !context.isEmpty else { return configuration.file.inputSHA256 }
      var hash = SHA256()
      hash.update(([configuration.file.inputSHA256] + context).joined(separator: " ").utf8)
      return hash.hexadecimal()
    }
  }

  private func announceCost(of shared: [Configuration], reusing earlier: FinishedReplications) throws {
    var (cost, total) = (ExpectedCost(), 0)
    for (index, configuration) in shared.enumerated() {
      let runs = (0..<replications).count { !earlier.contains(configuration.name, $0) }
      try cost.add(configuration.file, runs: runs, asShadows: usesShadows && index != baseline)
      total += runs
      // Which configurations become finalists is not known yet, so the first ones stand for them.
      guard index < Decision.mostFinalists else { continue }
      let extra =
        runs * ((repeatsFinalists ? FollowUpStudy.replications - 1 : 0) + (stresses ? Stress.allCases.count : 0))
      try cost.add(configuration.file, runs: extra, asShadows: usesShadows && index > 0)
      total += extra
    }
    cost.announce(configurations[baseline].file.scenario.name, runs: total)
  }

  /// Runs all replications of all configurations that are not finished yet.
  func run(
    reusing earlier: FinishedReplications = FinishedReplications(),
    finished: @escaping @Sendable (Double) -> Void = { _ in }
  ) throws -> ComparisonResults {
    let results = try finishedRuns(reusing: earlier, finished: finished)
    if results.replications < replications { throw Interrupted() }
    return results
  }

  /// The same, as far as it came before an interruption.
  private func finishedRuns(
    reusing earlier: FinishedReplications, finished: @escaping @Sendable (Double) -> Void
  ) throws -> ComparisonResults {
    let shared = withSharedViewers
    defer { earlier.warnOfFailure() }
    let results = try finishedRuns(of: shared, reusing: { earlier[$0, $1] }, savingIn: earlier, finished: finished)
    // A full upstream link shows only in the run. Where one configuration has had to play everyone, all do.
    let runs = results.configurations.flatMap(\.replications)
    @Sendable func isSampled(_ run: Replication) -> Bool { run.value(Metrics.viewerSample.sampledSites) ?? 0 > 0 }
    guard results.replications == replications,
      runs.contains(where: { $0.value(Metrics.viewerSample.upstreamLink) ?? 0 > 0 }),
      runs.contains(where: isSampled)
    else { return results }
    let everyone = shared.map { configuration in
      var sample = configuration.file.viewerSample
      sample.playEveryone(because: .upstreamLink)
      return Configuration(name: configuration.name, file: configuration.file.playing(sample))
    }
    let repeated = earlier.variant("everyone played")
    return try finishedRuns(
      of: everyone,
      reusing: { name, number in
        let run = results.configurations.first { $0.name == name }?.replications.first { $0.number == number }
        return run.flatMap { isSampled($0) ? nil : $0 } ?? repeated[name, number]
      }, savingIn: repeated, finished: finished)
  }

  private func finishedRuns(
    of configurations: [Configuration], reusing earlier: @escaping @Sendable (String, Int) -> Replication?,
    savingIn store: FinishedReplications, finished: @escaping @Sendable (Double) -> Void
  ) throws -> ComparisonResults {
    let (baseline, usesShadows, addsBounds) = (baseline, usesShadows, addsBounds)
    // With shadows, all configurations of a replication are one task.
    let width = usesShadows ? configurations.count : 1
    let total = configurations.count * replications / width
    let jobsEach = max(1, jobs / total)
    let progress = TaskProgress(tasks: total) { finished($0 * Double(width)) }
    let budget = memoryBudget
    let firstReplication = firstReplication
    @Sendable func simulate(_ task: Int, number: Int, first: Int) throws -> [Replication] {
      let files = configurations[first..<first + width].map(\.file)
      if usesShadows {
        return try ShadowComparison.replications(
          of: files, baseline: baseline, number: number, addsBounds: addsBounds, jobs: jobsEach
        ) { progress.update(task, $0) }
      }
      let file = files[0]
      let identity = RunIdentity(seed: UInt64(file.scenario.seed), replication: UInt64(number))
      let results = try file.run(identity, jobs: jobsEach) { run in
        progress.update(task, run.time.sinceStart / run.end.sinceStart)
        return !Interruption.requested
      }
      guard results.isComplete else { throw Interrupted() }
      return [Replication(results)]
    }
    // Replication by replication, so that an early look at the progress says the same of every configuration.
    let outcomes = ReplicationPool.map(count: total, jobs: jobs) { task in
      Result { () -> [Replication] in
        defer { progress.update(task, 1) }
        let number = firstReplication + task * width / configurations.count
        let first = task * width % configurations.count
        if configurations[first].file.scenario.runsCachesOnly {
          let batches = CacheRunBatches(number: number, addsBounds: addsBounds, jobs: jobsEach, budget: budget)
          return try batches.run(Array(configurations[first..<first + width]), reusing: earlier, savingIn: store) {
            progress.update(task, $0)
          }
        }
        let known = configurations[first..<first + width].compactMap { earlier($0.name, number) }
        if known.count == width { return known }
        try Interruption.check()
        let files = configurations[first..<first + width].map(\.file)
        let need = try usesShadows ? ShadowComparison.memory(of: files, baseline: baseline) : files[0].memory()
        let runs = try budget.lending(need) { _ in try simulate(task, number: number, first: first) }
        for (run, configuration) in zip(runs, configurations[first...]) { store.save(run, of: configuration.name) }
        return runs
      }
    }
    var runs: [Replication] = []
    do {
      for outcome in outcomes { runs += try outcome.get() }
    } catch is Interrupted {}
    return ComparisonResults(
      configurations: configurations.indices.map { index in
        ResultFiles.Configuration(
          name: configurations[index].name,
          replications: (0..<runs.count / configurations.count).map { runs[$0 * configurations.count + index] },
          seed: UInt64(configurations[index].file.scenario.seed))
      }, baseline: baseline)
  }
}
