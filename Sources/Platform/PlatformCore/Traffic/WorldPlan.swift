import BackendModel
import CDNModel
package import NetModel
import PlayerModel
package import Scenarios
import SimEngine

/// The demand, topology and models that played runs and cache runs derive from a scenario.
///
/// A class, as all that keeps a whole scenario and is made once: there is no code to copy it.
package final class WorldPlan {
  package let scenario: Scenario
  package let scale: PlatformScale
  package let catalog: Catalog
  package let pattern: SegmentPattern
  package let identity: RunIdentity
  let directory: PartitionDirectory
  let generator: GeneratedDemand
  let demand: any DemandSource
  /// The same where a table lists the sessions.
  let recorded: RecordedDemand?
  /// What such sessions leave in the edge caches; computed when it is first needed.
  private(set) lazy var initialContent = recorded.map(InitialContent.init)
  let ingest: IngestPlan?
  /// `nil` unless viewers depend on ingest.
  let publications: Publications?
  package private(set) lazy var ingestRecords = makeIngestRecords()
  let map: RegionalMap
  package let profile: PlayerProfile
  /// How long the origin takes to the first byte.
  let firstByteTimes: FirstByteTimes
  /// How the sessions that are not played request their segments.
  package let visits: VisitModel
  /// What the caches have seen before the run, if anything.
  package private(set) lazy var history =
    scenario.kind == .platform && scenario.cdn.history > .zero ? CacheHistory(visitPlan) : nil
  package private(set) lazy var visitPlan = VisitPlan(self)
  /// The viewers of each region.
  let audiences: [RegionalAudience]
  package let topology: Topology
  package let edgeTrace: CapacityTrace?
  let players: PlayerMix?
  /// Where viewers go whose site is lost or too full.
  let steering: Steering
  package let titleRouting: TitleRouting?
  let forecasts = SharedForecasts()
  package private(set) lazy var ranks = PopularityRanks(self)

  @_optimize(none)
  package init(
    scenario: Scenario, scale: PlatformScale, catalog: Catalog, pattern: SegmentPattern, identity: RunIdentity,
    edgeTrace: CapacityTrace? = nil, visits: VisitModel? = nil
  ) {
    self.scenario = scenario
    self.edgeTrace = edgeTrace
    topology = Topology(scenario)
    self.scale = scale
    self.catalog = catalog
    self.pattern = pattern
    self.identity = identity
    firstByteTimes = FirstByteTimes(scenario: scenario, run: identity)
    map = RegionalMap(scenario: scenario)
    audiences = scenario.kind == .platform ? RegionalAudience.all(scenario, catalog) : []
    profile = PlayerProfile(scenario: scenario, catalog: catalog)
    players = PlayerMix(scenario.player.mix, devices: profile.devices.map(\.name))
    self.visits = visits ?? VisitModel(scenario: scenario, profile: profile, identity: identity)
    ingest = IngestPlan(scenario, catalog: catalog, keyframes: pattern.keyframes, run: identity)
    let premiere = scenario.viewers.premiere.map { scenario.moment(of: $0) }
    publications =
      scenario.publishesIntoCatalog ? ingest.map { Publications($0, catalog: catalog, premiere: premiere) } : nil
    let generator = GeneratedDemand(
      scenario: scenario, catalog: catalog, audiences: audiences, players: players, publications: publications,
      identity: identity)
    recorded = RecordSchedule(scenario).map { RecordedDemand($0, generator: generator) }
    self.generator = generator
    demand = recorded ?? generator
    titleRouting = TitleRouting(generator, demand: demand)
    let isPlatform = scenario.kind == .platform
    steering = Steering(scenario: scenario, sites: isPlatform ? scale.keptSites : 0, titles: titleRouting)
    directory = PartitionDirectory(
      sites: isPlatform ? scale.keptSites : 0, providers: isPlatform ? scenario.providerPoints.count : 0,
      regionals: isPlatform ? map.kept : 0,
      hasShield: isPlatform && scenario.cdn.shield != nil, hasIngest: isPlatform && scenario.ingest != nil,
      hasServices: isPlatform && scenario.services != nil, hasCluster: scenario.cluster != nil)
  }

  // MARK: - Sites

  /// The simulated viewers of a site, relative to all viewers of one of equal sites.
  func share(ofSite site: Int) -> Double { topology.shares[site] * scenario.scale.viewers }

  /// All arrival processes of a site during the run.
  func sessions(ofSite site: Int, share: Double) -> [SiteDemand] {
    demand.sessions(ofSite: site, share: share) + generator.liveSessions(ofSite: site, share: share)
  }

  func earlierViewers(ofSite site: Int, share: Double) -> EarlierViewers? {
    guard scenario.viewers.earlier > .zero else { return nil }
    return EarlierViewers(demand, site: site, share: share, length: scenario.viewers.earlier)
  }

  /// One way from a site, a provider or a cache to the tier above it.
  func latency(above link: Int) -> SimDuration {
    if topology.sites.contains(link) { return scenario.backhaulLatency(ofSite: link) }
    if topology.providers.contains(link) {
      return scenario.providerPoints[link - topology.sites.count].provider.originLatency
    }
    return (topology.regionals.contains(link) ? scenario.cdn.regional?.tier : scenario.cdn.shield)?.originLatency
      ?? .zero
  }

  // MARK: - Tiers above the edge

  /// The simulated capacity of the link of a middle tier or of the origin.
  ///
  /// `scale.viewers` shrinks it with the traffic that grows with the audience. A live stream or a premiere crosses it
  /// once for each cache below, however few watch, and keeps its room.
  func upstreamLink(_ number: Int) -> CapacitySchedule {
    let faults = scenario.health(ofLink: number, in: topology).courses(of: .lessCapacity)
    let caches = topology.links.count { $0.parent == number }
    return CapacitySchedule(.constant(capacity(of: number, cachesBelow: caches)), faults: faults)
  }

  /// The same for the backhaul of a site; `nil` if that is unlimited, and for any other place.
  func backhaul(ofSite site: Int) -> BitRate? {
    topology.backhaul(ofSite: site).map { capacity(of: $0, cachesBelow: 1) }
  }

  private func capacity(of number: Int, cachesBelow: Int) -> BitRate {
    let link = topology.links[number]
    var rate = link.capacity * link.keptShare
    if scenario.scale.viewers < 1 {
      let premiere = (catalog.regularCount..<catalog.firstLiveTitle).map {
        Double(catalog.originBytes(ofTitle: $0)) * 8 / catalog.length(ofTitle: $0).seconds
      }.max()
      let once =
        scenario.hasLiveViewers ? .infinity : (premiere ?? 0) * Double(cachesBelow)
      rate += (1 - scenario.scale.viewers) * min(once, rate / scenario.scale.viewers)
    }
    return BitRate(bitsPerSecond: rate)
  }

}
