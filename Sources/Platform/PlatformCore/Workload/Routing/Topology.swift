import NetModel
package import Scenarios
import TextFormats

/// A link of the platform.
package struct PlatformLink: Sendable {
  package enum Kind: String, Sendable {
    case edge, provider, regional, shield, origin, shared
    /// One of several contracts of a provider, or the origin where it serves viewers; it has no capacity of its own.
    case contract
    /// The link that carries the misses and fills of one site, where it has a capacity.
    case backhaul
  }

  package let kind: Kind
  /// Its number among those of its kind in the scenario.
  package let number: Int
  package let name: String
  /// In bit/s, on the whole platform; infinite if it is unlimited.
  package var capacity: Double
  /// The share of its viewers that is simulated.
  package let keptShare: Double
  /// The cache that sends over this link, and the link that carries its misses.
  package var cache: CacheSettings?
  package var parent: Int?
  /// The simulated sites behind a shared link or a backhaul, or the places of a provider.
  package var members: [Int] = []
  /// The bytes that a provider fetches for each byte that it sends.
  var providerMissRatio: Double?

  /// Whether it is the same link of the scenario, with any capacity.
  package func isSame(as other: PlatformLink) -> Bool { kind == other.kind && number == other.number }
}

/// The simulated sites, providers, tiers and links of a scenario, with the route from each to the origin.
///
/// Links are numbered like the partitions that send over them, so each comes before its parent. Then come the links
/// that are sums of others: shared links, providers with several contracts, and backhauls.
package final class Topology: Sendable {
  package let links: [PlatformLink]
  package let sites: Range<Int>
  package let providers: Range<Int>
  package let regionals: Range<Int>
  package let origin: Int
  package let shared: Range<Int>
  package let backhauls: Range<Int>
  /// For each of `cdn.providers`, the link that has its capacity.
  package let vendors: [Int]
  /// The viewers of each site, relative to those of one of equal sites.
  package let shares: [Double]
  /// The bytes on the wire for each byte that a viewer gets.
  package let wireFactor: Double
  /// The providers that stand for the origin, where it serves viewers.
  package let originDelivery: [Int]
  /// The providers whose traffic from the origin has a price of its own, and so is no transit.
  package let pricedOriginDelivery: [Int]

  /// Sites and providers: whatever serves viewers.
  package var places: Range<Int> { 0..<providers.upperBound }
  /// Regional caches and the shield.
  package var middle: Range<Int> { regionals.lowerBound..<origin }
  /// The providers that fetch from the shield.
  package var shieldedProviders: [Int] { providers.filter { links[$0].parent != origin } }
  /// The platform's own caches.
  package var caches: [Int] { Array(sites) + middle }

  package init(_ scenario: Scenario) {
    let map = RegionalMap(scenario: scenario)
    let points = scenario.providerPoints
    let all = PlatformScale(scenario: scenario).keptShare
    sites = 0..<scenario.simulatedEdgeSites
    providers = sites.count..<sites.count + points.count
    regionals = providers.upperBound..<providers.upperBound + map.kept
    origin = regionals.upperBound + (scenario.cdn.shield == nil ? 0 : 1)
    shares = scenario.cdn.edge.siteShares
    wireFactor = Double(scenario.network.tcp.profile.wireBytes(payload: 1_000_000_000)) / 1e9
    let atOrigin = zip(providers, points).filter(\.1.isOrigin)
    originDelivery = atOrigin.map(\.0)
    pricedOriginDelivery = zip(providers, points).filter { _, point in
      point.isOrigin ? point.contract.hasPrice : point.provider.originPerGB != nil && !scenario.cdn.shieldsProviders
    }.map(\.0)

    var links: [PlatformLink] = []
    for site in sites {
      links.append(
        PlatformLink(
          kind: .edge, number: site, name: scenario.cdn.edge.name(ofSite: site),
          capacity: Double(scenario.edgeBitsPerSecond(ofSite: site)), keptShare: scenario.scale.viewers,
          cache: scenario.cdn.edge.cache(ofSite: site),
          parent: regionals.isEmpty ? regionals.upperBound : regionals.lowerBound + map.regional(of: site)))
    }
    let first = providers.lowerBound
    let wholeProviders = scenario.cdn.providers.enumerated().map { number, provider in
      PlatformLink(
        kind: .provider, number: number, name: provider.name,
        capacity: provider.capacityBitsPerSecond.map { Double($0) } ?? .infinity, keptShare: all,
        members: points.indices.filter { points[$0].number == number }.map { first + $0 })
    }
    for (number, point) in points.enumerated() {
      var link =
        point.isOrigin || wholeProviders[point.number].members.count > 1
        ? PlatformLink(kind: .contract, number: number, name: point.name, capacity: .infinity, keptShare: all)
        : wholeProviders[point.number]
      link.parent = scenario.cdn.shieldsProviders && !point.isOrigin ? regionals.upperBound : origin
      link.providerMissRatio = (1 - point.provider.hitRatio) / wireFactor
      links.append(link)
    }
    for number in 0..<map.kept {
      links.append(
        PlatformLink(
          kind: .regional, number: number, name: scenario.name(ofRegional: number),
          capacity: Double(scenario.cdn.regional?.tier.linkBitsPerSecond ?? 0),
          keptShare: scenario.keptShare(of: map.sites(of: number)), cache: scenario.cdn.regional?.tier.cache,
          parent: regionals.upperBound))
    }
    if let shield = scenario.cdn.shield {
      links.append(
        PlatformLink(
          kind: .shield, number: 0, name: "shield", capacity: Double(shield.linkBitsPerSecond), keptShare: all,
          cache: shield.cache, parent: origin))
    }
    links.append(
      PlatformLink(
        kind: .origin, number: 0, name: "origin", capacity: Double(scenario.network.originBitsPerSecond), keptShare: all
      ))
    for link in scenario.simulatedLinks {
      links.append(
        PlatformLink(
          kind: .shared, number: scenario.network.sharedLinks.firstIndex(of: link.settings) ?? 0,
          name: link.settings.name, capacity: Double(link.settings.bitsPerSecond), keptShare: link.keptShare,
          members: link.members))
    }
    shared = origin + 1..<links.count
    links += wholeProviders.filter { $0.members.count > 1 }
    vendors = wholeProviders.compactMap { provider in links.firstIndex(where: provider.isSame) }
    let firstBackhaul = links.count
    for site in sites {
      guard let capacity = scenario.backhaulBitsPerSecond(ofSite: site) else { continue }
      links.append(
        PlatformLink(
          kind: .backhaul, number: site, name: links[site].name + " backhaul", capacity: Double(capacity),
          keptShare: scenario.scale.viewers, members: [site]))
    }
    backhauls = firstBackhaul..<links.count
    self.links = links
  }

  func backhaul(ofSite site: Int) -> Int? { backhauls.first { links[$0].number == site } }

  /// The link whose capacity a provider's place uses; `nil` for the origin.
  package func vendor(of place: Int) -> Int? { vendors.first { links[$0].members.contains(place) } }

  /// The caches between some links and the origin, in the order of their numbers.
  package func caches(above lower: [Int]) -> [Int] {
    var found: Set<Int> = []
    for var link in lower {
      while let parent = links[link].parent, parent != origin, found.insert(parent).inserted { link = parent }
    }
    return found.sortedOutOfLine()
  }

  /// The bytes that a link can carry for the simulated viewers, if nothing fails.
  package func possibleBytes(of link: Int, seconds: Double) -> Double {
    links[link].capacity * links[link].keptShare / 8 * seconds
  }
}
