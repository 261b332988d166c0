package import Scenarios
package import SimEngine

/// The shape of the regular traffic of some sites over a day.
package struct DailyDemand: Sendable {
  /// The relative traffic in each five minutes of a day that begins with the run.
  package let levels: [Double]

  private static let (slots, slotSeconds) = (288, 300.0)

  /// Traffic follows the arrivals of `viewers.diurnal` with a lag: each viewer stays for an exponential time.
  package init(scenario: Scenario, sites: some Sequence<Int>, meanSessionS: Double) {
    let shares = scenario.cdn.edge.relativeShares
    var regions = [(site: Int, share: Double)?](repeating: nil, count: max(1, scenario.regions.count))
    for site in sites {
      let region = scenario.regionNumber(ofSite: site)
      regions[region] = (site, (regions[region]?.share ?? 0) + (shares.isEmpty ? 1 : shares[site]))
    }
    var day = scenario
    day.duration = .day
    day.viewers.weekly = ViewerSettings().weekly
    // One day of a record is noisy, and a fitted scenario has the mean curve in `viewers.diurnal`.
    if let period = RecordedPeriod(scenario), period.repeated.isEmpty || Set(day.viewers.diurnal).count > 1 {
      day.viewers.removeRecording()
    }
    var arrivals = [Double](repeating: 0, count: Self.slots)
    for case let region? in regions {
      let rate = Demand(scenario: day, ofSite: region.site, share: region.share).regular
      let totals = (0...Self.slots).map { rate.expectedArrivals(until: Double($0) * Self.slotSeconds) }
      for slot in arrivals.indices { arrivals[slot] += totals[slot + 1] - totals[slot] }
    }
    let staying = DeterministicMath.exp(-Self.slotSeconds / max(1, meanSessionS))
    var (levels, level) = (arrivals, arrivals.reduce(0, +) / Double(Self.slots))
    // The second pass starts from the end of the first, as a day does from the day before.
    for slot in Array(arrivals.indices) + Array(arrivals.indices) {
      let next = level * staying + arrivals[slot] * (1 - staying)
      (levels[slot], level) = ((level + next) / 2, next)
    }
    self.levels = levels.contains { $0 > 0 } ? levels : levels.map { _ in 1 }
  }

  /// The level at a time since the start of the run.
  package func level(atS seconds: Double) -> Double { levels[Int(seconds / Self.slotSeconds) % Self.slots] }
}

extension Scenario {
  /// The simulated failures that may affect viewers, each from its start to the end of its recovery ramp.
  package var failureSpans: [(number: Int, during: ClosedRange<SimTime>)] {
    let leftOut = failuresLeftOut
    return failures.indices.filter { !leftOut.contains($0) && !(failures[$0].kind is WorkersFailure) }.map { number in
      let (kind, begins) = (failures[number].kind, moment(failures[number].kind.span.at))
      return (number, begins...begins + kind.span.duration + kind.loss.ramp)
    }
  }

  /// What happens once and not every day: failures, premieres and scheduled live events.
  package var oneOffEvents: [ClosedRange<SimTime>] {
    let demand = Demand(scenario: self)
    let premieres = [(demand.premiere, viewers.premiere), (demand.ownPremiere, ownPremieres.first)].compactMap {
      rate, settings -> ClosedRange<SimTime>? in
      guard let settings, settings.sessions > 0, let first = rate?.knots.first, let last = rate?.knots.last else {
        return nil
      }
      return .seconds(first.timeS)...(.seconds(last.timeS) + settings.length)
    }
    return failureSpans.map(\.during) + premieres + liveAudiences.filter(\.isScheduled).map(\.during)
  }
}
