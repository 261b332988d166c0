/// The fast path for the numbers of large tables.
package enum PlainNumber {
  /// Reads up to 15 characters that are digits, with at most one decimal point; returns `nil` for anything else.
  ///
  /// The result is correctly rounded, because the digits and the power of ten are both exact.
  package static func read(_ cell: UnsafeRawBufferPointer, allowsPoint: Bool) -> Double? {
    guard cell.count <= 15, cell.first?.isDigit == true else { return nil }
    var digits = 0
    var divisor = 0
    for byte in cell {
      if byte.isDigit {
        digits = digits &* 10 &+ Int(byte &- 0x30)
        divisor &*= 10
      } else if byte == UInt8(ascii: "."), allowsPoint, divisor == 0 {
        divisor = 1
      } else {
        return nil
      }
    }
    return Double(digits) / Double(max(1, divisor))
  }
}
