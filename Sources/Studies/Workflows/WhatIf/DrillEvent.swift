import Scenarios
import SimEngine
import TextFormats

/// A failure, an action or a crowd of one side of a drill; the sides' events are matched by what they are.
struct DrillEvent {
  let occurrence: Occurrence
  /// `nil` for other events, and for the script of the cluster.
  let failure: (any FailureKind)?
  private let action: Action?

  var kind: ScenarioEvent.Kind { occurrence.event.kind }
  var span: Range<SimTime> { occurrence.span }

  /// All that players can notice, in the order of the scenario.
  static func all(in scenario: Scenario) -> [DrillEvent] {
    (scenario.occurrences + scenario.playedFailures).map { occurrence in
      let event = occurrence.event
      return DrillEvent(
        occurrence: occurrence, failure: event.kind == .failure ? event.number.map { scenario.failures[$0].kind } : nil,
        action: event.kind == .action ? event.number.map { scenario.actions[$0] } : nil)
    }
  }

  /// Those of one scenario that another does not have; one that differs only in its size is the same event.
  static func all(in scenario: Scenario, notIn other: Scenario) -> [DrillEvent] {
    var unmatched = all(in: other)
    return all(in: scenario).filter { event in
      let matches = unmatched.indices.filter { event.isSame(as: unmatched[$0]) }
      guard let match = matches.first else { return true }
      unmatched.remove(at: match)
      return false
    }
  }

  func isSame(as other: DrillEvent) -> Bool {
    let own = occurrence.event
    let theirs = other.occurrence.event
    guard own.kind == theirs.kind, own.timeOfDay == theirs.timeOfDay, own.length == theirs.length else { return false }
    if kind.isCrowd { return own.number == theirs.number }
    let names = [failure, other.failure].map { $0.map { type(of: $0).name } }
    return span == other.span && names[0] == names[1] && failure?.which == other.failure?.which
      && action?.names == other.action?.names
  }
}
