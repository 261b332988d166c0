import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

/// The finished runs of a sweep that belong together.
struct SweepRuns {
  struct Run {
    /// Its line of the design, from 1.
    let line: Int
    let folder: String
    let manifest: JSONValue
    let stamp: [Int]?

    var entries: [RunManifest.Run] {
      guard case .array(let entries)? = manifest["runs"] else { return [] }
      return entries.compactMap { RunManifest.Run($0) }
    }
  }

  private(set) var finished: [Run] = []
  /// The warnings about files that have changed since a run read them.
  private(set) var warnings: [RunWarning] = []
  private let design: SweepDesign

  /// The lines without a usable result.
  var missing: [Int] { Set(1...design.lines.count).subtracting(finished.map(\.line)).sorted() }

  /// The planned configurations, with the equipment that their finished runs have recorded.
  var configurations: [ResultFiles.Configuration] {
    let manifests = Dictionary(finished.map { ($0.entries.first?.configuration, $0.manifest) }) { first, _ in first }
    return design.configurations.map { name, settings in
      var configuration = ResultFiles.Configuration(named: name, in: manifests[name])
      configuration.settings = settings
      return configuration
    }
  }

  /// - Throws: `SweepCollection.Mismatch` if runs differ, and it is not known which of them are current.
  init(_ design: SweepDesign) throws {
    self.design = design
    for (index, line) in design.lines.enumerated() {
      guard let folder = SweepDesign.value(of: "out", in: line), let manifest = try SweepDesign.manifest(folder),
        SweepDesign.isResult(manifest, of: line)
      else { continue }
      finished.append(
        Run(line: index + 1, folder: folder, manifest: manifest, stamp: OutputDirectory.stamp(ofResultsIn: folder)))
    }
    try dropOutdated()
    try checkVersions()
    try checkScenarios()
  }

  /// Leaves out the runs that read an earlier version of a file than others did.
  private mutating func dropOutdated() throws {
    let read = finished.flatMap { run in RunInput.list(in: run.manifest).map { (input: $0, line: run.line) } }
    let byPath = Dictionary(grouping: read, by: \.input.path)
    for path in read.map(\.input.path).withoutRepeats {
      guard let uses = byPath[path], let first = uses.first else { continue }
      let current = first.input.currentChecksum
      if let other = uses.first(where: { $0.input != first.input }) {
        guard let current else { throw Self.mismatch("\(path) changed between lines \(first.line) and \(other.line)") }
        let outdated = Set(uses.filter { $0.input.checksum != current }.map(\.line))
        finished.removeAll { outdated.contains($0.line) }
        warnings.append(
          RunWarning("changed-input", "\(path) changed during the sweep; the runs from before are left out"))
      } else if let current, current != first.input.checksum {
        warnings.append(
          RunWarning("changed-input", "\(path) has changed since the runs read it; run the lines again to update them"))
      }
    }
  }

  private func checkVersions() throws {
    guard let first = finished.first else { return }
    let variesSeed = design.configurations[0].settings.contains { $0.path == "seed" }
    for key in ["tool_version", "git_revision", "seed_scheme"] + (variesSeed ? [] : ["seed"]) {
      guard let other = finished.first(where: { $0.manifest[key] != first.manifest[key] }) else { continue }
      throw Self.mismatch(
        "\(key) is \(first.manifest[key]?.plainText ?? "?") in line \(first.line) "
          + "and \(other.manifest[key]?.plainText ?? "?") in line \(other.line)")
    }
  }

  /// Finds what the lists of files cannot show: a trace that was added to a folder, or any edit under an earlier release.
  private func checkScenarios() throws {
    guard let first = finished.first else { return }
    var known: [String: (line: Int, input: String)] = [:]
    for run in finished {
      for entry in run.entries {
        let earlier = known.updateValue((run.line, entry.inputSHA256), forKey: entry.configuration)
        guard let earlier, earlier.input != entry.inputSHA256 else { continue }
        throw Self.mismatch(
          "the inputs of \(entry.configuration) changed between lines \(earlier.line) and \(run.line)")
      }
      // Settings that simrun chooses, such as the history, may follow from a varied key of another group.
      guard RunInput.list(in: run.manifest).isEmpty, case .object(let groups)? = run.manifest["scenario"] else {
        continue
      }
      let varied = Set(design.lines[first.line - 1]).symmetricDifference(design.lines[run.line - 1])
      for group in groups where group.value != first.manifest["scenario"]?[group.key] {
        if varied.contains(where: { $0.hasPrefix(group.key) }) { continue }
        throw Self.mismatch("'\(group.key)' of the scenario changed between lines \(first.line) and \(run.line)")
      }
    }
  }

  private static func mismatch(_ text: String) -> SweepCollection.Mismatch {
    SweepCollection.Mismatch(description: "the runs are inconsistent: \(text)")
  }

  /// The run.json of all runs together, without tables and warnings.
  ///
  /// - Precondition: a run is finished.
  func manifest(since start: ProcessMeasure.Start) -> RunManifest {
    func text(_ key: String) -> String { finished[0].manifest[key]?.plainText ?? "" }
    let entries = finished.flatMap(\.entries)
    var digest = RunDigest()
    for entry in entries { digest.merge(digestValue: entry.digest, events: entry.events) }
    var manifest = RunManifest(
      toolVersion: text("tool_version"), gitRevision: text("git_revision"),
      arguments: ["sweep", "collect", design.folder],
      scenarioName: text("scenario_name"), scenario: finished[0].manifest["scenario"] ?? .null,
      seed: UInt64(text("seed")) ?? 0, seedScheme: text("seed_scheme"),
      replications: Set(entries.map(\.replication)).count,
      digest: digest.value, eventCount: entries.reduce(0) { $0 &+ $1.events },
      status: missing.isEmpty ? .complete : .incomplete, machine: ProcessMeasure(since: start))
    // Other builds may have made the runs, so no comparison may reuse them.
    manifest.machine.program = ""
    manifest.runs = entries
    manifest.configurations = configurations.map(\.json)
    manifest.inputs = finished.flatMap { RunInput.list(in: $0.manifest) }.withoutRepeats.map(\.json)
    return manifest
  }
}
