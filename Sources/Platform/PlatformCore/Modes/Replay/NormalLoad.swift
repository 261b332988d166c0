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
    /// What providers serve, besides the titles that are routed to them.
    var overflow: Double
  }

  let scenario: Scenario
  let accounts: TrafficAccounts
  var topology: Topology { accounts.topology }
  /// The links of the sites and regional caches that can fail.
  var fallible: [Int] { scenario.cdn.edge.ownsSites ? Array(topology.sites) + topology.regionals : [] }
  private let routing: VisitRouting

  package init(_ accounts: TrafficAccounts, of scenario: Scenario) {
    self.scenario = scenario
    self.accounts = accounts
    routing = VisitRouting(scenario)
  }

  /// - Parameter isAmple: whether edge links count as unlimited.
  func routes(in period: Int, without lost: Set<Int> = [], isAmple: Bool) -> [VisitRouting.Route] {
    let row = accounts.rows[period]
    let loads = topology.sites.map {
      SiteLoad(rate: row[$0].demand, capacity: isAmple ? 1e30 : row[$0].possible)
    }
    return routing.routes(loads, without: lost)
  }

  /// The capacity that a link needs for each bit/s of viewers, because cross traffic takes a share of any link.
  func crossFactor(of link: Int, in period: Int) -> Double {
    let entry = accounts.rows[period][link]
    return entry.possible > 0 ? 1 + entry.cross / entry.possible : 1
  }

  func outcome(in period: Int, by routes: [VisitRouting.Route], missRatios: [Int: Double] = [:]) -> Outcome {
    let row = accounts.rows[period]
    let seconds = accounts.periods[period].seconds
    let served = topology.served(row, by: routes)
    let sent = topology.traffic(like: row, serving: served, missRatios: missRatios).map { $0.sent * 8 / seconds }
    let rates = sent.indices.map { sent[$0] * crossFactor(of: $0, in: period) }
    let stranded = topology.sites.reduce(0) { $0 + row[$1].demand * routes[$1].unservedShare }
    let overflow = topology.providers.reduce(0) { $0 + served[$1] - row[$1].demand }
    return Outcome(
      sent: sent, rates: rates, stranded: stranded * 8 / seconds, overflow: overflow * 8 / seconds)
  }
}
