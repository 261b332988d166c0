import PlatformCore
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
    let sent = load.accounts.series(.sent, of: [site])
    guard let hour = sent.busiestWindow(of: .seconds(3_600)), sent.rates[hour].contains(where: { $0 > 0 }) else {
      return nil
    }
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
    guard servesEveryone else { return nil }
  }
}
