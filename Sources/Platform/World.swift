import CDNModel
public import NetModel
import PlayerModel
public import Scenarios
public import SimEngine

/// A platform assembled from a scenario, ready to run once.
///
///     site 0 --.
///     site 1 ---+-- regional --.
///     site n ------ regional ---+-- (shield) -- origin      ingest, services, cluster: reached by messages from all
///
/// Sites and what they share are partitions of one run: each window as wide as the least latency between tiers they
/// run on their own, on any number of threads, and at its border World hands their messages over in the order of the
/// partitions.
public final class World {
  private let scenario: Scenario
  private let scale: PlatformScale
  let catalog: Catalog
  private let sites: [EdgeSite]
  /// Networks of others that carry viewers: sites without viewers of their own.
  private let providers: [EdgeSite]
  /// Regional caches, then the shield.
  private let middle: [TierCache]
  private let regionalCount: Int
  private let origin: Origin
  /// Partitions beside sites, caches and origin, in their order in the directory.
  private let components: [any PlatformComponent]
  private let identity: RunIdentity
  /// How the run goes where viewers run ahead of the clock; `nil` where everything takes turns.
  private let ahead: AheadRun?
  /// How viewers come from one site to another; `nil` where nobody does.
  private let passages: Passages?

  /// Builds the sites that `scale.fraction` keeps, and what they share in proportion; no sites for a cluster alone.
  ///
  /// - Parameter edgeTrace: the capacity trace that `network.edge_trace` names.
  /// - Throws: `PolicyFailure` where the edge policy cannot work with the disk, `PlanRefusal` where the cluster cannot be.
  public init(
    scenario: Scenario, pattern: SegmentPattern, edgeTrace: CapacityTrace? = nil, identity: RunIdentity
  ) throws {
    self.scenario = scenario
    self.identity = identity
    scale = PlatformScale(scenario: scenario)
    let isPlatform = scenario.kind == .platform
    catalog = Catalog(
      settings: isPlatform ? scenario.catalog : .single, premiere: isPlatform ? scenario.viewers.premiere : nil,
      own: isPlatform ? scenario.ownPremieres : [], live: isPlatform ? scenario.liveTitles : [], media: pattern,
      seed: identity.seed, replication: scenario.catalog.isRedrawn ? identity.replication : 0)
    let plan = WorldPlan(
      scenario: scenario, scale: scale, catalog: catalog, pattern: pattern, identity: identity)
    regionalCount = plan.directory.regionals.count
    if isPlatform {
      let filling = try FillingPlan(
        scenario: scenario, catalog: catalog, demand: plan.demand, pattern: pattern, identity: identity)
      let placement =
        filling?.placement ?? Placement(scenario: scenario, catalog: catalog, demand: plan.demand)
      let edge = try plan.sites(placement, filling: filling, edgeTrace: edgeTrace)
      sites = edge.sites
      providers = try plan.providers(placement)
      middle = try plan.middleTiers(placement, missed: edge.missed)
    } else {
      (sites, providers, middle) = ([], [], [])
    }
    origin = Origin(
      EgressPartition(
        scenario: scenario, catalog: catalog, times: plan.firstByteTimes, scale: scale, directory: plan.directory,
        run: identity))
    plan.goLive(sites: sites, providers: providers, middle: middle, origin: origin)
    components = try plan.components()
    passages =
      isPlatform
      ? Passages(
        sites: sites, providers: providers, steering: plan.steering,
        links: SharedLinks(scenario: scenario)) : nil
    ahead =
      isPlatform && scenario.runsAhead
      ? plan.aheadRun(
        sites: sites, providers: providers, passages: passages, middle: middle, origin: origin, components: components)
      : nil
  }

  /// Runs the scenario to its end.
  ///
  /// - Parameters:
  ///   - known: where viewers run ahead of the clock: since when links above the sites were full in an earlier run, as
  ///     `RunRecord.obstacle` told.
  ///   - jobs: threads; never changes a result.
  ///   - keepsGoing: told the progress at every window's border; `false` stops the run there.
  public func run(
    takingTurnsFrom known: [SimTime] = [], jobs: Int, keepsGoing: (RunProgress) -> Bool = { _ in true }
  ) -> RunRecord {
    let end = SimTime.zero + scenario.duration
    let partitions: [any PlatformPartition] = sites + providers + middle + [origin] + components
    func goesOn(at time: SimTime) -> Bool {
      keepsGoing(
        RunProgress(time: time, end: end, events: { partitions.reduce(0) { $0 + $1.log.digest.eventCount } }))
    }
    let (reached, lastBorder) =
      ahead?.run(until: end, takingTurnsFrom: known, jobs: jobs, keepsGoing: goesOn)
      ?? (
        WindowedExecution(partitions: partitions, lookahead: scenario.lookahead, jobs: jobs)
          .run(until: end, exchange: { partitions.exchange() }) { border in
            passages?.weigh(at: border)
            return goesOn(at: border)
          }, .zero
      )
    return RunRecord(
      scenario: scenario, scale: scale, catalog: catalog, identity: identity, reached: reached,
      sites: sites.map { $0.finish(at: reached) }, providers: providers.map { $0.finish(at: reached) },
      origin: origin.finish(at: reached),
      regionals: middle.prefix(regionalCount).map { $0.finish(at: reached) },
      shield: middle.dropFirst(regionalCount).first?.finish(at: reached),
      components: components.map { $0.finish(at: reached) },
      obstacle: ahead?.obstacle(from: lastBorder), turnsFrom: known.min(), logs: partitions.map(\.log))
  }
}

/// How far a run has come.
public struct RunProgress {
  /// Simulated time reached.
  public let time: SimTime
  /// Simulated time at which the run ends.
  public let end: SimTime
  /// Counts the events so far; asked only when it is shown.
  public let events: () -> UInt64
}

extension Scenario {
  /// One way between what stands above regional caches and every edge site and provider.
  func latenciesToOrigin(_ directory: PartitionDirectory) -> [SimDuration] {
    directory.sites.map { latencyPastRegional(ofSite: $0) }
      + (directory.providers.isEmpty ? [] : providerPoints.map(\.provider.originLatency))
  }

  /// The least time that a message between partitions takes.
  var lookahead: SimDuration {
    ([cdn.regional?.tier.originLatency, cdn.shield?.originLatency] + cdn.edge.listed.map(\.latency)
      + cdn.providers.map(\.originLatency))
      .reduce(network.backhaulLatency) { min($0, $1 ?? $0) }
  }
}
