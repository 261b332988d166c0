import CDNModel
import NetModel
package import PlatformCore
package import Scenarios
import SimEngine
import TextFormats

/// Simulates the parts of a `MonthPlan` that a finished run does not contain.
struct MonthRunner {
  let world: WorldPlan
  let jobs: Int
  var continuation: RunContinuation?
  var playedTraffic: PlayedTraffic?

  /// A separate day samples about this many requests, unless the smallest disk then holds fewer samples than this.
  private static let sampledRequests = 500_000.0
  private static let leastResident = 100.0

  /// Gives finished records of the same viewers their months, or marks them as interrupted.
  ///
  /// - Parameter histories: the traffic of each record's history.
  func complete(_ records: inout [RunRecord], histories: [PlatformTraffic?], keepsGoing: () -> Bool) {
    guard world.scenario.kind == .platform else { return }
    var isStopped = false
    func goesOn() -> Bool {
      isStopped = isStopped || !keepsGoing()
      return !isStopped
    }
    let plans = records.map { MonthPlan($0.scenario, purpose: $0.purpose) }
    let separate = zip(plans, records).map { ordinaryRun(of: $0, beside: $1.scenario) }
    let eventRuns = zip(plans, records).map { plan, record in plan.eventRun.map { coarse($0, beside: record.scenario) }
    }
    var skipsEqualGroups = true
    if case .requested = plans[0].days { skipsEqualGroups = false }
    let days = simulate(
      separate, of: plans[0], skipsEqualGroups: skipsEqualGroups, beside: &records, keepsGoing: goesOn)
    let events = simulate(eventRuns, of: plans[0], skipsEqualGroups: true, beside: &records, keepsGoing: goesOn)
    for (index, plan) in plans.enumerated() where !isStopped {
      let record = records[index]
      var ordinary = days[index]
      if case .history = plan.days {
        histories[index]?.finish()
        ordinary = histories[index]
      }
      var eventFree = record.cacheRun?.eventFree
      if case .eventFree = plan.days, record.cacheRun == nil {
        eventFree = playWithoutEvents(record, keepsGoing: goesOn)
      }
      let runs = BillRun(for: record, in: world, jobs: jobs)
      let repeated =
        record.purpose.isCutShort
        ? RepeatedFetches() : RepeatedFetchRunner.measure(record.scenario, runs: runs, keepsGoing: goesOn)
      let parts = MonthParts(
        record, plan: plan, eventFree: eventFree, days: ordinary, events: events[index], repeated: repeated)
      let runner = EventRunner(
        runs: runs, scenario: record.scenario, continuation: continuation,
        shared: (record.purpose.sharedEvents, playedTraffic))
      for first in plan.firstOccurrences where first.event.every != nil {
        parts.audiences += [runner.audience(of: first, with: repeated, keepsGoing: goesOn)].compactMap(\.self)
      }
      let played = DayRunner(parts, runs: runs, keepsGoing: goesOn).days
      records[index].month = MonthAccounts(parts, days: played) { runner.play($0, keepsGoing: goesOn) }
    }
    for index in records.indices where isStopped {
      records[index].month = nil
      records[index].wasInterrupted = true
    }
  }

  /// The cache run that has the ordinary days, if the run itself and its history do not.
  private func ordinaryRun(of plan: MonthPlan, beside scenario: Scenario) -> Scenario? {
    if case .separate(let run, _) = plan.days { return coarse(run, beside: scenario.withoutEvents) }
    guard case .requested(var run, _) = plan.days else { return nil }
    run.cdn.chosenSampleRate = SegmentSample.rate(scenario: scenario, catalog: world.catalog)
    return run
  }

  /// A cache run with a coarser sample and fewer refills, so that it takes little time beside a short run.
  private func coarse(_ run: Scenario, beside scenario: Scenario) -> Scenario {
    var run = run
    run.cdn.edge.refillInterval = scenario.refillIntervalOfBilledDay ?? run.cdn.edge.refillInterval
    run.cdn.chosenSampleRate = sampleRate(of: run, beside: scenario)
    return run
  }

