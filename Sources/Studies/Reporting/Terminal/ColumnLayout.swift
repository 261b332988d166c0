import TextFormats

/// The aligned columns of a terminal table: texts on the left, numbers on the right, and two spaces between them.
struct ColumnLayout {
  private static let gutter = 2
  private static let space = UInt8(ascii: " ")

  let columns: [Table.Column]
  var widths: [Int]

  /// Makes each column as wide as its widest field.
  init(_ columns: [Table.Column], fitting lines: [[String]]) {
    self.columns = columns
    widths = columns.indices.map { column in lines.map { $0[column].displayWidth }.max() ?? 0 }
  }

  /// The fields of the line below the heading.
  var rule: [String] { widths.map { String(repeating: "-", count: $0) } }

  func width(of shown: [Int]) -> Int { shown.reduce(-Self.gutter) { $0 + widths[$1] + Self.gutter } }

  /// Narrows the widest of the shown columns until they fit, or all have their least width.
  mutating func narrow(_ shown: [Int], to limit: Int, least: [Int]) {
    while width(of: shown) > limit {
      let candidates = shown.filter { widths[$0] > least[$0] }
      guard let widest = candidates.max(by: { widths[$0] < widths[$1] }) else { return }
      widths[widest] -= 1
    }
  }

  /// A line with one field for each shown column.
  func line(_ fields: [String], in shown: some Sequence<Int>) -> String {
    var text: [UInt8] = []
    for (field, column) in zip(fields, shown) {
      append(Array(field.utf8), width: field.displayWidth, in: column, to: &text)
    }
    Self.endLine(&text)
    return String(decoding: text, as: UTF8.self)
  }

  /// Appends a field with its padding and the following gutter.
  func append(_ field: [UInt8], width: Int, in column: Int, to text: inout [UInt8]) {
    let padding = max(0, widths[column] - width)
    let before = columns[column].kind == .text ? 0 : padding
    text.append(contentsOf: repeatElement(Self.space, count: before))
    text.append(contentsOf: field)
    text.append(contentsOf: repeatElement(Self.space, count: padding - before + Self.gutter))
  }

  static func endLine(_ text: inout [UInt8]) {
    while text.last == space { text.removeLast() }
    text.append(UInt8(ascii: "\n"))
  }
}
