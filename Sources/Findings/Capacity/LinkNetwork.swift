import PlatformCore
import Scenarios
import SimEngine

/// A link of the platform, at the size that it has on the whole platform.
package struct PlatformLink: Sendable {
  package enum Kind: String, Sendable {
    case edge, shared, regional, shield, origin
  }

  package let kind: Kind
  /// Its number among those of its kind in the scenario.
  package let number: Int
  package let name: String
  /// In bit/s.
  package let capacity: Double
  /// The share of its viewers that is simulated.
  let keptShare: Double
}

/// The links of a platform, and how a change of traffic at a site travels up through them.
struct LinkNetwork {
  /// The traffic of one window; rates are in bit/s, for the simulated viewers.
  struct Load {
    let end: SimTime
    /// By link.
    var rates: [Double]
    /// By link of a cache: the share of its traffic that it fetches.
    var missRatios: [Double]
    /// By site: what its own viewers ask for, without cross traffic.
    var demand: [Double]
  }

  /// The sites come first.
  private(set) var links: [PlatformLink] = []
  /// By link: the link that carries its misses.
  private(set) var upstream: [Int?] = []
  /// By site: the shared links that it is behind.
  private var shared: [[Int]]
  let loads: [Load]

  /// - Parameters:
  ///   - results: a run of the caches without failures.
  ///   - liveRate: the bit rate of a viewer of the scenario's live channels, which that run leaves out.
  init(_ results: PlatformResults, scenario: Scenario, liveRate: Double) {
    let (sites, map, all) = (results.sites.indices, RegionalMap(scenario: scenario), results.scale.keptShare)
    var links = sites.map {
      PlatformLink(
        kind: .edge, number: $0, name: results.siteNames[$0], capacity: Double(scenario.edgeBitsPerSecond(ofSite: $0)),
        keptShare: scenario.scale.viewers)
    }
    let (regionals, top) = (links.count, links.count + map.kept)
    links += (0..<map.kept).map {
      PlatformLink(
        kind: .regional, number: $0, name: scenario.name(ofRegional: $0),
        capacity: Double(scenario.cdn.regional?.tier.linkBitsPerSecond ?? 0),
        keptShare: scenario.keptShare(of: map.sites(of: $0)))
    }
    if let shield = scenario.cdn.shield {
      links.append(
        PlatformLink(
          kind: .shield, number: 0, name: "shield", capacity: Double(shield.linkBitsPerSecond), keptShare: all))
    }
    let origin = links.count
    links.append(
      PlatformLink(
        kind: .origin, number: 0, name: "origin", capacity: Double(scenario.network.originBitsPerSecond), keptShare: all
      ))
    shared = sites.map { _ in [] }
    for link in results.sharedLinks {
      for site in link.members { shared[site].append(links.count) }
      links.append(
        PlatformLink(
          kind: .shared, number: scenario.network.sharedLinks.firstIndex(of: link.settings) ?? 0,
          name: link.settings.name, capacity: Double(link.settings.bitsPerSecond), keptShare: link.keptShare))
    }
    self.links = links
    upstream = links.map { link in
      switch link.kind {
      case .edge: map.kept > 0 ? regionals + map.regional(of: link.number) : top
      case .regional: top
      case .shield: origin
      case .origin, .shared: nil
      }
    }

    let middle = [results.regional, results.shield].flatMap { tier in
      tier.map { $0.caches.map($0.observedWindows) } ?? []
    }
    let (shares, audiences) = (scenario.cdn.edge.relativeShares, scenario.liveAudiences)
    loads = results.observedWindows.enumerated().map { index, window in
      func rate(_ bytes: Int64) -> Double { Double(bytes) * 8 / window.seconds }
      let viewers = audiences.filter { $0.during.overlaps(window.from...window.to) }.reduce(0) { $0 + $1.viewers }
      let live = Double(viewers) * liveRate * scenario.scale.viewers / Double(scenario.cdn.edge.sites)
      let edge = Array(window.sites)
      let demand = sites.map { rate(edge[$0].carriedBytes) + live * (shares.isEmpty ? 1 : shares[$0]) }
      let cross = sites.map {
        max(0, links[$0].capacity * links[$0].keptShare - edge[$0].possibleBytes * 8 / window.seconds)
      }
      let caches = middle.map { $0[index].totals }
      let sent = demand + caches.map { rate($0.link.carriedBytes) }
      let fetched = (edge.map(\.cache) + caches.map(\.cache)).map { rate($0[.fetchedBytes]) }
      let rates =
        zip(demand, cross).map(+) + sent.dropFirst(sites.count) + [rate(window.origin.link.carriedBytes)]
        + results.sharedLinks.map { $0.members.reduce(0) { $0 + demand[$1] } }
      return Load(
        end: window.to, rates: rates, missRatios: zip(fetched, sent).map { $1 > 0 ? $0 / $1 : 0 }, demand: demand)
    }
  }

  /// The capacity that the simulated viewers have of a link.
  func capacity(of link: Int) -> Double { links[link].capacity * links[link].keptShare }

  /// Adds traffic to a link, and its consequences to the links behind and above it.
  func add(_ rate: Double, to link: Int, in load: Load, changes: inout [Int: Double]) {
    changes[link, default: 0] += rate
    if link < shared.count { for other in shared[link] { changes[other, default: 0] += rate } }
    if let next = upstream[link] { add(rate * load.missRatios[link], to: next, in: load, changes: &changes) }
  }
}
