import CDNModel
import NetModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampled viewers below a failing tier or a full upstream link")
struct UpstreamTests {
  private static let platform =
    FullLinkTests.platform + ["duration=8min", #"cdn.regional={"count": 1, "disk": "200GB", "link": "100Gbit/s"}"#]
  private static let narrowOrigin = "network.origin_link=1200Mbit/s"

  private static func failure(_ what: String, _ more: String = "") -> String {
    #"failures=[{"at": "20:03", "what": "\#(what)", "duration": "3min"\#(more)}]"#
  }

  private func run(_ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(TestPlatform.scenario(Self.platform + ["viewers.sample_rate=3"] + overrides), jobs: jobs)
  }

  @Test(
    "the sample is kept, and agrees with exact mode", .long,
    arguments: [
      [failure("regional-cache")], [#"cdn.shield={"disk": "300GB"}"#, failure("shield")], [failure("origin")],
      [failure("origin"), "cdn.origin.on_error=retry"], [failure("origin-link")], [narrowOrigin],
      [narrowOrigin, failure("regional-cache")], [failure("origin-link", #", "remaining": 0.01"#)],
      ["cdn.regional.link=2Gbit/s"], [narrowOrigin, "cdn.edge.session_keys.token=0.1"],
      [narrowOrigin, "cdn.edge.prefetch=1"], ["cdn.edge.lock_timeout=5s"], ["cdn.edge.coalescing=false"],
      [narrowOrigin, #"live=[{"name": "news", "audience": {"viewers": 1000, "rise": "10s", "fall": "10s"}}]"#],
    ])
  func slowTierAgrees(overrides: [String]) throws {
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(sampled.isComplete && sampled.value("viewer_sampled_sites") == 2)
    #expect(abs(sampled.value("byte_hit_ratio") - exact.value("byte_hit_ratio")) < 0.03)
    for (metric, bound) in [
      ("origin_bytes", 0.1), ("edge_gbps", 0.05), ("mean_bitrate_kbps", 0.05), ("concurrency_mean", 0.03),
    ] {
      #expect(abs(sampled.value(metric) / exact.value(metric) - 1) < bound, "\(metric)")
    }
  }

  @Test("threads change no result, and the link is reported full")
  func threads() throws {
    let overrides = [
      Self.narrowOrigin, "viewers.sample_rate=10", "viewers.patience.return_share=0.5", "cdn.steering={}",
      #"failures=[{"at": "20:03", "what": "edge-site", "which": [0], "duration": "1min"}]"#,
    ]
    let (alone, together) = (try run(overrides), try run(overrides, jobs: 3))
    #expect(alone.digest == together.digest && alone.value("viewer_sampled_sites") == 2)
    #expect(alone.timeseries.map(\.value.bitPattern) == together.timeseries.map(\.value.bitPattern))
    #expect(alone.value("origin_full_s") == 360)
  }

  @Test("a visit's miss waits for the round trip of each hop")
  func latencies() throws {
    let overrides = ["network.backhaul_latency=10ms", "cdn.regional.origin_latency=200ms", "cdn.origin.service=50ms"]
    let plan = WorldPlan(testing: try TestPlatform.scenario(Self.platform + overrides))
    let caches = try plan.cachePlan().hierarchy(sites: [0, 1], includesProviders: false)
    let route = FetchRoute(place: 0, backhaul: nil, in: caches, of: plan)
    // Two round trips of 20 and 400 ms, and the service time of that segment.
    let keys = (0..<20).map { SegmentKey(title: 0, representation: 0, segment: $0) }
    let roundTrips = keys.map { route.latency(of: $0, fromTier: 2) - plan.firstByteTimes.time(of: $0) }
    #expect(roundTrips.allSatisfy { $0 == .milliseconds(420) })
  }

  @Test("recorded viewers behind a full link watch for as long as their table says")
  func recordedViewers() throws {
    let sessions = (0..<3_000).map { number in
      var session = ListedSession(arrivedS: Double(number) / 10, site: number % 2)
      (session.title, session.watchS) = (number % 200, 60)
      return session
    }
    let overrides = [
      "fidelity=fast", "duration=5min", "warmup=2min", "output.interval=1min", "viewers.sample_rate=10",
      "network.edge_link=100Gbit/s", "network.origin_link=300Mbit/s", "cdn.edge.disk=50MB",
    ]
    let results = try TestPlatform.run(TestRecord.scenario(sessions, overrides))
    #expect(results.value("viewer_sampled_sites") == 2 && results.value("origin_full_s") > 0)
    // Ten viewers arrive in a second, and each stays for a minute and its start-up.
    #expect((580...680).contains(results.value("concurrency_mean")))
  }

  @Test("a slowed visit keeps the long buffer of hls.js, and does not download it again")
  func longBuffer() throws {
    let results = try run([
      "player.abr=hls.js@1.6:max_rate=1.5Mbit/s", Self.failure("origin", #", "remaining": 0.99"#),
      "viewers.sample_rate=10", "output.interval=1min",
    ])
    let traffic = results.timeseries.filter { $0.metric == "edge_gbps" && $0.entity == "all" }.map(\.value)
    #expect(abs(traffic[3] / traffic[2] - 1) < 0.2)
  }

  @Test("new viewers of a cold title cannot start while the origin is down", .long)
  func slowTierStartsInOutage() throws {
    let overrides = [
      Self.failure("origin"), "cdn.regional=null", "cdn.edge.disk=20GB", "player.abr=throughput",
      "viewers.resume_share=0", "viewers.sample_rate=1", "cdn.sample_rate=61",
    ]
    let (fast, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(exact.value("left_at_startup") > 100)
    #expect(abs(fast.value("left_at_startup") / exact.value("left_at_startup") - 1) < 0.25)
  }

  @Test("a template's dip is its first stretch in a lower quality that counts")
  func dip() {
    let template = PlaybackTemplate(
      choices: (0..<64).map { .init(quality: $0 == 22 ? 0 : (20..<25).contains($0) ? 1 : 2) })
    defer { template.deallocate() }
    let first = template.dip(below: 2, in: 10..<30) { _, _ in true }
    #expect(first?.segments == 20..<25 && first?.quality == 1)
    let deeper = template.dip(below: 2, in: 10..<30) { _, quality in quality == 0 }
    #expect(deeper?.segments == 22..<23 && deeper?.quality == 0)
    #expect(template.dip(below: 2, in: 25..<40) { _, _ in true } == nil)
  }

  @Test("with session keys, an outage costs as many viewers as in exact mode", .long, arguments: [1, 3])
  func slowTierKeysInOutage(rate: Int) throws {
    let overrides = [
      Self.failure("origin").replacing("3min", with: "1min"), "cdn.regional=null", "player.abr=shaka@5.2",
      #"catalog.audio={"rate": "128kbit/s"}"#, "cdn.edge.session_keys.token=0.1", "viewers.sample_rate=\(rate)",
    ]
    let (fast, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(abs(fast.value("fatal_errors") / exact.value("fatal_errors") - 1) < 0.2)
    #expect(abs(fast.value("edge_gbps") / exact.value("edge_gbps") - 1) < 0.05)
  }

  @Test("with a lock timeout, a full link makes the run exact", .long)
  func slowTierLockTimeout() throws {
    let overrides = ["viewers.sample_rate=3", Self.narrowOrigin, "cdn.edge.lock_timeout=5s"]
    let world = try World(
      scenario: TestPlatform.scenario(Self.platform + overrides), pattern: TestPlatform.pattern,
      identity: RunIdentity(seed: 1))
    let record = world.run(jobs: 1)
    #expect(record.restart != nil && record.fastMode == nil && record.reached == .seconds(480))
  }

  @Test("live viewers behind a full backhaul get the bit rate of exact mode", .long)
  func slowTierLiveLag() throws {
    let overrides = [
      "player.abr=hls.js@1.6", "network.backhaul_link=500Mbit/s", "cdn.edge.session_keys.token=0.1",
      "viewers.sample_rate=8",
      #"live=[{"name": "news", "latency": "12s", "audience": {"viewers": 2000, "rise": "10s", "fall": "10s"}}]"#,
    ]
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(sampled.value("viewer_sampled_sites") == 2)
    #expect(abs(sampled.value("mean_bitrate_kbps") / exact.value("mean_bitrate_kbps") - 1) < 0.06)
  }

  @Test("a collapse needs ten minutes of a full link, and counts only the departures in them")
  func collapse() throws {
    func hasOccurred(fullMinutes: Int, departuresPerMinute: Int64) -> Bool {
      var collapse = LinkCollapse()
      collapse.add(.seconds(60), hasFullLink: false, players: 1_000, gaveUp: 500)
      for minute in 1...Int64(fullMinutes) {
        collapse.add(.seconds(60), hasFullLink: true, players: 1_000, gaveUp: 500 + minute * departuresPerMinute)
      }
      return collapse.hasOccurred
    }
    #expect(hasOccurred(fullMinutes: 10, departuresPerMinute: 11))
    #expect(!hasOccurred(fullMinutes: 9, departuresPerMinute: 50))
    #expect(!hasOccurred(fullMinutes: 30, departuresPerMinute: 9))
  }

  @Test("a small run restarts in exact mode after a collapse", .long)
  func slowTierCollapse() throws {
    let overrides = ["viewers.sample_rate=3", "duration=15min", "network.origin_link=100Mbit/s"]
    let world = try World(
      scenario: TestPlatform.scenario(Self.platform + overrides), pattern: TestPlatform.pattern,
      identity: RunIdentity(seed: 1))
    let record = world.run(jobs: 1)
    #expect(record.restart != nil && record.fastMode == nil && record.reached == .seconds(900))
    var options = RunOptions(jobs: 1)
    options.purpose.forcesShortcuts = true
    let forced = world.run(options)
    #expect(forced.restart == nil && forced.unplayed == [.collapse])
  }

  @Test("followers in an empty cache hit, at any sampling rate", .long, arguments: [19, 199])
  func slowTierFollowers(rate: Int) throws {
    let overrides = [
      "cdn.regional=null", "cdn.edge.prefill=empty", "viewers.earlier=0s", "viewers.resume_share=0",
      "catalog.titles=100",
      "viewers.memberships=160000", "network.origin_link=1Gbit/s", "cdn.sample_rate=\(rate)",
    ]
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(sampled.isComplete && abs(sampled.value("edge_gbps") / exact.value("edge_gbps") - 1) < 0.15)
    #expect((0.5...2).contains(sampled.value("rebuffer_ratio") / exact.value("rebuffer_ratio")))
  }

  @Test("fast mode misjudges a premiere whose viewers arrive in an outage of the origin")
  func premiereInOutage() throws {
    let overrides = Self.platform + [#"viewers.premiere={"at": "20:02", "sessions": 3000}"#, Self.failure("origin")]
    func setting(_ more: [String]) throws -> String? {
      try TestPlatform.scenario(overrides + more).settingThatFastModeMisjudges
    }
    #expect(try setting([]) == "a premiere during failures[0]")
    #expect(try setting(["viewers.premiere.at=20:07"]) == nil)
    #expect(try setting(["at=20:00", "rise=10s", "fall=10s"].map { "viewers.premiere.\($0)" }) == nil)
  }

  @Test("audio files that are too short for a sample make no visit give up in an outage")
  func unsampledAudio() throws {
    let viewers = try ["cdn.sample_rate=7", "cdn.sample_rate=61"].map { rate in
      let audio = #"catalog.audio={"rate": "128kbit/s"}"#
      return try run([Self.failure("origin"), audio, rate, "viewers.sample_rate=10"]).value("concurrency_mean")
    }
    #expect(abs(viewers[1] / viewers[0] - 1) < 0.05)
  }

  @Test("an origin that is down sends nothing")
  func silentOrigin() throws {
    let results = try run([Self.failure("origin"), "viewers.sample_rate=10", "output.interval=1min"])
    let traffic = results.timeseries.filter { $0.metric == "origin_gbps" && $0.entity == "all" }.map(\.value)
    #expect(traffic[4] < 0.01 * traffic[2] && traffic[7] > 0)
  }

  @Test("the fitted rate is the capacity over the fetches in flight", arguments: [3.0, 200, 50_000])
  func fittedRate(fetches: Double) throws {
    var link = SampledUpstreamLink(CapacitySchedule(.constant(BitRate(bitsPerSecond: 1e9)), faults: []), ampleRate: 1e9)
    link.begin(SimTime.zero..<SimTime.seconds(8))
    let rate = try #require(link.fittedRate { $0 * fetches })
    #expect(abs(rate * fetches / 1e9 - 1) < 0.03)
    #expect(link.fittedRate { min(0.9e9, $0 * fetches) } == nil)
  }

  @Test(
    "a cluster without services stays in fast mode, and counts the commands of all sites", .long, arguments: [1, 5])
  func slowTierClusterAlone(rate: Int) throws {
    let overrides = [
      "viewers.sample_rate=\(rate)", "cdn.edge.sites=12",
      #"cluster={"resume": {"write_interval": "10s"}, "events": [{"at": "20:04", "action": "kill", "nodes": [0]}]}"#,
    ]
    let (fast, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(fast.isComplete && fast.value("told_sites") == 8)
    for (metric, bound) in [("offset_writes_failed", 0.25), ("positions_unsaved_share", 0.25), ("startup_p50_s", 0.1)] {
      #expect(abs(fast.value(metric) / exact.value(metric) - 1) < bound, "\(metric)")
    }
  }
}
