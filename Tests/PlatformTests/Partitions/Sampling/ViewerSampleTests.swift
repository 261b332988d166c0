import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampled viewers")
struct ViewerSampleTests {
  /// Four sites with headroom, whose viewers seek, fail to start and have lines that vary.
  static let platform =
    FastModeTests.platform + [
      "fidelity=fast", "cdn.sample_rate=3", "cdn.edge.sites=4", "viewers.memberships=8000", "cdn.history=30min",
      "viewers.seeks={\"per_hour\": 6}", #"viewers.startup={"license": {"mean": "1s", "cv": 1, "failure": 0.05}}"#,
      #"viewers.access=[{"share": 1, "rate": "3Mbit/s", "rate_cv": 0.3, "line": "fixed"}, {"share": 2, "rate": "20Mbit/s"}]"#,
    ]
  private static let unequalLinks = #"cdn.edge.sites=[{}, {"link": "1500Mbit/s"}, {}, {}]"#
  private static let siteFailure = #"failures=[{"at": "20:04", "what": "edge-site", "which": [0], "duration": "2min"}]"#

  private func sample(_ overrides: String...) throws -> ViewerSample {
    let scenario = try TestPlatform.scenario(Self.platform + ["viewers.sample_rate=31"] + overrides)
    return ViewerSample(scenario: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, seed: 1)
  }

