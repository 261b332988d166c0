import Testing
import TextFormats

@testable import ReportData
@testable import Reporting

@Suite("Text for a terminal")
struct ScreenTests {
  @Test("a paragraph wraps at words, and an amount stays with its unit and its interval", arguments: 40...60)
  func wrapping(width: Int) {
    let sentence = "The larger disks of 32 TB save $1.31 million +- $100,000 a year, or 11.2 %, on links of 40 Gbit/s."
    var screen = Screen(width: width)
    screen.paragraph(sentence, hanging: 2)
    let lines = screen.text.split(separator: "\n")
    #expect(lines.count > 1 && lines.allSatisfy { $0.count <= width })
    #expect(lines.flatMap { $0.split(separator: " ") }.joined(separator: " ") == sentence)
    for amount in ["32 TB", "$1.31 million +- $100,000", "11.2 %,", "40 Gbit/s."] {
      #expect(lines.contains { $0.contains(amount) }, "\(amount)")
    }
  }

  @Test("the texts of facts are aligned, also where they wrap")
  func facts() {
    var screen = Screen(width: 40)
    screen.facts([Fact("Saves", "$5"), Fact("Holds while", "a disk costs less than it does in a shop")], indent: 2)
    #expect(
      screen.text == "  Saves        $5\n  Holds while  a disk costs less than it\n               does in a shop\n")
  }

  private func table(name: String) -> MarkedTable {
    var table = MarkedTable([.init(""), .init("site", .text), .init("cost"), .init("hit ratio"), .init("origin bytes")])
    table.append(["1", .init(name), .init("$443,000", isMarked: true), "99.2 %", "3.4 TB"])
    table.optionalColumns = [4, 3]
    return table
  }

  @Test("a narrow table drops its least important columns, and then cuts names but no numbers")
  func narrowTable() {
    let short = table(name: "paris")
    #expect(
      short.text(width: 44)
        == "   site       cost   hit ratio  origin bytes\n1  paris  $443,000*     99.2 %        3.4 TB\n")
    #expect(short.text(width: 43) == "   site       cost   hit ratio\n1  paris  $443,000*     99.2 %\n")
    #expect(short.text(width: 43, continues: true).hasSuffix("\n\n   origin bytes\n1        3.4 TB\n"))
    #expect(table(name: "a-very-long-name-of-a-site-7").text(width: 25).hasSuffix("\n1  a-ve...te-7  $443,000*\n"))
  }

  @Test("wide and control characters are counted as the terminal shows them")
  func foreignText() {
    #expect(table(name: "東京都").text(width: 20) == "   site        cost\n1  東京都  $443,000*\n")
    let text = table(name: "a\u{1b}[2J\nb").text()
    #expect(!text.contains("\u{1b}") && text.split(separator: "\n").count == 2)
  }

  @Test("counts have three digits from ten thousand on, and quantities a prefix")
  func numbers() {
    #expect(
      [7, 4_096, 139_021, 999_800, 6_380_123].map(DisplayNumber.count) == [
        "7", "4,096", "139,000", "1 million", "6.38 million",
      ])
    #expect([8e12, 999.9e9, 2e15, 0].map { DisplayNumber.amount($0, "B") } == ["8 TB", "1 TB", "2 PB", "0 B"])
  }
}
