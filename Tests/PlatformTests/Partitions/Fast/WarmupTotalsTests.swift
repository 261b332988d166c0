import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("A repetition skips the totals of its warm-up")
struct WarmupTotalsTests {
  private func run(_ settings: [String], skips: Bool) throws -> PlatformResults {
    let scenario = try TestPlatform.scenario(TestWeek.settings + ["viewers.memberships=1000"] + settings)
    var run = try CacheRun([scenario], pattern: TestPlatform.pattern, edgeTrace: nil, identity: RunIdentity(seed: 1))
    run.skipsWarmupTotals = skips
    let records = run.run(jobs: 1) { _ in true }
    return try PlatformResults(#require(records?.first))
  }

  @Test(
    "the measured period has the same traffic, hits and bill",
    arguments: [
      "cdn.edge.policy=s3fifo", TestWeek.placement, "cdn.steering={}", "cdn.history=2d",
      #"failures=[{"at":"19:00","what":"edge-site","duration":"10min"}]"#,
      #"cdn.providers=[{"name":"oak","share":0.4,"hit_ratio":0.9}]"#,
      #"live=[{"name":"show","start":"21:00","length":"30min","audience":{"viewers":50}}]"#,
    ])
  func sameResults(setting: String) throws {
    let settings = ["cdn.regional=null", "cdn.edge.disk=2TB", setting]
    let whole = try run(settings, skips: false)
    let repetition = try run(settings, skips: true)
    for metric in ["sessions", "edge_bytes", "hit_ratio", "byte_hit_ratio", "origin_bytes"] {
      #expect(repetition.value(metric) == whole.value(metric), "\(metric)")
    }
    #expect(abs(repetition.value("cost_per_month") / whole.value("cost_per_month") - 1) < 1e-3)
  }

  @Test("caches that mostly miss correct their sample on fewer days, which hardly moves the origin traffic")
  func correctedMisses() throws {
    let whole = try run(["cdn.edge.disk=20GB"], skips: false)
    let repetition = try run(["cdn.edge.disk=20GB"], skips: true)
    #expect(whole.value("byte_hit_ratio") < 0.5)
    #expect(repetition.curve("edge_gbps").first == 0)
    #expect(abs(repetition.value("origin_bytes") / whole.value("origin_bytes") - 1) < 0.005)
  }

  @Test("the last whole day of the warm-up keeps its totals", arguments: zip(["4d", "60h", "47h"], [2, 0, nil]))
  func skippedDays(warmup: String, lastSkippedDay: Int?) throws {
    let scenario = try TestPlatform.scenario(TestWeek.settings + ["warmup=\(warmup)"])
    var windows = CacheRunWindows(scenario, until: .zero + scenario.duration)
    #expect(windows.lastSkippedSnapshot == nil)
    windows.skipWarmupTotals()
    #expect(windows.lastSkippedSnapshot == lastSkippedDay)
  }
}
