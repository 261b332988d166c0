package import SimEngine
package import TextFormats

/// What the operator does for a while: cap the bit rate, or move viewers.
///
/// It has no effect on the health of any part.
package struct Action: SettingsGroup, Equatable {
  /// The vendors, and then the own sites.
  private static let targets = FailureVictims(
    one: "vendor or site", key: "cdn",
    count: { $0.cdn.providers.count + ($0.cdn.edge.ownsSites ? $0.cdn.edge.sites : 0) },
    name: {
      $1 < $0.cdn.providers.count ? $0.cdn.providers[$1].name : $0.cdn.edge.name(ofSite: $1 - $0.cdn.providers.count)
    },
    simulated: { $0.cdn.providers.count + $0.simulatedEdgeSites })

  /// The time of day at which it begins.
  package var at = SimDuration.zero
  package var day: NumberOrName?
  /// `nil` if it lasts until the failures have ended.
  package var lengthNs: Int64?
  package var maxBitsPerSecond: Int64?
  package var names: [String] = []
  package var share: Double?

  package init() {}

  package static let settings = SettingsTable<Action>("Something that the operator does for a while.")
    .clock("at", \.at.nanoseconds, "Time of day at which it begins.")
    .eventDay(\.day)
    .value(
      "duration", \.lengthNs, .optional(.quantity(.duration, FailureSpan.lengths), initial: 60_000_000_000),
      "How long it lasts; if omitted, until the failures under way, or else the next ones, have ended."
    )
    .required("at")
    .value(
      "max_rate", \.maxBitsPerSecond, .optional(.quantity(.bitRate, 1_000...1_000_000_000), initial: 2_000_000),
      "Players request no rung above this bit rate, as with catalog.max_rate."
    )
    .value("which", \.names, .list(.text, 0...1_000, initial: ""), "Names of the vendors or sites that get 'share'.")
    .value(
      "share", \.share, .optional(.fraction(0...1), initial: 0),
      "Each vendor's share of the viewers, or 0 to drain vendors or sites. The others take the rest in proportion.")

  /// The numbers of the vendors and of the sites that it names.
  package func places(in scenario: Scenario) -> (vendors: [Int], sites: [Int]) {
    let count = scenario.cdn.providers.count
    let all = (0..<Self.targets.count(scenario)).filter { number in
      names.contains { Self.targets.isMeant(number, by: .name($0), in: scenario) }
    }
    return (all.filter { $0 < count }, all.filter { $0 >= count }.map { $0 - count })
  }

  /// Whether another action begins at the same time, and sets the same thing.
  package func competes(with other: Action, in scenario: Scenario) -> Bool {
    guard at == other.at, day == other.day else { return false }
    if maxBitsPerSecond != nil, other.maxBitsPerSecond != nil { return true }
    let own = places(in: scenario)
    let others = other.places(in: scenario)
    return own.vendors.contains(where: others.vendors.contains) || own.sites.contains(where: others.sites.contains)
  }

  /// Whether it names only sites that a slice leaves out.
  package func isLeftOut(of scenario: Scenario) -> Bool {
    !names.isEmpty && !names.contains { Self.targets.isSimulated(.name($0), in: scenario) }
  }

  fileprivate func unknownNames(in scenario: Scenario) -> [FailureContradiction] {
    names.enumerated().compactMap { position, name in
      Self.targets.objection(to: .name(name), in: scenario).map {
        FailureContradiction(key: "which[\(position)]", message: $0.message, suggestion: $0.suggestion)
      }
    }
  }

  fileprivate func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    func objection(_ key: String, _ message: String, _ suggestion: String) -> [FailureContradiction] {
      [FailureContradiction(key: key, message: message, suggestion: suggestion)]
    }
    guard let share else {
      if !names.isEmpty { return objection("which", "has no meaning without 'share'", "a cap holds for everyone") }
      return maxBitsPerSecond == nil ? objection("at", "this action does nothing", "add 'max_rate' or 'share'") : []
    }
    guard !names.isEmpty else { return objection("share", "does not say whose", "add 'which'") }
    let (cdn, (vendors, sites)) = (scenario.cdn, places(in: scenario))
    if share > 0, !sites.isEmpty { return objection("share", "a site can only be drained", "use 0") }
    if share > 0, scenario.titleRouting != nil {
      return objection("share", "cdn.hot_titles routes by title, so a vendor can only be drained", "use 0")
    }
    let (rest, hasOtherVendor) = (1 - share * Double(vendors.count), vendors.count < cdn.providers.count)
    if rest < -1e-9 { return objection("share", "the shares add up to more than 100 %", "lower it") }
    let takesSites =
      cdn.steering != nil && sites.count < cdn.edge.sites
      || hasOtherVendor && (cdn.overflow != nil || cdn.providers.contains(where: \.takesShare))
    guard sites.isEmpty ? rest < 1e-9 || hasOtherVendor || cdn.edge.ownsSites : takesSites else {
      return objection("which", "the viewers have no other site or CDN", "add cdn.steering and a site, or a vendor")
    }
    return []
  }
}

extension Scenario {
  /// Whether anything fails, or the operator acts.
  package var hasTrouble: Bool { !failures.isEmpty || !actions.isEmpty }

  package mutating func removeTrouble() {
    failures = []
    actions = []
  }

  /// When an action is in force; empty if it has no length and no failure to wait for.
  package func span(of action: Action) -> Range<SimTime> {
    let start = calendar.moment(action.at, on: action.day)
    if let length = action.lengthNs { return start..<start + .nanoseconds(length) }
    let spans = failureSpans.map { $0.during.lowerBound..<$0.during.upperBound } + clusterScript.map(span(of:))
    let end = Health.merged(spans).first { $0.upperBound > start }?.upperBound
    return start..<(end ?? start)
  }

  /// The times of the simulated failures and actions.
  package var troubleSpans: [ClosedRange<SimTime>] {
    let acting = actions.filter { !$0.isLeftOut(of: self) }.map(span(of:))
    return failureSpans.map(\.during) + acting.map { $0.lowerBound...$0.upperBound }
  }

  /// Reports what speaks against the actions, each with the path of the key that says it.
  func contradictionsOfActions(_ object: (String, String, String?) -> Void) {
    for (number, action) in actions.enumerated() {
      let key = "actions[\(number)]"
      let span = span(of: action)
      if action.day == nil, span.lowerBound >= .zero + duration {
        object("\(key).at", "is outside the run, which starts at 'start' and lasts 'duration'", nil)
      } else if span.isEmpty {
        object("\(key).at", "no failure is under way then or follows, so the action has no end", "add 'duration'")
      }
      for found in action.unknownNames(in: self) + action.contradictions(in: self) {
        object("\(key).\(found.key)", found.message, found.suggestion)
      }
    }
  }
}
