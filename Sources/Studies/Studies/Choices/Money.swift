import Reporting

/// Dollars for people: `$0.004`, `$4.50`, `$21,600`, `$1.31 million`.
enum Money {
  static func text(_ dollars: Double, digits: Int = 3) -> String {
    let size = abs(dollars).rounded(toDigits: digits)
    let sign = dollars < 0 && size > 0 ? "-$" : "$"
    for (unit, word) in [(1e9, "billion"), (1e6, "million")] where size >= unit {
      return "\(sign)\(DisplayNumber.significant(size / unit, digits: digits)) \(word)"
    }
    let parts = DisplayNumber.significant(size, digits: digits).split(separator: ".")
    let whole =
      size >= 1_000 ? DisplayNumber.grouped(size.rounded(.down)).replacing("\u{202F}", with: ",") : "\(parts[0])"
    return sign + whole + (parts.count < 2 ? "" : ".\(parts[1])\(parts[1].count == 1 ? "0" : "")")
  }
}
