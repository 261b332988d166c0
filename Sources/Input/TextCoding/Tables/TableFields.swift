// The fields of a table as bytes: small, typed, and in one piece of memory.

/// Fields one behind the other: a byte that says the kind and how long the value is, then the value.
///
/// Flags and small counts, which are most of what tables hold, are their first byte. Other whole numbers take as many bytes
/// as they need, the lowest first, with the sign in the lowest bit; numbers take 8, texts their length and their UTF-8. A
/// table of counts is thus smaller than its CSV, and nothing is parsed to print it.
package struct TableFields: Sendable, Equatable {
  /// What a field holds.
  enum Field {
    /// Nothing known.
    case empty
    /// A whole number.
    case integer(Int64)
    /// A number.
    case number(Double)
    /// Where the UTF-8 of a text lies in the bytes that are read.
    case text(Range<Int>)
  }

  /// First byte of a field; the lengths of values, 0 to 8, are added to two of them.
  private enum Kind {
    static let empty: UInt8 = 0
    static let number: UInt8 = 1
    static let integer: UInt8 = 2
    static let text: UInt8 = 11
    /// Set in the byte that is itself a whole number below 128.
    static let small: UInt8 = 0x80
  }

  /// The encoded fields.
  package private(set) var bytes: [UInt8] = []

  mutating func appendEmpty() { bytes.append(Kind.empty) }

  mutating func append(_ integer: Int64) {
    guard !(0..<Int64(Kind.small)).contains(integer) else {
      bytes.append(Kind.small | UInt8(truncatingIfNeeded: integer))
      return
    }
    append(Kind.integer, sized: UInt64(bitPattern: integer << 1 ^ integer >> 63))
  }

  mutating func append(_ number: Double) { append(Kind.number, number.bitPattern, length: 8) }

  mutating func append(_ text: String) {
    append(Kind.text, sized: UInt64(text.utf8.count))
    bytes.append(contentsOf: text.utf8)
  }

  mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

  private mutating func append(_ kind: UInt8, sized value: UInt64) {
    let length = (71 - value.leadingZeroBitCount) / 8
    guard length > 1 else {
      bytes.append(kind + UInt8(truncatingIfNeeded: length))
      if length == 1 { bytes.append(UInt8(truncatingIfNeeded: value)) }
      return
    }
    append(kind + UInt8(truncatingIfNeeded: length), value, length: length)
  }

  /// Appends the kind and the lowest bytes of a value in one go.
  private mutating func append(_ kind: UInt8, _ value: UInt64, length: Int) {
    let piece = ((value << 8 | UInt64(kind)).littleEndian, (value >> 56).littleEndian)
    withUnsafeBytes(of: piece) { bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[...length])) }
  }

  /// Reads the fields from the first one on.
  func makeReader() -> Reader { Reader(bytes) }

  /// Reads fields in their order.
  struct Reader {
    /// The bytes that are read.
    let bytes: [UInt8]
    private var position = 0

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// The next field.
    /// - Precondition: There is one.
    mutating func nextField() -> Field {
      let kind = bytes[position]
      position += 1
      guard kind < Kind.small else { return .integer(Int64(kind ^ Kind.small)) }
      switch kind {
      case Kind.empty: return .empty
      case Kind.number: return .number(Double(bitPattern: value(8)))
      case ..<Kind.text:
        let value = value(Int(kind - Kind.integer))
        return .integer(Int64(bitPattern: value >> 1) ^ -Int64(bitPattern: value & 1))
      default:
        let length = Int(value(Int(kind - Kind.text)))
        position += length
        return .text(position - length..<position)
      }
    }

    /// The next field as a cell.
    mutating func next() -> Table.Cell {
      switch nextField() {
      case .empty: .empty
      case .integer(let integer): .integer(integer)
      case .number(let number): .number(number)
      case .text(let range): .text(String(decoding: bytes[range], as: UTF8.self))
      }
    }

    /// The next bytes as a number, the lowest first.
    private mutating func value(_ length: Int) -> UInt64 {
      defer { position += length }
      guard position + 8 > bytes.count else {
        let word = bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: position, as: UInt64.self) }
        return UInt64(littleEndian: word) & (.max >> (64 - 8 * length))
      }
      return bytes[position..<position + length].reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }
  }
}
