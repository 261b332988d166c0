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

  /// The last days of the history that the bill of a shorter run rests on: a third of them, and never the first.
  package var billedDaysOfHistory: Int {
    guard cdn.history >= .day * 2, billedDaysOfRun == nil else { return 0 }
    return max(1, min(7, Int(cdn.history / .day) / 3))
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
