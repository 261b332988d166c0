import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Events in the monthly bill")
struct WholeEventTests {
  /// A final of 30 minutes with 150 viewers who stay to the end, on a platform that has nothing else.
  private static let final =
    LiveVisitTests.final + [
      "live.0.audience.viewers=150", "live.0.audience.drop_out=0", "viewers.sample_rate=10",
      "cdn.prices.egress_per_gb=1",
    ]

  private func gigabytes(_ overrides: [String]) throws -> Double {
    try TestPlatform.runWithBill(overrides).value("cost_per_month_egress")
  }

  @Test(
    "a live event counts whole and once, however much of it is played",
    arguments: [[], ["live.0.audience.at=20:00"], ["duration=32min"], ["fidelity=caches", "duration=3d"]])
  func liveEvent(run: [String]) throws {
    let whole = try TestPlatform.run(Self.final + ["duration=32min", "warmup=0s"]).value("edge_bytes") / 1e9
    #expect(try abs(gigabytes(Self.final + run) / whole - 1) < 0.03)
  }

  @Test("a channel without a length is watched all month")
  func continuousChannel() throws {
    let channel = Self.final + ["live.0.length=null", "live.0.start=null"]
    #expect(try abs(gigabytes(channel) / gigabytes(Self.final) / (30 * 48) - 1) < 0.05)
  }

  @Test("a premiere counts whole, if the run ends while its viewers still come")
  func premiere() throws {
    let premiere = [
      "viewers.memberships=0", "network.edge_link=20Gbit/s", "network.origin_link=20Gbit/s", "fidelity=fast",
      "cdn.prices.egress_per_gb=1",
    ]
    #expect(try abs(gigabytes(premiere + ["duration=5min"]) / gigabytes(premiere + ["duration=20min"]) - 1) < 0.05)
  }

  @Test("a failure of 60 hours is billed for 60 hours", arguments: [[], ["fidelity=caches", "duration=5d"]])
  func longFailure(run: [String]) throws {
    let platform = [
      "viewers.premiere=null", "viewers.memberships=200", "viewers.earlier=1h",
      "cdn.prices.egress_per_gb=1", #"cdn.providers=[{"name": "vendor", "contracts": [{"per_gb": [{"price": 1}]}]}]"#,
      #"cdn.overflow={"above": 0.9}"#,
      #"failures=[{"at": "20:05", "what": "edge-site", "duration": "60h", "keeps_content": true}]"#,
    ]
    let results = try TestPlatform.runWithBill(platform + run)
    let (own, vendor) = (results.value("cost_per_month_egress"), results.value("cost_per_month_overflow"))
    #expect(abs(vendor / own / (60.0 / 720) - 1) < 0.15, "\(vendor) and \(own)")
  }

  @Test("a cache run moves an event to the last day on which it ends in time")
  func moment() throws {
    func start(ofFailureLasting length: String) throws -> SimTime {
      try TestPlatform.scenario(
        "fidelity=caches", "duration=5d", "viewers.premiere=null",
        #"failures=[{"at": "21:00", "what": "edge-site", "duration": "\#(length)"}]"#
      ).moment(.seconds(21 * 3_600))
    }
    #expect(try start(ofFailureLasting: "1h") == .seconds(97 * 3_600))
    #expect(try start(ofFailureLasting: "60h") == .seconds(49 * 3_600))
  }
}
