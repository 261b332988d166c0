import Foundation
import TestTiers
import Testing

@Suite("what-if plays a new event once, for the viewers and the bill")
struct SharedEventTests {
  /// The event fills the link of the only site, and a vendor takes the overflow.
  private static let service = """
    { "name": "tv", "seed": 7, "fidelity": "caches", "duration": "2d", "warmup": "1d",
      "catalog": { "titles": 50, "lengths": [{ "share": 1, "mean": "20min" }], "manifest": "none",
        "rungs": ["1Mbps", "2Mbps", "4Mbps"] },
      "viewers": { "memberships": 2000, "diurnal": "evening", "access": [{ "share": 1, "rate": "50Mbps" }] },
      "network": { "edge_link": "500Mbps" },
      "cdn": { "edge": { "disk": "20GB", "sites": 1 }, "overflow": { "to": "ash", "above": 0.7 },
        "providers": [{ "name": "ash", "contracts": [{ "per_gb": [{ "price": 0.2 }] }] }] } }
    """
  private static let question = "what-if tv.json --event 300:at=20:00,for=20min --no-html -q"

  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(Self.service, to: "tv.json")
  }

  private func run(_ line: String) throws {
    let result = try Tool.call(line.split(separator: " ").map(String.init), in: scratch.path)
    try #require(result.status == 0, "\(line): \(result.errors)")
  }

  private func text(_ file: String) throws -> String {
    try String(contentsOfFile: "\(scratch.path)/\(file)", encoding: .utf8)
  }

  /// A metric of the last configuration in a folder.
  private func value(_ metric: String, in folder: String) throws -> Double? {
    let rows = try text("\(folder)/summary.csv").split(separator: "\n").map { $0.components(separatedBy: ",") }
    let own = rows.filter { $0[1] == rows[rows.count - 1][1] }
    return own.last { $0.contains(metric) && $0.contains("all") }.flatMap {
      Double($0[rows[0].firstIndex(of: "value") ?? 0])
    }
  }

  @Test("the month has the peak of the played run, and about the bill of a plain run")
  func sharedRun() throws {
    try run("\(Self.question) -j 1 -o out")
    try run("run out/changed.json --no-html -q -j 1 -o plain")
    #expect(try value("bill_played_busy_events", in: "out") == 1)
    #expect(try value("not_played_busy_events", in: "out") == nil)
    let peaks = try ["out", "out/played", "plain"].map { try #require(try value("provider_peak_gbps", in: $0)) }
    #expect(abs(peaks[0] / peaks[1] - 1) < 1e-9)
    #expect(abs(peaks[0] / peaks[2] - 1) > 1e-9 && abs(peaks[0] / peaks[2] - 1) < 0.1)
    let bills = try ["out", "plain"].map { try #require(try value("cost_per_month", in: $0)) }
    #expect(abs(bills[0] / bills[1] - 1) < 0.005)
  }

  @Test("the saved scenarios, stored runs and more jobs give the same answer", .long)
  func slowTierRepeated() throws {
    try run("\(Self.question) -j 1 -o out")
    let first = try text("out/difference.csv")
    try run("\(Self.question) -j 1 -o out")
    try run("\(Self.question) -j 2 -o two")
    try run("what-if out/today.json out/changed.json --no-html -q -o saved")
    for folder in ["out", "two", "saved"] { #expect(try text("\(folder)/difference.csv") == first, "\(folder)") }
  }

  @Test(
    "the bill plays for itself behind a full origin link, and where another event overlaps", .long,
    arguments: [
      "network.origin_link=12Mbps",
      #"live=[{"name":"m","start":"20:10","length":"20min","segment":"4s","audience":{"viewers":200}}]"#,
    ])
  func slowTierOwnRun(setting: String) throws {
    try run("\(Self.question) --set \(setting) -j 1 -o out")
    try run("run out/changed.json --no-html -q -j 1 -o plain")
    for metric in ["bill_played_busy_events", "cost_per_month", "month_edge_utilisation_peak"] {
      let plain = try #require(try value(metric, in: "plain"))
      #expect(try value(metric, in: "out") == plain, "\(metric)")
    }
  }
}
