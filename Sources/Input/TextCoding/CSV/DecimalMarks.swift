// Numbers as spreadsheets write them: 1234.5, 1,234.5, 1.234,5 and 1 234,5.

/// The decimal mark of each column of a table, which decides what `1,234` and `1.234` mean.
package struct DecimalMarks: Sendable {
  /// What a cell holds.
  package enum Reading: Equatable {
    /// The cell with its leading number in the form `-1234.5`; a unit after it is kept.
    case plain(String)
    /// The mark may be a decimal mark or a thousands separator.
    case ambiguous
  }

  private static let point = UInt8(ascii: ".")
  private static let comma = UInt8(ascii: ",")

  /// By column; `nil` where its own numbers do not show it.
  private var columns: [UInt8?] = []
  /// The marks that the numbers of all columns show.
  private var seen: Set<UInt8> = []
  private var delimiter = comma
  /// Whether every number that Swift parses means what it means in Swift.
  package private(set) var isPlain = true

  /// Marks of a table that shows none.
  package init() {}

  /// Learns from the rows of a table.
  package init(rows: some Sequence<[String]>, delimiter: UInt8) {
    self.delimiter = delimiter
    var found: [(point: Bool, comma: Bool)] = []
    for row in rows {
      while found.count < row.count { found.append((false, false)) }
      for (column, cell) in row.enumerated() where cell.utf8.contains(where: { $0 == Self.point || $0 == Self.comma }) {
        // One point and no comma can only show a decimal point again.
        if found[column].point, cell.utf8.count(where: { $0 == Self.point }) == 1, !cell.utf8.contains(Self.comma) {
          continue
        }
        guard let number = WrittenNumber(cell), number.isQuantity, let mark = number.certainMark else { continue }
        if mark == Self.point { found[column].point = true } else { found[column].comma = true }
        seen.insert(mark)
      }
    }
    columns = found.map { $0.point == $0.comma ? nil : $0.point ? Self.point : Self.comma }
    isPlain = !seen.contains(Self.comma) && (delimiter != UInt8(ascii: ";") || !seen.isEmpty)
  }

  /// Reads a cell; one that does not begin with a number comes back as it is.
  ///
  /// - Parameter isWhole: whether the column holds whole numbers, so that an unexplained mark groups thousands.
  package func read(_ cell: String, column: Int, isWhole: Bool = false) -> Reading {
    guard let number = WrittenNumber(cell) else { return .plain(cell) }
    guard let open = number.openMark else { return .plain(number.text(decimalMark: number.certainMark)) }
    if let mark = decimalMark(column, for: open) { return .plain(number.text(decimalMark: mark)) }
    return isWhole ? .plain(number.text(decimalMark: nil)) : .ambiguous
  }

  private func decimalMark(_ column: Int, for open: UInt8) -> UInt8? {
    if column < columns.count, let mark = columns[column] { return mark }
    if seen == [Self.comma] { return delimiter == Self.comma && open == Self.point ? nil : Self.comma }
    if seen == [Self.point] { return Self.point }
    // Semicolons are the delimiter of locales with a decimal comma, but also of other programs.
    let isUsual = delimiter == Self.comma || seen.isEmpty && delimiter != UInt8(ascii: ";")
    return open == Self.point && isUsual ? Self.point : nil
  }

  /// Whether a cell is a number in any of the spellings.
  package static func isNumber(_ cell: String) -> Bool {
    UInt64(cell) != nil || WrittenNumber(cell).flatMap { Double($0.text(decimalMark: $0.certainMark)) } != nil
  }

  /// The error for a cell that is `ambiguous`.
  package static func ambiguity(_ cell: String, at place: InputPlace) -> InputError {
    InputError(
      place, "'\(cell.shortened(to: 40))' is ambiguous: the mark may be a decimal mark or a thousands separator",
      suggestion: "write it without thousands separators, or with a fourth decimal")
  }
}

/// The number at the beginning of a cell.
private struct WrittenNumber {
  private var sign = ""
  /// Digits, points and commas.
  private var body: [UInt8] = []
  /// An exponent or a unit.
  private var suffix: Substring
  /// The decimal mark, where the spelling allows only one.
  private(set) var certainMark: UInt8?
  /// The only mark, where it stands before exactly three digits.
  private(set) var openMark: UInt8?

  /// Whether nothing follows the number but an exponent or a unit.
  var isQuantity: Bool {
    guard suffix.utf8.count <= 8, let first = suffix.utf8.first else { return suffix.isEmpty }
    return first.isLetter || first == 0x25
      || first == 0x20 && StatedUnit.kinds.contains { StatedUnit(String(suffix), of: $0) != nil }
  }

  init?(_ cell: String) {
    var rest = cell.unicodeScalars[...]
    if let first = rest.first, first == "-" || first == "+" || first == "\u{2212}" {
      sign = first == "+" ? "" : "-"
      rest.removeFirst()
    }
    var hasSpacedGroups = false
    while let scalar = rest.first {
      let isDigit = "0"..."9" ~= scalar
      let digits = isDigit ? 0 : rest.dropFirst().prefix(4).prefix { "0"..."9" ~= $0 }.count
      if isDigit || (scalar == "." || scalar == ",") && digits > 0 {
        body.append(UInt8(ascii: scalar))
      } else if " '\u{A0}\u{2009}\u{202F}\u{2019}".unicodeScalars.contains(scalar), digits == 3, !body.isEmpty,
        body.allSatisfy(\.isDigit), hasSpacedGroups || body.count <= 3
      {
        hasSpacedGroups = true
      } else {
        break
      }
      rest.removeFirst()
      if body.count > 400 { return nil }
    }
    suffix = Substring(rest)
    if body.isEmpty { return nil }
    let marks = body.filter { !$0.isDigit }
    guard let last = marks.last else { return }
    let groups = body.split(omittingEmptySubsequences: false) { !$0.isDigit }
    func isGrouped(_ groups: ArraySlice<ArraySlice<UInt8>>) -> Bool {
      (1...3).contains(groups[0].count) && groups[0].first != 0x30 && groups.dropFirst().allSatisfy { $0.count == 3 }
    }
    if marks.count == 1 {
      let hasExponent = suffix.utf8.first.map { $0 | 0x20 == 0x65 } == true && Int(suffix.dropFirst()) != nil
      if isGrouped(groups[...]) && !hasSpacedGroups && !hasExponent { openMark = last } else { certainMark = last }
    } else if marks.allSatisfy({ $0 == last }) {
      guard isGrouped(groups[...]) else { return nil }
      // Four groups with points may be an IP address, which says nothing about the numbers of the table.
      if last == 0x2C { certainMark = 0x2E } else if groups.count == 3 { certainMark = 0x2C }
    } else {
      guard !marks.dropLast().contains(last), isGrouped(groups.dropLast()) else { return nil }
      certainMark = last
    }
  }

  func text(decimalMark: UInt8?) -> String {
    let digits = body.compactMap { $0.isDigit ? $0 : $0 == decimalMark ? UInt8(ascii: ".") : nil }
    return sign + (digits.first == UInt8(ascii: ".") ? "0" : "") + String(decoding: digits, as: UTF8.self) + suffix
  }
}
