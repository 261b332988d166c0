import Platform
import SimEngine
import TestTiers
import Testing

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles

@Suite("The origin's traffic with sampled viewers")
struct SampledOriginTrafficTests {
  private static let platform = [
    "cdn.regional=null", "network.edge_link=100Gbit/s", "network.origin_link=20Gbit/s", "failures=[]",
  ]
  private static let sampled = ["fidelity=fast", "viewers.sample_rate=10"]

  private func originGbps(_ settings: [String], seed: UInt64 = 1) throws -> Double {
    let run = Replication(try ScenarioFile.smoke(Self.platform + settings).run(RunIdentity(seed: seed), jobs: 1))
    return try #require(run.summary.first { $0.metric == "origin_gbps" && $0.entity == "all" }).value
  }

  @Test("requests spill between servers as often as in exact mode, also with a long round-trip time")
  func spills() throws {
    let settings = [
      "cdn.edge.servers=2", "cdn.edge.disk=50TB", "viewers.memberships=20000", "viewers.round_trip.mean=80ms",
      #"viewers.access=[{"share": 1, "rate": "40Mbit/s"}]"#,
    ]
    func total(_ mode: [String]) throws -> Double {
      try originGbps(settings + mode, seed: 1) + originGbps(settings + mode, seed: 2)
    }
    #expect(try abs(total(Self.sampled + ["cdn.sample_rate=3"]) / total(["fidelity=exact"]) - 1) < 0.05)
  }

  @Test("viewers on slow lines still miss their rare renditions after a short outage")
  func shortOutage() throws {
    let settings = [
      "viewers.memberships=40000", #"viewers.access=[{"share": 1, "rate": "10Mbit/s", "rate_cv": 0.7}]"#,
      "player.abr=throughput", "cdn.edge.disk=2TB", "warmup=7min", "duration=12min",
    ]
    func remainingShare(_ mode: [String]) throws -> Double {
      try originGbps(settings + mode + [#"failures=[{"at": "20:05", "duration": "20s", "what": "origin"}]"#])
        / originGbps(settings + mode)
    }
    #expect(try abs(remainingShare(Self.sampled + ["cdn.sample_rate=7"]) - remainingShare(["fidelity=exact"])) < 0.06)
  }

  @Test(
    "players that load in bursts have the edge traffic of exact mode behind a full backhaul", .long,
    arguments: [90, 30])
  func slowTierBursts(buffer: Int) throws {
    let settings = [
      "duration=20min", "warmup=5min", "viewers.premiere=null", "viewers.memberships=30000", "viewers.earlier=2h",
      #"viewers.access=[{"share": 1, "rate": "50Mbit/s"}]"#, "player.abr=media3:buffer=\(buffer)s,refill_below=15s",
      "network.backhaul_link=600Mbit/s", "cdn.edge.disk=200GB",
    ]
    func edgeGbps(_ mode: [String]) throws -> Double {
      try (1...3).reduce(0) { sum, seed in
        let run = try ScenarioFile.smoke(Self.platform + settings + mode).run(RunIdentity(seed: UInt64(seed)), jobs: 1)
        return try sum
          + #require(Replication(run).summary.first { $0.metric == "edge_gbps" && $0.entity == "all" }).value
      }
    }
    #expect(try abs(edgeGbps(["fidelity=fast", "viewers.sample_rate=6"]) / edgeGbps(["fidelity=exact"]) - 1) < 0.04)
  }
}
