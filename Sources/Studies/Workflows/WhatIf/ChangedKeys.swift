import Scenarios

/// What the keys in which the sides of a what-if question differ are about.
struct ChangedKeys {
  let keys: [String]
  /// The changed side, as it would be played.
  private var played: Scenario

  init(from today: Scenario, to changed: Scenario) {
    keys = today.keys(thatDifferFrom: changed)
    played = changed
    played.mode = .fast
  }

  func contains(_ prefixes: String...) -> Bool { keys.contains { key in prefixes.contains(where: key.hasPrefix) } }

  var areOfBackEnd: Bool { contains("services", "cluster", "viewers.services") }
  /// Whether they change the back end, or its calls.
  var concernBackEnd: Bool { areOfBackEnd || contains("viewers", "live", "regions", "failures") }
  var areOfChannel: Bool { keys.contains { $0.hasPrefix("live.") && ScenarioKey($0).role == .choice } }

  /// The scenario's own failures whose outcome they may change.
  func concernedFailures(of sides: [Scenario]) -> [Occurrence] {
    func unusedKeys(with failure: Occurrence?) -> UnusedKeys {
      var scenario = played
      scenario.failures = failure?.event.number.map { [played.failures[$0]] } ?? []
      if failure?.event.isClusterScript != true { scenario.cluster?.events = [] }
      return UnusedKeys(scenario)
    }
    let ofDelivery = sides[1].occurrences.filter { $0.event.kind == .failure }
    let all = ofDelivery + sides[1].playedFailures
    guard !all.isEmpty else { return [] }
    let calm = unusedKeys(with: nil)
    return all.filter { failure in
      if let number = failure.event.number, contains("failures") {
        return !sides[0].failures.contains(sides[1].failures[number])
      }
      if areOfBackEnd { return !ofDelivery.contains { $0.event.isSame(as: failure.event) } }
      let unused = unusedKeys(with: failure)
      return keys.contains { key in
        let isOfFailures = calm.contains(key) || ["cdn.steering", "viewers.patience"].contains(where: key.hasPrefix)
        return isOfFailures && !unused.contains(key)
      }
    }
  }
}
