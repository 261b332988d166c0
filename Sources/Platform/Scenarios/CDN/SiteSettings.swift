package import SimEngine
package import TextFormats

/// An edge site that is described by itself, in a list or a table (`cdn.edge.sites`): a property a key, or a column.
///
/// What is left out is as `cdn.edge` and `network` have it for all sites.
package struct SiteSettings: SettingsGroup, Equatable {
  /// Its name in results, failures and other tables; empty for `edge-` and its number.
  package var name = ""
  /// The region that it lies in; empty where regions make no difference.
  package var region = ""
  /// Its share of the viewers; `nil` where all sites have as many.
  package var share: Double?
  /// Disk of its cache.
  package var diskBytes: Int64?
  /// Servers of its cache.
  package var servers: Int?
  /// Capacity of the link that its viewers share.
  var linkBitsPerSecond: Int64?
  /// Capacity of the link over which it fetches and fills.
  package var backhaulBitsPerSecond: Int64?
  /// One way between the site and what stands above it.
  package var latency: SimDuration?
  /// Where it lies, in degrees.
  package var latitude: Double?
  /// See `latitude`.
  package var longitude: Double?
  /// Name of the regional cache that it asks; empty where caches serve blocks of sites by number.
  package var regional = ""
  /// Names of the sites where its viewers are best off without it, the best first; empty for the nearest ones.
  package var neighbours: [String] = []

  /// One of equal sites.
  package init() {}

  /// A site with a name.
  init(name: String, share: Double? = nil, diskBytes: Int64? = nil) {
    self.name = name
    self.share = share
    self.diskBytes = diskBytes
  }

  /// The keys of an item of `cdn.edge.sites`, and the columns of its table.
  package static var settings: SettingsTable<SiteSettings> {
    SettingsTable<SiteSettings>("An edge site; omitted keys come from 'cdn.edge' and 'network'.")
      .text("name", \.name, "Name in results, failures and tables; if omitted, edge- and its number.")
      .text("region", \.region, "Its region.")
      .value(
        "share", \.share, .optional(.fraction(0...1e15), initial: 1),
        "Its share of the viewers: fractions that add up to 1, or weights of which some exceed 1; if omitted for "
          + "all sites, equal."
      )
      .marked(.assumption)
      .value(
        "disk", \.diskBytes, .optional(.quantity(.byteSize, 0...1_000_000_000_000_000_000), initial: 0),
        "Disk size of its cache."
      )
      .value("servers", \.servers, .optional(.integer(1...250), initial: 1), "Servers of its cache.")
      .value(
        "link", \.linkBitsPerSecond, .optional(.quantity(.bitRate, 1_000...1_000_000_000_000_000), initial: 1_000),
        "Capacity of its link; if omitted, 'network.edge_link'."
      )
      .value(
        "backhaul", \.backhaulBitsPerSecond,
        .optional(.quantity(.bitRate, 1_000...1_000_000_000_000_000), initial: 10_000_000_000),
        "Capacity of its link to the upstream tier; if omitted, 'network.backhaul_link'."
      )
      .value(
        "latency", \.latency,
        .optional(
          SettingsCodec.quantity(.duration, 100_000...10_000_000_000)
            .map({ SimDuration(nanoseconds: $0) }, { $0.nanoseconds }), initial: .milliseconds(15)),
        "One-way latency to its upstream tier; if omitted, 'network.backhaul_latency'."
      )
      .value("latitude", \.latitude, .optional(.number(-90...90), initial: 0), "Latitude in degrees north.")
      .value("longitude", \.longitude, .optional(.number(-180...180), initial: 0), "Longitude in degrees east.")
      .text(
        "regional", \.regional,
        "Name of its regional cache; if omitted for all sites, each cache serves a block of sites."
      )
      .texts(
        "neighbours", \.neighbours, 0...1_000,
        "Failover sites in order of preference; if omitted, the nearest ones, or without coordinates those of the "
          + "same region, then by number.")
  }
}

