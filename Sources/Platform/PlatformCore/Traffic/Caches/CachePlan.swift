package import CDNModel
import NetModel
package import Scenarios
import SimEngine

/// Builds the caches of a scenario as they are before the history.
///
/// Used by one thread at a time.
package final class CachePlan: @unchecked Sendable {
  package let scenario: Scenario
  package let catalog: Catalog
  package let sample: SegmentSample
  /// The traffic of the last days of the history.
  package private(set) lazy var historyTraffic = world.history.map {
    PlatformTraffic(scenario, $0.plan, windows: $0.windows)
  }
  private var filling: FillingPlan?
  package let pluginFailure = PluginFailure()
  private let world: WorldPlan
  private var identity: RunIdentity { world.identity }
  /// What is worth keeping, and how files are used; each is computed when it is first needed, which is often never.
  private lazy var placement = FileRanking(
    scenario: scenario, catalog: catalog, demand: ArrivalRates(scenario: scenario))
  private var regionalPlacements: [Int: FileRanking] = [:]
  private lazy var liveFiles = LiveServers.expectedFiles(of: scenario, catalog: catalog)
  /// Only sampled caches need them: whole files fill the records of `SeenSegments` well.
  private lazy var sampleNumbers =
    sample.rate == 1
    ? nil
    : SampleNumbers(
      segments: (0..<catalog.firstLiveTitle).map(catalog.segments(ofTitle:)), filesPerTitle: catalog.fileCount,
      sampleRate: sample.rate)

  /// - Parameter scenario: it differs from that of the world in cache settings at most.
  init(_ scenario: Scenario, in world: WorldPlan) throws(PolicyFailure) {
    (self.scenario, self.world, catalog) = (scenario, world, world.catalog)
    sample = SegmentSample(scenario: scenario, catalog: world.catalog, identity: world.identity)
    filling = try FillingPlan(scenario: scenario, catalog: catalog, source: world.demand, uses: fileUses(inRegion: 0))
  }

  /// The caches of some sites with all that lie above them, and optionally those of the providers.
  ///
  /// Providers that fetch from the shield are always included.
  @_optimize(none)
  package func hierarchy(sites: [Int], includesProviders: Bool) throws(PolicyFailure) -> CacheHierarchy {
    let topology = world.topology
    let edgeBytes = scenario.cdn.edge.typicalDiskBytes
    let regional = scenario.cdn.regional?.tier ?? MidTierSettings()
    let links = topology.caches(above: sites)
    var middle: [Int: CacheContent] = [:]
    func parent(of link: Int) -> CacheContent? { topology.links[link].parent.flatMap { middle[$0] } }
    for link in links.reversed() {
      let number = topology.links[link].number
      if let shield = scenario.cdn.shield, !topology.regionals.contains(link) {
        middle[link] = try middleCache(
          shield, streams: "shield", below: edgeBytes + (scenario.cdn.regional?.tier.cache.diskBytes ?? 0), parent: nil,
          faults: CacheFaults(shieldOf: scenario), servesProviders: shieldStartsForProviders)
      } else {
        middle[link] = try middleCache(
          regional, streams: "regional-\(number)", below: edgeBytes, parent: parent(of: link),
          faults: CacheFaults(scenario: scenario, regional: number))
      }
    }
    var edges: [CacheContent] = []
    for site in sites { edges.append(try edgeCache(site, parent: parent(of: site))) }
    for (point, link) in topology.providers.enumerated() where includesProviders || scenario.cdn.shieldsProviders {
      edges.append(try providerCache(point, parent: parent(of: link)))
    }
    return CacheHierarchy(
      sites: sites, edges: edges,
      regionalNumbers: links.filter(topology.regionals.contains).map { topology.links[$0].number },
      middle: links.compactMap { middle[$0] })
  }

  @_optimize(none)
  func edgeCache(_ site: Int, parent: CacheContent?) throws(PolicyFailure) -> CacheContent {
    let settings = scenario.cdn.edge.cache(ofSite: site)
    let placesDaily = scenario.placesDaily && settings.serverBytes.pinned > 0
    let placement =
      settings.needsPlacement(placesFiles: !placesDaily)
      ? onEdge(edgePlacement(site), at: site) : FileRanking(emptyFor: catalog)
    let servers = try placement.makeServers(
      settings, sample: sample, placesFiles: !placesDaily, at: .zero - scenario.cdn.history, numbers: sampleNumbers,
      seed: seed("edge-\(site)"),
      pluginFailure: pluginFailure)
    let cache = cache(
      servers, settings, parent: parent, latency: scenario.backhaulLatency(ofSite: site),
      faults: CacheFaults(scenario: scenario, site: site))
    cache.fills.publications = world.publications
    if let backhaul = world.backhaul(ofSite: site) {
      cache.fillLimit = backhaul.bitsPerSecond
      cache.path.limitFirstHop(to: backhaul)
    }
    if settings.servers > 1, scenario.hasLiveViewers {
      cache.liveServers = LiveServers(liveFiles, on: cache.servers, settings: settings)
    }
    cache.hitsByRank = RankedHits(world.ranks)
    cache.planner = filling.map(PeriodicPlacement.init)
    if placesDaily {
      let forecast = world.forecasts.forecast(ofSite: site, for: scenario, in: world)
      cache.planner = DailyPlacement(forecast, scenario: scenario, site: site)
      cache.fill(before: forecast.firstNight + .nanoseconds(1))
    }
    if scenario.startsWithRecordedContent { world.initialContent?.fill(cache, site: site, of: scenario.cdn.edge) }
    return cache
  }

  private func edgePlacement(_ site: Int) -> FileRanking {
    if let filling { return filling.placement }
    let (region, hasRegions, placesFiles) = (
      scenario.regionNumber(ofSite: site), !scenario.regions.isEmpty, scenario.cdn.edge.placesFiles
    )
    guard hasRegions || placesFiles else { return placement }
    let known =
      regionalPlacements[region]
      ?? FileRanking(
        scenario: scenario, catalog: catalog,
        demand: world.recorded == nil
          ? ArrivalRates(scenario: scenario, ofSite: site, share: 1) : ArrivalRates(scenario: scenario),
        audience: hasRegions ? world.audiences[region] : nil, uses: placesFiles ? fileUses(inRegion: region) : nil)
    regionalPlacements[region] = known
    return known
  }

  /// Leaves out the titles that `cdn.hot_titles` keeps off the edge when the run starts.
  private func onEdge(_ placement: FileRanking, at site: Int) -> FileRanking {
    guard let hotSets = world.titleRouting?.hotSets[site] else { return placement }
    return placement.keeping { hotSets.isOnEdge($0, at: .zero) }
  }

  private func fileUses(inRegion region: Int) -> FileUses { world.forecasts.fileUses(inRegion: region, of: world) }

  /// The content of one of `providerPoints`; `nil` for a provider without hits.
  private func content(ofPoint point: Int, history: SimDuration = .zero) -> ProviderContent? {
    let hitRatio = scenario.providerPoints[point].provider.hitRatio
    guard hitRatio > 0 else { return nil }
    return ProviderContent(point: point, hitRatio: hitRatio, placement, in: world, history: history)
  }

  @_optimize(none)
  private func providerCache(_ number: Int, parent: CacheContent?) throws(PolicyFailure) -> CacheContent {
    let point = scenario.providerPoints[number]
    var settings = CacheSettings(diskBytes: 0)
    (settings.policy, settings.diskLatency) = ("hot-title-placement", .zero)
    settings.coalesces = !point.isOrigin
    let seed = seed("provider-\(point.name)")
    let servers = try CacheServers(settings.equipment, seed: seed) { _ throws(PolicyFailure) in
      try settings.makeCache(seed: seed)
    }
    let cache = cache(servers, settings, parent: parent, latency: point.provider.originLatency)
    cache.providerContent = content(ofPoint: number, history: parent == nil ? .zero : scenario.cdn.history)
    cache.planner = cache.providerContent
    return cache
  }

  /// The files that a shield starts with: without own sites, those that the providers miss most often.
  private var placementBehindProviders: FileRanking {
    guard !scenario.cdn.edge.ownsSites else { return placement }
    let points = scenario.providerPoints
    let used = Set(world.topology.sites.flatMap(scenario.usedProviderPoints))
    let contents = points.indices.filter {
      !points[$0].isOrigin && (scenario.titleRouting?.uses(points[$0].provider.name) ?? used.contains($0))
    }.map { content(ofPoint: $0) }
    return placement.weighted { title in contents.reduce(0) { $0 + ($1?.missChance(ofTitle: title) ?? 1) } }
  }

  /// Whether the shield starts with what providers miss; it does not for those that only take overflow or failover.
  private var shieldStartsForProviders: Bool {
    scenario.cdn.shieldsProviders
      && (scenario.titleRouting != nil
        || world.topology.sites.contains { !scenario.providerShares(ofSite: $0).isEmpty })
  }

  /// - Parameter below: bytes of the best files that the tiers below hold already.
  @_optimize(none)
  private func middleCache(
    _ tier: MidTierSettings, streams: String, below: Int64, parent: CacheContent?, faults: CacheFaults,
    servesProviders: Bool = false
  ) throws(PolicyFailure) -> CacheContent {
    let placement =
      !tier.cache.needsPlacement(placesFiles: true)
      ? FileRanking(emptyFor: catalog) : servesProviders ? placementBehindProviders : onEdge(placement, at: 0)
    // What own caches hold, providers may still miss.
    let servers = try placement.makeServers(
      tier.cache, below: servesProviders ? 0 : below, sample: sample, at: .zero - scenario.cdn.history,
      numbers: sampleNumbers, seed: seed(streams),
      pluginFailure: pluginFailure)
    return cache(servers, tier.cache, parent: parent, latency: tier.originLatency, isBypassable: true, faults: faults)
  }

  @_optimize(none)
  private func cache(
    _ servers: consuming CacheServers, _ settings: CacheSettings, parent: CacheContent?, latency: SimDuration,
    isBypassable: Bool = false, faults: CacheFaults = CacheFaults()
  ) -> CacheContent {
    let path =
      parent.map { $0.path.extended(latency: latency, diskLatency: $0.diskLatency) }
      ?? FetchPath(
        latency: latency, rate: BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond)),
        originRate: scenario.originFetchRate, origin: world.firstByteTimes, headerTime: scenario.cdn.origin.service)
    let cache = CacheContent(
      servers, settings: settings, catalog: catalog, sample: sample, parent: parent, path: path,
      isBypassable: isBypassable, faults: faults)
    if let sampleNumbers { cache.sampleNumbers = sampleNumbers }
    cache.originOutages = scenario.originDowntimes
    cache.originSilence = OriginSilence(scenario)
    return cache
  }

  private func seed(_ entity: String) -> UInt64 { identity.key(entity: entity, purpose: "cache").bits }
}

extension CacheSettings {
  /// Whether the cache starts with some of the most valuable files.
  fileprivate func needsPlacement(placesFiles: Bool) -> Bool {
    prefixSegments > 0 || placesFiles && serverBytes.pinned > 0 || prefill == .popular && serverBytes.reactive > 0
  }
}
