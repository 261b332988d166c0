import Findings
package import Reporting
import Synchronization
import TextFormats

/// Money for people: `$0.004`, `€4.50`, `CHF 21,600`, `$1.31 million`.
package enum Money {
  private static let current = Mutex("$")

  /// The currency of the command; everything that one command shows has the same.
  package static var symbol: String {
    get { current.withLock { $0 } }
    set { current.withLock { $0 = newValue } }
  }

  /// Takes the currency of stored results.
  package static func adopt(from folders: [ResultFolder]) throws {
    let units = folders.compactMap { folder in
      folder.figures[ResultFolder.Key(Metrics.monthlyCost.total)].map { (source: folder.path, currency: $0.unit) }
    }
    try checkSame(units)
    symbol = units.first?.currency ?? symbol
  }

  static func checkSame(_ all: [(source: String, currency: String)]) throws {
    guard let other = all.first(where: { $0.currency != all[0].currency }) else { return }
    throw InputError(
      InputPlace(source: other.source, path: "cdn.prices.currency"),
      "costs in \(other.currency) cannot be compared with costs in \(all[0].currency), because nothing is converted")
  }

  static func text(_ dollars: Double, digits: Int = 3) -> String {
    let size = abs(dollars).rounded(toDigits: digits)
    let sign = (dollars < 0 && size > 0 ? "-" : "") + symbol + (symbol.last?.isCurrencySymbol == true ? "" : " ")
    for (unit, word) in [(1e9, "billion"), (1e6, "million")] where size >= unit {
      return "\(sign)\(DisplayNumber.significant(size / unit, digits: digits)) \(word)"
    }
    let parts = DisplayNumber.significant(size, digits: digits).split(separator: ".")
    let whole =
      size >= 1_000 ? DisplayNumber.grouped(size.rounded(.down)).replacing("\u{202F}", with: ",") : "\(parts[0])"
    return sign + whole + (parts.count < 2 ? "" : ".\(parts[1])\(parts[1].count == 1 ? "0" : "")")
  }
}
