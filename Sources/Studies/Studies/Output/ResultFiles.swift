package import Findings
package import Reporting
package import Scenarios
import SimEngine
package import TextFormats

/// Writes what runs found: tidy CSV files and run.json.
///
/// run.json names every replication with its digest: as long as it is there, it describes the tables beside it, and a
/// later run may take finished replications over from them (`FinishedReplications`).
package struct ResultFiles {
  static let manifestName = "run.json"
  /// Name of the configuration of a run that varies nothing.
  static let baseName = "base"

  let directory: OutputDirectory
  let scenario: Scenario
  let seed: UInt64

  /// A named way of running the scenario and its replications.
  struct Configuration: Sendable {
    /// `base`, or the varied values.
    var name: String
    var replications: [Replication]
    /// What an interruption left of one more; it is in run.json and in no table, for means are over finished ones.
    var unfinished: Replication?
    /// Its own seed, if a comparison varies that.
    var seed: UInt64?
    /// The varied keys with their values.
    var settings: [ExperimentDesign.Setting] = []
    /// What its platform consists of; empty in the results of earlier releases.
    var equipment: [Fact] = []
    /// The defaults that its scenario uses; empty in the results of earlier releases.
    var defaults: [AssumedDefault] = []
    var providerNames: [String] = []
    /// The clock of its scenario; `nil` if it was read back from a folder.
    var calendar: EventCalendar?
  }

  /// The columns that say which run a row belongs to; every table begins with them.
  package static let identityColumns = TableSchema.runKey.map(\.name)
  package static let metricColumns = TableSchema.metricValue.map(\.name)

  /// Puts the results of a run into a folder, and takes out all that is left of an earlier one: only when everything is
  /// written, so that a full disk leaves the earlier ones as they were.
  ///
  /// - Parameters:
  ///   - isComplete: whether the results are those of the whole study; its checkpoints then go too.
  ///   - write: writes the files, run.json among them, into the folder that it is given.
  static func replace<Result>(
    _ kind: ResultKind, in output: OutputDirectory, isComplete: Bool = true, _ write: (OutputDirectory) throws -> Result
  ) throws -> Result {
    _ = try RunManifest.readIfIntact(in: output.path)
    do {
      let checkpoints = isComplete ? Checkpoints.files(in: output) : []
      return try output.store(kind, temporary: checkpoints, last: manifestName) { folder in
        let result = try write(folder)
        try DataPackage.simulation.write(to: folder)
        return result
      }
    } catch let error as FileError {
      Checkpoints.setAside(in: output)
      throw error
    }
  }

  /// Whether partial results may go into a folder: it has no complete results, and no finished run that they lack.
  static func admits(partial configurations: [Configuration], in output: OutputDirectory) throws -> Bool {
    guard let manifest = try RunManifest.readIfIntact(in: output.path)?.root.value else {
      return !output.contains("summary.csv")
    }
    guard manifest["status"]?.plainText == RunManifest.Status.incomplete.rawValue,
      case .array(let runs)? = manifest["runs"]
    else { return false }
    let finished = Set(
      configurations.flatMap { configuration in
        configuration.replications.filter(\.isComplete).map { "\(configuration.name) \($0.number) \($0.digest)" }
      })
    return runs.compactMap { RunManifest.Run($0) }.allSatisfy {
      !$0.isComplete || finished.contains("\($0.configuration) \($0.replication) \($0.digest)")
    }
  }

  /// Refuses a folder before anything is simulated, if the usual results would replace an input, a user's file or
  /// another kind of result.
  ///
  /// Every file is checked again when it is replaced.
  /// - Parameter source: the input hashes and the seed of the new result.
  /// - Throws: `FileError`; `InputError` for results in a newer format.
  static func checkReplaceable(
    _ output: OutputDirectory, by kind: ResultKind, for scenario: Scenario? = nil, hasPage: Bool = false,
    source: (inputs: [String], seed: UInt64)? = nil
  ) throws {
    let manifest = try RunManifest.readIfIntact(in: output.path)?.root.value
    var isRepeat = false
    if let source, case .array(let runs)? = manifest?["runs"], manifest?["seed"]?.plainText == "\(source.seed)" {
      isRepeat = Set(runs.map { $0["input_sha256"]?.plainText ?? "" }) == Set(source.inputs)
    }
    var names = ["summary.csv", "timeseries.csv", "cdn.csv", "sessions.csv", manifestName]
    if scenario?.kind == .platform { names.append("bill.csv") }
    if scenario?.cdn.edge.listed.isEmpty == false { names.append("sites.csv") }
    if hasPage { names.append(ReportFiles.pageName) }
    try output.checkReplaceable(names, by: kind, isRepeat: isRepeat)
  }

  /// Stores the tables of one run without a run.json, as `simrun fingerprint` does.
  ///
  /// - Returns: the names of the files.
  package static func storeTables(
    of replication: Replication, scenario: Scenario, seed: UInt64, in output: OutputDirectory
  ) throws -> [String] {
    try output.store(.fingerprint) { folder in
      try ResultFiles(directory: folder, scenario: scenario, seed: seed).writeTables([
        Configuration(name: baseName, replications: [replication], calendar: scenario.calendar)
      ])
    }
  }

  /// Writes summary.csv, timeseries.csv, cdn.csv, sessions.csv, and a table of its own for each component that has one.
  ///
  /// - Returns: the names of the files.
  func writeTables(_ configurations: [Configuration]) throws -> [String] {
    let tables = RunTables(configurations, scenario: scenario.name, seed: seed)
    for name in tables.names {
      let file = try directory.file(name)
      try tables.write(name, to: file)
      try file.commit()
    }
    return tables.names
  }

  /// Writes run.json.
  ///
  /// - Parameters:
  ///   - inputs: what each configuration was made from, as `ScenarioFile.inputSHA256` has it.
  ///   - references: the unchanged scenarios that a comparison has run besides.
  ///   - warnings: those of the results; the warnings that the command has raised come before them.
  /// - Returns: what it says.
  @discardableResult
  func writeManifest(
    _ configurations: [Configuration], references: [Configuration] = [], inputs: [String], files: [RunInput],
    warnings: [RunWarning],
    tables: [String], version: ToolVersion,
    arguments: [String], machine: ProcessMeasure, isComplete: Bool = true
  ) throws -> RunManifest {
    let all = configurations.flatMap(\.replications)
    var manifest = RunManifest(
      toolVersion: version.number, gitRevision: version.revision, arguments: arguments, scenarioName: scenario.name,
      scenario: Scenario.settings.resolved(scenario), seed: seed, seedScheme: StreamKey.scheme,
      replications: configurations.map(\.replications.count).max() ?? 0,
      digest: Self.digest(of: all), eventCount: all.reduce(0) { $0 + $1.events },
      status: isComplete ? .complete : .incomplete, machine: machine)
    manifest.tables = tables
    manifest.configurations = (configurations + references).map(\.json)
    manifest.inputs = files.withoutRepeats.map(\.json)
    manifest.warnings = WarningLog.all + warnings
    manifest.runs = zip(configurations, inputs).flatMap { configuration, input in
      (configuration.replications + [configuration.unfinished].compactMap(\.self)).map {
        RunManifest.Run($0, configuration: configuration.name, input: input)
      }
    }
    try directory.write(manifest.text, to: Self.manifestName)
    return manifest
  }

  /// The one digest of some runs.
  static func digest(of runs: [Replication]) -> UInt64 {
    var digest = RunDigest()
    for run in runs { digest.merge(digestValue: run.digest, events: run.events) }
    return runs.count == 1 ? runs[0].digest : digest.value
  }

  /// Metrics as the tables have them.
  ///
  /// - Parameter begin: fills the leading columns of a row.
  package static func rows(
    _ metrics: [MetricRow], leading: [String], _ begin: (inout Table, MetricRow) -> Void
  ) -> Table {
    var rows = Table(leading + metricColumns)
    for metric in metrics {
      begin(&rows, metric)
      rows.append(fieldsOf: metric)
      rows.endRow()
    }
    return rows
  }
}

