/// Walks over the members of a JSON object in one line, without building values.
package struct ObjectScanner {
  package struct Member {
    package var key: UnsafeRawBufferPointer
    /// Without quotes; of an array its first item; empty for `null`.
    package var value: UnsafeRawBufferPointer
    package var isObject = false
    /// Whether the value is a string with a backslash.
    package var hasEscapes = false
  }

  private let line: UnsafeRawBufferPointer
  private var position = 0
  private var sawEscape = false
  /// Whether the object ended where it should.
  package private(set) var isWhole = false

  package init(_ line: UnsafeRawBufferPointer) {
    self.line = line
    if !skip("{") { position = line.count }
  }

  /// Passes blanks, and a character if it follows them.
  @inline(__always)
  private mutating func skip(_ character: Unicode.Scalar) -> Bool {
    while position < line.count && line[position] <= 0x20 { position += 1 }
    guard position < line.count, UInt32(line[position]) == character.value else { return false }
    position += 1
    return true
  }

  /// The next member; nil at the end or where the text is no object.
  package mutating func next() -> Member? {
    if skip("}") {
      isWhole = true
      return nil
    }
    guard skip("\""), let key = string(), skip(":") else { return nil }
    var member = Member(key: key, value: UnsafeRawBufferPointer(start: nil, count: 0))
    let isArray = skip("[")
    sawEscape = false
    if skip("\"") {
      guard let text = string() else { return nil }
      (member.value, member.hasEscapes) = (text, sawEscape)
    } else {
      let start = position
      guard passValue() else { return nil }
      var end = position
      while end > start && line[end - 1] <= 0x20 { end -= 1 }
      if end > start && line[start] != UInt8(ascii: "n") {
        member.value = UnsafeRawBufferPointer(rebasing: line[start..<end])
        member.isObject = line[start] == UInt8(ascii: "{")
      }
    }
    while isArray && !skip("]") {
      guard skip(","), passValue() else { return nil }
    }
    _ = skip(",")
    return member
  }

  /// The string whose opening quote was just passed.
  @inline(__always)
  private mutating func string() -> UnsafeRawBufferPointer? {
    let start = position
    while position < line.count && line[position] != UInt8(ascii: "\"") {
      if line[position] == UInt8(ascii: "\\") {
        sawEscape = true
        position &+= 1
      }
      position &+= 1
    }
    if position >= line.count { return nil }
    position += 1
    return UnsafeRawBufferPointer(rebasing: line[start..<(position - 1)])
  }

  /// Moves to the comma or bracket behind a value of any depth.
  private mutating func passValue() -> Bool {
    var depth = 0
    while position < line.count {
      switch line[position] {
      case UInt8(ascii: "\""):
        position += 1
        if string() == nil { return false }
        continue
      case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
      case UInt8(ascii: "}"), UInt8(ascii: "]"):
        if depth == 0 { return true }
        depth -= 1
      case UInt8(ascii: ",") where depth == 0: return true
      default: break
      }
      position += 1
    }
    return false
  }

  /// Writes a string without its escapes, which never makes it longer, and returns its length.
  package static func unescape(_ text: UnsafeRawBufferPointer, into target: UnsafeMutableRawBufferPointer) -> Int {
    func unit(at start: Int) -> UInt32? {
      guard start + 6 <= text.count, text[start] == 0x5C, text[start + 1] == UInt8(ascii: "u") else { return nil }
      return UInt32(String(decoding: text[start + 2..<start + 6], as: UTF8.self), radix: 16)
    }
    var (position, count) = (0, 0)
    func append(_ byte: UInt8) {
      target[count] = byte
      count += 1
    }
    while position < text.count {
      if text[position] != 0x5C || position + 1 == text.count {
        append(text[position])
        position += 1
      } else if var scalar = unit(at: position) {
        position += 6
        if scalar & 0xFC00 == 0xD800, let low = unit(at: position), low & 0xFC00 == 0xDC00 {
          scalar = 0x10000 + (scalar & 0x3FF) << 10 + low & 0x3FF
          position += 6
        }
        UTF8.encode(Unicode.Scalar(scalar) ?? "\u{FFFD}", into: append)
      } else {
        let letter = text[position + 1]
        append(letter == 0x6E ? 0x0A : letter == 0x72 ? 0x0D : letter == 0x74 ? 0x09 : letter)
        position += 2
      }
    }
    return count
  }
}

/// Memory for texts that are made from one line.
package struct LineScratch: ~Copyable {
  private var memory = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  private var used = 0

  package init() {}

  deinit { memory.deallocate() }

  /// Forgets the texts so far, and makes space for so many bytes.
  @inline(__always)
  package mutating func reset(capacity: Int) {
    used = 0
    if memory.count >= capacity { return }
    memory.deallocate()
    memory = .allocate(byteCount: 2 * capacity, alignment: 1)
  }

  /// Keeps the bytes that `write` puts into the free space; it returns their number.
  @inline(__always)
  package mutating func add(_ write: (UnsafeMutableRawBufferPointer) -> Int) -> UnsafeRawBufferPointer {
    let start = used
    used += write(UnsafeMutableRawBufferPointer(rebasing: memory[start...]))
    return UnsafeRawBufferPointer(rebasing: memory[start..<used])
  }
}
