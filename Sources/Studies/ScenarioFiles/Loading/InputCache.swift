import Synchronization
import TextFormats

/// What has been read from input files, so that all configurations of a command read each of them once.
package final class InputCache: Sendable {
  private struct Key: Hashable {
    let type: ObjectIdentifier
    let name: [String]
  }

  private let entries = Mutex<[Key: (value: any Sendable, files: [OpenedFile])]>([:])

  package init() {}

  /// The result of `read`, which runs only the first time; its files count as opened every time.
  ///
  /// - Parameter name: the path, and all settings that the result depends on.
  package func value<Value: Sendable>(of name: [String], read: () throws -> Value) throws -> Value {
    let key = Key(type: ObjectIdentifier(Value.self), name: name)
    if let entry = entries.withLock({ $0[key] }), let value = entry.value as? Value {
      OpenedFiles.note(entry.files)
      return value
    }
    let (value, files) = try OpenedFiles.recording(read)
    entries.withLock { $0[key] = (value, files) }
    return value
  }
}
