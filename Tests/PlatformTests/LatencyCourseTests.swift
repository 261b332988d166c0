import SimEngine
import Testing

@testable import PlatformCore

@Suite("Live latency between observations")
struct LatencyCourseTests {
  @Test("a stall gives the same integral and time within a limit, wherever it is observed", arguments: [3.0, 6, 8])
  func stall(split: Double) {
    // Five seconds of latency for six seconds, then a stall of four.
    let middle = SimDuration.seconds(5 + max(0, split - 6))
    let parts = [
      LatencyCourse(from: .seconds(5), at: .zero, to: middle, at: .seconds(split)),
      LatencyCourse(from: middle, at: .seconds(split), to: .seconds(9), at: .seconds(10)),
    ]
    #expect(abs(parts.reduce(0) { $0 + $1.integral } - 58) < 1e-9)
    #expect(abs(parts.reduce(0) { $0 + $1.seconds(atMost: .seconds(6)) } - 7) < 1e-9)
  }
}
