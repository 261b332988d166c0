import Scenarios

/// The simulated sites in groups that may exchange viewers, and so play the same share of them.
///
/// A rare move between two groups does no harm: visits are counted exactly, and a player counts with its new site's weight.
struct ExchangeGroups: Sendable, Equatable {
  /// For each site, the first site of its group.
  private(set) var leaders: [Int]

  /// Every site alone.
  init(sites: Int) { leaders = Array(0..<sites) }

  /// - Parameter isBusy: whether a site may exceed the threshold of steering.
  init(_ scenario: Scenario, steering: Steering, isBusy: (Int) -> Bool) {
    self.init(sites: steering.siteCount)
    guard steering.movesViewers || scenario.titleRouting != nil else { return }
    // Providers and shared links serve many sites at once.
    guard let settings = steering.settings, scenario.providerPoints.isEmpty, scenario.simulatedLinks.isEmpty else {
      leaders = leaders.map { _ in 0 }
      return
    }
    let sends = leaders.indices.map { site in
      !steering.availability.outages[site].isEmpty || isBusy(site)
        || scenario.health(of: .site, site).faults.contains(where: \.effect.isBrownout)
    }
    // Steering by load passes over the neighbours that it has filled.
    let reach = settings.candidates * (settings.above == nil ? 1 : 2)
    for site in leaders.indices where sends[site] {
      var met = [site]
      _ = steering.neighbourhood.nearest(to: site, reach) { other in
        met.append(other)
        return !sends[other]
      }
      join(met)
    }
  }

  private mutating func join(_ sites: [Int]) {
    let joined = Set(sites.map { leaders[$0] })
    guard joined.count > 1, let first = joined.min() else { return }
    leaders = leaders.map { joined.contains($0) ? first : $0 }
  }

  /// Also joins the sites that another configuration has in one group.
  mutating func formUnion(_ other: ExchangeGroups) {
    for (site, leader) in zip(leaders.indices, other.leaders) { join([site, leader]) }
  }
}
