import Platform
import SimEngine
import Testing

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
}
