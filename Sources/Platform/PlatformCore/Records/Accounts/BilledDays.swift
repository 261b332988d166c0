import CDNModel
import NetModel
package import Scenarios
package import SimEngine

/// Whole days of visits without one-off events, for the bill of a run that has none of its own.
struct BilledDays: Sendable {
  let accounts: TrafficAccounts
  /// See `PlatformTraffic.growth`.
  let growth: Double

  /// A separate day samples about this many requests, unless the smallest disk then holds fewer samples than this.
  private static let sampledRequests = 500_000.0
  private static let leastResident = 100.0

  private init(_ traffic: PlatformTraffic) {
    accounts = traffic.accounts
    growth = traffic.growth
  }

  /// Gives records of the same viewers the days that their bills need: those of the history, or a separate one.
  ///
  /// - Parameter histories: the traffic of each record's history.
  /// - Returns: for each scenario its days, if it needs any and `keepsGoing` has not stopped them.
  static func of(
    _ scenarios: [Scenario], histories: [PlatformTraffic?], in world: WorldPlan, jobs: Int, keepsGoing: () -> Bool
  ) throws(PolicyFailure) -> [BilledDays?] {
    var days = [BilledDays?](repeating: nil, count: scenarios.count)
    var separate: [Int: [(index: Int, day: Scenario)]] = [:]
    for (index, scenario) in scenarios.enumerated() where scenario.kind == .platform && scenario.billedDaysOfRun == nil
    {
      // Forecasters other than the nightly one make no fills in the history.
      let refills = scenario.cdn.edge.placesFiles && scenario.cdn.edge.forecasterKind == .periodic
      if let history = histories[index], scenario.billedDaysOfHistory > 0, !refills {
        history.finish()
        days[index] = BilledDays(history)
      } else if !scenario.isCutShort {
        let day = normalDay(of: scenario, catalog: world.catalog)
        separate[day.cdn.chosenSampleRate, default: []].append((index, day))
      }
    }
    for batch in separate.keys.sorted().compactMap({ separate[$0] }) {
      let run = try CacheRun(
        batch.map(\.day), pattern: world.pattern, edgeTrace: world.edgeTrace, identity: world.identity)
      let traffic = run.traffic(skipsEqualGroups: true, jobs: jobs) { _ in keepsGoing() }
      for (member, found) in zip(batch, traffic ?? []) { days[member.index] = BilledDays(found.traffic) }
      if let failure = run.pluginFailure, scenarios.count == 1 { throw failure }
    }
    return days
  }

  /// A cache run of one day from the end of the warm-up on, without the scenario's events.
  private static func normalDay(of scenario: Scenario, catalog: Catalog) -> Scenario {
    var day = scenario.cacheRun(measuring: .day, after: scenario.warmup)
    day.cdn.edge.refillInterval = scenario.refillIntervalOfBilledDay ?? day.cdn.edge.refillInterval
    day.viewers.premiere = nil
    for region in day.regions.indices { day.regions[region].premiere = nil }
    let sessions = ViewerSample.expectedSessions(day) * (1 + day.cdn.history / .day)
    let requests = sessions * scenario.regularSessionS / catalog.meanSegmentSeconds
    let coarsest = SegmentSample.residentSegments(scenario: day, catalog: catalog) / leastResident
    let rate = SegmentSample.prime(atMost: min(997, requests / sampledRequests, coarsest))
    day.cdn.chosenSampleRate = max(rate, SegmentSample.rate(scenario: scenario, catalog: catalog))
    return day
  }
}

extension Scenario {
  /// The same platform as a cache run without failures, which begins with the viewers of a running service.
  package func cacheRun(measuring length: SimDuration, after warmup: SimDuration) -> Scenario {
    var run = self
    run.mode = .caches
    run.failures = []
    run.warmup = warmup
    run.duration = warmup + length
    run.isCutShort = false
    if viewers.recording == nil { run.viewers.earlier = max(viewers.earlier, .seconds(3 * 3_600)) }
    return run
  }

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

  /// The simulated failures that may affect viewers, each from its start to the end of its recovery ramp.
  package var failureSpans: [(number: Int, during: ClosedRange<SimTime>)] {
    let leftOut = failuresLeftOut
    let noticed = failures.indices.filter { publishesIntoCatalog || !(failures[$0].kind is WorkersFailure) }
    return noticed.filter { !leftOut.contains($0) }.map { number in
      let (kind, begins) = (failures[number].kind, moment(failures[number].kind.span.at))
      return (number, begins...begins + kind.span.duration + kind.loss.ramp)
    }
  }

  /// The start of the first failure, premiere or scheduled live event; the end of the run if there is none.
  var firstEvent: SimTime {
    let demand = ArrivalRates(scenario: self)
    let premieres = [demand.premiere, demand.ownPremiere].compactMap { rate in
      rate.flatMap { $0.expectedArrivals(until: .infinity) > 0 ? SimTime.seconds($0.knots[0].timeS) : nil }
    }
    let live = runsCachesOnly ? [] : liveAudiences.filter(\.isScheduled).map(\.during.lowerBound)
    return (failureSpans.map(\.during.lowerBound) + premieres + live).reduce(.zero + duration, min)
  }

  /// The whole days before the first event that the bill of a long run rests on; whole weeks if the weekdays differ.
  ///
  /// They are as many as are measured, and so may begin in the last day of the warm-up.
  var billedDaysOfRun: Range<SimTime>? {
    guard duration >= .day else { return nil }
    let end = firstEvent.next(TrafficAccounts.interval) - TrafficAccounts.interval
    var days = Int64(min(max(1, (duration - warmup) / .day), end.sinceStart / .day))
    if days > 7, Set(viewers.weekly).count > 1 { days -= days % 7 }
    return days > 0 ? end - .day * days..<end : nil
  }

  /// The last days of the history that the bill of a shorter run rests on: a third of them, and never the first.
  var billedDaysOfHistory: Int {
    cdn.history < .day * 2 || billedDaysOfRun != nil ? 0 : max(1, min(7, Int(cdn.history / .day) / 3))
  }
}
