// First stage of the input layer: a file, a pipe or memory as decompressed bytes.

internal import Glibc

/// The bytes of a file, decompressed if it starts like gzip, zstd, bzip2 or xz, whatever it is called.
///
/// The file is opened once and never rewound, so it may be a pipe.
package final class ByteStream {
  private static let chunkBytes = 1 << 18

  /// The path as the user gave it; `-` is the standard input.
  package let path: String
  /// Bytes of the file as stored, 0 if it is no regular file.
  package let fileBytes: Int64
  /// Stored bytes read so far.
  package private(set) var readBytes: Int64 = 0
  /// Whether the file has been read to its end; decompressed data may still be left.
  private(set) var isAtEnd = false
  /// How the file is compressed.
  package private(set) var compression: Compression?

  /// Negative for bytes in memory.
  private let descriptor: Int32
  /// The record of a pipe whose checksum is needed.
  private let record: OpenedFile?
  private let stored: UnsafeMutableRawBufferPointer
  /// The part of `stored` that is not used yet.
  private var unused = 0..<0
  /// `nil` between frames.
  private var decompressor: (any Decompressor)?
  /// What `peek` has read ahead.
  private var peeked: ArraySlice<UInt8> = []

  /// Opens a file and looks at its first bytes.
  ///
  /// - Throws: `FileError`.
  package convenience init(path: String) throws { try self.init(opening: path) }

  init(opening path: String) throws(FileError) {
    let descriptor = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw InputFile.failure(path) }
    var status = stat()
    let kind = fstat(descriptor, &status) == 0 ? status.st_mode & S_IFMT : 0
    self.path = path
    self.descriptor = descriptor
    record = OpenedFiles.note(descriptor, path: path)
    fileBytes = kind == S_IFREG ? Int64(status.st_size) : 0
    stored = .allocate(byteCount: Self.chunkBytes, alignment: 16)
    if kind == S_IFDIR { throw FileError(.read, path: path, reason: "it is a directory") }
    compression = try nextSignature()
  }

  /// Reads bytes in memory.
  package init(bytes: [UInt8], source: String) {
    path = source
    descriptor = -1
    record = nil
    fileBytes = Int64(bytes.count)
    readBytes = fileBytes
    isAtEnd = true
    stored = .allocate(byteCount: bytes.count, alignment: 16)
    stored.copyBytes(from: bytes)
    unused = 0..<bytes.count
    compression = Compression(signature: UnsafeRawBufferPointer(stored))
  }

  deinit {
    if descriptor >= 0 { close(descriptor) }
    stored.deallocate()
  }

  /// The next bytes, which `read` still returns afterwards; fewer than `count` only at the end.
  package func peek(_ count: Int) throws -> [UInt8] {
    if peeked.count < count {
      var more = [UInt8](repeating: 0, count: count - peeked.count)
      let filled = try more.withUnsafeMutableBytes { try produce(into: $0) }
      peeked += more[..<filled]
    }
    return Array(peeked.prefix(count))
  }

  /// Fills a buffer as far as the data goes.
  ///
  /// - Returns: number of bytes, less than the buffer holds only at the end.
  /// - Throws: `FileError` for a failed read, `InputError` for damaged or truncated compression.
  package func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    let count = min(peeked.count, buffer.count)
    if count > 0 { buffer.copyBytes(from: peeked.prefix(count)) }
    peeked = peeked.dropFirst(count)
    return try count + produce(into: UnsafeMutableRawBufferPointer(rebasing: buffer[count...]))
  }

  /// Looks at all remaining bytes, of which there may be `limit`.
  package func peekAll(limit: Int) throws -> [UInt8] {
    var count = Self.chunkBytes
    while fileBytes <= limit, case let bytes = try peek(min(count, limit + 1)), bytes.count <= limit {
      if bytes.count < count { return bytes }
      count *= 2
    }
    throw tooLarge(limit: limit)
  }

  func tooLarge(limit: Int) -> InputError {
    InputError(InputPlace(source: path), "the text is larger than \(InputLimits.text(limit))")
  }

  private func produce(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    var filled = 0
    while filled < buffer.count {
      let target = UnsafeMutableRawBufferPointer(rebasing: buffer[filled...].prefix(1 << 30))
      let count = try compression == nil ? copy(into: target) : decompress(into: target)
      if count == 0 { break }
      filled += count
    }
    return filled
  }

  // MARK: Stored bytes

  private func copy(into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
    if unused.isEmpty { return try readFile(into: buffer) }
    let part = unused.prefix(buffer.count)
    buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: stored[part]))
    unused = unused.dropFirst(part.count)
    return part.count
  }

  private func readFile(into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
    if isAtEnd { return 0 }
    var count: Int
    repeat { count = Glibc.read(descriptor, buffer.baseAddress, buffer.count) } while count < 0 && errno == EINTR
    if count < 0 { throw InputFile.failure(path) }
    record?.add(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
    readBytes += Int64(count)
    isAtEnd = count == 0
    return count
  }

  /// Reads until so many stored bytes are at hand or the file ends; a pipe may deliver them one at a time.
  private func require(_ count: Int) throws(FileError) {
    while unused.count < count && !isAtEnd {
      stored.copyMemory(from: UnsafeRawBufferPointer(rebasing: stored[unused]))
      let more = try readFile(into: UnsafeMutableRawBufferPointer(rebasing: stored[unused.count...]))
      unused = 0..<unused.count + more
    }
  }

  private func nextSignature() throws(FileError) -> Compression? {
    try require(Compression.signatureBytes)
    return Compression(signature: UnsafeRawBufferPointer(rebasing: stored[unused]))
  }

  // MARK: Decompression

  private var place: InputPlace { InputPlace(source: path, byteOffset: UInt64(readBytes) - UInt64(unused.count)) }

  /// Returns 0 only at the end of the data.
  private func decompress(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    while let frame = try decompressor ?? nextFrame() {
      try require(1)
      let step = frame.step(UnsafeMutableRawBufferPointer(rebasing: stored[unused].prefix(1 << 30)), buffer)
      unused = unused.dropFirst(step.consumed)
      if let failure = step.failure { throw InputError(place, failure) }
      decompressor = step.endsFrame ? nil : frame
      if step.produced > 0 { return step.produced }
      if step.consumed == 0 && !step.endsFrame { throw InputError(place, "the compressed data ends in the middle") }
    }
    return 0
  }

  /// Starts the next frame, behind any zero padding; `nil` at the end.
  private func nextFrame() throws -> (any Decompressor)? {
    repeat {
      try require(1)
      unused = unused.drop { stored[$0] == 0 }
    } while unused.isEmpty && !isAtEnd
    if unused.isEmpty { return nil }
    guard let format = try nextSignature() else {
      InputWarnings.post(place, "the bytes after the end of the compressed data are ignored")
      unused = 0..<0
      isAtEnd = true
      return nil
    }
    guard let frame = format.makeDecompressor() else { throw InputError(place, "\(format) decompression cannot start") }
    return frame
  }
}
