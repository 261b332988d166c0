import PlayerModel
package import Scenarios
import SimEngine

/// Everything that a catalog is built from.
struct CatalogInputs: Equatable, Sendable {
  var settings: CatalogSettings
  var media: SegmentPattern
  var seed: UInt64
  /// 0 where replications differ in their viewers only.
  var replication: UInt64 = 0
  var premiere: PremiereSettings?
  /// Premieres that only one region sees.
  var regionalPremieres: [PremiereSettings] = []
  var live: [LiveStream] = []
  /// The time for which changing popularity must be known.
  var period = SimTime.zero ... .zero
  /// The table of sessions that gives the popularity, if there is one.
  var record: RecordSchedule?
  /// The share of an episode's sessions that the next episode follows.
  var nextEpisodeShare = 0.0

  func key(_ purpose: String) -> StreamKey {
    StreamKey(seed: seed, replication: replication, entity: "catalog", purpose: purpose)
  }
}

extension CatalogInputs {
  init(scenario: Scenario, pattern: SegmentPattern, identity: RunIdentity) {
    self.init(settings: .single, media: pattern, seed: identity.seed)
    replication = scenario.catalog.isRedrawn ? identity.replication : 0
    period = (.zero - scenario.popularityLookBack)...(.zero + scenario.duration)
    record = RecordSchedule(scenario)
    guard scenario.kind == .platform else { return }
    settings = scenario.catalog
    // `replication` has its whole effect, so the first replication shares its catalog either way.
    settings.isRedrawn = false
    nextEpisodeShare = scenario.viewers.completeShare * (scenario.viewers.nextEpisode?.share ?? 0)
    premiere = scenario.viewers.premiere
    regionalPremieres = scenario.ownPremieres
    live =
      scenario.runsCachesOnly && !scenario.live.isEmpty ? scenario.withoutOmissions.liveTitles : scenario.liveTitles
  }
}

extension Catalog {
  /// Their sizes are their titles.
  private static let recent = RecentValues<CatalogInputs, Catalog>(maxCount: 6, maxSize: 300_000)

  /// The catalog of a run, which its estimates and all configurations with the same titles share.
  package static func shared(scenario: Scenario, pattern: SegmentPattern, identity: RunIdentity) -> Catalog {
    shared(CatalogInputs(scenario: scenario, pattern: pattern, identity: identity))
  }

  static func shared(_ inputs: CatalogInputs) -> Catalog {
    recent.value(for: inputs, size: Double(inputs.settings.titles)) { Catalog(inputs) }
  }

  /// One generated title with the rungs and codecs of some settings.
  package static func singleTitle(like settings: CatalogSettings, pattern: SegmentPattern) -> Catalog {
    var one = settings
    one.titles = 1
    one.listed = []
    return shared(CatalogInputs(settings: one, media: pattern, seed: 0))
  }
}
