import Glibc
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine
import Synchronization
import TextFormats

/// The runs that have ended since a folder's results were last complete, one file each.
///
/// A file holds the CSV tables of its run one after another, and then a line of JSON with the run's entry of run.json and the
/// sizes of the tables. It is named by a hash of all that the run depends on, so only the same run of the same build finds it.
final class Checkpoints: Sendable {
  /// The hidden folder inside the results folder.
  private static let folderName = ".checkpoints"
  private static let suffix = ".run"

  private let output: OutputDirectory
  private let folder = Mutex<OutputDirectory?>(nil)
  private let failure = Mutex<FileError?>(nil)
  private let build = "\(ProcessMeasure.program()) \(StreamKey.scheme)"

  /// The checkpoints of a results folder, including those that were set aside.
  init(in output: OutputDirectory) {
    self.output = output
    if !Self.files(at: Self.asidePath(output)).isEmpty {
      rename(Self.asidePath(output), output.path(of: Self.folderName))
    }
    if output.contains(Self.folderName) { folder.withLock { $0 = try? OutputDirectory(Self.folderName, in: output) } }
  }

  /// The checkpoint files of a results folder, relative to it.
  static func files(in output: OutputDirectory) -> [String] {
    files(at: output.path(of: folderName)).map { "\(folderName)/\($0)" }
  }

  private static func files(at path: String) -> [String] {
    OutputDirectory.files(at: path).filter { $0.hasSuffix(suffix) }
  }

  private static func asidePath(_ output: OutputDirectory) -> String { output.path + folderName }

  /// Moves the checkpoints next to a folder whose results could not be replaced, which leaves that folder as it was.
  static func setAside(in output: OutputDirectory) {
    let path = output.path(of: folderName)
    guard rmdir(path) != 0, rename(path, asidePath(output)) == 0 else { return }
    InputWarnings.post(
      InputPlace(source: asidePath(output)), "the finished runs are kept here",
      suggestion: "repeat the command to use them")
  }

  private func name(_ run: Run) -> String {
    let key: JSONValue = [.text(build), .text("\(run.seed) \(run.number) \(run.input)"), .text(run.configuration)]
    return SHA256.hexadecimal(of: key.text()).prefix(32) + Self.suffix
  }

  /// What a run is made from.
  struct Run: Hashable {
    var configuration: String
    var input: String
    var seed: UInt64
    var number: Int

    init(_ number: Int, of source: RunSource) {
      configuration = source.name
      input = source.input
      seed = UInt64(source.file.scenario.seed)
      self.number = number
    }
  }

  func contains(_ run: Run) -> Bool { output.contains("\(Self.folderName)/\(name(run))") }

  /// Saves a finished run; a failure does not end the study, and `warnOfFailure` reports it.
  func save(_ replication: Replication, as run: Run) {
    do throws(FileError) {
      let folder = try folder.withLock { folder throws(FileError) in
        let opened = if let folder { folder } else { try OutputDirectory(Self.folderName, in: output) }
        folder = opened
        return opened
      }
      let file = CountingOutput(try folder.file(name(run)))
      let tables = RunTables(
        [ResultFiles.Configuration(name: run.configuration, replications: [replication])], scenario: "-", seed: run.seed
      )
      var sizes: [JSONValue.Member] = []
      for table in tables.names {
        let start = file.count
        try tables.write(table, to: file)
        sizes.append(JSONValue.Member(table, .integer(Int64(file.count - start))))
      }
      let entry = RunManifest.Run(replication, configuration: run.configuration, input: run.input)
      let index: JSONValue = [
        "run": entry.json, "tables": .object(sizes), "traffic": replication.traffic?.json ?? .null,
      ]
      try file.file.write(index.text() + "\n")
      try file.file.commit()
    } catch {
      failure.withLock { $0 = $0 ?? error }
    }
  }

  /// Warns if a run could not be saved.
  func warnOfFailure() {
    guard let error = failure.withLock({ $0.take() }) else { return }
    WarningLog.post(RunWarning("output", "\(output.path): a finished run could not be saved: \(error.reason)"))
  }

  /// A saved run; `nil` if there is none, or if its file is damaged.
  func load(_ run: Run) -> Replication? {
    let path = output.path(of: "\(Self.folderName)/\(name(run))")
    guard let bytes = OpenedFiles.ignoring({ try? InputFile.bytes(path) }),
      let end = bytes.dropLast().lastIndex(of: 0x0A),
      let index = try? JSONText(parsing: Array(bytes[end...]), source: path).root.value,
      let entry = index["run"].flatMap(RunManifest.Run.init), case .object(let sizes)? = index["tables"]
    else { return nil }
    var stored = StoredReplications([entry])
    var rest = bytes[...end]
    for table in sizes {
      guard case .integer(let size) = table.value, (0...Int64(rest.count)).contains(size) else { return nil }
      do { try stored.read(table.key, TextInput(bytes: Array(rest.prefix(Int(size))), source: path)) } catch {
        return nil
      }
      rest = rest.dropFirst(Int(size))
    }
    stored[run.configuration, run.number]?.traffic = StoredQuantities(json: index["traffic"])
    return rest.isEmpty ? stored[run.configuration, run.number] : nil
  }
}

/// A file that counts its bytes.
private final class CountingOutput: ByteOutput {
  let file: AtomicFile
  private(set) var count = 0

  init(_ file: AtomicFile) { self.file = file }

  func write(_ bytes: [UInt8]) throws(FileError) {
    count += bytes.count
    try file.write(bytes)
  }
}
