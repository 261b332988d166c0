import Advice
import Reporting
import ScenarioFiles
import Scenarios
import TextFormats

extension ScenarioChange {
  /// Gives some vendors, or the own sites, a share of the viewers; the others divide the rest in proportion.
  package mutating func split(_ wanted: [(name: String, share: Double)]) throws {
    let cdn = scenario.cdn
    guard !cdn.providers.isEmpty else { throw error("the scenario has no vendor", "add one to cdn.providers") }
    let names = cdn.providers.map(\.name) + ["own"]
    let own = cdn.providers.count
    var fixed = [Double?](repeating: nil, count: names.count)
    for (name, share) in wanted {
      guard let number = names.firstIndex(of: name) else { throw unknown("vendor", name, among: names) }
      guard fixed[number] == nil else { throw error("'\(name)' is given twice") }
      fixed[number] = share
    }
    let ownsSites = fixed[own].map { $0 > 0 } ?? cdn.edge.ownsSites
    let hasSites = file.document.root["cdn"]?["edge"]?["sites"]?.value != 0
    guard hasSites || !ownsSites else {
      throw error("the scenario has no sites of its own", "add --change cdn.edge.sites=2, or a second file with sites")
    }
    if !ownsSites { fixed[own] = 0 }
    guard let shares = completing(fixed, like: currentShares) else {
      throw error("the shares add up to \(DisplayNumber.percent(wanted.reduce(0) { $0 + $1.share })), not to 100 %")
    }
    var edits = keepingRegionShares(beside: shares, ownsSites: ownsSites)
    for (number, vendor) in cdn.providers.enumerated() where shares[number] > 0 || vendor.share != nil {
      edits.set("cdn.providers.\(number).share", .number(shares[number]))
    }
    if let overflow = cdn.givenOverflow, overflow.share > 0, overflow.regions.isEmpty || !ownsSites {
      edits.set("cdn.overflow.share", 0)
    }
    if scenario.titleRouting != nil {
      edits.set("cdn.hot_titles", .null)
      remarks.append("The shares replace the routing by title (cdn.hot_titles).")
    }
    if ownsSites != cdn.edge.ownsSites { edits.set("cdn.edge.owned", .flag(ownsSites)) }
    let words = wanted.map { name, share in
      let isOwn = names.firstIndex(of: name) == own
      let place = isOwn ? "own sites" : name
      return isOwn && share == 0 ? "no own sites" : "\(DisplayNumber.percent(share)) of the viewers at \(place)"
    }
    try apply(edits, Purchase.list(words))
  }

  /// The share of each vendor outside the regions that have their own, and then that of the own sites.
  private var currentShares: [Double] {
    var general = scenario
    for site in general.cdn.edge.listed.indices { general.cdn.edge.listed[site].region = "" }
    var shares = general.cdn.providers.map { _ in 0.0 }
    for (point, share) in general.providerShares(ofSite: 0) { shares[general.providerPoints[point].number] = share }
    return shares + [max(0, 1 - shares.reduce(0, +))]
  }

  /// Fills in the open shares in proportion to some weights; `nil` if they cannot add up to 1.
  ///
  /// If none has a weight, the rest goes to the own sites, or else to the vendor for overflow.
  private func completing(_ fixed: [Double?], like weights: [Double]) -> [Double]? {
    let rest = 1 - fixed.compactMap(\.self).reduce(0, +)
    guard rest > Self.shareRounding else { return rest > -Self.shareRounding ? fixed.map { $0 ?? 0 } : nil }
    let open = fixed.indices.filter { fixed[$0] == nil }
    let overflow = scenario.cdn.providers.firstIndex { $0.name == scenario.cdn.overflow?.to } ?? 0
    guard let fallback = ([fixed.count - 1, overflow] + open).first(where: open.contains) else { return nil }
    let total = open.reduce(0) { $0 + weights[$1] }
    return fixed.indices.map { number in
      let part = total > 1e-9 ? weights[number] / total : number == fallback ? 1 : 0
      return fixed[number] ?? (rest * part).rounded(toDigits: 12)
    }
  }

  /// Where the new shares would not add up with a region's own, the other vendors divide the rest of that region.
  private mutating func keepingRegionShares(beside shares: [Double], ownsSites: Bool) -> ScenarioEdits {
    let vendors = scenario.cdn.providers
    let regions = vendors.flatMap(\.regionShares).map(\.region).withoutRepeats
    var counts = vendors.map(\.regionShares.count)
    var edits = ScenarioEdits()
    for region in regions {
      let stated = vendors.map { vendor in vendor.regionShares.first { $0.region == region }?.share }
      let sum = zip(stated, shares).reduce(0) { $0 + ($1.0 ?? $1.1) }
      guard sum > 1 + 1e-9 || !ownsSites && sum < 1 - 1e-9, let local = completing(stated + [0], like: shares) else {
        continue
      }
      for number in vendors.indices where stated[number] == nil {
        let entry: JSONValue = ["region": .text(region), "share": .number(local[number])]
        edits.set("cdn.providers.\(number).region_shares.\(counts[number])", entry)
        counts[number] += 1
      }
    }
    let place = regions.count > 3 ? "\(regions.count) regions" : Purchase.list(regions)
    if !regions.isEmpty { remarks.append("The region_shares of \(place) stay as they are.") }
    return edits
  }
}
