import Glibc
package import TextFormats

/// A single file that the user named as the output of a command: a trace, a plot or a model.
///
/// It replaces an earlier output that nobody has changed. Any other file of its name is kept as a backup, and the command
/// goes on: such files of earlier releases cannot be recognised, and the scripts that replace them must keep working.
package final class OutputFile {
  private let file: AtomicFile

  package init(_ path: String) throws(FileError) { file = try AtomicFile(path) }

  package func write(_ bytes: [UInt8]) throws(FileError) { try file.write(bytes) }

  /// Puts the file under its name, and adds it to the checksums of its folder.
  package func commit() throws(FileError) {
    let path = file.path
    let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "./"
    let name = String(path.split(separator: "/").last ?? "")
    try OpenedFiles.checkWritable(path)
    try file.flush()
    let entry = OutputChecksums.Entry(
      kind: .singleFile, checksum: OutputChecksums.checksum(of: file.temporaryPath) ?? "")

    // Several commands may write into one folder at once. Without a lock, the worst outcome is a needless backup.
    let lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { close(lock) }
    flock(lock, LOCK_EX)
    var checksums = OutputChecksums(in: folder)
    if !Overwriting.isForced, let old = OutputChecksums.checksum(of: path), !OutputChecksums.isEmpty(old),
      old != entry.checksum, checksums.entries[name] != .init(kind: .singleFile, checksum: old)
    {
      let backup = Overwriting.backupPath(for: path)
      try Overwriting.keep(path, as: backup)
      WarningLog.post(
        RunWarning("output", "\(path) was not an unchanged output of this command, so it was moved to \(backup)"))
    }
    try file.commit()
    checksums.entries[name] = entry
    checksums.entries = checksums.entries.filter { access(folder + $0.key, F_OK) == 0 }
    try AtomicFile.write(checksums.text, to: folder + OutputChecksums.fileName)
  }

  /// Writes a whole table as CSV.
  package static func write(_ table: Table, to path: String) throws(FileError) {
    let output = try OutputFile(path)
    try output.file.write(table)
    try output.commit()
  }

  /// Writes a whole file.
  package static func write(_ bytes: [UInt8], to path: String) throws(FileError) {
    let file = try OutputFile(path)
    try file.write(bytes)
    try file.commit()
  }
}
