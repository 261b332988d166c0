import Foundation
import TestTiers
import Testing

@Suite("the saving on recorded demand")
struct RecordedSavingTests {
  /// Two weeks of 100 titles, of which the second has half as many plays again.
  private func fitted() throws -> Scratch {
    let scratch = try Scratch()
    let rows = (1...14).flatMap { day in
      (0..<100).map { "\(20_260_300 + day),t\($0),\((day > 7 ? 3 : 2) * (1 + 20 / ($0 + 1)))\n" }
    }
    _ = try scratch.write("date,title,plays\n" + rows.joined(), to: "plays.csv")
    let result = try scratch.shell(
      "simrun fit plays.csv --length 20min --bitrate 4Mbit/s --disk edge=5GB -o f/s.json --rows counts")
    try #require(result.status == 0, "\(result.errors)")
    return scratch
  }

  private static let common =
    "f/s.json -j 1 --no-html --replications 1 --set cdn.sample_rate=31 --set output.interval=1d"
  private static let disks = "--vary cdn.edge.sites.edge.disk=5GB,30GB"

  private func recommendation(_ scratch: Scratch, _ options: String) throws -> (row: [String: Double], text: String) {
    let result = try scratch.shell("simrun compare \(Self.common) \(Self.disks) \(options) -o out")
    try #require(result.status == 0, "\(result.errors)")
    return (try scratch.rows("out/recommendation.csv")[0].compactMapValues { Double($0) }, result.output)
  }

  /// What the larger disk saves in a year, by the measured period of two plain runs.
  private func measuredSaving(_ scratch: Scratch, _ options: String) throws -> Double {
    let costs = try ["5GB", "30GB"].map { disk in
      _ = try scratch.shell("simrun run \(Self.common) --set cdn.edge.sites.edge.disk=\(disk) \(options) -o run")
      let row = try scratch.rows("run/summary.csv").first { $0["metric"] == "cost_per_month" }
      return try #require(row?["value"].flatMap { Double($0) })
    }
    return 12 * (costs[0] - costs[1])
  }

  @Test("it covers a whole repetition whatever the last week is, and its range has both weeks", .long)
  func releaseTierWholeRepetition() throws {
    let scratch = try fitted()
    let weeks = try [21, 28].map { try measuredSaving(scratch, "--days \($0)") }
    #expect(weeks[1] > 1.3 * weeks[0])
    for days in [14, 21] {
      let (row, text) = try recommendation(scratch, "--days \(days)")
      #expect(abs(try #require(row["saving_per_year"]) / ((weeks[0] + weeks[1]) / 2) - 1) < 0.01)
      #expect(row["saving_low"] ?? .nan < weeks[0] && row["saving_high"] ?? .nan > weeks[1], "\(row)")
      #expect(row["half_width_95"] == nil && text.contains("ther weeks"), "\(text)")
      let ranked = try scratch.rows("out/ranking.csv").map { $0["cost_per_month"].flatMap { Double($0) } }
      #expect(ranked == [row["cost_per_month"], row["reference_cost_per_month"]])
      let plays: Double = try #require(row["plays_per_day"])
      let ratio: Double = plays / (2.5 * 166)
      #expect(abs(ratio - 1) < 0.01)
    }
  }

  @Test("with a failure the range is assumed, although two weeks are recorded", .long)
  func slowTierAssumedRange() throws {
    let failure = #"--set 'failures=[{"at": "21:00", "what": "edge-link", "remaining": 0.9, "duration": "1h"}]'"#
    let text = try recommendation(fitted(), failure).text.unwrapped
    #expect(text.contains("assumed, because this run cannot compare two weeks of the recording"), "\(text)")
  }

  @Test("at the audience that it names, nothing is saved", .long)
  func slowTierBreakEvenAudience() throws {
    let scratch = try fitted()
    let price = "--set cdn.prices.storage_per_gb_month=0.5"
    let row = try recommendation(scratch, "--days 28 \(price)").row
    let factor = try #require(row["no_saving_at_audience"])
    let left = try measuredSaving(
      scratch, "--days 28 --set warmup=14d \(price) --set viewers.record.audience=\(factor)")
    #expect(factor < 1 && abs(left) < 0.1 * (row["saving_per_year"] ?? .nan), "\(factor): \(left), \(row)")
  }
}
