// Third stage of the input layer: UTF-8 text cut into lines.

internal import Glibc

/// The text of a file, a pipe or memory as UTF-8, whatever its compression, encoding and line endings.
///
/// Every reader of text gets its bytes here. Lines end in LF, CRLF or CR.
///
/// ```swift
/// let input = try TextInput(path: "edge.log.xz")
/// while let line = try input.nextLine() { ... }
/// ```
package final class TextInput {
  /// As much as stays in the processor's second-level cache between decompression and parsing.
  private static let chunkBytes = 1 << 18

  /// The bytes below the text.
  package let stream: ByteStream
  /// Name of the input in messages.
  package var source: String { stream.path }
  /// The encoding, as far as the text read so far shows it.
  package var encoding: TextEncoding { decoder?.encoding ?? .utf8 }
  /// 1-based number of the line that was returned last.
  package var lineNumber: Int { cursor.lineNumber }
  /// Whether a line over the limit is returned cut short, for a log to count it as malformed, instead of refused.
  package var truncatesLongLines = false

  /// The state that every line changes.
  private struct Cursor {
    var buffer = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    /// The text that is not returned yet.
    var start = 0
    var end = 0
    /// The next LF and CR at or after `start`, `end` where there is none; below `start` where not searched yet.
    var feed = -1
    var carriageReturn = -1
    var isComplete = false
    var lineNumber = 0
    var endingBytes = 0
  }

  @exclusivity(unchecked) private var cursor = Cursor()
  /// `nil` until the first bytes are seen.
  private var decoder: TextDecoder?
  /// The beginning of a character that the last chunk cut off.
  private var undecoded: [UInt8] = []

  /// Reads a stream from its present position.
  package init(_ stream: ByteStream) { self.stream = stream }

  /// Opens a file; `-` is the standard input.
  package convenience init(path: String) throws(FileError) { self.init(try ByteStream(opening: path)) }

  /// Reads the bytes of a file that is already in memory.
  package convenience init(bytes: [UInt8], source: String) { self.init(ByteStream(bytes: bytes, source: source)) }

  /// Reads text that came out of another input, such as its `sample`.
  package convenience init(decoded text: [UInt8]) {
    self.init(bytes: [], source: "")
    reserve(text.count)
    cursor.buffer.copyBytes(from: text)
    (cursor.end, cursor.isComplete) = (text.count, true)
  }

  deinit { cursor.buffer.deallocate() }

  // MARK: Lines

  /// The next line without its ending, valid until the next call; `nil` at the end.
  ///
  /// - Throws: `FileError`; `InputError` for binary data, damaged compression and a line over the limit.
  package func nextLine() throws -> UnsafeRawBufferPointer? {
    repeat { if let line = bufferedLine() { return line } } while try refill()
    return nil
  }

  /// The next line if it is in memory.
  @inline(__always)
  package func bufferedLine() -> UnsafeRawBufferPointer? {
    guard cursor.start < cursor.end, let base = cursor.buffer.baseAddress else { return nil }
    let (start, end) = (cursor.start, cursor.end)
    func find(_ byte: Int32) -> Int { memchr(base + start, byte, end &- start).map { $0 - base } ?? end }
    if cursor.feed < start { cursor.feed = find(0x0A) }
    if cursor.carriageReturn < start { cursor.carriageReturn = find(0x0D) }
    let stop = min(cursor.feed, cursor.carriageReturn)
    // A CR at the end of the buffer may be the first half of a CRLF.
    if !cursor.isComplete && cursor.feed == end && stop &+ 1 >= end { return nil }
    cursor.endingBytes = stop == end ? 0 : cursor.feed == stop &+ 1 && cursor.feed < end ? 2 : 1
    cursor.start = stop &+ cursor.endingBytes
    cursor.lineNumber &+= 1
    return UnsafeRawBufferPointer(start: base + start, count: stop &- start)
  }

  /// The ending of the line that was returned last.
  var lineEnding: UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: cursor.buffer[(cursor.start - cursor.endingBytes)..<cursor.start])
  }

  /// Reads on after `bufferedLine` has returned `nil`; false at the end.
  private func refill() throws -> Bool {
    if cursor.isComplete { return cursor.start < cursor.end }
    let pending = cursor.end - cursor.start
    if pending <= InputLimits.lineBytes {
      try read(min(max(Self.chunkBytes, pending), InputLimits.lineBytes + 1 - pending))
    } else if truncatesLongLines && lineNumber > 0 {
      // Keeps the beginning of the line and its last byte, which may be a CR.
      cursor.buffer[cursor.start + 80] = cursor.buffer[cursor.end - 1]
      cursor.end = cursor.start + 81
      try read(Self.chunkBytes)
    } else {
      throw lineTooLong
    }
    return true
  }

  private var lineTooLong: InputError {
    InputError(
      InputPlace(source: source, line: lineNumber + 1),
      "the line is longer than \(InputLimits.text(InputLimits.lineBytes))")
  }

  // MARK: Looking ahead

  /// The next whole lines, which are still to be returned afterwards: about `bytes` of them, or more if lines are long.
  package func sample(bytes: Int = 1 << 18) throws -> (text: [UInt8], isWholeInput: Bool) {
    var wanted = bytes
    while true {
      while !cursor.isComplete && cursor.end - cursor.start < wanted { try read(wanted - (cursor.end - cursor.start)) }
      let text = cursor.buffer[cursor.start..<cursor.end]
      if cursor.isComplete && text.count <= wanted { return (Array(text), true) }
      let head = text.prefix(wanted)
      let endings = head.indices.lazy.filter { head[$0] == 0x0A || head[$0] == 0x0D }
      if let last = endings.last, endings.dropFirst(8).first != nil || wanted > InputLimits.lineBytes {
        return (Array(head[...last]), false)
      }
      if wanted > InputLimits.lineBytes {
        if truncatesLongLines && lineNumber > 0 { return ([], false) }
        throw lineTooLong
      }
      wanted = min(2 * wanted, InputLimits.lineBytes + 1)
    }
  }

  /// All remaining text, with its line endings as they are.
  package func remainingText(limit: Int = InputLimits.wholeTextBytes) throws -> [UInt8] {
    let tooLarge = InputError(InputPlace(source: source), "the text is larger than \(InputLimits.text(limit))")
    if stream.fileBytes > limit { throw tooLarge }
    var text: [UInt8] = []
    text.reserveCapacity(Int(stream.fileBytes))
    while true {
      if text.count + cursor.end - cursor.start > limit { throw tooLarge }
      text += cursor.buffer[cursor.start..<cursor.end]
      cursor.start = cursor.end
      if cursor.isComplete { return text }
      try read(Self.chunkBytes)
    }
  }

  // MARK: The buffer

  /// Reads about so many further bytes and decodes them.
  private func read(_ wanted: Int) throws {
    var decoder = try self.decoder ?? makeDecoder()
    let count = max(wanted, 8)
    reserve(undecoded.count + count)
    let free = UnsafeMutableRawBufferPointer(rebasing: cursor.buffer[cursor.end...].prefix(undecoded.count + count))
    free.copyBytes(from: undecoded)
    let fresh = try stream.read(into: UnsafeMutableRawBufferPointer(rebasing: free[undecoded.count...]))
    let chunk = UnsafeRawBufferPointer(rebasing: free[..<(undecoded.count + fresh)])
    cursor.isComplete = fresh < count
    let (used, text) = decoder.decode(chunk, isLast: cursor.isComplete)
    self.decoder = decoder
    undecoded = Array(chunk[used...])
    if let text {
      reserve(text.count)
      UnsafeMutableRawBufferPointer(rebasing: cursor.buffer[cursor.end...]).copyBytes(from: text)
    }
    cursor.end += text?.count ?? used
    (cursor.feed, cursor.carriageReturn) = (-1, -1)
  }

  private func makeDecoder() throws -> TextDecoder {
    let start = try stream.peek(ForeignFormat.signatureBytes)
    try ForeignFormat.refuse(start, source: source)
    guard let encoding = TextEncoding(start: start) else {
      throw InputError(
        InputPlace(source: source), "this is binary data, not text",
        suggestion: "text may be encoded as UTF-8, UTF-16 or Windows-1252")
    }
    return TextDecoder(encoding: encoding)
  }

  /// Moves the pending text to the front of a buffer with so many free bytes behind it.
  private func reserve(_ count: Int) {
    let old = cursor.buffer
    let pending = UnsafeRawBufferPointer(rebasing: old[cursor.start..<cursor.end])
    let grows = pending.count + count > old.count
    if grows { cursor.buffer = .allocate(byteCount: pending.count + count + 4096, alignment: 16) }
    cursor.buffer.copyMemory(from: pending)
    if grows { old.deallocate() }
    (cursor.start, cursor.end) = (0, pending.count)
  }
}
