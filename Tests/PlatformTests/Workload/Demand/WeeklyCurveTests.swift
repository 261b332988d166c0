import CDNModel
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows
@testable import Scenarios

@Suite("Weekly curve and changing demand")
struct WeeklyCurveTests {
  private static let weekly = "viewers.weekly=[1, 1, 1, 1, 2, 3, 5]"

  @Test("each day has its share of the week, also before the run")
  func rates() throws {
    let scenario = try TestPlatform.scenario(TestWeek.settings + [Self.weekly, "weekday=saturday"])
    func levels(_ scenario: Scenario) -> [Double] {
      let rate = ArrivalRates(scenario: scenario).regular
      return (0..<3).map { (rate.perSecond(at: (Double($0) + 0.5) * 86_400) * 86_400).rounded() }
    }
    // A site has 5000 sessions on an average day.
    #expect(levels(scenario) == [7_500, 12_500, 2_500])
    #expect(levels(scenario.before(.day * 3)) == [2_500, 2_500, 5_000])
  }

  @Test("the monthly bill does not depend on the weekday that was simulated")
  func bill() throws {
    let runs = try ["monday", "sunday"].map {
      try TestWeek.run([
        Self.weekly, "weekday=\($0)", "duration=20h", "warmup=4h", "cdn.edge.disk=1GB", "cdn.regional=null",
      ])
    }
    #expect(abs(runs[1].value("edge_bytes") / runs[0].value("edge_bytes") - 5) < 0.3)
    #expect(abs(runs[1].value("cost_per_month") / runs[0].value("cost_per_month") - 1) < 0.06)
  }

  @Test("a disk that grows only by releases is cold only if it will fill", arguments: [("5TB", 0.0), ("50GB", 2)])
  func growth(disk: String, cold: Double) throws {
    let scenario = try TestRecord.scenario(TestRecord.changing(days: 12), ["duration=12d", "cdn.edge.disk=\(disk)"])
    #expect(try TestPlatform.runWithBill(scenario).value("cold_caches") == cold)
  }

  @Test("a large release is not taken for warming")
  func release() throws {
    #expect(HitRatioTrend.rise(ofDays: [0.5, 0.6, 0.61, 0.6, 0.6, 0.61, 0.66, 0.67]) == nil)
    // Ever more sessions watch one title, so the hit ratio of a full cache rises steadily.
    let sessions = TestRecord.sessions(days: 8) { $1.chance($0 / 10) ? 0 : $1.below(200) }
    let results = try TestPlatform.runWithBill(TestRecord.scenario(sessions, ["duration=8d", "cdn.edge.disk=2GB"]))
    #expect(HitRatioTrend.rise(ofDays: results.curve("daily_byte_hit_ratio")) != nil)
    #expect(!(results.value("edge_hit_ratio_rise") > 0))
  }
}
