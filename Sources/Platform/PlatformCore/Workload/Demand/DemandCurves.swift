package import Scenarios
package import SimEngine

/// The shape of the regular traffic over a week, by `viewers.diurnal` and `viewers.weekly` in each region's time zone.
package struct DemandCurves: Sendable {
  /// By region: the traffic of one of equal sites in each five minutes of a week that begins with the run.
  private var levels: [[Double]]
  /// The same for all simulated sites together.
  private var total: [Double]
  private let regions: [Int]

  /// Traffic follows the arrivals with a lag: each viewer stays for an exponential time.
  package init(_ scenario: Scenario, _ topology: Topology) {
    let slots = 0..<7 * TrafficAccounts.periodsPerDay
    let slotS = TrafficAccounts.interval.seconds
    let staying = DeterministicMath.exp(-slotS / max(1, scenario.regularSessionS))
    var week = scenario
    week.duration = .day * 7
    if scenario.viewers.recording != nil {
      week.weekday = scenario.weekday.adding(days: Int((scenario.recordStart + scenario.recordOffset) / .day))
    }
    week.viewers.removeRecording()
    regions = topology.sites.map(scenario.regionNumber)
    levels = Array(repeating: [], count: max(1, scenario.regions.count))
    total = slots.map { _ in 0 }
    for (site, region) in regions.enumerated() {
      if levels[region].isEmpty {
        let rate = ArrivalRates(scenario: week, ofSite: site, share: 1).regular
        let arrivals = slots.map { rate.perSecond(at: (Double($0) + 0.5) * slotS) }
        // The week starts as the one before it ends.
        var level = arrivals.reduce(0) { $0 * staying + $1 * (1 - staying) }
        for rate in arrivals {
          let next = level * staying + rate * (1 - staying)
          levels[region].append((level + next) / 2)
          level = next
        }
      }
      for slot in slots { total[slot] += levels[region][slot] * topology.shares[site] }
    }
  }

  /// The level of a site's traffic in a period; for any other link, that of the platform.
  package func level(of link: Int, in period: Range<SimTime>) -> Double {
    let slot = (period.lowerBound.seconds + period.seconds / 2) / TrafficAccounts.interval.seconds
    return link < regions.count ? levels[regions[link]][cyclic: slot] : total[cyclic: slot]
  }
}
