package import Scenarios
package import SimEngine

extension Scenario {
  var hasEventInRun: Bool { firstEvent < .zero + duration }

  /// The last whole days after the warm-up, on which the bill of a long run rests; whole weeks if the weekdays differ.
  package var billedDaysOfRun: Range<SimTime>? {
    let end = SimTime.zero + duration - duration.remainder(of: TrafficAccounts.interval)
    var days = Int64((end.sinceStart - warmup) / .day)
    days -= days % Int64(liveCycleDays == 1 && days > 7 && hasUnlikeWeekdays ? 7 : liveCycleDays)
    return days > 0 ? end - .day * days..<end : nil
  }

  /// The hit ratio of so many sessions is within a point of its mean.
  package static let leastBilledSessions = 10_000.0
  private static let mostBilledDays = 7
  /// A bill takes more than a third of the history only if so many days remain before the billed ones.
  package static let leastDaysBeforeBill = 3

  /// The days that have enough sessions for a bill, up to a week.
  package var daysWithBilledSessions: Int {
    Int(min(Double(Self.mostBilledDays), (Self.leastBilledSessions / sessionsPerDay).rounded()))
  }

  /// The last days of the history that the bill of a shorter run rests on: a third, and more for a small audience.
  package var billedDaysOfHistory: Int {
    guard cdn.history >= .day * 2, billedDaysOfRun == nil else { return 0 }
    let days = Int(cdn.history / .day)
    let third = min(Self.mostBilledDays, days / 3)
    return max(1, third, min(daysWithBilledSessions, days - Self.leastDaysBeforeBill))
  }

  /// The longer interval between the refills of a separately billed day; `nil` if the scenario's own takes little time.
  ///
  /// Each refill forecasts all titles at every site. The day has at most ten times the refills of the run, and 48 or more.
  package var refillIntervalOfBilledDay: SimDuration? {
    let edge = cdn.edge
    guard kind == .platform, edge.placesFiles, edge.forecasterKind == .periodic, billedDaysOfRun == nil else {
      return nil
    }
    let forecasts = Double(catalog.titles * simulatedEdgeSites) * (edge.forecaster.hasPrefix("learned") ? 10 : 1)
    let refills = max(48, 10 * (duration / edge.refillInterval), 500_000 / max(1, forecasts))
    let interval = SimDuration.seconds(60 * (1_440 / refills).rounded(.down))
    return interval > edge.refillInterval ? interval : nil
  }
}
