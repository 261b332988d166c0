/// A table as psql, mysql or sqlcmd prints it, with a line of dashes under its header.
///
/// `TextInput` rewrites it line by line: cells get tabs between them, and rules and footers become empty lines.
struct PrintedTable {
  private static let searchedLines = 20

  private let headerLine: Int
  /// The character under the gaps between the columns.
  private let separator: Unicode.Scalar
  private let hasBorder: Bool
  /// The positions of each column; the last one has no end.
  private let columns: [Range<Int>]
  private var lineNumber = 0

  /// `nil` unless one of the first lines of a text has dashes under each name of the line before.
  init?(start text: [UInt8]) {
    let input = TextInput(decoded: text)
    let lines = (0..<Self.searchedLines).compactMap { _ in input.bufferedLine().map(Array.init) }
    guard let rule = lines.indices.dropFirst().first(where: { Self.isRule(lines[$0]) && !lines[$0 - 1].isEmpty }),
      case let drawn = Self.characters(lines[rule]),
      case let dashes = drawn.split(whereSeparator: { !"-:".unicodeScalars.contains($0) }),
      dashes.count > 1
    else { return nil }
    let starts = dashes.map(\.startIndex)
    (headerLine, hasBorder) = (rule, "+|".unicodeScalars.contains(drawn[0]))
    separator = drawn.contains("+") || drawn.contains("|") ? "|" : drawn[starts[1] - 1]
    columns = zip([0] + starts.dropFirst(), starts.dropFirst() + [.max]).map { $0..<$1 }
    // The dashes may also underline a title above delimited text.
    let isTitle = lines.dropFirst(rule + 1).first.map {
      cells(of: $0) == nil && $0.contains(where: ",;\t|".utf8.contains)
    }
    guard cells(of: lines[rule - 1])?.count == columns.count, isTitle != true else { return nil }
  }

  /// Whether a line counts the rows of a result, as `(192 rows)` does in any language.
  static func countsRows(_ line: some Collection<UInt8>) -> Bool {
    line.first == UInt8(ascii: "(") && String(decoding: line, as: UTF8.self).contains(#/^\(\d+ [^\d,;|\t]+\)[\s,;]*$/#)
  }

  private static func isFooter(_ line: [UInt8]) -> Bool {
    let starts = ["Time: ", "Completion time: ", "Empty set (", " row in set (", " rows in set ("]
    let text = line.drop(while: \.isDigit)
    return countsRows(line)
      || starts.contains { text.starts(with: $0.utf8) && text.dropFirst($0.count).first?.isDigit == true }
  }

  private static func isRule(_ line: [UInt8]) -> Bool {
    guard !line.contains(where: { $0.isDigit || $0.isLetter }), case let drawn = characters(line) else { return false }
    return drawn.contains(["-", "-"]) && drawn.allSatisfy("-+|: ,;\t".unicodeScalars.contains)
  }

  /// The characters of a line, with ASCII for those that draw boxes.
  private static func characters(_ line: [UInt8]) -> [Unicode.Scalar] {
    String(decoding: line, as: UTF8.self).unicodeScalars.map {
      0x2500...0x256C ~= $0.value ? ("─━═".unicodeScalars.contains($0) ? "-" : "|") : $0
    }
  }

  /// `nil` for a line whose cells blanks separate, if they cannot be told apart.
  private func cells(of line: [UInt8]) -> [ArraySlice<Unicode.Scalar>]? {
    let text = Self.characters(line)
    guard separator == " " else {
      let cells = text.split(separator: separator, omittingEmptySubsequences: false)
      return hasBorder && cells.count > 2 ? Array(cells.dropFirst().dropLast()) : cells
    }
    let words = text.split(separator: " ")
    let isAligned = columns.dropFirst().allSatisfy { $0.lowerBound > text.count || text[$0.lowerBound - 1] == " " }
    if words.count == columns.count, !isAligned || columns[columns.count - 1].lowerBound > text.count { return words }
    return isAligned ? columns.map { text[$0.clamped(to: text.indices)] } : nil
  }

  /// Rewrites the next whole lines.
  mutating func rewritten(_ text: [UInt8], source: String) throws(InputError) -> [UInt8] {
    let input = TextInput(decoded: text)
    var result: [UInt8] = []
    while let line = input.bufferedLine().map(Array.init) {
      lineNumber += 1
      defer { result += input.lineEnding }
      if lineNumber > headerLine && Self.isFooter(line) || Self.isRule(line) { continue }
      // Other delimiters need no rewriting, and `TextInput` refuses other encodings.
      guard lineNumber >= headerLine, separator == "|" || separator == " ",
        String(validating: line, as: UTF8.self) != nil
      else {
        result += line
        continue
      }
      guard let cells = cells(of: line) else {
        throw InputError(
          InputPlace(source: source, line: lineNumber),
          "the row is not aligned with the line of dashes under the header",
          suggestion: "export the table as CSV, such as with sqlcmd -s , -W")
      }
      for (column, cell) in cells.enumerated() {
        let trimmed = cell.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed()
        if column > 0 { result.append(0x09) }
        CSVText.append(Array(String(String.UnicodeScalarView(trimmed)).utf8)[...], guardsFormulas: false, to: &result)
      }
    }
    return result
  }
}
