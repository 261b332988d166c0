// Second stage of the input layer: UTF-8 text cut into lines.

internal import Glibc

/// The UTF-8 text of a file, a pipe or memory, whatever its compression and line endings.
///
/// Every reader of text gets its bytes here. Lines end in LF, CRLF or CR. Byte order marks are dropped.
/// A `PrintedTable` becomes tab-separated for the readers that begin with a `sample`, as those of tables and logs do.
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
  /// 1-based number of the line that was returned last.
  package var lineNumber: Int { cursor.lineNumber }
  /// Whether a line over the limit is returned cut short, for a log to count it as malformed, instead of refused.
  package var truncatesLongLines = false
  /// Whether NUL and bytes that are not UTF-8 are returned as they are, as logs need it, instead of refused.
  package var keepsStrayBytes = false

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
    /// Whether bytes were read since the last check of the encoding.
    var needsCheck = false
    var lineNumber = 0
    var endingBytes = 0
  }

  @exclusivity(unchecked) private var cursor = Cursor()
  private var hasBegun = false
  private var printedTable: PrintedTable?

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
  /// - Throws: `FileError`; `InputError` for what is not UTF-8 text, damaged compression and a line over the limit.
  package func nextLine() throws -> UnsafeRawBufferPointer? {
    repeat {
      if cursor.needsCheck { try checkEncoding() }
      if let line = bufferedLine() { return line }
    } while try refill()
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
  ///
  /// Their encoding is not checked yet, since they may show that the text is a log.
  package func sample(bytes: Int = 1 << 18) throws -> (text: [UInt8], isWholeInput: Bool) {
    var wanted = bytes
    while true {
      while !cursor.isComplete && cursor.end - cursor.start < wanted { try read(wanted - (cursor.end - cursor.start)) }
      if lineNumber == 0, printedTable == nil { try findPrintedTable() }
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
    while !cursor.isComplete, case let pending = cursor.end - cursor.start, max(pending, Int(stream.fileBytes)) <= limit
    {
      try read(min(max(Self.chunkBytes, pending), limit + 1 - pending))
    }
    guard cursor.isComplete, cursor.end - cursor.start <= limit else { throw stream.tooLarge(limit: limit) }
    try checkEncoding()
    defer { cursor.start = cursor.end }
    return Array(UnsafeRawBufferPointer(rebasing: cursor.buffer[cursor.start..<cursor.end]))
  }

  // MARK: The buffer

  /// Reads about so many further bytes.
  private func read(_ wanted: Int) throws {
    if !hasBegun {
      let start = try stream.peek(ForeignFormat.signatureBytes)
      try ForeignFormat.refuse(start, source: source)
      if ForeignFormat.isBinary(start) {
        throw ForeignFormat.notUTF8("this is binary data, not UTF-8 text", source: source)
      }
      hasBegun = true
    }
    let count = max(wanted, 8)
    reserve(count)
    let fresh = try stream.read(
      into: UnsafeMutableRawBufferPointer(rebasing: cursor.buffer[cursor.end...].prefix(count)))
    // The last chunk may have cut off a mark.
    let (unsearched, unread) = (max(cursor.start, cursor.end - 2), cursor.end)
    cursor.end += fresh
    dropByteOrderMarks(from: unsearched)
    (cursor.isComplete, cursor.needsCheck) = (fresh < count, true)
    (cursor.feed, cursor.carriageReturn) = (-1, -1)
    if printedTable != nil { try rewriteLines(from: lineStart(before: min(unread, cursor.end))) }
  }

  private func findPrintedTable() throws {
    printedTable = PrintedTable(start: Array(cursor.buffer[cursor.start..<cursor.end].prefix(1 << 15)))
    if printedTable != nil { try rewriteLines(from: cursor.start) }
  }

  /// The start of the line that is not known to be whole at a position of the buffer.
  private func lineStart(before end: Int) -> Int {
    (cursor.start..<end).last { cursor.buffer[$0] == 0x0A || cursor.buffer[$0] == 0x0D }.map { $0 + 1 } ?? cursor.start
  }

  /// Replaces the whole lines of a printed table from a position on.
  private func rewriteLines(from start: Int) throws {
    let end = cursor.isComplete ? cursor.end : lineStart(before: cursor.end)
    let lines = try printedTable?.rewritten(Array(cursor.buffer[start..<end]), source: source) ?? []
    let text = lines + cursor.buffer[end..<cursor.end]
    cursor.end = start
    reserve(text.count)
    UnsafeMutableRawBufferPointer(rebasing: cursor.buffer[cursor.end...]).copyBytes(from: text)
    cursor.end += text.count
  }

  /// Concatenated files have marks in the middle, too.
  private func dropByteOrderMarks(from start: Int) {
    let text = cursor.buffer
    guard let base = text.baseAddress, let first = memchr(base + start, 0xEF, cursor.end - start) else { return }
    var end = first - base
    for byte in text[end..<cursor.end] {
      text[end] = byte
      end += byte == 0xBF && end >= start + 2 && text[end - 1] == 0xBB && text[end - 2] == 0xEF ? -2 : 1
    }
    cursor.end = end
  }

  /// Refuses pending text that is not UTF-8, or has a NUL: UTF-16 without a byte order mark can be valid UTF-8.
  private func checkEncoding() throws(InputError) {
    if !keepsStrayBytes, let base = cursor.buffer.baseAddress?.advanced(by: cursor.start) {
      let text = UnsafeBufferPointer(start: base.assumingMemoryBound(to: UInt8.self), count: cursor.end - cursor.start)
      var stray = memchr(base, 0, text.count).map { $0 - base } ?? text.count
      do { _ = try UTF8Span(validating: text.span) } catch { stray = min(stray, error.byteOffsets.lowerBound) }
      // A character that the chunk cuts off is checked with the next one.
      let isCutOff = !cursor.isComplete && stray + 4 > text.count && text[stray...].allSatisfy { $0 >= 0x80 }
      if stray < text.count && !isCutOff {
        let lines = TextInput(decoded: Array(text[...stray]))
        while lines.bufferedLine() != nil {}
        let message = "the text is not UTF-8" + (text[stray] == 0 ? ", or has a stray NUL byte" : "")
        throw ForeignFormat.notUTF8(message, source: source, line: lineNumber + lines.lineNumber)
      }
    }
    cursor.needsCheck = false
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
