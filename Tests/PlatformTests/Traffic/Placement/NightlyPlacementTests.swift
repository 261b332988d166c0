@testable import CDNCaches
@testable import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Nightly placement")
struct NightlyPlacementTests {
  private func run(_ overrides: String...) throws -> PlatformResults {
    try TestWeek.run([TestWeek.placement] + overrides)
  }

  @Test("it comes close to the oracle, which is named as such, and takes less from upstream than LRU")
  func ranking() throws {
    let (nightly, oracle, lru) = try (TestWeek.nightly.get(), run("cdn.edge.forecaster=demand"), TestWeek.lru.get())
    let gap = oracle.value("byte_hit_ratio") - nightly.value("byte_hit_ratio")
    #expect(gap > 0 && gap < 0.04, "\(gap)")
    #expect(nightly.value("fill_bytes") > 0 && nightly.value("upstream_bytes") < lru.value("upstream_bytes"))
    #expect(oracle.value("oracle_placement") == 1 && oracle.value("fill_bytes") == 0)
    #expect(nightly.value("oracle_placement").isNaN && lru.value("oracle_placement").isNaN)
  }

  @Test("other policies ignore the forecaster", arguments: ["demand", "last-window"])
  func ignored(forecaster: String) throws {
    #expect(try TestWeek.run(["cdn.edge.forecaster=\(forecaster)"]).cdn == TestWeek.lru.get().cdn)
  }

  @Test("the first placement is free; later fills keep to their window and rate, wear the disks and are billed")
  func window() throws {
    let results = try run("cdn.edge.fill_start=03:00", "cdn.edge.fill_window=2h", "cdn.edge.fill_rate=4Mbit/s")
    #expect(results.curve("disk_occupancy")[0] > 0.95 && results.curve("daily_fill_bytes")[0] <= 4 * 3.6e9)
    let fills = results.curve("fill_gbps").suffix(288)
    for (window, gbps) in fills.enumerated() {
      #expect((36..<60).contains(window) ? gbps < 0.032 : gbps == 0, "\(window)")
    }
    #expect(results.value("fill_bytes") > 0 && results.value("fill_missed_bytes") > 0)
    #expect(results.cdn[0].diskWrittenBytes == Int64(results.value("fill_bytes")))
    #expect(abs(results.value("cost_fill") / (results.value("fill_bytes") / 1e9 * 0.005) - 1) < 1e-9)
  }

  @Test("a longer payback period fills more")
  func payback() throws {
    let bytes = try [run("cdn.edge.fill_payback=1h"), TestWeek.nightly.get(), run("cdn.edge.fill_payback=100d")]
    #expect(bytes.map { $0.cdn[0].fillBytes }.sorted() == bytes.map { $0.cdn[0].fillBytes })
    #expect(bytes[0].cdn[0].fillBytes < bytes[2].cdn[0].fillBytes / 2)
  }

  @Test("changing the future does not change past decisions")
  func causality() throws {
    func rankings(_ overrides: String...) throws -> [[SegmentKey]] {
      let scenario = try TestPlatform.scenario(
        TestWeek.settings + [TestWeek.placement, "catalog.releases.announced=0"] + overrides)
      let identity = RunIdentity(seed: 1)
      let world = WorldPlan(
        scenario: scenario, scale: PlatformScale(scenario: scenario),
        catalog: Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity),
        pattern: TestPlatform.pattern,
        identity: identity)
      let forecast = DailyForecast(
        scenario, in: world, site: 0, counts: world.demand.playCounts(forSite: 0),
        uses: FileUses(model: world.visits, demand: world.demand, region: 0))
      // The oracle of 02:00 knows that day; the first night is the one before the run.
      return (0...3).map { night in
        let sessions = forecast.night(night).sessions
        return sessions.indices.filter { sessions[$0] > 0 }.sorted { (sessions[$1], $0) < (sessions[$0], $1) }.map(
          SegmentKey.wholeTitle)
      }
    }
    // The shorter run has no releases after 03:00 of its third day, when night 3 is an hour old.
    let (short, long) = (["duration=51h", "warmup=1d"], ["duration=6d", "warmup=1d"])
    #expect(try rankings(short[0], short[1]) == rankings(long[0], long[1]))
    let oracle = ["cdn.edge.forecaster=demand", "cdn.last_fill=02:00"]
    #expect(try rankings(short[0], short[1], oracle[0], oracle[1]) != rankings(long[0], long[1], oracle[0], oracle[1]))

    func fills(premiere sessions: Int) throws -> [Double] {
      try run(
        #"viewers.premiere={"at": "20:00", "sessions": \#(sessions), "rise": "2min", "fall": "8min", "length": "60min"}"#
      )
      .curve("daily_fill_bytes")
    }
    let (small, large) = try (fills(premiere: 1), fills(premiere: 5_000))
    #expect(small.prefix(5) == large.prefix(5) && small[5] != large[5], "only the night before knows of the premiere")
  }

  @Test("a slice pools the sessions of all sites of its regional cache")
  func slice() throws {
    let one = try run("scale.fraction=0.25")
    #expect(
      try one.curve("daily_fill_bytes", entity: "edge-0")
        == TestWeek.nightly.get().curve("daily_fill_bytes", entity: "edge-0"))
  }

  @Test("several servers place nearly as well as one, with replicas too", arguments: ["0", "0.1"])
  func servers(replicas: String) throws {
    let results = try run("cdn.edge.servers=3", "cdn.edge.replica_share=\(replicas)")
    #expect(try abs(results.value("byte_hit_ratio") - TestWeek.nightly.get().value("byte_hit_ratio")) < 0.04)
    #expect(results.curve("disk_occupancy").allSatisfy { $0 > 0.9 && $0 <= 1 })
  }

  @Test("an evening pays its share of the last night's fill", arguments: ["exact", "fast", "caches"])
  func evening(fidelity: String) throws {
    let results = try run(
      "fidelity=\(fidelity)", "start=20:00", "duration=15min", "warmup=0s", "cdn.history=1d", "cdn.edge.sites=2")
    let night = Double(results.lives.lastNightFills.reduce(0, +))
    #expect(night > 1e9 && results.value("fill_bytes") == 0)
    #expect(abs(results.value("earlier_fill_bytes") - night / 96) < 3)
    #expect(abs(results.value("cost_fill") / (night / 96 / 1e9 * 0.005) - 1) < 1e-6)
    #expect(
      abs(results.cdn.filter { $0.entity == "all" }.reduce(0) { $0 + $1.cost } / results.value("cost_total") - 1) < 1e-9
    )
  }

  @Test("fills during a played run cross the upstream tiers", arguments: ["exact", "fast"])
  func playedFills(fidelity: String) throws {
    let results = try run("fidelity=\(fidelity)", "start=01:55", "duration=15min", "warmup=0s", "cdn.sample_rate=7")
    let tiers = results.cdn.filter { $0.entity == "all" }
    #expect(results.obstacle == nil && tiers[0].fillBytes > tiers[0].fetchedBytes)
    for (below, above) in zip(tiers, tiers.dropFirst()) {
      #expect(abs(Double(below.fetchedBytes + below.fillBytes) / Double(above.sentBytes) - 1) < 0.02, "\(below.tier)")
    }
  }
}
