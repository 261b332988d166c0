import Scenarios
package import SimEngine

/// The traffic of a month of 30 days: normal days that repeat, and the run's events as often as they occur (docs/costs.md).
package struct BillingMonth: Sendable {
  /// Where the normal days come from.
  package enum Basis: Sendable {
    case run, history, separateDay
    /// The run was cut short, and is extended by the daily curve.
    case dailyCurve
  }

  /// The traffic of some links in the month.
  package struct Traffic {
    /// Five-minute rates, and how often each occurs.
    package var samples: [(mbps: Double, count: Double)]

    package init(samples: [(mbps: Double, count: Double)]) { self.samples = samples }

    package var gigabytes: Double {
      samples.reduce(0) { $0 + $1.mbps * $1.count } * TrafficAccounts.interval.seconds / 8_000
    }
  }

  package static let seconds = 30 * 86_400.0

  package let basis: Basis
  /// The number of whole days that were simulated, and those days with the rest of their week.
  package private(set) var simulatedDays = 0
  package private(set) var week: TrafficAccounts
  /// The share of their requested bytes by which the caches still grew; 0 for days of the run, which has its own check.
  package private(set) var cacheGrowth = 0.0
  /// Whether a run that was cut short has only periods with events, which then count as normal.
  package private(set) var repeatsEvents = false
  /// The week with all that is extended by the daily curve.
  private var normal: TrafficAccounts
  /// From the first event to the end of the last one.
  package private(set) var events: TrafficAccounts
  /// The further occurrences of events that recur, with their number.
  private var repeats: [(accounts: TrafficAccounts, count: Double)] = []
  /// The periods of `events` that were played in place of a cache run.
  package private(set) var playedPeriods: [Range<SimTime>] = []

  package init(_ record: RunRecord, accounts: TrafficAccounts) {
    let scenario = record.scenario
    let firstEvent = scenario.firstEvent
    events = accounts.filter { $0.upperBound > firstEvent }
    let played = record.billedDays?.played
    if let played, record.cacheRun != nil {
      events = played.applied(to: events)
      playedPeriods = events.periods.filter(played.contains)
    }
    if let rest = record.billedDays?.restOfEvents {
      events.periods += rest.periods
      events.rows += (played?.applied(to: rest) ?? rest).rows
      playedPeriods += rest.periods.filter { played?.contains($0) == true }
    }
    week = accounts.filter { _ in false }
    normal = week
    var days = week
    if let own = scenario.billedDaysOfRun, own.upperBound <= record.reached {
      basis = .run
      simulatedDays = Int((own.seconds / 86_400).rounded())
      days = accounts.resampled(to: TrafficAccounts.periods(from: own.lowerBound, days: simulatedDays))
    } else if let billed = record.billedDays, let normal = billed.days, let start = normal.periods.first?.lowerBound {
      basis = start < .zero ? .history : .separateDay
      simulatedDays = normal.periods.count / TrafficAccounts.periodsPerDay
      days = normal.resampled(to: TrafficAccounts.periods(from: start, days: simulatedDays))
      cacheGrowth = billed.growth
    } else {
      basis = .dailyCurve
    }
    guard !accounts.periods.isEmpty else { return }
    let curves = DemandCurves(scenario, accounts.topology)
    let measured = accounts.filter { $0.upperBound > .zero + scenario.warmup || $0.upperBound == record.reached }
    events = events.withShareOfLiveFetches(scenario)
    days = days.withShareOfLiveFetches(scenario)
    // Disks do not shrink with the simulated viewers, who therefore pay only their share of the fills.
    events.scale(fills: scenario.scale.viewers, misses: 1)
    for every in scenario.recurrences {
      var alone = record.billedDays?.occurrences[every]?.withShareOfLiveFetches(scenario)
      alone?.scale(fills: scenario.scale.viewers, misses: 1)
      let spans = scenario.events.filter { $0.kind == .live }.map(scenario.span)
      repeats.append((alone ?? events.during(spans), Self.seconds / SimDuration.nanoseconds(every).seconds - 1))
    }
    days.scale(fills: basis == .history ? 1 : scenario.scale.viewers, misses: basis == .run ? 1 : record.prefetchFactor)
    if basis == .dailyCurve {
      extend(measured.withShareOfLiveFetches(scenario), of: scenario, by: curves)
      return
    }
    let isWholeWeeks = simulatedDays.isMultiple(of: 7) || !scenario.hasUnlikeWeekdays
    week = isWholeWeeks ? days : days.week(by: curves, VisitRouting(scenario))
    normal = week
  }

  /// The month of some links together.
  ///
  /// - Parameter days: the days of the month that have any traffic.
  package func traffic(_ flow: TrafficAccounts.Flow, of links: [Int], days: Int = 30) -> Traffic {
    guard let start = normal.periods.first?.lowerBound else { return Traffic(samples: []) }
    let perDay = TrafficAccounts.periodsPerDay
    let cycle = Double(normal.periods.count / perDay)
    var samples = normal.rates(flow, of: links).map { (mbps: $0 / 1e6, count: Double(days) / cycle) }
    // An event takes the place of the same time of one day.
    for (accounts, times) in [(events, 1)] + repeats {
      for (period, rate) in zip(accounts.periods, accounts.rates(flow, of: links)) {
        let count = times * period.seconds / TrafficAccounts.interval.seconds
        let slot = Int(((period.lowerBound - start) / TrafficAccounts.interval).rounded(.down))
        for index in stride(from: (slot % perDay + perDay) % perDay, to: normal.periods.count, by: perDay) {
          samples[index].count = max(0, samples[index].count - count / cycle)
        }
        samples.append((rate / 1e6, count))
      }
    }
    return Traffic(samples: samples)
  }

  // MARK: - Rough estimates

  private mutating func extend(_ measured: TrafficAccounts, of scenario: Scenario, by curves: DemandCurves) {
    let firstEvent = scenario.firstEvent
    let before = measured.periods.filter { $0.upperBound <= firstEvent }
    let periods = before.isEmpty ? measured.periods : before
    var total = measured.resampled(to: [periods[0].lowerBound..<periods[periods.count - 1].upperBound])
    total.scale(fills: scenario.scale.viewers * min(1, total.periods[0].seconds / 86_400), misses: 1)
    repeatsEvents = before.isEmpty
    normal = normal.resampled(to: TrafficAccounts.periods(from: .zero, days: 7))
    let beginsFull = scenario.viewers.recording != nil && scenario.recordOffset == .zero || !scenario.live.isEmpty
    let sessionS = max(1, scenario.regularSessionS)
    normal.add(total.rows[0], measuredIn: periods, by: curves) { period in
      let sinceFirstViewerS = (period.lowerBound + scenario.viewers.earlier).seconds + period.seconds / 2
      return beginsFull ? 1 : 1 - DeterministicMath.exp(-sinceFirstViewerS / sessionS)
    }
  }
}

