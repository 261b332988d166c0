package import Scenarios
package import SimEngine

/// The traffic of a run with players, which the bill of a cache run can use instead of playing the same events again.
package struct PlayedTraffic: Sendable {
  /// Both are in the time of the run that is billed.
  private let accounts: TrafficAccounts
  private let occurrences: [Occurrence]

  /// - Parameters:
  ///   - accounts: those of the played run, in its own time.
  ///   - start: when it starts in the run that is billed.
  ///   - occurrences: its events and failures, in the time of the run that is billed.
  package init(_ accounts: TrafficAccounts, from start: SimTime, with occurrences: [Occurrence]) {
    self.accounts = accounts.later(by: start.sinceStart)
    self.occurrences = occurrences
  }

  /// The accounts, if the run covers a period and has exactly these events in it.
  package func accounts(covering period: Range<SimTime>, with wanted: [Occurrence]) -> TrafficAccounts? {
    guard let first = accounts.periods.first, let last = accounts.periods.last,
      first.lowerBound <= period.lowerBound, period.upperBound <= last.upperBound,
      occurrences.match(wanted, in: period)
    else { return nil }
    return accounts
  }
}

extension [Occurrence] {
  /// Whether those that overlap a period are the wanted ones, at the same times.
  func match(_ wanted: [Occurrence], in period: Range<SimTime>) -> Bool {
    let own = filter { $0.span.overlaps(period) }
    return own.count == wanted.count
      && own.allSatisfy { one in wanted.contains { $0.event.isSame(as: one.event) && $0.span == one.span } }
  }
}
