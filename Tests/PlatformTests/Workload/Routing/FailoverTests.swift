import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import AdaptivePlayers
@testable import PlayerModel
@testable import ResultRows

@Suite("Failover")
struct FailoverTests {
  private static func run(_ fidelity: Fidelity = .exact, _ overrides: String...) throws -> PlatformResults {
    try TestPlatform.run(
      [
        "duration=8min", "warmup=0s", "cdn.edge.sites=4", "viewers.premiere=null", "viewers.memberships=1500",
        #"viewers.access=[{"share": 1, "rate": "20Mbit/s"}]"#, "network.origin_link=50Gbit/s", "cdn.edge.disk=100GB",
        "network.edge_link=10Gbit/s", "fidelity=\(fidelity.rawValue)",
      ] + overrides)
  }

  private static func failure(_ what: String = "edge-site", _ which: String = "0", for time: String = "3min") -> String
  {
    #"failures=[{"at": "20:03", "what": "\#(what)", "which": [\#(which)], "duration": "\#(time)"}]"#
  }

  private static func abandoned(_ results: PlatformResults) -> Double {
    results.value("left_at_startup") + results.value("left_in_stall")
  }

  @Test(
    "with DNS, starts fail or are late until detection plus TTL, and not after", arguments: Fidelity.allCases,
    [10.0, 60])
  func dns(fidelity: Fidelity, ttl: Double) throws {
    let results = try Self.run(
      fidelity, "viewers.memberships=6000", Self.failure(),
      #"cdn.steering={"detection": "15s", "ttl": "\#(Int(ttl))s"}"#)
    let harmed = results.sessions.filter { $0.ending == .leftAtStartup || $0.startupDelay ?? .zero > .seconds(5) }
    let arrivals = harmed.map { $0.arrivedAt.seconds - 180 }
    #expect(try #require(arrivals.max()) <= 15 + ttl)
    #expect(try #require(arrivals.max()) > 15 + ttl / 3)
    #expect(harmed.allSatisfy { $0.site == 0 })
  }

  @Test("a longer TTL or outage costs viewers, and a fallback saves them", arguments: Fidelity.allCases)
  func monotonic(fidelity: Fidelity) throws {
    func abandoned(_ steering: String, for time: String = "3min") throws -> Double {
      Self.abandoned(try Self.run(fidelity, Self.failure(for: time), "cdn.steering=\(steering)"))
    }
    let byTTL = try [#"{"ttl": "1s"}"#, #"{"ttl": "1min"}"#, #"{"ttl": "1h"}"#, "null"].map { try abandoned($0) }
    #expect(byTTL == byTTL.sorted() && byTTL[0] * 3 < byTTL[2], "\(byTTL)")
    let byLength = try ["2s", "20s", "1min", "3min"].map { try abandoned("null", for: $0) }
    #expect(byLength == byLength.sorted() && byLength[0] == 0, "\(byLength)")
    let overflow = try Self.run(
      fidelity, Self.failure(), #"cdn.providers=[{"name": "second"}]"#, "cdn.overflow={}")
    #expect(Self.abandoned(overflow) < byTTL[3] / 2)
  }

  @Test("an unreached load threshold changes nothing when two neighbours fail", arguments: Fidelity.allCases)
  func threshold(fidelity: Fidelity) throws {
    let failure = Self.failure("edge-site", "0, 1")
    let plain = try Self.run(fidelity, failure, #"cdn.steering={"ttl": "1s"}"#)
    let watched = try Self.run(fidelity, failure, #"cdn.steering={"ttl": "1s", "above": 0.8}"#)
    #expect(plain.value("left_in_stall") == 0)
    for metric in ["left_in_stall", "left_at_startup", "steered_sessions", "requests"] {
      #expect(plain.value(metric) == watched.value(metric), "\(metric)")
    }
  }

  @Test(
    "content steering leaves a dead site or link in time, and returns", arguments: Fidelity.allCases,
    ["edge-site", "edge-link"])
  func contentSteering(fidelity: Fidelity, what: String) throws {
    let results = try Self.run(fidelity, Self.failure(what), #"cdn.steering={"by": "manifest", "ttl": "30s"}"#)
    #expect(results.value("left_in_stall") == 0)
    #expect(results.value("steered_sessions") > 30 && results.value("returned_sessions") > 20)
    // Two minutes after the recovery the site has its own viewers again.
    let sound = try Self.run(fidelity)
    func traffic(_ results: PlatformResults) -> Double {
      results.timeseries.last { $0.metric == "edge_gbps" && $0.entity == "edge-0" }?.value ?? .nan
    }
    #expect(abs(traffic(results) / traffic(sound) - 1) < 0.15)
  }

  @Test(
    "a player retries as its preset does, and then fails",
    arguments: [("shaka@5.2", 2), ("media3", 4), ("dash.js@5.1", 4), ("hls.js@1.6", 3)])
  func retries(player: String, attempts: Double) throws {
    // Everybody arrives during the outage, and would wait for ever for the manifest.
    let results = try Self.run(
      .exact, "viewers.memberships=0",
      #"viewers.premiere={"at": "20:03", "sessions": 80, "rise": "10s", "fall": "10s"}"#,
      "viewers.patience.startup_grace=1h", "player.abr=\(player)", Self.failure("edge-site", "0, 1, 2, 3", for: "4min"))
    #expect(results.value("fatal_errors") == results.value("sessions") && results.value("sessions") > 50)
    #expect(results.value("unanswered_requests") == attempts * results.value("sessions"))
    #expect(results.value("video_start_failure_share") == 1)
  }

  /// Patient viewers who have full buffers when their site fails.
  private static func watching(_ fidelity: Fidelity, _ overrides: String...) throws -> PlatformResults {
    try TestPlatform.run(
      [
        "duration=8min", "warmup=0s", "viewers.memberships=0", "viewers.patience.stall_mean=1h",
        "viewers.complete_share=1",
        #"viewers.premiere={"at": "20:00", "sessions": 30, "rise": "5s", "fall": "5s", "length": "30min"}"#,
        #"viewers.access=[{"share": 1, "rate": "20Mbit/s"}]"#, "network.origin_link=50Gbit/s",
        "network.edge_link=10Gbit/s",
        "fidelity=\(fidelity.rawValue)",
      ] + overrides, tolerance: 1)
  }

  @Test(
    "a player leaves a silent pathway when the real one does", arguments: Fidelity.allCases,
    [("shaka@5.2", 1.0), ("dash.js@5.1", 4)])
  func pathways(fidelity: Fidelity, player: (name: String, attempts: Double)) throws {
    let results = try Self.watching(
      fidelity, Self.failure(), "player.abr=\(player.name)", #"cdn.steering={"by": "manifest", "ttl": "1d"}"#,
      "player.cmcd_sample=1")
    #expect(results.value("steered_sessions") > 5 && results.value("fatal_errors") == 0)
    #expect(results.value("unanswered_requests") == player.attempts * results.value("steered_sessions"))
    guard player.name == "dash.js@5.1" else { return }
    let first = try #require(results.requests?.filter { $0.outcome == .unanswered }.map(\.at).min())
    let move = try #require(results.requests?.filter { $0.outcome == .steered }.map(\.at).min())
    #expect(abs((move - first).seconds - 83) < 1)
  }

  /// For each session, the seconds between its first two unanswered requests.
  private static func firstWaits(_ results: PlatformResults) -> [Double] {
    let attempts = Dictionary(
      grouping: results.requests?.filter { $0.outcome == .unanswered } ?? [], by: \.session.number)
    return attempts.values.map { $0.map(\.at.seconds).sorted() }.filter { $0.count > 1 }.map { $0[1] - $0[0] }
  }

  @Test(
    "hls.js waits up to two minutes for a download that has begun, unless a lower rung would end sooner",
    arguments: [
      (#"["4Mbit/s", "4010kbit/s", "4020kbit/s"]"#, true), (#"["100kbit/s", "200kbit/s", "4Mbit/s"]"#, false),
    ])
  func begunDownloads(rungs: String, waits: Bool) throws {
    let results = try Self.watching(
      .exact, Self.failure(), "cdn.edge.sites=1", "player.abr=hls.js@1.6", "player.cmcd_sample=1",
      "catalog.rungs=\(rungs)",
      #"viewers.access=[{"share": 1, "rate": "8Mbit/s"}]"#)
    let gaps = Self.firstWaits(results)
    #expect(gaps.contains { abs($0 - 10) < 0.5 } && gaps.allSatisfy { $0 < 121 }, "\(gaps)")
    #expect(gaps.contains { $0 > 11 && $0 < 60 } != waits && (!waits || gaps.contains { $0 > 110 }), "\(gaps)")
  }

  @Test("Shaka gives up a download that has begun after 5 s, and any other request after 10 s")
  func stalledDownloads() throws {
    let results = try Self.watching(
      .exact, Self.failure(), "cdn.edge.sites=1", "player.abr=shaka@5.2", "player.cmcd_sample=1",
      #"viewers.access=[{"share": 1, "rate": "8Mbit/s"}]"#)
    // Each retry follows a delay of 1 s.
    let waits: [Int] = Set(Self.firstWaits(results).map { Int($0.rounded()) }).sorted()
    #expect(waits == [6, 11])
  }

  @Test("Media3 retries while it has a buffer, and a timeout does not change its pathway", arguments: Fidelity.allCases)
  func media3(fidelity: Fidelity) throws {
    func run(_ steering: String) throws -> PlatformResults {
      try Self.watching(fidelity, Self.failure(), "player.abr=media3", "cdn.steering=\(steering)")
    }
    let late = try run(#"{"detection": "35s", "ttl": "1s"}"#)
    let never = try run(#"{"by": "manifest", "ttl": "1d"}"#)
    #expect(late.value("fatal_errors") == 0 && late.value("steered_sessions") > 5)
    #expect(never.value("fatal_errors") == late.value("steered_sessions") && never.value("steered_sessions") == 0)
  }

  @Test("hls.js avoids a pathway for five minutes after it has failed there", arguments: Fidelity.allCases)
  func penalty(fidelity: Fidelity) throws {
    func returned(within duration: String) throws -> Double {
      let results = try Self.watching(
        fidelity, Self.failure(for: "90s"), "player.abr=hls.js@1.6", "duration=\(duration)",
        #"cdn.steering={"by": "manifest", "ttl": "10s", "detection": "100s"}"#)
      return results.value("returned_sessions") / results.value("steered_sessions")
    }
    #expect(try returned(within: "9min") == 0 && returned(within: "10min") == 1)
  }

  @Test(
    "on a live stream Shaka never gives up, and dash.js lasts longer at low latency", arguments: Fidelity.allCases,
    [("shaka@5.2", "20s", false), ("dash.js@5.1", "20s", true), ("dash.js@5.1", "3s", false)])
  func live(fidelity: Fidelity, stream: (player: String, latency: String, fails: Bool)) throws {
    let results = try Self.watching(
      fidelity, Self.failure(for: "210s"), "player.abr=\(stream.player)", "viewers.premiere=null", "duration=7min",
      #"live=[{"name": "final", "latency": "\#(stream.latency)", "audience": {"viewers": 12, "rise": "10s"}}]"#)
    #expect(results.value("unanswered_requests") > 10 && (results.value("fatal_errors") > 0) == stream.fails)
  }

  @Test("the request log lists timeouts and moves, and changes nothing", arguments: Fidelity.allCases)
  func requestLog(fidelity: Fidelity) throws {
    let plain = try Self.run(fidelity, "cdn.steering={}", Self.failure())
    let logged = try Self.run(fidelity, "cdn.steering={}", Self.failure(), "player.cmcd_sample=1")
    #expect(logged.value("steered_sessions") == plain.value("steered_sessions") && plain.value("steered_sessions") > 0)
    #expect(Double(logged.requests?.count { $0.outcome == .unanswered } ?? 0) == plain.value("unanswered_requests"))
  }

  @Test(
    "viewers who have moved are not counted twice, so neighbours with room need no third-party CDN",
    arguments: Fidelity.allCases)
  func neighboursWithRoom(fidelity: Fidelity) throws {
    let settings = [
      "viewers.earlier=2h", "cdn.edge.sites=2", #"cdn.steering={"above": 0.8, "ttl": "1s", "interval": "30s"}"#,
      #"cdn.providers=[{"name": "second"}]"#, #"cdn.overflow={"above": 0.8}"#, "duration=8min", "warmup=0s",
      "viewers.premiere=null", "viewers.memberships=1000", "cdn.edge.disk=100GB", "network.origin_link=50Gbit/s",
      "fidelity=\(fidelity.rawValue)",
    ]
    // One link can carry the viewers of both sites at 62 %, but not those of three.
    let mbps = Int(try TestPlatform.run(settings).value("edge_gbps") * 1_000 / 0.62)
    let results = try TestPlatform.run(settings + ["network.edge_link=\(mbps)Mbit/s", Self.failure()])
    #expect(
      results.value("steered_sessions") > 50 && results.value("provider_gbps") < 0.005 * results.value("edge_gbps"))
  }

  @Test("the viewers of a failed third-party CDN come back to the own sites", arguments: Fidelity.allCases)
  func provider(fidelity: Fidelity) throws {
    let results = try Self.run(
      fidelity, #"cdn.providers=[{"name": "second"}]"#, #"cdn.overflow={"share": 0.5}"#, #"cdn.steering={"ttl": "1s"}"#,
      Self.failure("provider", #""second""#))
    let traffic = results.timeseries.filter { $0.metric == "provider_gbps" && $0.entity == "all" }.map(\.value)
    #expect(traffic[2] > 0 && traffic[3...5].allSatisfy { $0 < 0.05 * traffic[2] } && traffic[7] > traffic[2])
    #expect(results.value("left_in_stall") == 0 && results.value("unanswered_requests") > 20)
  }

  @Test("a constant share goes to the third-party CDN from the first minute", arguments: Fidelity.allCases)
  func earlierViewers(fidelity: Fidelity) throws {
    let results = try Self.run(
      fidelity, "duration=2min", "viewers.earlier=30min", #"cdn.providers=[{"name": "second"}]"#,
      #"cdn.overflow={"share": 0.5}"#)
    let share = results.value("provider_gbps") / (results.value("provider_gbps") + results.value("edge_gbps"))
    #expect(abs(share - 0.5) < 0.08)
  }
}
