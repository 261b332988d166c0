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

    /// Hints from a test of column names.
    package init(allowsBareData: Bool = false, delimiter: UInt8? = nil, isKnown: @escaping (String) -> Bool) {
      self.allowsBareData = allowsBareData
      self.delimiter = delimiter
      self.isKnown = isKnown
    }

    /// Hints from the names of the columns that the reader knows.
    package init(columns: [String], allowsBareData: Bool = false, delimiter: UInt8? = nil) {
      let keys = Set(columns.map(TableLayout.key))
      self.init(allowsBareData: allowsBareData, delimiter: delimiter, isKnown: keys.contains)
    }
  }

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
      !$0.isComment || $0.cells.count >= names.count
    }
    rows = data.map(\.cells)
    marks = DecimalMarks(rows: rows, delimiter: delimiter)
    hasTrailingDelimiter = rows.allSatisfy { $0.count > names.count && $0.last == "" }
    if isWholeInput && best.rows.count < Self.sampleRows && endsInTotals { totalsLine = data.last?.line }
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

  /// Whether a line begins with `#`, or is the fence of a Markdown code block.
  static func isComment(_ line: UnsafeRawBufferPointer) -> Bool {
    line.first == UInt8(ascii: "#") || line.starts(with: "```".utf8)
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
