import TextFormats

/// A column of numbers in a table of viewers, and how likely it is to hold the concurrent ones.
struct AudienceColumn: Sendable {
  /// What a name says; an earlier case is preferred.
  enum Rank: Comparable {
    case concurrent, active, viewers, sessions, plays, unknown
  }

  let index: Int
  let name: String
  let words: [String]
  let rank: Rank
  /// One for each row; NaN for an empty cell.
  private(set) var values: [Double] = []
  /// The first cell that is wrong, and the first that is ambiguous; they matter only if the column is used.
  private(set) var error: InputError?
  private(set) var doubt: InputDiagnostic?
  /// The rows with a number like `48.000`, unless another row shows that the point is a decimal mark.
  private var pointed: [Int]? = []

  private static let factors = ["k": 1e3, "tsd": 1e3, "m": 1e6, "mil": 1e6, "mio": 1e6, "million": 1e6]

  /// `nil` for a column of texts, ids or times.
  init?(_ sample: ColumnSample) {
    let words = sample.words
    func has(_ names: String...) -> Bool { names.contains(where: words.contains) }
    let rank: Rank =
      if ["concurren", "simultan", "gleichzeitig"].contains(where: { sample.key.contains($0) }) || has("ccv", "ccu") {
        .concurrent
      } else if has("unique", "new", "cumulative", "started") {
        .plays
      } else if has("watching")
        || has("active", "current", "online") && (sample.isNamedAsCount || has("viewers", "users"))
      {
        .active
      } else if sample.key.contains("viewers") || sample.key.contains("viewercount") || has("audience", "zuschauer") {
        .viewers
      } else if has("sessions", "users", "value") {
        .sessions
      } else {
        has("plays", "views") ? .plays : .unknown
      }
    let first = sample.filled.prefix(50)
    guard first.count(where: { DecimalMarks.isNumber(Self.split($0).number) }) * 2 >= first.count,
      !has("id"), !["channel", "stream", ""].contains(sample.key) || sample.key.isEmpty && sample.index > 0,
      !sample.hasTimes || rank < .unknown
    else { return nil }
    (index, name, self.words, self.rank) = (sample.index, sample.name, words, rank)
  }

  /// Splits `48 K` into its number and the factor of its suffix.
  private static func split(_ text: String) -> (number: String, factor: Double) {
    let suffix = text.reversed().prefix { !$0.isNumber }
    guard let factor = factors[String(suffix.reversed().filter(\.isLetter)).lowercased()] else { return (text, 1) }
    return (String(text.dropLast(suffix.count)), factor)
  }

  mutating func append(_ cells: ExportCells) {
    do { values.append(error == nil ? try value(in: cells) : .nan) } catch {
      self.error = error
      values.append(.nan)
    }
  }

  private mutating func value(in cells: ExportCells) throws(InputError) -> Double {
    guard let cell = cells[index] else { return .nan }
    if let plain = PlainNumber.read(cell, allowsPoint: cells.hasPlainNumbers), plain <= 1e9 {
      guard pointed != nil, let point = cell.firstIndex(of: UInt8(ascii: ".")) else { return plain }
      if cell.count - point == 4, 1..<1_000 ~= plain { pointed?.append(values.count) } else { pointed = nil }
      if doubt == nil, cell.last == UInt8(ascii: "0") || pointed?.count == 5 {
        doubt = InputDiagnostic(
          place: cells.place(index), message: "the point in '\(cells.text(index) ?? "")' is read as a decimal mark",
          suggestion: "if it separates thousands, remove it")
      }
      return plain
    }
    let text = cells.text(index) ?? ""
    if CellWords.isPlaceholder(text) { return .nan }
    let (number, factor) = Self.split(text)
    guard case .plain(let plain) = cells.rows.marks.read(number, column: index, isWhole: factor == 1) else {
      throw DecimalMarks.ambiguity(text, at: cells.place(index))
    }
    guard let value = Double(plain), 0...1e9 ~= value * factor else {
      throw cells.error(index, isNo: "a number of viewers from 0 to 1e9")
    }
    return value * factor
  }

  /// Reads `900, 2.500, 48.000` as whole numbers: as fractions, all of those with a point would be below the others.
  mutating func resolvePoints() {
    let largest = values.reduce(0) { $1 > $0 ? $1 : $0 }
    if pointed == nil { doubt = nil }
    guard let pointed, doubt != nil, 100..<1_000 ~= largest, pointed.allSatisfy({ values[$0] < largest }) else {
      return
    }
    for row in pointed { values[row] = (values[row] * 1_000).rounded() }
    doubt = nil
  }

  /// Whether it only ever grows in some rows, apart from rare resets.
  func accumulates(in rows: [Int]) -> Bool {
    let known = rows.map { values[$0] }.filter { !$0.isNaN }
    let steps = zip(known, known.dropFirst())
    let (rises, falls) = (steps.count { $1 > $0 }, steps.count { $1 < $0 })
    return rises >= max(3, known.count / 10) && falls * 20 <= rises && steps.allSatisfy { $1 >= $0 || $1 < $0 / 10 }
  }
}
