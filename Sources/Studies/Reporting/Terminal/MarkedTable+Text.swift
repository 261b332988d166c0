import TextFormats

extension MarkedTable {
  /// Texts are not cut to less than this.
  private static let leastTextWidth = 8

  /// The table for a terminal: aligned columns, and an asterisk behind what is marked.
  ///
  /// A table that is too wide drops its `optionalColumns`, and then cuts the middle out of its widest texts.
  /// - Parameters:
  ///   - shown: numbers of the rows that are shown; all by default.
  ///   - continues: whether the dropped columns follow below, beside the first column.
  package func text(rows shown: [Int]? = nil, width: Int = .max, continues: Bool = false) -> String {
    text(lines(shown ?? Array(rows.indices)), of: Array(columns.indices), width: width, continues: continues)
  }

  private func text(_ lines: [[String]], of wanted: [Int], width: Int, continues: Bool) -> String {
    var layout = ColumnLayout(columns, fitting: lines)
    let filled = wanted.filter { column in lines.dropFirst().contains { !$0[column].isEmpty } }
    var kept = filled
    for column in optionalColumns where layout.width(of: kept) > width && kept.count > 2 {
      kept.removeAll { $0 == column }
    }
    let dropped = filled.filter { continues && !kept.contains($0) }
    layout.narrow(kept, to: width, least: columns.map { $0.kind == .text ? Self.leastTextWidth : .max })
    return lines.map { line in
      layout.line(kept.map { Self.cut(line[$0], to: layout.widths[$0]) }, in: kept)
    }.joined() + (dropped.isEmpty ? "" : "\n" + text(lines, of: [0] + dropped, width: width, continues: true))
  }

  /// Whether the columns that cannot be dropped fit a width.
  package func fits(_ width: Int) -> Bool {
    let required = columns.indices.filter { !optionalColumns.contains($0) }
    return text(lines(Array(rows.indices)), of: required, width: .max, continues: false).split(separator: "\n")
      .allSatisfy { String($0).displayWidth <= width }
  }

  /// The heading and the fields of some rows.
  private func lines(_ shown: [Int]) -> [[String]] {
    // Where a column has a mark, all its fields leave room for one, so that digits stay below digits.
    let hasMark = columns.indices.map { column in shown.contains { rows[$0][column].isMarked } }
    return ([columns.map { Cell($0.name) }] + shown.map { rows[$0] }).map { cells in
      zip(cells, hasMark).map { cell, hasMark in
        String(cell.text.safeForTerminal.map { $0 == "\n" || $0 == "\t" ? " " : $0 })
          + (cell.isMarked ? "*" : hasMark ? " " : "")
      }
    }
  }

  /// Both ends of a text, because values that are compared often begin alike.
  private static func cut(_ text: String, to width: Int) -> String {
    var (count, result) = (width - 3, text)
    while result.displayWidth > width, count > 0 {
      result = text.prefix((count + 1) / 2) + "..." + text.suffix(count / 2)
      count -= 1
    }
    return result
  }
}
