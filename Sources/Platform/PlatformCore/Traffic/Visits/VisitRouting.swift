package import Scenarios
package import SimEngine

/// Where the traffic of each site's visits is served: the state in which the steering of players settles.
///
///     demand --> shares of the providers --> providers with headroom --> failover --> neighbours with headroom --> overflow
package struct VisitRouting {
  /// The places that serve the viewers of a site; whatever is missing to a sum of 1 is not served.
  package typealias Route = [(place: Int, share: Double)]

  private var steering: Steering

  package init(_ scenario: Scenario) { steering = Steering(scenario: scenario, sites: scenario.simulatedEdgeSites) }

  /// The same with the shares that the operator has set at a time.
  func at(_ time: SimTime) -> VisitRouting {
    var routing = self
    if let phase = steering.actions.phase(at: time) { routing.steering.shares = phase.shares }
    return routing
  }

  func capKbps(at time: SimTime) -> Double? { steering.actions.capKbps(at: time) }

  /// Whether routes depend on the load of the sites.
  var followsLoad: Bool { steering.board.map { $0.rules.neighboursAbove ?? $0.rules.providerAbove != nil } ?? false }

  /// Whether routes depend on the load of the providers.
  var followsProviderLoad: Bool {
    let overflows = steering.shares.ownsSites && steering.providers.contains { $0 != nil }
    return !steering.idleProviders.isUnlimited && (overflows || steering.settings?.above != nil)
  }

  /// The providers before any site sends them traffic.
  ///
  /// - Parameters:
  ///   - unit: one bit/s for the simulated viewers, in the unit of the demand.
  ///   - demand: what `cdn.hot_titles` sends to a place.
  func providerRoom(unit: Double, demand: (Int) -> Double = { _ in 0 }) -> ProviderRoom {
    guard followsProviderLoad else { return .unlimited }
    var room = steering.idleProviders.scaled(by: unit)
    for place in steering.siteCount..<steering.availability.places.count { room.add(demand(place), at: place) }
    return room
  }

  /// The routes for the demand of one period of the accounts.
  package func routes(of row: [LinkTraffic], seconds: Double, without lost: Set<Int> = []) -> [Route] {
    routes(
      row.prefix(steering.siteCount).map { SiteLoad(rate: $0.demand, capacity: $0.possible) }, without: lost,
      providers: providerRoom(unit: seconds / 8) { row[$0].demand })
  }

  /// The sites and providers that do not respond at a time, or are drained.
  func lostPlaces(at time: SimTime) -> Set<Int> { steering.availability.unavailablePlaces(at: time) }

  /// The next moment at which one of them fails or recovers.
  func nextChange(after time: SimTime) -> SimTime { steering.nextChange(after: time) }

  /// Whether the viewers of a site have nowhere to go.
  func isStranded(_ site: Int, without lost: Set<Int>) -> Bool { steering.isStranded(site, without: lost) }

  /// The route of each site.
  ///
  /// - Parameter demand: by site, with rates and capacities in one unit; `nil` for sites that are routed separately.
  package func routes(_ demand: [SiteLoad?], without lost: Set<Int> = [], providers room: ProviderRoom = .unlimited)
    -> [Route]
  {
    var room = room
    var shares = demand.indices.map { site in
      demand[site] == nil ? [] : steering.shares.route(ofSite: site) { !lost.contains($0) }
    }
    if !room.isUnlimited { load(&room, with: &shares, of: demand, without: lost) }
    guard steering.shares.ownsSites else { return shares }
    let providers = steering.providers.map { $0.flatMap { lost.contains($0) ? nil : $0 } }
    let fixed = shares.map { min(1, $0.total) }
    var loads = demand.indices.map { site in
      SiteLoad(
        rate: (demand[site]?.rate ?? 0) * (1 - fixed[site]), capacity: demand[site]?.capacity ?? 0,
        isLost: demand[site] == nil || lost.contains(site))
    }
    let failed = demand.indices.filter { demand[$0] != nil && lost.contains($0) }
    let failovers = failOver(failed, &loads, providers, &room, without: lost)
    let onward = balance(loads, providers, &room, isWholePlatform: !demand.contains { $0 == nil })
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

  /// Gives the providers their shares, and moves what they carry beyond `cdn.steering.above`, as `Steering.relief` does.
  private func load(
    _ room: inout ProviderRoom, with shares: inout [Route], of demand: [SiteLoad?], without lost: Set<Int>
  ) {
    for (route, load) in zip(shares, demand) {
      for (place, share) in route { room.add(share * (load?.rate ?? 0), at: place) }
    }
    guard let rules = steering.board?.rules, rules.neighboursAbove != nil, room.isExceeded else { return }
    let before = room
    for case (let site, var load?) in demand.enumerated() where load.rate > 0 {
      let rate = load.rate
      for (index, (place, share)) in shares[site].enumerated() {
        let excess = share * before.excessShare(at: place)
        var left = excess
        while left > 1e-12,
          case let others = steering.shares.route(ofSite: site, where: { !lost.contains($0) && room.hasRoom(at: $0) }),
          !others.isEmpty
        {
          let wanted = left * rate / others.total
          let moved: Route = others.map { ($0.place, room.take(wanted * $0.share, at: $0.place) / rate) }
          shares[site] += moved
          left -= moved.total
        }
        shares[site][index].share -= excess - left
        guard steering.shares.ownsSites, !lost.contains(site) else { continue }
        load.rate = rate * (1 - shares[site].total)
        shares[site][index].share -= min(left, rules.room(at: load) / rate)
      }
    }
  }

  /// Moves the load of failed sites, as `Steering.failover` moves players.
  private func failOver(
    _ failed: [Int], _ loads: inout [SiteLoad], _ providers: [Int?], _ room: inout ProviderRoom, without lost: Set<Int>
  ) -> [Int: Route] {
    guard !failed.isEmpty else { return [:] }
    let plan = steering.board.map {
      SteeringPlan(loads, $0.rules, steering.neighbourhood, providers: providers, providerLoads: room)
    }
    var routes: [Int: Route] = [:]
    for site in failed {
      var route = Route()
      if let failoverTargets = plan?.courses[site].afterLoss, let total = failoverTargets.last?.upTo {
        route = zip([0] + failoverTargets.map(\.upTo), failoverTargets).map { ($1.place, ($1.upTo - $0) / total) }
      } else {
        let places = steering.fallbacks(of: site) { $0 < loads.count ? !loads[$0].isLost : !lost.contains($0) }
        route = places.map { ($0, 1 / Double(places.count)) }
      }
      for (place, share) in route {
        let rate = share * loads[site].rate
        if place < loads.count { loads[place].rate += rate } else { room.add(rate, at: place) }
      }
      routes[site] = route
    }
    return routes
  }

  /// Moves what sites carry beyond their thresholds.
  ///
  /// Players are steered a few at a time, so the lower threshold acts first, and the next neighbour follows a full one.
  private func balance(
    _ loads: [SiteLoad], _ providers: [Int?], _ providerRoom: inout ProviderRoom, isWholePlatform: Bool
  ) -> [Int: Route] {
    guard let rules = steering.board?.rules else { return [:] }
    let platform = isWholePlatform ? SiteLoad.use(ofWorking: loads) : 0
    var routes: [Int: Route] = [:]
    var room = loads.map(rules.room)
    for (site, load) in loads.enumerated() where !load.isLost {
      let excess = rules.excess(of: load, platformUse: platform, hasProvider: providers[site] != nil)
      guard excess.toNeighbours > 0 || excess.toProvider > 0 else { continue }
      var route = Route()
      var moved = 0.0
      func moveToNeighbours() {
        let wanted = excess.toNeighbours * load.capacity
        for near in steering.neighbourhood.nearest(to: site, loads.count, where: { room[$0] > 0 }) where moved < wanted
        {
          let part = min(room[near], wanted - moved)
          room[near] -= part
          moved += part
          route.append((near, part / load.rate))
        }
      }
      let prefersNeighbours = excess.toNeighbours == excess.toProvider && !rules.providerFirst.contains(site)
      if excess.toNeighbours > excess.toProvider || prefersNeighbours { moveToNeighbours() }
      if let provider = providers[site], case let rest = excess.toProvider * load.capacity - moved, rest > 1e-9 * moved
      {
        let part = providerRoom.take(rest, at: provider)
        moved += part
        route.append((provider, part / load.rate))
        if part < rest { moveToNeighbours() }
      }
      routes[site] = [(site, 1 - moved / load.rate)] + route
    }
    return routes
  }
}

extension VisitRouting.Route {
  /// The share of a site's viewers that no place serves.
  package var unservedShare: Double { total < 1 - 1e-9 ? 1 - total : 0 }
}

extension Scenario {
  /// Whether some viewers have no site or vendor left at a time.
  package func strandsViewers(at time: SimTime) -> Bool {
    let routing = VisitRouting(self)
    let lost = routing.lostPlaces(at: time)
    return (0..<simulatedEdgeSites).contains { routing.isStranded($0, without: lost) }
  }
}
