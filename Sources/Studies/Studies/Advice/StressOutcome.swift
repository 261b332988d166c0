import SimEngine

/// How the winner of a decision fares under another assumption.
struct StressOutcome {
  enum Result: String {
    case wins
    /// Another finalist is better, but not significantly.
    case ties
    case loses
  }

  let stress: Stress
  let result: Result
  /// The best finalist under this assumption, as a candidate of the decision.
  let best: Int
  /// What the decision's winner saves in a year, against the reference under the same assumption.
  let saving: Estimate?
  /// What the best finalist saves beyond that.
  let regret: Double?
  /// What speaks against the decision's winner here.
  let objection: Objection?

  /// The assumptions that the winner and the reference were run under.
  static func all(of decision: Decision) -> [StressOutcome] {
    Stress.allCases.compactMap { StressOutcome($0, of: decision) }
  }

  private init?(_ stress: Stress, of decision: Decision) {
    var all = decision.candidates.configurations
    for index in all.indices {
      all[index].replications = decision.candidates.extra.replications(of: all[index].name, under: stress)
    }
    let finalists = all.indices.filter { !all[$0].replications.isEmpty }
    guard let chosen = finalists.firstIndex(where: { $0 == decision.winner }),
      let reference = finalists.firstIndex(of: decision.reference)
    else { return nil }
    var results = ComparisonResults(configurations: finalists.map { all[$0] }, baseline: reference)
    results.own = decision.isAgainstScenario ? reference : nil
    var stressed = Decision(results, members: finalists, assumptions: decision.assumptions, by: decision.criterion)
    objection = stressed.objections[chosen]
    // A larger audience may need larger links, whichever finalist is chosen.
    if stressed.winner == nil {
      stressed = Decision(
        results, members: finalists, assumptions: decision.assumptions, by: decision.criterion, checksLimits: false)
    }
    guard let winner = stressed.winner else { return nil }
    let saving = stressed.saving(of: chosen)
    self.stress = stress
    self.saving = saving
    best = finalists[winner]
    regret = stressed.saving(of: winner).map { $0.mean - (saving?.mean ?? .nan) }
    result =
      winner == chosen ? .wins : stressed.firstRanking.hasIntervals && stressed.rivals.contains(chosen) ? .ties : .loses
  }
}
