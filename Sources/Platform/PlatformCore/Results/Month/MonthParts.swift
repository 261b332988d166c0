import Scenarios
import SimEngine

/// The traffic that has been simulated for a month, and the periods with events that are made from it.
package final class MonthParts {
  package let record: RunRecord
  package let plan: MonthPlan
  /// The accounts of the whole run.
  let own: TrafficAccounts
  package let ordinary: OrdinaryDays
  package var audiences: [EventAudience] = []
  package let repeated: RepeatedFetches
  /// The accounts of the plan's `eventRun`.
  private let events: TrafficAccounts?
  /// Those of the run and of the `eventRun` without their events, as far as they were simulated.
  private let eventFree: (own: TrafficAccounts?, later: TrafficAccounts?)
  let measuredFrom: SimTime

  private var scenario: Scenario { record.scenario }
  private var topology: Topology { own.topology }

  /// - Parameter days: the traffic of the history or of the separate run that the plan names.
  package init(
    _ record: RunRecord, plan: MonthPlan, eventFree: TrafficAccounts?, days: PlatformTraffic?, events: PlatformTraffic?,
    repeated: RepeatedFetches
  ) {
    let moments = record.counters.moments
    let grid = ObservationGrid(moments, of: record.scenario)
    let own = record.accounts(in: grid)
    self.record = record
    self.plan = plan
    self.own = own
    self.repeated = repeated
    self.events = events?.accounts
    self.eventFree = (eventFree?.resampled(to: own.periods), events?.eventFree?.accounts)
    measuredFrom = grid.measured.start.map { moments[$0] } ?? .zero
    ordinary = OrdinaryDays(
      record, own: own, eventFree: self.eventFree.own, from: plan.days, other: days, repeated: repeated)
  }

  /// The measured period; a cache run of a record also has the demand of its warm-up, which may hold the peak.
  var measured: TrafficAccounts {
    guard record.cacheRun != nil else { return own.filter { $0.lowerBound >= measuredFrom } }
    let all =
      scenario.viewers.recording == nil
      ? own.filter { $0.lowerBound >= measuredFrom } : own.warmed(before: measuredFrom)
    return repeated.added(to: all.withShareOfLiveFetches(scenario))
  }

  /// The periods that events change, of the run itself or of the `eventRun`.
  private func prepared(_ all: TrafficAccounts, isOwn: Bool) -> TrafficAccounts {
    let isPlayed = record.cacheRun == nil
    let isDemand = isOwn != isPlayed
    let isEarly = isDemand && plan.eventTimes.contains { $0.lowerBound < measuredFrom }
    let warm = isEarly ? all.warmed(before: measuredFrom) : all
    var part = warm.filter { plan.eventTimes.contains(where: $0.overlaps) }.withShareOfLiveFetches(scenario)
    part.scale(fills: scenario.scale.viewers)
    return isOwn && isPlayed ? part : repeated.added(to: part)
  }

  /// The first occurrences as the month counts them: the ordinary traffic that they replace, plus their effect.
  ///
  /// The day of an event may have other viewers and warmer caches than an ordinary one, which is no effect of the event.
  func onOrdinaryDays(_ first: EventPeriods) -> TrafficAccounts {
    var billed = first.billed
    guard ordinary.basis != .dailyCurve else { return billed }
    var without = eventFree.own.map { prepared($0, isOwn: true) } ?? own[[]]
    if let later = eventFree.later {
      without.append(prepared(later, isOwn: false).filter { $0.lowerBound >= record.reached })
    }
    let playedCrowds = Set(first.played)
    for (period, row) in zip(without.periods, without.rows) {
      let index = billed.periods.partitioningIndex { $0.lowerBound >= period.lowerBound }
      guard index < billed.periods.count, billed.periods[index] == period, !playedCrowds.contains(index) else {
        continue
      }
      for (link, usual) in ordinary.traffic(in: period).enumerated() {
        // A loss is taken as a share, so that a failed link still carries nothing.
        billed.rows[index][link].combine(row[link], usual) { withEvent, withoutEvent, usual in
          withEvent < withoutEvent && withoutEvent > 0
            ? usual * withEvent / withoutEvent : usual + (withEvent - withoutEvent)
        }
      }
    }
    return billed
  }

  /// The first occurrences of all events, in the run and beyond it.
  var firstEvents: EventPeriods {
    let isPlayed = record.cacheRun == nil
    let visits = events.map { prepared($0, isOwn: false) }
    var billed = prepared(own, isOwn: true)
    if let visits { billed.append(visits.filter { $0.lowerBound >= record.reached }) }
    var found = EventPeriods(billed, occurrences: plan.firstOccurrences)
    if isPlayed {
      found.playedUntil = record.reached
      found.demand = visits?.resampled(to: billed.periods)
    }
    guard let first = billed.periods.first, let last = billed.periods.last else { return found }
    let regular = plan.regularOccurrences(in: first.lowerBound..<last.upperBound)
    found.occurrences += regular.filter { billed.periods.contains(where: $0.span.overlaps) }
    let routing = regular.isEmpty ? nil : VisitRouting(scenario)
    let downtimes = scenario.originDowntimes
    for (index, period) in billed.periods.enumerated() {
      guard var live = liveTraffic(of: regular, in: period) else { continue }
      // No cache has the live segments that a failed origin withholds.
      let lostShare = downtimes.reduce(0) { $0 + $1.clamped(to: period).seconds } / period.seconds
      for site in topology.sites { live[site].unserved = lostShare * live[site].demand }
      found.billed.rows[index] = topology.adding(live, to: billed.rows[index], in: period, routing)
      if let row = found.demand?.rows[index] {
        found.demand?.rows[index] = topology.adding(live, to: row, in: period, routing)
      }
    }
    return found
  }

  /// The later occurrences of recurring events, each on the ordinary traffic of its own weekday.
  ///
  /// - Parameter room: how often the month still has each five minutes of the week; these occurrences take their part.
  func laterEvents(room: inout [Double]) -> [EventPeriods] {
    guard !audiences.isEmpty, ordinary.count > 0 else { return [] }
    // A rough estimate does not know what its links can carry.
    let routing = ordinary.basis == .dailyCurve ? nil : VisitRouting(scenario)
    var all: [EventPeriods] = []
    for day in plan.repeats {
      var found = EventPeriods(own.filter { _ in false }, occurrences: day.occurrences)
      for period in TrafficAccounts.periods(from: day.day.lowerBound, days: 1) {
        let slot = ordinary.slot(of: period.lowerBound)
        let weight = min(day.weight, room[slot])
        guard weight > 1e-9, let live = liveTraffic(of: day.occurrences, in: period) else { continue }
        room[slot] -= weight
        for (index, share) in ordinary.periods(in: slot) {
          found.billed.periods.append(period)
          found.billed.rows.append(topology.adding(live, to: ordinary.cycle.rows[index], in: nil, routing))
          found.weights.append(weight * share)
          found.simulatedIn.append(ordinary.cycle.periods[index])
        }
      }
      found.demand = found.billed
      all.append(found)
    }
    return all
  }

  /// The traffic of the audiences of some occurrences; `nil` if none is on air in the period.
  private func liveTraffic(of occurrences: [Occurrence], in period: Range<SimTime>) -> [LinkTraffic]? {
    var sum: [LinkTraffic]?
    for occurrence in occurrences where occurrence.span.overlaps(period) {
      guard let audience = audiences.first(where: { $0.first.event.isSame(as: occurrence.event) }) else { continue }
      let time = period.later(by: audience.first.span.lowerBound - occurrence.span.lowerBound)
      var row = audience.accounts.resampled(to: [time]).rows[0]
      for (link, other) in (sum ?? []).enumerated() { row[link].add(other, times: 1) }
      sum = row
    }
    return sum
  }
}

