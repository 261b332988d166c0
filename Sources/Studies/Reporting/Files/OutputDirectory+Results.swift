// How a command's result gets into a folder. It replaces only files that the same command wrote, and that nobody has
// changed since; `OutputChecksums` lists them. A file that gets the same bytes again needs no entry there, and
// a result without checksums moves to a backup.

package import TextFormats

extension OutputDirectory {
  /// The file that describes the tables of a result.
  package static let descriptionName = "datapackage.json"
  /// The name that this file gives to the results of a simulation.
  package static let packageName = "simrun-results"

  /// Refuses a folder before a long computation, if `store` would refuse it afterwards.
  ///
  /// - Parameters:
  ///   - names: the files that the result will certainly have.
  ///   - supersedes: as for `store`.
  package func checkReplaceable(
    _ names: [String], by kind: ResultKind, supersedes: (String) -> Bool = { _ in true }, backedUp: [String] = []
  ) throws(FileError) {
    let contents = FolderContents(of: path)
    let displaced = contents.unrecordedFiles(displacedBy: names, of: kind, supersedes: supersedes)
    try check(names, by: kind, supersedes: supersedes, backedUp: backedUp + displaced, in: contents) { _ in false }
  }

  /// Stores a result in place of the earlier one of its kind: all of its files, or none.
  ///
  /// - Parameters:
  ///   - supersedes: whether a file of the earlier result is removed if the new one lacks it.
  ///   - backup: files that are first copied into a subfolder, and then count as files of the earlier result.
  ///   - temporary: files that are removed whatever they hold, such as checkpoints.
  ///   - last: the file that describes the others; it is absent while they move.
  ///   - write: writes the new files into the folder that it is given.
  /// - Throws: what `write` throws; `FileError`, also if an input, a changed file or somebody else's is in the way.
  package func store<Result>(
    _ kind: ResultKind, supersedes: (String) -> Bool = { _ in true }, backup: Backup? = nil, temporary: [String] = [],
    last: String? = nil, _ write: (OutputDirectory) throws -> Result
  ) throws -> Result {
    var backup = backup
    var isUnrecorded = false
    let result = try replace(last: last ?? OutputChecksums.fileName, write) { stage, written in
      let contents = FolderContents(of: path)
      func staysTheSame(_ name: String) -> Bool {
        stage.contains(name) && contents.checksum(of: name) == OutputChecksums.checksum(of: stage.path(of: name))
      }
      // The user's own description is kept, not displaced.
      let displaced = contents.unrecordedFiles(
        displacedBy: written.filter { $0 != Self.descriptionName }, of: kind, supersedes: supersedes)
      if backup == nil, !displaced.allSatisfy(staysTheSame) {
        (backup, isUnrecorded) = (Backup(of: displaced, named: "results", in: self), true)
      }
      let backedUp = backup?.names ?? []
      if !backedUp.contains(Self.descriptionName) { try dropDescriptionIfTaken(from: stage, by: kind, in: contents) }
      let staged = written.filter(stage.contains)
      try check(staged, by: kind, supersedes: supersedes, backedUp: backedUp, in: contents, losesNothing: staysTheSame)
      var earlier = contents.names(of: kind).filter(supersedes)
      // After --force, no tables of another command may stay beside the new run.json.
      if staged.contains("run.json"), let other = contents.kind(of: "run.json"), other != kind, other != .singleFile {
        earlier += contents.names(of: other)
      }
      var checksums = contents.checksums
      for name in earlier { checksums.entries[name] = nil }
      for name in staged {
        checksums.entries[name] = OutputChecksums.checksum(of: stage.path(of: name)).map {
          .init(kind: kind, checksum: $0)
        }
      }
      try stage.write(checksums.text, to: OutputChecksums.fileName)
      if let backup { try make(backup) }
      let outdated = earlier.filter { !staged.contains($0) && (Overwriting.isForced || contents.isUnchanged($0)) }
      return outdated + backedUp + temporary
    }
    if isUnrecorded, let backup {
      WarningLog.post(
        RunWarning("output", "the earlier files had no checksums, so they were moved to \(path(of: backup.folder))"))
    }
    return result
  }

  /// Adds files to the result in the folder, such as its page or its comparison with a baseline.
  package func addToResult(
    supersedes: (String) -> Bool = { _ in false }, _ write: (OutputDirectory) throws -> Void
  ) throws {
    let contents = FolderContents(of: path)
    let kind = contents.kind(of: "summary.csv") ?? contents.unrecorded?.kind
    try store(kind == .singleFile ? .run : kind ?? .run, supersedes: supersedes, write)
  }

  /// Whether the checksums of the folder show that all of these files are as simrun wrote them.
  package func areUnchanged(_ names: [String]) -> Bool {
    names.allSatisfy(FolderContents(of: path).isUnchanged)
  }

  /// Whether the checksums of the folder list a file.
  package func hasChecksum(of name: String) -> Bool { OutputChecksums(in: path).entries[name] != nil }

  /// Whether a file differs from what simrun wrote; `nil` unless the checksums of its folder list it.
  package static func isEdited(_ file: String) -> Bool? {
    let name = file.split(separator: "/").last.map(String.init) ?? file
    return OutputChecksums(in: file.dropLast(name.count) + ".").entries[name].map {
      $0.checksum != OutputChecksums.checksum(of: file)
    }
  }

  /// Files of the folder, and the subfolder that keeps them.
  package struct Backup {
    package let names: [String]
    package let folder: String

    /// The subfolder is `NAME.backup`, or the first free one of `NAME.backup-2` and so on.
    package init(of names: [String], named name: String, in directory: OutputDirectory) {
      self.names = names
      folder = String(Overwriting.backupPath(for: directory.path(of: name)).dropFirst(directory.path(of: "").count))
    }
  }

  /// Keeps the description that the user or another command has put into the folder.
  ///
  /// All commands use the same name for it, and that must not stop results with different tables from sharing a folder.
  private func dropDescriptionIfTaken(from stage: OutputDirectory, by kind: ResultKind, in contents: FolderContents)
    throws(FileError)
  {
    let name = Self.descriptionName
    guard !Overwriting.isForced, stage.contains(name), contents.kind(of: name) != kind,
      let present = contents.checksum(of: name), !OutputChecksums.isEmpty(present),
      present != OutputChecksums.checksum(of: stage.path(of: name))
    else { return }
    try stage.remove(name)
    WarningLog.post(
      RunWarning(
        "output", "\(path(of: name)) is kept, and does not describe the new tables (write to a separate folder)"))
  }

  private func make(_ backup: Backup) throws(FileError) {
    for name in backup.names {
      let target = "\(backup.folder)/\(name)"
      try makeFolder(target.split(separator: "/").dropLast().joined(separator: "/"))
      try Overwriting.keep(path(of: name), as: path(of: target))
    }
    AtomicFile.synchronise(folderOf: path(of: "\(backup.folder)/"))
  }

  private func check(
    _ names: [String], by kind: ResultKind, supersedes: (String) -> Bool, backedUp: [String],
    in contents: FolderContents, losesNothing: (String) -> Bool
  ) throws(FileError) {
    for name in names { try OpenedFiles.checkWritable(path(of: name)) }
    let affected = names + contents.names(of: kind).filter(supersedes)
    try contents.checkReplaceable(affected.filter { !backedUp.contains($0) }, by: kind, losesNothing: losesNothing)
  }
}
