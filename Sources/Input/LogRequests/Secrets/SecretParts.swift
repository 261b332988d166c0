internal import TextFormats

/// The parts of a log's addresses that may grant access, and are therefore written and printed only as digests.
///
/// A part is secret if it looks random, or if at least half of the different values at its position do. Whether it
/// behaves like a signature does not matter, because a log cannot show what the origin checks.
package struct SecretParts: Sendable {
  /// Where a part stands in the addresses that have the same number of slashes.
  private struct Position: Hashable {
    let slashes: Int
    /// The number of the directory, the file name or the parameter, and that of the part within it.
    let field: Int
    let part: Int
  }

  private var positions: Set<Position> = []

  private static let digestPrefix = "id~"
  private static let digestLength = 12
  private static let sampledAddresses = 4_000

  /// Learns the positions from a sample of some addresses.
  package init(count: Int, address: (Int) -> ArraySlice<UInt8>) {
    var values: [Position: Set<UInt64>] = [:]
    var randomValues: [Position: Int] = [:]
    for index in stride(from: 0, to: count, by: 1 + count / Self.sampledAddresses) {
      address(index).withUnsafeBytes { text in
        for (position, part) in Self.positionedParts(of: text) {
          let hash = NameTable.hash(UnsafeRawBufferPointer(rebasing: text[part]))
          let isNew = values[position, default: []].insert(hash).inserted
          if isNew, RandomText.isRandom(part, in: text) { randomValues[position, default: 0] += 1 }
        }
      }
    }
    // determinism: the result is a set.
    positions = Set(randomValues.filter { 2 * $0.value >= values[$0.key]?.count ?? 0 }.keys)
  }

  /// An address or a range of it as text, with a digest for what it has of each secret part.
  package func masked(_ address: ArraySlice<UInt8>, in range: Range<Int>? = nil) -> String {
    address.withUnsafeBytes { text in
      Self.text(of: text, in: range ?? text.indices, masking: secretParts(of: text))
    }
  }

  /// A text from a log that has no others to compare with, such as a line that cannot be read.
  ///
  /// Long numbers inside its addresses count as secret too.
  package static func masked(_ line: String) -> String {
    line.withBytes { text in
      let secrets = RandomText.parts(of: text).filter { part in
        let before = text[..<part.lowerBound].reversed().prefix { !" \t\",".utf8.contains($0) }
        let isInAddress = before.contains { "/?=".utf8.contains($0) }
        return RandomText.isRandom(part, in: text) || isInAddress && RandomText.hasLongNumber(part, in: text)
      }
      return Self.text(of: text, in: text.indices, masking: secrets)
    }
  }

  /// Whether a name or a path has a digest in place of a secret part.
  package static func hasDigest(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    return bytes.indices.contains { start in
      guard bytes[start...].starts(with: digestPrefix.utf8) else { return false }
      let digits = bytes[start...].dropFirst(digestPrefix.utf8.count).prefix(digestLength)
      return digits.count(where: "0123456789abcdef".utf8.contains) == digestLength
    }
  }

  private func secretParts(of text: UnsafeRawBufferPointer) -> [Range<Int>] {
    Self.positionedParts(of: text).filter { positions.contains($0) || RandomText.isRandom($1, in: text) }.map(\.range)
  }

  private static func positionedParts(of text: UnsafeRawBufferPointer) -> [(position: Position, range: Range<Int>)] {
    let slashes = text.prefix { $0 != UInt8(ascii: "?") }.count { $0 == UInt8(ascii: "/") }
    var field = 0
    var number = 0
    var end = 0
    return RandomText.parts(of: text).map { part in
      let separators = text[end..<part.lowerBound].count { "/?&".utf8.contains($0) }
      field += separators
      number = separators > 0 ? 0 : number + 1
      end = part.upperBound
      return (Position(slashes: slashes, field: field, part: number), part)
    }
  }

  private static func text(of text: UnsafeRawBufferPointer, in range: Range<Int>, masking secrets: [Range<Int>])
    -> String
  {
    var shown: [UInt8] = []
    var start = range.lowerBound
    for secret in secrets where secret.overlaps(range) {
      let hidden = secret.clamped(to: range)
      var hash = SHA256()
      hash.update(text[hidden])
      shown += text[start..<hidden.lowerBound]
      shown += (digestPrefix + hash.hexadecimal().prefix(digestLength)).utf8
      start = hidden.upperBound
    }
    shown += text[start..<range.upperBound]
    return NameTable.text(of: shown[...])
  }
}
