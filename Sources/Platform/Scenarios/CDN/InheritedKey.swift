/// A key whose value a site inherits unless it states its own.
struct InheritedKey {
  let key: String
  /// Where a site states its own value.
  let siteKey: String
  /// For each listed site, whether it inherits the value.
  let inherits: [Bool]
  /// The key that scales the sites' own values.
  var factor: String?
  /// Whether other parts of the platform use the value too.
  var isShared = false

  /// Why the key has no effect; `nil` if it has one.
  var reasonForNoEffect: String? {
    isShared || inherits.isEmpty || inherits.contains(true) ? nil : "every site has its own value in \(siteKey)"
  }
}

extension Scenario {
  var inheritedKeys: [InheritedKey] {
    func listed(
      _ key: String, as siteKey: String, factor: String? = nil, isShared: Bool = false,
      _ inherits: (SiteSettings) -> Bool
    ) -> InheritedKey {
      InheritedKey(
        key: key, siteKey: "cdn.edge.sites[].\(siteKey)", inherits: cdn.edge.listed.map(inherits), factor: factor,
        isShared: isShared)
    }
    func priced<Price>(_ key: String, _ price: KeyPath<SitePrices, Price?>, isShared: Bool = false) -> InheritedKey {
      InheritedKey(
        key: "cdn.prices.owned.\(key)", siteKey: "cdn.prices.owned.by_site",
        inherits: cdn.prices.owned?.bySite.isEmpty == false ? priceEntries(for: price).map { $0 == nil } : [],
        isShared: isShared)
    }
    let playsBackEnd = !runsCachesOnly && (services != nil || cluster != nil)
    return [
      listed("cdn.edge.disk", as: "disk", factor: "cdn.edge.disk_factor") { $0.diskBytes == nil },
      listed("network.edge_link", as: "link", factor: "network.edge_link_factor") { $0.linkBitsPerSecond == nil },
      listed("cdn.edge.servers", as: "servers") { $0.servers == nil },
      listed("cdn.regional.count", as: "regional", \.regional.isEmpty),
      listed("network.backhaul_latency", as: "latency", isShared: hasLiveViewers || playsBackEnd) { $0.latency == nil },
      priced("edge_server", \.edgeServer), priced("peering", \.peering),
      priced("server_month", \.serverMonth, isShared: cdn.regional != nil || cdn.shield != nil),
      priced("port_per_gbps", \.portPerGbps, isShared: true),
    ]
  }
}
