/// Numbers the names in a column, in the order of their first appearance.
package struct ColumnNames {
  package private(set) var names: [String] = []
  /// By every spelling of a name.
  private var numbers: [String: Int32] = [:]
  private let ignoresCase: Bool

  /// - Parameter ignoresCase: whether `de`, `DE` and `DE.` are one name; the first in sort order is kept.
  package init(ignoresCase: Bool) { self.ignoresCase = ignoresCase }

  package mutating func number(of text: String) -> Int32 {
    if let known = numbers[text] { return known }
    let name = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    let key = ignoresCase ? "\0" + Self.folded(name) : name
    let number = numbers[key] ?? Int32(names.count)
    if number == names.count { names.append(name) }
    names[Int(number)] = min(names[Int(number)], name)
    numbers[key] = number
    numbers[text] = number
    return number
  }

  /// In lower case, with ASCII for full-width characters, and without a final period.
  private static func folded(_ name: String) -> String {
    let scalars = name.unicodeScalars.dropLast(name.hasSuffix(".") ? 1 : 0).map {
      0xFF01...0xFF5E ~= $0.value ? Unicode.Scalar(UInt8($0.value - 0xFEE0)) : $0
    }
    return String(String.UnicodeScalarView(scalars)).lowercased()
  }
}
