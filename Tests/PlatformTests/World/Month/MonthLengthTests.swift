import Scenarios
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("The length of a month")
struct MonthLengthTests {
  private static let dayWithMatch = [
    "fidelity=caches", "duration=1d", "warmup=0s", "viewers.premiere=null", "viewers.memberships=2",
    #"live=[{"name": "match", "start": "21:00", "length": "30min", "audience": {"viewers": 2, "at": "21:05"}}]"#,
  ]

  private static let month = Result { try TestPlatform.runWithBill(dayWithMatch).month }

  private func hours(of traffic: MonthAccounts.Traffic) -> Double {
    let fiveMinuteSamples = traffic.samples.reduce(0) { $0 + $1.count }
    return fiveMinuteSamples / 12
  }

  @Test("an event replaces ordinary hours, so the month still has 720")
  func eventReplacesHours() throws {
    let month = try Self.month.get()
    try #require(!month.events.periods.isEmpty)
    let traffic = month.traffic(.sent, of: [0])
    #expect(abs(hours(of: traffic) - 720) < 1e-6)
  }

  @Test("a contract for ten days has traffic in 240 hours")
  func contractDays() throws {
    let traffic = try Self.month.get().traffic(.sent, of: [0], days: 10)
    #expect(abs(hours(of: traffic) - 240) < 1e-6)
  }

  @Test("an event every ten days recurs twice after its first occurrence")
  func laterOccurrences() throws {
    let scenario = try TestPlatform.scenario(Self.dayWithMatch + ["live.0.every=10d"])
    let plan = MonthPlan(scenario, purpose: RunPurpose(isCutShort: false))
    #expect(plan.repeats.map(\.weight) == [1, 1])
  }
}
