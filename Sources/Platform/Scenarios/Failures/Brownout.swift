package import SimEngine
package import TextFormats

/// What a serving part suffers while it stays up; if nothing is stated, it is down.
package struct Brownout: SettingsGroup, Equatable {
  /// The time that is added to every first byte, in nanoseconds.
  package var slowNs: Int64?
  package var errors: Double?
  package var remaining: Double?
  package var ramp = SimDuration.zero

  package init() {}

  /// A part that is 0 s slower is not down.
  package var isDown: Bool { remaining == 0 || slowNs == nil && errors == nil && remaining == nil }

  package static let settings = SettingsTable<Brownout>("A part that stays up, but is slow or fails some requests.")
    .value(
      "slow", \.slowNs, .optional(.quantity(.duration, 0...600_000_000_000), initial: 2_000_000_000),
      "Time added to every first byte. Without slow, errors and remaining, the part is down."
    )
    .value("errors", \.errors, .optional(.fraction(0...1), initial: 0.1), "Share of the requests that get a 503.")
    .value(
      "remaining", \.remaining, .optional(.fraction(0...1), initial: 0.5),
      """
      Share of its link's capacity that remains. For the origin it is 1 - errors; its link is origin-link. A vendor \
      needs a capacity, and at most one contract.
      """
    )
    .duration(
      "ramp", \.ramp.nanoseconds, 0...2_592_000_000_000_000, "Time over which these set in, and go away afterwards.")

  func loss(sparing share: Double) -> CapacityLoss {
    var loss = CapacityLoss()
    (loss.remaining, loss.ramp) = (share, ramp)
    return loss
  }

  var effects: [(effect: Fault.Effect, loss: CapacityLoss)] {
    let slow = SimDuration.nanoseconds(slowNs ?? 0)
    return [
      (.slow(slow), loss(sparing: slow > .zero ? 0 : 1)), (.errors, loss(sparing: 1 - (errors ?? 0))),
      (.lessCapacity, loss(sparing: remaining ?? 1)),
    ]
  }
}

/// A kind of failure of something that answers requests: it is down, or has a brownout.
package protocol ServingKind: FailureKind {
  var brownout: Brownout { get }
  /// Its effects if it is down.
  var outage: [Fault.Effect] { get }
  /// Whether it refuses the connections of viewers while it is down.
  var refuses: Bool { get }
}

extension SettingsTable {
  func refuses(_ path: SettingsPath<Group, Bool>) -> SettingsTable {
    value(
      "refuses", path, .flag, "Whether it refuses connections while it is down; otherwise requests get no response.")
  }
}

extension ServingKind {
  package var loss: CapacityLoss { brownout.loss(sparing: brownout.isDown ? 0 : brownout.remaining ?? 1) }

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] {
    brownout.isDown ? outage.map { ($0, loss) } : brownout.effects
  }

  package var refuses: Bool { false }

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] { contradictionsOfState }

  /// The keys that belong only to a part that is down, or only to one that stays up.
  var contradictionsOfState: [FailureContradiction] {
    if refuses, !brownout.isDown {
      return [
        FailureContradiction(
          key: "refuses", message: "a part that refuses connections is down",
          suggestion: "remove it, or 'slow', 'errors' and 'remaining'")
      ]
    }
    guard brownout.isDown, brownout.ramp > .zero else { return [] }
    return [
      FailureContradiction(
        key: "ramp", message: "a part that is down has no ramp", suggestion: "add 'slow', 'errors' or 'remaining'")
    ]
  }
}
