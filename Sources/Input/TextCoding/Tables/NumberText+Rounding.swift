import Glibc

extension NumberText {
  /// A number rounded to significant digits, without zeros at its end: `0.3333`, `1.5e+09`.
  package static func significant(_ number: Double, digits: Int = 5) -> String {
    guard number.isFinite, number != 0 else { return number == 0 ? "0" : shortest(number) }
    let text = formatted("%.\(digits - 1)e", number)
    return Double(text).map(shortest) ?? text
  }

  /// A number in a format of `printf`.
  package static func formatted(_ format: String, _ number: Double) -> String {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 400) { buffer in
      let count = withVaList([number]) { vsnprintf(buffer.baseAddress, buffer.count, format, $0) }
      return String(decoding: buffer.prefix(Int(max(0, min(count, 399)))), as: UTF8.self)
    }
  }
}
