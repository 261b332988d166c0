package import TextFormats

/// The messages of a log: its lines without what a transport has wrapped them in.
package final class LogLines {
  /// How the messages are wrapped.
  package struct Wrapping: Sendable, Equatable {
    /// JSON objects span several lines or stand in an array, as `gcloud logging read --format=json` prints them.
    var joinsJSON = false
    /// The key of a JSON line whose text is the message, as in Docker's `json-file` logs.
    var messageKey: String?
    package var prefix: LinePrefix?

    package init() {}

    /// For reports; nil for plain lines.
    package var text: String? {
      let parts = [joinsJSON ? "a JSON array" : nil, messageKey.map { "the JSON key '\($0)'" }, prefix?.rawValue]
      return self == Wrapping() ? nil : parts.compactMap { $0 }.joined(separator: " and ")
    }
  }

  package let input: TextInput
  package let wrapping: Wrapping
  private let isPlain: Bool
  private var scratch = LineScratch()
  /// What is left of the line that held the end of the last JSON object.
  private var rest = UnsafeRawBufferPointer(start: nil, count: 0)

  package init(_ input: TextInput, wrapping: Wrapping) {
    self.input = input
    self.wrapping = wrapping
    isPlain = wrapping == Wrapping()
    input.truncatesLongLines = true
    input.keepsStrayBytes = true
  }

  /// The wrappings that the beginning of a text may have, the most complete first and none last.
  package static func wrappings(of text: [UInt8]) -> [Wrapping] {
    var wrapping = Wrapping()
    let start = text.prefix(400).filter { $0 != 0x20 && $0 != 0x09 && $0 != 0x0D }.drop { $0 == 0x0A }
    wrapping.joinsJSON = ["[{", "[\n{", "{\n"].contains { start.starts(with: $0.utf8) }
    var found = [wrapping]
    let keys = ["log", "message", "textPayload", "MESSAGE", "@message"]
    let first = messages(of: text, wrapping: wrapping, limit: 1).first ?? []
    wrapping.messageKey = keys.first { key in first.withUnsafeBytes { member(key, of: $0) != nil } }
    if wrapping.messageKey != nil { found.insert(wrapping, at: 0) }
    let prefixes = messages(of: text, wrapping: wrapping, limit: 100).compactMap { line in
      line.withUnsafeBytes { LinePrefix.find(in: $0)?.prefix }
    }
    wrapping.prefix = prefixes.first { $0 != .timestamp } ?? prefixes.first
    if wrapping.prefix != nil { found.insert(wrapping, at: 0) }
    return found
  }

  /// Whether a line has nothing but blanks and the delimiters of an empty row.
  package static func isBlank(_ line: UnsafeRawBufferPointer) -> Bool {
    line.allSatisfy { $0 <= 0x20 || ",;|\"".utf8.contains($0) }
  }

  /// The same for a line that was copied.
  package static func isBlank(_ line: [UInt8]) -> Bool { line.withUnsafeBytes { isBlank($0) } }

  /// The first messages of a text.
  package static func messages(of text: [UInt8], wrapping: Wrapping, limit: Int = .max) -> [[UInt8]] {
    let lines = LogLines(TextInput(decoded: text), wrapping: wrapping)
    var messages: [[UInt8]] = []
    while messages.count < limit, let line = try? lines.next() { messages.append(Array(line)) }
    return messages
  }

  /// The messages in about so many further bytes, which `next` still returns.
  ///
  /// It ends the life of the last message.
  package func sample(bytes: Int = 1 << 18, limit: Int = .max) throws -> [[UInt8]] {
    Self.messages(of: try input.sample(bytes: bytes).text, wrapping: wrapping, limit: limit)
  }

  /// The next message, valid until the next call; nil at the end.
  @inline(__always)
  func next() throws -> UnsafeRawBufferPointer? { try isPlain ? input.nextLine() : nextUnwrapped() }

  private func nextUnwrapped() throws -> UnsafeRawBufferPointer? {
    guard var line = try wrapping.joinsJSON ? nextObject() : input.nextLine() else { return nil }
    if let key = wrapping.messageKey, let message = Self.member(key, of: line) {
      if !wrapping.joinsJSON { scratch.reset(capacity: line.count) }
      line = scratch.add { ObjectScanner.unescape(message, into: $0) }
      while line.last == 0x0A || line.last == 0x0D { line = UnsafeRawBufferPointer(rebasing: line.dropLast()) }
    }
    // A runtime may wrap what is already a syslog message. A time stamp alone may belong to the message itself.
    for round in 0..<(wrapping.prefix == nil ? 0 : 3) {
      guard let (prefix, end) = LinePrefix.find(in: line),
        prefix != .timestamp || round == 0 && wrapping.prefix == prefix
      else { break }
      line = UnsafeRawBufferPointer(rebasing: line[end...])
    }
    return line
  }

  private static func member(_ key: String, of line: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
    var scanner = ObjectScanner(line)
    while let member = scanner.next() {
      if !member.isObject && member.key.elementsEqual(key.utf8) { return member.value }
    }
    return nil
  }

  /// The next outermost JSON object as one line.
  private func nextObject() throws -> UnsafeRawBufferPointer? {
    var object: [UInt8] = []
    var (depth, isInString, isEscaped) = (0, false, false)
    reading: while object.count <= InputLimits.lineBytes {
      for (index, byte) in rest.enumerated() where depth > 0 || byte == UInt8(ascii: "{") {
        object.append(byte)
        if isInString {
          (isInString, isEscaped) = (isEscaped || byte != 0x22, !isEscaped && byte == 0x5C)
        } else {
          isInString = byte == 0x22
          depth += byte == UInt8(ascii: "{") ? 1 : byte == UInt8(ascii: "}") ? -1 : 0
        }
        if depth > 0 { continue }
        rest = UnsafeRawBufferPointer(rebasing: rest[(index + 1)...])
        break reading
      }
      rest = UnsafeRawBufferPointer(start: nil, count: 0)
      guard let line = try input.nextLine() else { break }
      (rest, isInString) = (line, false)
    }
    if object.isEmpty { return nil }
    scratch.reset(capacity: 2 * object.count)
    return scratch.add { free in
      free.copyBytes(from: object)
      return object.count
    }
  }
}
