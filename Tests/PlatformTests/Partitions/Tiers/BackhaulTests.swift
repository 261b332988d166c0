import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Backhauls")
struct BackhaulTests {
  private static let platform = FullLinkTests.platform + ["duration=8min", "viewers.sample_rate=4"]
  /// Sites that place files from the start, and would fill at 1.2 Gbit/s.
  private static let filling = [
    "cdn.edge.policy=hot-title-placement", "cdn.edge.forecaster=last-window", "cdn.edge.refill=1min",
    "cdn.edge.prefill=empty", "viewers.memberships=2000", "duration=15min", "warmup=5min",
  ]

  private func run(_ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(Self.platform + overrides, jobs: jobs)
  }

  private func value(_ metric: String, ofSite site: Int, in results: PlatformResults) -> Double? {
    results.summary.first { $0.metric == metric && $0.entity == "edge-\(site) backhaul" }?.value
  }

  @Test("sampled viewers behind a full one agree with exact mode", .long, arguments: [0.85, 0.5])
  func slowTierAgrees(share: Double) throws {
    let demand = try run([]).value("origin_gbps") / 2
    let overrides = ["network.backhaul_link=\(Int(share * demand * 1_000))Mbit/s"]
    let (sampled, exact) = (try run(overrides), try run(overrides + ["fidelity=exact"]))
    #expect(sampled.isComplete && sampled.value("viewer_sampled_sites") == 2)
    for metric in ["origin_gbps", "edge_gbps", "mean_bitrate_kbps"] {
      #expect(abs(sampled.value(metric) / exact.value(metric) - 1) < 0.07, "\(metric)")
    }
    #expect(abs(exact.value("origin_gbps") / (2 * share * demand) - 1) < 0.03)
  }

  @Test("a site's own capacity limits only that site, on any number of threads")
  func oneSite() throws {
    let overrides = [#"cdn.edge.sites=[{"backhaul": "300Mbit/s"}, {}]"#, "viewers.sample_rate=10"]
    let (alone, together) = (try run(overrides), try run(overrides, jobs: 3))
    #expect(alone.digest == together.digest && alone.value("viewer_sampled_sites") == 2)
    #expect(
      value("backhaul_full_s", ofSite: 0, in: alone) == 360 && value("backhaul_gbps", ofSite: 1, in: alone) == nil)
    #expect(alone.value("origin_gbps") > 0.9)
  }

  @Test("an ample one changes nothing that viewers get", arguments: ["exact", "fast"])
  func ample(mode: String) throws {
    let overrides = ["fidelity=\(mode)", "viewers.memberships=4000"]
    let (without, with) = (try run(overrides), try run(overrides + ["network.backhaul_link=100Gbit/s"]))
    for metric in ["edge_gbps", "mean_bitrate_kbps", "byte_hit_ratio"] {
      #expect(abs(with.value(metric) / without.value(metric) - 1) < 0.005, "\(metric)")
    }
  }

  @Test("the fill takes what the viewers leave of it", .long, arguments: ["exact", "fast"])
  func slowTierFill(mode: String) throws {
    let results = try run(Self.filling + ["fidelity=\(mode)", "network.backhaul_link=400Mbit/s"])
    let ample = try run(Self.filling + ["fidelity=\(mode)"])
    #expect(results.isComplete && ample.value("origin_gbps") > 1)
    #expect((0.6...0.85).contains(results.value("origin_gbps")))
    #expect(results.value("rebuffer_ratio") < 0.005)
  }

  @Test("a cache run reports the demand on it")
  func cacheRun() throws {
    let results = try run(["fidelity=caches", "duration=30min", "warmup=10min", "network.backhaul_link=300Mbit/s"])
    let traffic = try (0..<2).map { try #require(value("backhaul_gbps", ofSite: $0, in: results)) }
    #expect(abs(traffic.reduce(0, +) / results.value("origin_gbps") - 1) < 0.01)
    #expect(try #require(value("backhaul_utilisation_peak", ofSite: 0, in: results)) > 2)
  }
}