extension Topology {
  /// A period with further live viewers; all its viewers are routed again, because a crowd also displaces others.
  ///
  /// - Parameters:
  ///   - period: its time in the run, if failures apply to it.
  ///   - routing: `nil` to leave everyone where they are.
  fileprivate func adding(
    _ live: [LinkTraffic], to row: [LinkTraffic], in period: Range<SimTime>?, _ routing: VisitRouting?
  ) -> [LinkTraffic] {
    var sum = row
    for link in links.indices {
      sum[link].add(live[link], times: 1)
      (sum[link].possible, sum[link].cross) = (row[link].possible, row[link].cross)
    }
    guard let routing else { return sum }
    let middle = period.map { $0.lowerBound + ($0.upperBound - $0.lowerBound) / 2 }
    let lost = middle.map(routing.lostPlaces) ?? []
    let routes = (middle.map(routing.at) ?? routing).routes(
      of: sum, seconds: period?.seconds ?? TrafficAccounts.interval.seconds, without: lost)
    for site in sites { sum[site].unserved = max(sum[site].unserved, sum[site].demand * routes[site].unservedShare) }
    let wanted = zip(liveDemand(in: row), live).map { $0 + $1.demand }
    let routed = served(sum, by: routes)
    // Routes do not know of the requests that fail upstream.
    let deliverable = places.reduce(0) { $0 + sum[$1].demand - sum[$1].unserved }
    let factor = routed.reduce(0, +) > 0 ? max(0, deliverable) / routed.reduce(0, +) : 0
    return traffic(like: sum, serving: routed.map { $0 * factor }, live: served(wanted, by: routes).map { $0 * factor })
  }
}
