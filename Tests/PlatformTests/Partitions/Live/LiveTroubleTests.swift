import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampled live viewers in trouble")
struct LiveTroubleTests {
  /// 2,000 live viewers at two sites behind a regional cache.
  private static let final = [
    "fidelity=fast", "duration=5min", "warmup=1min", "viewers.premiere=null", "viewers.memberships=0",
    "viewers.sample_rate=5", "player.abr=media3", "network.edge_link=100Gbit/s", "network.origin_link=100Gbit/s",
    #"cdn.regional={"count": 1, "disk": "20GB", "link": "100Gbit/s"}"#,
    #"""
    live=[{"name": "final", "segment": "2s", "delay": "1s", "latency": "8s",
      "audience": {"viewers": 2000, "curve": [{"at": "19:00", "viewers": 1}, {"at": "22:00", "viewers": 1}]}}]
    """#,
  ]
  private static let slowOrigin = ["cdn.origin.service=2500ms", "cdn.origin.service_cv=0.3"]

  private static func failure(_ what: String, _ duration: String = "30s", _ more: String = "") -> String {
    #"failures=[{"at": "20:02", "what": "\#(what)", "duration": "\#(duration)"\#(more)}]"#
  }

  private func scenario(_ overrides: [String]) throws -> Scenario { try TestPlatform.scenario(Self.final + overrides) }

  private func run(_ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(scenario(overrides), jobs: jobs)
  }

  @Test(
    "the sample is kept, and agrees with exact mode", .long,
    arguments: [
      [failure("origin")], [failure("origin-link")], [failure("encoder", "20s")], [failure("regional-cache", "1min")],
      [#"cdn.shield={"disk": "20GB"}"#, failure("shield", "1min")],
      ["cdn.edge.servers=4", failure("edge-server", "1min", #", "servers": [0, 1]"#)],
      [failure("origin"), "live.0.chunk=500ms", "live.0.latency=4s"],
      [failure("encoder", "20s"), "live.0.too_early=refused"],
      ["live.0.too_early=refused", "live.0.clock_error=500ms"],
      [#"live.0.advertising={"breaks": [{"at": "20:02", "length": "2min"}]}"#], ["network.fetch_rate=6Mbit/s"],
      ["network.origin_link=15Mbit/s"], ["network.backhaul_link=15Mbit/s"],
    ])
  func slowTierAgrees(overrides: [String]) throws {
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(sampled.isComplete && sampled.value("viewer_sampled_sites") == 2)
    for (metric, bound) in [("origin_bytes", 0.1), ("edge_gbps", 0.05), ("concurrency_mean", 0.03)] {
      #expect(abs(sampled.value(metric) / exact.value(metric) - 1) < bound, "\(metric)")
    }
    let lost = [sampled, exact].map { $0.value("left_at_startup") + $0.value("left_in_stall") }
    #expect(abs(lost[0] - lost[1]) < 0.2 * max(200, lost[1]))
    let rebuffering = [sampled, exact].map { $0.value("rebuffer_ratio") }
    #expect(abs(rebuffering[0] - rebuffering[1]) < 0.25 * max(0.004, rebuffering[1]))
  }

  @Test("the visits' failed requests are misses as often as in exact mode", .long)
  func slowTierFailedMisses() throws {
    let overrides = [Self.failure("origin", "2min"), "player.abr=shaka@5.2", "live.0.latency=30s"]
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    let misses = [sampled, exact].map { 1 - $0.value("byte_hit_ratio") }
    #expect(sampled.value("viewer_sampled_sites") == 2 && abs(misses[0] / misses[1] - 1) < 0.25)
  }

  @Test("a cache run ends although fetches are slower than the lowest rendition of a chunked channel")
  func endlessTemplate() throws {
    let results = try run([
      "fidelity=caches", "network.fetch_rate=1Mbit/s", "live.0.chunk=500ms", "live.0.latency=4s", "player.abr=bola-e",
      "player.startup_buffer=4s", "player.resume_buffer=0s", "player.watched_level=0s", "viewers.round_trip.mean=400ms",
      "catalog.audio.rate=640kbit/s",
    ])
    #expect(results.isComplete && results.value("edge_bytes") > 0)
  }

  @Test("nothing is sent while the origin is down, the audience returns, and threads change no result")
  func outage() throws {
    let overrides = [Self.failure("origin", "1min"), "viewers.sample_rate=10", "output.interval=30s", "duration=8min"]
    let (alone, together) = (try run(overrides), try run(overrides, jobs: 3))
    #expect(alone.digest == together.digest && alone.value("viewer_sampled_sites") == 2)
    #expect(alone.timeseries.map(\.value.bitPattern) == together.timeseries.map(\.value.bitPattern))
    let traffic = alone.timeseries.filter { $0.metric == "edge_gbps" && $0.entity == "all" }.map(\.value)
    #expect(traffic[5] < 0.02 * traffic[3] && abs(traffic[15] / traffic[3] - 1) < 0.05)
  }

  @Test("visits keep to the clock after a long failure of the encoder")
  func longGap() throws {
    let overrides = [
      "viewers.patience.stall_mean=1h", "viewers.sample_rate=20", "duration=9min", "output.interval=1min",
    ]
    let results = try run(overrides + [Self.failure("encoder", "3min")])
    let traffic = results.timeseries.filter { $0.metric == "edge_gbps" && $0.entity == "all" }.map(\.value)
    #expect(traffic[3] < 0.01 * traffic[1] && abs(traffic[8] / traffic[1] - 1) < 0.05)
  }

  @Test("only the time around a failure is exact")
  func periods() throws {
    func periods(_ overrides: String...) throws -> [Range<SimTime>] {
      LiveTrouble(try scenario(overrides), pattern: TestPlatform.pattern).periods
    }
    #expect(try periods().isEmpty && periods(Self.failure("edge-site")).isEmpty)
    #expect(try periods(Self.failure("encoder")) == [SimTime.seconds(120)..<SimTime.seconds(330)])
    #expect(try periods("network.fetch_rate=6Mbit/s").first?.contains(.seconds(299)) == true)
  }

  @Test("fast mode misjudges a slow origin")
  func slowOrigin() throws {
    #expect(try scenario(Self.slowOrigin).settingThatFastModeMisjudges == "a slow first byte for live[0]")
    #expect(try scenario([]).settingThatFastModeMisjudges == nil)
  }

  @Test("fast mode misjudges ads on a narrow backhaul")
  func adsOnBackhaul() throws {
    let ads = #"live.0.advertising={"breaks": [{"at": "20:02", "length": "2min"}]}"#
    let narrow = [ads, "network.backhaul_link=400Mbit/s"]
    #expect(try scenario(narrow).settingThatFastModeMisjudges == "live[0].advertising on a narrow backhaul")
    #expect(try scenario(narrow + ["live.0.advertising.films=4"]).settingThatFastModeMisjudges == nil)
    #expect(try scenario([ads]).settingThatFastModeMisjudges == nil)
  }

  @Test("a large audience behind a slow origin rebuffers within a factor of three of exact mode", .long)
  func releaseTierSlowOrigin() throws {
    let mix = ["media3", "media3", "shaka@5.2", "dash.js@5.1", "hls.js@1.6"].map {
      #"{"player": "\#($0)", "share": 1}"#
    }
    let overrides =
      Self.slowOrigin + [
        "live.0.audience.viewers=44000", "viewers.sample_rate=20", "network.edge_link=2Tbit/s", "duration=4min",
        #"player={"mix": [\#(mix.joined(separator: ","))]}"#,
      ]
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(sampled.value("viewer_sampled_sites") == 2)
    #expect((1 / 3.0...3).contains(sampled.value("rebuffer_ratio") / exact.value("rebuffer_ratio")))
  }

  @Test("ten viewers on ten sites share fetches as independent ones do")
  func smallAudiences() throws {
    let curve = #"[{"at": "19:00", "viewers": 1}, {"at": "22:00", "viewers": 1}]"#
    let channels = (0..<30).map { #"{"name": "c\#($0)", "audience": {"viewers": 10, "curve": \#(curve)}}"# }
    let results = try run([
      "live=[\(channels.joined(separator: ","))]", "cdn.edge.sites=10", "fidelity=exact", "duration=3min",
      #"catalog.rungs=["1Mbit/s"]"#,
    ])
    // A channel occupies 10 (1 - 0.9^10) = 6.5 sites.
    #expect(abs(results.value("byte_hit_ratio") - 0.35) < 0.06 && abs(results.value("concurrency_mean") - 300) < 3)
  }

  @Test("a channel loads the server that holds it, up to the load factor", arguments: ["exact", "fast", "caches"])
  func servers(mode: String) throws {
    let overrides = ["fidelity=\(mode)", "live.0.audience.viewers=200", "cdn.edge.servers=10", "duration=10min"]
    func imbalance(_ more: String...) throws -> Double { try run(overrides + more).serverImbalance }
    #expect(try abs(imbalance("cdn.edge.spread=title", "cdn.edge.load_factor=100") - 10) < 0.01)
    #expect(try abs(imbalance("cdn.edge.spread=title") - 1.25) < 0.01)
    #expect(try abs(imbalance("cdn.edge.spread=segment") - 1) < 0.01)
  }
}
