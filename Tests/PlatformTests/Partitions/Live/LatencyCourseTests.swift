import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Live latency between observations")
struct LatencyCourseTests {
  @Test("catch-up and a stall give the same results, wherever they are observed", arguments: [1.0, 3, 6, 8])
  func catchUpAndStall(split: Double) {
    // The latency falls from 8 s to 5 s in six seconds; then a stall of four seconds follows.
    let played = min(split, 6)
    let early = LatencyCourse(
      from: .seconds(8), at: .zero, played: .seconds(played), gained: .seconds(played / 2), until: .seconds(split))
    let late = LatencyCourse(
      from: early.last, at: .seconds(split), played: .seconds(6 - played), gained: .seconds(3 - played / 2),
      until: .seconds(10))
    #expect(late.last == .seconds(9))
    #expect(abs(early.integral + late.integral - 67) < 1e-9)
    #expect(abs(early.seconds(atMost: .seconds(6)) + late.seconds(atMost: .seconds(6)) - 3) < 1e-9)
    var samples = LogLinearHistogram()
    early.addSamples(to: &samples)
    late.addSamples(to: &samples)
    #expect(samples.count == 40)
  }
}
