import CDNModel
@testable import AdaptivePlayers
@testable import PlayerModel
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Live channels on the platform: what exists when, who is how far behind, and what the origin is asked for.
@Suite("Live on the platform")
struct LiveTests {
  private static let stream = #""name": "final", "segment": "2s", "chunk": "500ms", "delay": "0s""#
  /// Players that wait for the same manifest start at the same instant, which tests of the segments' fetches must avoid.
  private static let noManifestWait = "cdn.edge.stale_while_revalidate=1h"

  /// A platform on which nearly everybody watches a channel.
  private static func scenario(
    _ channel: String, viewers: Int = 100, audience: String = "", _ overrides: String...
  ) throws -> Scenario {
    try TestPlatform.scenario(settings(channel, viewers, audience) + overrides)
  }

  /// A run of that platform.
  private static func run(
    _ channel: String, viewers: Int = 100, audience: String = "", _ overrides: String...
  ) throws -> PlatformResults {
    try TestPlatform.run(settings(channel, viewers, audience) + overrides)
  }

  private static func settings(_ channel: String, _ viewers: Int, _ audience: String) -> [String] {
    let crowd = #""audience": { "viewers": \#(viewers), "rise": "20s", "fall": "40s", "drop_out": 0\#(audience) }"#
    return [
      "live=[{ \(stream), \(channel), \(crowd) }]", "viewers.memberships=10", "viewers.premiere=null", "warmup=0s",
      "duration=4min", "player.abr=dash.js@5.1", #"viewers.access=[{ "share": 1, "rate": "20Mbit/s" }]"#,
      "viewers.patience.stall_mean=1h",
    ]
  }

  /// Viewers at once, on average over the minute that ends then.
  private static func watching(_ results: PlatformResults, minute: Double) -> Double {
    results.timeseries.first { $0.metric == "concurrency" && $0.entity == "all" && $0.timeS == minute * 60 }?.value
      ?? .nan
  }

  // MARK: - The edge under a live crowd

