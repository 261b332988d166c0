import CDNModel
package import PlatformCore
package import Scenarios

/// The highest load on a link and on the cache behind it, with all of their viewers.
package struct PeakLoad: Sendable {
  package private(set) var link: PlatformLink
  /// What the link and the cache's servers have to carry, in bit/s.
  package var linkRate: Double
  package var serverRate: Double
  /// The load of the busiest server, relative to the mean.
  var imbalance = 1.0
  var writtenBytesPerDay = 0.0
  /// The `serverRate` while one server is down, while two are, and so on up to all but one.
  var degradedRates: [Double]
  /// The `hottestShare` of the servers that were simulated, once others have been added.
  var measuredHottestShare: Double?

  /// Consistent hashing alone makes the busiest server this much busier than the mean.
  private static let hashingImbalance = 1.1
  /// Servers without a `load_factor` are planned for at least this imbalance.
  private static let unboundedImbalance = 1.25
  /// Where one server becomes several, each is taken to add this much to the imbalance, up to a limit.
  private static let addedImbalance = (perServer: 0.15, most: 2.5)
  /// From this share of a server's limit on, the servers that one title or file would need grow without bound.
  private static let hottestUse = 0.9

  /// The share of the traffic that goes to one hashed title or file, as the excess of the busiest server shows it.
  private var hottestShare: Double {
    guard let cache = link.cache, cache.servers > 1, cache.spread != .segment else { return measuredHottestShare ?? 0 }
    return measuredHottestShare ?? max(0, imbalance - Self.hashingImbalance) / Double(cache.servers - 1)
  }

  /// The imbalance of more servers: the hottest title or file stays on one of them, up to `load_factor`.
  private func imbalance(of servers: Double) -> Double {
    max(plannedImbalance, min(link.cache?.loadFactor ?? 1, Self.hashingImbalance + hottestShare * (servers - 1)))
  }

  /// Whether one title or file fills a server, and `load_factor` is too high to move its requests to others.
  fileprivate func exceedsAnyServer(within limit: Double) -> Bool {
    hottestShare * serverRate > Self.hottestUse * limit
      && link.cache?.loadFactor ?? 1 > Self.hashingImbalance * plannedImbalance
  }

  /// The share of a resource's capacity that this takes; `nil` where the scenario gives no limit.
  package func use(of resource: CapacityPlan.Resource) -> Double? {
    guard resource != .link else { return linkRate / link.capacity }
    guard let cache = link.cache else { return nil }
    return resource == .server
      ? cache.serverBitsPerSecond.map { busiestServerRate(of: cache.servers) / Double($0) }
      : cache.driveWritesPerDay.flatMap { limit in driveWritesPerDay.map { $0 / limit } }
  }

  private func busiestServerRate(of servers: Int) -> Double {
    ([serverRate] + degradedRates).enumerated().reduce(0) { peak, state in
      let working = Double(servers - state.offset)
      return max(peak, state.element * min(imbalance, working) / working)
    }
  }

  /// The servers that keep each working one within a rate, with those that are down meanwhile.
  fileprivate func neededServers(within limit: Double) -> Double {
    ([serverRate] + degradedRates).enumerated().reduce(0) { most, state in
      let mean = state.element / limit
      // The n servers for which `mean * imbalance(of: n)` is n.
      let unbounded = mean * (Self.hashingImbalance - hottestShare) / max(0, 1 - mean * hottestShare)
      let needed = max(
        mean * max(plannedImbalance, unmeasuredImbalance(forLoadOf: mean)),
        min(mean * (link.cache?.loadFactor ?? 1), unbounded))
      return mean > 1 ? max(most, Double(state.offset) + needed) : most
    }
  }

  /// The imbalance of the servers that replace a single one, if nothing bounds it; a run of one server does not show it.
  ///
  /// - Parameter servers: those that an even load would need.
  private func unmeasuredImbalance(forLoadOf servers: Double) -> Double {
    guard let cache = link.cache, cache.servers == 1, cache.statedLoadFactor == nil, cache.spread != .segment else {
      return 1
    }
    return 1 / max(1 / Self.addedImbalance.most, 1 - Self.addedImbalance.perServer * servers)
  }

  /// This load plus a multiple of the difference between two others.
  package func adding(_ factor: Double, times other: PeakLoad, less base: PeakLoad) -> PeakLoad {
    var sum = self
    for rate in [\PeakLoad.linkRate, \.serverRate, \.imbalance, \.writtenBytesPerDay] {
      sum[keyPath: rate] += factor * (other[keyPath: rate] - base[keyPath: rate])
    }
    return sum
  }

  /// The same load after a purchase.
  package func upgraded(by order: CapacityPlan.Order) -> PeakLoad {
    var load = self
    switch order.resource {
    case .link: load.link.capacity += order.amount
    case .disk: load.link.cache?.diskBytes += Int64(order.amount)
    case .server:
      load.link.cache?.servers += Int(order.amount)
      load.measuredHottestShare = hottestShare
      load.imbalance = imbalance(of: Double(load.link.cache?.servers ?? 1))
    }
    return load
  }

  /// The busiest of several servers is planned for `load_factor` times their mean, but for no more than twice.
  private var plannedImbalance: Double {
    max(imbalance, link.cache.map { min($0.statedLoadFactor ?? Self.unboundedImbalance, 2) } ?? 1)
  }

  var driveWritesPerDay: Double? {
    link.cache.flatMap { $0.diskBytes > 0 ? writtenBytesPerDay / Double($0.diskBytes) : nil }
  }
}

