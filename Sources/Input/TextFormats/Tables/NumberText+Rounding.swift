import Glibc

extension NumberText {
  /// A number rounded to significant digits, without zeros at its end: `0.3333`, `1.5e+09`.
  package static func significant(_ number: Double, digits: Int = 5) -> String {
    guard number.isFinite, number != 0 else { return number == 0 ? "0" : shortest(number) }
    let text = formatted("%.\(digits - 1)e", number)
    guard let rounded = Double(text) else { return text }
    let magnitude = abs(rounded)
    if magnitude >= 1e-4, magnitude < 1e15 {
      // Digits after the point that the rounding left.
      let exponent = Int(text.split(separator: "e").last ?? "0") ?? 0
      let fixed = formatted("%.\(max(0, digits - 1 - exponent))f", rounded)
      guard fixed.contains(".") else { return fixed }
      var trimmed = fixed[...]
      while trimmed.last == "0" { trimmed = trimmed.dropLast() }
      return String(trimmed.last == "." ? trimmed.dropLast() : trimmed)
    }
    return shortest(rounded)
  }

  /// A number in a format of `printf`.
  package static func formatted(_ format: String, _ number: Double) -> String {
    var buffer = [CChar](repeating: 0, count: 400)
    let count = withVaList([number]) { vsnprintf(&buffer, buffer.count, format, $0) }
    return String(decoding: buffer.prefix(Int(max(0, min(count, 399)))).map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
