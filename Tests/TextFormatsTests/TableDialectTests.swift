import Testing
import TextFormats

@Suite("Random tables in every dialect") struct TableDialectTests {
  private struct Dialect {
    var delimiter: String
    var lineEnding: String
    var hasDecimalComma: Bool
    var hasByteOrderMark: Bool
  }

  private static let pieces = [
    "a", "München", "€", " ", ",", ";", "|", "\t", "\"", "\n", "\r\n", "#", "007", "x y", "-", "1.5.2",
  ]

  @Test("what is written is read back", arguments: [",", ";", "\t", "|"], ["\n", "\r\n", "\r"])
  func roundTrip(delimiter: String, lineEnding: String) throws {
    var random = SeededChoices(state: UInt64((delimiter + lineEnding).utf8.reduce(0) { $0 * 256 + Int($1) }))
    for round in 0..<100 {
      let dialect = Dialect(
        delimiter: delimiter, lineEnding: lineEnding, hasDecimalComma: round % 2 == 0,
        hasByteOrderMark: round / 2 % 2 == 0)
      let rows = (0...random.below(12)).map { _ in
        (
          text: (0..<random.below(4)).map { _ in random.pick(Self.pieces) }.joined(),
          hundredths: random.below(3) == 0 ? nil : random.below(400_000_000) - 200_000_000, count: random.below(99_999)
        )
      }
      let (text, bytes) = write(rows, dialect, &random)
      let table = try TableReader(TextInput(bytes: bytes, source: "t"), columns: ["name", "count", "length_s"])
      let columns = try table.header.find(["name", "count", "length_s"]).required
      for expected in rows {
        let row = try #require(try table.next(), "\(text.debugDescription)")
        #expect(Array(row[columns[0]].utf8) == Array(expected.text.utf8), "\(text.debugDescription)")
        #expect(try row.integer(columns[1]) == Int64(expected.count), "\(text.debugDescription)")
        let length = row[columns[2]].isEmpty ? nil : try row.double(columns[2])
        #expect(length == expected.hundredths.map { Double($0) / 100 }, "\(text.debugDescription)")
      }
      #expect(try table.next() == nil)
    }
  }

  private func write(
    _ rows: [(text: String, hundredths: Int?, count: Int)], _ dialect: Dialect, _ random: inout SeededChoices
  ) -> (text: String, bytes: [UInt8]) {
    let (quotesAll, dropsEmptyEnds, padding) = (random.below(3) == 0, random.below(2) == 0, random.pick(["", " "]))
    let group = random.pick(["", "\u{A0}", dialect.hasDecimalComma ? "." : ","])
    func line(_ cells: [String]) -> String {
      (dropsEmptyEnds && cells.last == "" ? cells.dropLast() : cells).map { cell in
        let isSpecial = cell.utf8.contains { "\(dialect.delimiter)\"\r\n\t #".utf8.contains($0) }
        let doubled = cell.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined()
        return quotesAll || isSpecial ? "\"\(doubled)\"" : cell
      }.joined(separator: dialect.delimiter + padding)
    }
    func number(_ hundredths: Int) -> String {
      var digits = Array("\(abs(hundredths) / 100)").map(String.init)
      for index in stride(from: digits.count - 3, to: 0, by: -3) { digits.insert(group, at: index) }
      let fraction = "0\(abs(hundredths) % 100)".suffix(2)
      return (hundredths < 0 ? "-" : "") + digits.joined() + (dialect.hasDecimalComma ? "," : ".") + fraction
    }
    var lines = random.pick([[], ["# written by a test; a, b | c"], [line(["Titles of 2026", "", ""]), ""]])
    lines.append(line(random.pick([["name", "count", "length_s"], ["NAME", "Count", "Length (s)"]])))
    for row in rows {
      if random.below(5) == 0 { lines.append(random.pick(["", "  ", line(["", "", ""])])) }
      lines.append(line([row.text, "\(row.count)", row.hundredths.map(number) ?? ""]))
    }
    let text = lines.joined(separator: dialect.lineEnding) + random.pick(["", dialect.lineEnding])
    return (text, (dialect.hasByteOrderMark ? [0xEF, 0xBB, 0xBF] : []) + text.utf8)
  }
}