extension SiteSettings {
  /// What speaks against a list of sites, beside what is wrong with single values.
  static func contradictions(_ sites: [SiteSettings], _ places: SettingsPlaces) -> [InputDiagnostic] {
    var findings: [InputDiagnostic] = []
    var known: [String: Int] = [:]
    for (number, site) in sites.enumerated() {
      let name = site.name.isEmpty ? EdgeSettings.name(ofSite: number) : site.name
      if let first = known[name] {
        let key = site.name.isEmpty ? "sites[\(first)].name" : "sites[\(number)].name"
        findings.append(
          places.finding(
            key, "two sites are called '\(name)'", suggestion: "the other one is \(places["sites[\(first)]"])"))
      }
      known[name] = known[name] ?? number
      if name == "all" {
        findings.append(places.finding("sites[\(number)].name", "'all' stands for all sites together"))
      }
      if (site.latitude == nil) != (site.longitude == nil) {
        let (missing, given) = site.latitude == nil ? ("latitude", "longitude") : ("longitude", "latitude")
        findings.append(
          places.finding(
            "sites[\(number)].\(given)", "latitude and longitude must be given together", suggestion: "add '\(missing)'"
          ))
      }
    }
    for key in ["share", "latitude", "regional"] {
      let given = sites.map { site in
        key == "share" ? site.share != nil : key == "latitude" ? site.latitude != nil : !site.regional.isEmpty
      }
      if given.contains(true), let number = given.firstIndex(of: false) {
        findings.append(
          places.finding(
            "sites[\(number)].\(key)", "this site has no '\(key)', but others have",
            suggestion: "give it for all sites or for none"))
      }
    }
    for (number, site) in sites.enumerated() {
      for (place, neighbour) in site.neighbours.enumerated() where known[neighbour] == nil || known[neighbour] == number
      {
        findings.append(
          places.finding(
            "sites[\(number)].neighbours[\(place)]",
            known[neighbour] == nil ? "there is no site '\(neighbour)'" : "a site is not its own neighbour",
            suggestion: NameSuggestion.phrase(for: neighbour, in: sites.map(\.name))))
      }
    }
    warnOfLetterCase(sites, places)
    return findings + contradictionsOfShares(sites, places)
  }

  /// Warns of names that differ only in letter case, since each spelling makes a site, region or cache of its own.
  private static func warnOfLetterCase(_ sites: [SiteSettings], _ places: SettingsPlaces) {
    let columns = [("name", sites.map(\.name)), ("region", sites.map(\.region)), ("regional", sites.map(\.regional))]
    for (key, names) in columns {
      var spellings: [String: String] = [:]
      for (number, name) in names.enumerated() {
        guard let other = spellings.updateValue(name, forKey: name.lowercased()), other != name else { continue }
        InputWarnings.post(
          places["sites[\(number)].\(key)"], "'\(name)' and '\(other)' differ only in letter case, and count as two",
          suggestion: "if they are one, spell them alike")
        break
      }
    }
  }

  /// Shares are parts of 1 or weights; parts that do not make a whole are a mistake.
  private static func contradictionsOfShares(_ sites: [SiteSettings], _ places: SettingsPlaces) -> [InputDiagnostic] {
    let shares = sites.compactMap(\.share)
    guard shares.count == sites.count, let first = shares.first else { return [] }
    let sum = shares.reduce(0, +)
    if sum == 0 { return [places.finding("sites", "no site has a share above 0")] }
    // Rounded to three places, each may be off by half of the last one.
    let tolerance = 0.005 + 0.0005 * Double(shares.count)
    if shares.contains(where: { $0 > 1 }) || shares.allSatisfy({ $0 == first }) || abs(sum - 1) <= tolerance {
      return []
    }
    let text = NumberText.shortest((sum * 10_000).rounded() / 10_000)
    return [
      places.finding(
        "sites[\(sites.count - 1)].share", "the shares add up to \(text), not to 1",
        suggestion: "use fractions that add up to 1, or weights like 3, 2, 1")
    ]
  }
}
