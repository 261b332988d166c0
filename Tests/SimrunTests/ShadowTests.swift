import Foundation
import Testing

@Suite("simrun compare --shadow, simrun export")
struct ShadowTests {
  private static let platform =
    [Tool.quickSmoke, "--until", "6min"]
    + [
      "fidelity=fast", "warmup=1min", "scale.viewers=0.3", "network.origin_link=100Gbit/s",
      "network.edge_link=30Gbit/s", "viewers.earlier=0s",
      "cdn.edge.prefill=empty", "cdn.history=10min", "failures=[]", "viewers.premiere=null",
    ].flatMap { ["--set", $0] }

  private func rows(_ text: String?) -> [[Substring]] {
    (text ?? "").split(separator: "\n").map { $0.split(separator: ",", omittingEmptySubsequences: false) }
  }

  @Test("shadows have cache and cost metrics but none of viewers, and the page plots them against the disk size")
  func shadows() throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      ["compare"] + Self.platform + ["--shadow", "--replications", "1", "-o", "out"]
        + ["--vary", "cdn.edge.policy=lru,s3fifo", "--vary", "cdn.edge.disk=20GB,40GB"], in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    #expect(
      result.output.unwrapped.contains("effect on viewers was not simulated") && !result.output.contains("warning"))
    #expect(result.output.contains("byte hit ratio") && !result.output.contains("MOS"))
    let files = try scratch.files("out")
    func means(_ metric: String) -> [Double?] {
      rows(files["compare.csv"]).filter { $0[0] == metric }.map { Double($0[4]) }
    }
    #expect(means("mean_bitrate_kbps").map { $0 != nil } == [true, false, false, false])
    #expect(means("first_byte_p95_s").map { $0 != nil } == [true, false, false, false])
    for metric in ["byte_hit_ratio", "origin_bytes", "cost_total"] {
      #expect(Set(means(metric).compactMap(\.self)).count == 4)
    }
    #expect(Set(rows(files["sessions.csv"]).dropFirst().map { $0[1] }).count == 1)
    #expect(files["report.html"]?.contains("Origin traffic by disk size") == true)
    #expect(files["run.json"]?.contains("byte_hit_ratio_error") == true)
  }

  @Test("a key that is no cache setting is refused by name; without the flag it is suggested only where it helps")
  func refusal() throws {
    let refused = try Tool.call(["compare"] + Self.platform + ["--shadow", "--vary", "player.abr=bola,throughput"])
    #expect(refused.status == 2 && refused.errors.contains("'player.abr'"))
    for (key, isSuggested) in [("cdn.edge.policy=lru,fifo", true), ("player.abr=bola,throughput", false)] {
      let result = try Tool.call(["compare"] + Self.platform + ["--replications", "1", "--no-html", "--vary", key])
      #expect(result.status == 0 && result.errors.contains("--shadow") == isSuggested)
    }
  }

  @Test("a full link gets a warning")
  func fullLink() throws {
    let result = try Tool.call(
      ["compare"] + Self.platform + ["--set", "network.edge_link=100Mbit/s", "--shadow", "--replications", "1"]
        + ["--no-html", "--vary", "cdn.edge.policy=lru,fifo"])
    #expect(result.status == 0 && result.output.contains("warning: a link was full"))
  }

  @Test("a configuration that cannot fit into memory is refused before any has run")
  func checkedFirst() throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      [
        "compare", Tool.path("scenarios/peak.json"), "--set", "catalog.titles=300", "--set",
        "viewers.memberships=2000000000",
      ]
        + ["--set", "fidelity=exact", "--vary", "scale.fraction=0.004,1", "-o", "out"], in: scratch.path)
    #expect(result.status == 65 && result.errors.contains("configuration scale.fraction=1"), "\(result.errors)")
    #expect(!FileManager.default.fileExists(atPath: scratch.path + "/out"))
  }

  @Test(
    "the command that an export prints gives the run's byte hit ratio", arguments: ["a.csv", "a.oracleGeneral.zst"])
  func export(name: String) throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      ["export"] + Self.platform + ["--set", "cdn.sample_rate=1", "--history", "--site", "edge-1", "-o", name],
      in: scratch.path)
    let lines = result.output.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
    try #require(result.status == 0 && lines.count == 2, "\(result.errors)")
    let table = rows(try Tool.call(Array(lines[1].dropFirst()), in: scratch.path).output)
    let column = try #require(table[0].firstIndex(of: "byte_miss_ratio"))
    let (missed, hit) = (try #require(Double(table[1][column])), try #require(Double(lines[0].last ?? "")))
    #expect(abs(1 - missed - hit) < 0.003)
  }
}
