import PlatformCore
import SimEngine

extension MonthAccounts {
  /// Each period that the month has, once.
  var billedPeriods: TrafficAccounts {
    weighted(days: 30).reduce(into: events[[]]) { all, part in
      all.append(part.accounts[part.weights.indices.filter { part.weights[$0] > 0 }])
    }
  }
}

extension PlatformResults {
  /// The peak and the full time of the busiest of some links.
  ///
  /// - Parameter inWindow: its utilisation in a window of the run.
  func linkUse(of links: [Int], inWindow: (ObservedWindow) -> Double) -> ResourceUse {
    let players = playedEvents.players
    let hasPlayers = !players.periods.isEmpty
    var use = ResourceUse()
    for window in observedWindows {
      if hasPlayers, players.periods.contains(where: (window.from..<window.to).overlaps) { continue }
      use.add(inWindow(window), seconds: window.seconds)
    }
    for (period, row) in zip(players.periods, players.rows) {
      use.add(links.reduce(0) { max($0, row[$1].utilisation) }, seconds: period.seconds)
    }
    use.peak = peakPeriods.peakUtilisation(of: links)
    return use
  }

  /// The most viewers at some places in the month; `nil` unless an event was played for the bill.
  func billedPeakViewers(at places: [Int]) -> Double? {
    month.played.periods.isEmpty ? nil : peakPeriods.peakViewers(at: places).rounded()
  }
}
