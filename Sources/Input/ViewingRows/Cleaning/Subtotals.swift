import TextFormats

/// Finds the rows of a table of counts that add up other rows.
///
/// `Total` is always a sum. A dimension that is blank or says `All` marks one only if its rows add up to the others.
package enum Subtotals {
  package static func removed(from rows: RowStore, titles: [String], ledger: inout RowLedger) throws -> RowStore {
    let names = Set(titles)
    let sumTitles = titles.map { title in
      CellWords.isTotal(title) || CellWords.subject(ofSubtotal: title).map(names.contains) == true
    }
    func isLabelled(_ row: ExportRow) -> Bool { row.omission == .total || sumTitles[Int(row.title)] }
    // A blank title counts as a further dimension.
    func pattern(_ row: ExportRow) -> Int { Int(row.openDimensions) << 1 | (row.omission == .noTitle ? 1 : 0) }
    var plays: [Int: Double] = [:]
    rows.forEach { if !isLabelled($0) { plays[pattern($0), default: 0] += $0.plays } }
    let patterns = plays.sortedOutOfLine { $0.key < $1.key }
    var sums: Set<Int> = []
    // A sum leaves a dimension open that its parts fill, unless their value is unknown.
    for (open, total) in patterns where total > 0 {
      let parts = patterns.filter { open & ~$0.key != 0 && !sums.contains($0.key) }
      let narrower = parts.filter { $0.key & ~open == 0 }
      if [parts, narrower].contains(where: { abs($0.reduce(0) { $0 + $1.value } - total) <= 0.005 * total }) {
        sums.insert(open)
      }
    }
    let kept = RowStore()
    try rows.forEach { row in
      var row = row
      // A table that has nothing but the totals of its titles needs them.
      if patterns.isEmpty, row.omission == .total, !sumTitles[Int(row.title)] { row.omission = nil }
      if isLabelled(row) || sums.contains(pattern(row)) { ledger.add(.total, row) } else { try kept.append(row) }
    }
    return kept
  }
}
