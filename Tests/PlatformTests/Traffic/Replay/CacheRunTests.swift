import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Days of a small platform with four sites, two regional caches and releases.
enum TestWeek {
  static let settings = [
    "fidelity=caches", "start=00:00", "duration=6d", "warmup=4d", "catalog.titles=1500", "viewers.premiere=null",
    #"catalog.releases={"per_day": 10, "boost": 10, "half_life": "5d", "announced": 0.8}"#, "viewers.memberships=4000",
    "viewers.sessions_per_day=5", "network.origin_link=10Gbit/s", "network.edge_link=10Gbit/s", "cdn.sample_rate=31",
    #"cdn.edge={"sites": 4, "disk": "200GB", "prefill": "empty", "forecaster": "nightly"}"#,
    #"cdn.regional={"count": 2, "disk": "400GB", "prefill": "empty"}"#,
  ]
  static let placement = "cdn.edge.policy=hot-title-placement"

  static func run(_ overrides: [String] = [], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(settings + overrides, jobs: jobs)
  }

  static let lru = Result { try run() }
  static let nightly = Result { try run([placement]) }
}

extension PlatformResults {
  /// The values of a time series, in time order.
  func curve(_ metric: String, entity: String = "all") -> [Double] {
    timeseries.filter { $0.metric == metric && $0.entity == entity }.map(\.value)
  }
}

@Suite("Runs of the caches")
struct CacheRunTests {
  @Test("traffic that does not add up breaks an invariant")
  func invariants() throws {
    let plan = try TestRecord.world(TestPlatform.scenario(TestWeek.settings)).cachePlan()
    let ledger = CacheLedger(
      try plan.hierarchy(sites: [0], includesProviders: false).edges[0], CacheRunWindows(lastDays: 1))
    let sound = CacheTraffic(requested: Transfers(segments: 2, bytes: 10), fetched: Transfers(segments: 1, bytes: 4))
    let excess = CacheTraffic(requested: sound.fetched, fetched: sound.requested)
    #expect(ledger.violations([sound], [sound.tally]).isEmpty)
    #expect(ledger.violations([sound, sound], [sound.tally]).count == 1)
    #expect(ledger.violations([excess], [excess.tally]).count == 1)
  }

