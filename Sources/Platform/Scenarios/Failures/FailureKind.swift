package import SimEngine
package import TextFormats

/// One kind of failure, with its own settings.
///
/// A new kind is a type of its own in this folder and a line in `FailureSettings.kinds`. The simulation sees only its
/// target and its effects, as `Fault`s. CONTRIBUTING.md says what a new target or effect needs.
package protocol FailureKind: SettingsGroup, Equatable {
  /// What follows `what` in a scenario.
  static var name: String { get }
  /// The things that fail this way.
  static var victims: FailureVictims { get }
  static var target: Fault.Target { get }
  /// What happens to them, and how much of them is spared.
  var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { get }
  /// When it happens.
  var span: FailureSpan { get set }
  /// How much fails.
  var loss: CapacityLoss { get }
  /// Those that fail; all if empty.
  var which: [NumberOrName] { get }
  /// What speaks against it in a scenario, beside what is checked of every kind.
  func contradictions(in scenario: Scenario) -> [FailureContradiction]
}

extension FailureKind {
  /// Everything, at once.
  package var loss: CapacityLoss { CapacityLoss() }
  /// All.
  package var which: [NumberOrName] { [] }
  /// A loss of capacity.
  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { [(.lessCapacity, loss)] }
  /// Nothing.
  package func contradictions(in scenario: Scenario) -> [FailureContradiction] { [] }
}

/// A kind of failure in which things with a disk are lost whole for a while.
package protocol OutageKind: FailureKind {
  /// Whether they have what they stored when they come back.
  var keepsContent: Bool { get }
}

/// The things that a kind of failure hits.
package struct FailureVictims: Sendable {
  /// One of them, for messages: `edge site`.
  package let one: String
  /// The key that says how many there are.
  package let key: String
  /// How many a scenario has.
  package let count: @Sendable (Scenario) -> Int
  /// What tables call the one with a number; `nil` where they have none but their number.
  package var name: (@Sendable (Scenario, Int) -> String)?
  /// How many of them are simulated, the first ones; `nil` for all.
  package var simulated: (@Sendable (Scenario) -> Int)?
  /// Whether a platform without own sites has none of them.
  package var needOwnSites = false

  /// Whether the one with a number is meant.
  package func isMeant(_ number: Int, by one: NumberOrName, in scenario: Scenario) -> Bool {
    switch one {
    case .number(let meant): meant == number
    case .name(let meant): name.map { $0(scenario, number) == meant } ?? false
    }
  }

  /// Whether anything that is meant is simulated.
  func isSimulated(_ meant: NumberOrName, in scenario: Scenario) -> Bool {
    simulated.map { (0..<$0(scenario)).contains { isMeant($0, by: meant, in: scenario) } } ?? true
  }

  /// Why something cannot be meant; `nil` where it is there.
  package func objection(to one: NumberOrName, in scenario: Scenario) -> (message: String, suggestion: String?)? {
    let count = count(scenario)
    switch one {
    case .number(let number):
      return number < count ? nil : ("there is no \(self.one) \(number); '\(key)' has \(count), numbered from 0", nil)
    case .name(let wanted):
      guard let name else { return ("each \(self.one) has a number, not a name", "0 to \(count - 1)") }
      let names = (0..<count).map { name(scenario, $0) }
      if names.contains(wanted) { return nil }
      return (
        "there is no \(self.one) '\(wanted)'",
        NameSuggestion.phrase(for: wanted, in: names) ?? "there are \(names.prefix(8).joined(separator: ", "))"
          + (count > 8 ? ", ..." : "")
      )
    }
  }
}

/// Why a failure cannot happen as it is written.
package struct FailureContradiction {
  package let key: String
  package let message: String
  package var suggestion: String?
}

/// When a failure happens.
package struct FailureSpan: SettingsGroup, Equatable {
  /// Time of day at which it begins.
  package var at = SimDuration.zero
  package var day: NumberOrName?
  /// From the beginning to the moment at which the repair sets in.
  package var duration = SimDuration.seconds(60)

  /// A minute.
  package init() {}

  /// From a millisecond to 30 days, in nanoseconds.
  static let lengths: ClosedRange<Int64> = 1_000_000...2_592_000_000_000_000

  /// The keys that every failure has.
  package static let settings = SettingsTable<FailureSpan>("When a failure happens.")
    .clock("at", \.at.nanoseconds, "Time of day at which it begins.")
    .eventDay(\.day)
    .duration("duration", \.duration.nanoseconds, lengths, "Time until recovery begins.")
    .required("at", "duration")
}

/// How much of its capacity a component loses, for those that can fail in part.
package struct CapacityLoss: SettingsGroup, Equatable {
  /// Share of the capacity that is left at the worst.
  package var remaining = 0.0
  /// Time over which the capacity goes down, and after the failure up again.
  package var ramp = SimDuration.zero

  /// Everything, at once.
  package init() {}

  /// The keys of failures in part.
  package static let settings = SettingsTable<CapacityLoss>("Capacity that a component loses.")
    .fraction(
      "remaining", \.remaining, 0...1,
      "Share of the capacity that remains; a service is down at 0 and ten times slower at 0.1."
    )
    .duration(
      "ramp", \.ramp.nanoseconds, 0...2_592_000_000_000_000,
      "Time over which the capacity falls, and recovers afterwards."
    )
}

extension SettingsTable where Group: FailureKind {
  /// The key `which`: those that fail.
  func which(_ path: SettingsPath<Group, [NumberOrName]>) -> SettingsTable {
    let names = Group.victims.name == nil ? "Numbers" : "Names or numbers"
    return value(
      "which", path, .list(.numberOrName(0...1_000_000), 1...1_000, initial: .number(0)),
      "\(names) of each \(Group.victims.one) that fails, numbered from 0; all of them if left out.")
  }

  /// The key `keeps_content`: whether what was stored is there again afterwards.
  func keepsContent(_ path: SettingsPath<Group, Bool>) -> SettingsTable {
    value("keeps_content", path, .flag, "Whether the failed component keeps its content.")
  }
}
