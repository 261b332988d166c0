import Testing
@testable import TextCoding
@testable import TextFormats

@Suite("The table reader") struct TableReaderTests {
  private func reader(_ text: String) throws -> TableReader {
    try TableReader(TextInput(bytes: Array(text.utf8), source: "t"), columns: ["name", "length_s"])
  }

  /// The rows as `name=length`.
  private func read(_ text: String) throws -> [String] {
    let table = try reader(text)
    let columns = try table.header.find(["name", "length_s"]).required
    var rows: [String] = []
    while let row = try table.next() {
      rows.append("\(row[columns[0]])=\(row[columns[1]].isEmpty ? "" : "\(try row.double(columns[1]))")")
    }
    return rows
  }

  @Test(
    "dialects give the same rows",
    arguments: [
      "name,length_s\na,1234.5\nb,2", "Name;Length (s)\r\na;1234,5\r\nb;2\r\n;\r\n", "length_s\tNAME\n1,234.5\ta\n2\tb",
      "name | length_s\na | 1 234,5\n   \nb | 2", "sep=;\nname;length_s\na;1.234,5\nb;2",
      "Titles, by name\nExported,2026-01-31\n,\nname,length_s\na,\"1234,5\"\nb,2", "# name, length_s\na, 1234.5\nb, 2",
      "# name,length_s\nname,length_s\na,1234.5\n# a note\nb,2", "note,name,length_s\nx,a,1234.5\n,b,2",
      "name,length_s\na,1234.5,\nb,2,", "name,length_s\na,1234.5\n\u{FEFF}name,length_s\nb,2\n\u{1A}",
      "```csv\n\"name\",\"length_s\"\n\"a\", \"1.2345e3\"\nb,2\n```", "name,length_s\na,1234.5\nb,2\nTotal,1236.5",
    ])
  func dialects(text: String) throws {
    #expect(try read(text) == ["a=1234.5", "b=2.0"])
  }

  @Test("missing trailing cells are empty, and a name may look like a comment or a total")
  func shortRows() throws {
    #expect(try read("name,length_s\na\n#1,2\ntotal,7") == ["a=", "#1=2.0", "total=7.0"])
  }

  @Test("other numbers of the table decide what a mark before three digits means")
  func marks() throws {
    #expect(try read("name;length_s\na;1,234\nb;0,5") == ["a=1.234", "b=0.5"])
    #expect(try read("name;length_s;x\na;1.234;0,5") == ["a=1234.0"])
    #expect(try read("name,length_s\na,\"1,234\"\nb,0.5") == ["a=1234.0", "b=0.5"])
    #expect(try read("name,length_s\na,1.234") == ["a=1.234"])
    #expect(try reader("name;length_s\na;1.234").next()?.integer(1) == 1234)
  }

  @Test(
    "what cannot be read safely is an error with its line",
    arguments: [
      ("name,length_s\na,1\nb,2520,5", "t:3 (column 3): the row has 3 fields, the header 2"),
      ("name,length_s,x\na,1,\nb,2520,5,", "t:3 (column 4): the row has 4 fields, the header 3"),
      ("name;length_s\na;1,234", "t:2 (column 2): '1,234' is ambiguous"),
      ("name;length_s\na;1.234", "t:2 (column 2): '1.234' is ambiguous"),
      ("name;length_s\na;1,2,3", "t:2 (column 2): '1,2,3' is not a number"),
      ("name,length_s\n\"a,1\nb,2", "t:2 (column 1): the quoted field opened on line 2 is not closed"),
      ("name,length_s,Name\n", "t:1 (column 3): the column 'Name' appears twice"),
      ("Title\nname,lenght_s\n", "t:2: the column 'length_s' is missing (is it 'lenght_s'?)"),
      (" \n", "t:1: expected a header row, but the text is empty"),
    ])
  func errors(text: String, expected: String) {
    let message = failure { _ = try read(text) }
    #expect(message.hasPrefix(expected), "\(message)")
  }

