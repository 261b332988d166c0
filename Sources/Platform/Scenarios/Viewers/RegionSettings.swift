package import TextFormats

/// A region whose viewers live by their own clock, and watch in their own way; sites say in which they lie.
///
/// What is left out is as `viewers` has it.
package struct RegionSettings: SettingsGroup, Equatable {
  /// Its name, as sites have it.
  package var name = ""
  /// Hours by which its clocks are ahead of the scenario's.
  package var timeZone = 0.0
  /// Relative arrival rate at each full hour of its own clock; empty for that of all viewers.
  package var diurnal: [Double] = []
  /// Weights of the classes of `viewers.access`; empty for theirs.
  package var access: [Double] = []
  /// Weights of the classes of `viewers.devices`; empty for theirs.
  package var devices: [Double] = []
  /// Share of the titles that only its viewers watch.
  package var ownTitles = 0.0
  /// A new title that only its viewers want; its time is that of the region's clock.
  package var premiere: PremiereSettings?

  /// One like all others.
  package init() {}

  /// The table of one of `regions`.
  package static var settings: SettingsTable<RegionSettings> {
    SettingsTable<RegionSettings>("A region with its own viewing habits; omitted keys come from 'viewers'.")
      .text("name", \.name, "Name, as used by the sites in 'cdn.edge.sites'.")
      .number("time_zone", \.timeZone, -24...24, "Offset of its local time from the scenario's, in hours.")
      .value(
        "diurnal", \.diurnal, DailyCurve.codec(count: 0...24),
        "Daily curve: a name, or the relative arrival rate at each full hour of local time."
      )
      .numbers("access", \.access, count: 0...16, 0...1_000_000, "Weights of the classes of 'viewers.access'.")
      .numbers("devices", \.devices, count: 0...32, 0...1_000_000, "Weights of the classes of 'viewers.devices'.")
      .fraction("own_titles", \.ownTitles, 0...1, "Share of the titles that only its viewers watch.")
      .optionalGroup(
        "premiere", \.premiere,
        "A regional premiere, in local time; its sessions are those of the region."
      )
      .required("name")
      .check { region, places in
        if !region.diurnal.isEmpty, region.diurnal.count != 24 || region.diurnal.allSatisfy({ $0 == 0 }) {
          return [places.finding("diurnal", "needs 24 values, at least one above 0")]
        }
        return []
      }
  }
}

extension Scenario {
  /// What speaks against the regions.
  func contradictionsOfRegions(_ object: (String, String, String?) -> Void) {
    guard !regions.isEmpty else { return }
    let names = regions.map(\.name)
    for (number, region) in regions.enumerated() {
      let key = "regions[\(number)]"
      if names.firstIndex(of: region.name) != number {
        object("\(key).name", "two regions are called '\(region.name)'", nil)
      }
      if !cdn.edge.listed.contains(where: { $0.region == region.name }) {
        object("\(key).name", "no site is in '\(region.name)'", "sites have a 'region' in 'cdn.edge.sites'")
      }
      for (classes, weights, what) in [
        (viewers.access.count, region.access, "access"), (viewers.devices.count, region.devices, "devices"),
      ] where !weights.isEmpty && (weights.count != classes || weights.allSatisfy { $0 == 0 }) {
        object("\(key).\(what)", "'viewers.\(what)' has \(classes) classes, and each needs a weight here", nil)
      }
    }
    for (number, site) in cdn.edge.listed.enumerated() where !names.contains(site.region) {
      object(
        "cdn.edge.sites[\(number)].region", "there is no region '\(site.region)'",
        NameSuggestion.phrase(for: site.region, in: names) ?? "'regions' has \(names.joined(separator: ", "))")
    }
    if regions.reduce(0, { $0 + $1.ownTitles }) > 1 {
      object("regions", "'own_titles' add up to more than the catalog", "'own_titles' are shares of all titles")
    }
  }
}
