/// Formats money for people: `$0.004`, `€4.50`, `CHF 21,600`, `$1.31 million`.
package struct Currency: Sendable {
  package static let dollar = Currency("$")

  package let symbol: String

  package init(_ symbol: String) { self.symbol = symbol }

  /// The unit of a metric or column, whose declaration has `$` for any currency.
  package func unit(_ declared: String) -> String { declared.replacing("$", with: symbol) }

  package func text(_ amount: Double, digits: Int = 3) -> String {
    let size = abs(amount).rounded(toDigits: digits)
    let sign = (amount < 0 && size > 0 ? "-" : "") + symbol + (symbol.last?.isCurrencySymbol == true ? "" : " ")
    for (unit, word) in [(1e9, "billion"), (1e6, "million")] where size >= unit {
      return "\(sign)\(DisplayNumber.significant(size / unit, digits: digits)) \(word)"
    }
    let parts = DisplayNumber.significant(size, digits: digits).split(separator: ".")
    let whole =
      size >= 1_000 ? DisplayNumber.grouped(size.rounded(.down)).replacing("\u{202F}", with: ",") : "\(parts[0])"
    return sign + whole + (parts.count < 2 ? "" : ".\(parts[1])\(parts[1].count == 1 ? "0" : "")")
  }
}
