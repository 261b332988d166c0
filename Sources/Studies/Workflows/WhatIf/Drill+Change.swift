import Advice
import Runs
import Scenarios
import SimEngine
import TextFormats

extension Drill {
  /// What was played of a change, and why anything was not.
  struct Findings {
    /// The period in which viewers notice most comes first.
    var periods: [(result: Result, outcome: Outcome)] = []
    var remarks: [String] = []
    var exceedsBudget = false
  }

  /// Even the smallest runs take some time, so only an unlimited budget plays more periods.
  private static let mostPeriods = 8
  private static let mostNamedPeriods = 3

  /// Plays each period in which viewers may notice the difference between two sides.
  ///
  /// These are the periods of all failures, of new crowds, and of actions that only one side has. A change without new
  /// events also meets the peak.
  ///
  /// - Parameter budget: the work that players may take; what they took is subtracted.
  func playChange(on scheduler: RunScheduler, budget: inout Double) throws -> Findings {
    let today = sides[0].scenario
    let changed = sides[1].scenario
    if let plugin = today.pluginSetting ?? changed.pluginSetting {
      return Findings(remarks: ["Players cannot be simulated with \(plugin)."])
    }
    let new = DrillEvent.all(in: changed, notIn: today)
    let removedActions = DrillEvent.all(in: today, notIn: changed).filter { $0.kind == .action }
    let failures = DrillEvent.all(in: today).filter { $0.kind == .failure }
    // A period without any difference needs no runs.
    let ofTrouble = topics(new: new, others: failures + removedActions).filter { topic in
      let period = period(of: topic)
      return topic.isNew || period.run(of: today).scenario != period.run(of: changed).scenario
    }
    var findings = Findings()
    var leftOut: [String] = []
    for (position, topic) in (ofTrouble + (new.isEmpty ? [Topic(events: [])] : [])).enumerated() {
      let fairShare = budget / Double(max(1, ofTrouble.count - position))
      let found: DrillStage?
      do {
        let isAllowed = position < Self.mostPeriods || budget == .infinity
        found = try isAllowed ? stage(for: topic, within: fairShare) ?? stage(for: topic, within: budget) : nil
      } catch let error as InputError {
        findings.remarks.append("Players cannot be simulated: \(error)")
        continue
      }
      guard let stage = found else {
        findings.exceedsBudget = true
        if !topic.events.isEmpty { leftOut.append(period(of: topic).time) }
        continue
      }
      let isKnown = findings.periods.contains { $0.result.stage.period.covers(stage.period.measured) }
      let isSame = topic.events.isEmpty && stage.originals[1] == 0 && !findings.periods.isEmpty
      if isKnown || isSame { continue }
      let result = try play(stage, within: budget, on: scheduler)
      budget -= result.stage.work
      findings.periods.append((result, result.outcomes[0]))
    }
    findings.periods = findings.periods.map(\.outcome).byNotability.map { findings.periods[$0] }
    findings.remarks += findings.periods.flatMap(\.result.stage.period.remarks)
    if !leftOut.isEmpty, !findings.periods.isEmpty || leftOut.count > 1 {
      let more = leftOut.count > Self.mostNamedPeriods ? ["\(leftOut.count - Self.mostNamedPeriods) more times"] : []
      let times = Purchase.list(leftOut.prefix(Self.mostNamedPeriods).map { "from \($0)" } + more)
      findings.remarks.append("Players were not simulated \(times).")
    }
    return findings
  }
}
