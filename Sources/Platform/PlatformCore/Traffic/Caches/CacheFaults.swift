import Scenarios
import SimEngine

/// An outage of some servers of a cache.
struct ServerOutage: Sendable {
  let start: SimTime
  let end: SimTime
  let servers: [Int]
  let losesContent: Bool
}

/// What fails of a cache of any tier, and when.
package struct CacheFaults {
  /// Shares of the servers, without names.
  private var shares: [FaultCourse] = []
  /// Named servers; the loss of the site is one of all of them.
  private(set) var outages: [ServerOutage] = []

  /// Nothing fails.
  package init() {}

  init(scenario: Scenario, site: Int) {
    self.init(scenario.health(of: .site, site), servers: scenario.cdn.edge.cache(ofSite: site).servers)
  }

  init(scenario: Scenario, regional number: Int) {
    self.init(scenario.health(of: .regionalCache, number), servers: scenario.cdn.regional?.tier.cache.servers ?? 0)
  }

  init(shieldOf scenario: Scenario) {
    self.init(scenario.health(of: .shield), servers: scenario.cdn.shield?.cache.servers ?? 0)
  }

  private init(_ health: Health, servers count: Int) {
    for fault in health.faults {
      func fail(_ servers: [Int], _ losesContent: Bool) -> ServerOutage {
        ServerOutage(
          start: fault.course.start, end: fault.course.end,
          servers: (0..<count).filter { servers.isEmpty || servers.contains($0) }, losesContent: losesContent)
      }
      switch fault.effect {
      case .down(let losesContent): outages.append(fail([], losesContent))
      case .serversDown(let servers, let losesContent): outages.append(fail(servers, losesContent))
      case .fewerServers: shares.append(fault.course)
      case .fewerWorkers, .lessCapacity, .errors, .slow: break
      }
    }
  }

  var isEmpty: Bool { shares.isEmpty && outages.isEmpty }

  /// Share of the servers that works at a time.
  func workingShare(at time: SimTime) -> Double { shares.reduce(1) { $0 * $1.factor(at: time) } }

  /// The next moment after `time` at which servers fail or come back, with names or without.
  func nextOutage(after time: SimTime) -> SimTime {
    outages.reduce(nextChange(after: time) ?? .distantFuture) { next, outage in
      [outage.start, outage.end].reduce(next) { $1 > time ? min($0, $1) : $0 }
    }
  }

  /// The next moment after `time` at which the share changes; `nil` if there is none.
  func nextChange(after time: SimTime) -> SimTime? { shares.compactMap { $0.nextChange(after: time) }.min() }
}
