import Scenarios
import SimEngine

/// What the vendors carry if an own site is down for its busiest hour.
package struct SiteOutage: Sendable {
  /// Five minutes of the outage: the rate of each link, in bit/s.
  package struct Period: Sendable {
    package let seconds: Double
    package let normal: [Double]
    package let failed: [Double]
  }

  /// With today's links, and with links that are large enough.
  package let asBuilt: [Period]
  package let ample: [Period]

  /// `nil` if some viewers find no place, or only a link that the outage overloads.
  package init?(of site: Int, in load: NormalLoad) {
    let hour = Self.busiestHour(of: site, in: load.accounts)
    let topology = load.topology
    let viewerLinks = Array(topology.sites) + topology.vendors + topology.shared
    var servesEveryone = true
    func periods(isAmple: Bool) -> [Period] {
      hour.map { period in
        let normal = load.outcome(in: period, isAmple: isAmple)
        let failed = load.outcome(in: period, without: [site], isAmple: isAmple)
        let overloads = viewerLinks.contains { number in
          let link = topology.links[number]
          return failed.rates[number] > 1.0001 * max(link.capacity * link.keptShare, normal.rates[number])
        }
        if !isAmple, overloads || failed.stranded > 1e-6 * normal.sent[site] { servesEveryone = false }
        return Period(seconds: load.accounts.periods[period].seconds, normal: normal.sent, failed: failed.sent)
      }
    }
    asBuilt = periods(isAmple: false)
    ample = periods(isAmple: true)
    guard servesEveryone, !hour.isEmpty else { return nil }
  }

  /// The consecutive periods, of an hour at most, in which a site sends most.
  private static func busiestHour(of site: Int, in accounts: TrafficAccounts) -> Range<Int> {
    let periods = accounts.periods
    var busiest = (hour: 0..<0, bytes: 0.0)
    for first in periods.indices {
      let limit = periods[first].lowerBound + .seconds(3_600)
      var end = first + 1
      while end < periods.count, periods[end].lowerBound == periods[end - 1].upperBound,
        periods[end].upperBound <= limit
      {
        end += 1
      }
      let bytes = accounts.rows[first..<end].reduce(0) { $0 + $1[site].sent }
      if bytes > busiest.bytes { busiest = (first..<end, bytes) }
    }
    return busiest.hour
  }
}
