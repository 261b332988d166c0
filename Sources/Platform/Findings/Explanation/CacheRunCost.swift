import PlatformCore
import PlatformRunners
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
    // The misses go through a regional cache too, and a video-aware policy is told of every session.
    let lookups: Double = work.requests * (scenario.cdn.regional == nil ? 0.06e-6 : 0.1e-6)
    let starts: Double = scenario.cdn.edge.cache.bytesPerCountedTitle > 0 ? work.sessions * 0.2e-6 : 0
    // Each site is set up, gets a copy of its history, and has its own rows in the results.
    let sites: Double = Double(scenario.simulatedEdgeSites) * 10e-3 + work.siteWindows * 10e-6
    cacheSeconds = lookups + starts + sites + work.rankedFiles * 8e-9
    // A seek adds a ramp of short runs, which costs more than a plain visit.
    let seeks = (scenario.viewers.seeks?.perHour ?? 0) * segments * catalog.meanSegmentSeconds / 3_600
    let visits = work.sessions * (seeks.isFinite ? 1 + 1.4 * seeks : 1)
    seconds =
      (visits + ViewerSample.expectedLive(scenario, asVisits: true).sessions) * RunTime.Cost.drawnVisit
      + cacheSeconds
      + RunTime.ingest(in: scenario) + RunTime.Cost.run
    bytes = work.titles * 300 + work.placementBytes + work.cacheBytes + work.siteWindows * 2e3
  }
}
