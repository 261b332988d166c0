// Providers as a run knows them: each stands for as many places as it has prices, because what a viewer costs there depends
// on where the viewer is.

import SimEngine
import TextFormats

/// A provider with one of its contracts.
package struct ProviderPoint: Sendable {
  /// Number of the provider.
  package let number: Int
  package let provider: ProviderSettings
  package let contract: ContractSettings
  /// Its name in results: that of the provider and, where it has several contracts, that of their first region.
  package let name: String
  /// Whether this is the origin, serving viewers itself.
  package let isOrigin: Bool
}

extension Scenario {
  /// Every provider with each of its contracts.
  package var providerPoints: [ProviderPoint] {
    (cdn.providers + [originProvider].compactMap(\.self)).enumerated().flatMap { number, provider in
      let contracts = provider.contracts.isEmpty ? [ContractSettings()] : provider.contracts
      return contracts.map { contract in
        let region = contracts.count > 1 ? contract.regions.first ?? "elsewhere" : ""
        return ProviderPoint(
          number: number, provider: provider, contract: contract,
          name: region.isEmpty ? provider.name : "\(provider.name) \(region)", isOrigin: number == cdn.providers.count)
      }
    }
  }

  /// Whether any provider has a capacity.
  package var limitsProviders: Bool { cdn.providers.contains { $0.capacityBitsPerSecond != nil } }

  /// The region of a site; empty where it has none.
  package func region(ofSite site: Int) -> String {
    cdn.edge.listed.indices.contains(site) ? cdn.edge.listed[site].region : ""
  }

  /// Where the viewers of a site go whom it has no room for, as a place among `providerPoints`; `nil` if nowhere.
  package func overflowPoint(ofSite site: Int) -> Int? {
    guard let overflow = cdn.overflow else { return nil }
    let region = region(ofSite: site)
    guard overflow.regions.isEmpty || overflow.regions.contains(region) else { return nil }
    return providerPoint(named: overflow.to.isEmpty ? cdn.providers.first?.name : overflow.to, site: site)
  }

  /// The place among `providerPoints` of the provider's contract that covers a site.
  func providerPoint(named name: String?, site: Int) -> Int? {
    let region = region(ofSite: site)
    let points = providerPoints
    let mine = points.indices.filter { points[$0].provider.name == name }
    return mine.first { points[$0].contract.regions.contains(region) }
      ?? mine.first { points[$0].contract.regions.isEmpty } ?? mine.first
  }

  /// Whether a GB costs less at the provider that takes the overflow of a site than from an own site.
  package func isOverflowCheaper(ofSite site: Int) -> Bool {
    guard let point = overflowPoint(ofSite: site).map({ providerPoints[$0] }) else { return false }
    return (point.contract.perGB.first?.price ?? 0) < cdn.prices.egressPerGB
  }

  private func contradictionsWithoutSites(_ object: (String, String, String?) -> Void) {
    if cdn.providers.isEmpty {
      let message =
        cdn.edge.hasSites
        ? "the platform has no sites of its own, so it needs a vendor"
        : "must be at least 1, unless a vendor serves the viewers"
      object("cdn.edge.sites", message, "add 'cdn.providers'")
    }
    // With `owned` false, the scenario still describes the platform that could be built.
    guard !cdn.edge.hasSites else { return }
    var keys = failures.indices.filter { failures[$0].kind.cutsOffSites || failures[$0].kind is EdgeLinkFailure }
      .map { "failures[\($0)]" }
    if !network.sharedLinks.isEmpty { keys.append("network.shared_links") }
    for key in keys { object(key, needsSites, "remove it") }
    if cdn.givenRegional != nil { object("cdn.regional", needsSites, "a cache behind the vendors is 'cdn.shield'") }
  }

  /// The message for a key that has no meaning without own sites.
  var needsSites: String {
    "needs edge sites, and " + (cdn.edge.hasSites ? "the platform has none of its own" : "'cdn.edge.sites' is 0")
  }

  /// Reports a region that no site is in.
  func check(region: String, at key: String, _ report: (String, String, String?) -> Void) {
    let regions = cdn.edge.listed.map(\.region).filter { !$0.isEmpty }
    guard !regions.contains(region) else { return }
    let hint =
      cdn.edge.hasSites
      ? "sites have a 'region' in 'cdn.edge.sites'" : "list sites with their regions, and set cdn.edge.owned=false"
    report(
      key, "no site is in a region '\(region)'",
      regions.isEmpty ? hint : NameSuggestion.phrase(for: region, in: regions))
  }

  /// What speaks against providers and overflow.
  func contradictionsOfProviders(_ object: (String, String, String?) -> Void) {
    if !cdn.edge.ownsSites { contradictionsWithoutSites(object) }
    checkHotTitles(object)
    checkProviderShares(object)
    checkSitePrices(object)
    let names = cdn.providers.map(\.name)
    func check(_ wanted: [String], at key: String) {
      for (place, region) in wanted.enumerated() { self.check(region: region, at: "\(key)[\(place)]", object) }
    }
    for (number, provider) in cdn.providers.enumerated() {
      if names.firstIndex(of: provider.name) != number {
        object("cdn.providers[\(number)].name", "two vendors are called '\(provider.name)'", nil)
      }
      check(provider.regionShares.map(\.region), at: "cdn.providers[\(number)].region_shares")
      for (place, contract) in provider.contracts.enumerated() {
        check(contract.regions, at: "cdn.providers[\(number)].contracts[\(place)].regions")
      }
    }
    guard let overflow = cdn.overflow else { return }
    if cdn.providers.isEmpty {
      object("cdn.overflow", "there are no vendors", "\"providers\": [{ \"name\": \"second\" }]")
    } else if !overflow.to.isEmpty, !names.contains(overflow.to) {
      object(
        "cdn.overflow.to", "there is no vendor '\(overflow.to)'", NameSuggestion.phrase(for: overflow.to, in: names))
    }
    check(overflow.regions, at: "cdn.overflow.regions")
  }
}
