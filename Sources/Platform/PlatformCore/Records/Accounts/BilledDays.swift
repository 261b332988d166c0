import CDNModel
import NetModel
package import Scenarios
package import SimEngine

/// What the bill of a run needs beyond the run: whole days without events, and the rest of the events that outlast it.
struct BilledDays: Sendable {
  /// `nil` if the run has such days of its own.
  private(set) var days: TrafficAccounts?
  /// See `PlatformTraffic.growth`.
  private(set) var growth = 0.0
  /// From the end of the run on; `nil` if all events end within it.
  private(set) var restOfEvents: TrafficAccounts?
  /// Replaces the traffic of cache runs, in the run itself or in the rest of its events.
  private(set) var played: PlayedEvents?
  /// By the interval at which events recur: one occurrence without any other event, if the run has others.
  private(set) var occurrences: [Int64: TrafficAccounts] = [:]

  /// A separate day samples about this many requests, unless the smallest disk then holds fewer samples than this.
  private static let sampledRequests = 500_000.0
  private static let leastResident = 100.0

  private mutating func take(days traffic: PlatformTraffic) {
    days = traffic.accounts
    growth = traffic.growth
  }

  /// Gives records of the same viewers what their bills need; the days are those of the history, or a separate one.
  ///
  /// - Parameters:
  ///   - histories: the traffic of each record's history.
  ///   - own: the accounts of each record, if it is a cache run.
  /// - Returns: for each scenario as much as `keepsGoing` has not stopped.
  static func of(
    _ scenarios: [Scenario], histories: [PlatformTraffic?], own: [TrafficAccounts?], in world: WorldPlan,
    jobs: Int, keepsGoing: () -> Bool
  ) throws(PolicyFailure) -> [BilledDays?] {
    var billed = scenarios.map { _ in BilledDays() }
    var days = [Scenario?](repeating: nil, count: scenarios.count)
    var events = days
    for (index, scenario) in scenarios.enumerated() where scenario.kind == .platform {
      if !scenario.isCutShort { events[index] = wholeEvents(of: scenario) }
      guard scenario.billedDaysOfRun == nil else { continue }
      // The history has no live viewers, and forecasters other than the nightly one make no fills in it.
      let refills = scenario.cdn.edge.placesFiles && scenario.cdn.edge.forecasterKind == .periodic
      if let history = histories[index], scenario.billedDaysOfHistory > 0, !refills, !scenario.hasContinuousChannel {
        history.finish()
        billed[index].take(days: history)
      } else if !scenario.isCutShort {
        days[index] = scenario.cacheRun(measuring: .day, after: scenario.warmup, events: .none)
      }
    }
    func simulate(_ runs: [Scenario?], _ take: (Int, PlatformTraffic) -> Void) throws(PolicyFailure) {
      var batches: [Int: [(index: Int, run: Scenario)]] = [:]
      for case (let index, var run?) in runs.enumerated() {
        run.cdn.edge.refillInterval = scenarios[index].refillIntervalOfBilledDay ?? run.cdn.edge.refillInterval
        run.cdn.chosenSampleRate = sampleRate(of: run, beside: scenarios[index], catalog: world.catalog)
        batches[run.cdn.chosenSampleRate, default: []].append((index, run))
      }
      for batch in batches.keys.sorted().compactMap({ batches[$0] }) {
        let run = try CacheRun(
          batch.map(\.run), pattern: world.pattern, edgeTrace: world.edgeTrace, identity: world.identity)
        let traffic = run.traffic(skipsEqualGroups: batch[0].run.failures.isEmpty, jobs: jobs) { _ in keepsGoing() }
        for (member, found) in zip(batch, traffic ?? []) { take(member.index, found.traffic) }
        if let failure = run.pluginFailure, scenarios.count == 1 { throw failure }
      }
    }
    try simulate(days) { billed[$0].take(days: $1) }
    try simulate(events) { index, traffic in
      billed[index].restOfEvents = traffic.accounts.filter { $0.lowerBound >= .zero + scenarios[index].duration }
    }
    func play(_ scenario: Scenario, _ demand: [TrafficAccounts?]) -> PlayedEvents? {
      PlayedEvents(of: scenario, demand: demand.compactMap(\.self), in: world, jobs: jobs, keepsGoing: keepsGoing)
    }
    for (index, scenario) in scenarios.enumerated() {
      billed[index].played = play(scenario, [own[index], billed[index].restOfEvents])
    }
    for every in Set(scenarios.flatMap(\.recurrences)).sorted() {
      let runs = scenarios.map { scenario -> Scenario? in
        guard scenario.recurrences.contains(every), !scenario.isCutShort else { return nil }
        let alone = scenario.occurrence(every: every)
        return alone.events.count < scenario.events.count ? alone : nil
      }
      try simulate(runs) { index, traffic in
        guard let run = runs[index] else { return }
        let accounts = play(run, [traffic.accounts])?.applied(to: traffic.accounts) ?? traffic.accounts
        billed[index].occurrences[every] = accounts.during(run.events.map(run.span))
      }
    }
    return billed
  }

