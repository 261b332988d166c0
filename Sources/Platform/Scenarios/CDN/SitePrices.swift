package import TextFormats

/// The prices of some edge sites, in place of those of `cdn.prices.owned`.
package struct SitePrices: SettingsGroup, Equatable {
  package var sites: [String] = []
  package var regions: [String] = []
  package var edgeServer: Double?
  package var serverMonth: Double?
  package var portPerGbps: Double?
  package var peering: ContractSettings?

  package init() {}

  package static var settings: SettingsTable<SitePrices> {
    SettingsTable<SitePrices>(
      """
      Prices of some edge sites; omitted keys come from their region, or from 'owned'. A site's name goes before its \
      region.
      """
    )
    .texts("sites", \.sites, 0...10_000, "Names of the sites.")
    .texts("regions", \.regions, 0...1_000, "Regions, for all their sites.")
    .value("edge_server", \.edgeServer, .optional(.number(0...1e9), initial: 0), "Purchase price of a server.")
    .value(
      "server_month", \.serverMonth, .optional(.number(0...1e9), initial: 0), "Operation of a server, per month."
    )
    .value("port_per_gbps", \.portPerGbps, .optional(.number(0...1e6), initial: 0), "Monthly price per Gbit/s.")
    .optionalGroup("peering", \.peering, "One contract for the traffic from these sites to viewers; {} is free.")
  }
}

extension Scenario {
  /// For each site, the entry of `cdn.prices.owned.by_site` that gives it a price: the first with its name, or else with its
  /// region.
  package func priceEntries<Price>(for price: KeyPath<SitePrices, Price?>) -> [Int?] {
    var (bySite, byRegion): ([String: Int], [String: Int]) = ([:], [:])
    for (number, entry) in (cdn.prices.owned?.bySite ?? []).enumerated().reversed() where entry[keyPath: price] != nil {
      for site in entry.sites { bySite[site] = number }
      for region in entry.regions { byRegion[region] = number }
    }
    return (0..<cdn.edge.sites).map { site in
      (bySite.isEmpty ? nil : bySite[cdn.edge.name(ofSite: site)])
        ?? (byRegion.isEmpty ? nil : byRegion[region(ofSite: site)])
    }
  }

  /// Returns a function that gives the prices of an owned CDN, with the hardware prices of one site.
  package func ownedPricesBySite() -> (_ site: Int) -> OwnedCDNSettings {
    let general = cdn.prices.owned ?? OwnedCDNSettings()
    guard !general.bySite.isEmpty else { return { _ in general } }
    let own = [\SitePrices.edgeServer, \.serverMonth, \.portPerGbps].map { price in
      priceEntries(for: price).map { $0.flatMap { general.bySite[$0][keyPath: price] } }
    }
    return { site in
      var prices = general
      prices.edgeServer = own[0][site] ?? prices.edgeServer
      prices.serverMonth = own[1][site] ?? prices.serverMonth
      prices.portPerGbps = own[2][site] ?? prices.portPerGbps
      return prices
    }
  }

  /// Checks the names in `cdn.prices.owned.by_site`.
  func checkSitePrices(_ report: (String, String, String?) -> Void) {
    guard let entries = cdn.prices.owned?.bySite, !entries.isEmpty, cdn.edge.ownsSites else { return }
    let sites = (0..<cdn.edge.sites).map(cdn.edge.name(ofSite:))
    let known = Set(sites)
    for (number, entry) in entries.enumerated() {
      let key = "cdn.prices.owned.by_site[\(number)]"
      for (place, site) in entry.sites.enumerated() where !known.contains(site) {
        report("\(key).sites[\(place)]", "there is no site '\(site)'", NameSuggestion.phrase(for: site, in: sites))
      }
      for (place, region) in entry.regions.enumerated() {
        check(region: region, at: "\(key).regions[\(place)]", report)
      }
      if entry.sites.isEmpty, entry.regions.isEmpty {
        report(key, "these prices apply to no site", "\"sites\": [\"\(sites[0])\"], or \"regions\"")
      }
      if entry.peering?.regions.isEmpty == false {
        report("\(key).peering.regions", "this contract covers all sites of its entry", "remove it")
      }
    }
  }
}
