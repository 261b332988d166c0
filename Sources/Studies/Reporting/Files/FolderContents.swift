import TextFormats

/// Which command wrote each file of a folder, and whether the file has changed since.
struct FolderContents {
  let folder: String
  let checksums: OutputChecksums

  init(of folder: String) {
    self.folder = folder
    checksums = OutputChecksums(in: folder)
  }

  var unrecorded: UnrecordedResult? { UnrecordedResult(in: folder, besides: checksums) }

  /// The kind of result that a file belongs to; `nil` if it has no checksum.
  func kind(of name: String) -> ResultKind? { checksums.entries[name]?.kind }

  /// The files of a result of one kind, in alphabetical order.
  func names(of kind: ResultKind) -> [String] { checksums.entries.filter { $0.value.kind == kind }.keys.sorted() }

  /// Whether a file is as simrun wrote it.
  func isUnchanged(_ name: String) -> Bool { checksums.entries[name].map { $0.checksum == checksum(of: name) } == true }

  /// The files without checksums that a new result displaces, if they lie beside a run.json of its kind.
  func unrecordedFiles(displacedBy names: [String], of kind: ResultKind, supersedes: (String) -> Bool) -> [String] {
    guard let unrecorded, unrecorded.kind == kind || Overwriting.isForced && names.contains("run.json") else {
      return []
    }
    return Set(names + unrecorded.names.filter(supersedes)).sorted().filter {
      self.kind(of: $0) == nil && OpenedFile(at: "\(folder)/\($0)") != nil && !OpenedFiles.isInput("\(folder)/\($0)")
    }
  }

  /// Refuses to go on if a result of this kind may not replace one of these files, unless `--force` is given.
  ///
  /// - Parameter losesNothing: whether a file would be replaced by the same bytes.
  func checkReplaceable(_ names: [String], by kind: ResultKind, losesNothing: (String) -> Bool) throws(FileError) {
    guard !Overwriting.isForced else { return }
    var seen: Set<String> = []
    let refused = names.filter { seen.insert($0).inserted }.compactMap { name in
      objection(toReplacing: name, by: kind).map { (name: name, reason: $0) }
    }.filter { self.kind(of: $0.name) ?? kind != kind || !losesNothing($0.name) }
    guard let first = refused.first else { return }
    let others = refused.dropFirst().map(\.name).joined(separator: ", ").shortened(to: 100)
    throw FileError(
      .write, path: "\(folder)/\(first.name)",
      reason: first.reason + (others.isEmpty ? "" : " (also in the way: \(others))")
        + "; write to another folder, or replace \(others.isEmpty ? "it" : "them") with --force")
  }

  private func objection(toReplacing name: String, by kind: ResultKind) -> String? {
    guard let checksum = checksum(of: name), !OutputChecksums.isEmpty(checksum) else { return nil }
    let owner = self.kind(of: name) ?? unrecorded.flatMap { $0.kind != kind && $0.names.contains(name) ? $0.kind : nil }
    return switch owner {
    case nil: "it exists, and simrun has no record of writing it"
    case kind: isUnchanged(name) ? nil : "it has been changed since simrun wrote it"
    case .singleFile: "it is the output of another command"
    case let other?: "it belongs to a result of 'simrun \(other.command)'"
    }
  }

  func checksum(of name: String) -> String? { OutputChecksums.checksum(of: "\(folder)/\(name)") }
}
