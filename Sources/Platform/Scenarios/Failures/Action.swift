import SimEngine
package import TextFormats

/// What the operator does for a while: cap the bit rate, or move viewers.
///
/// It is stored behind the failures, so that the calendar and every derived run move and drop it with them. It has no
/// effect on the health of any part.
package struct Action: FailureKind {
  package static let name = "action"
  package static let target = Fault.Target.site
  /// The vendors, and then the own sites.
  package static let victims = FailureVictims(
    one: "vendor or site", key: "cdn",
    count: { $0.cdn.providers.count + ($0.cdn.edge.ownsSites ? $0.cdn.edge.sites : 0) },
    name: {
      $1 < $0.cdn.providers.count ? $0.cdn.providers[$1].name : $0.cdn.edge.name(ofSite: $1 - $0.cdn.providers.count)
    },
    simulated: { $0.cdn.providers.count + $0.simulatedEdgeSites })

  package var span = FailureSpan()
  package var maxBitsPerSecond: Int64?
  package var names: [String] = []
  package var share: Double?

  package init() {}

  package var which: [NumberOrName] { names.map { .name($0) } }
  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { [] }

  package static let settings = SettingsTable<Action>("Something that the operator does for a while.")
    .including(\.span)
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
    let all = names.isEmpty ? [] : (0..<Self.victims.count(scenario)).filter { scenario.hits(self, number: $0) }
    return (all.filter { $0 < count }, all.filter { $0 >= count }.map { $0 - count })
  }

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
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
      return objection("which", "the viewers have no other place to go to", "add cdn.steering and a site, or a vendor")
    }
    return []
  }
}

extension Scenario {
  /// The key `failures`.
  package var statedFailures: [FailureSettings] {
    get { failures.filter { !$0.kind.isAction } }
    set { failures = newValue + failures.filter(\.kind.isAction) }
  }

  package var actions: [Action] {
    get { failures.compactMap { $0.kind as? Action } }
    set { failures = statedFailures + newValue.map { FailureSettings($0) } }
  }

  /// `failures[1]` or `actions[0]`, for a position in `failures`.
  package func key(ofFailure number: Int) -> String {
    let isAction = failures[number].kind.isAction
    return "\(isAction ? "actions" : "failures")[\(failures[..<number].count { $0.kind.isAction == isAction })]"
  }
}

extension FailureKind {
  package var isAction: Bool { self is Action }
}
