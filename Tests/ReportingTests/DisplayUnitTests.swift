import Testing
import TextFormats

@testable import ReportData
@testable import Reporting
@testable import PageLayout

@Suite("Amounts and tables for people")
struct DisplayUnitTests {
  @Test(
    "an amount has three digits and the unit that suits it",
    arguments: [
      (12_000, "Gbit/s", "12 Tbit/s"), (5_946, "Gbit/s", "5.95 Tbit/s"), (999.7, "Gbit/s", "1 Tbit/s"),
      (0.25, "Gbit/s", "250 Mbit/s"), (0.020_833, "d", "30 min"), (0.001_076, "s", "1.08 ms"), (7_200, "s", "2 h"),
      (2_300, "TB", "2.3 PB"), (-0.0, "s", "0 s"), (804_690, "", "805,000"), (1_234, "", "1,234"),
      (1_234, "%", "1,230 %"), (-1_500, "bytes", "-1.5 kB"),
    ] as [(Double, String, String)])
  func amount(value: Double, unit: String, text: String) { #expect(DisplayNumber.amount(value, unit) == text) }

  @Test("a table that is too wide wraps its texts, then divides its columns, and loses nothing")
  func wrappedTable() throws {
    let numbers = (1...8).map { "a_long_heading_\($0)" }
    let words = (1...30).map { "word\($0)" }
    var table = Table(["name", "text"] + numbers, text: ["name", "text"])
    table.append(["row", .text(words.joined(separator: " "))] + (1...8).map { .integer(Int64(1_000 + $0)) })
    let text = try #require(WrappedTable(table, width: 60)).text
    let shown = text.split(whereSeparator: \.isWhitespace).map(String.init)
    #expect(text.split(separator: "\n").allSatisfy { $0.count <= 60 })
    #expect((numbers + words + (1...8).map { "100\($0)" }).allSatisfy(shown.contains))
    #expect(shown.count { $0 == "row" } == text.split(separator: "\n\n").count)
    #expect(WrappedTable(table, width: 400) == nil)
  }

  @Test("a long line continues below its text, and a command stays whole")
  func lines() {
    var screen = Screen(width: 40)
    let command = "  simrun run a-long-name.json --out another-long-name"
    screen.lines("label   one two three four five six seven eight\n\(command)")
    #expect(screen.text == "label   one two three four five six\n        seven eight\n\(command)\n")
  }

  @Test("the curve of a place keeps its gaps, its peaks and its outages")
  func placeCurve() {
    #expect(PlaceMenu.encoded([0, 35, .nan, 17.5]) == "40:00ob--c6")
    var values = [Double](repeating: 5, count: 1_000)
    (values[17], values[803]) = (9, 0)
    #expect(PlaceMenu.thinned(values, to: 10) == [9, 5, 5, 5, 5, 5, 5, 5, 0, 5])
  }
}
