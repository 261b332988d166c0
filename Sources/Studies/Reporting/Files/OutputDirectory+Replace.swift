// Replaces several files as one transaction.
//
// The new files are written into a hidden folder, together with a list of the files to remove. Renaming that folder
// commits the transaction. The files then move to their places; if the process is killed meanwhile, the next one that
// opens or reads the folder moves the rest.

import Glibc
package import TextFormats

extension OutputDirectory {
  private static let stageName = ".new\(AtomicFile.temporarySuffix)"
  private static let committedName = ".new.committed"
  /// In the hidden folder: the name of the file that moves last, then the files to remove, separated by NUL.
  private static let planName = ".plan"

  /// Replaces old files with new ones: all of them, or none if one cannot be written.
  ///
  /// - Parameters:
  ///   - last: the file that describes the others; it is absent while they move.
  ///   - write: writes the new files into the folder that it is given.
  ///   - outdated: receives that folder and its files, and may add more. Returns the files to remove; those that a new file
  ///     replaces or that the command has read are left out.
  /// - Throws: what the closures throw, and `FileError`.
  func replace<Result>(
    last: String, _ write: (OutputDirectory) throws -> Result,
    outdated: (OutputDirectory, _ staged: [String]) throws -> [String]
  ) throws -> Result {
    Interruption.startPolling()
    let stage = path(of: Self.stageName)
    Self.remove(stage)
    defer { Self.remove(stage) }
    do {
      let directory = try OutputDirectory(Self.stageName, in: self)
      let result = try OpenedFiles.ignoring { try write(directory) }
      let unwanted = try outdated(directory, Self.stagedFiles(in: stage, last: last))
      let staged = Self.stagedFiles(in: stage, last: last)
      let removed = ([last] + unwanted).filter { !staged.contains($0) && !OpenedFiles.isInput(path(of: $0)) }
      try prepare(for: staged + removed.filter(contains))
      try directory.write(([last] + removed).joined(separator: "\0"), to: Self.planName)
      try Self.move(stage, to: path(of: Self.committedName))
      AtomicFile.synchronise(folderOf: stage)
      try applyReplacement()
      return result
    } catch let error as FileError where error.path.hasPrefix(stage) {
      // The user does not know the hidden folder.
      throw FileError(error.operation, path: path + error.path.dropFirst(stage.count), reason: error.reason)
    }
  }

  /// Completes a replacement that a killed process left in a folder, or waits for the process that is still at it.
  ///
  /// Readers call it first.
  package static func recover(_ folder: String) throws(FileError) {
    var attempts = 0
    while isFolder("\(folder)/\(committedName)") {
      do { _ = try OutputDirectory(folder) } catch {
        attempts += 1
        if attempts == 250 || access(folder, W_OK) != 0 { throw error }
        usleep(20_000)
        continue
      }
      return
    }
  }

  /// Identifies the current results of a folder; `nil` while one replaces the other.
  ///
  /// Files that were read between two equal stamps belong together, since every replacement has a new summary.csv.
  package static func stamp(ofResultsIn folder: String) -> [Int]? {
    if access("\(folder)/\(committedName)/\(planName)", F_OK) == 0 { return nil }
    var status = stat()
    guard stat("\(folder)/summary.csv", &status) == 0 else { return [] }
    // A replacement may have been committed since the first look.
    if access("\(folder)/\(committedName)/\(planName)", F_OK) == 0 { return nil }
    return [Int(truncatingIfNeeded: status.st_ino), status.st_mtim.tv_sec, status.st_mtim.tv_nsec]
  }

  /// Makes sure that a folder still has the results that it had when the stamp was taken.
  package static func checkUnchanged(_ folder: String, since stamp: [Int]?) throws(FileError) {
    guard stamp == nil || stamp != self.stamp(ofResultsIn: folder) else { return }
    throw FileError(.read, path: folder, reason: "another run has replaced its results meanwhile; repeat the command")
  }

  /// Carries out the committed replacement, if there is one.
  ///
  /// Every step can be repeated.
  func applyReplacement() throws(FileError) {
    let committed = path(of: Self.committedName)
    var status = stat()
    guard lstat(committed, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else { return }
    // The plan is removed only after the last move.
    if access("\(committed)/\(Self.planName)", F_OK) == 0 {
      let plan = try InputFile.bytes("\(committed)/\(Self.planName)").split(separator: 0)
        .map { String(decoding: $0, as: UTF8.self) }
      guard let last = plan.first, !plan.contains(where: { $0.split(separator: "/").contains("..") }) else {
        throw FileError(.read, path: committed, reason: "simrun did not write this folder; remove it")
      }
      let staged = Self.stagedFiles(in: committed, last: last)
      if staged.contains(last) { try remove(last) }
      for name in plan.dropFirst() { try remove(name) }
      for name in staged {
        if name == last { AtomicFile.synchronise(folderOf: committed) }
        try Self.move("\(committed)/\(name)", to: path(of: name))
      }
      // Subfolders that have become empty.
      for name in plan.dropFirst() {
        if let slash = name.lastIndex(of: "/") { rmdir(path(of: String(name[..<slash]))) }
      }
      AtomicFile.synchronise(folderOf: committed)
    }
    Self.remove(committed)
  }

  /// The files of a hidden folder and of its subfolders, with `last` at the end.
  private static func stagedFiles(in folder: String, last: String) -> [String] {
    let others = files(at: folder, includesHidden: true).filter { $0 != last && $0 != planName }.flatMap { name in
      isFolder("\(folder)/\(name)") ? files(at: "\(folder)/\(name)").map { "\(name)/\($0)" } : [name]
    }
    return others + (access("\(folder)/\(last)", F_OK) == 0 ? [last] : [])
  }

  /// Makes the subfolders of these files, and fails before the commit if one of them could not be replaced.
  private func prepare(for names: [String]) throws(FileError) {
    for name in names {
      if Self.isFolder(path(of: name)) { throw FileError(.write, path: path(of: name), reason: "it is a folder") }
      guard let slash = name.lastIndex(of: "/") else { continue }
      let folder = String(name[..<slash])
      try makeFolder(folder)
      if access(path(of: folder), W_OK) != 0 {
        throw FileError(.write, path: path(of: folder), reason: String(cString: strerror(errno)))
      }
    }
  }

  private static func move(_ source: String, to target: String) throws(FileError) {
    guard rename(source, target) != 0 else { return }
    guard errno == EXDEV else { throw FileError(.write, path: target, reason: String(cString: strerror(errno))) }
    // A subfolder is a link to another file system.
    let copy = try AtomicFile(target)
    try copy.write(InputFile.bytes(source))
    try copy.commit()
    unlink(source)
  }
}
