import TextFormats

/// Which command wrote each file of a folder, and whether the file has changed since.
struct FolderContents {
  let folder: String
  let checksums: OutputChecksums
  /// The files of earlier releases.
  ///
  /// They have no checksums, and count as unchanged.
  private var legacy: [String: ResultKind] = [:]
  private let legacyResults: [LegacyResults]

  /// - Parameter presumed: the kind of an earlier release's tables, if nothing in the folder names their command.
  init(of folder: String, presuming presumed: ResultKind = .run) {
    self.folder = folder
    checksums = OutputChecksums(in: folder)
    legacyResults = LegacyResults.all(in: folder, besides: checksums, presuming: presumed)
    for results in legacyResults {
      for name in results.names + results.unlisted where checksums.entries[name] == nil { legacy[name] = results.kind }
    }
  }

  /// The kind of result that a file belongs to; `nil` if simrun did not write it.
  func kind(of name: String) -> ResultKind? { checksums.entries[name]?.kind ?? legacy[name] }

  /// The files that a result of one kind lists, in alphabetical order.
  func names(of kind: ResultKind) -> [String] {
    Set(checksums.entries.keys).union(legacyResults.flatMap(\.names)).filter { self.kind(of: $0) == kind }.sorted()
  }

  /// Whether a file is as simrun wrote it.
  func isUnchanged(_ name: String) -> Bool {
    legacy[name] != nil || checksums.entries[name].map { $0.checksum == checksum(of: name) } == true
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
    return switch self.kind(of: name) {
    case nil: "it exists, and simrun has no record of writing it"
    case kind: isUnchanged(name) ? nil : "it has been changed since simrun wrote it"
    case .singleFile: "it is the output of another command"
    case let other?: "it belongs to a result of 'simrun \(other.command)'"
    }
  }

  func checksum(of name: String) -> String? { OutputChecksums.checksum(of: "\(folder)/\(name)") }
}
