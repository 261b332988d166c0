import Testing

@testable import TextCoding
@testable import TextFormats

@Suite("The output of database clients") struct PrintedTableTests {
  private func read(_ text: String) throws -> [String] {
    let table = try TableReader(TextInput(bytes: Array(text.utf8), source: "t"), columns: ["name", "length_s"])
    let columns = try table.header.find(["name", "length_s"], others: .refuse).required
    var rows: [String] = []
    while let row = try table.next() { rows.append("\(row.line):\(row[columns[0]])=\(row[columns[1]])") }
    return rows
  }

  private static let rule = "+-----------+----------+"
  private static let outputs = [
    "\n   name    | length_s \n-----------+----------\n Köln, Süd |       12\n \"B\" side  |         \n(2 rows)\n\nTime: 1.2 ms\n",
    "\n   name    │ length_s \n───────────┼──────────\n Köln, Süd │       12\n \"B\" side  │         \n(2 Zeilen)\n",
    "\(rule)\n| name      | length_s |\n\(rule)\n| Köln, Süd |       12 |\n| \"B\" side  |          |\n\(rule)\n"
      + "2 rows in set (0.01 sec)\n",
    "Changed database context to 'tv'.\nname       length_s\n---------- --------\nKöln, Süd        12\n\"B\" side           \n\n"
      + "(2 rows affected)\n",
    "\nname;length_s\n----;--------\nKöln, Süd;12\n\"\"\"B\"\" side\";\n\n(2 rows affected)\n",
    "\n\nname|length_s\nKöln, Süd|12\n\"\"\"B\"\" side\"|\n(2 rows)\n",
    "\n| name | length_s |\n|:--|--:|\n| Köln, Süd | 12 |\n| \"B\" side | |",
  ]

  @Test("psql, mysql, sqlcmd and Markdown give the same rows and lines", arguments: outputs, ["\n", "\r\n"])
  func clients(text: String, ending: String) throws {
    #expect(try read(text.replacing("\n", with: ending)) == ["4:Köln, Süd=12", "5:\"B\" side="])
  }

  @Test("a table that is larger than the buffer keeps all rows")
  func large() throws {
    let numbers = 100_000..<140_000
    let rows = numbers.map { "film \($0)   \($0)\r\n" }.joined()
    let found = try read("name        length_s\r\n----------- --------\r\n" + rows + "\r\n(40000 rows affected)")
    #expect(found.elementsEqual(numbers.map { "\($0 - 99_997):film \($0)=\($0)" }))
  }

  @Test("cells that are not aligned are words, or else refused")
  func unaligned() throws {
    let header = "name length_s\n---- --------\n"
    #expect(try read(header + "a 1\nlonger 2\n") == ["3:a=1", "4:longer=2"])
    #expect(failure { _ = try read(header + "a 1\nevening news 2\n") }.contains("t:4: the row is not aligned"))
    #expect(failure { _ = try read("-[ RECORD 1 ]--\nname | a\n") }.contains("expanded output"))
  }

  @Test("another encoding is refused")
  func encoding() {
    let input = TextInput(bytes: Array("name | n\n-----+--\nK".utf8) + [0xF6] + "ln | 1\n".utf8, source: "t")
    #expect(failure { _ = try TableReader(input, columns: ["name"]).next() }.contains("t:3: the text is not UTF-8"))
  }

  @Test("an underlined title is no header", arguments: ["---------", "-- ------", "--- -- --"])
  func title(underline: String) throws {
    #expect(try read("My report\n\(underline)\nname,length_s\na b,1\n") == ["4:a b=1"])
  }
}
