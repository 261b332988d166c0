import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampled viewers on full links")
struct FullLinkTests {
  /// Two sites whose 800 viewers each want about 3.5 Gbit/s.
  static let platform = [
    "fidelity=fast", "duration=12min", "warmup=2min", "viewers.premiere=null", "viewers.earlier=1h",
    "viewers.memberships=30000", "viewers.sessions_per_day=6", "catalog.titles=400",
    #"catalog.lengths=[{"share": 1, "mean": "30min"}]"#, "catalog.complexity_cv=0.35",
    #"catalog.rungs=["900kbit/s", "2500kbit/s", "5800kbit/s"]"#, "player.abr=media3",
    #"viewers.access=[{"share": 3, "rate": "8Mbit/s", "rate_cv": 0.3}, {"share": 7, "rate": "50Mbit/s", "rate_cv": 0.3}]"#,
    "network.edge_link=40Gbit/s", "network.origin_link=100Gbit/s", "cdn.edge.sites=2", "cdn.edge.disk=150GB",
    "cdn.sample_rate=7", "cdn.history=0s",
  ]
  private static let vendor = #"cdn.providers=[{"name": "vendor"}]"#
  private static let outage = #"failures=[{"at": "20:04", "what": "edge-site", "which": [0], "duration": "4min"}]"#
  private static let fullLink = ["network.edge_link=2500Mbit/s"]

  private func run(rate: Int, _ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(
      TestPlatform.scenario(Self.platform + ["viewers.sample_rate=\(rate)"] + overrides), jobs: jobs)
  }

