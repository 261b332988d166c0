// Reading whole input files.

import Glibc

/// Input files, read whole.
package enum InputFile {
  /// The bytes of a file; `-` stands for the standard input.
  /// - Throws: `FileError` with `find` for a missing file (exit status 66), `read` for all else (74).
  package static func bytes(_ path: String) throws(FileError) -> [UInt8] {
    let standardInput = path == "-"
    let descriptor = standardInput ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw failure(path) }
    defer { if !standardInput { close(descriptor) } }
    let record = OpenedFiles.note(descriptor, path: path)
    var status = stat()
    var bytes: [UInt8] = []
    if fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG {
      bytes.reserveCapacity(Int(status.st_size))
    }
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count < 0 {
        if errno == EINTR { continue }
        throw failure(path)
      }
      if count == 0 {
        bytes.withUnsafeBytes { record?.add($0) }
        return bytes
      }
      bytes.append(contentsOf: buffer[..<count])
    }
  }

  /// The UTF-8 text of a file, whatever its compression.
  /// - Throws: `FileError`; `InputError` for what is not UTF-8 text, damaged compression and more than `limit` bytes.
  package static func text(_ path: String, limit: Int = InputLimits.wholeTextBytes) throws -> [UInt8] {
    try TextInput(path: path).remainingText(limit: limit)
  }

  /// What `errno` says about a file that was opened or read.
  static func failure(_ path: String) -> FileError {
    let code = errno
    let operation: FileError.Operation = code == ENOENT || code == ENOTDIR ? .find : .read
    return FileError(operation, path: path, reason: String(cString: strerror(code)))
  }
}
