package import Scenarios
import SimEngine
import TextFormats

/// The simulated sites in groups that share no cache and exchange no visits, so that each can be replayed alone.
package struct SiteGroups {
  /// Histories among equal sites that ask the origin itself.
  fileprivate static let unrelated = 25
  /// Factors on the expected demand that cover its error and the variation of the simulated one.
  private static let margins = [0.8, 1, 1.25]

  package private(set) var all: [[Int]]
  /// For each site the one whose visits it has in the history: itself, or an equal one before it.
  private(set) var twins: [Int]
  /// The sites whose groups may exchange visits.
  private var exchanging: Set<Int> = []

  @_optimize(none)
  init(_ world: WorldPlan, routing: VisitRouting) {
    let scenario = world.scenario
    all = scenario.independentSiteGroups
    twins = Self.twins(of: scenario, sites: scenario.simulatedEdgeSites)
    let period =
      SimTime.zero - scenario.cdn.history..<SimTime.zero + (scenario.runsCachesOnly ? scenario.duration : .zero)
    let failsOver =
      scenario.cdn.steering != nil && routing.nextChange(after: period.lowerBound - .day) < period.upperBound
    let balances =
      scenario.cdn.steering?.above != nil || scenario.cdn.overflow?.of == .platform || routing.followsProviderLoad
    guard all.count > 1, failsOver || balances, !period.isEmpty else { return }
    joinExchangingSites(world, routing, during: period, onlyInFailures: !balances)
    // The expected traffic has no live viewers, who may fill any site.
    if scenario.runsCachesOnly, scenario.hasLiveViewers { join(Array(world.topology.sites)) }
    exchanging = Set(all.filter { $0.contains(where: exchanging.contains) }.joined())
    for site in exchanging.sortedOutOfLine() { twins[site] = site }
  }

  /// Routes the expected demand of every five minutes.
  private mutating func joinExchangingSites(
    _ world: WorldPlan, _ routing: VisitRouting, during period: Range<SimTime>, onlyInFailures: Bool
  ) {
    let sites = world.topology.sites
    let couplesAll = world.scenario.cdn.overflow.flatMap { $0.of == .platform ? $0.above : nil } ?? .infinity
    var expected = ExpectedTraffic(world)
    var links = sites.map { CapacitySchedule(worstCaseOf: world.scenario, site: $0, trace: world.edgeTrace) }
    var time = period.lowerBound
    while time < period.upperBound, all.count > 1 {
      let step = time..<min(time.next(TrafficAccounts.interval), routing.nextChange(after: time))
      let lost = routing.lostPlaces(at: time)
      let rates = expected.rates(in: step)
      time = step.upperBound
      if lost.isEmpty, onlyInFailures { continue }
      let capacities = sites.map { links[$0].leastCapacity(in: step) }
      for margin in lost.isEmpty ? Self.margins.suffix(1) : Self.margins[...] {
        let loads = sites.map { SiteLoad(rate: rates[$0] * margin, capacity: capacities[$0]) }
        if SiteLoad.use(ofWorking: loads) > couplesAll { join(Array(sites)) }
        var providers = routing.providerRoom(unit: 1)
        for (site, route) in routing.routes(loads, without: lost).enumerated() {
          for (place, _) in route where place != site && sites.contains(place) { join([site, place]) }
          for (place, share) in route { providers.add(share * loads[site].rate, at: place) }
        }
        // All sites compete for the capacity of a provider.
        if providers.isExceeded { join(Array(sites)) }
      }
    }
  }

  private mutating func join(_ sites: [Int]) {
    let members = Set(sites)
    let joined = all.indices.filter { !members.isDisjoint(with: all[$0]) }
    exchanging.formUnion(members)
    for index in joined.dropFirst().reversed() {
      let other = all.remove(at: index)
      all[joined[0]] = (all[joined[0]] + other).sortedOutOfLine()
    }
  }

  /// Whether two groups have the same traffic while nothing fails, given the caches of a scenario.
  func areAlike(_ sites: [Int], _ others: [Int], in scenario: Scenario) -> Bool {
    func providers(_ site: Int) -> [Int?] {
      [scenario.overflowPoint(ofSite: site)] + TitleSide.allCases.map { scenario.providerPoint(of: $0, site: site) }
    }
    return sites.elementsEqual(others) {
      twins[$0] == twins[$1] && !exchanging.contains($0) && !exchanging.contains($1)
        && scenario.cdn.edge.cache(ofSite: $0) == scenario.cdn.edge.cache(ofSite: $1)
        && scenario.edgeBitsPerSecond(ofSite: $0) == scenario.edgeBitsPerSecond(ofSite: $1)
        && scenario.backhaulBitsPerSecond(ofSite: $0) == scenario.backhaulBitsPerSecond(ofSite: $1)
        && providers($0) == providers($1)
        && scenario.providerShares(ofSite: $0).elementsEqual(scenario.providerShares(ofSite: $1), by: ==)
    }
  }

  /// The first group that is like another in all of some scenarios; the group itself if none is.
  func original(of sites: [Int], in scenarios: [Scenario]) -> [Int] {
    all.first { other in scenarios.allSatisfy { areAlike(other, sites, in: $0) } } ?? sites
  }

  /// For each of the first sites the one whose visits it has had: itself, or an equal one before it.
  package static func twins(of scenario: Scenario, sites count: Int) -> [Int] {
    let (edge, map) = (scenario.cdn.edge, RegionalMap(scenario: scenario))
    // All sites have a shield in common, and recorded sessions belong to one site.
    guard scenario.cdn.shield == nil, scenario.viewers.recording == nil else { return Array(0..<count) }
    let shares = edge.siteShares
    var first: [[Int]: Int] = [:]
    var before: [[Int]: Int] = [:]
    return (0..<count).map { site in
      let share = shares[site]
      let kind = [scenario.regionNumber(ofSite: site), Int(share.bitPattern)]
      let group = kind + [map.regional(of: site)]
      let place = before[group, default: 0]
      before[group] = place + 1
      let name = kind + [map.kept == 0 ? place % unrelated : place]
      defer { first[name] = first[name] ?? site }
      return first[name] ?? site
    }
  }
}

extension Scenario {
  /// The simulated sites in groups that have no cache in common.
  package var independentSiteGroups: [[Int]] {
    let (sites, map, size) = (Array(0..<simulatedEdgeSites), RegionalMap(scenario: self), SiteGroups.unrelated)
    if cdn.shield != nil { return [sites] }
    guard map.kept == 0 else { return (0..<map.kept).map { number in sites.filter { map.regional(of: $0) == number } } }
    return stride(from: 0, to: sites.count, by: size).map { Array(sites[$0..<min(sites.count, $0 + size)]) }
  }
}
