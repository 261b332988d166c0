import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("The days of events")
struct EventCalendarTests {
  private static func match(_ name: String, _ keys: String) -> String {
    #"{"name": "\#(name)", "start": "21:00", "length": "2h", \#(keys), "audience": {"viewers": 100, "at": "21:10"}}"#
  }

  private static let twoMatches = [
    "viewers.premiere=null", "weekday=tuesday",
    "live=[\(match("cup", #""day": "wednesday""#)), \(match("league", #""day": "saturday""#))]",
  ]

  private func startHours(_ scenario: Scenario) -> [Double] {
    scenario.occurrences.map { $0.span.lowerBound.seconds / 3_600 }
  }

  @Test("a played run has the next such weekday, and a cache run the last one")
  func weekdays() throws {
    #expect(try startHours(TestPlatform.scenario(Self.twoMatches)) == [25, 97])
    let caches = try TestPlatform.scenario(Self.twoMatches + ["fidelity=caches", "duration=9d"])
    #expect(startHours(caches) == [193, 97])
  }

  @Test("a number counts the days of the record, however many the run skips")
  func numberedDay() throws {
    let event = "live=[\(Self.match("cup", #""day": 4"#))]"
    for (skipped, hours) in [(0, 93.0), (2, 45)] {
      let scenario = try TestRecord.scenario(
        TestRecord.steady(days: 7), [event, "viewers.record.skip_days=\(skipped)"])
      #expect(startHours(scenario) == [hours])
    }
  }

  @Test("a derived run measures events with a weekday, and keeps a failure without one beside its match")
  func derivedRun() throws {
    let failure = #"failures=[{"at": "21:30", "what": "edge-site", "duration": "5min"}]"#
    let evening = try TestPlatform.scenario(Self.twoMatches + ["weekday=saturday", "duration=3h", failure])
    let run = evening.cacheRun(measuring: .day, after: .day, events: .measured(withFailures: true))
    let spans = run.occurrences.map(\.span)
    #expect(run.partlyMeasuredEvents.isEmpty && spans[0].overlaps(spans[2]) && !spans[0].overlaps(spans[1]))
    let longer = evening.cacheRun(measuring: .day * 20, after: .day, events: .unmoved(withFailures: true))
    #expect(startHours(longer) == startHours(evening))
  }

  @Test(
    "a day that cannot be is refused with its key",
    arguments: [
      ("live.0.day=sabato", "is no weekday"), ("live.0.length=null", "only an event"),
      (#"failures=[{"at": "19:00", "day": 1, "what": "edge-site", "duration": "1min"}]"#, "before the start"),
      ("live.0.day=500", "more than a year"),
    ])
  func refused(override: String, message: String) {
    let error = #expect(throws: (any Error).self) { try TestPlatform.scenario(Self.twoMatches + [override]) }
    #expect("\(error.map { "\($0)" } ?? "")".contains(message))
  }

  @Test(
    "the weekdays of a recurring event add up to its occurrences in 30 days",
    arguments: [24, 25, 48, 120, 168, 240, 720])
  func weights(hours: Int) {
    let weights = MonthPlan.weekdayWeights(every: .seconds(Double(hours) * 3_600))
    #expect(abs(weights.reduce(0, +) - 720 / Double(hours)) < 1e-9 && weights[0] >= 1)
    #expect(weights.allSatisfy { $0 <= MonthPlan.weeks + 1e-9 })
  }
}