  /// Players cannot be copied, so a played run of whole days is played again.
  private func playWithoutEvents(_ record: RunRecord, keepsGoing: () -> Bool) -> TrafficAccounts? {
    let scenario = record.scenario.withoutEvents
    let platform = try? World(
      scenario: scenario, pattern: world.pattern, edgeTrace: world.edgeTrace, identity: world.identity)
    guard let played = platform?.run(RunOptions(jobs: jobs), keepsGoing: { _ in keepsGoing() }),
      played.reached == record.reached
    else { return nil }
    return played.ownAccounts
  }

  /// The traffic of a cache run for each record that needs one; runs with the same sampling rate share their visits.
  private func simulate(
    _ runs: [Scenario?], of plan: MonthPlan, skipsEqualGroups: Bool, beside records: inout [RunRecord],
    keepsGoing: () -> Bool
  )
    -> [PlatformTraffic?]
  {
    var found = [PlatformTraffic?](repeating: nil, count: runs.count)
    var batches: [Int: [(index: Int, run: Scenario)]] = [:]
    for case (let index, let run?) in runs.enumerated() {
      batches[run.cdn.chosenSampleRate, default: []].append((index, run))
    }
    for batch in batches.keys.sorted().compactMap({ batches[$0] }) {
      do throws(PolicyFailure) {
        let run = try CacheRun(
          batch.map(\.run), pattern: world.pattern, edgeTrace: world.edgeTrace, identity: world.identity)
        let traffic = run.traffic(
          skipsEqualGroups: skipsEqualGroups && !batch[0].run.hasTrouble,
          branches: plan.branches(run.world.scenario), jobs: jobs
        ) { _ in keepsGoing() }
        for (member, own) in zip(batch, traffic ?? []) { found[member.index] = own.traffic }
        for (member, plan) in zip(batch, run.batches.plans) {
          records[member.index].pluginFailure = records[member.index].pluginFailure ?? plan.pluginFailure.value
        }
      } catch {
        // A played run then has a bill that is labelled as a rough estimate.
        for member in batch where records[member.index].cacheRun != nil {
          records[member.index].pluginFailure = records[member.index].pluginFailure ?? error
        }
      }
    }
    return found
  }

  private func sampleRate(of run: Scenario, beside scenario: Scenario) -> Int {
    let catalog = world.catalog
    // The events of a few minutes are sampled as coarsely as the day, and take that much less time.
    var day = run
    day.duration = max(run.duration, scenario.warmup + .day)
    let sessions = ViewerSample.expectedSessions(day) * (1 + run.cdn.history / .day)
    let requests = sessions * scenario.regularSessionS / catalog.meanSegmentSeconds
    let coarsest = SegmentSample.residentSegments(scenario: run, catalog: catalog) / Self.leastResident
    let rate = SegmentSample.prime(atMost: min(997, requests / Self.sampledRequests, coarsest))
    return max(rate, SegmentSample.rate(scenario: scenario, catalog: catalog))
  }
}

extension CacheRun {
  /// The record of each scenario with its month; `nil` if the run was stopped.
  ///
  /// - Parameters:
  ///   - playedTraffic: that of the purpose's `sharedEvents`, once they have been played.
  ///   - keepsGoing: receives the share of the work that is done.
  package func run(
    for purpose: RunPurpose = RunPurpose(), playedTraffic: PlayedTraffic? = nil, jobs: Int, keepsGoing: (Double) -> Bool
  ) -> [RunRecord]? {
    let branches = MonthPlan(world.scenario, purpose: purpose).branches(world.scenario)
    guard var records = records(branches: branches, jobs: jobs, keepsGoing: keepsGoing) else { return nil }
    for index in records.indices { records[index].purpose = purpose }
    let month = MonthRunner(world: world, jobs: jobs, playedTraffic: playedTraffic)
    month.complete(&records, histories: batches.plans.map(\.historyTraffic)) { keepsGoing(1) }
    return keepsGoing(1) && !records[0].wasInterrupted ? records : nil
  }
}
