/// Parses unsigned integers in traces and in the replies of plug-ins.
@usableFromInline
package enum DecimalDigits {
  @inlinable @inline(__always)
  package static func unsigned(_ text: UnsafeRawBufferPointer) -> UInt64? {
    if text.isEmpty { return nil }
    var value: UInt64 = 0
    for byte in text {
      let digit = byte &- 0x30
      if digit > 9 { return nil }
      // Nineteen digits cannot overflow.
      if text.count <= 19 {
        value = value &* 10 &+ UInt64(digit)
        continue
      }
      let (product, overflow) = value.multipliedReportingOverflow(by: 10)
      let (sum, carry) = product.addingReportingOverflow(UInt64(digit))
      if overflow || carry { return nil }
      value = sum
    }
    return value
  }
}
