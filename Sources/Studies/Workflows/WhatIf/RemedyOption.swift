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
  let items: [JSONValue]
  let time: ScenarioChange.ActionTime

  /// An action may begin so long before its failure.
  private static let longestLead = PlayedPeriod.hour

  /// Its actions, on the day of the failure that they are about.
  ///
  /// - Parameters:
  ///   - scenario: the month, with numbered days.
  ///   - file: the file of that month, which checks the actions.
  func actions(against failures: [DrillEvent], in scenario: Scenario, of file: ScenarioFile) throws -> [Action] {
    let start = try start(against: failures, in: scenario)
    let clock = scenario.calendar.timeOfDay(at: start)
    guard case .number(let day) = scenario.calendar.day(of: clock, at: start) else { return [] }
    let first = scenario.actions.count
    var edits = ScenarioEdits()
    for (number, item) in zip(first..., items) {
      edits.set("actions.\(number)", item)
      edits.set("actions.\(number).at", clock.nanoseconds, .clockTime)
      edits.set("actions.\(number).day", .integer(Int64(day)))
      if let length = time.length { edits.set("actions.\(number).duration", length.nanoseconds, .duration) }
    }
    let actions = Array(try file.with(edits.overrides(from: options)).scenario.actions[first...])
    if let idle = actions.first(where: { $0.isLeftOut(of: scenario) }) {
      throw error("scale.fraction leaves \(idle.names[0]) out", "--set scale.fraction=1")
    }
    guard failures.contains(where: { $0.span.overlaps(scenario.span(of: actions[0])) }) else {
      throw error("the action is over before the failure begins", "lengthen for=, or leave it out")
    }
    return actions
  }

  /// `drain oak at 21:03`.
  func words(of actions: [Action]) -> String {
    let start = Quantity.text(baseUnits: actions[0].at.nanoseconds, .clockTime)
    let length = time.length.map { " for \(DisplayNumber.duration($0.seconds))" } ?? ""
    return "\(actions.map(\.words).joined(separator: " and ")) at \(start)\(length)"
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
      let isNamed = event.failure?.which.contains(where: names.contains) == true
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
