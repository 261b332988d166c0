import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Errors of the origin at the player")
struct UpstreamErrorTests {
  /// Patient viewers of dash.js, whose caches hold next to nothing.
  private static let platform = [
    "duration=7min", "viewers.premiere=null", "viewers.memberships=600", "viewers.earlier=1h", "cdn.edge.disk=20MB",
    "network.origin_link=10Gbit/s", "player.abr=dash.js@5.1", "viewers.patience.stall_mean=1h",
  ]
  private static let errors = #"failures=[{"at": "20:03", "what": "origin", "duration": "150s"}]"#
  private static let silence = #"failures=[{"at": "20:03", "what": "origin-link", "remaining": 0, "duration": "200s"}]"#
  private static let live = ["viewers.memberships=0", #"live=[{"name": "news", "audience": {"viewers": 60}}]"#]

  @Test(
    "players give up during an outage; if the edge holds their requests, by their timeouts",
    arguments: [
      [errors], [errors, "fidelity=fast"], [errors, #"cdn.regional={"count": 1, "disk": "20MB"}"#], [silence],
      [errors, "player.abr=hls.js@1.6"] + live,
    ])
  func outage(overrides: [String]) throws {
    let passed = try TestPlatform.run(Self.platform + overrides)
    let held = try TestPlatform.run(Self.platform + overrides + ["cdn.origin.on_error=retry"])
    #expect(passed.value("fatal_errors") > 25 && held.value("unanswered_requests") > 25)
  }

  @Test("retries hide an outage of a second")
  func shortOutage() throws {
    let results = try TestPlatform.run(Self.platform + [Self.errors, "failures.0.duration=1s"])
    #expect(results.value("origin_failures") > 5 && results.value("fatal_errors") == 0)
  }

  /// One site without a cache, fast lines and the five renditions with which the real players were measured.
  private static func run(_ player: String, outage: String, remaining: Double = 0, _ more: [String] = []) throws
    -> PlatformResults
  {
    let sizes = [400, 1_000, 2_000, 3_500, 5_000].map { [Int64($0) * 500] }
    let scenario = try TestPlatform.scenario(
      platform + [
        "player.abr=\(player)", "player.cmcd_sample=1", "cdn.edge.sites=1", "catalog.rungs=[]", "catalog.titles=500",
        #"viewers.access=[{"share": 1, "rate": "50Mbit/s"}]"#, "network.edge_link=10Gbit/s", "cdn.edge.prefill=empty",
        #"failures=[{"at": "20:03", "what": "origin", "duration": "\#(outage)", "remaining": \#(remaining)}]"#,
      ] + more)
    let pattern = SegmentPattern(segmentDuration: .seconds(4), videoBytes: sizes, audioBytes: [0])
    let world = try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
    return try PlatformResults(world.run(.cutShort()))
  }

  /// For each session that was playing and then only got errors, the times of its failed requests.
  private static func failedAttempts(_ results: PlatformResults) -> [[Double]] {
    Dictionary(grouping: results.requests ?? [], by: \.session.identifier).values.compactMap { requests in
      let failed = requests.sorted { $0.at > $1.at }.prefix { $0.ending == .givenUp }.reversed()
      guard failed.count > 1, failed.count < requests.count else { return nil }
      return failed.map(\.at.seconds)
    }
  }

  private static func median(_ values: [Double]) throws -> Double {
    try #require(values.count > 20)
    return values.sorted()[values.count / 2]
  }

  /// The real players ran in Chromium against a server that answered 503.
  ///
  /// Shaka reports its error a second later.
  @Test(
    "on demand, players give up when the real ones did, within 20 %",
    arguments: [("dash.js@5.1", 3.0, 0.0), ("shaka@5.2", 11, 1), ("hls.js@1.6", 32, 0)])
  func timeToGiveUp(player: String, realS: Double, reportS: Double) throws {
    let results = try Self.run(player, outage: "150s")
    let modelS = try Self.median(Self.failedAttempts(results).map { $0[$0.count - 1] - $0[0] }) + reportS
    #expect(abs(modelS / realS - 1) < 0.2 && results.value("fatal_errors") > 25, "\(modelS)")
  }

  @Test("live hls.js gives up 19 s into an outage, within 20 %, because its playlists fail too")
  func livePlaylists() throws {
    let results = try Self.run("hls.js@1.6", outage: "150s", Self.live)
    // The request log has no playlists, so the time follows from the fatal errors of runs that end earlier.
    let watching = Double(
      Set((results.requests ?? []).filter { (170..<180).contains($0.at.seconds) }.map(\.session.identifier)).count)
    let failed = try [195, 203].map {
      try Self.run("hls.js@1.6", outage: "150s", Self.live + ["duration=\($0)s"]).value("fatal_errors")
    }
    #expect(failed[0] < watching / 2 && failed[1] > watching / 2, "\(failed) of \(watching)")
    #expect(results.value("fatal_errors") > 25)
  }

  @Test(
    "live players go on: hls.js skips segments, Shaka retries, and dash.js waits for its window",
    arguments: [("hls.js@1.6", true), ("shaka@5.2", false), ("dash.js@5.1", true)])
  func liveRecovery(player: String, jumps: Bool) throws {
    let results = try Self.run(player, outage: "36s", Self.live + ["cdn.edge.stale_if_error=1h"])
    let resumed = Set(
      (results.requests ?? []).filter { $0.at.seconds > 300 && $0.ending == .completed }.map(\.session.identifier))
    let playing = (results.requests ?? []).filter { (170..<180).contains($0.at.seconds) }.map(\.session.identifier)
    #expect(playing.count(where: resumed.contains) * 10 > playing.count * 7)
    #expect((results.value("jumps_per_hour") > 0) == jumps)
  }

  @Test("hls.js and Media3 play through an outage of 20 s", arguments: ["hls.js@1.6", "media3"])
  func outlasts(player: String) throws {
    let results = try Self.run(player, outage: "20s")
    #expect(results.value("origin_failures") > 100 && results.value("fatal_errors") < 10)
  }

  @Test(
    "Shaka and Media3 outlast scattered errors on lower renditions, and then return",
    arguments: ["shaka@5.2", "media3"], Fidelity.allCases)
  func exclusions(player: String, fidelity: Fidelity) throws {
    let results = try Self.run(player, outage: "2min", remaining: 0.8, ["fidelity=\(fidelity.rawValue)"])
    func topShare(_ seconds: Range<Double>) -> Double {
      let requests = (results.requests ?? []).filter { seconds ~= $0.at.seconds }
      return Double(requests.count { $0.key.representation == 4 }) / Double(requests.count)
    }
    // A manifest has only one retry, so some starts fail.
    let failedStarts = results.sessions.count { $0.startupDelay == nil && $0.arrivedAt.seconds < 300 }
    #expect(results.value("fatal_errors") - Double(failedStarts) < 3)
    #expect(topShare(220..<300) < topShare(120..<180) - 0.1 && topShare(380..<420) > topShare(120..<180) - 0.1)
  }

  private static let audio = ["catalog.audio.rate=128kbit/s", "viewers.memberships=1000", "cdn.edge.disk=1GB"]

  /// Two errors in a row among 30 segments stop 1 - 0.96^30 of the players, or 71 %; 7 of 10 real ones stopped.
  @Test("Shaka stops on errors of its only audio track", arguments: [Fidelity.exact, .fast])
  func audioErrors(fidelity: Fidelity) throws {
    let results = try Self.run(
      "shaka@5.2", outage: "2min", remaining: 0.8, Self.audio + ["fidelity=\(fidelity.rawValue)"])
    #expect((0.45...0.95).contains(results.value("fatal_errors") / results.value("concurrency_peak")))
  }

  @Test("hls.js and Media3 outlast scattered errors of audio", arguments: ["hls.js@1.6", "media3"])
  func audioRetries(player: String) throws {
    #expect(try Self.run(player, outage: "2min", remaining: 0.8, Self.audio).value("fatal_errors") < 4)
  }

  @Test(
    "while only some fetches of live segments fail, each error reaches one request, and nobody is left waiting",
    arguments: [
      "cdn.edge.live.coalescing=streamed", "cdn.edge.live.coalescing=locked", "cdn.edge.live.coalescing=none",
      #"cdn.regional={"count": 1, "disk": "20MB"}"#,
    ])
  func liveWaiters(cache: String) throws {
    let results = try Self.run("shaka@5.2", outage: "2min", remaining: 0.8, Self.live + [cache, "cdn.edge.sites=2"])
    let failed = (results.requests ?? []).count { $0.ending == .givenUp && (180..<301).contains($0.at.seconds) }
    #expect(failed > 0 && Double(failed) <= results.value("origin_failures") + 2)
    #expect(results.value("rebuffer_ratio") < 0.005 && results.value("fatal_errors") == 0)
  }
}
