/// The unit in which an amount is easiest to read: `Tbit/s` for 12,000 Gbit/s, and `min` for 0.0208 d.
package struct DisplayUnit: Sendable {
  package let name: String
  /// What an amount is multiplied by to be in this unit.
  package let factor: Double

  /// Units of one dimension, the smallest first: the size of each, and the amount from which it is used.
  private typealias Family = [(name: String, size: Double, least: Double)]

  private static let families: [Family] = [
    [("ms", 1e-3, 0), ("s", 1, 0.1), ("min", 60, 120), ("h", 3_600, 7_200), ("d", 86_400, 172_800)],
    prefixed("bit/s"), prefixed("B"),
  ]

  private static func prefixed(_ unit: String) -> Family {
    let prefixes = [("", 1), ("k", 1e3), ("M", 1e6), ("G", 1e9), ("T", 1e12), ("P", 1e15)]
    // From here on, three digits would round to 1000.
    return prefixes.map { ($0 + unit, $1, 0.9995 * $1) }
  }

  /// Zero keeps its unit, and so does an amount that is no time, rate or size.
  package init(for amount: Double, in unit: String) {
    let given = unit == "bytes" ? "B" : unit
    guard amount.isFinite, amount != 0, let family = Self.families.first(where: { $0.contains { $0.name == given } }),
      let size = family.first(where: { $0.name == given })?.size
    else {
      (name, factor) = (given, 1)
      return
    }
    let chosen = family.last { abs(amount) * size >= $0.least } ?? family[0]
    (name, factor) = (chosen.name, size / chosen.size)
  }

  /// An amount in this unit with three significant digits, without the unit.
  package func number(_ amount: Double, digits: Int = 3) -> String {
    let shown = amount * factor
    let rounded = DisplayNumber.significant(shown, digits: digits)
    guard abs(shown) >= 999.5 else { return rounded }
    return DisplayNumber.count(name.isEmpty && digits >= 3 ? shown : Double(rounded) ?? shown)
  }
}

extension DisplayNumber {
  /// An amount with three significant digits, in the unit that suits it: `12 Tbit/s`, `30 min`, `1.3 TB`.
  package static func amount(_ amount: Double, _ unit: String) -> String {
    let shown = DisplayUnit(for: amount, in: unit)
    return shown.number(amount) + (shown.name.isEmpty ? "" : " \(shown.name)")
  }
}
