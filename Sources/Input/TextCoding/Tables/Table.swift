// Tables in memory: what models and studies hand out, and what every file, page and terminal is written from.

/// A table whose fields keep their types.
///
/// Rows lie one behind the other in a buffer of bytes (``TableFields``), so a million of them cost no million arrays.
///
/// ```swift
/// var table = Table(["policy", "miss_ratio"], text: ["policy"])
/// table.append(["lru", .number(0.31)])
/// table.append("sieve"); table.append(0.27); table.endRow()
/// ```
@usableFromInline package struct Table: Sendable, Equatable {
  /// What a column holds; it decides the alignment.
  package enum Kind: Sendable {
    /// Text, aligned to the left.
    case text
    /// Numbers, aligned to the right.
    case number
  }

  /// A column: its name carries the unit (`startup_p95_ms`).
  package struct Column: Sendable, Equatable {
    /// The name in the header row.
    package var name: String
    /// What it holds.
    package var kind: Kind
    /// Texts that are simrun's own words, such as protocol replies; CSV gets them without a guard against formulas.
    package var ownTexts: Set<String> = []

    /// A column.
    package init(_ name: String, _ kind: Kind = .number) {
      self.name = name
      self.kind = kind
    }
  }

  /// One field.
  package enum Cell: Sendable, Equatable, ExpressibleByStringLiteral, ExpressibleByIntegerLiteral,
    ExpressibleByFloatLiteral
  {
    /// Nothing known: an empty field, `null` in JSON.
    case empty
    /// Text.
    case text(String)
    /// A whole number.
    case integer(Int64)
    /// A number.
    case number(Double)

    /// Text.
    package init(stringLiteral value: String) { self = .text(value) }
    /// A whole number.
    package init(integerLiteral value: Int64) { self = .integer(value) }
    /// A number.
    package init(floatLiteral value: Double) { self = .number(value) }

    /// The field as files have it, without quotes.
    package var plainText: String {
      switch self {
      case .empty: ""
      case .text(let text): text
      case .integer(let integer): "\(integer)"
      case .number(let number): NumberText.shortest(number)
      }
    }
  }

  /// The columns.
  package let columns: [Column]
  /// Number of rows.
  package private(set) var count = 0
  /// The fields of all rows.
  package private(set) var fields = TableFields()
  /// Fields of the row that was begun.
  private var begun = 0

  /// A table without rows.
  package init(_ columns: [Column]) { self.columns = columns }

  /// A table of numeric columns except for the text columns named.
  package init(_ names: [String], text: [String] = []) {
    self.init(names.map { Column($0, text.contains($0) ? .text : .number) })
  }

  /// A table of texts; a column of which every field is empty or a number is one of numbers, except for the columns that
  /// hold names or digits, whatever these look like.
  package init(_ names: [String], texts rows: some Collection<[String]>, named text: [String] = []) {
    self.init(
      names.enumerated().map { index, name in
        let isNumber = !text.contains(name) && rows.allSatisfy { $0[index].isEmpty || Double($0[index]) != nil }
        return Column(name, isNumber ? .number : .text)
      })
    for row in rows { append(row.map { $0.isEmpty ? .empty : .text($0) }) }
  }

  /// Whether there is no row.
  package var isEmpty: Bool { count == 0 }

  /// Adds a row.
  /// - Precondition: It has one cell a column.
  package mutating func append(_ row: [Cell]) {
    for cell in row {
      switch cell {
      case .empty: appendEmpty()
      case .text(let text): append(text)
      case .integer(let integer): append(integer)
      case .number(let number): append(number)
      }
    }
    endRow()
  }

  // MARK: Field by field

  /// Adds a text field to the row that was begun.
  @usableFromInline package mutating func append(_ text: String) {
    begun += 1
    fields.append(text)
  }

  /// Adds a number; files get the shortest text that reads back the same.
  package mutating func append(_ number: Double) {
    begun += 1
    fields.append(number)
  }

  /// Adds a whole number.
  @usableFromInline package mutating func append(_ integer: Int64) {
    begun += 1
    fields.append(integer)
  }

  /// Adds a whole number of any kind; one beyond 64 bits is kept as its digits.
  @inlinable
  package mutating func append(_ integer: some BinaryInteger) {
    if let integer = Int64(exactly: integer) { append(integer) } else { append("\(integer)") }
  }

  /// Adds a number, or an empty field where nothing is known or the number is not finite.
  package mutating func append(known number: Double?) {
    if let number, number.isFinite { append(number) } else { appendEmpty() }
  }

  /// Adds an empty field.
  package mutating func appendEmpty() {
    begun += 1
    fields.appendEmpty()
  }

  /// Ends the row.
  /// - Precondition: It has one field a column.
  package mutating func endRow() {
    precondition(begun == columns.count, "a row of \(begun) cells in a table of \(columns.count) columns")
    begun = 0
    count += 1
  }

  /// Removes all rows; their memory is kept for the next ones.
  package mutating func removeRows() {
    fields.removeAll()
    count = 0
    begun = 0
  }

  /// The rows as cells, made one at a time.
  package var rows: UnfoldSequence<[Cell], Int> {
    var reader = fields.makeReader()
    let (count, width) = (count, columns.count)
    return sequence(state: 0) { row in
      guard row < count else { return nil }
      row += 1
      return (0..<width).map { _ in reader.next() }
    }
  }
}
