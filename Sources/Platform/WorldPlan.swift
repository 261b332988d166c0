import BackendModel
import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// How the partitions of a run are built from a scenario, each with the addresses of the others.
///
/// A class, as all that keeps a whole scenario and is made once: there is no code to copy it.
final class WorldPlan {
  let scenario: Scenario
  let scale: PlatformScale
  let catalog: Catalog
  let pattern: SegmentPattern
  let identity: RunIdentity
  let directory: PartitionDirectory
  let demand: Demand
  let map: RegionalMap
  /// How long the origin takes to the first byte.
  let firstByteTimes: FirstByteTimes
  /// What the caches have seen before the run, if anything.
  let history: CacheHistory?
  /// The viewers of each region.
  private let audiences: [RegionalAudience]
  /// Where start-ups are copied from, if services hear of some sites only.
  let board: StartUpBoard?
  /// Where viewers go whose site is lost or too full.
  let steering: Steering

  init(scenario: Scenario, scale: PlatformScale, catalog: Catalog, pattern: SegmentPattern, identity: RunIdentity) {
    self.scenario = scenario
    self.scale = scale
    self.catalog = catalog
    self.pattern = pattern
    self.identity = identity
    demand = Demand(scenario: scenario)
    firstByteTimes = FirstByteTimes(scenario: scenario, run: identity)
    map = RegionalMap(scenario: scenario)
    audiences = scenario.kind == .platform ? RegionalAudience.all(scenario, catalog) : []
    history = CacheHistory(scenario: scenario, catalog: catalog, audiences: audiences, identity: identity)
    board = scale.toldSites < scale.keptSites ? StartUpBoard() : nil
    let isPlatform = scenario.kind == .platform
    steering = Steering(scenario: scenario, sites: isPlatform ? scale.keptSites : 0)
    directory = PartitionDirectory(
      sites: isPlatform ? scale.keptSites : 0, providers: isPlatform ? scenario.providerPoints.count : 0,
      regionals: isPlatform ? map.kept : 0,
      hasShield: isPlatform && scenario.cdn.shield != nil, hasIngest: isPlatform && scenario.ingest != nil,
      hasServices: isPlatform && scenario.services != nil, hasCluster: scenario.cluster != nil)
  }

  // MARK: - Sites

