import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Request-only sessions under a cap on the bit rate")
struct CappedRunTests {
  private static let platform = [
    "fidelity=fast", "duration=12min", "warmup=2min", "output.interval=2min", "viewers.premiere=null",
    "viewers.earlier=1h", "viewers.memberships=3000", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#,
    "network.edge_link=100Gbit/s", "network.origin_link=100Gbit/s", "network.fetch_rate=1Gbit/s",
    "cdn.edge.disk=500GB",
    #"actions=[{"at": "20:04", "duration": "4min", "max_rate": "1Mbit/s"}]"#,
  ]

  /// The edge traffic in each two minutes.
  private func traffic(player: String, sampleRate: Int) throws -> [Double] {
    let run = try TestPlatform.run(Self.platform + ["player.abr=\(player)", "viewers.sample_rate=\(sampleRate)"])
    return run.timeseries.filter { $0.metric == "edge_gbps" && $0.entity == "all" }.map(\.value)
  }

  @Test(
    "the traffic follows the buffers of simulated players, during the cap and after it",
    arguments: ["hls.js", "dash.js"])
  func followsPlayers(player: String) throws {
    let simulated = try traffic(player: player, sampleRate: 1)
    let sampled = try traffic(player: player, sampleRate: 10)
    try #require(simulated.count == 6 && sampled.count == 6)
    let usual = simulated[1]
    // After the cap, hls.js lives on its long buffer, and dash.js fills its own again.
    #expect(player == "hls.js" ? simulated[4] < 0.5 * usual : simulated[4] > 1.2 * usual)
    for period in 2..<6 { #expect(abs(sampled[period] - simulated[period]) < 0.12 * usual, "\(sampled), \(simulated)") }
  }
}
