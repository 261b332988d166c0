import Foundation
import TestTiers
import Testing

@Suite("--days, placement and cold caches on the command line")
struct CacheRunVerbTests {
  private static let platform = [
    Tool.path("scenarios/smoke.json"), "--set", "viewers.memberships=300", "--set", "cdn.edge.disk=30GB",
  ]

  @Test("a full disk that a failure empties in the warm-up is not cold", .long, arguments: ["exact", "fast", "caches"])
  func slowTierEmptiedDisk(fidelity: String) throws {
    let scratch = try Scratch()
    let settings = [
      "fidelity=\(fidelity)", "cdn.history=6h", "cdn.edge.disk=20GB", "warmup=5min",
      #"failures=[{"at": "20:03", "what": "edge-site", "which": [1], "duration": "2min"}]"#,
    ].flatMap { ["--set", $0] }
    _ = try Tool.call(
      [Tool.quickSmoke, "--until", "7min", "--no-html", "-o", "out"] + settings, in: scratch.path)
    #expect(try scratch.files("out")["summary.csv"]?.contains(",all,cold_caches,,0\n") == true)
  }

  @Test("--days simulates the caches only, measures the last half, and says what it leaves out", .long)
  func slowTierDays() throws {
    let scratch = try Scratch()
    let result = try Tool.call(["run"] + Self.platform + ["--days", "4", "-o", "out"], in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains("cache-only run of 4 d") && result.output.contains("Not modelled"))
    #expect(!result.output.contains("start-up") && !result.output.contains("rebuffering"))
    let files = try scratch.files("out")
    #expect(files["summary.csv"]?.contains("cost_hours,h,48") == true)
    for words in ["Daily byte hit ratio by tier", "Disk occupancy", "Not modelled"] {
      #expect(files["report.html"]?.contains(words) == true, "\(words)")
    }
  }

  @Test("--days refuses what contradicts it", arguments: [["--exact"], ["--until", "1h"], ["--set", "duration=2d"]])
  func conflicts(other: [String]) throws {
    let result = try Tool.call(["run"] + Self.platform + ["--days", "4"] + other)
    #expect(result.status == 2 && result.errors.contains("cannot be combined with \(other[0])"))
  }

  @Test("a comparison makes one replication, and calls placement an oracle only where it is one", .long)
  func slowTierComparison() throws {
    let scratch = try Scratch()
    func compare(_ forecaster: String) throws -> (output: String, page: String) {
      let result = try Tool.call(
        ["compare"] + Self.platform + ["--days", "2", "--set", "cdn.edge.forecaster=\(forecaster)", "-o", forecaster]
          + ["--vary", "cdn.edge.policy=lru,hot-title-placement"], in: scratch.path)
      #expect(try scratch.rows("\(forecaster)/compare.csv").first?["n"] == "1", "\(result.errors)")
      return (result.output, try #require(try scratch.files(forecaster)["report.html"]))
    }
    let (oracle, nightly) = try (compare("demand"), compare("nightly"))
    #expect(
      oracle.output.split(separator: "\n").contains { $0.contains("hot-title-placement") && $0.hasSuffix("oracle") })
    #expect(
      oracle.page.contains("Placement is an oracle") && !nightly.page.contains("oracle")
        && !nightly.output.contains("oracle"))
  }

  @Test("a comparison warns of the configurations whose disks had not filled", .long)
  func slowTierColdComparison() throws {
    let result = try Tool.call(
      ["compare"] + Self.platform.prefix(3) + [
        "--days", "2", "--set", "cdn.edge.prefill=empty", "--set", "catalog.titles=5000", "--set", "cdn.history=0s",
      ]
        + ["--vary", "cdn.edge.disk=10GB,50TB", "--no-html"])
    let row = try #require(result.output.firstMatch(of: #/\n(\d)  50TB/#)).1
    #expect(result.output.contains("warning for row \(row): 2 disks had not filled"), "\(result.output)")
    #expect(result.output.unwrapped.contains("d of pre-warming; hit ratios may be too low (lengthen --days"))
  }

  @Test("the shipped scenarios of weeks run", arguments: ["library", "ugc"])
  func shipped(name: String) throws {
    let small = [
      "scale.fraction=0.05", "scale.viewers=0.02", "duration=2d", "warmup=1d", "catalog.titles=3000",
      "catalog.releases.per_day=30", "cdn.history=0s",
    ]
    let result = try Tool.call([Tool.path("scenarios/\(name).json"), "--no-html"] + small.flatMap { ["--set", $0] })
    #expect(result.status == 0 && result.output.contains("cache-only run"), "\(result.errors)")
  }

  /// Each day, title `a` is watched five times and `c` once; from the third day on, `b` is watched twenty times.
  private func trace(days: Int, header: String = "time,obj_id,obj_size,title") -> String {
    var lines = [header]
    for day in 0..<days {
      let titles = Array(repeating: "a", count: 5) + ["c"] + Array(repeating: "b", count: day >= 2 ? 20 : 0)
      for (number, title) in titles.enumerated() {
        lines += (0..<4).map { "\(day * 86_400 + 600 * number + $0),\(title)/\($0),100,\(title)" }
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  @Test("simrun cache places the titles of past days, and counts the fills")
  func replay() throws {
    let scratch = try Scratch()
    let path = try scratch.write(trace(days: 5), to: "days.csv")
    let result = try Tool.call("cache", path, "--policy", "hot-title-placement", "--size", "400", "--warmup", "1d")
    let rows = result.output.split(separator: "\n").map { $0.split(separator: ",", omittingEmptySubsequences: false) }
    let row = Dictionary(uniqueKeysWithValues: zip(rows[0], rows[1]))
    // Misses: c on day 2; c and all of b on day 3, which knows nothing of b; then a and c, but for the first segment of
    // day 4, which comes before b has arrived.
    #expect(
      row["status"] == "ok" && row["n_miss"] == "\(4 + 84 + 23 + 24)" && row["fill_bytes"] == "400", "\(result.output)")
    #expect(!result.errors.contains("warning"))
    #expect(
      try Tool.call("cache", path, "--policy", "hot-title-placement", "--size", "400").errors.contains("use --warmup"))
  }

  @Test("placement says what a trace lacks")
  func unfitTraces() throws {
    let scratch = try Scratch()
    for (text, words) in [
      (trace(days: 3, header: "time,obj_id,obj_size,x"), "needs titles"), (trace(days: 1), "refill=10min"),
    ] {
      let path = try scratch.write(text, to: "t.csv")
      #expect(try Tool.call("cache", path, "--policy", "hot-title-placement", "--size", "400").output.contains(words))
    }
  }

  @Test("placement finds the titles of an access log")
  func log() throws {
    let result = try Tool.call(
      "cache", Tool.path("Tests/Fixtures/logs/muc1.log.gz"), "--policy", "hot-title-placement:refill=5min", "--size",
      "30GB",
      "--warmup", "5min")
    let row = try #require(result.output.split(separator: "\n").last).split(
      separator: ",", omittingEmptySubsequences: false)
    #expect(row[13] == "ok" && Double(row[11]) ?? 1 < 0.9, "\(result.output)")
  }

  @Test("a replay warns of a cache that its warm-up has not filled")
  func coldReplay() throws {
    let path = try Scratch()
    let result = try Tool.call("cache", path.write(trace(days: 5), to: "days.csv"), "--size", "1000", "--warmup", "1d")
    #expect(
      result.errors.contains("was 80 % full when counting began; it is full with --warmup 2941min"), "\(result.errors)")
  }
}
