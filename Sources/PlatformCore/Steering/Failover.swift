package import Scenarios

/// Where the steering of a scenario sends the viewers of a site that fails, given the load of every link.
package struct Failover {
  /// A part of the failed site's traffic.
  package struct Move {
    /// The site that gets it; `nil` for a third-party CDN.
    package let site: Int?
    package let share: Double
  }

  private let steering: Steering

  package init(scenario: Scenario) { steering = Steering(scenario: scenario, sites: scenario.simulatedEdgeSites) }

  /// The share of a site's viewers that goes to a third-party CDN at all times.
  package func constantOverflow(ofSite site: Int) -> Double {
    steering.providers[site] == nil ? 0 : steering.constantShare
  }

  /// The moves for the failure of each site in turn; none where its viewers have nowhere to go.
  ///
  /// Rates and capacities are those of the edge links, in bit/s.
  package func moves(rates: [Double], capacities: [Double]) -> [[Move]] {
    let loads = zip(rates, capacities).map { SiteLoad(rate: $0, capacity: $1) }
    let plan = steering.board.map {
      SteeringPlan(loads, $0.rules, steering.neighbourhood, providers: steering.providers)
    }
    return rates.indices.map { site in
      guard let refuges = plan?.courses[site].afterLoss, let total = refuges.last?.upTo else {
        let nearest = steering.neighbourhood.nearest(to: site, steering.settings?.candidates ?? 0) { _ in true }
        return nearest.map { Move(site: $0, share: 1 / Double(nearest.count)) }
      }
      return zip([0] + refuges.map(\.upTo), refuges).map { from, refuge in
        Move(site: refuge.place < rates.count ? refuge.place : nil, share: (refuge.upTo - from) / total)
      }
    }
  }
}
