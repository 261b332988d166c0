import Foundation
import Reporting
import Testing

@Suite("figures as people type them, and tables as DuckDB reads them")
struct TypedFigureTests {
  private static func scenario(today: String) -> String {
    """
    {
      "name": "s", "fidelity": "caches", "start": "00:00", "duration": "1d", "today": { \(today) },
      "catalog": { "titles": 20, "lengths": [{ "share": 1, "mean": "20min" }], "manifest": "none", "rungs": ["2Mbps"] },
      "viewers": {
        "memberships": 1000, "access": [{ "share": 1, "rate": "25Mbps" }],
        "diurnal": [
          1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, // until noon
          1, 1, 1, 1, 1, 1, 2, 3, /* the news */ 4, 3, 2, 1
        ]
      },
      "cdn": { "sample_rate": 53, "edge": { "sites": 1, "disk": "12GB" } }
    }
    """
  }

  @Test(
    "a refusal shows the corrected value",
    arguments: [
      ("viewing_hours", "4,200,000", "4200000"), ("viewing_hours", "4.200.000", "4200000"),
      ("viewing_hours", "4 200 000", "4200000"), ("viewing_hours", #""4,200,000""#, "4200000"),
      ("viewing_hours", #""4.2M""#, "4200000"), ("viewing_hours", "4.2M", "4200000"),
      ("bill", "$12,500.50", "12500.50"),
      ("byte_hit_ratio", "88", "0.88"), ("byte_hit_ratio", "0,88", "0.88"),
      ("byte_hit_ratio", #""88,5 %""#, "'88.5 %'"),
      ("peak_traffic", #""10.5 GB/s""#, "'84Gbit/s'"), ("traffic", #""1,200 TB""#, "'1200 TB'"),
    ])
  func correctedValue(key: String, typed: String, corrected: String) throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.scenario(today: "\"\(key)\": \(typed)"), to: "s.json")
    let result = try scratch.shell("simrun validate s.json")
    #expect(result.status == 65)
    #expect(result.errors.split(whereSeparator: \.isWhitespace).joined(separator: " ").contains("write " + corrected))
  }

  @Test("comments inside a list survive a fit")
  func commentsInList() throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.scenario(today: #""viewing_hours": 7000, "peak_viewers": 55"#), to: "s.json")
    let matched = try scratch.shell("simrun fit s.json -j 1 -o m.json > /dev/null; cat m.json").output
    #expect(matched.contains("// until noon"))
    #expect(matched.contains("/* the news */"))
    #expect(!matched.contains("4, 3, 2, 1"))
  }

  @Test(
    "the first cell gets quotes only if the first quote comes after line 20,000",
    arguments: [20_000, 20_001, 90_000, 0])
  func lateQuote(line: Int) throws {
    let scratch = try Scratch()
    var lines = ["name,value\n"] + (2...140_000).map { $0 == line ? "\"a,b\",1\n" : "lru,\($0)\n" }
    let file = try AtomicFile(scratch.path + "/t.csv")
    for text in lines { try file.write(text) }
    try file.commit()
    if line > 20_000 { lines[1] = "\"lru\",2\n" }
    let isAsExpected = try String(contentsOfFile: file.path, encoding: .utf8) == lines.joined()
    #expect(isAsExpected)
  }
}
