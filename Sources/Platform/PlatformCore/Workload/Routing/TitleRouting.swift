package import Scenarios
import SimEngine

/// Where `cdn.hot_titles` sends the sessions of each simulated site, whether they are played or visits.
package final class TitleRouting: Sendable {
  /// By site.
  let hotSets: [HotSets]
  /// Those of all distinct hot sets.
  package let changes: [HotSetChange]
  /// By site and side: the place of the provider; `nil` for the edge.
  private let providers: [[Int?]]

  /// `nil` if every title is on the edge.
  init?(_ generator: GeneratedDemand, demand: any DemandSource) {
    let scenario = generator.scenario
    guard let settings = scenario.titleRouting else { return nil }
    let sites = 0..<scenario.simulatedEdgeSites
    var known: [[Double]: HotSets] = [:]
    var changes: [HotSetChange] = []
    hotSets = sites.map { site in
      let counts = demand.playCounts(forSite: site)
      if let sets = known[counts.name] { return sets }
      let sets = HotSets(settings, generator, site: site, counts: counts)
      known[counts.name] = sets
      changes += sets.changes
      return sets
    }
    self.changes = changes
    providers = sites.map { site in
      TitleSide.allCases.map { scenario.providerPoint(of: $0, site: site).map { sites.count + $0 } }
    }
  }

  package func provider(of side: TitleSide, site: Int) -> Int? { providers[site][side.rawValue] }

  /// The provider of a session that begins at a time; `nil` if it goes to the edge.
  func provider(ofTitle title: Int, site: Int, at time: SimTime) -> Int? {
    hotSets[site].side(of: title, at: time).flatMap { provider(of: $0, site: site) }
  }

  /// Whether a place serves one of the sides to a site's viewers.
  func isProvider(_ place: Int, ofSite site: Int) -> Bool { providers[site].contains(place) }
}
