// Files that are there whole or not at all: written under a temporary name beside the place where they belong, then
// renamed. A reader, a crash or `kill -9` never sees half of one.

import Glibc
package import TextFormats

/// A file being written.
///
/// It appears under its name only with ``commit()``.
///
/// The bytes go to a hidden file `.NAME.PID.N.partial` in the same folder; a file that is neither committed nor
/// discarded is removed when the last reference to it goes. After `kill -9` the hidden file stays; ``OutputDirectory``
/// removes such leftovers.
package final class AtomicFile {
  /// The path under which the file will appear.
  package let path: String
  /// Where the bytes are until `commit()`.
  package let temporaryPath: String
  private let cleanupSlot: Int?
  private var descriptor: Int32
  private var buffer: [UInt8] = []
  /// `nil` unless it is a CSV file.
  private var quotes: LateQuotes?
  private static let bufferSize = 1 << 18
  package static let temporarySuffix = ".partial"

  /// Opens the temporary file.
  /// - Throws: `FileError` when the folder does not exist or may not be written.
  package init(_ path: String) throws(FileError) {
    self.path = path
    quotes = path.hasSuffix(".csv") ? LateQuotes() : nil
    let slash = path.lastIndex(of: "/")
    let folder = slash.map { path[...$0] } ?? ""
    let name = slash.map { path[path.index(after: $0)...] } ?? path[...]
    guard !name.isEmpty else { throw FileError(.write, path: path, reason: "the name of the file is empty") }
    try OpenedFiles.checkWritable(path)
    var number = 0
    while true {
      let candidate = "\(folder).\(name).\(getpid()).\(number)\(Self.temporarySuffix)"
      let opened = open(candidate, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o666)
      if opened >= 0 {
        descriptor = opened
        temporaryPath = candidate
        cleanupSlot = TemporaryPaths.add(candidate)
        break
      }
      guard errno == EEXIST, number < 1000 else {
        throw FileError(.write, path: path, reason: String(cString: strerror(errno)))
      }
      number += 1
    }
    buffer.reserveCapacity(Self.bufferSize)
  }

  deinit {
    discard()
    TemporaryPaths.forget(cleanupSlot)
  }

  /// Appends bytes.
  /// - Throws: `FileError` when the disk is full or fails; the file is then discarded.
  package func write(_ bytes: [UInt8]) throws(FileError) {
    buffer.append(contentsOf: bytes)
    if buffer.count >= Self.bufferSize { try flush() }
  }

  /// Appends text as UTF-8.
  package func write(_ text: String) throws(FileError) {
    buffer.append(contentsOf: text.utf8)
    if buffer.count >= Self.bufferSize { try flush() }
  }

  /// Puts the file under its name, replacing what was there, once its bytes are on the disk.
  /// - Throws: `FileError`; the file is then discarded and what was there stays.
  package func commit() throws(FileError) {
    precondition(descriptor >= 0, "the file was committed or discarded before")
    try flush()
    try OpenedFiles.checkWritable(path)
    guard fsync(descriptor) == 0 else { throw failed() }
    let closed = close(descriptor)
    descriptor = -1
    guard closed == 0, rename(temporaryPath, path) == 0 else {
      let error = FileError(.write, path: path, reason: String(cString: strerror(errno)))
      unlink(temporaryPath)
      throw error
    }
    Self.synchronise(folderOf: path)
  }

  /// Removes the temporary file; what was under the name stays.
  package func discard() {
    guard descriptor >= 0 else { return }
    close(descriptor)
    descriptor = -1
    unlink(temporaryPath)
  }

  /// Writes the buffered bytes to the temporary file.
  package func flush() throws(FileError) {
    precondition(descriptor >= 0, "the file was committed or discarded before")
    quotes?.note(buffer)
    var written = 0
    while written < buffer.count {
      let count = buffer.withUnsafeBytes { bytes in
        Glibc.write(descriptor, bytes.baseAddress?.advanced(by: written), bytes.count - written)
      }
      if count < 0 {
        if errno == EINTR { continue }
        throw failed()
      }
      written += count
    }
    buffer.removeAll(keepingCapacity: true)
    if let cell = quotes?.cellToQuote {
      quotes = nil
      try putInQuotes(cell)
    }
  }

  /// Inserts quotes around bytes that have been written.
  private func putInQuotes(_ cell: Range<Int>) throws(FileError) {
    try move(cell.upperBound..<lseek(descriptor, 0, SEEK_END), by: 2)
    try move(cell, by: 1)
    for offset in [cell.lowerBound, cell.upperBound + 1] where pwrite(descriptor, "\"", 1, offset) != 1 {
      throw failed()
    }
    lseek(descriptor, 0, SEEK_END)
  }

  /// Moves written bytes towards the end of the file.
  private func move(_ range: Range<Int>, by distance: Int) throws(FileError) {
    var block = [UInt8](repeating: 0, count: Self.bufferSize)
    for start in stride(from: range.lowerBound, to: range.upperBound, by: block.count).reversed() {
      let count = min(block.count, range.upperBound - start)
      guard pread(descriptor, &block, count, start) == count,
        pwrite(descriptor, block, count, start + distance) == count
      else { throw failed() }
    }
  }

  private func failed() -> FileError {
    let error = FileError(.write, path: path, reason: String(cString: strerror(errno)))
    discard()
    return error
  }

  /// Makes a rename survive a power cut.
  ///
  /// A file system that cannot do this for folders is left alone.
  package static func synchronise(folderOf path: String) {
    let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    fsync(descriptor)
    close(descriptor)
  }

  /// Writes a whole file.
  package static func write(_ text: String, to path: String) throws(FileError) {
    let file = try AtomicFile(path)
    try file.write(text)
    try file.commit()
  }
}
