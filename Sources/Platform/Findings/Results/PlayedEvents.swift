import PlatformCore
import SimEngine

/// The live events that were played for the bill, in place of the visits that the run has at those times.
struct PlayedEvents: Sendable {
  /// The first occurrences as they were played.
  let players: TrafficAccounts
  /// The same periods of the run.
  private let visits: TrafficAccounts

  /// - Parameter run: the accounts of the whole run.
  init(_ month: MonthAccounts, run: TrafficAccounts) {
    let played = month.played.periods
    players = month.events.filter(played.contains)
    visits = run.filter(players.periods.contains)
  }

  /// What a site or a vendor sent in a window of the run, from what the run has counted there.
  func sentBytes(of place: Int, in window: Range<SimTime>, counted: Int64) -> Int64 {
    guard visits.periods.contains(where: window.overlaps) else { return counted }
    func bytes(_ accounts: TrafficAccounts) -> Double {
      zip(accounts.periods, accounts.rows).reduce(0) { sum, entry in
        sum + entry.1[place].sent * (entry.0.clamped(to: window).seconds / entry.0.seconds)
      }
    }
    let covered = visits.periods.reduce(0) { $0 + $1.clamped(to: window).seconds }
    let rest = covered < window.seconds ? max(0, Double(counted) - bytes(visits)) : 0
    return Int64(rest + bytes(players))
  }
}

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
