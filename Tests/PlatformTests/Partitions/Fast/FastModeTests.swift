import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Fast mode")
struct FastModeTests {
  /// Links with headroom, and caches that miss.
  static let platform = [
    "duration=8min", "viewers.memberships=3000", "catalog.titles=300", "network.edge_link=100Gbit/s",
    "network.origin_link=100Gbit/s", "network.fetch_rate=1Gbit/s", "cdn.edge.disk=60GB", "cdn.edge.prefill=empty",
    "cdn.history=90min", "viewers.earlier=1h", #"cdn.regional={"count": 1, "disk": "120GB", "link": "100Gbit/s"}"#,
    "cdn.regional.prefill=empty",
  ]

  static let settings: [[String]] = [
    ["cdn.edge.policy=s3fifo", "cdn.regional.policy=sieve"],
    [
      "cdn.edge.policy=arc", "cdn.edge.servers=4", "cdn.edge.memory=2GB",
      "cdn.edge.ttl=20min",
    ],
    [
      "cdn.edge.admission=second-hit", "cdn.regional.ttl=10min", #"cdn.shield={"link": "100Gbit/s", "policy": "fifo"}"#,
    ],
    [
      "cdn.edge.prefix_segments=5", "cdn.regional.memory=4GB", "cdn.regional.servers=2",
    ],
    ["cdn.edge.prefetch=2"],
    [
      "cdn.edge.policy=hot-title-placement:pinned-share=0.6", "cdn.edge.forecaster=last-window", "cdn.edge.refill=3min",
    ],
    ["player.abr=dash.js@5.1"],
  ]

  /// The largest relative difference between fast and exact mode, for each metric that a setting has.
  private static let bounds = [
    ("edge_bytes", 0.005), ("mean_bitrate_kbps", 0.005), ("startup_mean_s", 0.03), ("fetched_gbps", 0.03),
    ("regional_bytes", 0.03), ("origin_bytes", 0.03), ("memory_hit_ratio", 0.05), ("confirmations", 0.05),
    ("prefetched_bytes", 0.03), ("fill_bytes", 0.03), ("disk_written_bytes", 0.03), ("evictions", 0.05),
  ]

  private func run(_ overrides: [String], checksRollback: Bool = false, jobs: Int = 1) throws -> PlatformResults {
    var identity = RunIdentity(seed: 1)
    identity.checksRollback = checksRollback
    return try TestPlatform.run(Self.platform + overrides, jobs: jobs, identity: identity)
  }

  @Test(
    "every cache setting runs in fast mode, and agrees with exact mode with and without sampling", .long,
    arguments: settings)
  func slowTierAgrees(overrides: [String]) throws {
    // A shield leaves the origin so few sampled segments that one run has too much noise.
    let seeds: [UInt64] = overrides.contains { $0.hasPrefix("cdn.shield") } ? [1, 2, 3] : [1]
    func runs(_ mode: [String]) throws -> [PlatformResults] {
      try seeds.map { try TestPlatform.run(Self.platform + overrides + mode, identity: RunIdentity(seed: $0)) }
    }
    let references = try runs([])
    for rate in [1, 3] {
      let sampled = try runs(["fidelity=fast", "cdn.sample_rate=\(rate)"])
      let (exact, fast) = (references[0], sampled[0])
      #expect(fast.isComplete && fast.value("repeated_share") == 0 && fast.value("sample_rate") == Double(rate))
      #expect(abs(fast.value("byte_hit_ratio") - exact.value("byte_hit_ratio")) < 0.003, "rate \(rate)")
      for (metric, bound) in Self.bounds where exact.value(metric) > 0 {
        let ratios = zip(sampled, references).map { $0.value(metric) / $1.value(metric) }
        #expect(abs(ratios.reduce(0, +) / Double(ratios.count) - 1) < bound, "\(metric) at rate \(rate): \(ratios)")
      }
    }
  }