  /// Eight viewers of one rendition behind one edge, 40 ms and 50 Mbit/s from the origin, as the reference has them.
  private static func besideReference(_ coalescing: LiveCoalescing, _ channel: String) throws -> PlatformResults {
    try Self.run(
      channel, viewers: 8, "cdn.edge.sites=1", "cdn.edge.live.coalescing=\(coalescing.rawValue)",
      "network.backhaul_latency=20ms", "network.fetch_rate=50Mbit/s", "network.origin_link=50Mbit/s",
      "cdn.origin.service=1ms", "cdn.origin.service_cv=0", "player.abr=fixed:q=0", "warmup=90s",
      "viewers.memberships=0", #"viewers.round_trip={ "mean": "1ms", "cv": 0 }"#)
  }

  @Test(
    "low latency behind one edge: nginx without its lock, with it, and Varnish, as measured with the real ones",
    arguments: [(LiveCoalescing.none, 8.0, 0.53), (.locked, 1, 2.02), (.streamed, 1, 0.06)])
  func coalescing(_ coalescing: LiveCoalescing, requests: Double, late: Double) throws {
    let results = try Self.besideReference(coalescing, #""latency": "3s""#)
    let viewers = Self.watching(results, minute: 3)
    let found = results.value("origin_requests_per_segment")
    #expect(requests == 1 ? found == 1 : abs(found - viewers) < 1, "\(found) for \(viewers) viewers")
    let newest = results.value("newest_late_p50_s")
    #expect(abs(newest / late - 1) < 0.25, "\(newest)")
  }

  @Test(
    "whole segments behind one edge: only who comes before the first answer is complete is a request of their own",
    arguments: [LiveCoalescing.none, .locked, .streamed])
  func wholeSegments(_ coalescing: LiveCoalescing) throws {
    let results = try Self.besideReference(coalescing, #""latency": "8s""#)
    let found = results.value("origin_requests_per_segment")
    #expect(coalescing == .none ? found > 1 && found < Self.watching(results, minute: 3) : found == 1, "\(found)")
  }

  @Test(
    "HLS at low latency: parts that are files are requests of their own, and the whole segment is one more for who is late",
    arguments: Fidelity.allCases)
  func parts(fidelity: Fidelity) throws {
    func run(_ parts: String, audience: String = "") throws -> (requests: Double, bytes: Double) {
      let results = try Self.run(
        #""latency": "3s", "window": "2min", "parts": "\#(parts)""#, viewers: 50, audience: audience,
        "player.abr=hls.js@1.6",
        "cdn.edge.sites=1", "warmup=2min", "viewers.memberships=0", "fidelity=\(fidelity.rawValue)",
        // One quality that anybody could play.
        #"catalog.rungs=["900kbit/s", "400Mbit/s", "500Mbit/s"]"#)
      return (results.value("origin_requests_per_segment"), results.value("origin_bytes"))
    }
    let (ranges, objects) = (try run("ranges"), try run("objects"))
    #expect(abs(ranges.requests - 1) < 0.05 && abs(objects.requests - 4) < 0.1, "\(ranges), \(objects)")
    #expect(abs(objects.bytes / ranges.bytes - 1) < 0.05)
    // Once a minute everybody goes back by 20 s on average, and stays there.
    let back = #", "rewinds": { "per_hour": 60, "distance": "20s", "to_beginning": 0, "come_back": 0 }"#
    let (lateRanges, lateObjects) = (try run("ranges", audience: back), try run("objects", audience: back))
    #expect(abs(lateRanges.requests - 1) < 0.05 && (4.5...5).contains(lateObjects.requests), "\(lateObjects)")
    #expect((1.7...2.05).contains(lateObjects.bytes / lateRanges.bytes), "\(lateObjects), \(lateRanges)")
  }

  @Test("a shield asks the origin once for what two regional caches want")
  func shield() throws {
    let tier = #"{ "disk": "1TB", "link": "10Gbit/s""#
    let regional = "cdn.regional=\(tier), \"count\": 2 }"
    let edge = try Self.scenario(#""latency": "3s""#, "warmup=90s", "player.abr=fixed:q=0", regional)
    let shielded = try Self.scenario(
      #""latency": "3s""#, "warmup=90s", "player.abr=fixed:q=0", regional, "cdn.shield=\(tier) }")
    #expect(try TestPlatform.run(edge).value("origin_requests_per_segment") == 2)
    #expect(try TestPlatform.run(shielded).value("origin_requests_per_segment") == 1)
  }

  @Test("a regional cache asks for a manifest once in its life, for all of its sites", arguments: Fidelity.allCases)
  func regionalManifests(fidelity: Fidelity) throws {
    let results = try Self.run(
      #""latency": "8s", "manifest_update": "4s""#, "warmup=90s", "cdn.edge.sites=2", "player.abr=dash.js@5.1",
      "cdn.edge.live.playlist_ttl=1s", #"cdn.regional={ "disk": "1TB", "link": "10Gbit/s", "count": 1 }"#,
      "fidelity=\(fidelity.rawValue)")
    let (fetches, requests) = (results.value("manifest_fetches"), results.value("manifest_origin_requests"))
    #expect(fetches > 200 && (0.95...1.1).contains(requests / (fetches / 2)), "\(requests) of \(fetches)")
  }

  @Test("a playlist that the edge keeps for a second comes up to a second late to some")
  func keptPlaylists() throws {
    let hls = "player.abr=hls.js@1.6"
    let fresh = try Self.run(#""latency": "8s""#, hls, "warmup=90s")
    let kept = try Self.run(#""latency": "8s""#, hls, "warmup=90s", "cdn.edge.live.playlist_ttl=1s")
    let later = kept.value("newest_late_p50_s") - fresh.value("newest_late_p50_s")
    #expect((0.2...1.5).contains(later), "\(later)")
  }

  @Test(
    "players that read playlists load one a segment, or a part; those that go by the clock the manifest now and then",
    arguments: [("hls.js@1.6", "8s", 2.0), ("hls.js@1.6", "3s", 0.5), ("dash.js@5.1", "8s", 60)])
  func playlists(player: String, latency: String, seconds: Double) throws {
    // One quality that anybody could play: a change would load another playlist.
    func run(_ setting: String) throws -> PlatformResults {
      try Self.run(
        #""latency": "\#(latency)", \#(setting)"#, "player.abr=\(player)", "cdn.edge.sites=1", "warmup=90s",
        "duration=270s", "viewers.memberships=0", "cdn.edge.live.playlist_ttl=1s",
        #"catalog.rungs=["900kbit/s", "400Mbit/s", "500Mbit/s"]"#)
    }
    let results = try run(#""manifest_bytes": "1500B""#)
    let (requests, fetches) = (results.value("manifest_requests"), results.value("manifest_fetches"))
    // 100 viewers for three whole minutes; a playlist is loaded sooner again where nothing was new or the quality changes.
    #expect((0.95...1.25).contains(requests / (100 * 180 / seconds)), "\(requests)")
    // At most one a second, or one blocking reload for each part.
    #expect(fetches > 0 && fetches <= 180 / min(1, seconds) + 1, "\(fetches)")
    // They cost what they weigh, with the headers of their packets.
    let more = results.value("edge_bytes") - (try run(#""manifest_bytes": "0B""#)).value("edge_bytes")
    #expect((0.9...1.2).contains(more / (requests * 1_500)), "\(more)")
    // One site asks the origin itself for all that it does not have.
    #expect(abs(results.value("manifest_origin_requests") - fetches) <= 2)
  }

  @Test("one viewer who asks too early makes everybody late, for as long as the edge remembers the answer")
  func tooEarly() throws {
    func late(_ override: String) throws -> PlatformResults {
      try Self.run(
        #""latency": "8s", "clock_error": "300ms", "too_early": "refused""#, "cdn.edge.sites=1", "warmup=90s",
        override)
    }
    let forgets = try late("cdn.edge.live.not_found_ttl=0s")
    let remembers = try late("cdn.edge.live.not_found_ttl=3s")
    #expect((0.01...0.3).contains(forgets.value("too_early_share")), "\(forgets.value("too_early_share"))")
    #expect(remembers.value("too_early_share") > 0.3, "\(remembers.value("too_early_share"))")
    #expect(remembers.value("newest_late_p50_s") - forgets.value("newest_late_p50_s") > 1)
  }

  @Test("in an advertising break everybody asks for other objects, and each film is fetched once")
  func advertising() throws {
    let films = #""advertising": { "films": 8, "film": "20s", "breaks": [{ "at": "20:02", "length": "1min" }] }"#
    let results = try Self.run(#""latency": "6s", \#(films)"#, "player.abr=fixed:q=0", "cdn.edge.sites=1")
    // Eight films of ten segments, and nobody of 100 viewers misses one.
    #expect(results.value("advertising_requests") == 80, "\(results.value("advertising_requests"))")
    #expect(results.value("origin_requests_per_segment") == 1)
  }

  // MARK: - Latency

  @Test("players of a low-latency channel are at their target, and all others a little behind it")
  func places() throws {
    let low = try Self.run(#""latency": "3s""#, "warmup=90s")
    #expect(abs(low.value("latency_p50_s") - 3) < 0.1, "\(low.value("latency_p50_s"))")
    #expect(low.value("within_target") > 0.99)
    let ordinary = try Self.run(#""latency": "6s""#, "warmup=90s")
    #expect((6...8).contains(ordinary.value("latency_p50_s")), "\(ordinary.value("latency_p50_s"))")
    #expect(ordinary.value("hurried_share") == 0 && low.value("hurried_share") < 0.01)
  }

  @Test("every channel has figures of its own")
  func channels() throws {
    let audience = #""audience": { "viewers": 100, "rise": "20s", "fall": "40s", "drop_out": 0 }"#
    let mobile = #"{ "name": "mobile", "latency": "3s", \#(audience) }"#
    let results = try Self.run(
      #""latency": "6s""#, "warmup=90s", #"live=[\#(mobile), { "name": "main", "latency": "10s", \#(audience) }]"#)
    #expect(abs(results.value("latency_p50_s", entity: "mobile") - 3) < 0.1)
    #expect(results.value("latency_p50_s", entity: "main") > 9.5)
    #expect(results.value("within_target", entity: "mobile") > 0.99)
    let together = results.value("latency_p95_s")
    #expect(together > 9.5 && together <= results.value("latency_p95_s", entity: "main"))
  }

  @Test("after a failure of the link low-latency viewers come back to their target; the others stay late")
  func failure() throws {
    let failure = #"failures=[{ "at": "20:02", "what": "edge-link", "remaining": 0.0001, "duration": "20s" }]"#
    let low = try Self.run(#""latency": "3s""#, "warmup=200s", failure, "cdn.edge.sites=1")
    #expect(low.value("latency_p50_s") < 3.5, "\(low.value("latency_p50_s"))")
    let ordinary = try Self.run(#""latency": "6s""#, "warmup=200s", failure, "cdn.edge.sites=1")
    #expect(ordinary.value("latency_p50_s") > 15, "\(ordinary.value("latency_p50_s"))")
  }

  @Test(
    "while the encoder of a channel is down its viewers stall, some leave, and the others go on behind the gap", .long,
    arguments: [("dash.js@5.1", "3s"), ("dash.js@5.1", "6s"), ("hls.js@1.6", "8s")])
  func slowTierEncoder(player: String, latency: String) throws {
    func run(_ fidelity: Fidelity, _ failure: String, seed: UInt64 = 1) throws -> PlatformResults {
      let scenario = try Self.scenario(
        #""latency": "\#(latency)""#, viewers: 300, "player.abr=\(player)", "viewers.memberships=0", failure,
        "viewers.patience.stall_mean=60s", "fidelity=\(fidelity.rawValue)")
      return try TestPlatform.run(scenario, identity: RunIdentity(seed: seed))
    }
    let failure = #"failures=[{ "at": "20:02", "what": "encoder", "which": ["final"], "duration": "30s" }]"#
    let (whole, exact, fast) = (try run(.exact, "failures=[]"), try run(.exact, failure), try run(.fast, failure))
    #expect(whole.value("left_in_stall") < 5)
    for results in [exact, fast] {
      // Stalls of about half a minute, of which two in five viewers see no end.
      let left = results.value("left_in_stall")
      #expect((0.25...0.5).contains(left / 300), "\(left)")
      #expect(results.value("rebuffer_ratio") > 0.05)
      // Nothing is asked for that was not made.
      #expect(abs(results.value("origin_requests_per_segment") / whole.value("origin_requests_per_segment") - 1) < 0.2)
    }
    #expect(abs(fast.value("left_in_stall") - exact.value("left_in_stall")) <= 3)
    let others = try (2...3).map { (try run(.fast, failure, seed: $0), try run(.exact, failure, seed: $0)) }
    let pairs = [(fast, exact)] + others
    for (metric, most) in [("edge_bytes", 0.01), ("rebuffer_ratio", 0.02), ("latency_p50_s", 0.02)] {
      let ratios = pairs.map { $0.value(metric) / $1.value(metric) }
      #expect(abs(ratios.reduce(0, +) / 3 - 1) < most, "\(metric): \(ratios)")
    }
  }

  @Test("players that go by the clock ask for what is not made, again and again, where the server tells them so")
  func inVain() throws {
    func run(_ player: String, remembers: String = "0s") throws -> PlatformResults {
      try Self.run(
        #""latency": "6s", "too_early": "refused""#, "cdn.edge.sites=1", "viewers.memberships=0",
        "player.abr=\(player)",
        "cdn.edge.live.not_found_ttl=\(remembers)",
        #"failures=[{ "at": "20:02", "what": "encoder", "duration": "30s" }]"#)
    }
    let clock = try run("fixed:q=0")
    // Once a second for half a minute, beside a segment every other second in the three minutes for which all are there.
    #expect((0.23...0.3).contains(clock.value("too_early_share")), "\(clock.value("too_early_share"))")
    #expect(try run("hls.js@1.6").value("too_early_share") == 0, "playlists do not list what is not there")
    let asked = clock.value("origin_requests_per_segment")
    let remembered = try run("fixed:q=0", remembers: "3s").value("origin_requests_per_segment")
    #expect(remembered < 1.3 && asked > 3, "\(remembered), \(asked) where the edge forgets it at once")
  }

  @Test("a break that begins while the encoder is down begins with its return", arguments: ["held", "refused"])
  func breakInGap(tooEarly: String) throws {
    let films = #""advertising": { "films": 8, "film": "20s", "breaks": [{ "at": "20:02:10", "length": "1min" }] }"#
    let results = try Self.run(
      #""latency": "3s", "clock_error": "200ms", "too_early": "\#(tooEarly)", \#(films)"#,
      #"failures=[{ "at": "20:02", "what": "encoder", "duration": "30s" }]"#)
    // Half a minute without a picture for everybody, films or not.
    #expect((0.1...0.25).contains(results.value("rebuffer_ratio")), "\(results.value("rebuffer_ratio"))")
    #expect(results.value("latency_p50_s") > 0)
  }

  @Test("a chunk is ready when its last picture is encoded, and a segment with its last chunk")
  func existence() throws {
    let scenario = try Self.scenario(#""start": "20:01", "length": "2min", "latency": "3s""#)
    let stream = scenario.liveStreams[0]
    #expect(stream.segmentCount == 60 && stream.begins == .seconds(60))
    #expect(stream.chunksReady(ofSegment: 3, at: .seconds(66.4)) == 0)
    #expect(stream.chunksReady(ofSegment: 3, at: .seconds(66.5)) == 1)
    #expect(stream.chunksReady(ofSegment: 3, at: .seconds(80)) == 4)
    #expect(stream.bytes(ofChunks: 0, upTo: 4, segment: 1_001) == 1_001)
  }

  // MARK: - The crowd

  @Test("as many come as the scenario says, within the minutes that it says")
  func arrivals() throws {
    let scenario = try Self.scenario(#""start": "20:01", "latency": "6s""#, viewers: 100_000)
    let catalog = Catalog(
      CatalogInputs(settings: scenario.catalog, media: TestPlatform.pattern, seed: 1, live: scenario.liveTitles))
    let processes = LiveCrowd.processes(
      of: scenario, site: 0, share: 1, catalog: catalog, audience: RegionalAudience(scenario.viewers, catalog),
      players: nil, identity: RunIdentity(seed: 1))
    var arrivals = try #require(processes.first).arrivals
    var times: [SimTime] = []
    while let time = arrivals.next() { times.append(time) }
    // Half of them at each of two sites.
    #expect(processes.count == 1)
    #expect(times.count == 50_000)
    #expect(times.allSatisfy { $0 >= .seconds(60) && $0 <= .seconds(120) })
  }

  @Test("half of them leave at half-time, and most of these come back")
  func halfTime() throws {
    let halfTime = #", "half_time": { "at": "20:03", "length": "4min", "leave": 0.5, "come_back": 0.8 }"#
    let results = try Self.run(
      #""latency": "12s""#, viewers: 1_000, audience: halfTime, "duration=10min", "live[0].segment=4s")
    let (before, during, after) = (
      Self.watching(results, minute: 3), Self.watching(results, minute: 6), Self.watching(results, minute: 10)
    )
    #expect(abs(during / before - 0.5) < 0.05 && abs(after / before - 0.9) < 0.05, "\(before), \(during), \(after)")
  }

  @Test("viewers of a lost site keep their place at another one")
  func lostSite() throws {
    let results = try Self.run(
      #""latency": "3s""#, "cdn.edge.sites=3", #"cdn.steering={ "detection": "1s", "ttl": "1s" }"#,
      #"failures=[{ "at": "20:02", "what": "edge-site", "which": [0], "duration": "1min", "refuses": true }]"#)
    #expect(results.value("left_in_stall") == 0 && results.value("latency_p95_s") < 8)
    #expect(results.played[0].snapshots.last?.totals.steeredAway ?? 0 > 15)
  }

  // MARK: - Time shift

  @Test("who begins at the beginning stays as far back, and is told apart from those at the live edge")
  func timeShift() throws {
    func run(_ share: String) throws -> PlatformResults {
      try Self.run(#""window": "10min", "latency": "6s""#, audience: #", "from_beginning": \#(share)"#)
    }
    let (all, half) = (try run("1"), try run("0.5"))
    #expect(all.value("time_shift_mean_s") > 500, "\(all.value("time_shift_mean_s"))")
    #expect(all.value("time_shifted_share") == 1 && all.value("latency_p50_s").isNaN)
    #expect(abs(half.value("time_shifted_share") - 0.5) < 0.1 && half.value("latency_p95_s") < 9)
  }

  @Test(
    "who goes back to see a scene again is as late for as long, and returns to the live edge", .long,
    arguments: Fidelity.allCases)
  func slowTierRewinds(fidelity: Fidelity) throws {
    let rewinds = #", "rewinds": { "per_hour": 30, "distance": "40s", "to_beginning": 0, "come_back": 1 }"#
    let results = try Self.run(
      #""latency": "3s", "window": "10min""#, viewers: 400, audience: rewinds, "live[0].chunk=1s", "duration=14min",
      "warmup=4min",
      "fidelity=\(fidelity.rawValue)")
    // Two minutes at the live edge by turns with 40 s further back; who is back twice as long has twice the time to be met.
    let share = results.value("time_shifted_share")
    #expect(abs(share / 0.25 - 1) < 0.1, "\(share)")
    #expect(abs(results.value("time_shift_mean_s") / 83 - 1) < 0.1, "\(results.value("time_shift_mean_s"))")
    #expect(abs(results.value("latency_p50_s") - 3) < 0.1 && results.value("latency_p95_s") < 5)
  }

  @Test("segments from before the first viewer came are not with the edge", arguments: Fidelity.allCases)
  func olderSegments(fidelity: Fidelity) throws {
    func fetches(_ audience: String) throws -> Double {
      let results = try Self.run(
        #""latency": "6s", "window": "5min""#, audience: audience, "player.abr=fixed:q=0", "cdn.edge.sites=1",
        "viewers.memberships=0", "fidelity=\(fidelity.rawValue)")
      return Double(results.observed.total.live.fetches)
    }
    let still = try fetches("")
    let back = try fetches(#", "rewinds": { "per_hour": 20, "to_beginning": 1, "come_back": 0 }"#)
    // Four minutes of 2 s segments as they are made; and as many again that were there before.
    #expect((115...125).contains(still) && (210...260).contains(back), "\(still), \(back)")
  }

  // MARK: - The rest of the platform

  @Test("threads change nothing, whether viewers take turns or run ahead of the clock", arguments: Fidelity.allCases)
  func reproducible(fidelity: Fidelity) throws {
    let scenario = try Self.scenario(#""latency": "3s""#, viewers: 60, "fidelity=\(fidelity.rawValue)")
    #expect(try TestPlatform.run(scenario, jobs: 2).digest == TestPlatform.run(scenario).digest)
  }

  /// What viewers see has to be the same whether they take turns or run ahead: channel, settings, and the link of a site.
  @Test(
    "viewers who run ahead of the clock get the same from the same edge", .long,
    arguments: [
      (#""latency": "6s""#, "player.abr=dash.js@5.1", "100Gbit/s", false),
      (#""latency": "6s""#, "player.abr=dash.js@5.1", "750Mbit/s", true),
      (#""latency": "3s""#, "player.abr=dash.js@5.1", "100Gbit/s", false),
      (#""latency": "3s""#, "cdn.edge.live.coalescing=locked", "100Gbit/s", false),
      (#""latency": "8s""#, "player.abr=hls.js@1.6", "100Gbit/s", false),
    ])
  func slowTierAhead(channel: String, setting: String, link: String, takesTurns: Bool) throws {
    // On a full link one segment a moment later changes all that comes after it.
    let (chance, seeds): (Double, [UInt64]) = takesTurns ? (10, [1, 2, 3]) : (1, [1])
    func runs(_ fidelity: Fidelity) throws -> [PlatformResults] {
      let scenario = try Self.scenario(
        channel, viewers: 300, setting, "network.edge_link=\(link)", "fidelity=\(fidelity.rawValue)",
        "network.origin_link=1Tbit/s", #"cdn.regional={ "disk": "1TB", "link": "1Tbit/s", "count": 1 }"#)
      return try seeds.map { try TestPlatform.run(scenario, identity: RunIdentity(seed: $0)) }
    }
    let (references, predicted) = (try runs(.exact), try runs(.fast))
    let (exact, fast) = (references[0], predicted[0])
    #expect((fast.value("repeated_share") > 0.5) == takesTurns, "\(fast.value("repeated_share"))")
    #expect(abs(exact.value("hit_ratio") - fast.value("hit_ratio")) < 0.001 * chance)
    for (metric, most) in [
      ("edge_bytes", 0.002), ("origin_bytes", 0.02), ("mean_bitrate_kbps", 0.003), ("startup_mean_s", 0.03),
      ("latency_p50_s", 0.01), ("latency_p95_s", 0.02), ("newest_late_p50_s", 0.05),
      ("origin_requests_per_segment", 0.02), ("manifest_requests", 0.01), ("manifest_fetches", 0.05),
    ] {
      let ratios = zip(predicted, references).map { $0.value(metric) / $1.value(metric) }
      #expect(abs(ratios.reduce(0, +) / Double(ratios.count) - 1) < most * chance, "\(metric): \(ratios)")
    }
  }

  @Test(
    "others are expected to ask for a segment as they did for the one a stretch before; nobody waits for themselves")
  func firstRequests() throws {
    let scenario = try Self.scenario(#""latency": "6s""#)
    let catalog = Catalog(
      CatalogInputs(settings: scenario.catalog, media: TestPlatform.pattern, seed: 1, live: scenario.liveTitles))
    let programme = try #require(LiveProgramme(scenario: scenario, catalog: catalog, identity: RunIdentity(seed: 1)))
    let stream = programme.stream(ofTitle: programme.firstTitle)
    func key(_ segment: Int) -> SegmentKey {
      SegmentKey(title: programme.firstTitle, representation: 0, segment: segment)
    }
    var requests = LiveFirstRequests()
    requests.reach(.seconds(60))
    // In the second minute cache 1 asks for every third segment after 0.4 s, cache 2 for every sixth after 0.1 s.
    let first = stream.wholeSegments(at: .seconds(60))
    for segment in first - 1..<first + 30 where segment % 3 == 0 {
      var request = FirstRequest(by: 1, at: stream.ready(segment: segment) + .milliseconds(400))
      if segment % 6 == 0 { request.note(by: 2, at: stream.ready(segment: segment) + .milliseconds(100)) }
      requests.note(request, for: key(segment))
    }
    requests.reach(.seconds(120))
    for segment in first + 30..<first + 60 {
      let asked = stream.ready(segment: segment) + .milliseconds(700)
      func wait(of asker: UInt32) -> SimDuration {
        requests.expected(key(segment), of: stream, by: asked, asker: asker) - stream.ready(segment: segment)
      }
      #expect(wait(of: 1) == .milliseconds(segment % 6 == 0 ? 100 : 700))
      #expect(wait(of: 2) == .milliseconds(segment % 3 == 0 ? 400 : 700))
      #expect(wait(of: 3) == .milliseconds(segment % 6 == 0 ? 100 : segment % 3 == 0 ? 400 : 700))
    }
  }

  @Test("a regional cache that serves one site gets live segments no sooner because viewers run ahead of the clock")
  func onlySite() throws {
    func run(_ fidelity: Fidelity) throws -> PlatformResults {
      try Self.run(
        #""latency": "6s""#, viewers: 1_200, "network.edge_link=1500Mbit/s", "fidelity=\(fidelity.rawValue)",
        #"cdn.regional={ "disk": "1TB", "link": "1Tbit/s", "count": 2, "origin_latency": "100ms" }"#)
    }
    let (exact, fast) = (try run(.exact), try run(.fast))
    for (metric, most) in [("coalesced", 0.05), ("newest_late_p50_s", 0.03)] {
      let (one, other) = (exact.value(metric), fast.value(metric))
      #expect(abs(other / one - 1) < most, "\(metric): \(one) in turns, \(other) ahead")
    }
  }

  @Test("segments that outlast nginx's lock: who asks alone then is one miss, and gets all of it, either way")
  func longSegments() throws {
    let channel = """
      live=[{"name": "final", "segment": "6s", "chunk": "500ms", "latency": "8s",
        "audience": {"viewers": 400, "rise": "30s", "fall": "1min"}}]
      """
    let runs = try Fidelity.allCases.map { fidelity in
      try TestPlatform.run([
        channel, "cdn.edge.live.coalescing=locked", "viewers.memberships=10", "viewers.premiere=null",
        "duration=5min",
        "player.abr=dynamic", #"viewers.access=[{ "share": 1, "rate": "20Mbit/s" }]"#, "network.edge_link=600Mbit/s",
        "network.origin_link=100Gbit/s", "fidelity=\(fidelity.rawValue)",
      ])
    }
    for run in runs {
      #expect(run.value("left_in_stall") < 10 && run.value("hit_ratio") < 0.8)
      #expect(abs(run.value("hit_ratio") + run.value("origin_requests") / run.value("requests") - 1) < 0.03)
    }
    #expect(abs(runs[0].value("hours_played") / runs[1].value("hours_played") - 1) < 0.01)
  }

  @Test("behind the lock each request is one hit or one miss, also where a slow origin outlasts it")
  func slowOriginAtLock() throws {
    let run = try Self.run(
      #""latency": "20s""#, viewers: 60, "cdn.edge.live.coalescing=locked", "cdn.origin.service=6s",
      "cdn.origin.service_cv=0", "viewers.patience.lost_per_second=0", "viewers.patience.stall_mean=1h",
      Self.noManifestWait)
    #expect(run.value("hit_ratio") < 0.8)
    #expect(abs(run.value("hit_ratio") + run.value("origin_requests") / run.value("requests") - 1) < 0.03)
  }

  @Test("who leaves while the services do not answer has never had a seat")
  func leavesAtTheDoor() throws {
    let run = try Self.run(
      #""latency": "6s""#, viewers: 60, "services={}", "viewers.services.timeout=10ms", "viewers.services.retries=0")
    #expect(run.value("left_at_startup") > 30)
  }

  @Test("who leaves in a stall has fallen behind until then, however long the windows of the tables are")
  func latencyUntilLeaving() throws {
    let means = try ["5s", "4min"].map { interval in
      try Self.run(
        #""latency": "6s""#, viewers: 60, "viewers.patience.stall_mean=30s", "output.interval=\(interval)",
        #"failures=[{"at": "20:02", "what": "edge-link", "remaining": 0, "duration": "100s"}]"#
      ).value("latency_mean_s")
    }
    #expect(means[0] > 8 && abs(means[1] / means[0] - 1) < 0.06, "\(means)")
  }

  @Test("the first of a crowd, a few at each site, start as soon and stay as near as event by event")
  func firstOfCrowd() throws {
    func run(_ fidelity: Fidelity) throws -> [PlatformResults] {
      let settings =
        Self.settings(#""latency": "8s""#, 600, #", "at": "20:01""#) + [
          "cdn.edge.sites=8", "duration=150s", Self.noManifestWait,
          "fidelity=\(fidelity.rawValue)", "network.edge_link=100Gbit/s", "network.origin_link=100Gbit/s",
          #"cdn.regional={ "disk": "1TB", "link": "1Tbit/s", "count": 1, "origin_latency": "100ms" }"#,
        ]
      return try (1...3).map { try TestPlatform.run(settings, identity: RunIdentity(seed: $0)) }
    }
    let (exact, fast) = (try run(.exact), try run(.fast))
    for metric in ["startup_mean_s", "latency_mean_s"] {
      let ratio = fast.reduce(0) { $0 + $1.value(metric) } / exact.reduce(0) { $0 + $1.value(metric) }
      #expect(abs(ratio - 1) < 0.005, "\(metric)")
    }
  }

  @Test(
    "where one request changes what the others get, viewers take turns, and the run says so",
    arguments: [
      (#""latency": "8s""#, "cdn.edge.coalescing=false"), (#""latency": "8s""#, "cdn.edge.live.coalescing=none"),
    ])
  func waits(channel: String, setting: String) throws {
    let results = try Self.run(channel, viewers: 60, setting, "fidelity=fast")
    #expect(results.value("kept_exact") == 1)
  }

  @Test("a tenth of the viewers on a tenth of the links sees the same")
  func thinned() throws {
    let edge = "network.edge_link=700Mbit/s"
    let whole = try Self.run(#""latency": "6s""#, viewers: 2_000, edge)
    let thin = try Self.run(#""latency": "6s""#, viewers: 2_000, edge, "scale.viewers=0.2")
    #expect(abs(thin.value("sessions") / whole.value("sessions") - 0.2) < 0.03)
    for metric in ["mean_bitrate_kbps", "latency_p50_s", "edge_utilisation"] {
      let (one, other) = (whole.value(metric), thin.value(metric))
      #expect(abs(one / other - 1) < 0.1, "\(metric): \(one), \(other)")
    }
  }

  @Test(
    "what cannot be is refused with its place",
    arguments: [
      (#""latency": "1s", "delivery": "segments""#, "latency"), (#""chunk": "700ms", "latency": "3s""#, "chunk"),
      (#""latency": "70s""#, "window"), (#""start": "21:00", "latency": "6s""#, "start"),
      (
        #""start": "20:05", "latency": "6s", "advertising": { "breaks": [{ "at": "20:06" }, { "at": "20:03" }] }"#,
        "(live[0].advertising.breaks[1].at): the channel is not on air at that time"
      ),
      (
        #""latency": "6s", "advertising": { "breaks": [{ "at": "20:03" }, { "at": "20:02" }] }"#,
        "(live[0].advertising.breaks[1].at): overlaps break 0"
      ),
    ])
  func refused(channel: String, place: String) throws {
    let error = try #require(throws: InputError.self) {
      _ = try TestPlatform.scenario(#"live=[{ "name": "a", \#(channel) }]"#)
    }
    #expect("\(error)".contains(place), "\(error)")
  }
}
