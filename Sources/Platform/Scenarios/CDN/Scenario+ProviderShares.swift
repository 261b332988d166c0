package import TextFormats

/// A provider's share of the viewers of one region.
package struct RegionShare: SettingsGroup, Equatable {
  package var region = ""
  package var share = 0.0

  package init() {}

  package static var settings: SettingsTable<RegionShare> {
    SettingsTable<RegionShare>("A vendor's share of the viewers of one region.")
      .text("region", \.region, "Its name, as the sites in 'cdn.edge.sites' have it.")
      .fraction("share", \.share, "Share of its viewers.")
      .required("region", "share")
  }
}

extension Scenario {
  /// The providers that take a share of a site's viewers at all times, as places among `providerPoints`.
  ///
  /// Without own sites, the shares add up to 1.
  package func providerShares(ofSite site: Int) -> [(point: Int, share: Double)] {
    var shares = givenShares(in: region(ofSite: site))
    if !cdn.edge.ownsSites, !shares.isEmpty {
      let named = overflowProvider ?? 0
      let takesRest = shares[named] == nil && cdn.givenOverflow?.share ?? 0 == 0
      let number = takesRest ? named : shares.firstIndex(of: nil) ?? named
      let others = shares.indices.reduce(0) { $0 + ($1 == number ? 0 : shares[$1] ?? 0) }
      shares[number] = 1 - others
    }
    return zip(cdn.providers, shares).compactMap { provider, share in
      guard let share, share > 1e-9 else { return nil }
      return providerPoint(named: provider.name, site: site).map { ($0, share) }
    }
  }

  /// For each provider, the place among `providerPoints` of its contract for a site.
  package func providerPoints(ofSite site: Int) -> [Int] {
    cdn.providers.compactMap { providerPoint(named: $0.name, site: site) }
  }

  /// The places among `providerPoints` that serve some of a site's viewers while no provider fails.
  package func usedProviderPoints(ofSite site: Int) -> [Int] {
    let overflow = cdn.edge.ownsSites ? overflowPoint(ofSite: site) : nil
    return providerShares(ofSite: site).map(\.point) + [overflow].compactMap(\.self)
  }

  private var overflowProvider: Int? {
    cdn.givenOverflow.flatMap { overflow in cdn.providers.firstIndex { overflow.to.isEmpty || $0.name == overflow.to } }
  }

  /// By provider; `nil` where the scenario gives it no share.
  private func givenShares(in region: String) -> [Double?] {
    var shares = cdn.providers.map { $0.regionShares.first { $0.region == region }?.share ?? $0.share }
    if let overflow = cdn.givenOverflow, let number = overflowProvider, overflow.share > 0,
      overflow.regions.isEmpty || overflow.regions.contains(region)
    {
      shares[number] = (shares[number] ?? 0) + overflow.share
    }
    return shares
  }

  /// Checks that the shares of each region leave nobody out, and count nobody twice.
  func checkProviderShares(_ report: (String, String, String?) -> Void) {
    guard let last = cdn.providers.lastIndex(where: { $0.share != nil || !$0.regionShares.isEmpty }) else { return }
    let key = "cdn.providers[\(last)].\(cdn.providers[last].share == nil ? "region_shares" : "share")"
    for region in Set((0..<max(1, cdn.edge.listed.count)).map(region(ofSite:))).sorted() {
      let shares = givenShares(in: region)
      let sum = shares.reduce(0) { $0 + ($1 ?? 0) }
      let text = NumberText.shortest((sum * 1e6).rounded() / 1e6)
      let message = "the shares of the providers\(region.isEmpty ? "" : " in '\(region)'") add up to \(text)"
      if sum > 1 + 1e-6 { return report(key, message + ", which is more than all viewers", nil) }
      if sum < 1 - 1e-6, !cdn.edge.hasSites, !shares.contains(nil) {
        return report(key, message + ", and no site serves the rest", "omit the share of the one that takes the rest")
      }
    }
  }
}
