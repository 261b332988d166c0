import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("The checkpoint of headroom")
struct ReplayCheckpointTests {
  @Test("failures have the same peaks as after a replay from the start", arguments: ["lru", "hot-title-placement"])
  func samePeaks(policy: String) throws {
    let scenario = try TestPlatform.scenario(
      "fidelity=caches", "duration=3d", "warmup=2d", "viewers.premiere=null", "viewers.memberships=300",
      "viewers.diurnal=evening", "cdn.steering={}", "cdn.regional={}", "cdn.edge.policy=\(policy)")
    var run = try CacheRun(
      forHeadroom: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, identity: RunIdentity(seed: 1))
    let record = run.run(for: RunOptions(jobs: 1).purpose, jobs: 1) { _ in true }?.first
    let load = try PlatformResults(#require(record)).normalLoad(of: scenario)
    #expect(run.checkpoint?.time == .zero + .day * 2 || run.checkpoint?.time == .zero + .day)
    let resumed = try Headroom(load, of: run, jobs: 1) { _ in true }?.links.map(\.worstPeak)
    run.checkpoint = nil
    let replayed = try Headroom(load, of: run, jobs: 1) { _ in true }?.links.map(\.worstPeak)
    #expect(resumed != nil && resumed == replayed)
  }
}
