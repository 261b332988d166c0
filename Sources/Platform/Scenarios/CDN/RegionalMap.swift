/// Which edge sites each regional cache serves: those that name it, or blocks of neighbours, as equal as they can be.
package struct RegionalMap: Sendable, Equatable {
  /// The regional cache of each site.
  private let regionals: [Int]
  /// Regional caches that serve at least one simulated site: the first ones.
  package let kept: Int

  package init(scenario: Scenario) {
    let (all, sites) = (scenario.regionalCount, scenario.cdn.edge.sites)
    let names = scenario.cdn.regional == nil ? [] : scenario.namedRegionals
    regionals =
      names.isEmpty
      ? (0..<sites).map { $0 * all / sites } : scenario.cdn.edge.listed.map { names.firstIndex(of: $0.regional) ?? 0 }
    kept = all == 0 ? 0 : regionals.prefix(scenario.simulatedEdgeSites).reduce(0) { max($0, $1 + 1) }
  }

  /// The regional cache of a site.
  package func regional(of site: Int) -> Int { regionals[site] }

  /// The sites of a regional cache, simulated or not.
  package func sites(of regional: Int) -> [Int] { regionals.indices.filter { regionals[$0] == regional } }
}
