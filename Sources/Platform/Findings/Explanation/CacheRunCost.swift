import PlatformCore
import Scenarios
import SimEngine

/// The CPU time and the memory of a run with `"fidelity": "caches"`.
struct CacheRunCost {
  let seconds: Double
  /// The part of it that each further configuration of a comparison takes again.
  let cacheSeconds: Double
  let bytes: Double

  init(scenario: Scenario, pattern: SegmentPattern) {
    let scenario = scenario.withoutOmissions
    let catalog = Catalog.shared(
      scenario: scenario, pattern: pattern, identity: RunIdentity(seed: UInt64(scenario.seed)))
    let segments =
      (Audience(scenario: scenario).sessionS + scenario.player.bufferTarget.seconds) / catalog.meanSegmentSeconds
    let work = CacheRunWork(scenario: scenario, catalog: catalog, segmentsPerSession: segments.isFinite ? segments : 0)
    cacheSeconds = work.requests * 0.12e-6 + work.siteWindows * 30e-6 + work.rankedFiles * 8e-9
    seconds =
      (work.sessions + ViewerSample.expectedLive(scenario, asVisits: true).sessions) * RunTime.Cost.drawnVisit
      + cacheSeconds
      + RunTime.ingest(in: scenario) + RunTime.Cost.run
    bytes = work.titles * 300 + work.placementBytes + work.cacheBytes + work.siteWindows * 2e3
  }
}
