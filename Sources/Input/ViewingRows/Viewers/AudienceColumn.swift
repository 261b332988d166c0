import TextFormats

/// A column of numbers in a table of viewers, and how likely it is to hold the concurrent ones.
package struct AudienceColumn: Sendable {
  /// What a name says; an earlier case is preferred.
  package enum Rank: Int, Comparable {
    case concurrent, active, viewers, sessions, plays, unknown

    package static func < (left: Rank, right: Rank) -> Bool { left.rawValue < right.rawValue }
  }

  package let index: Int
  package let name: String
  package let words: [String]
  package let rank: Rank
  /// The words of the name that do not describe the measure: `york` of `New York viewers`.
  package let subject: [String]
  package var isNamedAsOtherUnit = false
  package var isBitRate = false
  package var isTraffic = false
  /// The factor that its heading states.
  private let scale: Double
  /// One for each row; NaN for an empty cell.
  package private(set) var values: [Double] = []
  /// The first cell that is wrong, and the first that is ambiguous; they matter only if the column is used.
  private(set) var error: InputError?
  private(set) var doubt: InputDiagnostic?
  /// The rows with a number like `48.000`, unless another row shows that the point is a decimal mark.
  private var pointed: [Int]? = []

  package static let factors = [
    "k": 1e3, "tsd": 1e3, "thousand": 1e3, "000": 1e3, "1000": 1e3, "m": 1e6, "mil": 1e6, "mio": 1e6, "million": 1e6,
  ]

  package static let nouns = ["viewers", "viewer", "viewercount", "zuschauer", "users", "ccv", "ccu"]
  private static let statistics = [
    ["average", "avg", "mean"], ["total", "min", "minimum"], ["peak", "max", "maximum"],
  ]
  package static let measureWords = Set(
    nouns + statistics.joined() + ["unique", "new", "cumulative", "started", "active", "current", "online"]
      + ["watching", "audience", "sessions", "value", "plays", "views", "count"])

  package init(index: Int, name: String, words: [String], rank: Rank, subject: [String], scale: Double) {
    self.index = index
    self.name = name
    self.words = words
    self.rank = rank
    self.subject = subject
    self.scale = scale
  }

  package var largest: Double { values.reduce(0, Double.maximum) }

  /// Whether its name is that of an audience, and nothing else.
  package var isPlainAudience: Bool { subject.isEmpty && rank <= .viewers }

  /// Whether its name says that it counts viewers, unlike `Bird Watching` and `Viewers Choice`.
  package var isNamedAsAudience: Bool {
    isPlainAudience || rank == .concurrent || words.last.map(Self.nouns.contains) == true
      || rank <= .viewers && name.contains { !$0.isLetter && $0 != " " }
  }

  /// Orders the measures of one subject: by rank, and then a mean before a peak.
  package var preference: [Int] {
    let has = Self.statistics.map { words.contains(where: $0.contains) ? 1 : 0 }
    return [rank.rawValue, -has[0], has[1], has[2]]
  }

  package var hasFractions: Bool { values.count { $0 > $0.rounded(.down) } * 2 > values.count }

  /// Whether it has fractions among whole numbers, or only wavers while others rise and fall.
  package func differsInKind(from all: [AudienceColumn]) -> Bool {
    let others = all.filter { $0.index != index }
    if hasFractions { return others.count { !$0.hasFractions && $0.swing > 0 } * 2 > others.count }
    return 0.001..<0.35 ~= swing && others.contains { $0.swing > 0.6 }
  }

  /// Whether nine in ten rows have the same number above 0, as the length of an interval has, or a limit.
  package var isConstant: Bool {
    guard let usual = values.dropFirst(values.count / 2).first else { return false }
    return usual > 0 && values.count { $0 == usual } * 10 >= values.count * 9
  }

  /// The range of its values, as a share of the largest.
  private var swing: Double { 1 - values.reduce(.infinity, Double.minimum) / largest }

  /// Splits `48 K` into its number and the factor of its suffix.
  package static func split(_ text: String) -> (number: String, factor: Double) {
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
    if let plain = PlainNumber.read(cell, allowsPoint: cells.hasPlainNumbers), plain * scale <= 1e9 {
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
    guard let value = Double(plain), 0...1e9 ~= value * (factor > 1 ? factor : scale) else {
      throw cells.error(index, isNo: "a number of viewers from 0 to 1e9")
    }
    return factor > 1 ? value * factor / scale : value
  }

  mutating func finish() {
    resolvePoints()
    guard scale > 1 else { return }
    (values, doubt) = (values.map { ($0 * scale).rounded() }, nil)
  }

  /// Reads `900, 2.500, 48.000` as whole numbers: as fractions, all of those with a point would be below the others.
  private mutating func resolvePoints() {
    let largest = largest
    if pointed == nil { doubt = nil }
    guard let pointed, doubt != nil, 100..<1_000 ~= largest, pointed.allSatisfy({ values[$0] < largest }) else {
      return
    }
    for row in pointed { values[row] = (values[row] * 1_000).rounded() }
    doubt = nil
  }

  /// Whether it and another have their numbers mostly in different rows, as a series and its replacement do.
  func alternates(with other: AudienceColumn) -> Bool {
    let shared = zip(values, other.values).count { !$0.isNaN && !$1.isNaN }
    return shared * 4 < min(values.count { !$0.isNaN }, other.values.count { !$0.isNaN })
  }

  /// Whether it only ever grows in some rows, apart from rare resets.
  func accumulates(in rows: [Int]) -> Bool {
    let known = rows.map { values[$0] }.filter { !$0.isNaN }
    let steps = zip(known, known.dropFirst())
    let (rises, falls) = (steps.count { $1 > $0 }, steps.count { $1 < $0 })
    return rises >= max(3, known.count / 10) && falls * 20 <= rises && steps.allSatisfy { $1 >= $0 || $1 < $0 / 10 }
  }
}
