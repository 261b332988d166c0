import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Routed visits")
struct RoutedVisitTests {
  private static let vendor = #"cdn.providers=[{"name": "vendor", "hit_ratio": 0.75}]"#
  private static let day = ["duration=1d", "warmup=0s"]

  private func outage(_ what: String) -> String {
    #"failures=[{"at": "06:00", "what": "\#(what)", "which": [0], "duration": "6h"}]"#
  }

  @Test("load beyond the thresholds goes to a neighbour with room, and the rest to the provider")
  func thresholds() throws {
    let scenario = try TestPlatform.scenario(Self.vendor, "cdn.overflow.above=0.8")
    let loads = [SiteLoad(rate: 160, capacity: 100), SiteLoad(rate: 10, capacity: 100)]
    let alone = VisitRouting(scenario).routes(loads)
    #expect(alone.map { $0.map(\.place) } == [[0, 2], [1]] && abs(alone[0][1].share - 0.5) < 1e-9)
    let steered = try VisitRouting(
      TestPlatform.scenario(Self.vendor, "cdn.overflow.above=0.8", "cdn.steering.above=0.6")
    ).routes(loads)[0]
    #expect(steered.map(\.place) == [0, 1, 2] && abs(steered[0].share - 0.5) < 1e-9)
    #expect(abs(steered.reduce(0) { $0 + $1.share } - 1) < 1e-9)
  }

  @Test(
    "the demand of a dead site or link moves to other sites, or is lost without steering",
    arguments: ["edge-site", "edge-link"])
  func failover(what: String) throws {
    let normal = try TestWeek.run(Self.day).value("edge_bytes")
    let steered = try TestWeek.run(Self.day + [outage(what), "cdn.steering={}"])
    #expect(abs(steered.value("edge_bytes") / normal - 1) < 1e-6)
    #expect(steered.accounts.rates(.sent, of: [0])[72..<144].allSatisfy { $0 == 0 })
    // One site of four is down for a quarter of the day.
    #expect(try abs(TestWeek.run(Self.day + [outage(what)]).value("edge_bytes") / normal - 15.0 / 16) < 0.01)
  }

  @Test("only groups that exchange viewers are replayed together")
  func groups() throws {
    func groups(_ overrides: String...) throws -> [[Int]] {
      try TestRecord.world(TestPlatform.scenario(TestWeek.settings + overrides)).visitPlan.groups.all
    }
    #expect(try groups("cdn.steering.above=0.9") == [[0, 1], [2, 3]])
    #expect(try groups("cdn.steering.candidates=3", outage("edge-site")) == [[0, 1, 2, 3]])
  }

  @Test("a provider's misses load the origin")
  func providerMisses() throws {
    let run = try TestWeek.run(Self.day + [Self.vendor, "cdn.overflow.share=1"])
    #expect(run.value("edge_bytes") == 0)
    #expect(abs(run.value("origin_bytes") * run.topology.wireFactor / run.value("provider_bytes") - 0.25) < 0.005)
  }

  @Test("bills and peaks do not depend on output.interval")
  func interval() throws {
    let runs = try ["5min", "1d"].map {
      try TestWeek.run(Self.day + ["output.interval=\($0)", #"cdn.prices.owned={"peering": {"per_mbps": 1}}"#])
    }
    for metric in ["cost_per_month", "edge_utilisation_peak", "origin_peak_gbps", "upstream_peak_gbps"] {
      #expect(runs[0].value(metric) == runs[1].value(metric), "\(metric)")
    }
  }
}