  private func run(
    rate: Int, _ overrides: [String] = [], jobs: Int = 1, change: (inout RunOptions) throws -> Void = { _ in }
  ) throws -> PlatformResults {
    var options = RunOptions.cutShort(jobs: jobs)
    try change(&options)
    let scenario = try TestPlatform.scenario(Self.platform + ["viewers.sample_rate=\(rate)"] + overrides)
    return try PlatformResults(
      World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1)).run(
        options))
  }

  /// - Parameter noise: a factor on the bounds, for runs with so few sessions that the visits' own draws matter.
  private func expectAgreement(_ sampled: PlatformResults, with whole: PlatformResults, noise: Double = 1) {
    #expect(abs(sampled.value("byte_hit_ratio") - whole.value("byte_hit_ratio")) < 0.005 * noise)
    let bounds = [
      ("origin_bytes", 0.03), ("edge_bytes", 0.015), ("origin_peak_gbps", 0.05), ("concurrency_peak", 0.05),
      ("cost_total", 0.05), ("sessions", 0.005),
    ]
    for (metric, bound) in bounds {
      #expect(abs(sampled.value(metric) / whole.value(metric) - 1) < bound * noise, "\(metric)")
    }
    expectViewersAgree(sampled, with: whole)
  }

  private func expectViewersAgree(_ sampled: PlatformResults, with whole: PlatformResults) {
    for metric in ["mean_bitrate_kbps", "startup_mean_s", "rebuffer_ratio", "left_at_startup"] {
      #expect(abs(sampled.value(metric) - whole.value(metric)) < 3 * sampled.value("\(metric)_se"), "\(metric)")
    }
  }

  // MARK: - Who is played

  @Test("the visits of a premiere have the lines of its viewers", arguments: 1...4)
  func premiereLines(seed: Int) throws {
    func egress(rate: Int) throws -> Double {
      try TestPlatform.run(
        [
          "fidelity=fast", "viewers.memberships=0", "viewers.premiere.sessions=4000", "network.edge_link=100Gbit/s",
          #"viewers.access=[{"share": 1, "rate": "3Mbit/s", "rate_cv": 0.7}]"#, "viewers.sample_rate=\(rate)",
        ], identity: RunIdentity(seed: UInt64(seed))
      ).value("edge_gbps")
    }
    #expect(try abs(egress(rate: 20) / egress(rate: 1) - 1) < 0.04)
  }

  @Test("\"auto\" plays everyone on a small platform, and as many viewers in a slice as in the whole, down to a floor")
  func automatic() throws {
    func played(members: Int, fraction: Double = 1) throws -> (rate: Int, sessions: Double) {
      let scenario = try TestPlatform.scenario(
        Self.platform + ["viewers.sample_rate=auto", "viewers.memberships=\(members)", "scale.viewers=\(fraction)"]
          + ["duration=4h", "viewers.sessions_per_day=1.333"])
      let rate = ViewerSample.rate(of: scenario)
      return (rate, ViewerSample.expectedSessions(scenario) / Double(rate))
    }
    #expect(try played(members: 8_000).rate == 1)
    #expect(try (24_000...32_000).contains(played(members: 40_000_000).sessions))
    #expect(try played(members: 40_000_000, fraction: 0.9).rate == played(members: 40_000_000).rate)
    #expect(try (141_000...200_000).contains(played(members: 2_000_000).sessions))
    #expect(try (20_000...30_000).contains(played(members: 40_000_000, fraction: 0.02).sessions))
    #expect(throws: (any Error).self) { try TestPlatform.scenario("viewers.sample_rate=all") }
    #expect(throws: (any Error).self) { try TestPlatform.scenario("viewers.sample_rate=0") }
  }

  @Test("\"auto\" plays more viewers at once in a short run only to reach 20,000 sessions", arguments: [10, 30, 60])
  func shortRun(minutes: Int) throws {
    let scenario = try TestPlatform.scenario(
      Self.platform + ["viewers.sample_rate=auto", "viewers.memberships=1000000", "duration=\(minutes)min"])
    let played = ViewerSample.expectedSessions(scenario) / Double(ViewerSample.rate(of: scenario))
    #expect((20_000...24_000).contains(played))
  }

  /// The rates that "auto" chooses for four sites of some 50,000 viewers each.
  private func automaticRates(_ overrides: String...) throws -> [Int] {
    let scenario = try TestPlatform.scenario(
      Self.platform + ["viewers.sample_rate=auto", "viewers.memberships=40000000", "network.edge_link=100Tbit/s"]
        + overrides)
    let sample = ViewerSample(scenario: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, seed: 1)
    return (0..<4).map(sample.rate(ofSite:))
  }

  @Test("\"auto\" plays more viewers only where a link may fill with few of them, and everywhere if viewers move")
  func links() throws {
    let ample = try automaticRates()[0]
    let small = #"cdn.edge.sites=[{"share": 1000}, {"share": 1, "link": "1Gbit/s"}, {"share": 1000}, {"share": 1000}]"#
    let rates = try automaticRates(small)
    #expect(rates[1] < ample && rates == [ample, rates[1], ample, ample])
    #expect(try Set(automaticRates(small, #"cdn.steering={"above": 0.8}"#)).count == 1)
    #expect(try automaticRates(small, #"cdn.steering={"above": 0.8}"#)[0] <= rates[1])
    #expect(try automaticRates(#"cdn.steering={"above": 0.8}"#) == [ample, ample, ample, ample])
  }

  @Test("a given rate holds on full links and with steering")
  func givenRate() throws {
    #expect(try sample(Self.unequalLinks, Self.siteFailure, "cdn.steering={}").sampledSites == 4)
  }

  @Test("exact mode and exports have everyone played, and ad breaks or a failing upstream tier do not")
  func everyone() throws {
    let channel = #"live=[{"name": "news", "audience": {"viewers": 100}}]"#
    let breaks = #"live.0.advertising={"breaks": [{"at": "20:03", "length": "1min"}]}"#
    #expect(try sample(channel, breaks).sampledSites == 4)
    #expect(try sample(channel).sampledSites == 4)
    let failure = #"failures=[{"at": "20:03", "what": "regional-cache", "which": [0], "duration": "1min"}]"#
    #expect(try sample(failure).sampledSites == 4)
    #expect(try sample("fidelity=exact").reasons.allSatisfy { $0 == .exactMode })
    let exported = try run(rate: 31, ["duration=5min"]) { $0.exportedSites = [0] }
    #expect(exported.value("fully_played_export") == 4)
    #expect(try exported.digest == run(rate: 1, ["duration=5min"]).digest)
  }

  // MARK: - Results

  @Test(
    "visits and a sample of players agree with playing everyone",
    arguments: [
      [], ["cdn.edge.prefetch=2"],
      ["cdn.edge.policy=arc", "cdn.edge.servers=4", "cdn.edge.memory=2GB", "cdn.edge.ttl=20min"],
      [
        "cdn.edge.servers=2",
        #"failures=[{"at": "20:03", "what": "edge-server", "which": [0], "servers": [1], "duration": "2min"}]"#,
      ],
    ])
  func agrees(overrides: [String]) throws {
    let (whole, sampled) = (try run(rate: 1, overrides), try run(rate: 5, overrides))
    #expect(
      sampled.value("viewer_sampled_sites") == 4 && sampled.value("played_sessions") < whole.value("sessions") / 3)
    expectAgreement(sampled, with: whole, noise: 2)
  }

  @Test("one viewer in 31 agrees with all of them, on sampled caches", .long, arguments: ["lru", "s3fifo", "arc"])
  func slowTierAgrees(policy: String) throws {
    let larger = [
      "cdn.edge.policy=\(policy)", "cdn.sample_rate=13", "viewers.memberships=40000", "catalog.titles=3000",
      "cdn.edge.disk=500GB", "cdn.regional.disk=1TB", "cdn.history=3h", "duration=30min",
      "viewers.premiere.sessions=5000",
      #"catalog.lengths=[{"share": 1, "mean": "20min", "cv": 0.3, "episodes": 5}]"#,
      #"viewers.next_episode={"share": 0.7}"#,
    ]
    let sampled = try run(rate: 31, larger)
    #expect(sampled.value("viewer_sampled_sites") == 4)
    expectAgreement(sampled, with: try run(rate: 1, larger))
  }

  @Test("threads and rollbacks change no result")
  func threads() throws {
    let scenario = try TestPlatform.scenario(Self.platform + ["viewers.sample_rate=5", Self.unequalLinks])
    var identity = RunIdentity(seed: 1)
    let alone = try TestPlatform.run(scenario, identity: identity)
    identity.checksRollback = true
    let together = try TestPlatform.run(scenario, jobs: 3, identity: identity)
    #expect(alone.digest == together.digest && alone.value("viewer_sampled_sites") == 4)
    #expect(
      (alone.summary + alone.timeseries).map(\.value.bitPattern)
        == (together.summary + together.timeseries).map(\.value.bitPattern))
  }

  @Test("with a lock timeout, a full origin link repeats the run with everyone played", .long)
  func slowTierFullOriginLink() throws {
    let narrow = [
      "network.origin_link=400Mbit/s", "cdn.edge.sites=10", "duration=5min", "viewers.memberships=4000",
      "cdn.edge.lock_timeout=5s",
    ]
    let (whole, sampled) = (try run(rate: 1, narrow), try run(rate: 31, narrow))
    #expect(whole.value("origin_full_s") > 0 && !(sampled.value("viewer_sampled_sites") > 0))
    #expect(sampled.digest == whole.digest)
  }

  @Test("quantiles weight a session by the rate of its site, and tables keep their share of the sessions")
  func weights() throws {
    let overrides = [Self.unequalLinks, "output.session_sample=0.1"]
    let (whole, sampled) = (try run(rate: 1, overrides), try run(rate: 5, overrides))
    #expect(Double(sampled.startupDelays.count) == sampled.value("sessions_started"))
    #expect(abs(Double(sampled.downloadTimes.count) / Double(whole.downloadTimes.count) - 1) < 0.05)
    let ratio = Double(sampled.sessions.count) / Double(whole.sessions.count)
    #expect(abs(ratio - 1) < 0.25)
  }

  @Test("the standard errors are the spread of the metrics over seeds", .long)
  func slowTierErrors() throws {
    let scenario = try TestPlatform.scenario(Self.platform + ["viewers.sample_rate=3", "cdn.history=0s"])
    let runs = try (0..<24).map { try TestPlatform.run(scenario, identity: RunIdentity(seed: 1, replication: $0)) }
    for metric in ["mean_bitrate_kbps", "startup_mean_s", "video_start_failure_share"] {
      let values = runs.map { $0.value(metric) }
      let mean = values.reduce(0, +) / 24
      let spread = (values.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / 23).squareRoot()
      let reported = runs.reduce(0) { $0 + $1.value("\(metric)_se") } / 24
      #expect((0.65...1.5).contains(reported / spread), "\(metric): \(reported) against \(spread)")
    }
  }

  @Test("forecasters count the visits too")
  func forecasters() throws {
    let placement = ["cdn.edge.policy=hot-title-placement", "cdn.edge.forecaster=last-window", "cdn.edge.refill=3min"]
    let (whole, sampled) = (try run(rate: 1, placement), try run(rate: 31, placement))
    #expect(abs(sampled.value("fill_bytes") / whole.value("fill_bytes") - 1) < 0.05)
    #expect(abs(sampled.value("byte_hit_ratio") - whole.value("byte_hit_ratio")) < 0.01)
  }

  // Exact mode is the reference, because the writes of played viewers reach the services a window late in fast mode.
  @Test("sessions that are not played write their positions as in exact mode", .long, arguments: [false, true])
  func slowTierPositions(inCluster: Bool) throws {
    let services =
      [
        "duration=6min", "services={}",
        #"failures=[{"at": "20:03", "what": "relational-primary", "duration": "2min"}]"#,
        "services.relational.cache_hit=0", "services.relational.read_replicas=0", "services.relational.detection=100s",
      ] + (inCluster ? [#"cluster={"masters": 3}"#] : [])
    let runs = [try run(rate: 1, services + ["fidelity=exact"]), try run(rate: 31, services)]
    let (component, metric) = inCluster ? ("cluster", "cluster_commands") : ("history", "requests")
    let values = runs.map { $0.summary.first { $0.component == component && $0.metric == metric }?.value ?? .nan }
    #expect(runs[1].value("viewer_sampled_sites") == 4)
    #expect(abs(values[1] / values[0] - 1) < 0.05, "\(values)")
  }

  @Test("the back end and the object store keep their load, and visits wait for services that fail", .long)
  func slowTierBackEnd() throws {
    let services = [
      "cdn.edge.sites=24", "viewers.memberships=24000", "duration=6min", #"services={"object_store": {}}"#,
      #"failures=[{"at": "20:03", "what": "relational-primary", "duration": "2min"}]"#,
      "services.relational.cache_hit=0",
      "services.relational.read_replicas=0", "services.relational.detection=100s", "catalog.titles=5000",
    ]
    let (whole, sampled) = (try run(rate: 1, services), try run(rate: 31, services))
    #expect(sampled.value("fully_played_back_end") == 0 && whole.value("left_at_startup") > whole.value("sessions") / 4)
    for (component, metric) in [
      ("gateway", "utilisation"), ("gateway", "requests_per_s"), ("viewers", "concurrency_mean"),
    ] {
      let values = [whole, sampled].map {
        $0.summary.first { $0.component == component && $0.metric == metric }?.value ?? .nan
      }
      #expect(abs(values[1] / values[0] - 1) < (component == "viewers" ? 0.01 : 0.05), "\(component): \(values)")
    }
    // With everyone played, the store sees only the predicted fetches; the origin's requests are counted.
    let reads = try #require(sampled.summary.first { $0.component == "object_store" && $0.metric == "requests" })
    #expect(abs(reads.value / whole.value("origin_requests") - 1) < 0.02)
    #expect(sampled.value("throttled") == whole.value("throttled"))
  }
}
