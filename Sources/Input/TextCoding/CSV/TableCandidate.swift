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

  /// Indices of the searched rows that are neither comments nor settings.
  private let content: [Int]
  /// The most frequent number of cells.
  private let width: Int
  /// Numbers and dates in each searched row.
  private let values: [Int]

  init(_ rows: [Row], delimiter: UInt8, _ hints: TableLayout.Hints) {
    self.delimiter = delimiter
    self.rows = rows
    let searched = rows.prefix(Self.searchedRows)
    values = searched.map { $0.cells.prefix(64).count(where: Self.isValue) }
    let settings = Self.settings(in: searched, values: values)
    content = searched.indices.filter { !rows[$0].isComment && !settings.contains($0) }
    var counts: [Int: Int] = [:]
    for index in content { counts[rows[index].cells.count, default: 0] += 1 }
    let usual = counts.max { ($0.value, $0.key) < ($1.value, $1.key) } ?? (0, 0)
    width = usual.key
    let regularRows = width > 1 ? usual.value : 0
    // Blanks also split titles and dates, so they are the delimiter only where nothing else is.
    let regularity = regularRows * 2 > content.count ? (delimiter == 0x20 ? 1 : 2) : 0
    let shape = [regularity, content.reduce(0) { $0 + values[$1] }, regularRows]
    if hints.allowsBareData {
      findOptionalHeader(hints, skipping: settings)
      score = shape
    } else {
      let header = knownHeader(among: searched.indices.filter { !settings.contains($0) }, hints)
      first = header?.index ?? content.first { rows[$0].cells.count { !$0.isEmpty } * 2 > width } ?? content.first
      score = [header?.known ?? 0] + shape
    }
  }

  private static func isValue(_ cell: String) -> Bool {
    var cell = cell
    return DecimalMarks.isNumber(cell) || cell.withUTF8 { DateText.read(UnsafeRawBufferPointer($0)) } != .invalid
  }

  /// The rows of a report's settings, such as `start,2026-03-16`, which may have the names of columns.
  ///
  /// A header has no values and the width of its data. The rows above it are settings if they are narrower, or are pairs.
  private static func settings(in rows: ArraySlice<Row>, values: [Int]) -> [Int] {
    let widths = rows.map { ($0.cells.lastIndex { !$0.isEmpty } ?? 0) + 1 }
    let content = rows.indices.filter { !rows[$0].isComment }
    let later = content.suffix((content.count + 1) / 2)
    guard later.count(where: { values[$0] > 0 }) * 2 > later.count else { return [] }
    func beginsWithValue(_ index: Int) -> Bool {
      var cell = rows[index].cells[0]
      return isValue(cell) || cell.withUTF8 { DateText.readTimeOfDay(UnsafeRawBufferPointer($0)) } != nil
    }
    let width = later.map { widths[$0] }.sortedOutOfLine()[later.count / 2]
    let isKeyed = later.count(where: beginsWithValue) * 2 > later.count
    guard let data = content.first(where: { isKeyed ? beginsWithValue($0) : values[$0] > 0 && widths[$0] >= width }),
      let header = content.last(where: { $0 < data && values[$0] == 0 && widths[$0] >= width })
    else { return [] }
    let lastValue = (0..<header).last { values[$0] > 0 } ?? -1
    return (0..<header).filter { widths[$0] < width || widths[$0] <= 2 && $0 <= lastValue }
  }

  /// The row with the most names that the reader knows.
  private func knownHeader(among indices: [Int], _ hints: TableLayout.Hints) -> (index: Int, known: Int)? {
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
  private mutating func findOptionalHeader(_ hints: TableLayout.Hints, skipping settings: [Int]) {
    // Data begins with a number or is a full row with one. A title may hold a date, but not in a full row.
    let data = content.first { index in
      let cells = rows[index].cells
      return values[index] > 0 && (Self.isValue(cells[0]) || cells.count { !$0.isEmpty } >= width)
    }
    // Without any numbers only the first row can be the header.
    let end = data ?? content.first.map { $0 + 1 } ?? 0
    if let header = knownHeader(among: (0..<end).filter { !settings.contains($0) }, hints) {
      first = header.index
    } else if let data, let above = content.last(where: { $0 < data }), rows[above].cells.count >= width {
      // A row with numbers is data with an empty cell.
      (first, hasHeader) = (above, values[above] == 0)
    } else {
      (first, hasHeader) = (data ?? content.first, false)
    }
  }
}
