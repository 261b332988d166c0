import Testing
import TextFormats

@Suite("The deprecated CSV reader") struct CSVReaderTests {
  @available(*, deprecated)
  private func rows(_ text: String) throws -> [[String]] {
    var reader = CSVReader(bytes: Array(text.utf8), source: "t.csv")
    var rows: [[String]] = []
    while let row = try reader.next() { rows.append(row.texts) }
    return rows
  }

  @available(*, deprecated)
  private func failure(_ text: String) -> String {
    do {
      _ = try rows(text)
      return ""
    } catch {
      return "\(error)"
    }
  }

  @available(*, deprecated)
  @Test("quotes, line breaks in fields, CRLF, empty fields and lines are read as RFC 4180 has them")
  func reading() throws {
    #expect(try rows("a,b\r\n1,\"x,\"\"y\"\"\nz\"\n\n,\n\"\"") == [["a", "b"], ["1", "x,\"y\"\nz"], ["", ""], [""]])
    #expect(try rows("") == [])
    #expect(try rows("\u{FEFF}a, b\r,5\"") == [["a", " b"], ["", "5\""]])
    #expect(try rows("a\r") == [["a"]])
  }

  @available(*, deprecated)
  @Test("malformed rows are refused with line and field")
  func malformed() {
    #expect(failure("a\n1,\"x") == "t.csv:2 (column 2): the quoted field opened on line 2 is not closed")
    #expect(failure("\"a\"b").hasPrefix("t.csv:1 (column 1): text after the closing quote of a field"))
  }

  @available(*, deprecated)
  @Test("columns are found by name, numbers are checked")
  func columns() throws {
    var reader = CSVReader(bytes: Array("time,id\n1.5,x\n7\n".utf8), source: "t.csv")
    let columns = try reader.header(["id", "time"])
    #expect(columns == [1, 0])
    let row = try #require(try reader.next())
    #expect(try row.double(0) == 1.5)
    #expect(throws: InputError(row.place(1), "'x' is not a whole number")) { try row.integer(1) }
    let short = try #require(try reader.next())
    #expect(throws: InputError(short.place(1), "the row has only 1 field")) { try short.integer(1) }
    var other = CSVReader(bytes: Array("tiem,id\n".utf8), source: "t.csv")
    #expect(
      throws: InputError(
        InputPlace(source: "t.csv", line: 1), "the column 'time' is missing", suggestion: "is it 'tiem'?")
    ) { try other.header(["time"]) }
  }
}
