import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  /// Viewers are back at their site so long after its outage.
  private static let returnTime = SimDuration.seconds(600)
  /// Below this part of its threshold, a site that sends less than its share does so by chance.
  private static let nearThreshold = 0.8

  /// Rows of summary.csv: the share of its viewers that each site sends elsewhere because of its load.
  var diversionRows: [MetricRow] {
    guard !ownSites.isEmpty, scenario.cdn.overflow != nil || scenario.cdn.steering?.above != nil else { return [] }
    // A crowd that was played shows how many viewers steering really moves.
    let played = month.played
    let visited = [month.loads.measured, month.loads.firstEvents].map { $0.filter { !played.periods.contains($0) } }
    let all = visited + [played, month.ordinary.week] + (played.periods.isEmpty ? [month.loads.laterEvents] : [])
    let shares = ownSites.map { divertedShare(of: $0, in: all) }
    return Metrics.diversion.rows(of: shares.max() ?? 0, in: .summary)
      + zip(siteNames, shares).flatMap { Metrics.diversion.rows(of: $1, entity: $0, in: .eachSummary) }
  }

  /// The share in the five minutes in which the site sends most traffic away, apart from its outages.
  private func divertedShare(of site: Int, in all: [TrafficAccounts]) -> Double {
    let own = 1 - scenario.providerShares(ofSite: site).reduce(0) { $0 + $1.share }
    let threshold = min(scenario.cdn.overflow?.above ?? .infinity, scenario.cdn.steering?.above ?? .infinity)
    let judged = scenario.cdn.overflow?.of == .platform ? sites : site..<site + 1
    let outages = scenario.health(of: .site, site).faults.filter { $0.outage != nil }.map {
      $0.course.start..<$0.course.period.upperBound + Self.returnTime
    }
    var most = (rate: 0.0, share: 0.0)
    for accounts in all {
      for (period, row) in zip(accounts.periods, accounts.rows) where !outages.contains(where: period.overlaps) {
        let wanted = own * row[site].demand
        let diverted = wanted - row[site].sent - row[site].unserved - row[site].throttled
        let rate = diverted / (period.upperBound - period.lowerBound).seconds
        guard rate > most.rate, diverted > 1e-4 * wanted else { continue }
        let isLoaded = judged.contains {
          max(own * row[$0].demand, row[$0].sent) + row[$0].cross
            >= Self.nearThreshold * threshold * (row[$0].possible + row[$0].cross)
        }
        if isLoaded { most = (rate, diverted / wanted) }
      }
    }
    return most.share
  }
}
