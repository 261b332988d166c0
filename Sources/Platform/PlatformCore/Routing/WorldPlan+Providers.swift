import CDNModel
import Scenarios
import SimEngine

extension WorldPlan {
  /// The providers: sites with room for everybody and without viewers of their own.
  func providers(_ caches: CacheHierarchy) -> [EdgeSite] {
    var plain = scenario
    // The settings that are removed here may be what keeps the run in exact mode.
    if !scenario.runsFast { plain.fidelity = .exact }
    // What fails is ours, and so are the tables.
    plain.failures = []
    plain.cdn.edge = EdgeSettings()
    (plain.network.edgeBitsPerSecond, plain.network.edgeLinkFactor) = (1_000_000_000_000_000, 1)
    plain.network.crossTraffic = nil
    var sites: [EdgeSite] = []
    for (index, point) in zip(directory.providers, scenario.providerPoints) {
      let node = CacheFetcher(
        caches.edges[index], settings: CacheNodeSettings(scenario, prefetch: 0),
        upstream: Upstream(parent(of: index), latency: point.provider.originLatency))
      sites.append(
        EdgeSite(
          EdgeSiteState(
            index: index, name: point.name, scenario: plain, profile: profile, node: node,
            demand: ArrivalRates(scenario: scenario).scaled(by: 0).processes(
              site: index, catalog: catalog, audience: RegionalAudience(scenario.viewers, catalog),
              sessionSample: scenario.output.sessionSample,
              frameSample: scenario.player.frameSample, cmcdSample: scenario.player.cmcdSample, players: players,
              identity: identity), earlier: nil,
            sessionSetup: SessionSetup(
              scenario: scenario, publications: nil, scale: scale, directory: directory, site: index, board: board,
              run: identity),
            steering: steering,
            capacitySchedule: CapacitySchedule(scenario: plain, site: index, trace: nil, run: identity),
            replays: FrameReplays(scenario: scenario, pattern: pattern.frames), run: identity)))
      if point.isOrigin { sites.last?.state.audience.originDelivery = OriginDelivery(scenario, point: point) }
    }
    return sites
  }
}

extension FileRanking {
  /// The most popular titles that serve a share of the demand, in all their files.
  func titles(serving hitRatio: Double) -> PlacedTitles {
    var demand = [Double](repeating: 0, count: catalog.titleCount)
    for candidate in candidates { demand[candidate.file.title] += candidate.expectedBytesServed }
    var left = hitRatio * demand.reduce(0, +) * (1 + 1e-12)
    var isHeld = [Bool](repeating: false, count: demand.count)
    for title in demand.indices.sorted(by: { (demand[$1], $0) < (demand[$0], $1) }) where demand[title] <= left {
      left -= demand[title]
      isHeld[title] = true
    }
    var placed = PlacedTitles()
    for candidate in candidates where isHeld[candidate.file.title] {
      placed.place(candidate.file, bytes: candidate.storedBytes)
    }
    return placed
  }
}
