package import NetModel
package import Scenarios
import SimEngine

/// The partitions of one attempt to run a scenario.
package final class Assembly {
  let scenario: Scenario
  let scale: PlatformScale
  let identity: RunIdentity
  let sites: [EdgeSite]
  /// Networks of others that carry viewers: sites without viewers of their own.
  let providers: [EdgeSite]
  /// Regional caches, then the shield.
  let middle: [MidTierPartition]
  let origin: Origin
  /// Partitions beside sites, caches and origin, in their order in the directory.
  let components: [any PlatformComponent]
  /// All of these, by their addresses.
  let partitions: [any PlatformPartition]
  let caches: CacheHierarchy
  /// Where start-ups are copied from, if the services see some sites only.
  let board: SampledStartups?
  let steering: Steering
  /// How viewers move between sites; `nil` where nobody does.
  let handover: SessionHandover?
  /// The visits that it shares with other runs of a comparison.
  package var sharedVisits: SharedVisits?
  /// Whether the run has stopped because it replayed such visits, and an upstream link may fill.
  package var needsOwnVisits = false
  let catalog: Catalog
  package let plan: WorldPlan
  package let historyTraffic: PlatformTraffic?
  var history: CacheHistory? { plan.history }
  /// The links of the middle tiers, then that of the origin.
  var upstreamLinks: [CapacitySchedule] { (plan.topology.middle + [plan.topology.origin]).map(plan.upstreamLink) }
  /// Whether all of the history has passed through the caches; `nil` before it begins.
  private(set) var isWarm: Bool?

  @_optimize(none)
  package init(
    _ scenario: Scenario, catalog: Catalog, pattern: SegmentPattern, edgeTrace: CapacityTrace?, identity: RunIdentity
  ) throws {
    (self.scenario, self.catalog, self.identity) = (scenario, catalog, identity)
    scale = PlatformScale(scenario: scenario)
    plan = WorldPlan(
      scenario: scenario, scale: scale, catalog: catalog, pattern: pattern, identity: identity, edgeTrace: edgeTrace)
    board = scenario.runsFast && scenario.hasBackEnd ? SampledStartups() : nil
    let factory = PartitionFactory(plan: plan, board: board)
    steering = plan.steering
    if scenario.kind == .platform {
      let cachePlan = try CachePlan(scenario, in: plan)
      caches = try cachePlan.hierarchy(sites: Array(0..<scale.keptSites), includesProviders: true)
      historyTraffic = cachePlan.historyTraffic
      sites = factory.sites(caches)
      providers = factory.providers(caches)
      middle = factory.middleTiers(caches)
      handover = SessionHandover(
        sites: sites, providers: providers, steering: plan.steering, links: SharedLinks(scenario: scenario))
    } else {
      caches = CacheHierarchy(sites: [], edges: [], regionalNumbers: [], middle: [])
      (sites, providers, middle, handover) = ([], [], [], nil)
      historyTraffic = nil
    }
    origin = Origin(
      EgressPartition(
        scenario: scenario, catalog: catalog, times: plan.firstByteTimes, link: plan.upstreamLink(plan.topology.origin),
        scale: scale, directory: plan.directory, run: identity))
    factory.goLive(sites: sites, providers: providers, middle: middle, origin: origin)
    components = try factory.components()
    partitions = sites + providers + middle + [origin] + components
  }

  /// Passes the history through the caches of assemblies that differ only in cache settings, failures and actions.
  ///
  /// Those that would have equal request logs share them, and those with equal caches copy their content. Each has the
  /// result that it would have alone.
  @_optimize(none)
  package static func warm(_ assemblies: [Assembly], jobs: Int, keepsGoing: () -> Bool) {
    let all = assemblies.compactMap { one in one.history.map { (assembly: one, caches: $0.originals(in: one.caches)) } }
    for first in all where first.assembly.isWarm == nil {
      let batch = all.filter { $0.caches.hasSameHistoryLogs(as: first.caches) }
      let originals = batch.indices.map { member in
        batch[..<member].firstIndex { batch[member].assembly.canCopyCaches(of: $0.assembly) } ?? member
      }
      let replayed = batch.indices.filter { originals[$0] == $0 }
      let traffic = replayed.map { original in
        batch.indices.filter { originals[$0] == original }.compactMap { batch[$0].assembly.historyTraffic }
      }
      let isWarm = first.assembly.history?.pass(
        through: replayed.map { batch[$0].caches }, into: traffic, jobs: jobs, keepsGoing: keepsGoing)
      for (member, original) in originals.enumerated() {
        if original != member { batch[member].caches.copyContent(of: batch[original].caches) }
        batch[member].assembly.isWarm = isWarm
      }
    }
  }

  /// A planner of fills and the cache of a provider belong to their own run, and so cannot be copied.
  private func canCopyCaches(of other: Assembly) -> Bool {
    scenario.cdn == other.scenario.cdn && !scenario.cdn.edge.placesFiles && caches.isCopyable
      && caches.shieldedProviders.isEmpty
  }
}
