import TextFormats

/// An aligned table that is too wide for its terminal, laid out so that nothing is dropped.
///
/// Long texts continue on further lines. If that is not enough, the columns are divided into blocks below each other,
/// each of which repeats the columns that name a row.
struct WrappedTable {
  private let columns: [Table.Column]
  /// The heading, then the rows.
  private let lines: [[String]]
  private let natural: ColumnLayout
  private let width: Int

  /// A text column is not wrapped to less than this, nor to less than its longest word.
  private static let leastTextWidth = 24

  /// `nil` if the table fits as it is.
  init?(_ table: Table, width: Int) {
    let rows = table.rows.map { $0.map { $0.displayText.shortened(to: .max) } }
    let lines = [table.columns.map { $0.name.shortened(to: .max) }] + rows
    natural = ColumnLayout(table.columns, fitting: lines)
    guard natural.width(of: Array(table.columns.indices)) > width else { return nil }
    columns = table.columns
    self.lines = lines
    self.width = width
  }

  var text: String {
    var least = natural
    least.widths = columns.indices.map { column in
      let longestWord = lines.flatMap { $0[column].split(separator: " ") }.map { String($0).displayWidth }.max() ?? 0
      return min(natural.widths[column], max(Self.leastTextWidth, longestWord), width / 2 - 1)
    }
    var keys = [0]
    while keys.count < columns.count - 1, columns[keys.count].kind == .text,
      natural.width(of: keys + [keys.count]) < width / 2
    {
      keys.append(keys.count)
    }
    var blocks = [keys]
    for column in columns.indices.dropFirst(keys.count) {
      let last = blocks[blocks.count - 1]
      if last != keys, least.width(of: last + [column]) > width { blocks.append(keys) }
      blocks[blocks.count - 1].append(column)
    }
    return blocks.map { text(of: $0, least: least.widths) }.joined(separator: "\n")
  }

  private func text(of block: [Int], least: [Int]) -> String {
    var layout = natural
    layout.narrow(block, to: width, least: least)
    return ([lines[0], layout.rule] + lines.dropFirst()).map { row in
      let cells = block.map { Self.wrapped(row[$0], to: layout.widths[$0]) }
      return (0..<(cells.map(\.count).max() ?? 1)).map { number in
        layout.line(cells.map { number < $0.count ? $0[number] : "" }, in: block)
      }.joined()
    }.joined()
  }

  /// Breaks at spaces, and inside a word only where that alone is too wide.
  private static func wrapped(_ text: String, to width: Int) -> [String] {
    guard text.displayWidth > width else { return [text] }
    var lines = [""]
    for word in text.split(separator: " ").map(String.init) {
      let last = lines[lines.count - 1]
      if !last.isEmpty, last.displayWidth + 1 + word.displayWidth > width { lines.append("") }
      if !lines[lines.count - 1].isEmpty { lines[lines.count - 1] += " " }
      for character in word {
        if (lines[lines.count - 1] + String(character)).displayWidth > width { lines.append("") }
        lines[lines.count - 1].append(character)
      }
    }
    return lines
  }
}
