import Advice
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

extension FollowUpStudy {
  /// Plays each winner of cache runs beside today's design, until one does no harm to its viewers.
  ///
  /// A design needs no players if it differs from today's only in prices, or in what the caches hold.
  mutating func playWinners() throws {
    guard study.playedBaseline == nil else { return }
    var budgets: [String: Double] = [:]
    while let (decision, name, question) = try nextQuestion() {
      var budget = budgets[decision.assumption] ?? Drill.budget(for: question.sides)
      var scheduler = scheduler
      scheduler.store = nil
      study.beginPhase("players")
      guard let played = try question.playWithoutAnswer(on: scheduler, budget: &budget) else {
        results.markAsNotPlayed(name)
        continue
      }
      budgets[decision.assumption] = budget
      for (runName, side) in zip(PlayedCheck.runNames(of: name), played.sides) {
        results.extra.add(side.replications[0], of: runName, under: nil, input: "")
      }
    }
  }

  /// The first winner that needs players and has not had them, as a what-if question.
  private func nextQuestion() throws -> (decision: Decision, name: String, question: WhatIfStudy)? {
    for decision in decisions {
      guard let name = decision.unplayedWinner, let new = known[name]?.file,
        let old = known[decision.name(decision.reference)]?.file, new.scenario.runsCachesOnly,
        old.scenario.runsCachesOnly
      else { continue }
      let keys = old.scenario.withoutPrices.keys(thatDifferFrom: new.scenario.withoutPrices)
      let differences = keys.filter { !["name", "description", "cdn.sample_rate"].contains($0) }
      if differences.allSatisfy({ Feature.of(key: $0)?.keepsRequests == true }) { continue }
      return (decision, name, try WhatIfStudy(today: old, change: ScenarioChange(new)))
    }
    return nil
  }
}
