import PlatformCore
import Scenarios
import SimEngine

/// The CPU time and the memory of a run with `"fidelity": "caches"`.
struct CacheRunCost {
  let seconds: Double
  /// The part of it that each further configuration of a comparison takes again.
  let cacheSeconds: Double
  let gigabytes: Double

  init(scenario: Scenario, pattern: SegmentPattern) {
    let scenario = scenario.withoutOmissions
    let catalog = Catalog(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: UInt64(scenario.seed)))
    let segments =
      (Audience(scenario: scenario).sessionS + scenario.player.bufferTarget.seconds) / pattern.segmentDuration.seconds
    let work = CacheRunWork(scenario: scenario, catalog: catalog, segmentsPerSession: segments.isFinite ? segments : 0)
    cacheSeconds = work.requests * 0.4e-6 + work.siteWindows * 150e-6 + work.rankedFiles * 20e-9
    seconds = work.sessions * 3e-6 + cacheSeconds
    gigabytes = (35e6 + work.titles * 300 + work.placementBytes + work.cacheBytes + work.siteWindows * 2e3) / 1e9
  }
}
