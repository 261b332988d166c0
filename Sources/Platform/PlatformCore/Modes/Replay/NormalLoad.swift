package import Scenarios
import SimEngine

/// The accounts of a platform in which nothing fails, and what other routes and miss ratios make of them.
package struct NormalLoad {
  /// One period; all values are in bit/s, for the simulated sites.
  struct Outcome {
    /// By link, with live and cross traffic.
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
  /// By period: the live bytes of one of equal sites, which a cache run leaves out.
  private let live: [Double]

  /// - Parameter liveRate: the bit rate of a live viewer.
  package init(_ accounts: TrafficAccounts, of scenario: Scenario, liveRate: Double) {
    let audiences = scenario.headroomRun.liveAudiences
    self.scenario = scenario
    self.accounts = accounts
    routing = VisitRouting(scenario)
    live = accounts.periods.map { period in
      let viewers = audiences.filter { $0.during.overlaps(period) }.reduce(0) { $0 + $1.viewers }
      return Double(viewers) * liveRate / 8 * period.seconds / Double(scenario.cdn.edge.sites)
    }
  }

  /// - Parameter isAmple: whether edge links count as unlimited.
  func routes(in period: Int, without lost: Set<Int> = [], isAmple: Bool) -> [VisitRouting.Route] {
    let row = accounts.rows[period]
    let loads = topology.sites.map {
      SiteLoad(rate: row[$0].demand + live[period] * topology.shares[$0], capacity: isAmple ? 1e30 : row[$0].possible)
    }
    return routing.routes(loads, without: lost)
  }

  func outcome(in period: Int, by routes: [VisitRouting.Route], missRatios: [Int: Double] = [:]) -> Outcome {
    var row = accounts.rows[period]
    let seconds = accounts.periods[period].seconds
    var bytes = topology.traffic(like: row, serving: topology.served(row, by: routes), missRatios: missRatios).map(
      \.sent)
    // Live segments are fetched once for all their viewers, so they load only the links to viewers.
    for site in topology.sites { row[site].demand += live[period] * topology.shares[site] }
    let served = topology.served(row, by: routes)
    for place in topology.places { bytes[place] = served[place] }
    for link in topology.shared { bytes[link] = topology.links[link].members.reduce(0) { $0 + served[$1] } }
    for site in topology.sites {
      bytes[site] += max(0, topology.possibleBytes(of: site, seconds: seconds) - row[site].possible)
    }
    let stranded = topology.places.reduce(0) { $0 + row[$1].demand - served[$1] }
    let overflow = topology.providers.reduce(0) { $0 + served[$1] - row[$1].demand }
    return Outcome(
      rates: bytes.map { $0 * 8 / seconds }, stranded: stranded * 8 / seconds, overflow: overflow * 8 / seconds)
  }
}