  @Test(
    "one viewer in five gives the traffic and the bit rate of everyone played", .long,
    arguments: [
      fullLink, [#"network.shared_links=[{"name": "ix", "capacity": "4Gbit/s", "sites": ["edge-0", "edge-1"]}]"#],
      [#"failures=[{"at": "20:04", "what": "edge-link", "which": [0], "remaining": 0.005, "duration": "4min"}]"#],
      [outage], [outage, #"cdn.steering={"ttl": "10s"}"#, "network.edge_link=5Gbit/s"],
      [vendor, #"cdn.overflow={"above": 0.05}"#],
      [#"cdn.edge.sites=[{"link": "3Gbit/s"}, {}]"#, #"cdn.steering={"above": 0.7, "by": "manifest", "ttl": "30s"}"#],
      [#"cdn.hot_titles={"share": 0.2}"#],
    ])
  func slowTierAgrees(overrides: [String]) throws {
    let (whole, sampled) = (try run(rate: 1, overrides), try run(rate: 5, overrides))
    #expect(whole.isComplete && sampled.isComplete && sampled.value("viewer_sampled_sites") == 2)
    #expect(abs(sampled.value("byte_hit_ratio") - whole.value("byte_hit_ratio")) < 0.02)
    for (metric, bound) in [
      ("edge_bytes", 0.04), ("origin_bytes", 0.07), ("concurrency_mean", 0.04), ("mean_bitrate_kbps", 0.08),
    ] {
      #expect(abs(sampled.value(metric) / whole.value(metric) - 1) < bound, "\(metric)")
    }
    let calm = try run(rate: 5, [])
    #expect(calm.value("edge_bytes") > 1.03 * whole.value("edge_bytes") || sampled.value("steered_sessions") > 100)
  }

  @Test("viewers of one title share a rendition on a full link more often if their players follow the throughput alone")
  func spreadOfRenditions() throws {
    /// The share of the viewers that has the most common rendition of its title.
    func agreement(_ player: String) throws -> Double {
      let scenario = try TestPlatform.scenario(Self.platform + ["player.abr=\(player)"])
      let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
      let pace = VisitRun.Pace(at: .zero, step: .seconds(4))
      var runs = (0..<4_000).map { (number: Int) in
        var run = VisitRun(
          next: SegmentKey(title: number % 100, representation: 2, segment: 0), count: 10, download: pace,
          playback: pace)
        run.session = VisitRef(slot: UInt32(number), serial: 1)
        run.setSize(from: catalog)
        return run
      }
      let wanted = runs.reduce(0.0) { $0 + Double($1.bytes) }
      BitRateCeiling(PlayerProfile(scenario: scenario, catalog: catalog), windowStart: .zero)
        .lower(&runs, from: wanted, to: 0.6 * wanted)
      var counts = [[Int]](repeating: [0, 0, 0], count: 100)
      for run in runs { counts[run.next.title][run.next.representation] += 1 }
      return Double(counts.compactMap { $0.max() }.reduce(0, +)) / Double(runs.count)
    }
    let (alike, spread) = (try agreement("throughput"), try agreement("dash.js"))
    #expect(alike > 0.93 && spread < alike - 0.08)
  }

  @Test(
    "players switch down when the origin serves them over a full link, whether everyone is played or a sample", .long)
  func slowTierFullOrigin() throws {
    let overrides = [
      #"cdn.hot_titles={"share": 0.05}"#, "cdn.edge.disk=2TB", "cdn.edge.prefill=popular",
      "network.origin_link=3Gbit/s",
    ]
    let whole = try run(rate: 1, overrides + ["fidelity=exact"])
    let sampled = try run(rate: 5, overrides)
    #expect(whole.isComplete && sampled.isComplete && sampled.value("viewer_sampled_sites") == 2)
    #expect(whole.value("origin_peak_gbps") > 2.9 && whole.value("rebuffer_ratio") < 0.01)
    for (metric, bound) in [("origin_bytes", 0.06), ("mean_bitrate_kbps", 0.08)] {
      #expect(abs(sampled.value(metric) / whole.value(metric) - 1) < bound, "\(metric)")
    }
  }

  @Test("a full link carries no more than it can, and its results do not depend on the threads")
  func capacity() throws {
    let overrides = Self.fullLink + [Self.vendor, #"cdn.overflow={"share": 0.1}"#]
    let (alone, together) = (try run(rate: 20, overrides), try run(rate: 20, overrides, jobs: 3))
    #expect((0.97...1.000_001).contains(alone.value("edge_utilisation_peak")))
    #expect(alone.value("sampled_sites_over_link") == 2 && alone.value("sampled_sites_steered") == 2)
    #expect(
      (alone.summary + alone.timeseries).map(\.value.bitPattern)
        == (together.summary + together.timeseries).map(\.value.bitPattern))
  }

  @Test("a nearly full link with fewer than 100 players is reported, and an ample one is not")
  func fewPlayers() throws {
    #expect(try run(rate: 20, Self.fullLink).value("sampled_links_few_players") == 2)
    #expect(try run(rate: 20, []).value("sampled_links_few_players") == 0)
  }

  @Test("live visits give up as many downloads as live players, of their size, and visits on demand give up none")
  func abandonedLiveDownloads() throws {
    let scenario = try TestPlatform.scenario(Self.platform + [#"live=[{"name": "match", "audience": {"viewers": 9}}]"#])
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let pace = VisitRun.Pace(at: .zero, step: .seconds(4))
    var runs = (0..<4_000).map { number in
      let title = number.isMultiple(of: 2) ? catalog.firstLiveTitle : number % 400
      var run = VisitRun(
        next: SegmentKey(title: title, representation: 1, segment: 0), count: 10, download: pace, playback: pace)
      run.session = VisitRef(slot: UInt32(number), serial: 1)
      run.setSize(from: catalog)
      return run
    }
    let wanted = runs.reduce(0) { $0 + Double($1.bytes) }
    BitRateCeiling(PlayerProfile(scenario: scenario, catalog: catalog), windowStart: .zero).lower(
      &runs, from: wanted, to: wanted, live: .init(completed: 100, abandoned: 25, abandonedBytes: 25e6))
    let abandoned = runs.filter(\.isAbandoned)
    #expect(abandoned.allSatisfy { $0.next.title == catalog.firstLiveTitle && $0.segmentBytes == 1_000_000 })
    #expect(abs(abandoned.reduce(0) { $0 + $1.count } - 5_000) < 100)
  }

  @Test("the ceiling lowers demanding titles first, and meets its target")
  func ceiling() throws {
    let scenario = try TestPlatform.scenario(Self.platform)
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let profile = PlayerProfile(scenario: scenario, catalog: catalog)
    let pace = VisitRun.Pace(at: .zero, step: .seconds(4))
    let runs = (0..<4_000).map { number in
      var run = VisitRun(
        next: SegmentKey(title: number % 400, representation: 2, segment: 0), count: 10, download: pace, playback: pace)
      run.session = VisitRef(slot: UInt32(number), serial: 1)
      run.setSize(from: catalog)
      return run
    }
    func bytes(_ runs: [VisitRun]) -> Double { runs.reduce(0) { $0 + Double($1.bytes) } }
    func lowered(to share: Double) -> [VisitRun] {
      var lowered = runs
      BitRateCeiling(profile, windowStart: .zero).lower(&lowered, from: bytes(runs), to: share * bytes(runs))
      #expect(abs(bytes(lowered) / bytes(runs) / share - 1) < 0.04)
      return lowered
    }
    func meanRung(of runs: [VisitRun]) -> Double {
      runs.reduce(0) { $0 + Double($1.next.representation) } / Double(runs.count)
    }
    let some = lowered(to: 0.6)
    #expect(some.count == runs.count)
    #expect(
      meanRung(of: some.filter { catalog.complexity(ofTitle: $0.next.title) > 1.2 }) + 0.5
        < meanRung(of: some.filter { catalog.complexity(ofTitle: $0.next.title) < 0.8 }))
    var retried = runs
    BitRateCeiling(profile, windowStart: .zero)
      .lower(&retried, from: bytes(runs), to: 0.6 * bytes(runs), abandonedShare: 0.03)
    let attempts = retried.filter(\.isAbandoned)
    #expect(abs(attempts.count - 1_200) < 120 && attempts.allSatisfy { $0.count == 1 && $0.next.representation > 0 })
    #expect(bytes(retried.filter { !$0.isAbandoned }) == bytes(some))
    let few = lowered(to: 0.03)
    #expect(few.count < runs.count / 2 && meanRung(of: few) == 0)
  }

  @Test("an upstream link at 70 % is never taken for full, and one at 100 % is, however few samples a window has")
  func countedLoad() {
    func isEverFull(at use: Double, samplesPerWindow: Double) -> Bool {
      var (load, totals) = (CountedLoad(sampleRate: 251), CountedLoad.Totals())
      var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "load"))
      var arrival = 0.0
      return (1...2_000).contains { window in
        while arrival < Double(window) {
          arrival += stream.exponential(mean: 1 / samplesPerWindow)
          totals.samples += 1
          totals.bytes += stream.lognormal(mean: use / samplesPerWindow, cv: 0.7)
        }
        (totals.at, totals.possibleBytes) = (.seconds(60 * Double(window)), Double(window))
        load.add(totals)
        return load.isFull
      }
    }
    for samples in [3.0, 30, 300] {
      #expect(!isEverFull(at: 0.7, samplesPerWindow: samples) && isEverFull(at: 1, samplesPerWindow: samples))
    }
  }

  @Test("a run that replays the visits of another has the results that it has alone")
  func sharedVisits() throws {
    let sites = #"cdn.edge.sites=[{}, {"link": "2500Mbit/s"}]"#
    let scenarios = try ["lru", "s3fifo"].map {
      try TestPlatform.scenario(
        Self.platform + ["viewers.sample_rate=20", sites, "cdn.history=20min", "cdn.edge.policy=\($0)"]
      )
    }
    let batch = WorldBatch(
      scenarios, pattern: TestPlatform.pattern, edgeTrace: nil, identity: RunIdentity(seed: 1), jobs: 1)
    _ = try batch.take(0) { true }.run(.cutShort())
    let world = try batch.take(1) { true }
    let second = try #require(world.assembly)
    let (shared, alone) = (try PlatformResults(world.run(.cutShort())), try TestPlatform.run(scenarios[1]))
    #expect(second.sites.map { $0.state.visits?.replayed != nil } == [true, false])
    #expect(
      (shared.summary + shared.timeseries).map(\.value.bitPattern)
        == (alone.summary + alone.timeseries).map(\.value.bitPattern))
  }

  @Test("a share of a live audience has the whole origin link, which each stream crosses once")
  func shareOfLiveAudience() throws {
    let results = try run(
      rate: 1,
      [
        "viewers.memberships=0", #"live=[{"name": "final", "audience": {"viewers": 20000}}]"#, "scale.viewers=0.003",
        "network.edge_link=200Gbit/s", "network.origin_link=1Gbit/s", "duration=7min",
      ])
    #expect(results.value("rebuffer_ratio") < 0.005 && results.value("origin_utilisation_peak") < 0.05)
  }

  @Test("the platform row of audience.csv includes the viewers at the origin")
  func platformRow() throws {
    let results = try run(rate: 20, [#"cdn.hot_titles={"share": 0.1}"#, "cdn.origin.extra_round_trip=300ms"])
    let table = try #require(results.audienceTables.first)
    let column = try #require(table.columns.firstIndex(of: "startup_mean_s"))
    #expect(table.rows[0][column] == .number(results.value("startup_mean_s")))
  }
}
