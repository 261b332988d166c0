// Finds out how a table is written from its first rows.

/// The delimiter, header and decimal marks of a table.
package struct TableLayout: Sendable {
  /// What a reader expects of its table.
  package struct Hints {
    /// Whether a table may begin with data, and have blanks as its delimiter.
    package var allowsBareData = false
    /// The delimiter, where the format fixes it.
    package var delimiter: UInt8?
    /// Whether a name, as `TableLayout.key` spells it, is a column that the reader knows.
    package var isKnown: (String) -> Bool
    /// The columns that are wanted in a unit; a table may have them in another, as `Length (min)` for `length_s`.
    package var units: [(name: String, unit: StatedUnit)] = []

    /// Hints from a test of column names.
    package init(allowsBareData: Bool = false, delimiter: UInt8? = nil, isKnown: @escaping (String) -> Bool) {
      self.allowsBareData = allowsBareData
      self.delimiter = delimiter
      self.isKnown = isKnown
    }

    /// Hints from the names of the columns that the reader knows, and the units in which those end.
    package init(columns: [String], allowsBareData: Bool = false, delimiter: UInt8? = nil) {
      let keys = Set(columns.map(TableLayout.key))
      self.init(allowsBareData: allowsBareData, delimiter: delimiter, isKnown: keys.contains)
      units = columns.compactMap { name in
        StatedUnit.kinds.lazy.compactMap { StatedUnit.heading(name, of: $0) }.first.map { (name, $0.unit) }
      }
    }
  }

  /// The unit of a column's plain numbers, and the one that its reader wants.
  package typealias Conversion = (written: StatedUnit, wanted: StatedUnit)

  /// A blank stands for any run of blanks and tabs.
  package private(set) var delimiter = UInt8(ascii: ",")
  /// Names of the columns; empty without a header.
  package private(set) var names: [String] = []
  /// The line of the header, or of the first row where there is none; lines before it are titles and comments.
  package private(set) var firstLine = 1
  /// The first rows of data.
  package private(set) var rows: [[String]] = []
  /// The decimal marks that they show.
  package private(set) var marks = DecimalMarks()
  /// The names, with that of the reader for a column in another unit.
  private(set) var readerNames: [String] = []
  package private(set) var conversions: [Int: Conversion] = [:]
  /// Whether all of them end in a delimiter that the header lacks.
  private(set) var hasTrailingDelimiter = false
  /// The line of a last row that adds up the others.
  private(set) var totalsLine: Int?

  private typealias Row = TableCandidate.Row

  private static let sampleRows = 1000

  /// A column name as it is compared: `Length (s)` and `length_s` are both `lengths`.
  package static func key(_ name: String) -> String {
    let bytes = name.utf8.prefix(200).filter { $0.isDigit || $0.isLetter || $0 >= 0x80 }
    return String(decoding: bytes, as: UTF8.self).lowercased()
  }

  /// Detects the layout from the beginning of a text.
  package init(sample: [UInt8], isWholeInput: Bool, _ hints: Hints) {
    let stated = Self.statedDelimiter(sample)
    var delimiters = Array(",\t;|".utf8) + (hints.allowsBareData ? [0x20] : [])
    delimiters = (hints.delimiter ?? stated).map { [$0] } ?? delimiters.filter { $0 == 0x2C || sample.contains($0) }
    let candidates = delimiters.map { delimiter in
      TableCandidate(Self.rows(sample, delimiter, skipsFirstLine: stated != nil), delimiter: delimiter, hints)
    }
    guard let best = candidates.max(by: { $0.score.lexicographicallyPrecedes($1.score) }) else { return }
    delimiter = best.delimiter
    guard let first = best.first else { return }
    firstLine = best.rows[first].line
    if best.hasHeader { names = Self.names(best.rows[first]) }
    let data = best.rows[(best.hasHeader ? first + 1 : first)...].filter {
      (!$0.isComment || $0.cells.count >= names.count) && !hasTotalsLabelBeyondHeader($0.cells)
    }
    rows = data.map(\.cells)
    marks = DecimalMarks(rows: rows, delimiter: delimiter)
    hasTrailingDelimiter = rows.allSatisfy { $0.count > names.count && $0.last == "" }
    if isWholeInput && best.rows.count < Self.sampleRows && endsInTotals { totalsLine = data.last?.line }
    readerNames = names
    for (name, unit) in hints.units { findColumn(name, in: unit) }
  }

  /// Finds a column by its name, or else by the same name with another unit in the heading or the values.
  private mutating func findColumn(_ name: String, in wanted: StatedUnit) {
    let (key, stem) = (Self.key(name), StatedUnit.heading(name, of: wanted.kind)?.stem ?? Self.key(name))
    if let column = names.firstIndex(where: { Self.key($0) == key }) {
      if stem != key {
        conversions[column] = (StatedUnit.heading(names[column], of: wanted.kind)?.unit ?? wanted, wanted)
      }
      return
    }
    for column in names.indices where !stem.isEmpty {
      let heading = StatedUnit.heading(names[column], of: wanted.kind)
      guard heading?.stem ?? Self.key(names[column]) == stem,
        let written = heading?.unit ?? unit(ofValuesIn: column, of: wanted.kind)
      else { continue }
      (readerNames[column], conversions[column]) = (name, (written, wanted))
      return
    }
  }

  /// The unit of a column's first value.
  package func unit(ofValuesIn column: Int, of kind: QuantityKind) -> StatedUnit? {
    guard let row = rows.first(where: { column < $0.count && !$0[column].isEmpty }),
      case .plain(let text) = marks.read(row[column], column: column, isWhole: true)
    else { return nil }
    return StatedUnit.value(text, of: kind)?.unit
  }

  /// Whether a row is marked as the sum of the others in a cell that has no column, as Google Analytics does.
  func hasTotalsLabelBeyondHeader(_ cells: some Collection<String>) -> Bool {
    names.lastIndex { !$0.isEmpty }.map { cells.dropFirst($0 + 1).contains(where: Self.isTotalsLabel) } ?? false
  }

  /// The delimiter that a first line `sep=;` states for Excel.
  private static func statedDelimiter(_ sample: [UInt8]) -> UInt8? {
    let line = Array(sample.prefix(8).prefix { $0 != 0x0A && $0 != 0x0D }.filter { $0 != 0x22 })
    return line.count == 5 && line.starts(with: "sep=".utf8) ? line[4] : nil
  }

  private static func rows(_ sample: [UInt8], _ delimiter: UInt8, skipsFirstLine: Bool) -> [Row] {
    let reader = RecordReader(TextInput(decoded: sample), delimiter: delimiter)
    var rows: [Row] = []
    var faults = 0
    while rows.count < sampleRows && faults < 100 {
      do {
        guard let cells = try reader.next() else { break }
        if cells.allSatisfy(\.isEmpty) || skipsFirstLine && reader.line == 1 { continue }
        let texts = cells.map { String(decoding: $0, as: UTF8.self) }
        rows.append(Row(line: reader.line, cells: texts, isComment: isComment(reader.text)))
      } catch {
        // The reader of the table reports it, if this is the delimiter and the line is no title.
        faults += 1
      }
    }
    return rows
  }

  /// Whether a line begins with `#`, is the fence of a Markdown code block, or counts the rows of a query.
  static func isComment(_ line: UnsafeRawBufferPointer) -> Bool {
    line.first == UInt8(ascii: "#") || line.starts(with: "```".utf8) || PrintedTable.countsRows(line)
  }

  private static func names(_ header: Row) -> [String] {
    var names = header.cells
    guard header.isComment else { return names }
    names[0] = String(names[0].drop { $0 == "#" || $0 == " " })
    return names
  }

  /// Whether the last row is labelled as a total and has the sum of a column.
  private var endsInTotals: Bool {
    guard rows.count > 2, let last = rows.last, last.contains(where: Self.isTotalsLabel) else { return false }
    func number(_ row: [String], _ column: Int) -> Double? {
      guard column < row.count, case .plain(let text) = marks.read(row[column], column: column) else { return nil }
      return Double(text)
    }
    return last.indices.contains { column in
      guard let total = number(last, column), total != 0 else { return false }
      return abs(rows.dropLast().reduce(0) { $0 + (number($1, column) ?? 0) } - total) <= 1e-3 * abs(total)
    }
  }

  package static func isTotalsLabel(_ cell: String) -> Bool {
    ["total", "totals", "grandtotal", "sum", "summe", "gesamt"].contains(key(cell))
  }
}
