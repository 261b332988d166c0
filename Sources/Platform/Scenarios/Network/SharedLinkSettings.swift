package import TextFormats

/// A link that the viewers of several edge sites share, behind the link of each: a metro ring, a transit port, a peering.
package struct SharedLinkSettings: SettingsGroup, Equatable {
  /// Its name in results.
  package var name = ""
  /// What it carries.
  package var bitsPerSecond: Int64 = 100_000_000_000
  /// Names of the sites behind it.
  var sites: [String] = []
  /// Regions all of whose sites are behind it.
  var regions: [String] = []
  /// What it is paid for; `nil` where it costs nothing of its own.
  package var contract: ContractSettings?

  /// 100 Gbit/s for nobody.
  package init() {}

  /// The table of one of `network.shared_links`.
  package static var settings: SettingsTable<SharedLinkSettings> {
    SettingsTable<SharedLinkSettings>("A link that several edge sites share: a metro ring, a transit port, a peering.")
      .text("name", \.name, "Name in the results.")
      .bitRate("capacity", \.bitsPerSecond, 1_000...1_000_000_000_000_000, "Capacity towards viewers.")
      .texts("sites", \.sites, 0...10_000, "Names of the sites behind it.")
      .texts("regions", \.regions, 0...1_000, "Regions all of whose sites are behind it.")
      .optionalGroup("contract", \.contract, "Monthly contract, for example by the 95th percentile rate.")
      .marked(.assumption, .prefix(""))
      .required("name", "capacity")
  }
}

/// A shared link as far as the sites behind it are simulated.
package struct SimulatedLink: Sendable {
  package let settings: SharedLinkSettings
  /// The simulated sites behind it.
  package let members: [Int]
  /// Share of the viewers behind it who are simulated.
  package let keptShare: Double
  /// What it carries to these, in bit/s.
  package var capacity: Double { Double(settings.bitsPerSecond) * keptShare }
}

extension Scenario {
  /// The shared links; a platform without own sites has none.
  package var ownSharedLinks: [SharedLinkSettings] { cdn.edge.ownsSites ? network.sharedLinks : [] }

  /// The shared links with simulated sites behind them.
  package var simulatedLinks: [SimulatedLink] {
    ownSharedLinks.compactMap { link in
      let members = (0..<cdn.edge.sites).filter {
        link.sites.contains(cdn.edge.name(ofSite: $0)) || link.regions.contains(region(ofSite: $0))
      }
      let kept = members.filter { $0 < simulatedEdgeSites }
      return kept.isEmpty ? nil : SimulatedLink(settings: link, members: kept, keptShare: keptShare(of: members))
    }
  }

  /// What speaks against the links that sites share.
  func contradictionsOfSharedLinks(_ object: (String, String, String?) -> Void) {
    if network.sharedLinks.isEmpty { return }
    let sites = (0..<cdn.edge.sites).map { cdn.edge.name(ofSite: $0) }
    let regions = cdn.edge.listed.map(\.region).filter { !$0.isEmpty }
    let links = network.sharedLinks.map(\.name)
    for (number, link) in network.sharedLinks.enumerated() {
      let key = "network.shared_links[\(number)]"
      if links.firstIndex(of: link.name) != number { object("\(key).name", "two links are called '\(link.name)'", nil) }
      for (place, site) in link.sites.enumerated() where !sites.contains(site) {
        object("\(key).sites[\(place)]", "there is no site '\(site)'", NameSuggestion.phrase(for: site, in: sites))
      }
      for (place, region) in link.regions.enumerated() where !regions.contains(region) {
        object(
          "\(key).regions[\(place)]", "no site is in a region '\(region)'",
          NameSuggestion.phrase(for: region, in: regions))
      }
      if link.sites.isEmpty && link.regions.isEmpty {
        object(key, "no site is behind it", "\"sites\": [\"\(sites[0])\"], or \"regions\"")
      }
    }
  }
}
