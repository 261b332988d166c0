import Glibc
import Synchronization

/// The record of the input files that have been opened.
///
/// Every function that opens an input calls `note`. Outputs are checked against the record, and a run's identity is made
/// from it.
package enum OpenedFiles {
  private final class Recorder: Sendable {
    let files = Mutex<[OpenedFile]>([])
  }

  /// The paths of all inputs of the command; `nil` in a library, which protects nothing.
  private static let inputs = Mutex<[FileStamp.Identity: String]?>(nil)
  private static let recorders = TaskLocal<[Recorder]>(wrappedValue: [])
  private static let isIgnoring = TaskLocal(wrappedValue: false)

  /// From now on, this process replaces none of its inputs, and only earlier results in an output folder.
  package static func startProtecting() { inputs.withLock { $0 = $0 ?? [:] } }

  /// Records a file that has just been opened.
  ///
  /// - Parameter isMedia: whether only its headers are read.
  /// - Returns: the record, if it needs to be given the bytes because they cannot be read a second time.
  @discardableResult
  package static func note(_ descriptor: Int32, path: String, isMedia: Bool = false) -> OpenedFile? {
    guard !isIgnoring.get() else { return nil }
    let stamp = FileStamp(descriptor: descriptor)
    if let stamp { inputs.withLock { $0?[stamp.identity] = path } }
    guard !recorders.get().isEmpty else { return nil }
    let isStream = stamp == nil || path == "-"
    let file = OpenedFile(path: path, stamp: isStream ? nil : stamp, isMedia: isMedia)
    note([file])
    return isStream ? file : nil
  }

  /// Records files again whose content is taken from memory.
  package static func note(_ files: [OpenedFile]) {
    for recorder in recorders.get() { recorder.files.withLock { $0 += files } }
  }

  /// Protects an input that is not read through `note`, such as a plug-in.
  package static func protect(_ path: String) {
    if let stamp = FileStamp(path: path) { inputs.withLock { $0?[stamp.identity] = path } }
  }

  /// Runs `body`, and also returns the files that it opens on this thread, each path once.
  package static func recording<Value>(_ body: () throws -> Value) rethrows -> (value: Value, files: [OpenedFile]) {
    let recorder = Recorder()
    let value = try recorders.withValue(recorders.get() + [recorder], operation: body)
    var seen: Set<String> = []
    return (value, recorder.files.withLock { $0 }.filter { seen.insert($0.path).inserted })
  }

  /// Reads files that are not inputs, such as the earlier results that a command is about to replace.
  package static func ignoring<Value, Failure>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
    try isIgnoring.withValue(true) { Result(catching: body) }.get()
  }

  /// Whether a path leads to an input of the command, under any name.
  package static func isInput(_ path: String) -> Bool {
    guard let identity = FileStamp(path: path)?.identity, let opened = inputs.withLock({ $0?[identity] }) else {
      return false
    }
    // The inode of a deleted input may have been given to another file.
    return opened == "-" || FileStamp(path: opened)?.identity == identity
  }

  /// Refuses to write over an input of the command.
  package static func checkWritable(_ path: String) throws(FileError) {
    guard isInput(path) else { return }
    throw FileError(.write, path: path, reason: "it is an input of this command; write the output elsewhere")
  }
}
