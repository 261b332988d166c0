/// Corrections of numbers as dashboards and invoices show them, for error messages.
package enum TypedNumber {
  /// `4200000` for `4,200,000` or `4.2M`, and `10.5 TB` for `10,5 TB`; `nil` if there is nothing to correct.
  package static func corrected(_ text: String) -> String? {
    guard text.utf8.count <= 40, let parts = text.wholeMatch(of: /[$€£]? ?([0-9](?:[0-9.,_'\s]*[0-9])?)(.*)/) else {
      return nil
    }
    var number = parts.1.replacing(",", with: ".")
    // A single point is a decimal mark.
    if Double(parts.1) == nil,
      let groups = parts.1.wholeMatch(of: /([1-9]\d{0,2}(\D)(?:\d{2,3}\2)*\d{3})(?:[.,](\d+))?/)
    {
      number = groups.1.filter(\.isNumber) + (groups.3.map { "." + $0 } ?? "")
    }
    guard Double(number) != nil else { return nil }
    let exponents = ["k": 3, "K": 3, "M": 6, "million": 6]
    let exponent = exponents[String(parts.2).withoutOuterBlanks]
    let plain = exponent.flatMap { Double("\(number)e\($0)") }.map(NumberText.shortest) ?? "\(number)\(parts.2)"
    return plain == text ? nil : plain
  }
}
