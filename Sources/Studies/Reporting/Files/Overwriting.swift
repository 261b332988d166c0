import Glibc
import Synchronization
import TextFormats

/// What happens to a file that is in the way of an output, and that simrun may not simply replace.
package enum Overwriting {
  private static let forced = Atomic(false)

  /// Whether such files are replaced, as `--force` asks.
  ///
  /// The inputs of the command never are.
  package static var isForced: Bool {
    get { forced.load(ordering: .relaxed) }
    set { forced.store(newValue, ordering: .relaxed) }
  }

  /// The first unused path of `PATH.backup`, `PATH.backup-2` and so on.
  package static func backupPath(for path: String) -> String {
    var status = stat()
    var candidate = "\(path).backup"
    var number = 1
    while lstat(candidate, &status) == 0 {
      number += 1
      candidate = "\(path).backup-\(number)"
    }
    return candidate
  }

  /// Gives a file a second name, under which it survives being replaced.
  static func keep(_ path: String, as backup: String) throws(FileError) {
    guard linkat(AT_FDCWD, path, AT_FDCWD, backup, AT_SYMLINK_FOLLOW) != 0 else { return }
    // Some file systems have no hard links.
    let copy = try AtomicFile(backup)
    try copy.write(OpenedFiles.ignoring { () throws(FileError) in try InputFile.bytes(path) })
    try copy.commit()
  }
}
