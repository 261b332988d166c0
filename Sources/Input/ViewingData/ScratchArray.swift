import Glibc
package import TextFormats

/// An array that moves to an unnamed temporary file when it outgrows a few megabytes.
///
/// One thread writes it. After that, any number of threads may read it.
package final class ScratchArray<Element: BitwiseCopyable>: @unchecked Sendable {
  package private(set) var count = 0
  /// The elements that follow those in the file.
  private var tail: [Element] = []
  private var file: ScratchFile?
  private let memoryLimit: Int

  /// - Parameter memoryLimit: the number of elements that stay in memory.
  package init(memoryLimit: Int = 1 << 18) { self.memoryLimit = memoryLimit }

  package func append(contentsOf elements: [Element]) throws(FileError) {
    tail += elements
    count += elements.count
    guard tail.count > memoryLimit else { return }
    if file == nil { file = try ScratchFile() }
    try file?.append(tail)
    tail.removeAll(keepingCapacity: true)
  }

  package subscript(range: Range<Int>) -> [Element] {
    precondition(range.lowerBound >= 0 && range.upperBound <= count, "the range is within the array")
    let stored = count - tail.count
    var elements: [Element] = file?.read(range.clamped(to: 0..<stored)) ?? []
    elements += tail[max(0, range.lowerBound - stored)..<max(0, range.upperBound - stored)]
    return elements
  }

  package subscript(index: Int) -> Element { self[index..<index + 1][0] }

  /// Calls `body` with consecutive parts of a range, or of the whole array.
  package func forEachBatch(in range: Range<Int>? = nil, _ body: ([Element]) throws -> Void) rethrows {
    let range = range ?? 0..<count
    for start in stride(from: range.lowerBound, to: range.upperBound, by: 4_096) {
      try body(self[start..<min(range.upperBound, start + 4_096)])
    }
  }
}

/// A file without a name, which the system removes when the process ends.
private final class ScratchFile {
  private let descriptor: Int32
  private let folder: String

  init() throws(FileError) {
    // /tmp is often in memory.
    let chosen = getenv("TMPDIR").map { String(cString: $0) } ?? ""
    let folder = !chosen.isEmpty ? chosen : access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp"
    var path = Array("\(folder)/simrun-XXXXXX".utf8CString)
    let descriptor = mkstemp(&path)
    guard descriptor >= 0 else { throw Self.failure(in: folder) }
    unlink(path)
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    self.folder = folder
    self.descriptor = descriptor
  }

  deinit { close(descriptor) }

  private static func failure(in folder: String) -> FileError {
    FileError(
      .write, path: folder,
      reason: "\(String(cString: strerror(errno))); a large table needs temporary space, and TMPDIR sets its folder")
  }

  func append<Element: BitwiseCopyable>(_ elements: [Element]) throws(FileError) {
    let isWritten = elements.withUnsafeBytes { bytes in
      var done = 0
      while let base = bytes.baseAddress, done < bytes.count {
        let count = write(descriptor, base + done, bytes.count - done)
        if count < 0, errno != EINTR { return false }
        done += max(0, count)
      }
      return true
    }
    if !isWritten { throw Self.failure(in: folder) }
  }

  func read<Element: BitwiseCopyable>(_ range: Range<Int>) -> [Element] {
    Array(unsafeUninitializedCapacity: range.count) { buffer, initialized in
      let size = MemoryLayout<Element>.stride
      var done = 0
      while let base = UnsafeMutableRawPointer(buffer.baseAddress), done < range.count * size {
        let count = pread(descriptor, base + done, range.count * size - done, range.lowerBound * size + done)
        precondition(count > 0 || count < 0 && errno == EINTR, "a temporary file in \(folder) cannot be read back")
        done += max(0, count)
      }
      initialized = range.count
    }
  }
}
