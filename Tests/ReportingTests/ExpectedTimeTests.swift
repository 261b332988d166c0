import Testing

@testable import ReportData
@testable import Reporting

@Suite("Expected time")
struct ExpectedTimeTests {
  private func announcements(_ updates: [(fraction: Double, usedSeconds: Double)]) -> [Double?] {
    var time = ExpectedTime()
    return updates.map { time.announcement(fraction: $0.fraction, usedSeconds: $0.usedSeconds) }
  }

  @Test("long work is announced once, and a slow start does not count as its rate")
  func longWork() {
    #expect(announcements([(0, 3), (0.03125, 3.5), (0.0625, 4), (0.125, 5)]) == [nil, nil, 15, nil])
  }

  @Test("short work is announced only if it slows down, or earlier steps make the command long")
  func shortWork() {
    #expect(announcements([(0, 0), (0.25, 2), (0.5, 4), (1, 8)]) == [nil, nil, nil, nil])
    #expect(announcements([(0, 0), (0.25, 2), (0.5, 6)]) == [nil, nil, 6])
    #expect(announcements([(0, 6), (0.25, 8)]) == [nil, 6])
  }

  @Test("work of unknown size and almost finished work are not announced")
  func noEstimate() {
    #expect(announcements([(0, 0), (0, 30), (0.99, 60), (1, 61)]) == [nil, nil, nil, nil])
  }

  @Test("a simulation's slow start is not announced, but a simulation that outlasts its estimate is")
  func unsteadyWork() {
    var time = ExpectedTime(isSteady: false)
    let updates: [(Double, Double)] = [(0, 0), (0.01, 2), (0.25, 5)]
    #expect(updates.map { time.announcement(fraction: $0, usedSeconds: $1) } == [nil, nil, 15])
  }

  @Test("the time has two digits and a suitable unit", arguments: [(36.6, "37 s"), (150, "2.5 min"), (7_200, "2 h")])
  func text(seconds: Double, expected: String) {
    #expect(ExpectedTime.text(seconds: seconds) == "\(expected) of CPU time")
  }
}