  @Test("every metric with a bound is measured under at least one of these settings")
  func boundsApply() throws {
    let runs = try Self.settings.map { try run($0 + ["fidelity=fast", "cdn.sample_rate=13"]) }
    for (metric, _) in Self.bounds { #expect(runs.contains { $0.value(metric) > 0 }, "\(metric)") }
  }

  @Test("the bounded-load limit costs as many hits as in exact mode", .long)
  func slowTierBoundedLoads() throws {
    func lostHits(_ mode: [String]) throws -> Double {
      let servers = ["cdn.edge.servers=4", "cdn.edge.spread=title", "cdn.edge.disk=200GB"] + mode
      return try run(servers + ["cdn.edge.load_factor=100"]).value("byte_hit_ratio")
        - run(servers + ["cdn.edge.load_factor=1.05"]).value("byte_hit_ratio")
    }
    let (exact, fast) = (try lostHits([]), try lostHits(["fidelity=fast", "cdn.sample_rate=3"]))
    #expect(exact > 0.02 && abs(fast / exact - 1) < 0.2, "\(fast) against \(exact)")
  }

  @Test(
    "while the origin is down, requests to failed servers are coalesced, and later hits do not wait for those fetches",
    arguments: ["15s", "60s"])
  func originOutage(duration: String) throws {
    let outage = [
      "duration=2min", "warmup=0s", "catalog.titles=1", "viewers.premiere=null", "cdn.regional=null",
      "cdn.edge.prefill=popular", "cdn.sample_rate=1", "cdn.origin.on_error=retry",
      #"failures=[{"at": "20:00:30", "what": "edge-cache", "remaining": 0, "duration": "10s"},"#
        + #"{"at": "20:00:25", "what": "origin", "duration": "\#(duration)"}]"#,
    ]
    let (exact, fast) = (try run(outage), try run(outage + ["fidelity=fast"]))
    #expect(fast.isComplete)
    for metric in ["edge_bytes", "fetched_gbps", "startup_mean_s"] {
      #expect(abs(fast.value(metric) - exact.value(metric)) <= 0.005 * exact.value(metric), "\(metric)")
    }
  }

  @Test(
    "rolling every window back, and the number of threads, change no result", .long,
    arguments: settings + [
      [
        "network.edge_link=1500Mbit/s", "player.cmcd_sample=0.05", "player.frame_sample=0.01",
        "output.session_sample=1",
      ],
      ["cdn.steering={}", #"failures=[{"at": "20:03", "what": "edge-site", "which": [0], "duration": "2min"}]"#],
      [#"live=[{"name": "news", "audience": {"viewers": 100}}]"#],
      [#"failures=[{"at": "20:03", "what": "regional-cache", "which": [0], "duration": "1min"}]"#],
    ])
  func slowTierRollback(overrides: [String]) throws {
    let fast = overrides + ["fidelity=fast", "cdn.sample_rate=3", "duration=6min", "cdn.history=20min"]
    let (plain, checked) = (try run(fast), try run(fast, checksRollback: true, jobs: 3))
    #expect(plain.isComplete && plain.digest == checked.digest)
    #expect(plain.summary.map(\.value.bitPattern) == checked.summary.map(\.value.bitPattern))
    #expect(plain.sessions.count == checked.sessions.count && plain.requests?.count == checked.requests?.count)
  }

  @Test("the curves of a sampled run add up to its totals, and each tier is asked for what the one below fetches")
  func curves() throws {
    let fast = try run(["fidelity=fast", "cdn.sample_rate=13", "warmup=0s"])
    func sum(_ metric: String) -> Double {
      fast.timeseries.filter { $0.metric == metric && $0.entity == "all" }.reduce(0) { $0 + $1.value * 60e9 / 8 }
    }
    let rows = Dictionary(uniqueKeysWithValues: fast.cdn.filter { $0.entity == "all" }.map { ($0.tier, $0) })
    let (edge, regional) = (try #require(rows["edge"]), try #require(rows["regional"]))
    let ratios = fast.timeseries.filter { $0.metric == "byte_hit_ratio" && $0.entity == "all" }.map(\.value)
    #expect(ratios.count == 8 && (ratios.min() ?? 1) < fast.value("byte_hit_ratio"))
    #expect((ratios.max() ?? 0) > fast.value("byte_hit_ratio"))
    #expect(abs(sum("origin_gbps") / fast.value("origin_bytes") - 1) < 0.002)
    #expect(abs(Double(regional.requestedBytes) / Double(edge.fetchedBytes) - 1) < 0.002)
    #expect(fast.timeseries.filter { $0.metric == "byte_hit_ratio" }.allSatisfy { (0...1).contains($0.value) })
    let exact = try run(["warmup=0s"])
    #expect(abs(fast.value("byte_hit_ratio") - exact.value("byte_hit_ratio")) < fast.value("sampling_error_share"))
    #expect(fast.value("sampling_error_share") < 0.05)
  }

  @Test("one call gives a library user a complete run, after a restart in exact mode")
  func restart() throws {
    let overrides = ["fidelity=fast", "network.origin_link=50Mbit/s", "duration=5min"]
    let scenario = try TestPlatform.scenario(overrides)
    let results = try PlatformResults(
      World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1)).run(.cutShort()))
    #expect(results.isComplete && results.obstacle == nil && results.beganAgain != nil)
    #expect(results.digest == (try TestPlatform.run(overrides + ["fidelity=exact"])).digest)
  }

  @Test("viewers whose requests are listed play as the others do", arguments: ["media3", "shaka@5.2", "dash.js@5.1"])
  func listedViewers(player: String) throws {
    let settings = [
      "fidelity=fast", "player.abr=\(player)", "viewers.memberships=600", "viewers.round_trip.mean=150ms",
      #"viewers.access=[{"share": 1, "rate": "6Mbit/s", "rate_cv": 0.5, "line": "mobile"}]"#,
    ]
    let (unlisted, listed) = (try run(settings), try run(settings + ["player.cmcd_sample=1"]))
    for metric in ["edge_bytes", "mean_bitrate_kbps", "rebuffer_ratio", "mos"] {
      #expect(abs(listed.value(metric) / unlisted.value(metric) - 1) < 1e-5, "\(metric)")
    }
  }

  @Test("a setting that needs exact mode is named")
  func keptExact() throws {
    let scenario = try TestPlatform.scenario(
      "fidelity=fast", #"live=[{"name": "news", "audience": {"viewers": 10}}]"#, "cdn.edge.live.coalescing=none",
      "duration=5min")
    #expect(scenario.settingThatNeedsExactMode == "cdn.edge.live.coalescing=none")
    #expect(try TestPlatform.run(scenario).value("kept_exact") == 1)
  }

  @Test("a link that is asked for a tenth too much is found full, however short the windows are")
  func backlog() {
    let load = LinkLoad()
    var (wait, backlog) = (SimDuration.zero, 0.0)
    for second in 0..<10 {
      load.restart(from: .seconds(Double(second)), to: .seconds(Double(second + 1)))
      load.add(1_100, from: .zero, to: .seconds(30))
      wait = load.longestWait(capacity: 1_000, backlog: &backlog)
    }
    #expect(abs(wait.seconds - 1) < 0.03)
  }

  @Test("a link is full from the most that transfers ask for at once, rounded up to steps of 17 ms")
  func load() {
    let load = LinkLoad()
    var stream = RandomStream(StreamKey(seed: 7, replication: 0, entity: "load", purpose: "test"))
    for minute in 0..<4 {
      let start = Int64(minute) * 60_000_000_000
      load.restart(from: SimTime(nanoseconds: start), to: SimTime(nanoseconds: start + 60_000_000_000))
      var sums = [Int64](repeating: 0, count: 16_000)
      for _ in 0..<300 {
        let from = start + Int64(stream.uniform() * 59e9)
        let (rate, to) = (Int64(1 + stream.below(1_000)), from + Int64(stream.uniform() * 8e9))
        load.steps.add(rate, from: from, to: to)
        for step in from >> 24...to >> 24 { sums[Int(step)] += rate }
      }
      let peak = Double(sums[Int(start >> 24)...Int((start + 60_000_000_000) >> 24)].max() ?? 0)
      var backlog = 0.0
      #expect(load.longestWait(capacity: peak, backlog: &backlog) == .zero)
      #expect(load.longestWait(capacity: peak - 1, backlog: &backlog) > .zero)
    }
  }
}
