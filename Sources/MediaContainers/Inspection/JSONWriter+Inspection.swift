internal import TextFormats

/// Numbers and line breaks as `media inspect` writes them.
extension JSONWriter {
  package mutating func value(_ number: some BinaryInteger) { literal(Self.exchangeable(number)) }

  package mutating func value(_ number: Double) { literal(number.isFinite ? "\(number)" : "null") }

  package mutating func null() { literal("null") }

  package mutating func line() { space("\n") }

  /// Integers beyond 2^53 as the shortest decimal of their double, which is what most JSON readers turn them into
  /// (RFC 8259 section 6); all others exactly.
  private static func exchangeable(_ number: some BinaryInteger) -> String {
    guard number.magnitude > 1 << 53 else { return "\(number)" }
    // `1.8446744073709552e+19` becomes `18446744073709552000`.
    let parts = "\(Double(number))".split(separator: "e")
    guard parts.count == 2, let exponent = Int(parts[1]) else { return "\(number)" }
    let mantissa = parts[0].split(separator: ".", omittingEmptySubsequences: false)
    let fraction = mantissa.count > 1 ? mantissa[1] : ""
    guard exponent >= fraction.utf8.count else { return "\(number)" }
    return mantissa[0] + fraction + String(repeating: "0", count: exponent - fraction.utf8.count)
  }
}
