package import PlatformCore
package import Scenarios
import SimEngine

/// The accounts of a platform in which nothing fails, and what other routes and miss ratios make of them.
package struct NormalLoad {
  /// One period; all values are in bit/s, for the simulated sites.
  struct Outcome {
    /// By link: what it sends, and the capacity that this fills, of which cross traffic takes a share.
    var sent: [Double]
    var rates: [Double]
    /// What no place serves.
    var stranded: Double
    /// What providers serve in place of own sites, besides the titles that are routed to them.
    var overflow: Double
  }

  let scenario: Scenario
  let accounts: TrafficAccounts
  /// The numbers of the periods without events.
  let ordinaryPeriods: [Int]
  var topology: Topology { accounts.topology }
  /// The links of the sites, caches and providers that can fail; a provider that serves nobody is not among them.
  var fallible: [Int] {
    (scenario.cdn.edge.ownsSites ? Array(topology.sites) : []) + topology.middle
      + topology.vendors.filter { accounts.peak(.sent, of: [$0]) > 0 }
  }
  private let routing: VisitRouting

  /// - Parameter month: that of the scenario's `headroomRun`.
  package init(_ month: MonthAccounts, of scenario: Scenario) {
    self.scenario = scenario
    // A failure can only be tried at a time that the run has.
    let (run, loads) = (scenario.headroomRun, month.loads)
    let occurrences = run.occurrences
    var accounts = loads.measured
    ordinaryPeriods = accounts.periods.indices.filter { index in
      !occurrences.contains { $0.span.overlaps(loads.measured.periods[index]) }
    }
    for events in [loads.firstEvents, loads.laterEvents] {
      accounts.append(events.filter { $0.lowerBound >= .zero && $0.upperBound <= .zero + run.duration })
    }
    self.accounts = accounts
    routing = VisitRouting(scenario)
  }

  /// The places and caches that are down if a link fails.
  func lost(with link: Int) -> Set<Int> {
    topology.links[link].kind == .provider ? Set(topology.links[link].members) : [link]
  }

  /// Whether `cdn.hot_titles` sends titles to a link, which the sites serve if it fails.
  func servesTitles(_ link: Int) -> Bool {
    lost(with: link).contains { place in
      topology.providers.contains(place) && accounts.rows.contains { $0[place].demand > 0 }
    }
  }

  /// A period in which the titles of failed providers are wanted from the sites, as `cdn.hot_titles` then routes them.
  private func row(_ period: Int, without lost: Set<Int>) -> [LinkTraffic] {
    var row = accounts.rows[period]
    for provider in topology.providers where lost.contains(provider) && row[provider].demand > 0 {
      let perShare = row[provider].demand / topology.shares[topology.sites].reduce(0, +)
      for site in topology.sites {
        row[site].demand += perShare * topology.shares[site]
        // This leaves the live bytes and the misses of the site as they are, unless a trial gives its miss ratio.
        row[site].sent += perShare * topology.shares[site]
      }
      row[provider].demand = 0
    }
    return row
  }

  /// - Parameter isAmple: whether edge links and providers count as unlimited.
  func routes(in period: Int, without lost: Set<Int> = [], isAmple: Bool) -> [VisitRouting.Route] {
    let row = row(period, without: lost)
    guard isAmple else { return routing.routes(of: row, seconds: accounts.periods[period].seconds, without: lost) }
    return routing.routes(topology.sites.map { SiteLoad(rate: row[$0].demand, capacity: 1e30) }, without: lost)
  }

  /// The capacity that a link needs for each bit/s of viewers, because cross traffic takes a share of any link.
  func crossFactor(of link: Int, in period: Int) -> Double {
    let entry = accounts.rows[period][link]
    return entry.possible > 0 ? 1 + entry.cross / entry.possible : 1
  }

  func outcome(in period: Int, without lost: Set<Int> = [], isAmple: Bool, missRatios: [Int: Double] = [:]) -> Outcome {
    let (row, routes) = (row(period, without: lost), routes(in: period, without: lost, isAmple: isAmple))
    let seconds = accounts.periods[period].seconds
    let served = topology.served(row, by: routes)
    let sent = topology.traffic(like: row, serving: served, missRatios: missRatios, bypassed: lost)
      .map { $0.sent * 8 / seconds }
    let rates = sent.indices.map { sent[$0] * crossFactor(of: $0, in: period) }
    let stranded = topology.sites.reduce(0) { $0 + row[$1].demand * routes[$1].unservedShare }
    let overflow = scenario.cdn.edge.ownsSites ? topology.providers.reduce(0) { $0 + served[$1] - row[$1].demand } : 0
    return Outcome(
      sent: sent, rates: rates, stranded: stranded * 8 / seconds, overflow: overflow * 8 / seconds)
  }
}
