import Scenarios
import SimEngine

/// Where the traffic of each site's visits is served: the state in which the steering of players settles.
///
///     demand --> shares of the providers --> failover --> neighbours with headroom --> overflow
struct VisitRouting {
  /// The places that serve the viewers of a site; whatever is missing to a sum of 1 is not served.
  typealias Route = [(place: Int, share: Double)]

  private let steering: Steering

  init(_ scenario: Scenario) { steering = Steering(scenario: scenario, sites: scenario.simulatedEdgeSites) }

  /// Whether routes depend on the load of the sites.
  var followsLoad: Bool { steering.board.map { $0.rules.neighboursAbove ?? $0.rules.providerAbove != nil } ?? false }

  /// The sites and providers that do not respond at a time.
  func lostPlaces(at time: SimTime) -> Set<Int> {
    Set(steering.outages.indices.filter { steering.isLost($0, at: time) })
  }

  /// The next moment at which one of them fails or recovers.
  func nextChange(after time: SimTime) -> SimTime { steering.nextChange(after: time) }

  /// Whether the viewers of a site have nowhere to go.
  func isStranded(_ site: Int, without lost: Set<Int>) -> Bool {
    guard !lost.isEmpty, steering.shares.route(ofSite: site, where: { !lost.contains($0) }).isEmpty else {
      return false
    }
    guard steering.shares.ownsSites else { return true }
    return lost.contains(site) && steering.providers[site].map(lost.contains) != false
      && (steering.settings == nil || (0..<steering.siteCount).allSatisfy(lost.contains))
  }

  /// The route of each site.
  ///
  /// - Parameter demand: by site, with rates and capacities in one unit; `nil` for sites that are routed separately.
  func routes(_ demand: [SiteLoad?], without lost: Set<Int> = []) -> [Route] {
    let shares = demand.indices.map { site in
      demand[site] == nil ? [] : steering.shares.route(ofSite: site) { !lost.contains($0) }
    }
    guard steering.shares.ownsSites else { return shares }
    let providers = steering.providers.map { $0.flatMap { lost.contains($0) ? nil : $0 } }
    let fixed = shares.map { min(1, $0.total) }
    var loads = demand.indices.map { site in
      SiteLoad(
        rate: (demand[site]?.rate ?? 0) * (1 - fixed[site]), capacity: demand[site]?.capacity ?? 0,
        isLost: demand[site] == nil || lost.contains(site))
    }
    let failed = demand.indices.filter { demand[$0] != nil && lost.contains($0) }
    let failovers = failOver(failed, &loads, providers, without: lost)
    let onward = balance(loads, providers, isWholePlatform: !demand.contains { $0 == nil })
    return demand.indices.map { site in
      guard demand[site] != nil else { return [] }
      var route = Route()
      for first in failovers[site] ?? [(site, 1)] {
        for second in onward[first.place] ?? [(first.place, 1)] {
          route.append((second.place, (1 - fixed[site]) * first.share * second.share))
        }
      }
      return (route + shares[site]).filter { $0.share > 0 }
    }
  }

  /// Moves the load of failed sites, as `Steering.failover` moves players.
  private func failOver(_ failed: [Int], _ loads: inout [SiteLoad], _ providers: [Int?], without lost: Set<Int>)
    -> [Int: Route]
  {
    guard !failed.isEmpty else { return [:] }
    let plan = steering.board.map { SteeringPlan(loads, $0.rules, steering.neighbourhood, providers: providers) }
    var routes: [Int: Route] = [:]
    for site in failed {
      var route = Route()
      if let failoverTargets = plan?.courses[site].afterLoss, let total = failoverTargets.last?.upTo {
        route = zip([0] + failoverTargets.map(\.upTo), failoverTargets).map { ($1.place, ($1.upTo - $0) / total) }
      } else {
        let places = steering.fallbacks(of: site) { $0 < loads.count ? !loads[$0].isLost : !lost.contains($0) }
        route = places.map { ($0, 1 / Double(places.count)) }
      }
      for (place, share) in route where place < loads.count { loads[place].rate += share * loads[site].rate }
      routes[site] = route
    }
    return routes
  }

  /// Moves what sites carry beyond their thresholds.
  ///
  /// Players are steered a few at a time, so the lower threshold acts first, and the next neighbour follows a full one.
  private func balance(_ loads: [SiteLoad], _ providers: [Int?], isWholePlatform: Bool) -> [Int: Route] {
    guard let rules = steering.board?.rules else { return [:] }
    let platform = isWholePlatform ? SiteLoad.use(ofWorking: loads) : 0
    var routes: [Int: Route] = [:]
    var room = loads.map(rules.room)
    for (site, load) in loads.enumerated() where !load.isLost {
      let excess = rules.excess(of: load, platformUse: platform, hasProvider: providers[site] != nil)
      guard excess.toNeighbours > 0 || excess.toProvider > 0 else { continue }
      var route = Route()
      var moved = 0.0
      let prefersNeighbours = excess.toNeighbours == excess.toProvider && !rules.providerFirst.contains(site)
      if excess.toNeighbours > excess.toProvider || prefersNeighbours {
        let wanted = excess.toNeighbours * load.capacity
        for near in steering.neighbourhood.nearest(to: site, loads.count, where: { room[$0] > 0 }) where moved < wanted
        {
          let part = min(room[near], wanted - moved)
          room[near] -= part
          moved += part
          route.append((near, part / load.rate))
        }
      }
      if let provider = providers[site], case let rest = excess.toProvider * load.capacity - moved, rest > 1e-9 * moved
      {
        moved += rest
        route.append((provider, rest / load.rate))
      }
      routes[site] = [(site, 1 - moved / load.rate)] + route
    }
    return routes
  }
}

extension VisitRouting.Route {
  /// The share of a site's viewers that no place serves.
  var unservedShare: Double { total < 1 - 1e-9 ? 1 - total : 0 }
}
