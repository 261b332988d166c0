import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Live settings in combination")
struct LiveSettingTests {
  private static func scenario(_ fidelity: Fidelity, _ overrides: [String]) throws -> Scenario {
    try TestPlatform.scenario(
      [
        "duration=3min", "warmup=1min", "viewers.premiere=null", "viewers.memberships=0", "player.abr=hls.js@1.6",
        #"viewers.access=[{"share": 1, "rate": "25Mbit/s"}]"#, "network.origin_link=50Gbit/s",
        "network.edge_link=10Gbit/s", "fidelity=\(fidelity.rawValue)",
        #"live=[{"name": "news", "latency": "8s", "audience": {"viewers": 80, "rise": "10s", "fall": "10s", "drop_out": 0}}]"#,
      ] + overrides)
  }

  private static func run(_ fidelity: Fidelity = .exact, _ overrides: String...) throws -> PlatformResults {
    try TestPlatform.run(scenario(fidelity, overrides))
  }

  @Test("failed cache servers keep no live segments", arguments: Fidelity.allCases)
  func failedServers(fidelity: Fidelity) throws {
    let failed = try Self.run(fidelity, #"failures=[{"at": "20:01", "what": "edge-cache", "duration": "2min"}]"#)
    // Only the requests that meet a fetch in flight are saved.
    #expect(failed.value("origin_requests") + failed.value("coalesced") > 0.95 * failed.value("requests"))
    #expect(failed.value("origin_bytes") > 5 * (try Self.run(fidelity)).value("origin_bytes"))
  }

  @Test("after a cold restart the time-shift window is fetched again", arguments: Fidelity.allCases)
  func coldRestart(fidelity: Fidelity) throws {
    func requests(keeps: Bool) throws -> Double {
      try Self.run(
        fidelity, "player.abr=fixed:q=0", "live[0].window=60s", "live[0].audience.from_beginning=0.5",
        "player.buffer=8s",
        #"failures=[{"at": "20:01:30", "what": "edge-site", "duration": "1s", "keeps_content": \#(keeps)}]"#
      ).value("origin_requests")
    }
    // Two sites, each with about 45 s of 2 s segments between the time-shifted buffers and the edge.
    #expect((36...60).contains(try requests(keeps: false) - requests(keeps: true)))
  }

  @Test("fetches past a failed regional cache are counted")
  func bypass() throws {
    let results = try Self.run(
      .exact, "player.abr=fixed:q=0", #"cdn.regional={"count": 1}"#,
      #"failures=[{"at": "20:01:30", "what": "regional-cache", "duration": "1min"}]"#)
    // Two sites fetch thirty segments each, and go on bypassing for up to five seconds.
    #expect((60...66).contains(results.value("bypassed_fetches")))
  }

  @Test("catching up does not raise the mean bit rate or the picture quality")
  func catchUp() throws {
    func run(_ coalescing: String) throws -> PlatformResults {
      try Self.run(.exact, "player.abr=fixed:q=2", "live[0].latency=3s", "cdn.edge.live.coalescing=\(coalescing)")
    }
    let (calm, hurried) = (try run("streamed"), try run("locked"))
    #expect(hurried.value("hurried_share") > 0.1)
    for metric in ["mean_bitrate_kbps", "picture_quality"] {
      #expect(abs(hurried.value(metric) / calm.value(metric) - 1) < 1e-3, "\(metric)")
    }
  }

  @Test("a wrong clock spreads the latency of DASH players, and does nothing to hls.js")
  func clocks() throws {
    let wrong = ["live[0].clock_error=2s", "live[0].too_early=refused", "live[0].latency=14s"]
    let hls = try TestPlatform.run(Self.scenario(.exact, wrong))
    #expect(hls.digest == (try Self.run(.exact, "live[0].latency=14s")).digest)
    let dash = try TestPlatform.run(
      Self.scenario(.exact, wrong + ["player.abr=dash.js@5.1", "live[0].audience.viewers=400"]))
    // From the 5th to the 95th percentile of a normal distribution: 3.29 standard deviations.
    #expect(abs(dash.value("latency_spread_s") - 6.58) < 0.8)
    #expect(dash.value("origin_not_found") > 0)
  }

  @Test("the output interval does not change the playlist requests", arguments: Fidelity.allCases)
  func outputInterval(fidelity: Fidelity) throws {
    let counts = try ["1min", "1s"].map {
      try Self.run(fidelity, "cdn.edge.live.playlist_ttl=10s", "output.interval=\($0)").value(
        "manifest_origin_requests")
    }
    #expect(counts[0] > 20 && abs(counts[0] - counts[1]) <= (fidelity == .exact ? 0 : 2), "\(counts)")
  }

  @Test("blocking playlist reloads are fetched once per part, whatever the TTL", arguments: Fidelity.allCases)
  func blockingReloads(fidelity: Fidelity) throws {
    let results = try Self.run(fidelity, "live[0].latency=3s", "cdn.edge.live.playlist_ttl=10s")
    // Two sites, two minutes, two parts a second, one rendition.
    #expect(abs(results.value("manifest_origin_requests") - 480) <= 8)
  }

  @Test(
    "a slow manifest costs start-up time and latency; stale-while-revalidate saves the former",
    arguments: Fidelity.allCases)
  func slowManifests(fidelity: Fidelity) throws {
    func run(_ service: String, stale: String = "0s") throws -> (startupS: Double, latencyS: Double) {
      let overrides = [
        "warmup=0s", "cdn.origin.service=\(service)", "cdn.origin.service_cv=0",
        "cdn.edge.stale_while_revalidate=\(stale)",
      ]
      // The difference in latency varies by 0.13 s between seeds.
      let runs = try (1...8).map {
        try TestPlatform.run(Self.scenario(fidelity, overrides), identity: RunIdentity(seed: $0), tolerance: .infinity)
      }
      func mean(_ metric: String) -> Double { runs.reduce(0) { $0 + $1.value(metric) } / Double(runs.count) }
      return (mean("startup_mean_s"), mean("latency_mean_s"))
    }
    let (fast, slow, stale) = (try run("1ms"), try run("1s"), try run("1s", stale: "10s"))
    // A request waits for a part of a fetch, and its playlist is on average half a fetch older.
    #expect((0.2..<1).contains(slow.startupS - stale.startupS))
    #expect(abs(slow.latencyS - fast.latencyS - 0.5) < 0.15)
    #expect(stale.latencyS > fast.latencyS + 0.5)
  }

  @Test("each channel's ads follow its own settings, and a channel without viewers changes nothing")
  func otherChannels() throws {
    let news = """
      {"name": "news", "latency": "3s", "parts": "ranges", "audience": {"viewers": 80, "rise": "10s", "fall": "10s"}, \
      "advertising": {"breaks": [{"at": "20:01:30", "length": "1min"}]}}
      """
    let alone = try Self.run(.exact, "live=[\(news)]")
    #expect(try Self.run(.exact, #"live=[{"name": "idle"}, \#(news)]"#).digest == alone.digest)
    let two = try Self.run(.exact, #"live=[\#(news), {"name": "other", "audience": {"viewers": 10}}]"#)
    #expect(abs(two.value("advertising_requests") / alone.value("advertising_requests") - 1) < 0.1)
  }

  @Test(
    "more parts than a title can have are refused",
    arguments: [
      (#"live[0].advertising={"breaks": [{"at": "20:01"}], "films": 100000, "film": "2min"}"#, "at most 69905 ads"),
      (#"live[0]={"name": "long", "latency": "3s", "chunk": "10ms", "length": "3d"}"#, "more than 16777215 parts"),
    ])
  func tooManyParts(override: String, words: String) {
    let error = #expect(throws: InputError.self) { try Self.scenario(.exact, ["live[0].latency=3s", override]) }
    #expect(error.map { "\($0)".contains(words) } == true, "\(String(describing: error))")
  }

  @Test("Media3 reaches the top rung near the live edge", arguments: ["3s", "6s", "8s"])
  func media3(latency: String) throws {
    let results = try Self.run(.exact, "player.abr=media3", "live[0].latency=\(latency)")
    let top = try Self.run(.exact, "player.abr=fixed:q=2", "live[0].latency=\(latency)")
    #expect(results.value("mean_bitrate_kbps") > 0.98 * top.value("mean_bitrate_kbps"))
  }

  @Test("an idle object store throttles nothing in fast mode")
  func idleStore() throws {
    let scenario = try Self.scenario(.fast, [#"services={"object_store": {"first_byte": {"mean": "1s", "cv": 2}}}"#])
    let results = try TestPlatform.run(scenario, tolerance: .infinity)
    let store = results.summary.filter { $0.component == "object_store" }
    #expect(store.first { $0.metric == "requests" }?.value ?? 0 > 100)
    #expect(store.first { $0.metric == "throttled" }?.value == 0)
  }
}
