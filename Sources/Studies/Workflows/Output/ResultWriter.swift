package import Advice
package import Reporting
package import Runs
import ScenarioFiles
package import Scenarios
import SimEngine
import TextFormats

/// Checks the folder of a command before it simulates, and then writes the tables, run.json and datapackage.json.
///
/// run.json names every replication with its digest, so that a later command can reuse those in the tables (`RunStore`).
package struct ResultWriter {
  package let store: RunStore
  /// Whether report.html and its charts are written.
  package var hasPage = true
  /// Whether the results are also appended to results.sqlite.
  package var appendsToDatabase = false
  /// The threads that write the tables.
  package var jobs = 1
  /// The plan that placement.csv starts from.
  package var previousPlan: PreviousPlan?
  private let kind: ResultKind
  private let arguments: [String]
  private let version: ToolVersion
  private let start = ProcessMeasure.start()

  /// What a study has found.
  struct Content {
    let scenario: Scenario
    let configurations: [ResultFiles.Configuration]
    /// What each configuration was made from.
    let sources: [RunSource]
    /// The unchanged scenarios that a comparison has run besides.
    var references: [ResultFiles.Configuration] = []
    let files: [RunInput]
    /// Those of the results; run.json lists the warnings that the command has raised before them.
    let warnings: [RunWarning]
    var isComplete = true
  }

  /// - Parameter arguments: the command line, for run.json.
  package init(_ kind: ResultKind, directory: String, arguments: [String], version: ToolVersion) throws {
    store = RunStore(in: try OutputDirectory(directory))
    self.kind = kind
    self.arguments = arguments
    self.version = version
  }

  package var directory: OutputDirectory { store.directory }
  var machine: ProcessMeasure { ProcessMeasure(since: start) }

  /// Refuses the folder if the usual results would replace an input, a user's file or another kind of result.
  ///
  /// Every file is checked again when it is replaced.
  /// - Throws: `FileError`; `InputError` for results in a newer format.
  package func check(for scenario: Scenario? = nil) throws {
    var names: [String] =
      switch kind {
      case .headroom: HeadroomStudy.fileNames
      case .runbook: RunbookStudy.fileNames
      default: ["summary.csv", "timeseries.csv", "cdn.csv", "sessions.csv"]
      }
    names.append(ResultFiles.manifestName)
    if scenario?.kind == .platform { names.append("bill.csv") }
    if scenario?.cdn.edge.listed.isEmpty == false { names.append("sites.csv") }
    if kind == .whatIf { names += WhatIfStudy.scenarioNames }
    if hasPage { names.append(ReportFiles.pageName) }
    // This refuses the results of a later release.
    _ = try RunManifest.readIfIntact(in: directory.path)
    try directory.checkReplaceable(names, by: kind)
  }

  /// Whether partial results may go into the folder: it has no complete results, and no finished run that they lack.
  func admits(partial configurations: [ResultFiles.Configuration]) throws -> Bool {
    guard let manifest = try RunManifest.readIfIntact(in: directory.path)?.root.value else {
      return !directory.contains("summary.csv")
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

  /// Replaces the earlier results.
  ///
  /// - Parameter addFiles: writes the study's own tables and its page, beside the common tables and run.json.
  func write(_ content: Content, addFiles: (OutputDirectory) throws -> Void) throws {
    // `headroom` and `runbook` list their runs, but keep no tables of them.
    let hasTables = kind != .headroom && kind != .runbook
    for (configuration, source) in zip(content.configurations, content.sources) where hasTables {
      store.keepTraffic(of: configuration.replications, from: source)
    }
    let manifest = try Self.replace(kind, in: store, isComplete: content.isComplete) { folder in
      let tables = RunTables(
        content.configurations, scenario: content.scenario.name, seed: UInt64(content.scenario.seed))
      let manifest = self.manifest(of: content, tables: hasTables ? try tables.write(to: folder, jobs: jobs) : [])
      try folder.write(manifest.text, to: ResultFiles.manifestName)
      try addFiles(folder)
      try DataPackage.simulation.write(to: folder, in: Currency(of: content.scenario))
      return manifest
    }
    guard appendsToDatabase else { return }
    try ResultsExport(folder: directory, manifest: manifest).append(
      toDatabase: directory.path(of: ResultsExport.fileName))
  }

  /// Replaces the earlier results by any files, such as the merged tables of a sweep.
  static func replace<Result>(
    _ kind: ResultKind, in store: RunStore, isComplete: Bool = true, _ write: (OutputDirectory) throws -> Result
  ) throws -> Result {
    if kind != .headroom { _ = try RunManifest.readIfIntact(in: store.directory.path) }
    let last = kind == .headroom ? HeadroomStudy.linksName : ResultFiles.manifestName
    return try store.replace(kind, isComplete: isComplete, last: last, write)
  }

  private func manifest(of content: Content, tables: [String]) -> RunManifest {
    let scenario = content.scenario
    let all = content.configurations.flatMap(\.replications)
    var manifest = RunManifest(
      toolVersion: version.number, gitRevision: version.revision, arguments: arguments, scenarioName: scenario.name,
      scenario: Scenario.settings.resolved(scenario), seed: UInt64(scenario.seed), seedScheme: StreamKey.scheme,
      replications: content.configurations.map(\.replications.count).max() ?? 0,
      digest: ResultFiles.digest(of: all), eventCount: all.reduce(0) { $0 + $1.events },
      status: content.isComplete ? .complete : .incomplete, machine: machine)
    manifest.tables = tables
    manifest.configurations = (content.configurations + content.references).map(\.json)
    manifest.inputs = content.files.withoutRepeats.map(\.json)
    manifest.media = content.sources.first?.file.mediaDescription?.text
    manifest.previousPlan = previousPlan?.json
    manifest.warnings = WarningLog.all + content.warnings
    manifest.runs = zip(content.configurations, content.sources).flatMap { configuration, source in
      (configuration.replications + [configuration.unfinished].compactMap(\.self)).map {
        RunManifest.Run($0, configuration: configuration.name, input: source.input)
      }
    }
    return manifest
  }
}
