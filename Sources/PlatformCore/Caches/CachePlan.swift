import CDNModel
import NetModel
import Scenarios
import SimEngine

/// Builds the caches of a scenario as they are before the history: for a run, or for a shadow replay.
final class CachePlan: @unchecked Sendable {
  let scenario: Scenario
  let catalog: Catalog
  let sample: SegmentSample
  let map: RegionalMap
  private let filling: FillingPlan?
  let listed: ListedDemand?
  private let identity: RunIdentity
  private let firstByteTimes: FirstByteTimes
  /// What is worth keeping for all viewers, and for those of each region.
  private let placement: Placement
  private let regionalPlacements: [Placement]

  init(
    scenario: Scenario, catalog: Catalog, audiences: [RegionalAudience],
    firstByteTimes: FirstByteTimes, identity: RunIdentity
  ) throws(PolicyFailure) {
    (self.scenario, self.catalog, self.identity, self.firstByteTimes) = (scenario, catalog, identity, firstByteTimes)
    sample = SegmentSample(scenario: scenario, catalog: catalog, identity: identity)
    map = RegionalMap(scenario: scenario)
    let demand = Demand(scenario: scenario)
    filling = try FillingPlan(
      scenario: scenario, catalog: catalog, demand: demand, identity: identity)
    listed = ListedDemand(scenario: scenario, catalog: catalog, identity: identity)
    placement = filling?.placement ?? Placement(scenario: scenario, catalog: catalog, demand: demand)
    regionalPlacements = scenario.regions.indices.map { region in
      let site = scenario.cdn.edge.listed.firstIndex { $0.region == scenario.regions[region].name } ?? 0
      return Placement(
        scenario: scenario, catalog: catalog, demand: Demand(scenario: scenario, ofSite: site, share: 1),
        audience: audiences[region])
    }
  }

  /// The caches of some sites with all that lie above them, and optionally those of the providers.
  func hierarchy(sites: [Int], includesProviders: Bool) throws(PolicyFailure) -> CacheHierarchy {
    let cdn = scenario.cdn
    let edgeBytes = cdn.edge.typicalDiskBytes
    var (numbers, regionals, shield) = ([Int](), [Cache](), Cache?.none)
    if let regional = cdn.regional?.tier {
      if let settings = cdn.shield {
        shield = try middleCache(settings, streams: "shield", below: edgeBytes + regional.cache.diskBytes, parent: nil)
      }
      numbers = (0..<map.kept).filter { number in sites.contains { map.regional(of: $0) == number } }
      for number in numbers {
        let faults = CacheFaults(scenario: scenario, regional: number)
        regionals.append(
          try middleCache(regional, streams: "regional-\(number)", below: edgeBytes, parent: shield, faults: faults))
      }
    }
    var edges: [Cache] = []
    for site in sites {
      edges.append(try edgeCache(site, parent: numbers.firstIndex(of: map.regional(of: site)).map { regionals[$0] }))
    }
    for point in includesProviders ? scenario.providerPoints : [] {
      edges.append(try providerCache(point.provider, named: point.name))
    }
    return CacheHierarchy(
      sites: sites, edges: edges, regionalNumbers: numbers, middle: regionals + (shield.map { [$0] } ?? []))
  }

  private func edgeCache(_ site: Int, parent: Cache?) throws(PolicyFailure) -> Cache {
    let settings = scenario.cdn.edge.cache(ofSite: site)
    let placement = regionalPlacements.isEmpty ? placement : regionalPlacements[scenario.regionNumber(ofSite: site)]
    let servers = try placement.makeServers(settings, sample: sample, seed: seed("edge-\(site)"))
    let cache = cache(
      servers, settings, parent: parent, latency: scenario.backhaulLatency(ofSite: site),
      faults: CacheFaults(scenario: scenario, site: site), filling: filling.map(SiteFilling.init))
    listed?.fill(cache, site: site)
    return cache
  }

  /// A provider holds the most popular titles that make its hit ratio, and stores nothing else.
  private func providerCache(_ provider: ProviderSettings, named name: String) throws(PolicyFailure) -> Cache {
    let placed = placement.titles(serving: provider.hitRatio)
    var settings = CacheSettings(diskBytes: placed.storedBytes)
    (settings.policy, settings.diskLatency) = ("hot-title-placement", .zero)
    let seed = seed("provider-\(name)")
    let servers = try CacheServers(settings.equipment, seed: seed) { _ throws(PolicyFailure) in
      var cache = try settings.makeCache(seed: seed)
      cache.placed = placed
      return cache
    }
    return cache(servers, settings, parent: nil, latency: provider.originLatency)
  }

  /// - Parameter below: bytes of the best files that the tiers below hold already.
  private func middleCache(
    _ tier: MidTierSettings, streams: String, below: Int64, parent: Cache?, faults: CacheFaults = CacheFaults()
  ) throws(PolicyFailure) -> Cache {
    let servers = try placement.makeServers(tier.cache, below: below, sample: sample, seed: seed(streams))
    return cache(servers, tier.cache, parent: parent, latency: tier.originLatency, isBypassable: true, faults: faults)
  }

  private func cache(
    _ servers: consuming CacheServers, _ settings: CacheSettings, parent: Cache?, latency: SimDuration,
    isBypassable: Bool = false, faults: CacheFaults = CacheFaults(), filling: SiteFilling? = nil
  ) -> Cache {
    let path =
      parent.map { $0.path.extended(latency: latency, diskLatency: $0.diskLatency) }
      ?? FetchPath(
        latency: latency, rate: BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond)),
        origin: firstByteTimes, headerTime: scenario.cdn.origin.service)
    return Cache(
      servers, settings: settings, catalog: catalog, sample: sample, parent: parent, path: path,
      isBypassable: isBypassable, faults: faults, filling: filling)
  }

  private func seed(_ entity: String) -> UInt64 { identity.key(entity: entity, purpose: "cache").bits }
}