  @Test("viewers who seek back more than they play still leave, and request more than others")
  func backwardSeeks() throws {
    let settings = ["duration=1d", "warmup=0s", "viewers.memberships=200", "viewers.complete_share=1"]
    let plain = try TestWeek.run(settings)
    let seeking = try TestWeek.run(settings + [#"viewers.seeks={"per_hour": 120, "forward_share": 0}"#])
    #expect(seeking.isComplete && seeking.value("edge_bytes") > 2 * plain.value("edge_bytes"))
  }

  @Test("the metrics are those of the accounts, and there are no events and no times to first byte")
  func readsAccounts() throws {
    let results = try TestWeek.nightly.get()
    func bytes(_ flow: TrafficAccounts.Flow, of links: Range<Int>) -> Double {
      results.accounts.rates(flow, of: Array(links)).reduce(0, +) * 300 / 8
    }
    let topology = results.topology
    #expect(abs(results.value("upstream_bytes") / bytes(.upstream, of: topology.sites) - 1) < 1e-9)
    #expect(abs(results.value("regional_bytes") / bytes(.sent, of: topology.regionals) - 1) < 1e-9)
    #expect(abs(results.value("origin_bytes") / bytes(.upstream, of: topology.regionals) - 1) < 1e-9)
    #expect(results.events == 0 && results.partitionDigests.count == 5 && results.played.isEmpty)
    #expect(results.cdn.allSatisfy { $0.firstByteTimes?.quantile(0.5).isNaN == true })
  }

  @Test("a run of a few hours without a warm-up warns of empty disks, and not of prefilled ones")
  func coldStart() throws {
    func unfilled(prefill: String) throws -> Bool {
      let edge = #"cdn.edge={"sites": 1, "disk": "2TB", "prefill": "\#(prefill)"}"#
      let results = try TestWeek.run(["duration=6h", "warmup=0s", "cdn.regional=null", edge])
      return results.summary.contains { $0.metric == Metrics.coldCaches.all[0].name && $0.value > 0 }
    }
    #expect(try unfilled(prefill: "empty") && !unfilled(prefill: "popular"))
  }

  @Test("there are cache, link and cost metrics by day and by five minutes, and none of viewers")
  func tables() throws {
    let results = try TestWeek.lru.get()
    let names = Set(results.summary.map(\.metric))
    #expect(names.isSuperset(of: ["byte_hit_ratio", "regional_byte_hit_ratio", "edge_utilisation_peak", "cost_total"]))
    #expect(names.isDisjoint(with: ["mean_bitrate_kbps", "startup_p95_s", "rebuffer_ratio", "first_byte_p95_s"]))
    #expect(abs(results.value("sessions") / (4_000 * 5 * 2) - 1) < 0.02)
    #expect(results.value("cost_hours") == 48 && results.value("cost_per_viewer_hour") > 0)
    for entity in ["all", "edge-3"] { #expect(results.curve("daily_byte_hit_ratio", entity: entity).count == 6) }
    #expect(results.curve("regional_daily_byte_hit_ratio", entity: "regional-1").count == 6)
    #expect(results.curve("upstream_gbps", entity: "edge-0").count == 2 * 288)
    #expect(results.curve("regional_gbps", entity: "regional-0").count == 2 * 288)
    #expect(results.curve("origin_gbps").count == 4 * 24 + 2 * 288)
    #expect(try #require(results.curve("disk_occupancy").last) > 0.99)
  }

  @Test(
    "what a tier fetches and fills is what the tier above sends", .long,
    arguments: [
      [], [TestWeek.placement], [TestWeek.placement, "cdn.shield={}"], [TestWeek.placement, "cdn.regional=null"],
    ])
  func slowTierBytesAddUp(overrides: [String]) throws {
    let results = try TestWeek.run(overrides)
    let tiers = results.cdn.filter { $0.entity == "all" }
    for (below, above) in zip(tiers, tiers.dropFirst()) {
      #expect(below.fetchedBytes > 0 && below.fetchedBytes + below.fillBytes == above.sentBytes, "\(below.tier)")
      #expect(below.requestedBytes == below.hitBytes + below.fetchedBytes)
    }
    #expect((tiers[0].fillBytes > 0) == !overrides.isEmpty)
    let above = results.curve(tiers[1].tier == "origin" ? "origin_gbps" : "regional_gbps")
    #expect(zip(results.curve("upstream_gbps"), above).allSatisfy { abs($0 - $1) < 1e-9 })
  }

  @Test(
    "an evening agrees with fast mode, in which everyone is played", .long,
    arguments: ["lru", "s3fifo", "hot-title-placement"])
  func slowTierAgreesWithFastMode(policy: String) throws {
    let evening = [
      "cdn.edge.policy=\(policy)", "start=19:00", "duration=2h", "warmup=30min", "cdn.history=2d", "viewers.earlier=1h",
      "cdn.sample_rate=7",
    ]
    let (caches, fast) = try (TestWeek.run(evening), TestWeek.run(evening + ["fidelity=fast"]))
    #expect(fast.obstacle == nil && abs(caches.value("byte_hit_ratio") - fast.value("byte_hit_ratio")) < 0.01)
    #expect(abs(caches.value("origin_bytes") / fast.value("origin_bytes") - 1) < 0.05)
    #expect(abs(caches.value("edge_bytes") / fast.value("edge_bytes") - 1) < 0.03)
  }

  @Test("threads change nothing, and configurations that share their visits have the results of runs of their own")
  func sharedVisits() throws {
    let scenarios = try [[], [TestWeek.placement]].map { try TestPlatform.scenario(TestWeek.settings + $0) }
    let run = try CacheRun(scenarios, pattern: TestPlatform.pattern, edgeTrace: nil, identity: RunIdentity(seed: 1))
    let records = try #require(run.run(jobs: 3) { _ in true })
    for (record, alone) in try zip(records, [TestWeek.lru.get(), TestWeek.nightly.get()]) {
      let shared = try PlatformResults(record)
      #expect(shared.digest == alone.digest && shared.cdn == alone.cdn)
    }
    #expect(try TestWeek.lru.get().digest != TestWeek.nightly.get().digest)
  }

  @Test("a run that is stopped has observed nothing")
  func stopped() throws {
    let world = try World(
      scenario: TestPlatform.scenario(TestWeek.settings), pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let results = try PlatformResults(world.run(RunOptions(jobs: 1)) { $0.time < .seconds(86_400) })
    #expect(!results.isComplete && results.value("requests") == 0 && !results.timeseries.isEmpty)
  }

  @Test("premieres and failures happen on the last day")
  func lastDay() throws {
    let failure = #"failures=[{"at": "20:00", "what": "edge-cache", "which": [1], "duration": "30min"}]"#
    let premiere =
      #"viewers.premiere={"at": "10:00", "sessions": 3000, "rise": "2min", "fall": "8min", "length": "30min"}"#
    let (results, plain) = try (TestWeek.run([failure, premiere]), TestWeek.lru.get())
    #expect(abs(results.value("sessions") - plain.value("sessions") - 3_000) < 200)
    let (days, before) = (
      results.curve("daily_byte_hit_ratio", entity: "edge-1"), plain.curve("daily_byte_hit_ratio", entity: "edge-1")
    )
    #expect(zip(days, before).prefix(5).allSatisfy { abs($0 - $1) < 0.01 })
    // 20:15 of the second measured day: the site fetches all that it sends.
    let (sent, fetched) = (
      results.curve("edge_gbps", entity: "edge-1"), results.curve("upstream_gbps", entity: "edge-1")
    )
    let window = 288 + 20 * 12 + 3
    #expect(fetched[window] > 0.8 * sent[window] && fetched[window - 288] < 0.7 * sent[window - 288])
  }

  @Test("requests go past a regional cache while it is down")
  func bypass() throws {
    let results = try TestWeek.run([#"failures=[{"at": "20:00", "what": "regional-cache", "duration": "62min"}]"#])
    let window = 4 * 24 + 288 + 20 * 12 + 3
    #expect(results.curve("regional_gbps")[window] == 0)
    #expect(abs(results.curve("origin_gbps")[window] - results.curve("upstream_gbps")[window]) < 1e-9)
  }

  @Test("what is left out is named, and a link beyond its capacity gets a warning")
  func omissions() throws {
    let results = try TestWeek.run(["cdn.steering={}", "services={}", "network.edge_link=100Mbit/s"])
    #expect(
      results.value("omits_steering").isNaN && results.value("omits_back_end") == 1 && results.value("omits_live").isNaN
    )
    #expect(results.value("overloaded_links") == 4 && results.value("overload_utilisation") > 1)
    #expect(try TestWeek.lru.get().value("overloaded_links") == 0)
  }

  @Test("the automatic sampling rate goes up to 997")
  func samplingRate() throws {
    func rate(_ overrides: String...) throws -> Int {
      let large = ["cdn.sample_rate=0", "cdn.regional=null", "catalog.titles=50000"]
      let scenario = try TestPlatform.scenario(TestWeek.settings + large + overrides)
      let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
      return SegmentSample.rate(scenario: scenario, catalog: catalog)
    }
    #expect(try rate("cdn.edge.disk=100TB") == 997 && rate("cdn.edge.disk=100TB", "fidelity=fast") == 61)
    #expect(try rate("cdn.edge.disk=1GB") == 1)
    // A million requests a day are too few for a sample, but those of two weeks are not, unless it distorts the policy.
    let small = { (more: String) in
      try rate("cdn.edge.disk=25GB", "viewers.memberships=2000", "viewers.sessions_per_day=4", "duration=14d", more)
    }
    #expect(try small("cdn.edge.policy=lru") > 3 && small("cdn.edge.policy=lhd") < 3)
  }

  @Test("sampling noise is no peak, but a failure is")
  func smoothing() {
    var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "misses"))
    let failure = 1_000..<1_004
    let missed = (0..<2_016).map { window in
      let count = Int64(stream.poisson(mean: failure.contains(window) ? 200 : 60))
      return Transfers(segments: count, bytes: count * 1_000)
    }
    let weights: [Int64] = missed.map { _ in 200_000 }
    let curve = MissCurve.smoothed(missed, weights: weights, breaks: [1_000, 1_004])
    let calm = curve.indices.filter { !failure.contains($0) }
    #expect(calm.map { missed[$0].bytes }.max() ?? 0 > 80_000 && calm.map { curve[$0] }.max() ?? 0 < 64_000)
    #expect(failure.allSatisfy { abs(curve[$0] - 200_000) < 20_000 })
    let unannounced = MissCurve.smoothed(missed, weights: weights, breaks: [])
    #expect(failure.allSatisfy { unannounced[$0] > 120_000 }, "a burst of unknown cause stays visible")
  }

  @Test("a trend in few misses reaches the ends of the run")
  func smoothingKeepsTrend() {
    let counts: [Int64] = (0..<30).map { (window: Int64) in 60 - window * 4 / 3 }
    let missed = counts.map { Transfers(segments: $0, bytes: $0 * 1_000) }
    let curve = MissCurve.smoothed(missed, weights: missed.map { _ in 200_000 }, breaks: [])
    #expect(abs(curve[0] - 60_000) < 5_000 && abs(curve[29] - 22_000) < 5_000, "the mean is 41,000")
  }

  @Test("a disk that is still filling gets a warning with its occupancy and the history that it needs")
  func coldDisks() throws {
    #expect(try TestWeek.lru.get().value("history_needed_days") == 0)
    let large = ["cdn.edge.disk=700GB", "cdn.regional=null"]
    let cold = try TestWeek.run(large + ["duration=2d", "warmup=1d"])
    let occupancies = (0..<4).map { cold.curve("disk_occupancy", entity: "edge-\($0)")[0] }
    #expect(cold.value("cold_caches") == 4 && occupancies.contains(cold.value("cold_disk_occupancy")))
    let needed = Int(cold.value("history_needed_days"))
    let filling = try TestWeek.run(large + ["duration=\(2 * needed)d", "warmup=\(2 * needed - 1)d"]).curve(
      "disk_occupancy")
    let full = try #require(filling.firstIndex { $0 >= 0.95 }) + 1
    #expect(full >= needed / 2, "full after \(full) days, estimated \(needed)")
    let evening = try TestWeek.run(large + ["fidelity=fast", "duration=20min", "warmup=0s", "cdn.history=6h"])
    #expect(evening.value("cold_caches") == 4)
  }

  @Test("a daily hit ratio that still rises gets a warning")
  func risingHitRatio() throws {
    let results = try TestWeek.run(["cdn.edge.disk=10TB", "cdn.regional=null", "duration=4d", "warmup=2d"])
    let days = results.curve("daily_byte_hit_ratio")
    #expect(abs(results.value("edge_hit_ratio_rise") - 100 * (days[3] - days[2])) < 1e-9)
  }

  @Test("a popularity curve gives each share of the titles its share of the sessions")
  func popularityCurve() throws {
    let curve = #"catalog.popularity={"curve": [{"top": 0.01, "share": 0.2}, {"top": 0.5, "share": 0.9}]}"#
    let weights = try TestPlatform.scenario(curve).catalog.popularity.weights(ranks: 1_000)
    for (ranks, share) in [(5, 0.1), (10, 0.2), (500, 0.9), (1_000, 1)] {
      #expect(abs(weights.prefix(ranks).reduce(0, +) - share) < 1e-9)
    }
    #expect(throws: (any Error).self) { try TestPlatform.scenario(curve.replacing("0.9", with: "0.1")) }
  }

  @Test("releases are drawn in proportion to their own extra demand")
  func unequalReleases() throws {
    let scenario = try TestPlatform.scenario(TestWeek.settings + ["catalog.releases.boost_cv=2", "catalog.drift=0.1"])
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let (timeline, time) = (try #require(catalog.popularity.timeline), SimTime.seconds(200_000))
    let weights = timeline.weights(ranks: catalog.popularity.rankWeights, at: time)
    var (counts, stream) = (
      weights.map { _ in 0.0 }, RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "titles"))
    )
    for _ in 0..<200_000 { counts[timeline.title(at: time, ranks: catalog.popularity.ranks, &stream)] += 1 }
    let scale = 200_000 / weights.reduce(0, +)
    #expect(
      zip(counts, weights).allSatisfy { abs($0 - $1 * scale) <= 6 * ($1 * scale).squareRoot() + ($1 > 0 ? 2 : 0) })
  }
}
