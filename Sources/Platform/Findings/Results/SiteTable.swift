import Scenarios

/// sites.csv: where sites lie and what they have, for scenarios that describe them one by one.
extension Scenario {
  /// The table; none where all sites are equal.
  func siteTables(simulated: Int) -> [ComponentTable] {
    guard !cdn.edge.listed.isEmpty, cdn.edge.ownsSites else { return [] }
    let shares = cdn.edge.siteShares
    var table = ComponentTable(.sites)
    for (number, site) in cdn.edge.listed.prefix(simulated).enumerated() {
      let cache = cdn.edge.cache(ofSite: number)
      table.rows.append([
        .text(cdn.edge.name(ofSite: number)), .text(site.region),
        .number(shares[number] / Double(cdn.edge.sites)), .number(site.latitude),
        .number(site.longitude), .number(Double(edgeBitsPerSecond(ofSite: number)) / 1e9), .integer(cache.diskBytes),
        .integer(Int64(cache.servers)), .text(site.regional),
      ])
    }
    return [table]
  }
}
