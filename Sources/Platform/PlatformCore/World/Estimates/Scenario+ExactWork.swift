import Scenarios

extension Scenario {
  /// Exact mode takes one or two CPU minutes for either: so many sessions in the run, or in its history.
  private static let mostExactSessions = (run: 100_000.0, history: 2_000_000.0)

  /// Whether a run in exact mode would take no more than a few CPU minutes.
  var isQuickInExactMode: Bool {
    var exact = self
    exact.fidelity = .exact
    exact.limitReplayedHistory()
    return hasSmallAudience && ViewerSample.expectedSessions(exact) <= Self.mostExactSessions.run
      && HistoryWork(scenario: exact).replayedSessions <= Self.mostExactSessions.history
  }
}
