import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// An option of `what-if` that has a time, and so stands for actions in a failure.
struct RemedyOption {
  /// As typed.
  let options: String
  /// The actions as a scenario states them, without their times.
  var items: [JSONValue] = []
  /// The caches that it takes out, so that requests bypass them.
  var tiers: [FailurePart] = []
  let time: ScenarioChange.ActionTime

  /// An action may begin so long before its failure.
  private static let longestLead = PlayedPeriod.hour

  /// What it does, on the day of the failure that it is about.
  ///
  /// - Parameters:
  ///   - scenario: the month, with numbered days.
  ///   - file: the file of that month, which checks the actions.
  func remedy(against failures: [DrillEvent], in scenario: Scenario, of file: ScenarioFile) throws
    -> RemedyQuestion.Candidate
  {
    let start = try start(against: failures, in: scenario)
    let clock = scenario.calendar.timeOfDay(at: start)
    let day = scenario.calendar.dayAndTime(atSeconds: start.seconds).day
    let underWay = Health.merged(failures.map(\.span)).first { $0.upperBound > start } ?? start..<start
    let end = time.length.map { start + $0 } ?? underWay.upperBound
    guard end > underWay.lowerBound else {
      throw error("the action is over before the failure begins", "lengthen for=, or leave it out")
    }
    var edits = ScenarioEdits()
    func add(_ item: JSONValue, as path: String, lasting length: SimDuration?) {
      edits.set(path, item)
      edits.set("\(path).at", clock.nanoseconds, .clockTime)
      edits.set("\(path).day", .integer(Int64(day)))
      if let length { edits.set("\(path).duration", length.nanoseconds, .duration) }
    }
    for (number, item) in zip(scenario.actions.count..., items) {
      add(item, as: "actions.\(number)", lasting: time.length)
    }
    for (number, tier) in zip(scenario.failures.count..., tiers) {
      var outage: JSONValue = ["what": .text(tier.failure.name), "keeps_content": .flag(true)]
      outage["which"] = tier.which(in: scenario)
      add(outage, as: "failures.\(number)", lasting: end - start)
    }
    let changed = try file.with(edits.overrides(from: options)).scenario
    let actions = Array(changed.actions.suffix(items.count))
    if let idle = actions.first(where: { $0.isLeftOut(of: scenario) }) {
      throw error("scale.fraction leaves \(idle.names[0]) out", "--set scale.fraction=1")
    }
    let deeds = actions.map(\.words) + tiers.map { "bypass \($0.words)" }
    let length = time.length.map { " for \(DisplayNumber.duration($0.seconds))" } ?? ""
    let words = "\(deeds.joined(separator: " and ")) at \(Quantity.text(baseUnits: clock.nanoseconds, .clockTime))"
    return RemedyQuestion.Candidate(
      options: options, words: words + length, actions: actions, bypasses: Array(changed.failures.suffix(tiers.count)))
  }

  /// The first time at which it can begin; a failure of a place that it names comes before the others.
  private func start(against failures: [DrillEvent], in scenario: Scenario) throws -> SimTime {
    let names = items.flatMap { $0["which"]?.listItems ?? [] }.map { NumberOrName.name($0.plainText) }
    let choices = failures.compactMap { event -> (isOfOtherPart: Int, lead: SimDuration, start: SimTime)? in
      let begins = event.span.lowerBound
      let earliest = max(.zero, begins - Self.longestLead)
      let waits = [begins, earliest].map { from in
        from + (time.at.map { ($0 - scenario.calendar.timeOfDay(at: from)).remainder(of: .day) } ?? .zero)
      }
      guard let start = waits.first(where: { $0 < event.span.upperBound }) else { return nil }
      let isNamed =
        event.failure?.which.contains(where: names.contains) == true
        || tiers.contains { $0.target == event.failure?.target }
      return (isNamed ? 0 : 1, max(.zero, begins - start), start)
    }
    guard let start = choices.min(by: <)?.start else {
      throw error("the action must begin during the failure, or up to 1 h before it", "set at= of --outage too")
    }
    return start
  }

  private func error(_ message: String, _ suggestion: String) -> InputError {
    InputError(InputPlace(source: options), message, suggestion: suggestion)
  }
}