extension TrafficAccounts {
  /// Multiplies the fills and the misses of the edge, with the upstream traffic that they cause.
  fileprivate mutating func scale(fills: Double, misses: Double) {
    guard fills != 1 || misses != 1 else { return }
    for (period, var row) in rows.enumerated() {
      var ratios: [Int: Double] = [:]
      for place in topology.places {
        row[place].filled *= fills
        ratios[place] = row[place].missRatio * (topology.sites.contains(place) ? misses : 1)
      }
      rows[period] = topology.traffic(like: row, serving: topology.places.map { row[$0].sent }, missRatios: ratios)
    }
  }

  /// Repeats fewer than seven days on the other weekdays: their demand follows the weekly curve, and is routed again.
  fileprivate func week(by curves: DemandCurves, _ routing: VisitRouting) -> TrafficAccounts {
    var week = self
    week.periods = Self.periods(from: periods[0].lowerBound, days: 7)
    for index in periods.count..<week.periods.count {
      var row = rows[index % periods.count]
      let liveShare = topology.liveShare(of: row)
      for place in topology.places {
        let level = curves.level(of: place, in: periods[index % periods.count])
        // A live channel has the same audience on every day.
        let regular = row[place].demand * (1 - liveShare)
        if level > 0 { row[place].demand += regular * (curves.level(of: place, in: week.periods[index]) / level - 1) }
      }
      let routes = routing.routes(of: row, seconds: Self.interval.seconds)
      week.rows.append(topology.traffic(like: row, serving: topology.served(row, by: routes)))
    }
    return week
  }

  /// Adds the traffic of some periods at all times, in proportion to the curves.
  ///
  /// - Parameter presence: the measured traffic of a period, relative to that which recurs.
  fileprivate mutating func add(
    _ total: [LinkTraffic], measuredIn measured: [Range<SimTime>], by curves: DemandCurves,
    presence: (Range<SimTime>) -> Double
  ) {
    for link in total.indices {
      let expected = measured.reduce(0) { $0 + curves.level(of: link, in: $1) * $1.seconds * presence($1) }
      for (index, period) in periods.enumerated() where expected > 0 {
        rows[index][link].add(total[link], times: curves.level(of: link, in: period) * period.seconds / expected)
      }
    }
  }
}
