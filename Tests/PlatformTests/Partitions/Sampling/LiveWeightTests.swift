import Scenarios
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Many channels, and long runs of them")
struct LiveWeightTests {
  private static func television(channels: Int, viewers: Int, audience: String = "") -> [String] {
    let all = (0..<channels).map {
      #"{"name": "c\#($0)", "audience": {\#(audience)"viewers": \#(viewers / channels), "curve": [{"at": "04:00", "viewers": 1}]}}"#
    }
    return [
      "fidelity=caches", "viewers.premiere=null", "viewers.memberships=0", "network.edge_link=10Tbit/s",
      "live=[\(all.joined(separator: ","))]",
    ]
  }

  @Test("the weight follows the audience of all channels, the days and the turnover")
  func weights() throws {
    func weight(_ overrides: [String]) throws -> Int { try TestPlatform.scenario(overrides).visitWeights[0] }
    #expect(try weight(Self.television(channels: 1, viewers: 1_000_000)) == 10)
    #expect(try weight(Self.television(channels: 20, viewers: 1_000_000)) == 10)
    let zapping = Self.television(channels: 1, viewers: 100_000, audience: #""stay": "20min", "#)
    // Each day has 7.2 million sessions, and two sites keep 2,000 visits.
    #expect(
      try [weight(zapping), weight(zapping + ["duration=2d"]), weight(zapping + ["duration=14d"])] == [1, 14, 50])
  }

  @Test("equal channels share their templates, and have the traffic of one with their audience")
  func sharedTemplates() throws {
    let many = Self.television(channels: 4, viewers: 4_000)
    #expect(try TestPlatform.scenario(many + ["live.2.latency=20s"]).firstEqualChannels == [0, 0, 2, 0])
    let bytes = try [many, Self.television(channels: 1, viewers: 4_000)].map {
      try TestPlatform.run($0 + ["duration=1h"]).value("edge_bytes")
    }
    #expect(abs(bytes[0] / bytes[1] - 1) < 0.06, "\(bytes)")
  }
}
