import Scenarios
import SimEngine
import TextFormats

extension PlaybackTemplates {
  private struct Inputs: Equatable {
    let scenario: Scenario
    /// The templates keep their catalog alive, so no other one gets its address.
    let catalog: ObjectIdentifier
    let seed: UInt64
    let replication: UInt64
  }

  /// Two designs and the forecasts of their traffic; the sizes are the titles of their catalogs.
  private static let recent = RecentValues<Inputs, PlaybackTemplates>(maxCount: 4, maxSize: 300_000)

  /// The templates of a run, which its forecast and all designs that differ only in their caches or their trouble share.
  static func shared(scenario: Scenario, profile: PlayerProfile, identity: RunIdentity) -> PlaybackTemplates {
    var plain = scenario.withDefaultCaches.withoutPrices
    // Only the failure of an encoder changes what a template's viewer plays.
    plain.failures.removeAll { $0.kind.target != .encoder }
    plain.actions = []
    plain.viewers.chosenSampleRate = .number(1)
    plain.cdn.chosenSampleRate = 0
    plain.cdn.history = .zero
    let inputs = Inputs(
      scenario: plain, catalog: ObjectIdentifier(profile.catalog), seed: identity.seed,
      replication: identity.replication)
    return recent.value(for: inputs, size: Double(profile.catalog.titleCount)) {
      PlaybackTemplates(scenario: scenario, profile: profile, identity: identity)
    }
  }
}
