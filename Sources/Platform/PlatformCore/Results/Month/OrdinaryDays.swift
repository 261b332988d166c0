import Scenarios
import SimEngine

/// Whole days without events, which repeat to fill the month.
package struct OrdinaryDays: Sendable {
  /// Where they come from.
  package enum Basis: Sendable {
    case run, history, separateDay
    /// The run was cut short, and is extended by the daily curve.
    case dailyCurve
  }

  package let basis: Basis
  /// The number of whole days that were simulated.
  package private(set) var simulatedDays = 0
  /// The share of their requested bytes by which the caches still grew; 0 for days of the run, which has its own check.
  package private(set) var cacheGrowth = 0.0
  /// Whether a run that was cut short has only periods with events, which then count as normal.
  package private(set) var repeatsEvents = false
  /// The simulated days with the rest of their week, or a week by the daily curve.
  package private(set) var cycle: TrafficAccounts
  /// Whether the days of the cycle are whole weeks, and differ by their weekday.
  private var hasWeekdays = false

  /// The cycle, unless it is a rough estimate.
  package var week: TrafficAccounts { basis == .dailyCurve ? cycle.filter { _ in false } : cycle }
  var count: Int { cycle.periods.count / TrafficAccounts.periodsPerDay }

  /// - Parameters:
  ///   - own: the accounts of the record.
  ///   - eventFree: those of the same run without its events.
  ///   - other: the traffic of its history or of a separate run, if the plan needs that.
  init(
    _ record: RunRecord, own: TrafficAccounts, eventFree: TrafficAccounts?, from source: MonthPlan.Days,
    other: PlatformTraffic?, repeated: RepeatedFetches
  ) {
    var scenario = record.scenario
    scenario.weekday = other?.scenario.weekday ?? scenario.weekday
    var days = own.filter { _ in false }
    cycle = days
    var simulated = other?.accounts
    if case .separate(_, let period?) = source { simulated = simulated?.filter(period.overlaps) }
    let measured: (accounts: TrafficAccounts, period: Range<SimTime>)? =
      switch source {
      case .own(let period): (own, period)
      case .eventFree(let period): eventFree.map { ($0, period) }
      case .requested(_, let period): simulated.map { ($0, period) }
      case .history, .separate, .dailyCurve: nil
      }
    if let (accounts, period) = measured, period.upperBound <= record.reached {
      basis = .run
      simulatedDays = Int((period.seconds / 86_400).rounded())
      days = accounts.resampled(to: TrafficAccounts.periods(from: period.lowerBound, days: simulatedDays))
    } else if let simulated, let start = simulated.periods.first?.lowerBound {
      basis = start < .zero ? .history : .separateDay
      simulatedDays = simulated.periods.count / TrafficAccounts.periodsPerDay
      days = simulated.resampled(to: TrafficAccounts.periods(from: start, days: simulatedDays))
      cacheGrowth = other?.growth ?? 0
    } else {
      basis = .dailyCurve
    }
    guard !own.periods.isEmpty else { return }
    let curves = DemandCurves(scenario, own.topology)
    if basis == .dailyCurve {
      let measured = own.filter { $0.upperBound > .zero + scenario.warmup || $0.upperBound == record.reached }
      extend(measured.withShareOfLiveFetches(scenario), of: scenario, by: curves)
    } else {
      days = days.withShareOfLiveFetches(scenario)
      if record.cacheRun != nil || basis != .run { days = repeated.added(to: days) }
      // Disks do not shrink with the simulated viewers, who therefore pay only their share of the fills.
      days.scale(fills: basis == .history ? 1 : scenario.scale.viewers)
      let isWholeWeeks = simulatedDays.isMultiple(of: 7) || simulatedDays > 7 || !scenario.hasUnlikeWeekdays
      cycle = isWholeWeeks ? days : days.week(by: curves, VisitRouting(scenario))
    }
    // The days of a run that began on another weekday get the times at which this one has their weekdays.
    let shift = SimDuration.day * Int64(scenario.weekday.number - record.scenario.weekday.number)
    cycle.periods = cycle.periods.map { $0.later(by: shift.remainder(of: .week)) }
    hasWeekdays =
      count.isMultiple(of: 7)
      && (scenario.hasUnlikeWeekdays || scenario.liveCycleDays > 1 || scenario.viewers.recording != nil)
  }

  /// The five minutes of the week in which a time lies, counted from the start of the cycle.
  func slot(of time: SimTime) -> Int {
    let start = cycle.periods.first?.lowerBound ?? .zero
    return Int((time - start).remainder(of: .week).nanoseconds / TrafficAccounts.interval.nanoseconds)
  }

  /// The periods of the cycle that stand for a slot of the week, with shares that add up to 1.
  func periods(in slot: Int) -> [(index: Int, share: Double)] {
    let perDay = TrafficAccounts.periodsPerDay
    let (weekday, time, count) = (slot / perDay, slot % perDay, count)
    return (0..<count).compactMap { day -> (index: Int, share: Double)? in
      // Equal days are dealt out to the seven weekdays, so that each is used equally often.
      let overlap = min(7 * (day + 1), count * (weekday + 1)) - max(7 * day, count * weekday)
      let part = hasWeekdays ? (day % 7 == weekday ? 7 : 0) : overlap
      return part > 0 ? (day * perDay + time, Double(part) / Double(count)) : nil
    }
  }

  /// The ordinary traffic that a period of the run replaces in the month.
  func traffic(in period: Range<SimTime>) -> [LinkTraffic] {
    var row = cycle.topology.links.map { _ in LinkTraffic() }
    var time = period.lowerBound
    for end in period.ends(every: TrafficAccounts.interval) {
      for (index, share) in periods(in: slot(of: time)) {
        let weight = share * ((end - time) / TrafficAccounts.interval)
        for link in row.indices { row[link].add(cycle.rows[index][link], times: weight) }
      }
      time = end
    }
    return row
  }

  private mutating func extend(_ measured: TrafficAccounts, of scenario: Scenario, by curves: DemandCurves) {
    let firstEvent = scenario.firstEvent
    let before = measured.periods.filter { $0.upperBound <= firstEvent }
    let periods = before.isEmpty ? measured.periods : before
    var total = measured.resampled(to: [periods[0].lowerBound..<periods[periods.count - 1].upperBound])
    total.scale(fills: scenario.scale.viewers * min(1, total.periods[0].seconds / 86_400))
    repeatsEvents = before.isEmpty
    cycle = cycle.resampled(to: TrafficAccounts.periods(from: .zero, days: 7))
    let beginsFull = scenario.viewers.recording != nil && scenario.recordOffset == .zero || !scenario.live.isEmpty
    let sessionS = max(1, scenario.regularSessionS)
    cycle.add(total.rows[0], measuredIn: periods, by: curves) { period in
      let sinceFirstViewerS = (period.lowerBound + scenario.viewers.earlier).seconds + period.seconds / 2
      return beginsFull ? 1 : 1 - DeterministicMath.exp(-sinceFirstViewerS / sessionS)
    }
  }
}

extension TrafficAccounts {
  /// Multiplies the fills, with the upstream traffic that they cause.
  mutating func scale(fills: Double) {
    guard fills != 1 else { return }
    for (period, var row) in rows.enumerated() {
      var ratios: [Int: Double] = [:]
      for place in topology.places {
        row[place].setFilled(row[place].filled * fills)
        ratios[place] = row[place].missRatio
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
      // A live channel has the same audience on every day.
      let live = topology.liveDemand(in: row)
      for place in topology.places {
        let level = curves.level(of: place, in: periods[index % periods.count])
        let regular = row[place].demand - live[place]
        if level > 0 { row[place].demand += regular * (curves.level(of: place, in: week.periods[index]) / level - 1) }
      }
      let routes = routing.routes(of: row, seconds: Self.interval.seconds)
      week.rows.append(
        topology.traffic(like: row, serving: topology.served(row, by: routes), live: topology.served(live, by: routes)))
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
