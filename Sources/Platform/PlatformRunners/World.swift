import CDNModel
public import NetModel
public import PlatformCore
public import Scenarios
public import SimEngine

/// A platform assembled from a scenario, ready to run once.
///
///     site 0 --.
///     site 1 ---+-- regional --.
///     site n ------ regional ---+-- (shield) -- origin      ingest, services, cluster: reached by messages from all
///
/// Sites and what they share are partitions of one run. They run on any number of threads, with the same result.
public final class World {
  private let scenario: Scenario
  private let pattern: SegmentPattern
  private let edgeTrace: CapacityTrace?
  private let identity: RunIdentity
  /// The partitions of the next attempt; a restart builds them again.
  private(set) var assembly: Assembly?
  /// In its place with `"fidelity": "caches"`.
  private var cacheRun: CacheRun?
  let catalog: Catalog

  /// Builds the sites that `scale.fraction` keeps, and what they share in proportion; no sites for a cluster alone.
  ///
  /// - Parameter edgeTrace: the capacity trace that `network.edge_trace` names.
  /// - Throws: `PolicyFailure` where the edge policy cannot work with the disk, `PlanRefusal` where the cluster cannot be.
  public init(scenario: Scenario, pattern: SegmentPattern, edgeTrace: CapacityTrace? = nil, identity: RunIdentity)
    throws
  {
    let scenario = scenario.withoutIdleChannels.inSteadyState(pattern: pattern)
    (self.scenario, self.pattern, self.edgeTrace, self.identity) = (scenario, pattern, edgeTrace, identity)
    if scenario.runsCachesOnly {
      let run = try CacheRun([scenario], pattern: pattern, edgeTrace: edgeTrace, identity: identity)
      (cacheRun, catalog) = (run, run.catalog)
      return
    }
    if let objection = scenario.objectionToPlugins { throw PolicyFailure(objection) }
    catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: identity)
    assembly = try Assembly(scenario, catalog: catalog, pattern: pattern, edgeTrace: edgeTrace, identity: identity)
  }

  /// A share of mispredicted requests from which on the summary of a run mentions them.
  package static let unnoticedShare = 0.001

  /// Runs the scenario to its end.
  ///
  /// A run in fast mode restarts by itself where it has to: with everyone played or with exact periods where an upstream
  /// link is full, or in exact mode altogether.
  ///
  /// - Parameters:
  ///   - known: starts of windows in which an upstream link is known to be full, which saves a restart.
  ///   - mostTurns: the exact time beyond which the whole run becomes exact; by default half of a small run, which is one
  ///     that would take about half a CPU minute at most in exact mode.
  ///   - tolerance: the share of the requests that a small run may mispredict before it restarts in exact mode.
  ///   - jobs: threads; never changes a result.
  ///   - keepsGoing: told the progress now and then, at window boundaries; `false` stops the run there.
  public func run(
    takingTurnsFrom known: [SimTime] = [], atMost mostTurns: SimDuration? = nil, tolerance: Double = 0.01, jobs: Int,
    keepsGoing: (RunProgress) -> Bool = { _ in true }
  ) -> RunRecord {
    var options = RunOptions(jobs: jobs)
    (options.fullLinks, options.mostExactTime, options.tolerance) = (known, mostTurns, tolerance)
    return run(options, keepsGoing: keepsGoing)
  }

  /// The same with all options.
  package func run(_ options: RunOptions, keepsGoing: (RunProgress) -> Bool = { _ in true }) -> RunRecord {
    if var cacheRun {
      cacheRun.phases = options.phases
      options.phases?.begin(.caches)
      defer { options.phases?.begin(.output) }
      let records = cacheRun.run(for: options.purpose, playedTraffic: options.playedTraffic, jobs: options.jobs) {
        done in
        cacheRun.pluginFailure == nil
          && keepsGoing(
            RunProgress(time: .seconds(done * scenario.duration.seconds), end: .zero + scenario.duration, events: { 0 })
          )
      }
      return records?[0] ?? cacheRun.stoppedRecord
    }
    var options = options
    options.fitsExactMode =
      scenario.runsFast && !options.purpose.forcesShortcuts
      && Work.inExactMode(scenario, catalog: catalog) <= Work.budget
    if options.fitsExactMode { options.mostExactTime = options.mostExactTime ?? scenario.duration / 2 }
    var sample =
      options.viewerSample
      ?? ViewerSample(scenario: scenario, pattern: pattern, edgeTrace: edgeTrace, seed: identity.seed)
    if !options.exportedSites.isEmpty { sample.playEveryone(because: .export) }
    if !options.fullLinks.isEmpty { sample.playEveryone(because: .upstreamLink) }
    guard var record = attempt(scenario, sample, options, keepsGoing) else {
      preconditionFailure("the scenario was built")
    }
    // The link has collapsed, or is one for which `UpstreamTiers` has no fetch rate.
    let keepsFastMode = options.restarts && scenario.sharesEveryFetch
    if case .fullLink? = record.obstacle, keepsFastMode, sample.sampledSites > 0 {
      sample.playEveryone(because: .upstreamLink)
      guard options.reserveMemory(scenario, sample) else { return record }
      record = attempt(scenario, sample, options, keepsGoing) ?? record
    }
    while case .fullLink(let start)? = record.obstacle, keepsFastMode, !options.fullLinks.contains(start) {
      options.fullLinks.append(start)
      let planned = ExactPeriods(fullLinks: options.fullLinks).plannedTime(before: .zero + scenario.duration)
      if let most = options.mostExactTime, planned > most { break }
      record = attempt(scenario, sample, options, keepsGoing) ?? record
    }
    var exact = scenario
    exact.fidelity = .exact
    sample.playEveryone(because: .exactMode)
    guard let obstacle = record.obstacle, options.restarts, options.reserveMemory(exact, sample) else { return record }
    options.fullLinks = []
    guard var restarted = attempt(exact, sample, options, keepsGoing) else { return record }
    restarted.restart = (obstacle, record.reached)
    return restarted
  }

  /// Runs from the start; `nil` if the platform cannot be built.
  private func attempt(
    _ scenario: Scenario, _ sample: ViewerSample, _ options: RunOptions, _ keepsGoing: (RunProgress) -> Bool
  ) -> RunRecord? {
    let platform =
      assembly.take()
      ?? (try? Assembly(scenario, catalog: catalog, pattern: pattern, edgeTrace: edgeTrace, identity: identity))
    guard let platform else { return nil }
    let (record, continuation) = platform.run(options, playing: sample, keepsGoing: keepsGoing)
    if platform.needsOwnVisits { return attempt(scenario, sample, options, keepsGoing) }
    var records = [record]
    records[0].purpose = options.purpose
    let misjudged: [(ShortcutLimit, Bool)] = [
      (.slowMisses, sample.sampledSites > 0 && scenario.hasSlowMisses(pattern: pattern)),
      (.premiereInOutage, scenario.originOutageOfPremiere != nil),
      (.adBreaks, scenario.channelWithAdsOnNarrowBackhaul != nil),
    ]
    if scenario.runsFast { records[0].unplayed.formUnion(misjudged.filter(\.1).map(\.0)) }
    let (end, events) = (SimTime.zero + scenario.duration, records[0].logs.reduce(0) { $0 + $1.digest.eventCount })
    if records[0].obstacle == nil, records[0].reached == end {
      options.phases?.begin(.history)
      let month = MonthRunner(world: platform.plan, jobs: options.jobs, continuation: continuation)
      month.complete(&records, histories: [platform.historyTraffic]) {
        keepsGoing(RunProgress(time: end, end: end, events: { events }))
      }
      options.phases?.begin(.output)
    }
    return records[0]
  }
}
