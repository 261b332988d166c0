package import Scenarios
import SimEngine

/// What the viewers of one region have in common: their accesses and devices, and what they choose from.
package final class RegionalAudience: Sendable {
  let viewers: ViewerSettings
  /// Relative request weight of each title.
  let popularity: [Double]
  /// Draws titles in proportion to it.
  let titles: AliasTable
  /// The new title that only they want, if there is one.
  let ownPremiere: Int?
  /// Whether each title belongs to another region; empty where none does.
  let isForeign: [Bool]

  func watches(_ title: Int) -> Bool { isForeign.isEmpty || !isForeign[title] }

  /// The viewers of a scenario without regions.
  init(_ viewers: ViewerSettings, _ catalog: Catalog) {
    self.viewers = viewers
    popularity = catalog.popularity.weights
    titles = catalog.popularity.ranks
    ownPremiere = nil
    isForeign = []
  }

  private init(_ viewers: ViewerSettings, popularity: [Double], isForeign: [Bool], ownPremiere: Int?, regular: Int) {
    self.isForeign = isForeign
    self.viewers = viewers
    self.popularity = popularity
    titles = AliasTable(weights: Array(popularity.prefix(regular)))
    self.ownPremiere = ownPremiere
  }

  /// The viewers of each region, in the order of the scenario; those of all sites where there are no regions.
  static func all(_ scenario: Scenario, _ catalog: Catalog) -> [RegionalAudience] {
    if scenario.regions.isEmpty { return [RegionalAudience(scenario.viewers, catalog)] }
    let regular = catalog.regularCount
    // Titles that one region has to itself, by its number; the same whatever else the scenario says.
    var stream = RandomStream(
      StreamKey(seed: UInt64(scenario.seed), replication: catalog.replication, entity: "catalog", purpose: "regions"))
    var owners = (0..<regular).map { _ -> Int? in
      var draw = stream.uniform()
      for (number, region) in scenario.regions.enumerated() {
        if draw < region.ownTitles, scenario.viewers.recording == nil { return number }
        draw -= region.ownTitles
      }
      return nil
    }
    for title in owners.indices { if let next = catalog.nextEpisode(of: title) { owners[next] = owners[title] } }
    var premieres = regular + (scenario.viewers.premiere == nil ? 0 : 1)
    return scenario.regions.enumerated().map { number, region in
      var viewers = scenario.viewers
      for (place, weight) in region.access.enumerated() { viewers.access[place].share = weight }
      for (place, weight) in region.devices.enumerated() { viewers.devices[place].share = weight }
      var popularity = catalog.popularity.weights
      var isForeign = owners.map { $0 != nil && $0 != number }
      for title in 0..<regular where isForeign[title] { popularity[title] = 0 }
      // A region to which nothing is left watches what all do.
      if popularity.allSatisfy({ $0 == 0 }) { (popularity, isForeign) = (catalog.popularity.weights, []) }
      defer { if region.premiere != nil { premieres += 1 } }
      return RegionalAudience(
        viewers, popularity: popularity, isForeign: isForeign, ownPremiere: region.premiere == nil ? nil : premieres,
        regular: regular)
    }
  }
}

extension Scenario {
  /// The place of a site's region among `regions`; 0 where there are none.
  package func regionNumber(ofSite site: Int) -> Int {
    let name = region(ofSite: site)
    return regions.firstIndex { $0.name == name } ?? 0
  }

  /// Premieres of single regions, in their order in the catalog.
  package var ownPremieres: [PremiereSettings] { regions.compactMap(\.premiere) }
}