  func sites(_ placement: Placement, filling: FillingPlan?, edgeTrace: CapacityTrace?) throws -> [EdgeSite] {
    let profile = PlayerProfile(scenario: scenario, catalog: catalog)
    let edge = scenario.cdn.edge
    let listed = ListedDemand(scenario: scenario, catalog: catalog, identity: identity)
    let players = PlayerMix(scenario.player.mix, devices: profile.devices.map(\.name))
    let shares = edge.relativeShares
    // What is worth keeping differs with the viewers of a region; sites with equal disks in it begin with the same.
    let placements =
      scenario.regions.isEmpty
      ? [placement]
      : scenario.regions.indices.map { region in
        let site = edge.listed.firstIndex { $0.region == scenario.regions[region].name } ?? 0
        return Placement(
          scenario: scenario, catalog: catalog, demand: Demand(scenario: scenario, ofSite: site, share: 1),
          audience: audiences[region])
      }
    var layouts = placements.map { _ in [Int64: ContentLayout]() }
    return try directory.sites.map { index in
      let cache = edge.cache(ofSite: index)
      let region = scenario.regionNumber(ofSite: index)
      let share = shares.isEmpty ? 1 : shares[index]
      let kept = share * scenario.scale.viewers
      if scenario.runsAhead, layouts[region][cache.diskBytes] == nil {
        layouts[region][cache.diskBytes] = try placements[region].contentLayout(cache, during: observedTime)
      }
      let settings = CacheNodeSettings(
        diskBytes: cache.diskBytes, diskLatency: cache.diskLatency, retryAfter: scenario.cdn.origin.retryAfter,
        prefetch: SegmentPrefetch(depth: edge.prefetch))
      var servers = try placements[region].makeServers(
        cache, content: layouts[region][cache.diskBytes],
        seed: identity.key(entity: "edge-\(index)", purpose: "cache").bits)
      listed?.fill(&servers, site: index)
      let earlier =
        scenario.viewers.earlier > .zero
        ? EarlierViewers(
          scenario: scenario, catalog: catalog, audience: audiences[region], site: index, share: kept,
          length: scenario.viewers.earlier, players: players, identity: identity) : nil
      let drawn = Demand(scenario: scenario, ofSite: index, share: kept).processes(
        site: index, catalog: catalog, audience: audiences[region], sessionSample: scenario.output.sessionSample,
        frameSample: scenario.player.frameSample, cmcdSample: scenario.player.cmcdSample, players: players,
        identity: identity)
      let live = LiveCrowd.processes(
        of: scenario, site: index, share: kept, catalog: catalog, audience: audiences[region], players: players,
        identity: identity)
      return EdgeSite(
        EdgeSiteState(
          index: index, name: edge.name(ofSite: index), scenario: scenario, profile: profile,
          node: CacheNode(servers, catalog: catalog, settings: settings, upstream: upstream(ofSite: index)),
          demand: (listed?.replacing(drawn, site: index) ?? drawn) + live, earlier: earlier,
          entrance: Entrance(
            scenario: scenario, catalog: catalog, scale: scale, directory: directory, site: index, board: board,
            run: identity),
          steering: steering, filling: filling.map { SiteFilling($0) },
          linkCourse: LinkCourse(scenario: scenario, site: index, trace: edgeTrace, run: identity),
          replays: FrameReplays(scenario: scenario, pattern: pattern.frames), run: identity))
    }
  }

  /// Simulated time that caches see, with that before the run.
  private var observedTime: Range<SimTime> { SimTime.zero - scenario.cdn.history..<SimTime.zero + scenario.duration }

  /// Where a site fetches what it does not have: its regional cache, or past that while it is lost; or the origin.
  func upstream(ofSite site: Int) -> Upstream {
    let backhaul = scenario.backhaulLatency(ofSite: site)
    guard !directory.regionals.isEmpty else { return Upstream(directory.origin, latency: backhaul) }
    return Upstream(
      directory.regionals[map.regional(of: site)], latency: backhaul,
      beyond: (directory.shield ?? directory.origin, scenario.latencyPastRegional(ofSite: site)))
  }

  // MARK: - Tiers above the edge

  /// Regional caches, then the shield.
  func middleTiers(_ placement: Placement) throws -> [TierCache] {
    let edgeBytes = scenario.cdn.edge.typicalDiskBytes
    let regional = scenario.cdn.regional?.tier ?? MidTierSettings()
    let content =
      scenario.runsAhead && !directory.regionals.isEmpty
      ? try placement.contentLayout(regional.cache, below: edgeBytes, during: observedTime) : nil
    var caches = try directory.regionals.enumerated().map { index, address in
      try tierCache(
        TierPosition(
          name: scenario.name(ofRegional: index), address: address,
          upstream: Upstream(directory.shield ?? directory.origin, latency: regional.originLatency),
          askers: askersOfServices,
          outages: scenario.outages(of: RegionalCacheFailure.self, at: index),
          keptShare: scenario.keptShare(of: map.sites(of: index))),
        regional, placement, streams: "regional-\(index)", below: edgeBytes, content: content)
    }
    if let shield = scenario.cdn.shield, let address = directory.shield {
      caches.append(
        try tierCache(
          TierPosition(
            name: "shield", address: address,
            upstream: Upstream(directory.origin, latency: shield.originLatency),
            askers: .init(latency: regional.originLatency, sites: scenario.latenciesToOrigin(directory)),
            outages: [], keptShare: scale.keptShare),
          shield, placement, streams: "shield", below: edgeBytes + regional.cache.diskBytes,
          content: scenario.runsAhead
            ? try placement.contentLayout(
              shield.cache, below: edgeBytes + regional.cache.diskBytes, during: observedTime) : nil))
    }
    return caches
  }

