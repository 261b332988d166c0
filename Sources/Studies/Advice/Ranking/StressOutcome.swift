import Findings
import Runs
package import ScenarioFiles
package import SimEngine

/// How the winner of a decision fares under another assumption.
package struct StressOutcome {
  package enum Result: String {
    case wins
    /// Another finalist is better, but not significantly.
    case ties
    case loses
  }

  package let stress: Stress
  package let result: Result
  /// The best finalist under this assumption, as a candidate of the decision.
  package let best: Int
  /// What the decision's winner saves in a year, against the reference under the same assumption.
  package let saving: Estimate?
  /// What the best finalist saves beyond that.
  package let regret: Double?
  /// What speaks against the decision's winner here.
  package let objection: String?
  /// What it has to buy here.
  let upgrade: Upgrade?

  /// The assumptions that the winner and the reference were run under.
  package static func all(of decision: Decision) -> [StressOutcome] {
    (Stress.general + Stress.ofExponent).compactMap { StressOutcome($0, of: decision) }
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
    results.hasEarlierRanking = decision.candidates.hasEarlierRanking
    results.ignoresViewingHours = decision.candidates.ignoresViewingHours
    let stressed = Decision(results, members: finalists, assumptions: decision.assumptions, by: decision.criterion)
    upgrade = stressed.upgrades[chosen]
    objection = stressed.objections[chosen]?.text ?? upgrade?.text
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