  /// The scenario as a cache run up to the end of its events; `nil` if they end within its own.
  private static func wholeEvents(of scenario: Scenario) -> Scenario? {
    let rest = scenario.endOfEvents.sinceStart - scenario.duration
    guard rest > .zero else { return nil }
    return scenario.cacheRun(measuring: rest, after: scenario.duration, events: .unmoved(withFailures: true))
  }

  private static func sampleRate(of run: Scenario, beside scenario: Scenario, catalog: Catalog) -> Int {
    // The events of a few minutes are sampled as coarsely as the day, and take that much less time.
    var day = run
    day.duration = max(run.duration, scenario.warmup + .day)
    let sessions = ViewerSample.expectedSessions(day) * (1 + run.cdn.history / .day)
    let requests = sessions * scenario.regularSessionS / catalog.meanSegmentSeconds
    let coarsest = SegmentSample.residentSegments(scenario: run, catalog: catalog) / leastResident
    let rate = SegmentSample.prime(atMost: min(997, requests / sampledRequests, coarsest))
    return max(rate, SegmentSample.rate(scenario: scenario, catalog: catalog))
  }
}

extension TrafficAccounts {
  /// The periods that overlap any of some spans.
  func during(_ spans: [Range<SimTime>]) -> TrafficAccounts { filter { spans.contains(where: $0.overlaps) } }
}

extension Scenario {
  /// The intervals at which events recur, in nanoseconds.
  var recurrences: [Int64] { Set(live.filter { $0.audience.viewers > 0 }.compactMap(\.every)).sorted() }

  /// The longer interval between the refills of a separately billed day; `nil` if the scenario's own takes little time.
  ///
  /// Each refill forecasts all titles at every site. The day has at most ten times the refills of the run, and 48 or more.
  package var refillIntervalOfBilledDay: SimDuration? {
    let edge = cdn.edge
    guard kind == .platform, edge.placesFiles, edge.forecasterKind == .periodic, billedDaysOfRun == nil else {
      return nil
    }
    let forecasts = Double(catalog.titles * simulatedEdgeSites) * (edge.forecaster.hasPrefix("learned") ? 10 : 1)
    let refills = max(48, 10 * (duration / edge.refillInterval), 500_000 / max(1, forecasts))
    let interval = SimDuration.seconds(60 * (1_440 / refills).rounded(.down))
    return interval > edge.refillInterval ? interval : nil
  }

  /// The whole days before the first event that the bill of a long run rests on; whole weeks if the weekdays differ.
  ///
  /// They are as many as are measured, and so may begin in the last day of the warm-up.
  var billedDaysOfRun: Range<SimTime>? {
    guard duration >= .day else { return nil }
    let end = firstEvent.next(TrafficAccounts.interval) - TrafficAccounts.interval
    var days = Int64(min(max(1, (duration - warmup) / .day), end.sinceStart / .day))
    if days > 7, hasUnlikeWeekdays { days -= days % 7 }
    return days > 0 ? end - .day * days..<end : nil
  }

  /// The last days of the history that the bill of a shorter run rests on: a third of them, and never the first.
  var billedDaysOfHistory: Int {
    cdn.history < .day * 2 || billedDaysOfRun != nil ? 0 : max(1, min(7, Int(cdn.history / .day) / 3))
  }
}
