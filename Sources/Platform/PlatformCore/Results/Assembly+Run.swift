import Scenarios
import SimEngine

extension Assembly {
  /// Exact mode reports its progress after whichever comes first; a report takes longer than a small window.
  private static let progressStep = (windows: 32, time: SimDuration.seconds(1))

  /// Runs to the end, to an obstacle, or until `keepsGoing` says no.
  @_optimize(none)
  package func run(_ options: RunOptions, playing sample: ViewerSample, keepsGoing: (RunProgress) -> Bool) -> (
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
    options.phases?.begin(.history)
    Self.warm([self], jobs: options.jobs) { goesOn(at: .zero) }
    if isWarm == false {
      // Caches that have seen only a part of their history are not observed.
      end = .zero + .nanoseconds(1)
    } else {
      history?.copyOriginals(in: caches, jobs: options.jobs)
    }
    options.phases?.begin(.setUp)
    let ranks = sites.isEmpty ? nil : plan.ranks
    (sites + providers).each(jobs: options.jobs) { $0.state.open(playing: sample, model: plan.visits, ranks: ranks) }
    options.phases?.begin(.players)
    let scheduler = scenario.runsFast ? WindowScheduler(self, playing: sample, options: options) : nil
    let (reached, obstacle) =
      scheduler?.run(until: end, keepsGoing: goesOn) ?? (runExactly(until: end, jobs: options.jobs, goesOn), nil)
    options.phases?.begin(.output)
    let record = record(at: (reached, obstacle), of: scheduler, playing: sample, options)
    return (record, RunContinuation(record, of: self, scheduler: scheduler, options: options))
  }

  /// Ends the observation where the run has stopped.
  @_optimize(none)
  func record(
    at stop: (reached: SimTime, obstacle: AheadObstacle?), of scheduler: WindowScheduler?, playing sample: ViewerSample,
    _ options: RunOptions
  ) -> RunRecord {
    let (reached, obstacle) = stop
    let regionals = caches.regionalNumbers.count
    nonisolated(unsafe) let edges = sites
    let finished = ReplicationPool.map(count: sites.count, jobs: options.jobs) { edges[$0].finish(at: reached) }
    let carried = providers.map { $0.finish(at: reached) }
    let atOrigin = origin.finish(at: reached)
    let atTiers = middle.map { $0.finish(at: reached) }
    // At an obstacle, the back end may be a step ahead.
    let endOfBackEnd = max(reached, scheduler?.backEnd.reached ?? reached)
    var record = RunRecord(
      scenario: scenario, scale: scale, catalog: catalog, identity: identity, reached: reached, viewerSample: sample,
      components: components.map { $0.finish(at: endOfBackEnd) })
    record.sites = finished
    record.providers = carried
    record.origin = atOrigin
    record.regionals = Array(atTiers.prefix(regionals))
    record.shield = atTiers.dropFirst(regionals).first
    record.obstacle = obstacle
    record.logs = partitions.map(\.log)
    record.exports = sites.compactMap { $0.state.audience.observer.export }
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
