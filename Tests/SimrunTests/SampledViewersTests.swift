import Foundation
import TestTiers
import Testing

@Suite("viewers.sample_rate on the command line")
struct SampledViewersTests {
  private static let platform =
    [Tool.quickSmoke, "--until", "6min"]
    + [
      "fidelity=fast", "warmup=1min", "cdn.edge.prefill=empty", "cdn.history=10min", "failures=[]",
      "viewers.premiere=null",
    ].flatMap { ["--set", $0] }
  private static let wideOrigin = ["--set", "network.origin_link=100Gbit/s"]
  private static let wideEdge = ["--set", "network.edge_link=300Gbit/s"]
  private static let crowd = #"viewers.premiere={"at": "20:01", "sessions": 600, "rise": "1min", "fall": "1min"}"#
  private static let sampled = ["--set", "viewers.sample_rate=5"]
  private static let policies = ["--vary", "cdn.edge.policy=lru,s3fifo"]

  /// One column of compare.csv for a metric, by configuration.
  private func column(_ name: String, of metric: String, in table: String?) throws -> [Double?] {
    let rows = (table ?? "").split(separator: "\n").map { $0.split(separator: ",", omittingEmptySubsequences: false) }
    let index = try #require(rows.first?.firstIndex(of: name[...]))
    return rows.filter { $0[0] == metric }.map { Double($0[index]) }
  }

  @Test(
    "the summary calls the back end sampled only if some sites are left out",
    arguments: [
      (2, "{}", false), (10, "null", false), (10, "{}", true),
    ])
  func sampledBackEnd(sites: Int, services: String, isSampled: Bool) throws {
    let scratch = try Scratch()
    let settings = ["cdn.edge.sites=\(sites)", "services=\(services)", "cluster=null"].flatMap {
      ["--set", $0]
    }
    let result = try Tool.call(
      ["run", "--no-html", "-v"] + Self.platform + Self.wideOrigin + Self.wideEdge + settings, in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains("back end sampled at") == isSampled)
  }

  @Test("a run says who was played, and gives sampling errors in the summary and in run.json")
  func run() throws {
    let scratch = try Scratch()
    let arguments = ["run"] + Self.platform + Self.wideOrigin + Self.wideEdge + Self.sampled + ["--no-html", "-v"]
    let result = try Tool.call(arguments + ["-o", "one", "--jobs", "1"], in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains("1 in 5 viewers, at 2 sites") && result.output.contains("95 % sampling errors"))
    let files = try scratch.files("one")
    #expect(files["run.json"]?.contains("\"standard_errors\"") == true)
    #expect(files["summary.csv"]?.contains("mean_bitrate_kbps_se") == true)
    _ = try Tool.call(arguments + ["-o", "two", "--jobs", "2"], in: scratch.path)
    let again = try scratch.files("two")
    for name in ["summary.csv", "timeseries.csv", "cdn.csv", "sessions.csv", "subsamples.csv"] {
      #expect(files[name] != nil && files[name] == again[name], "\(name)")
    }
  }

  @Test("a comparison makes one replication, has paired intervals for viewer metrics, and is the same when reused")
  func comparison() throws {
    let scratch = try Scratch()
    let arguments =
      ["compare"] + Self.platform + Self.wideOrigin + Self.wideEdge + Self.sampled + Self.policies + [
        "-o", "out", "-v",
      ]
    let result = try Tool.call(arguments, in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains("paired 95 % intervals from its subsamples"))
    let table = try scratch.files("out")["compare.csv"]
    #expect(try column("n", of: "mean_bitrate_kbps", in: table) == [1, 1])
    let own = try #require(try column("half_width_95", of: "mean_bitrate_kbps", in: table)[1])
    let paired = try #require(try column("difference_half_width_95", of: "mean_bitrate_kbps", in: table)[1])
    #expect(own > 0 && paired < own / 2)
    _ = try Tool.call(arguments, in: scratch.path)
    #expect(try scratch.files("out")["compare.csv"] == table)
  }

  @Test("shadows of a sampled run have cache metrics, and no viewer metrics")
  func shadows() throws {
    let scratch = try Scratch()
    let arguments = ["compare"] + Self.platform + Self.wideOrigin + Self.wideEdge + Self.sampled
    let disks = ["--vary", "cdn.edge.disk=10GB,40GB", "--no-html"]
    _ = try Tool.call(arguments + disks + ["--shadow", "-o", "shadow"], in: scratch.path)
    _ = try Tool.call(arguments + disks + ["-o", "played"], in: scratch.path)
    let (shadow, played) = try (scratch.files("shadow")["compare.csv"], scratch.files("played")["compare.csv"])
    #expect(try column("mean", of: "mean_bitrate_kbps", in: shadow).map { $0 != nil } == [true, false])
    let replayed = try #require(try column("mean", of: "byte_hit_ratio", in: shadow)[1])
    let simulated = try #require(try column("mean", of: "byte_hit_ratio", in: played)[1])
    #expect(abs(replayed - simulated) < 0.01)
  }

