/// The first rows of a text as one delimiter splits them: how much they look like a table, and where it begins.
struct TableCandidate {
  struct Row {
    var line: Int
    var cells: [String]
    var isComment: Bool
  }

  /// Rows that are searched for the header.
  private static let searchedRows = 100

  let delimiter: UInt8
  let rows: [Row]
  /// Index of the header, or of the first row of data where there is none.
  private(set) var first: Int?
  private(set) var hasHeader = true
  /// The candidate with the lexicographically largest score is taken.
  private(set) var score: [Int] = []

  /// Indices of the searched rows that are no comments.
  private let content: [Int]
  /// The most frequent number of cells.
  private let width: Int
  /// Numbers and dates in each searched row.
  private let values: [Int]

  init(_ rows: [Row], delimiter: UInt8, _ hints: TableLayout.Hints) {
    self.delimiter = delimiter
    self.rows = rows
    let searched = rows.prefix(Self.searchedRows)
    content = searched.indices.filter { !rows[$0].isComment }
    values = searched.map { $0.cells.prefix(64).count(where: Self.isValue) }
    var counts: [Int: Int] = [:]
    for index in content { counts[rows[index].cells.count, default: 0] += 1 }
    let usual = counts.max { ($0.value, $0.key) < ($1.value, $1.key) } ?? (0, 0)
    width = usual.key
    let regularRows = width > 1 ? usual.value : 0
    // Blanks also split titles and dates, so they are the delimiter only where nothing else is.
    let regularity = regularRows * 2 > content.count ? (delimiter == 0x20 ? 1 : 2) : 0
    let shape = [regularity, content.reduce(0) { $0 + values[$1] }, regularRows]
    if hints.allowsBareData {
      findOptionalHeader(hints)
      score = shape
    } else {
      let header = knownHeader(among: searched.indices, hints)
      first = header?.index ?? content.first { rows[$0].cells.count { !$0.isEmpty } * 2 > width } ?? content.first
      score = [header?.known ?? 0] + shape
    }
  }

  private static func isValue(_ cell: String) -> Bool {
    var cell = cell
    return DecimalMarks.isNumber(cell) || cell.withUTF8 { DateText.read(UnsafeRawBufferPointer($0)) } != .invalid
  }

  /// The row with the most names that the reader knows.
  private func knownHeader(among indices: Range<Int>, _ hints: TableLayout.Hints) -> (index: Int, known: Int)? {
    var best: (index: Int, known: Int)?
    for index in indices {
      let row = rows[index]
      // A comment is the header only if it fits the rows, and no real header has the same names.
      if row.isComment && (row.cells.count != width || row.cells[0] == "#" && delimiter == 0x20) { continue }
      let known = Set(row.cells.map(TableLayout.key).filter(hints.isKnown)).count
      let replacesComment = best.map { rows[$0.index].isComment && $0.known == known } ?? false
      if known > best?.known ?? 0 || replacesComment { best = (index, known) }
    }
    return best
  }

  /// Finds the beginning of a table that need not have a header.
  private mutating func findOptionalHeader(_ hints: TableLayout.Hints) {
    // Data begins with a number or is a full row with one. A title may hold a date, but not in a full row.
    let data = content.first { index in
      let cells = rows[index].cells
      return values[index] > 0 && (Self.isValue(cells[0]) || cells.count { !$0.isEmpty } >= width)
    }
    // Without any numbers only the first row can be the header.
    let end = data ?? content.first.map { $0 + 1 } ?? 0
    if let header = knownHeader(among: 0..<end, hints) {
      first = header.index
    } else if let data, let above = content.last(where: { $0 < data }), rows[above].cells.count >= width {
      // A row with numbers is data with an empty cell.
      (first, hasHeader) = (above, values[above] == 0)
    } else {
      (first, hasHeader) = (data ?? content.first, false)
    }
  }
}