extension RunManifest.Run {
  /// The entry of a replication.
  init(_ replication: Replication, configuration: String, input: String) {
    self.init(
      configuration: configuration, inputSHA256: input, replication: replication.number, digest: replication.digest,
      events: replication.events, reachedNs: replication.reached.nanoseconds, isComplete: replication.isComplete)
    sampleRate = replication.value(Metrics.engine.sampleRate).flatMap { Int(exactly: $0) }
    samplingError = replication.value(Metrics.engine.samplingError) ?? 0
    viewerSampling = replication.viewerSampling
  }
}

extension Replication {
  /// What run.json says of the sample of viewers.
  fileprivate var viewerSampling: JSONValue {
    guard let rate = value(Metrics.viewerSample.rate) else { return .null }
    func count(_ metric: Metric) -> JSONValue { value(metric).map { .integer(Int64($0)) } ?? .null }
    let errors = SamplingErrorMetrics.metrics.compactMap { metric in
      SamplingErrorMetrics.error(of: metric).flatMap(value).flatMap {
        $0.isNaN ? nil : JSONValue.Member(metric.name, .number($0))
      }
    }
    return [
      "rate": .integer(Int64(rate)), "sampled_sites": count(Metrics.viewerSample.sampledSites),
      "played_sessions": count(Metrics.viewerSample.playedSessions), "standard_errors": .object(errors),
    ]
  }
}

/// Version of the tool as run.json records it.
package struct ToolVersion: Sendable {
  /// For example `0.1.0`.
  package var number: String
  /// Revision of the source, or `unknown`.
  package var revision: String

  package init(number: String, revision: String) {
    self.number = number
    self.revision = revision
  }
}
