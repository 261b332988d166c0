import Advice
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Some failures and the remedies to try in them, as the sides of a drill; `what-if` has one question, and `runbook` many.
struct RemedyQuestion {
  struct Candidate {
    let options: String
    let words: String
    /// The options that it consists of.
    var optionCount = 1
    var actions: [Action] = []
    /// The outages by which it takes cache tiers out.
    var bypasses: [FailureSettings] = []
    /// Other health checks than the scenario's.
    var steering: SteeringSettings?

    static var waiting: Candidate { Candidate(options: "", words: "wait", optionCount: 0) }

    /// Whether both set a cap, or the share of one site or vendor, at the same time; one would then undo the other.
    func isAlternative(to other: Candidate, in scenario: Scenario) -> Bool {
      actions.contains { own in other.actions.contains { own.competes(with: $0, in: scenario) } }
    }
  }

  /// The cache run with the failures, and without the actions of the question.
  let month: ScenarioFile
  let change: ScenarioChange
  /// The same month with numbered days, and the failures that the question is about.
  let waiting: Scenario
  let failures: [DrillEvent]

  static let calm = "no failure"

  init(today: ScenarioFile, change: ScenarioChange) throws {
    let sides = try WhatIfStudy(today: today, change: change).sides
    var month = sides[1]
    month.purpose.needsOnlyDemand = true
    self.month = month
    self.change = change
    waiting = month.scenario.withNumberedDays
    let new = DrillEvent.all(in: waiting, notIn: sides[0].scenario).filter { $0.failure != nil }
    failures = new.isEmpty ? DrillEvent.all(in: waiting).filter { $0.failure != nil } : new
    if waiting.failures.isEmpty {
      throw change.error("an action needs a failure to act on", "add --outage, or leave out the time")
    }
    if failures.isEmpty { throw change.error("no failure of the scenario reaches the players", "add --outage") }
    if let plugin = waiting.pluginSetting { throw change.error("players cannot be simulated with \(plugin)") }
    guard failures.allSatisfy({ $0.occurrence.event.length <= Drill.longestRanked }) else {
      throw change.error(
        "actions are ranked for failures of up to \(DisplayNumber.duration(Drill.longestRanked.seconds))")
    }
  }

  /// The month without the failures of the question; its own actions keep their times.
  var calmMonth: Scenario {
    let numbers = failures.compactMap(\.occurrence.event.number)
    var calm = waiting
    calm.failures = waiting.failures.indices.filter { !numbers.contains($0) }.map { waiting.failures[$0] }
    return calm
  }

  func candidate(for option: RemedyOption) throws -> Candidate {
    try option.remedy(against: failures, in: waiting, of: month)
  }

  /// - Parameters:
  ///   - candidates: waiting first.
  ///   - run: a cache run of the month.
  func drill(of candidates: [Candidate], after run: Replication, overloads: [Overload] = []) -> Drill {
    let sides = candidates.map { candidate -> Drill.Side in
      var scenario = waiting
      scenario.actions += candidate.actions
      scenario.failures += candidate.bypasses
      if let steering = candidate.steering { scenario.cdn.steering = steering }
      return Drill.Side(label: candidate.words, file: month, scenario: scenario, month: run)
    }
    let reference = Drill.Side(label: Self.calm, file: month, scenario: calmMonth, month: run)
    var drill = Drill([reference] + sides, overloads: overloads)
    drill.ranksSides = true
    return drill
  }

  func rank(_ candidates: [Candidate], in periods: [Drill.Result]) -> RemedyRanking {
    let outcomes = periods.map(\.outcomes)
    let remedies = candidates.enumerated().map { side, candidate in
      RemedyRanking.Remedy(
        options: candidate.options, words: candidate.words, actionCount: candidate.optionCount,
        outcomes: outcomes.map { $0[side] })
    }
    let own = failures.count > 1 ? "the scenario's failures" : "the scenario's failure"
    return RemedyRanking(change.phrases.isEmpty ? own : Purchase.list(change.phrases), remedies)
  }
}
