import TextFormats

/// An aligned table that is too wide for its terminal, laid out so that nothing is dropped.
///
/// Long texts continue on further lines. If that is not enough, the columns are divided into blocks below each other,
/// each of which repeats the columns that name a row.
struct WrappedTable {
  private let columns: [Table.Column]
  /// The heading, then the rows.
  private let lines: [[String]]
  private let naturalWidths: [Int]
  private let width: Int

  private static let gutter = 2
  /// A text column is not wrapped to less than this, nor to less than its longest word.
  private static let leastTextWidth = 24

  /// `nil` if the table fits as it is.
  init?(_ table: Table, width: Int) {
    let rows = table.rows.map { $0.map { $0.displayText.shortened(to: .max) } }
    let lines = [table.columns.map { $0.name.shortened(to: .max) }] + rows
    let widths = table.columns.indices.map { column in lines.map { $0[column].displayWidth }.max() ?? 0 }
    guard Self.total(widths) > width else { return nil }
    columns = table.columns
    self.lines = lines
    naturalWidths = widths
    self.width = width
  }

  private static func total(_ widths: [Int]) -> Int { widths.reduce(-gutter) { $0 + $1 + gutter } }

  var text: String {
    let least = columns.indices.map { column in
      let longestWord = lines.flatMap { $0[column].split(separator: " ") }.map { String($0).displayWidth }.max() ?? 0
      return min(naturalWidths[column], max(Self.leastTextWidth, longestWord), width / 2 - 1)
    }
    var keys = [0]
    while keys.count < columns.count - 1, columns[keys.count].kind == .text,
      Self.total((keys + [keys.count]).map { naturalWidths[$0] }) < width / 2
    {
      keys.append(keys.count)
    }
    var blocks = [keys]
    for column in columns.indices.dropFirst(keys.count) {
      let last = blocks[blocks.count - 1]
      if last != keys, Self.total((last + [column]).map { least[$0] }) > width { blocks.append(keys) }
      blocks[blocks.count - 1].append(column)
    }
    return blocks.map { text(of: $0, least: least) }.joined(separator: "\n")
  }

  private func text(of block: [Int], least: [Int]) -> String {
    var widths = naturalWidths
    while Self.total(block.map { widths[$0] }) > width,
      let widest = block.filter({ widths[$0] > least[$0] }).max(by: { widths[$0] < widths[$1] })
    {
      widths[widest] -= 1
    }
    let rule = widths.map { String(repeating: "-", count: $0) }
    return ([lines[0], rule] + lines.dropFirst()).map { row in
      let cells = block.map { Self.wrapped(row[$0], to: widths[$0]) }
      return (0..<(cells.map(\.count).max() ?? 1)).map { number in
        let fields = zip(block, cells).map { column, parts in
          (number < parts.count ? parts[number] : "").padded(to: widths[column], isLeft: columns[column].kind == .text)
        }
        var line = fields.joined(separator: String(repeating: " ", count: Self.gutter))
        while line.last == " " { line.removeLast() }
        return line + "\n"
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