  @Test("an unknown column is mentioned")
  func unknownColumn() throws {
    let raised = try warnings { _ = try read("name,length_s,owner,\na,1,x,") }
    #expect(raised == ["t:1 (column 3): the column 'owner' is not used (known: name, length_s)"])
  }

  @Test(
    "a table may do without a header",
    arguments: [
      ("1,7,10\n2,8,20", ""), ("1 7\t 10\n2 8 20", ""), ("# t (ms), op [a, b], id\n1;7;10\n2;8;20", ""),
      ("My trace\nwhen,what,how much\n1,7,10\n2,8,20", "when"), ("# time, id, size\n1, 7, 10\n2, 8, 20", "time"),
    ])
  func bareData(text: String, firstName: String) throws {
    let hints = TableLayout.Hints(columns: ["time"], allowsBareData: true)
    let table = try TableReader(TextInput(bytes: Array(text.utf8), source: "t"), hints)
    #expect(table.header.names.first ?? "" == firstName)
    #expect(try [table.next()?.texts, table.next()?.texts] == [["1", "7", "10"], ["2", "8", "20"]])
  }

  @Test(
    "written texts are no formulas, and read back unchanged",
    arguments: [
      ("=1+1", "'=1+1"), ("@a", "'@a"), ("-1+1", "'-1+1"), ("+cmd", "'+cmd"), ("'=1", "''=1"), ("\t=1", "\"'\t=1\""),
      ("-1.5", "-1.5"), ("-1e-05", "-1e-05"), ("-inf", "-inf"), ("-", "-"), ("'a", "'a"), ("007", "007"),
    ])
  func formulas(text: String, written: String) throws {
    var bytes: [UInt8] = []
    CSVText.append(Array(text.utf8)[...], to: &bytes)
    #expect(String(decoding: bytes, as: UTF8.self) == written)
    #expect(try reader("name,length_s\n\(written),1").next()?[0] == text)
  }

  private func date(_ text: String, _ order: DateOrder? = nil) -> DateText.Reading {
    Array(text.utf8).withUnsafeBytes { DateText.read($0, order: order) }
  }

  @Test(
    "the usual spellings of a date give the same time",
    arguments: [
      "2026-11-13T19:05:01Z", "2026-11-13 20:05:01,0+01:00", "2026/11/13 19:05:01", "20261113T190501Z",
      "13/Nov/2026:20:05:01 +0100", "13.11.2026 19:05:01", "13/11/2026 19:05:01", "11/13/26 7:05:01 PM",
      "Fri, 13 Nov 2026 19:05:01 GMT", "November 13, 2026 @ 19:05:01.000", "13-Nov-26 20:05:01 CET",
      "2026-11-13 19:05:01 +0000 UTC", "2026-11-13 21:05:01+02",
    ])
  func dates(text: String) {
    #expect(date(text) == .time(1_794_596_701_000_000))
  }

  @Test(
    "dates follow the Gregorian calendar in every century",
    arguments: [
      ("1600-02-29", -135_081), ("1969-12-31", -1), ("1970-01-01", 0), ("2000-02-29", 11_016), ("2069-12-31", 36_524),
      ("2070-01-01", 36_525), ("9999-12-31", 2_932_896),
    ] as [(String, Int64)])
  func calendar(text: String, day: Int64) {
    #expect(date(text) == .time(day * 86_400_000_000))
    #expect(DateText.isoText(microseconds: (day + 1) * 86_400_000_000 - 1) == text + "T23:59:59.999Z")
  }

  @Test("a date is ambiguous until its order is known, and must exist")
  func dateOrder() {
    #expect(date("01/02/2026") == .ambiguous)
    #expect(
      date("01/02/2026", .dayFirst) == date("2026-02-01") && date("01/02/2026", .monthFirst) == date("2026-01-02"))
    #expect(
      ["2026-02-29", "2100-02-29", "2026-04-31", "2026-11-13 24:00", "2026-11-13 10:00 XYZ", "12.5"].allSatisfy {
        date($0) == .invalid
      })
    #expect(DateText.isoText(microseconds: 1_794_596_701_250_000) == "2026-11-13T19:05:01.250Z")
  }
}
