package import PlatformCore
package import SimEngine

/// The live events that were played for the bill, in place of the visits that the run has at those times.
package struct PlayedEvents: Sendable {
  /// The first occurrences as they were played.
  package let players: TrafficAccounts
  /// The same periods of the run.
  private let visits: TrafficAccounts

  /// - Parameter run: the accounts of the whole run.
  package init(_ month: MonthAccounts, run: TrafficAccounts) {
    let played = month.played.periods
    players = month.events.filter(played.contains)
    visits = run.filter(players.periods.contains)
  }

  /// What a site or a vendor sent in a window of the run, from what the run has counted there.
  package func sentBytes(of place: Int, in window: Range<SimTime>, counted: Int64) -> Int64 {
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
