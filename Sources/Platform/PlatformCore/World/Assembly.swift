import NetModel
import Scenarios
import SimEngine

/// The partitions of one attempt to run a scenario.
final class Assembly {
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
  var sharedVisits: SharedVisits?
  /// Whether the run has stopped because it replayed such visits, and an upstream link may fill.
  var needsOwnVisits = false
  private let catalog: Catalog
  let plan: WorldPlan
  let historyTraffic: PlatformTraffic?
  private var history: CacheHistory? { plan.history }
  /// The links of the middle tiers, then that of the origin.
  var upstreamLinks: [CapacitySchedule] { (plan.topology.middle + [plan.topology.origin]).map(plan.upstreamLink) }
  /// Whether all of the history has passed through the caches; `nil` before it begins.
  private var isWarm: Bool?

  /// Exact mode reports its progress after whichever comes first; a report takes longer than a small window.
  private static let progressStep = (windows: 32, time: SimDuration.seconds(1))

  init(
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

  /// Passes the history through the caches of assemblies that differ in cache settings only.
  ///
  /// Those that would have equal request logs share them, so that each has the result that it would have alone.
  static func warm(_ assemblies: [Assembly], jobs: Int, keepsGoing: () -> Bool) {
    let all = assemblies.compactMap { one in one.history.map { (assembly: one, caches: $0.originals(in: one.caches)) } }
    for first in all where first.assembly.isWarm == nil {
      let batch = all.filter { $0.caches.hasSameHistoryLogs(as: first.caches) }
      let isWarm = first.assembly.history?.pass(
        through: batch.map(\.caches), into: batch.map(\.assembly.historyTraffic), jobs: jobs, keepsGoing: keepsGoing)
      for member in batch { member.assembly.isWarm = isWarm }
    }
  }

  /// Runs to the end, to an obstacle, or until `keepsGoing` says no.
  func run(_ options: RunOptions, playing sample: ViewerSample, keepsGoing: (RunProgress) -> Bool) -> (
    record: RunRecord, continuation: RunContinuation?
  ) {
    var end = SimTime.zero + scenario.duration
    func goesOn(at time: SimTime) -> Bool {
      keepsGoing(
        RunProgress(time: time, end: end, events: { self.partitions.reduce(0) { $0 + $1.log.digest.eventCount } }))
    }
    for site in options.exportedSites {
      sites[site].state.audience.observer.export = RequestExport(history, site: site, catalog: catalog)
    }
    options.phases.begin(.history)
    Self.warm([self], jobs: options.jobs) { goesOn(at: .zero) }
    if isWarm == false {
      // Caches that have seen only a part of their history are not observed.
      end = .zero + .nanoseconds(1)
    } else {
      history?.copyOriginals(in: caches, jobs: options.jobs)
    }
    options.phases.begin(.setUp)
    let ranks = sites.isEmpty ? nil : plan.ranks
    (sites + providers).each(jobs: options.jobs) { $0.state.open(playing: sample, model: plan.visits, ranks: ranks) }
    options.phases.begin(.players)
    let scheduler = scenario.runsFast ? WindowScheduler(self, playing: sample, options: options) : nil
    let (reached, obstacle) =
      scheduler?.run(until: end, keepsGoing: goesOn) ?? (runExactly(until: end, jobs: options.jobs, goesOn), nil)
    options.phases.begin(.output)
    let record = record(at: (reached, obstacle), of: scheduler, playing: sample, options)
    return (record, RunContinuation(record, of: self, scheduler: scheduler, options: options))
  }

  /// Ends the observation where the run has stopped.
  func record(
    at stop: (reached: SimTime, obstacle: AheadObstacle?), of scheduler: WindowScheduler?, playing sample: ViewerSample,
    _ options: RunOptions
  ) -> RunRecord {
    let (reached, obstacle) = stop
    let regionals = caches.regionalNumbers.count
    nonisolated(unsafe) let edges = sites
    let finished = ReplicationPool.map(count: sites.count, jobs: options.jobs) { edges[$0].finish(at: reached) }
    var record = RunRecord(
      scenario: scenario, scale: scale, catalog: catalog, identity: identity, reached: reached,
      viewerSample: sample, sites: finished, providers: providers.map { $0.finish(at: reached) },
      origin: origin.finish(at: reached), regionals: middle.prefix(regionals).map { $0.finish(at: reached) },
      shield: middle.dropFirst(regionals).first?.finish(at: reached),
      components: components.map { $0.finish(at: reached) }, obstacle: obstacle, logs: partitions.map(\.log),
      exports: sites.compactMap { $0.state.audience.observer.export })
    if let audit = scheduler?.audit {
      record.fastMode = FastModeRecord(
        sampling: SamplingRecord(caches, scenario: scenario), exactFrom: options.fullLinks.min(),
        waitingShare: audit.waitingShare, evictedShare: audit.evictedShare)
    }
    record.unplayed = scheduler?.unplayed ?? []
    record.ranks = sites.isEmpty ? nil : plan.ranks
    record.hotSetChanges = plan.titleRouting?.changes ?? []
    record.settleCaches()
    return record
  }

  /// Runs all partitions in windows as wide as the least latency between them; returns the time reached.
  private func runExactly(until end: SimTime, jobs: Int, _ keepsGoing: (SimTime) -> Bool) -> SimTime {
    let lookahead = scenario.lookahead
    var (reached, goesOn) = (SimTime.zero, true)
    var lastReport = (time: SimTime.zero - Self.progressStep.time, windowsAgo: 0)
    while reached < end, goesOn {
      // Plans are made on time, wherever windows would end.
      let stop = min(end, handover?.nextPlan ?? end)
      reached = partitions.run(partitions, until: stop, lookahead: lookahead, jobs: jobs) {
        lastReport.windowsAgo += 1
        guard lastReport.windowsAgo >= Self.progressStep.windows || $0 - lastReport.time >= Self.progressStep.time
        else {
          return true
        }
        lastReport = ($0, 0)
        goesOn = keepsGoing($0)
        return goesOn
      }
      handover?.weigh(at: reached)
    }
    return reached
  }
}
