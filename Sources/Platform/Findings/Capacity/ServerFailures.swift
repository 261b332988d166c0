import PlatformCore
import Scenarios
import SimEngine

/// The times in which some servers of a site are down, and the others carry its traffic.
struct ServerFailures {
  private let site: Int
  private let servers: Int
  private let named: [(during: Range<SimTime>, servers: [Int])]
  private let shares: [FaultCourse]

  /// `nil` if there are none.
  init?(at site: Int, in scenario: Scenario) {
    self.site = site
    servers = scenario.cdn.edge.cache(ofSite: site).servers
    let health = scenario.health(of: .site, site)
    shares = health.courses(of: .fewerServers)
    named = health.faults.compactMap { fault in
      guard case .serversDown(let servers, _) = fault.effect else { return nil }
      return (fault.course.period, servers)
    }
    if named.isEmpty, shares.isEmpty { return nil }
  }

  /// Gives a load its peaks with fewer servers, and removes the failures from its imbalance.
  func apply(to load: inout PeakLoad, measured: TrafficAccounts, month: MonthAccounts) {
    for accounts in [month.loads.measured, month.loads.firstEvents, month.events] {
      for (period, rate) in zip(accounts.periods, accounts.rates(.sent, of: [site])) {
        for working in workingServers(in: period) where (1..<servers).contains(working) {
          let index = servers - working - 1
          load.degradedRates[index] = max(load.degradedRates[index], rate / load.link.keptShare)
        }
      }
    }
    let rates = measured.rates(.sent, of: [site])
    let ofSurvivor = zip(measured.periods, rates).reduce(0) {
      $0 + $1.1 * Double(servers) / Double(max(1, runningServers(at: $1.0.lowerBound)))
    }
    if ofSurvivor > 0 { load.imbalance = max(1, load.imbalance * rates.reduce(0, +) / ofSurvivor) }
  }

  /// The servers that work at the start of a period, and whenever a failure begins within it.
  func workingServers(in period: Range<SimTime>) -> [Int] {
    let starts = (named.map(\.during.lowerBound) + shares.map(\.start)).filter(period.contains)
    return ([period.lowerBound] + starts).map { time in
      let share = shares.reduce(1) { $0 * $1.factor(at: time) }
      return Int((Double(runningServers(at: time)) * share - 1e-9).rounded(.up))
    }
  }

  /// Those that no failure names at a time.
  private func runningServers(at time: SimTime) -> Int {
    let failed = named.filter { $0.during.contains(time) }.flatMap(\.servers)
    return failed.isEmpty ? servers : (0..<servers).count { !failed.contains($0) }
  }
}
