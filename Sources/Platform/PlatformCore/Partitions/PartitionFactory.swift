import BackendModel
import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// Builds the partitions of a played run from its plan, each with the addresses of the others.
struct PartitionFactory {
  let plan: WorldPlan
  /// The start-ups that viewers copy in fast mode.
  let board: SampledStartups?

  var scenario: Scenario { plan.scenario }
  var identity: RunIdentity { plan.identity }
  var topology: Topology { plan.topology }
  private var directory: PartitionDirectory { plan.directory }

  @_optimize(none)
  func sites(_ caches: CacheHierarchy) -> [EdgeSite] {
    let edge = scenario.cdn.edge
    return directory.sites.map { index in
      let share = plan.share(ofSite: index)
      let site = EdgeSite(
        EdgeSiteState(
          index: index, name: edge.name(ofSite: index), scenario: scenario, profile: plan.profile,
          node: CacheFetcher(
            caches.edges[index], settings: CacheNodeSettings(scenario, prefetch: edge.prefetch),
            upstream: upstream(of: index)),
          demand: plan.sessions(ofSite: index, share: share),
          earlier: plan.earlierViewers(ofSite: index, share: share),
          sessionSetup: SessionSetup(
            scenario: scenario, publications: plan.publications, scale: plan.scale, directory: directory, site: index,
            board: board,
            run: identity),
          steering: plan.steering, health: PlaceHealth(ofPlace: index, in: topology, of: scenario),
          capacitySchedule: CapacitySchedule(scenario: scenario, site: index, trace: plan.edgeTrace, run: identity),
          replays: FrameReplays(scenario: scenario, pattern: plan.pattern.frames), run: identity))
      site.state.backhaul = plan.backhaul(ofSite: index).map {
        Backhaul(
          site: index, capacity: $0, fetchRate: BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond)),
          catalog: plan.catalog, live: plan.visits.live?.programme, backing: identity.queue)
      }
      return site
    }
  }

  /// The providers: sites without viewers of their own.
  @_optimize(none)
  func providers(_ caches: CacheHierarchy) -> [EdgeSite] {
    var plain = scenario
    // The settings that are removed here may be what keeps the run in exact mode.
    if !scenario.runsFast { plain.fidelity = .exact }
    // The failures come with the health of each place, and the tables are those of the own sites.
    plain.removeTrouble()
    (plain.cdn.edge, plain.cdn.regional) = (EdgeSettings(), nil)
    var sites: [EdgeSite] = []
    for (index, point) in zip(directory.providers, scenario.providerPoints) {
      let node = CacheFetcher(
        caches.edges[index], settings: CacheNodeSettings(scenario, prefetch: 0),
        upstream: upstream(of: index))
      let capacity = point.provider.capacityBitsPerSecond.map { Double($0) * plan.scale.keptShare }
      let link = CapacitySchedule(
        .constant(BitRate(bitsPerSecond: capacity ?? 1e15 * scenario.scale.viewers)),
        faults: scenario.health(ofLink: index, in: topology).courses(of: .lessCapacity))
      sites.append(
        EdgeSite(
          EdgeSiteState(
            index: index, name: point.name, scenario: plain, profile: plan.profile, node: node,
            demand: ArrivalRates(scenario: scenario).scaled(by: 0).processes(
              site: index, catalog: plan.catalog, audience: RegionalAudience(scenario.viewers, plan.catalog),
              sessionSample: scenario.output.sessionSample,
              frameSample: scenario.player.frameSample, cmcdSample: scenario.player.cmcdSample, players: plan.players,
              identity: identity), earlier: nil,
            sessionSetup: SessionSetup(
              scenario: scenario, publications: nil, scale: plan.scale, directory: directory, site: index, board: board,
              run: identity),
            steering: plan.steering, health: PlaceHealth(ofPlace: index, in: topology, of: scenario),
            capacitySchedule: link,
            replays: FrameReplays(scenario: scenario, pattern: plan.pattern.frames), run: identity)))
    }
    return sites
  }

  /// Regional caches, then the shield.
  @_optimize(none)
  func middleTiers(_ caches: CacheHierarchy) -> [MidTierPartition] {
    let regional = scenario.cdn.regional?.tier ?? MidTierSettings()
    return zip(topology.middle, caches.middle).map { link, cache in
      let shield = topology.regionals.contains(link) ? nil : scenario.cdn.shield
      let position = TierPosition(
        name: topology.links[link].name, address: PartitionIndex(link),
        upstream: upstream(of: link),
        clients: shield == nil
          ? clientsOfServices
          : DownstreamClients(latency: regional.originLatency, sites: scenario.latenciesToOrigin(directory)),
        link: plan.upstreamLink(link))
      return MidTierPartition(
        EgressPartition(
          position, health: scenario.health(ofLink: link, in: topology), scenario: scenario, cache: cache, run: identity
        ))
    }
  }

  /// Partitions beside sites, caches and origin, in their order in the directory.
  @_optimize(none)
  func components() throws -> [any PlatformComponent] {
    var components: [any PlatformComponent] = []
    if let ingest = plan.ingest, let address = directory.ingest {
      let search = directory.services.map { (address: $0, latency: clientsOfServices.latency(to: $0)) }
      components.append(
        IngestCenter(
          IngestCenterState(ingest, address: address, search: search, run: identity) { EarlyPlays(in: plan, until: $0) }
        ))
    }
    if let services = scenario.services, let address = directory.services {
      components.append(
        ServicesPartition(
          ServicesState(
            scenario: scenario, settings: services, scale: plan.scale, address: address, cluster: directory.cluster,
            clients: clientsOfServices, run: identity)))
    }
    if let table = scenario.cluster, let address = directory.cluster {
      components.append(
        PositionCluster(
          try PositionClusterState(
            table, scenario: scenario, scale: plan.scale, address: address, clients: clientsOfServices, run: identity)))
    }
    return components
  }

  /// Where a site, a provider or a cache fetches what it does not have, and where while that has failed.
  func upstream(of link: Int) -> Upstream {
    let parent = topology.links[link].parent ?? topology.origin
    let beyond = topology.links[parent].parent
    var upstream = Upstream(
      PartitionIndex(parent), latency: plan.latency(above: link),
      beyond: beyond.map { (PartitionIndex($0), plan.latency(above: link) + plan.latency(above: parent)) })
    if let beyond, beyond != topology.origin {
      upstream.lastResort = (
        directory.origin, scenario.health(of: .shield).outages
      )
    }
    upstream.partialErrors = PlaceHealth(ofPlace: link, in: topology, of: scenario).upstream.courses(of: .errors)
    return upstream
  }

  /// Who asks what lies a backhaul away from the sites: these, and other parts of the platform.
  private var clientsOfServices: DownstreamClients {
    DownstreamClients(
      latency: scenario.network.backhaulLatency, sites: directory.sites.map { scenario.backhaulLatency(ofSite: $0) })
  }
}