  /// - Parameters:
  ///   - streams: names its random streams.
  ///   - below: bytes of the best files that the tiers below hold already.
  private func tierCache(
    _ position: TierPosition, _ settings: MidTierSettings, _ placement: Placement, streams: String, below: Int64,
    content: ContentLayout?
  ) throws -> TierCache {
    let servers = try placement.makeServers(
      settings.cache, below: below, content: content, seed: identity.key(entity: streams, purpose: "cache").bits)
    return TierCache(
      EgressPartition(position, scenario: scenario, settings: settings, catalog: catalog, cache: servers, run: identity)
    )
  }

  // MARK: - Running ahead

  /// The run of a scenario whose viewers run ahead of the clock.
  func aheadRun(
    sites: [EdgeSite], providers: [EdgeSite], passages: Passages?, middle: [TierCache], origin: Origin,
    components: [any PlatformComponent]
  ) -> AheadRun {
    let rate = BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond))
    let fromOrigin = FetchCourse.Source.origin(firstByteTimes)
    func course(_ latency: SimDuration, _ source: FetchCourse.Source?) -> FetchCourse {
      FetchCourse(latency: latency, rate: rate, source: source ?? fromOrigin)
    }
    let shield = directory.shield == nil ? nil : middle.last
    if let settings = scenario.cdn.shield { shield?.state.tier.foresee(by: course(settings.originLatency, nil)) }
    let regionals = middle.prefix(directory.regionals.count)
    for regional in regionals {
      regional.state.tier.foresee(
        by: course(scenario.cdn.regional?.tier.originLatency ?? .zero, shield?.state.tier.source))
    }
    for (index, site) in sites.enumerated() {
      let parent = regionals.isEmpty ? nil : regionals[map.regional(of: index)]
      site.state.node.foresight.course = course(scenario.backhaulLatency(ofSite: index), parent?.state.tier.source)
    }
    for (point, provider) in zip(scenario.providerPoints, providers) {
      provider.state.node.foresight.course = course(point.provider.originLatency, nil)
    }
    return AheadRun(
      sites: sites + providers, toldSites: sites.indices.filter { scale.asksServices($0) },
      sitesByRegional: regionals.indices.map { regional in sites.indices.filter { map.regional(of: $0) == regional } },
      middle: middle, origin: origin, components: components, scenario: scenario, board: board, passages: passages)
  }

  // MARK: - Components

  /// Who asks what lies a backhaul away from the sites: these, and other parts of the platform.
  private var askersOfServices: Askers {
    Askers(
      latency: scenario.network.backhaulLatency, sites: directory.sites.map { scenario.backhaulLatency(ofSite: $0) })
  }

  /// Partitions beside sites, caches and origin, in their order in the directory.
  func components() throws -> [any PlatformComponent] {
    var components: [any PlatformComponent] = []
    if let ingest = scenario.ingest, let address = directory.ingest {
      components.append(
        IngestCenter(
          IngestCenterState(
            scenario: scenario, settings: ingest, catalog: catalog, keyframes: pattern.keyframes, address: address,
            directory: directory, askers: askersOfServices, run: identity)))
    }
    if let services = scenario.services, let address = directory.services {
      components.append(
        ServicesPartition(
          ServicesState(
            scenario: scenario, settings: services, scale: scale, address: address, cluster: directory.cluster,
            askers: askersOfServices, run: identity)))
    }
    if let table = scenario.cluster, let address = directory.cluster {
      components.append(
        PositionCluster(
          try PositionClusterState(
            table, scenario: scenario, scale: scale, address: address, askers: askersOfServices, run: identity)))
    }
    return components
  }
}
