internal import CMD

/// The SHA-256 checksum of bytes that come in pieces, from libmd.
package struct SHA256: Sendable {
  private var context = SHA2_CTX()

  /// No bytes yet.
  package init() { SHA256Init(&context) }

  /// Adds bytes.
  package mutating func update(_ bytes: some Sequence<UInt8>) {
    let bytes = Array(bytes)
    SHA256Update(&context, bytes, bytes.count)
  }

  /// The checksum of all bytes so far as 64 hexadecimal digits.
  package func hexadecimal() -> String {
    var copy = context
    var digits = [UInt8](repeating: 0, count: 65)
    SHA256End(&copy, &digits)
    return String(decoding: digits.dropLast(), as: UTF8.self)
  }

  /// The checksum of a text's UTF-8 bytes as 64 hexadecimal digits.
  package static func hexadecimal(of text: String) -> String {
    var hash = SHA256()
    hash.update(text.utf8)
    return hash.hexadecimal()
  }
}
