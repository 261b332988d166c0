// What each edge site has of its own, and what it has in common with the others.

import CDNModel
package import SimEngine
import TextFormats

extension Scenario {
  /// How many edge sites are simulated, the first ones: a share of them, at least one.
  package var simulatedEdgeSites: Int {
    max(1, min(cdn.edge.sites, Int((Double(cdn.edge.sites) * scale.fraction).rounded())))
  }

  /// Share of the viewers of some sites who are simulated: the factor on what only these sites use.
  package func keptShare(of sites: [Int]) -> Double {
    let shares = cdn.edge.siteShares
    func sum(_ sites: [Int]) -> Double { sites.reduce(0) { $0 + shares[$1] } }
    let whole = sum(sites)
    return whole > 0 ? sum(sites.filter { $0 < simulatedEdgeSites }) / whole * scale.viewers : scale.viewers
  }

  /// Sites, providers and tiers that one run can have: messages name them by 16 bits.
  package static let mostPartitions = 65_535

  /// What speaks against the number of sites.
  func contradictionsOfSize(_ object: (String, String, String?) -> Void) {
    // Beside them there may be a shield, the origin, ingest, services and a cluster.
    let room = Self.mostPartitions - providerPoints.count - 5
    let simulated = simulatedEdgeSites + RegionalMap(scenario: self).kept
    guard kind == .platform, simulated > room else { return }
    let fraction = (Double(room) / Double(simulated) * scale.fraction * 100).rounded(.down) / 100
    object(
      "cdn.edge.sites",
      "\(simulatedEdgeSites) sites would be simulated, but the limit is \(room), including upstream caches",
      "simulate part of the platform, such as scale.fraction=\(max(0.01, fraction))")
  }
}

extension EdgeSettings {
  /// What tables call a site that has no other name.
  static func name(ofSite site: Int) -> String { "edge-\(site)" }

  /// What tables, failures and charts call a site.
  package func name(ofSite site: Int) -> String {
    guard listed.indices.contains(site), !listed[site].name.isEmpty else { return Self.name(ofSite: site) }
    return listed[site].name
  }

  /// The viewers of each site, relative to one of equal sites: exactly 1 where all have as many; empty for equal sites.
  package var relativeShares: [Double] {
    let shares = listed.compactMap(\.share)
    guard let first = shares.first, shares.contains(where: { $0 != first }) else { return [] }
    let sum = shares.reduce(0, +)
    return shares.map { $0 * Double(shares.count) / sum }
  }

  /// The same with a 1 for each of equal sites.
  package var siteShares: [Double] {
    let shares = relativeShares
    return shares.isEmpty ? Array(repeating: 1, count: sites) : shares
  }

  /// The cache of a site.
  package func cache(ofSite site: Int) -> CacheSettings {
    // Some policies refuse a disk of no bytes.
    guard ownsSites else { return CacheSettings(diskBytes: 0) }
    var cache = self.cache
    if listed.indices.contains(site) {
      cache.diskBytes = listed[site].diskBytes ?? cache.diskBytes
      cache.servers = listed[site].servers ?? cache.servers
    }
    // Other checks read the disk of a scenario that is refused for its size.
    cache.diskBytes = Int64(min(2e18, (Double(cache.diskBytes) * diskFactor).rounded()))
    return cache
  }

  /// The disk of a site as its viewers find it on average.
  package var typicalDiskBytes: Int64 {
    guard listed.contains(where: { $0.diskBytes != nil }) else { return cache(ofSite: 0).diskBytes }
    let shares = siteShares
    let sum = listed.indices.reduce(0.0) { sum, site in
      sum + shares[site] * Double(cache(ofSite: site).diskBytes)
    }
    return Int64(sum / Double(listed.count))
  }

  /// The most servers that a site has.
  var mostServers: Int { listed.reduce(cache.servers) { max($0, $1.servers ?? 0) } }

  /// Rules for sites that are listed: among them, and for the cache of each.
  func contradictionsOfSites(_ places: SettingsPlaces) -> [InputDiagnostic] {
    guard !listed.isEmpty else { return [] }
    let findings = SiteSettings.contradictions(listed, places)
    guard findings.isEmpty else { return findings }
    // Sites with the same cache have the same faults.
    var known: Set = [[cache.diskBytes, Int64(cache.servers)]]
    for site in listed.indices {
      let cache = cache(ofSite: site)
      guard known.insert([cache.diskBytes, Int64(cache.servers)]).inserted else { continue }
      let found = cache.contradictions(places)
      if !found.isEmpty {
        return found.map { fault in
          places.finding("sites[\(site)]", "\(name(ofSite: site)): \(fault.message)", suggestion: fault.suggestion)
        }
      }
    }
    return []
  }
}

extension Scenario {
  /// The link that the viewers of a site share, in bit/s.
  package func edgeBitsPerSecond(ofSite site: Int) -> Int64 {
    let listed = cdn.edge.listed
    let own = listed.indices.contains(site) ? listed[site].linkBitsPerSecond : nil
    return max(1, Int64((Double(own ?? network.edgeBitsPerSecond) * network.edgeLinkFactor).rounded()))
  }

  /// The link that carries the misses and fills of a site, in bit/s; `nil` if it is unlimited.
  package func backhaulBitsPerSecond(ofSite site: Int) -> Int64? {
    guard cdn.edge.ownsSites else { return nil }
    let listed = cdn.edge.listed
    return (listed.indices.contains(site) ? listed[site].backhaulBitsPerSecond : nil) ?? network.backhaulBitsPerSecond
  }

  /// Whether the backhaul of any site has a capacity.
  package var limitsBackhauls: Bool {
    (0..<max(1, cdn.edge.listed.count)).contains { backhaulBitsPerSecond(ofSite: $0) != nil }
  }

  /// One way between a site and what stands above it.
  package func backhaulLatency(ofSite site: Int) -> SimDuration {
    let listed = cdn.edge.listed
    return listed.indices.contains(site) ? listed[site].latency ?? network.backhaulLatency : network.backhaulLatency
  }

  /// One way between a site and what stands above its regional cache, which it asks where there is none, or while that is
  /// lost.
  package func latencyPastRegional(ofSite site: Int) -> SimDuration {
    backhaulLatency(ofSite: site) + (cdn.regional?.tier.originLatency ?? .zero)
  }

  /// Names of the regional caches that sites name, in the order of their first site; empty where none is named.
  package var namedRegionals: [String] {
    var names: [String] = []
    for site in cdn.edge.listed where !site.regional.isEmpty && !names.contains(site.regional) {
      names.append(site.regional)
    }
    return names
  }

  /// What tables and failures call a regional cache.
  package func name(ofRegional number: Int) -> String {
    let names = namedRegionals
    return names.indices.contains(number) ? names[number] : "regional-\(number)"
  }

  /// Regional caches of the whole platform.
  package var regionalCount: Int {
    guard let regional = cdn.regional else { return 0 }
    let named = namedRegionals.count
    return named > 0 ? named : min(regional.count, cdn.edge.sites)
  }
}
