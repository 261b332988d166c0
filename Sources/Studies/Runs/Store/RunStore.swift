import CDNModel
package import Reporting
import Scenarios
import SimEngine
import Synchronization
import TextFormats

/// The finished runs of a results folder: those in its tables, its extra runs, and its checkpoints.
///
/// A run is reused only if the same build made it from the same scenario, files and seed; one in a table may have other
/// prices. Whatever does not fit, or cannot be read, is simulated again.
package final class RunStore: Sendable {
  package let directory: OutputDirectory
  /// `nil` with plug-ins, because they or the files that they read may have changed.
  private let checkpoints: Checkpoints?
  /// The complete runs of run.json by configuration and replication, and the names of their tables.
  private let entries: [String: [UInt64: RunManifest.Run]]
  private let tableNames: [String]
  private let isOfThisBuild: Bool
  private let earlierTraffic: StoredTraffic
  private let state = Mutex(State())

  private struct State {
    /// Each is read when a run is first looked for in it.
    var tables: StoredReplications?
    var extraRuns: ExtraRuns?
    var reusedConfigurations: Set<String> = []
    var saved: Set<Checkpoints.Run> = []
    var traffic = StoredTraffic()
  }

  /// Replications begin in order, so a gap wider than the most threads is the end of the stored ones.
  private static let widestGap = 1_024

  package init(in directory: OutputDirectory) {
    self.directory = directory
    checkpoints = PolicyPlugins.names.isEmpty ? Checkpoints(in: directory) : nil
    earlierTraffic = StoredTraffic(in: directory)
    let manifest = try? RunManifest.readIfIntact(in: directory.path)?.root.value
    let program = manifest?["machine"]?["program"]
    isOfThisBuild = checkpoints != nil && program == .text(ProcessMeasure.program())
    let isUsable = isOfThisBuild && manifest?["seed_scheme"] == .text(StreamKey.scheme)
    func list(_ key: String) -> [JSONValue] {
      if isUsable, case .array(let items)? = manifest?[key] { items } else { [] }
    }
    tableNames = list("tables").map(\.plainText)
    // `headroom` lists its run, but keeps no tables of it.
    let runs = tableNames.contains("summary.csv") ? list("runs").compactMap { RunManifest.Run($0) } : []
    entries = runs.filter(\.isComplete).reduce(into: [:]) { $0[$1.configuration, default: [:]][$1.replication] = $1 }
  }

  /// The runs that this command has found or saved, and that it would reuse if it were repeated.
  package var savedRuns: Int { state.withLock { $0.saved.count } }

  /// Whether the first run of a configuration came from the tables, so that other files about it are valid too.
  package func hasReusedTables(of configuration: String) -> Bool {
    state.withLock { $0.reusedConfigurations.contains(configuration) }
  }

  /// The runs of a request that `find` is expected to return.
  func runs(of request: RunRequest) -> [RunRequest.Run] {
    guard let checkpoints, !request.engine.needsSimulation else { return [] }
    var found: [RunRequest.Run] = []
    for number in request.numbers {
      if number > (found.last?.number ?? request.numbers.lowerBound) + Self.widestGap { break }
      for (index, source) in request.sources.enumerated()
      where !source.keepsAccounts
        && (tableRun(number, of: source) != nil || checkpoints.contains(.init(number, of: source)))
      {
        found.append(RunRequest.Run(source: index, number: number))
      }
    }
    return found
  }

  /// Returns a finished run, at the prices of its source.
  func find(_ number: Int, of source: RunSource) -> Replication? {
    let key = Checkpoints.Run(number, of: source)
    let repriced = tableRun(number, of: source).flatMap {
      earlierTraffic.reusing($0.run, madeFrom: $0.input, for: source)
    }
    guard var run = repriced ?? checkpoints?.load(key) else { return nil }
    run.isReused = true
    state.withLock { state in
      state.saved.insert(key)
      if repriced != nil, number == 0, !source.isExtra { state.reusedConfigurations.insert(source.name) }
    }
    return run
  }

  /// Saves a run as a checkpoint, if it is complete.
  func save(_ run: Replication, of source: RunSource) {
    let key = Checkpoints.Run(Int(run.number), of: source)
    guard run.isComplete, !source.keepsAccounts, let checkpoints else { return }
    checkpoints.save(run, as: key)
    if checkpoints.contains(key) { state.withLock { _ = $0.saved.insert(key) } }
  }

  /// Warns if a run could not be saved.
  func warnOfFailure() { checkpoints?.warnOfFailure() }

  /// Notes the billed traffic of runs that will be in the new results, so that they can get other prices later.
  package func keepTraffic(of runs: [Replication], from source: RunSource) {
    state.withLock { $0.traffic.add(runs, of: source) }
  }

  /// Replaces the folder's results once all new files are written, so that a full disk leaves the earlier ones intact.
  ///
  /// - Parameters:
  ///   - isComplete: whether the results are those of the whole study; its checkpoints are then removed.
  ///   - last: the file that describes the others.
  package func replace<Result>(
    _ kind: ResultKind, isComplete: Bool, last: String, _ write: (OutputDirectory) throws -> Result
  )
    throws -> Result
  {
    do {
      let result = try directory.store(
        kind, temporary: isComplete ? Checkpoints.files(in: directory) : [], last: last, write)
      state.withLock { $0.traffic.write(to: directory) }
      return result
    } catch let error as FileError {
      Checkpoints.setAside(in: directory)
      throw error
    }
  }

  /// Returns a run of the folder's tables that differs from the source in its prices at most.
  private func tableRun(_ number: Int, of source: RunSource) -> (run: Replication, input: String)? {
    func fits(_ input: String) -> Bool { earlierTraffic.fits(source, input: input, number: UInt64(number)) }
    return state.withLock { state in
      if source.isExtra {
        state.extraRuns = state.extraRuns ?? readExtraRuns()
        let runs = state.extraRuns?.runs.filter { $0.configuration == source.name && $0.replication.number == number }
        return runs?.first { fits($0.input) }.map { ($0.replication, $0.input) }
      }
      guard let input = entries[source.name]?[UInt64(number)]?.inputSHA256, fits(input) else { return nil }
      state.tables = state.tables ?? (try? readTables()) ?? StoredReplications()
      return state.tables?[source.name, number].map { ($0, input) }
    }
  }

  private func readTables() throws -> StoredReplications? {
    guard directory.areUnchanged([ResultFiles.manifestName] + tableNames) else { return nil }
    // determinism: the runs are stored by their keys, so their order has no effect.
    var tables = StoredReplications(entries.values.flatMap(\.values))
    for name in tableNames {
      try tables.read(name, OpenedFiles.ignoring { try TextInput(path: directory.path(of: name)) })
    }
    return tables
  }

  private func readExtraRuns() -> ExtraRuns {
    guard isOfThisBuild, directory.areUnchanged([ExtraRuns.fileName]) else { return ExtraRuns() }
    return OpenedFiles.ignoring { try? ExtraRuns(ResultFolder(directory.path)) } ?? ExtraRuns()
  }
}