extension PeakLoad {
  /// All of it but the link, for a checkpoint.
  package var storedValues: [Double] { [linkRate, serverRate, imbalance, writtenBytesPerDay] + degradedRates }

  static func storedCount(of link: PlatformLink) -> Int { 3 + (link.cache?.servers ?? 1) }

  /// Restores the `peakLoads` of a cache run from the `storedValues` of each.
  package static func restored(_ values: [Double], ofRun scenario: Scenario) -> [PeakLoad] {
    let links = Topology(scenario.withoutOmissions).links.filter { $0.hasLoad(ownsSites: scenario.cdn.edge.ownsSites) }
    return restored(values, of: links)
  }

  static func restored(_ values: [Double], of links: [PlatformLink]) -> [PeakLoad] {
    var rest = values[...]
    return links.compactMap { link in
      let own = Array(rest.prefix(storedCount(of: link)))
      rest = rest.dropFirst(own.count)
      guard own.count == storedCount(of: link) else { return nil }
      return PeakLoad(
        link: link, linkRate: own[0], serverRate: own[1], imbalance: own[2], writtenBytesPerDay: own[3],
        degradedRates: Array(own[4...]))
    }
  }
}

/// The ports, reservations at providers, servers and disks that bring some loads within `cdn.capacity.target`, in the sizes that can be bought.
///
/// `headroom`, `--growth` and the limits of a comparison differ only in the loads that they give it.
package struct CapacityPlan: Sendable {
  package enum Resource: String, CaseIterable, Sendable {
    case link, server, disk
  }

  /// What is bought for one resource of one link.
  package struct Order: Sendable {
    package let resource: Resource
    package let link: PlatformLink
    package let count: Double
    /// That of each: a port in bit/s, a disk in bytes, and 1 for a server.
    package let size: Double
    /// Dollars; the monthly cost includes the write-off of the investment.
    package let investment: Double
    package let monthly: Double
    /// The equal sites or caches that it stands for, with those that are not simulated.
    package let copies: Double

    package var amount: Double { count * size }
  }

  /// Beyond this many ports the next size is taken, if there is one.
  private static let mostPorts = 4.0

  package let target: Double
  package private(set) var orders: [Order] = []
  /// The caches that get no servers, because one hashed title or file exceeds any of them.
  package private(set) var hotSpots: [PlatformLink] = []

  package var investment: Double { orders.reduce(0) { $0 + $1.investment * $1.copies } }
  package var monthly: Double { orders.reduce(0) { $0 + $1.monthly * $1.copies } }

  /// The bit/s, servers or bytes that the whole platform gets.
  package func amount(of resource: Resource) -> Double {
    orders.reduce(0) { $0 + ($1.resource == resource ? $1.amount * $1.copies : 0) }
  }

  /// The part of the bit/s that is reserved at providers.
  package var reserved: Double { orders.reduce(0) { $0 + ($1.link.kind == .provider ? $1.amount : 0) } }

  package func order(_ resource: Resource, at link: PlatformLink) -> Order? {
    orders.first { $0.resource == resource && $0.link.isSame(as: link) }
  }

  /// What each resource gets in all: its first order, with the sum of all its orders as one piece.
  package var totals: [Order] {
    var totals: [Order] = []
    var places: [Resource: [PlatformLink.Kind: [Int: Int]]] = [:]
    for order in orders {
      guard let place = places[order.resource]?[order.link.kind]?[order.link.number] else {
        places[order.resource, default: [:]][order.link.kind, default: [:]][order.link.number] = totals.count
        totals.append(order)
        continue
      }
      let sum = totals[place]
      totals[place] = Order(
        resource: sum.resource, link: sum.link, count: 1, size: sum.amount + order.amount,
        investment: sum.investment + order.investment, monthly: sum.monthly + order.monthly, copies: sum.copies)
    }
    return totals
  }

  /// The kinds of links that differ only by chance and have one key, with their number on the whole platform.
  package static func equalLinks(of scenario: Scenario) -> [PlatformLink.Kind: Int] {
    let sites = scenario.cdn.edge.sites
    return scenario.cdn.edge.listed.isEmpty ? [.edge: sites, .backhaul: sites, .regional: scenario.regionalCount] : [:]
  }

  /// Several purchases together.
  package init(target: Double, orders: [Order]) {
    self.target = target
    self.orders = orders
  }

  package init(_ loads: [PeakLoad], of scenario: Scenario) {
    target = scenario.cdn.capacity.target
    // Each of equal links gets what the busiest needs.
    let equals = Self.equalLinks(of: scenario)
    let byKind = Dictionary(grouping: loads, by: \.link.kind)
    let prices = scenario.ownedPricesBySite()
    hotSpots = loads.filter { load in
      guard let limit = load.link.cache?.serverBitsPerSecond, load.use(of: .server) ?? 0 > target else { return false }
      return load.exceedsAnyServer(within: target * Double(limit))
    }.map(\.link)
    for resource in Resource.allCases {
      func need(_ load: PeakLoad) -> Double { Self.shortfall(of: resource, load, target: scenario.cdn.capacity.target) }
      let largest = byKind.mapValues { $0.reduce(0) { max($0, need($1)) } }
      for load in loads where load.link.kind != .origin || scenario.network.statedOriginBitsPerSecond != nil {
        let kind = load.link.kind
        let needed = equals[kind] == nil ? need(load) : largest[kind, default: 0]
        let isHot = hotSpots.contains { $0.kind == kind && (equals[kind] != nil || $0.isSame(as: load.link)) }
        guard needed > 0, resource != .server || !isHot else { continue }
        let copies = equals[kind].map { Double($0) / Double(byKind[kind, default: []].count) } ?? 1
        orders.append(Self.order(resource, atLeast: needed, at: load.link, copies: copies, scenario, prices))
      }
    }
  }

  /// The reservations that keep some peaks within the target, at providers that have none.
  package init(reserving peaks: [(link: PlatformLink, rate: Double)], of scenario: Scenario) {
    let (target, prices) = (scenario.cdn.capacity.target, scenario.ownedPricesBySite())
    self.init(
      target: target,
      orders: peaks.map { Self.order(.link, atLeast: $0.rate / target, at: $0.link, copies: 1, scenario, prices) })
  }

  /// The bit/s, servers or bytes that are missing.
  private static func shortfall(of resource: Resource, _ load: PeakLoad, target: Double) -> Double {
    guard let use = load.use(of: resource), use > target * (1 + 1e-9) else { return 0 }
    let cache = load.link.cache ?? CacheSettings()
    return switch resource {
    case .link: (use / target - 1) * load.link.capacity
    case .server: load.neededServers(within: target * Double(cache.serverBitsPerSecond ?? 0)) - Double(cache.servers)
    case .disk: (use / target - 1) * Double(cache.diskBytes)
    }
  }

  private static func order(
    _ resource: Resource, atLeast needed: Double, at link: PlatformLink, copies: Double, _ scenario: Scenario,
    _ sitePrices: (Int) -> OwnedCDNSettings
  ) -> Order {
    let capacity = scenario.cdn.capacity
    let sizes = (resource == .link ? capacity.portSizes : resource == .disk ? [capacity.diskBytes] : [1]).map {
      Double($0)
    }
    // The members of a link aggregation group have one speed. The least capacity wins, and then the fewest ports.
    let choices = sizes.map { (count: (needed / $0 * (1 - 1e-12)).rounded(.up), size: $0) }
    let best = choices.filter { $0.count <= mostPorts || $0.size == sizes.max() }
      .min { ($0.count * $0.size, $0.count) < ($1.count * $1.size, $1.count) }
    let (count, size) = best ?? choices[0]
    let isEdge = link.kind == .edge
    let owned = isEdge ? sitePrices(link.number) : scenario.cdn.prices.owned ?? OwnedCDNSettings()
    let server = isEdge ? owned.edgeServer : owned.regionalServer
    let price: (once: Double, monthly: Double) =
      switch resource {
      case .link where link.kind == .provider: (0, scenario.cdn.providers[link.number].capacityPerGbps / 1e9)
      case .link: (0, owned.portPerGbps / 1e9)
      case .server: (server, owned.monthlyCost(ofServer: server))
      case .disk: ((owned.diskPerTB ?? 0) / 1e12, scenario.cdn.prices.prices.storagePerGBMonth / 1e9)
      }
    func dollars(_ price: Double) -> Double { (count * size * price * 1e9).rounded() / 1e9 }
    return Order(
      resource: resource, link: link, count: count, size: size, investment: dollars(price.once),
      monthly: dollars(price.monthly), copies: copies)
  }
}
