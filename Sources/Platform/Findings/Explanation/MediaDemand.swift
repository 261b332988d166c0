import PlatformCore
import Scenarios
import SimEngine

/// What the viewers of a scenario are expected to request, whatever the caches do.
struct MediaDemand: Sendable {
  private struct Inputs: Equatable {
    let scenario: Scenario
    let pattern: SegmentPattern
  }

  let catalog: Catalog
  /// Bit rate of the audio track.
  let audio: Double
  let viewerShares: RepresentationShares
  let pieces: FilePieces
  private let bufferS: Double
  let segmentS: Double

  /// Both sides of a question; the sizes are the titles of their catalogs.
  private static let recent = RecentValues<Inputs, MediaDemand>(maxCount: 2, maxSize: 300_000)

  /// That of a scenario, which the estimates of its time and of its memory share.
  static func shared(scenario: Scenario, pattern: SegmentPattern) -> MediaDemand {
    recent.value(for: Inputs(scenario: scenario, pattern: pattern), size: Double(scenario.catalog.titles)) {
      MediaDemand(scenario: scenario, pattern: pattern)
    }
  }

  private init(scenario: Scenario, pattern: SegmentPattern) {
    catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: UInt64(scenario.seed)))
    (bufferS, segmentS) = (scenario.player.bufferTarget.seconds, catalog.meanSegmentSeconds)
    audio = catalog.encode(ofTitle: 0).audioBitsPerSecond
    // Each viewer plays the best file that device and access carry.
    viewerShares = RepresentationShares(scenario, catalog: catalog, knowsComplexity: true) { [audio] in
      $0 + audio <= $1
    }
    pieces = FilePieces(scenario: scenario, catalog: catalog, viewerShares)
  }

  /// Seconds of media a second; a session that ends before its title discards its buffer.
  func downloading(_ audience: Audience) -> Double {
    audience.concurrency + audience.perSecond * audience.leavesEarly * bufferS
  }

  /// Segments a second.
  func segmentRequests(of audience: Audience) -> Double { downloading(audience) / segmentS }
}
