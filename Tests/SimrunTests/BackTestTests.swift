import Foundation
import TestTiers
import Testing

@Suite("How well a record predicts itself")
struct BackTestTests {
  /// Some weeks of 100 titles; from the second week on, the first title may take most plays.
  private func fitted(days: Int, hit: Int) throws -> Scratch {
    let scratch = try Scratch()
    let rows = (1...days).flatMap { day in
      (0..<100).map { "\(20_260_300 + day),t\($0),\(4 + 40 / ($0 + 1) + (day > 7 && $0 == 0 ? hit : 0))\n" }
    }
    _ = try scratch.write("date,title,plays\n" + rows.joined(), to: "plays.csv")
    let result = try scratch.shell(
      "simrun fit plays.csv --length 10min --bitrate 4Mbit/s --disk edge=6GB -o f/s.json --rows counts")
    try #require(result.status == 0, "\(result.errors)")
    return scratch
  }

  private func number(_ column: String, in file: String, _ scratch: Scratch) throws -> Double {
    let row = try scratch.rows(file).first { $0["metric"] ?? "byte_hit_ratio" == "byte_hit_ratio" }
    return try #require(row?[column].flatMap(Double.init))
  }

  @Test("a hit that the first week does not have shows as an error, with a warning, in runs and comparisons", .long)
  func slowTierUnsteady() throws {
    let scratch = try fitted(days: 14, hit: 600)
    let run = try scratch.shell("simrun run f/s.json --days 21 -o run && simrun run f/s.json -q -o second-week")
    let recorded = try number("recorded_byte_hit_ratio", in: "run/back_test.csv", scratch)
    #expect(try abs(recorded - number("value", in: "second-week/summary.csv", scratch)) < 0.005)
    #expect(try number("error_points", in: "run/back_test.csv", scratch) < -15)
    #expect(run.output.unwrapped.contains("points too low") && run.output.contains("warning: the record"))
    #expect(try scratch.files("second-week")["back_test.csv"] == nil)

    let compare = "simrun compare f/s.json --days 21 --vary cdn.edge.policy=lru,s3fifo --replications 1 -o c"
    #expect(try scratch.shell(compare).output.contains("Back-test"))
    for folder in ["run", "c"] {
      let files = try scratch.files(folder)
      #expect(files["run.json"]?.contains("unsteady-record") == true)
      #expect(files["report.html"]?.contains("points too low") == true)
      _ = try scratch.shell("simrun report \(folder)")
      #expect(try scratch.files(folder)["report.html"] == files["report.html"])
    }
  }

  @Test("a steady record gives its error without a warning, and a short one gives none", .long, arguments: [14, 13])
  func releaseTierSteady(days: Int) throws {
    let scratch = try fitted(days: days, hit: 0)
    let output = try scratch.shell("simrun run f/s.json --days 21 -o run").output
    #expect(output.contains("Back-test") == (days == 14) && !output.contains("warning: the record"), "\(output)")
    if days == 14 { #expect(try abs(number("error_points", in: "run/back_test.csv", scratch)) < 3) }
  }
}
