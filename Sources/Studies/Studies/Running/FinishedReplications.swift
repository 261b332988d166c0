import CDNModel
import Reporting
import SimEngine
import TextFormats

/// The finished replications in a folder: those in its tables, and those that were saved as checkpoints.
///
/// They are taken over only if they were made by the very same build from the same scenario, files and seed; those in
/// the tables may have other prices. Whatever does not fit, or cannot be read, is simulated again.
struct FinishedReplications {
  private var tables = StoredReplications()
  private var checkpoints: Checkpoints?
  private var inputs: [String: String] = [:]
  private var backTest: RecordBackTest?
  private var seed: UInt64 = 0

  /// Nothing is taken over, and nothing is saved.
  init() {}

  /// The checkpoints in a folder.
  init(checkpointsIn directory: OutputDirectory, of sources: [RunSource], seed: UInt64) {
    // A plug-in, or a file that it reads, may have changed.
    guard PolicyPlugins.names.isEmpty else { return }
    let inputs = Dictionary(sources.map { ($0.name, $0.input) }) { first, _ in first }
    (checkpoints, self.inputs, self.seed) = (Checkpoints(in: directory), inputs, seed)
  }

  /// The checkpoints and the results in a folder.
  init(in directory: OutputDirectory, of sources: [RunSource], seed: UInt64) {
    self.init(checkpointsIn: directory, of: sources, seed: seed)
    guard checkpoints != nil else { return }
    guard let json = try? RunManifest.readIfIntact(in: directory.path)?.root.value,
      json["seed"] == (Int64(exactly: seed).map { .integer($0) } ?? .text("\(seed)")),
      json["seed_scheme"] == .text(StreamKey.scheme), json["machine"]?["program"] == .text(ProcessMeasure.program()),
      case .array(let entries) = json["runs"], case .array(let names) = json["tables"],
      // `headroom` lists its run, but keeps no tables of it.
      names.contains("summary.csv")
    else { return }
    let (traffic, byName) = (
      StoredTraffic(in: directory), Dictionary(sources.map { ($0.name, $0) }) { first, _ in first }
    )
    let runs = entries.compactMap { RunManifest.Run($0) }.filter { run in
      run.isComplete
        && byName[run.configuration].map { traffic.fits($0, input: run.inputSHA256, number: run.replication) } == true
    }
    guard !runs.isEmpty, directory.areUnchanged([ResultFiles.manifestName] + names.map(\.plainText)) else { return }
    tables = StoredReplications(runs)
    do {
      for case .text(let name) in names {
        try tables.read(name, OpenedFiles.ignoring { try TextInput(path: directory.path(of: name)) })
      }
    } catch {
      tables = StoredReplications()
    }
    for run in runs {
      let (name, number) = (run.configuration, Int(run.replication))
      guard let stored = tables[name, number], let source = byName[name] else { continue }
      tables[name, number] = traffic.reusing(stored, madeFrom: run.inputSHA256, for: source, seed: seed)
    }
    guard directory.areUnchanged([RecordBackTest.fileName]) else { return }
    backTest = OpenedFiles.ignoring { try? RecordBackTest(storedIn: ResultFolder(directory.path)) }
  }

  /// Adds a replication that is known from elsewhere.
  mutating func add(_ replication: Replication, of configuration: String) {
    tables[configuration, Int(replication.number)] = replication
  }

  /// The folder's back-test, if it is that of a configuration whose runs are reused.
  func backTest(of configuration: String) -> RecordBackTest? {
    backTest?.configuration == configuration && tables[configuration, 0] != nil ? backTest : nil
  }

  /// The checkpoints of the same configurations when they are run in another way, such as with every viewer played.
  func variant(_ name: String) -> FinishedReplications {
    var other = self
    other.tables = StoredReplications()
    other.inputs = inputs.mapValues { "\($0) \(name)" }
    return other
  }

  private func run(_ configuration: String, _ number: Int) -> Checkpoints.Run {
    Checkpoints.Run(configuration: configuration, input: inputs[configuration] ?? "", seed: seed, number: number)
  }

  /// Whether a replication of a configuration is there.
  func contains(_ configuration: String, _ number: Int) -> Bool {
    tables[configuration, number] != nil || checkpoints?.contains(run(configuration, number)) == true
  }

  /// How many of some replications are there.
  func count(of configurations: [String], _ numbers: Range<Int>) -> Int {
    // Replications begin in order, so a gap wider than the most threads is the end.
    var count = 0
    var lastFound = numbers.lowerBound
    for number in numbers where number <= lastFound + 1_024 {
      let found = configurations.count { contains($0, number) }
      count += found
      if found > 0 { lastFound = number }
    }
    return count
  }

  /// A replication of a configuration, if it need not be simulated again.
  subscript(configuration: String, number: Int) -> Replication? {
    tables[configuration, number] ?? checkpoints?.load(run(configuration, number))
  }

  /// Puts a replication on disk, if it is complete; may be called from several threads.
  func save(_ replication: Replication, of configuration: String) {
    if replication.isComplete { checkpoints?.save(replication, as: run(configuration, Int(replication.number))) }
  }

  /// Warns if a replication could not be saved.
  func warnOfFailure() { checkpoints?.warnOfFailure() }
}
