// Numbers for people: few digits, and never the locale of the machine. Files get shortest round-trip numbers instead.

import TextFormats

/// Numbers as they are shown on a terminal or a page.
package enum DisplayNumber {
  /// A number rounded to significant digits, without zeros at its end: `0.3333`, `1.5e+09`.
  package static func significant(_ number: Double, digits: Int = 5) -> String {
    NumberText.significant(number, digits: digits)
  }

  /// A number with a letter for its thousands: `1.3M`, `250k`, `12`.
  package static func scaled(_ number: Double) -> String {
    for (limit, letter) in [(1e12, "T"), (1e9, "G"), (1e6, "M"), (1e3, "k")] where abs(number) >= limit {
      return "\(significant(number / limit, digits: 3))\(letter)"
    }
    return significant(number, digits: 3)
  }

  /// A number of things: exact below ten thousand, and with three digits beyond: `4,096`, `139,000`, `6.38 million`.
  package static func count(_ number: Double) -> String {
    let rounded = abs(number) < 1e4 ? number.rounded() : Double(significant(number, digits: 3)) ?? number
    for (size, word) in [(1e9, "billion"), (1e6, "million")] where abs(rounded) >= size {
      return "\(significant(rounded / size, digits: 3)) \(word)"
    }
    return grouped(rounded).replacing("\u{202F}", with: ",")
  }

  /// A number rounded to a whole one, its thousands apart by narrow spaces: `102 253`.
  package static func grouped(_ number: Double) -> String {
    guard number.isFinite, abs(number) < 1e15 else { return significant(number) }
    let digits = String(Int64(abs(number.rounded())))
    var text = ""
    for (index, digit) in digits.enumerated() {
      if index > 0, (digits.count - index).isMultiple(of: 3) { text += "\u{202F}" }
      text.append(digit)
    }
    return number.rounded() < 0 ? "-\(text)" : text
  }

  /// A number with so many digits after the point, for columns whose points stand below each other: `0.30`.
  package static func fixed(_ number: Double, decimals: Int) -> String {
    guard number.isFinite else { return NumberText.shortest(number) }
    let text = NumberText.formatted("%.\(max(0, decimals))f", number)
    // What rounds to zero has no sign.
    return text.contains { $0 != "-" && $0 != "0" && $0 != "." } ? text : String(text.drop { $0 == "-" })
  }

  /// A share as a percentage with significant digits: `84.3 %`.
  package static func percent(_ share: Double, digits: Int = 3) -> String {
    "\(significant(100 * share, digits: digits)) %"
  }

  /// A share as a percentage with a fixed number of decimals: `84.0 %`.
  package static func percent(_ share: Double, decimals: Int) -> String {
    "\(fixed(100 * share, decimals: decimals)) %"
  }

  /// A length of time: `40 s`, `5 min`, `2.5 h`.
  package static func duration(_ seconds: Double) -> String {
    let unit = DisplayUnit(for: seconds, in: "s")
    let digits = unit.name == "min" && seconds < 6_000 ? 2 : 3
    return "\(unit.number(seconds, digits: digits)) \(unit.name)"
  }
}

extension Double {
  /// Rounded to significant digits.
  package func rounded(toDigits digits: Int) -> Double {
    Double(DisplayNumber.significant(self, digits: digits)) ?? self
  }
}
