/// The aligned columns of a terminal table: texts on the left, numbers on the right, and two spaces between them.
package struct ColumnLayout {
  private static let gutter = 2
  private static let space = UInt8(ascii: " ")

  package let columns: [Table.Column]
  package var widths: [Int]

  /// Makes each column as wide as its widest field.
  package init(_ columns: [Table.Column], fitting lines: [[String]]) {
    self.columns = columns
    widths = columns.indices.map { column in lines.map { $0[column].displayWidth }.max() ?? 0 }
  }

  /// The fields of the line below the heading.
  package var rule: [String] { widths.map { String(repeating: "-", count: $0) } }

  package func width(of shown: [Int]) -> Int { shown.reduce(-Self.gutter) { $0 + widths[$1] + Self.gutter } }

  /// Narrows the widest of the shown columns until they fit, or all have their least width.
  package mutating func narrow(_ shown: [Int], to limit: Int, least: [Int]) {
    while width(of: shown) > limit {
      let candidates = shown.filter { widths[$0] > least[$0] }
      guard let widest = candidates.max(by: { widths[$0] < widths[$1] }) else { return }
      widths[widest] -= 1
    }
  }

  /// A line with one field for each shown column.
  package func line(_ fields: [String], in shown: some Sequence<Int>) -> String {
    var text: [UInt8] = []
    for (field, column) in zip(fields, shown) {
      append(Array(field.utf8), width: field.displayWidth, in: column, to: &text)
    }
    Self.endLine(&text)
    return String(decoding: text, as: UTF8.self)
  }

  /// Appends a field with its padding and the following gutter.
  package func append(_ field: [UInt8], width: Int, in column: Int, to text: inout [UInt8]) {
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

extension String {
  /// The columns that the text takes on a terminal: two for East Asian characters and emoji.
  package var displayWidth: Int {
    guard !utf8.allSatisfy({ $0 < 0x80 }) else { return utf8.count }
    let wide: [ClosedRange<UInt32>] = [
      0x1100...0x115F, 0x2E80...0xA4CF, 0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFF00...0xFF60, 0x1F300...0x3FFFD,
    ]
    return reduce(0) { sum, character in
      sum + (wide.contains { $0.contains(character.unicodeScalars.first?.value ?? 0) } ? 2 : 1)
    }
  }
}
