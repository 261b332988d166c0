import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// An evening begins as evenings do: with viewers in the middle of their titles, and caches that days of watching have
/// filled.
@Suite("What was before the run")
struct EarlierTests {
  private static let steady = [
    "warmup=0s", "viewers.premiere=null", "viewers.memberships=3000", "duration=30min", "viewers.resume_share=0.35",
    #"viewers.access=[{ "share": 1, "rate": "20Mbit/s" }]"#,
    // Links that are never full: what changes from minute to minute is the viewers and the caches.
    "network.edge_link=10Gbit/s", "network.origin_link=10Gbit/s",
  ]

  private func run(_ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(Self.steady + overrides, jobs: jobs)
  }

  private func series(_ results: PlatformResults, _ metric: String) -> [Double] {
    results.timeseries.filter { $0.metric == metric && $0.entity == "all" }.map(\.value)
  }

  @Test("where demand is steady the viewers of the first minute are as many as those of the last")
  func concurrency() throws {
    let first = try run(["viewers.memberships=1500"])
    let empty = series(first, "concurrency")
    let evening = try run(["viewers.memberships=1500", "viewers.earlier=3h"])
    let active = series(evening, "concurrency")
    let late = active.suffix(5).reduce(0, +) / 5
    #expect(empty[0] < 0.3 * late)
    #expect(abs(active[0] / late - 1) < 0.12, "\(active[0]) \(late)")
    // Nobody is counted as new, and they play at once, at the quality that their access carries.
    #expect(evening.value("sessions") == first.value("sessions"))
    let rates = series(evening, "mean_bitrate_kbps")
    #expect(abs(rates[0] / rates[20] - 1) < 0.05, "\(rates[0]) \(rates[20])")
  }

  @Test("the first second has no more requests than later ones", arguments: ["exact", "fast"])
  func firstSecond(fidelity: String) throws {
    let requests = try [1.0, 8].map { seconds in
      let results = try run([
        "viewers.memberships=12000", "viewers.earlier=1h", "network.edge_link=100Gbit/s",
        "network.origin_link=100Gbit/s", "fidelity=\(fidelity)", "duration=\(seconds)s",
      ])
      return Double(results.observed.total.requests) / seconds
    }
    #expect(abs(requests[0] / requests[1] - 1) < 0.15, "\(requests)")
  }

  @Test("fast mode goes on with an origin link at 65 %, and not with one at 130 %")
  func busyOrigin() throws {
    let misses = [
      "fidelity=fast", "viewers.earlier=1h", "duration=20s", "cdn.edge.prefill=empty", "cdn.edge.disk=1TB",
      "catalog.titles=5000", "network.fetch_rate=1Gbit/s",
    ]
    let load = try run(misses + ["network.origin_link=100Gbit/s"]).value("origin_gbps")
    let obstacles = try [0.65, 1.3].map {
      try run(misses + ["network.origin_link=\(Int(1_000 * load / $0))Mbit/s"]).obstacle
    }
    #expect(obstacles[0] == nil)
    #expect(obstacles[1] != nil)
  }

  @Test("a history leaves in the caches what they would hold by then: the first minute hits as the last ones do")
  func history() throws {
    let small = ["viewers.memberships=1200", "cdn.edge.disk=20GB", "cdn.edge.prefill=empty", "viewers.earlier=3h"]
    func hits(_ overrides: [String]) throws -> (first: Double, last: Double) {
      // One minute of so few viewers is noisy, so three seeds are averaged.
      let runs = try (1...3).map {
        series(try TestPlatform.run(Self.steady + small + overrides, identity: RunIdentity(seed: $0)), "hit_ratio")
      }
      return (runs.reduce(0) { $0 + $1[0] } / 3, runs.flatMap { $0.suffix(5) }.reduce(0, +) / 15)
    }
    let cold = try hits([])
    let warm = try hits(["cdn.history=1d"])
    #expect(cold.first < cold.last - 0.2, "\(cold)")
    #expect(abs(warm.first - warm.last) < 0.05, "\(warm)")
  }

