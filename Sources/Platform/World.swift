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
  private let history: CacheHistory?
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
    history = plan.history
    regionalCount = plan.directory.regionals.count
    if isPlatform {
      let filling = try FillingPlan(
        scenario: scenario, catalog: catalog, demand: plan.demand, pattern: pattern, identity: identity)
      let placement =
        filling?.placement ?? Placement(scenario: scenario, catalog: catalog, demand: plan.demand)
      sites = try plan.sites(placement, filling: filling, edgeTrace: edgeTrace)
      providers = try plan.providers(placement)
      middle = try plan.middleTiers(placement)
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

  /// A share of misjudged requests that moves hit ratios by a tenth of a point at most.
  public static let unnoticedShare = 0.001

  /// Runs the scenario to its end.
  ///
  /// - Parameters:
  ///   - known: where viewers run ahead of the clock: since when links above the sites were full in an earlier run, as
  ///     `RunRecord.obstacle` told.
  ///   - mostTurns: for how long turns may be taken then before the first of these links is an obstacle again.
  ///   - tolerance: the share of their requests whose fetch may be misjudged before that is an obstacle.
  ///   - jobs: threads; never changes a result.
  ///   - keepsGoing: told the progress now and then, at borders of windows; `false` stops the run there.
  public func run(
    takingTurnsFrom known: [SimTime] = [], atMost mostTurns: SimDuration? = nil,
    tolerance: Double = World.unnoticedShare, jobs: Int,
    keepsGoing: (RunProgress) -> Bool = { _ in true }
  ) -> RunRecord {
    var end = SimTime.zero + scenario.duration
    let partitions: [any PlatformPartition] = sites + providers + middle + [origin] + components
    func goesOn(at time: SimTime) -> Bool {
      keepsGoing(
        RunProgress(time: time, end: end, events: { partitions.reduce(0) { $0 + $1.log.digest.eventCount } }))
    }
    // Caches that have seen a part of their history only are not observed.
    if history?.pass(through: sites, middle, jobs: jobs, keepsGoing: { goesOn(at: .zero) }) == false {
      end = .zero + .nanoseconds(1)
    }
    (sites + providers).each(jobs: jobs) { $0.state.open() }
    let ending =
      ahead?.run(
        until: end, takingTurnsFrom: known, atMost: mostTurns, tolerance: tolerance, jobs: jobs, keepsGoing: goesOn)
      ?? AheadRun.Ending(reached: takeTurns(partitions, until: end, jobs: jobs, keepsGoing: goesOn))
    let reached = ending.reached
    return RunRecord(
      scenario: scenario, scale: scale, catalog: catalog, identity: identity, reached: reached,
      sites: sites.map { $0.finish(at: reached) }, providers: providers.map { $0.finish(at: reached) },
      origin: origin.finish(at: reached),
      regionals: middle.prefix(regionalCount).map { $0.finish(at: reached) },
      shield: middle.dropFirst(regionalCount).first?.finish(at: reached),
      components: components.map { $0.finish(at: reached) },
      obstacle: ending.obstacle, misjudgedShare: ending.misjudgedShare, turnsFrom: known.min(),
      logs: partitions.map(\.log))
  }

  /// Runs everything event by event; answers the time reached.
  private func takeTurns(
    _ partitions: [any PlatformPartition], until end: SimTime, jobs: Int, keepsGoing: (SimTime) -> Bool
  ) -> SimTime {
    let execution = WindowedExecution(partitions: partitions, lookahead: scenario.lookahead, jobs: jobs)
    var (reached, goesOn) = (SimTime.zero, true)
    while reached < end, goesOn {
      // Plans are made on time, wherever windows would end.
      reached = execution.run(until: min(end, passages?.nextPlan ?? end), exchange: { partitions.exchange() }) {
        goesOn = keepsGoing($0)
        return goesOn
      }
      passages?.weigh(at: reached)
    }
    return reached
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