  @Test(
    "full links keep the sample, and a restart of one configuration has everyone played in all", .long,
    arguments: [
      (wideOrigin, "network.edge_link=300Gbit/s,200Mbit/s", 2.0),
      (wideEdge, "network.origin_link=100Gbit/s,100Mbit/s", 2.0),
      (wideEdge + ["--set", "cdn.edge.lock_timeout=5s"], "network.origin_link=100Gbit/s,10Mbit/s", 0.0),
      (wideEdge + ["--set", crowd], "network.origin_link=100Gbit/s,10Mbit/s", 0.0),
    ])
  func slowTierSharedSample(wide: [String], varied: String, sampledSites: Double) throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      ["compare"] + Self.platform + wide + Self.sampled + ["--vary", varied, "--no-html", "-o", "out"],
      in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    let table = try scratch.files("out")["compare.csv"]
    #expect(try column("mean", of: "viewer_sampled_sites", in: table) == [sampledSites, sampledSites])
    if wide.contains(Self.crowd) { #expect(try column("mean", of: "fully_played_upstream_link", in: table) == [2, 2]) }
  }

  @Test("at a fixed sampling rate, the expected time grows with the live audience")
  func liveCost() throws {
    let times = try [100_000, 400_000].map { viewers in
      let result = try Tool.call(
        "explain", Tool.path("scenarios/match.json"), "--set", "live[0].audience.viewers=\(viewers)",
        "--set", "viewers.sample_rate=50", "--set", "viewers.live_weight=1", "--set", "player.mix=[]")
      return try #require(result.output.firstMatch(of: /run_time,([\d.]+)/).flatMap { Double($0.1) })
    }
    #expect((3...4).contains(times[1] / times[0]))
  }

  @Test("the expected time has the players of an event that overflows only on top of the evening's other viewers")
  func crowdCost() throws {
    let scratch = try Scratch()
    let times = try ["05:00", "20:00"].map { start in
      let event = #"live=[{"name":"cup","start":"\#(start)","length":"2h","audience":{"viewers":3000}}]"#
      let result = try scratch.shell("simrun init service && simrun explain service.json --set '\(event)'")
      return try #require(result.output.firstMatch(of: /run_time,([\d.]+)/).flatMap { Double($0.1) })
    }
    #expect(times[0] < 3 && times[1] > 10, "\(times)")
  }

  @Test("a retry storm develops as with everyone played", .long)
  func slowTierRetryStorm() throws {
    // The storm later ends at a random moment, which differs by minutes between seeds in either mode.
    let scratch = try Scratch()
    let tables = try [1, 20].map { rate in
      let result = try Tool.call(
        [
          Tool.path("scenarios/search-meltdown.json"), "--no-html", "--out", "\(scratch.path)/\(rate)", "--set",
          "fidelity=fast", "--set", "viewers.sample_rate=\(rate)", "--until", "35min",
        ] + Self.wideEdge + Self.wideOrigin)
      #expect(
        result.output.unwrapped.contains("search took")
          && result.output.unwrapped.contains("1 in 20 viewers") == (rate > 1))
      return try String(contentsOfFile: "\(scratch.path)/\(rate)/summary.csv", encoding: .utf8)
    }
    for metric in ["search,all,requests", "search,all,waiting_mean", "gateway,all,late_answers"] {
      let values = try tables.map {
        try #require(Double($0.components(separatedBy: ",\(metric),,")[1].prefix { $0 != "\n" }))
      }
      #expect(values[0] > 1_000 && abs(values[1] / values[0] - 1) < 0.05, "\(metric): \(values)")
    }
  }

  @Test("explain expects less time and memory when fewer viewers are played", .long)
  func slowTierExpectedCost() throws {
    func estimate(_ name: String, rate: String) throws -> Double {
      let result = try Tool.call(["explain", Tool.path("scenarios/peak.json"), "--set", "viewers.sample_rate=\(rate)"])
      let row = try #require(result.output.split(separator: "\n").first { $0.hasPrefix(name) })
      return try #require(Double(row.split(separator: ",")[1]))
    }
    #expect(try estimate("run_time", rate: "auto") < estimate("run_time", rate: "1") / 3)
    #expect(try estimate("run_memory", rate: "auto") < estimate("run_memory", rate: "1"))
  }
}
