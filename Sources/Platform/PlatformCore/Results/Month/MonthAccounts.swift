package import Scenarios
import SimEngine

/// The traffic of a month of 30 days, as `MonthPlan` describes it; the bill, limits, headroom and objections read only this.
package struct MonthAccounts: Sendable {
  /// The traffic of some links in the month.
  package struct Traffic {
    /// Five-minute rates, and how often each occurs.
    package var samples: [(mbps: Double, count: Double)]

    package init(samples: [(mbps: Double, count: Double)]) { self.samples = samples }

    package var gigabytes: Double {
      samples.reduce(0) { $0 + $1.mbps * $1.count } * TrafficAccounts.interval.seconds / 8_000
    }
  }

  /// What the links have to carry, for limits and capacity; these periods have no weights.
  package struct Loads: Sendable {
    /// The measured period; if it was played, its viewers have slowed down on full links.
    package let measured: TrafficAccounts
    /// The demand of visits in the first occurrences of events, apart from those in a played measured period.
    package var firstEvents: TrafficAccounts
    /// The same for later occurrences, each at the time of the run that has its viewers on demand.
    package var laterEvents: TrafficAccounts
    /// Played crowds that steering did not move in time: what the links sent, and what they held back.
    package var throttled: TrafficAccounts
  }

  package static let seconds = 30 * 86_400.0

  package let ordinary: OrdinaryDays
  /// The first occurrences of all events, which count once.
  package let events: TrafficAccounts
  package private(set) var loads: Loads
  /// The periods that were played in place of a cache run.
  package private(set) var played: TrafficAccounts
  /// The largest share of an event's demand that full links hold back; `nil` if there is none, or only players were run.
  package let throttledShare: Double?
  /// What was played for the bill, and what should have been.
  package private(set) var limits: (played: Set<ShortcutLimit>, unplayed: Set<ShortcutLimit>) = ([], [])
  /// The later occurrences, and how often the month has each of their periods and of the ordinary ones.
  package private(set) var repeats: TrafficAccounts
  private var repeatWeights: [Double] = []
  private var ordinaryWeights: [Double]
  /// What is delivered: on ordinary days, with the effect of `events` on these, and in `repeats`.
  private var billed: (days: Delivery, events: Delivery, repeats: Delivery)

  /// Some periods of the bill, and the demand of those among them that overload a link, by their index.
  private struct Delivery: Sendable {
    var accounts: TrafficAccounts
    var overloads: [(period: Int, demand: [LinkTraffic])] = []

    mutating func append(_ other: Delivery) {
      overloads += other.overloads.map { ($0.period + accounts.rows.count, $0.demand) }
      accounts.append(other.accounts)
    }

    var onAmpleLinks: Delivery {
      var ample = accounts
      for (period, demand) in overloads { ample.rows[period] = demand }
      return Delivery(accounts: ample)
    }
  }

  package init(_ parts: MonthParts, days: PlayedDays, play: EventPeriods.Player) {
    let (scenario, ordinary) = (parts.record.scenario, parts.ordinary)
    let none = parts.own.filter { _ in false }
    let first = parts.firstEvents
    var room = [Double](repeating: MonthPlan.weeks, count: 7 * TrafficAccounts.periodsPerDay)
    for period in first.billed.periods {
      // Periods at the end of a warm-up or a run are not five minutes long.
      var time = period.lowerBound
      for end in period.ends(every: TrafficAccounts.interval) {
        room[ordinary.slot(of: time)] -= (end - time) / TrafficAccounts.interval
        time = end
      }
    }
    MonthPlan.balance(&room)
    var all = [first] + parts.laterEvents(room: &room)
    for index in all.indices where parts.plan.playsEvents {
      all[index].play(in: scenario, ordinary: ordinary, with: play)
    }
    self.ordinary = ordinary
    events = all[0].billed
    let routing = scenario.hasTrouble ? VisitRouting(scenario) : nil
    /// - Parameter periods: those of the accounts if they have events, some of which are played already.
    func delivered(_ accounts: TrafficAccounts, of periods: EventPeriods? = nil, hasFailures: Bool = false) -> Delivery
    {
      var result = Delivery(accounts: accounts)
      guard parts.plan.playsEvents, ordinary.basis != .dailyCurve else { return result }
      let (topology, played) = (accounts.topology, Set(periods?.played ?? []))
      for (index, period) in accounts.periods.enumerated() where !played.contains(index) {
        if let periods, period.upperBound <= periods.playedUntil { continue }
        let visits = accounts.rows[index]
        let lost = hasFailures ? routing?.lostPlaces(at: period.lowerBound + .seconds(period.seconds / 2)) : nil
        let row = days.correction?.applied(to: visits, in: period, topology, without: lost ?? [])
        result.accounts.rows[index] = topology.withinCapacity(row ?? visits)
        if days.correctsOnlyFullLinks || visits.contains(where: { $0.utilisation > 1 }) {
          result.overloads.append((index, visits))
        }
      }
      return result
    }
    billed = (
      delivered(ordinary.cycle), delivered(parts.onOrdinaryDays(all[0]), of: all[0], hasFailures: true),
      Delivery(accounts: none)
    )
    throttledShare = all.compactMap(\.throttledShare).max()
    (played, repeats) = (none, none)
    loads = Loads(measured: parts.measured, firstEvents: none, laterEvents: none, throttled: none)
    ordinaryWeights = ordinary.cycle.periods.map { _ in 0 }
    for (slot, times) in room.enumerated() {
      for (index, share) in ordinary.periods(in: slot) { ordinaryWeights[index] += max(0, times) * share }
    }
    limits = days.correction == nil ? ([], Set(days.limits)) : (Set(days.limits), days.partlyPlayed)
    if parts.repeated.areMeasured {
      limits.played.insert(.unsharedFetches)
    } else if parts.plan.playsEvents, !scenario.cachesWithoutLiveCoalescing.isEmpty {
      limits.unplayed.insert(.unsharedFetches)
    }
    for (number, periods) in all.enumerated() {
      func isObserved(_ period: Range<SimTime>) -> Bool {
        period.lowerBound >= parts.measuredFrom && period.upperBound <= periods.playedUntil
      }
      limits.played.formUnion(periods.limits.played)
      limits.unplayed.formUnion(periods.limits.unplayed)
      played.append(periods.billed[periods.played])
      loads.throttled.append(periods.billed[periods.overloaded].filter { !isObserved($0) }.withThrottledAsSent)
      guard var demand = periods.demand else { continue }
      if number == 0 {
        loads.firstEvents = demand.filter { !isObserved($0) }
        continue
      }
      repeats.append(periods.billed)
      billed.repeats.append(delivered(periods.billed, of: periods))
      repeatWeights += periods.weights
      demand.periods = periods.simulatedIn
      if ordinary.basis != .dailyCurve { loads.laterEvents.append(demand) }
    }
  }

  /// The month of a run that did not get to simulate it, from that run alone.
  package init(roughly record: RunRecord) {
    let plan = MonthPlan(record.scenario, purpose: RunPurpose(isCutShort: true))
    let parts = MonthParts(record, plan: plan, eventFree: nil, days: nil, events: nil, repeated: RepeatedFetches())
    self.init(parts, days: PlayedDays()) { _ in nil }
  }

  /// Whether the bill lacks traffic because links are too small.
  package var isHeldBack: Bool { [billed.days, billed.events, billed.repeats].contains { !$0.overloads.isEmpty } }

  /// The same month with that traffic, as after an upgrade of the links.
  package var onAmpleLinks: MonthAccounts {
    var month = self
    month.billed = (billed.days.onAmpleLinks, billed.events.onAmpleLinks, billed.repeats.onAmpleLinks)
    return month
  }

  /// All periods whose traffic the links carry, or would carry if they were large enough.
  package var allLoads: [TrafficAccounts] { [loads.measured, loads.firstEvents, loads.laterEvents, ordinary.week] }

  /// The month of some links together.
  ///
  /// - Parameter days: the days of the month that have any traffic.
  package func traffic(_ flow: TrafficAccounts.Flow, of links: [Int], days: Int = 30) -> Traffic {
    var samples: [(mbps: Double, count: Double)] = []
    for (accounts, weights) in weighted(days: days) {
      for (index, rate) in accounts.rates(flow, of: links).enumerated() {
        samples.append(
          (rate / 1e6, weights[index] * accounts.periods[index].seconds / TrafficAccounts.interval.seconds))
      }
    }
    return Traffic(samples: samples)
  }

  /// The requests of the same traffic.
  package func requests(_ flow: TrafficAccounts.Flow, of links: [Int], days: Int = 30) -> Double {
    weighted(days: days).reduce(0) { sum, part in
      zip(part.accounts.requests(flow, of: links), part.weights).reduce(sum) { $0 + $1.0 * $1.1 }
    }
  }

  /// The first period with events whose demand is not what became of it, if there is one.
  package func violations(in scenario: Scenario) -> [String] {
    guard ordinary.basis != .dailyCurve else { return [] }
    return [ordinary.cycle, events, repeats].flatMap { $0.violations(in: scenario) }
  }

  /// The periods of the month, and how often each occurs.
  package func weighted(days: Int) -> [(accounts: TrafficAccounts, weights: [Double])] {
    guard ordinary.count > 0 else { return [] }
    var weights = ordinaryWeights
    // The days with events are among those that have traffic.
    for time in 0..<TrafficAccounts.periodsPerDay where days < 30 {
      let periods = stride(from: time, to: weights.count, by: TrafficAccounts.periodsPerDay)
      let all = periods.reduce(0) { $0 + weights[$1] }
      for index in periods where all > 0 { weights[index] *= max(0, all - Double(30 - days)) / all }
    }
    return [
      (billed.days.accounts, weights), (billed.events.accounts, events.periods.map { _ in 1 }),
      (billed.repeats.accounts, repeatWeights),
    ]
  }
}

extension TrafficAccounts {
  /// The same periods, in which each place also sends what it has held back.
  fileprivate var withThrottledAsSent: TrafficAccounts {
    var wanted = self
    for index in rows.indices {
      for place in topology.places { wanted.rows[index][place].sent += rows[index][place].throttled }
      topology.sumSharedLinks(in: &wanted.rows[index])
    }
    return wanted
  }
}