  @Test(
    "a history leaves the qualities of starts and swings too, on lines that carry the best, nearly do, or are far from it",
    .long,
    arguments: ["20Mbit/s", "6500kbit/s", "2500kbit/s"])
  func slowTierQualities(rate: String) throws {
    let line = [#"viewers.access=[{ "share": 1, "rate": "\#(rate)" }]"#, "viewers.memberships=1000"]
    let roomy = ["catalog.titles=2", "cdn.edge.sites=1", "cdn.edge.disk=1TB", "cdn.edge.prefill=empty"]
    let results = try run(line + roomy + ["cdn.history=1d", "viewers.earlier=1h", "duration=5min"])
    #expect(results.value("switches_per_hour") > 1)
    #expect(results.value("hit_ratio") > 0.999, "\(results.value("hit_ratio"))")
  }

  @Test("tiers above the edge get their share of the history, and threads change nothing", .long)
  func slowTierTiers() throws {
    let regional = #"cdn.regional={ "count": 1, "disk": "40GB", "link": "10Gbit/s", "prefill": "empty" }"#
    let base = [regional, "cdn.edge.disk=1GB", "cdn.edge.prefill=empty", "viewers.earlier=1h", "duration=2min"]
    let cold = try run(base)
    let warm = try run(base + ["cdn.history=4h"])
    func ratio(_ results: PlatformResults) throws -> Double {
      let row = try #require(results.cdn.first { $0.tier == "regional" && $0.entity == "all" })
      return Double(row.hits) / Double(row.requests)
    }
    #expect(try ratio(warm) > ratio(cold) + 0.2)
    #expect(try run(base + ["cdn.history=4h"], jobs: 2).digest == warm.digest)
  }

  private static let sixSites = [
    "cdn.edge.sites=6", "cdn.edge.disk=15GB", "cdn.edge.prefill=empty", "cdn.history=3h", "duration=2min",
    "viewers.earlier=1h", "viewers.memberships=2000",
    #"cdn.regional={ "count": 2, "disk": "60GB", "link": "50Gbit/s", "prefill": "empty" }"#,
  ]

  @Test("no cache has seen the same visits twice: only equal sites that have none in common share a history")
  func twins() throws {
    func twins(_ overrides: String...) throws -> [Int] {
      SiteGroups.twins(of: try TestPlatform.scenario(Self.steady + Self.sixSites + overrides), sites: 6)
    }
    #expect(try twins() == [0, 1, 2, 0, 1, 2])
    #expect(try twins("cdn.regional=null") == [0, 1, 2, 3, 4, 5])
    #expect(try twins("cdn.shield={}") == [0, 1, 2, 3, 4, 5])
    let unlike = #"cdn.edge={"sites": [{}, {}, {"disk": "1GB"}, {"disk": "1GB"}, {}, {"disk": "2GB"}]}"#
    #expect(try twins(unlike) == [0, 1, 2, 0, 1, 2], "disks do not change who comes")
  }

  @Test("caches that share a history hit in fast mode as they do in exact mode")
  func copies() throws {
    let (exact, fast) = (try run(Self.sixSites), try run(Self.sixSites + ["fidelity=fast"], jobs: 2))
    #expect(fast.obstacle == nil && exact.value("hit_ratio") > 0.3)
    for (mine, theirs) in zip(fast.cdn, exact.cdn) where theirs.requests > 0 {
      let apart = Double(mine.hits) / Double(mine.requests) - Double(theirs.hits) / Double(theirs.requests)
      #expect(abs(apart) < 0.02, "\(mine.tier) \(mine.entity): \(apart)")
    }
  }

  @Test("a run that is stopped during its history has observed nothing", arguments: ["exact", "fast"])
  func stopped(fidelity: String) throws {
    let scenario = try TestPlatform.scenario(Self.steady + Self.sixSites + ["cdn.history=30d", "fidelity=\(fidelity)"])
    let record = try World(
      scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1)
    )
    .run(jobs: 1) { _ in false }
    let results = try PlatformResults(record)
    #expect(!results.isComplete && results.reached < .seconds(0.001))
  }

  @Test("the envelope knows what a history does to the hit ratio")
  func explained() throws {
    let base = [
      "cdn.edge.sites=1", "viewers.memberships=1500", "duration=4min", "viewers.earlier=2h", "cdn.edge.disk=22GB",
      "cdn.edge.prefill=empty", "fidelity=fast", "catalog.complexity_cv=0",
    ]
    func expected(_ overrides: [String]) throws -> Double {
      let scenario = try TestPlatform.scenario(Self.steady + base + overrides)
      let rows = Explanation(scenario: scenario, pattern: TestPlatform.pattern).rows
      return try #require(rows.first { $0.quantity == "hit_ratio" }).value
    }
    let (warm, found) = (try expected(["cdn.history=1d"]), try run(base + ["cdn.history=1d"]).value("byte_hit_ratio"))
    #expect(abs(warm / found - 1) < 0.1, "\(warm) \(found)")
    let cold = try expected([])
    #expect(cold < warm - 0.1)
  }
}
