// Quantities with units: text into base units and back. `Quantity.nanoseconds("250ms")` is 250 000 000, exactly.

/// Quantities with units, read into integer base units (or doubles, for rates and fractions).
///
/// Numbers are decimal with an optional fraction and exponent; one space may stand before the unit. Durations may be
/// sums (`1h30min`). What is finer than the base unit is rounded half away from zero; what would round to nothing,
/// negative values, and values beyond `Int64` are refused.
package enum Quantity {}

/// A number and the unit after it, before the unit is understood.
package struct QuantityTerm {
  package var number: ExactDecimal
  /// The unit as written; empty when there is none.
  package var symbol: String
  /// What stands after the unit, if sums are allowed.
  package var tail: Substring

  package init(_ rest: Substring, of text: String, kind: QuantityKind, allowsTail: Bool) throws(QuantityError) {
    let shown = text.shortened(to: 40)
    let bytes = Array(rest.utf8)
    let end = Self.numberEnd(bytes)
    guard end > 0 else {
      throw QuantityError("'\(shown)' is not \(kind.phrase)", suggestion: kind.advice)
    }
    guard let number = ExactDecimal(bytes[..<end]) else {
      throw QuantityError(
        "the number in '\(shown)' is malformed or has more than \(ExactDecimal.digitLimit) digits",
        suggestion: TypedNumber.corrected(text).map { "write '\($0)'" } ?? kind.advice)
    }
    guard !number.isNegative else { throw QuantityError("'\(shown)' is negative", suggestion: kind.advice) }
    self.number = number
    var start = end
    if start < bytes.count, bytes[start] == UInt8(ascii: " ") { start += 1 }
    var stop = bytes.count
    if allowsTail, let next = bytes[start...].firstIndex(where: \.isDigit) { stop = next }
    symbol = String(decoding: bytes[start..<stop], as: UTF8.self).withoutOuterBlanks
    tail = String(decoding: bytes[stop...], as: UTF8.self)[...]
  }

  private static func numberEnd(_ bytes: [UInt8]) -> Int {
    var end = 0
    if let first = bytes.first, first == UInt8(ascii: "-") || first == UInt8(ascii: "+") { end = 1 }
    let digits = end
    while end < bytes.count, bytes[end].isDigit || bytes[end] == UInt8(ascii: ".") { end += 1 }
    guard bytes[digits..<end].contains(where: \.isDigit) else { return 0 }
    if end < bytes.count, bytes[end] | 0x20 == UInt8(ascii: "e") {
      var after = end + 1
      if after < bytes.count, bytes[after] == UInt8(ascii: "-") || bytes[after] == UInt8(ascii: "+") { after += 1 }
      if after < bytes.count, bytes[after].isDigit {
        while after < bytes.count, bytes[after].isDigit { after += 1 }
        end = after
      }
    }
    return end
  }
}

extension String {
  /// Without spaces and tabs at both ends.
  package var withoutOuterBlanks: String {
    let isSpace: (Character) -> Bool = { $0 == " " || $0 == "\t" }
    var rest = self[...].drop(while: isSpace)
    while let last = rest.last, isSpace(last) { rest = rest.dropLast() }
    return String(rest)
  }
}
