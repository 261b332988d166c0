import CDNModel
import NetModel
import Scenarios
import SimEngine

extension WorldPlan {
  /// The providers: sites without viewers of their own.
  func providers(_ caches: CacheHierarchy) -> [EdgeSite] {
    var plain = scenario
    // The settings that are removed here may be what keeps the run in exact mode.
    if !scenario.runsFast { plain.fidelity = .exact }
    // What fails is ours, and so are the tables.
    plain.failures = []
    (plain.cdn.edge, plain.cdn.regional) = (EdgeSettings(), nil)
    var sites: [EdgeSite] = []
    for (index, point) in zip(directory.providers, scenario.providerPoints) {
      let node = CacheFetcher(
        caches.edges[index], settings: CacheNodeSettings(scenario, prefetch: 0),
        upstream: upstream(of: index))
      let capacity = point.provider.capacityBitsPerSecond.map { Double($0) * scale.keptShare }
      let link = CapacitySchedule(
        .constant(BitRate(bitsPerSecond: capacity ?? 1e15 * scenario.scale.viewers)), faults: [])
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
            capacitySchedule: link,
            replays: FrameReplays(scenario: scenario, pattern: pattern.frames), run: identity)))
      if point.isOrigin { sites.last?.state.audience.originDelivery = OriginDelivery(scenario, point: point) }
    }
    return sites
  }
}
