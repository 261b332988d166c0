import Scenarios

/// The shares of each site's viewers that providers take at all times, and who takes them while a provider is down.
///
/// The other providers with a share take them, in proportion. Where there is none, they go to their own site, or without
/// own sites to the first provider that works.
struct ProviderShares: Sendable {
  let ownsSites: Bool
  /// Whether no provider has a share anywhere.
  let isEmpty: Bool
  /// By site.
  private let shares: [VisitRouting.Route]
  private let standby: [[Int]]

  /// - Parameters:
  ///   - sites: how many of them are simulated; providers come behind them.
  ///   - fixed: other shares for some vendors, by their numbers; all others divide the rest in proportion.
  init(_ scenario: Scenario, sites: Int, fixing fixed: [Int: Double] = [:]) {
    let ownsSites = scenario.cdn.edge.ownsSites
    self.ownsSites = ownsSites
    shares = (0..<sites).map { site in
      let usual: VisitRouting.Route = scenario.providerShares(ofSite: site).map { (sites + $0.point, $0.share) }
      guard !fixed.isEmpty else { return usual }
      let points = scenario.providerPoints
      let all = scenario.providerPoints(ofSite: site).map { (place: sites + $0, share: fixed[points[$0].number]) }
      let stated = all.compactMap(\.share).reduce(0, +)
      let open = 1 - all.reduce(0) { $0 + ($1.share == nil ? 0 : usual.share(of: $1.place)) }
      let fallback = ownsSites ? nil : all.first { $0.share == nil }?.place
      return all.map { place, share in
        let part = open > 1e-9 ? usual.share(of: place) / open : place == fallback ? 1 : 0
        return (place, share.map { $0 / max(1, stated) } ?? max(0, 1 - stated) * part)
      }.filter { $0.share > 0 }
    }
    standby = (0..<sites).map { ownsSites ? [] : scenario.providerPoints(ofSite: $0).map { sites + $0 } }
    isEmpty = shares.allSatisfy(\.isEmpty)
  }

  /// The providers of a site's viewers, among those that work.
  func route(ofSite site: Int, where works: (Int) -> Bool = { _ in true }) -> VisitRouting.Route {
    if shares[site].allSatisfy({ works($0.place) }) { return shares[site] }
    let working = shares[site].filter { works($0.place) }
    guard !working.isEmpty else { return standby[site].first(where: works).map { [($0, 1)] } ?? [] }
    let factor = shares[site].total / working.total
    return working.map { ($0.place, $0.share * factor) }
  }

  /// The providers of a site's viewers, and the site itself with the rest.
  func all(ofSite site: Int) -> VisitRouting.Route {
    shares[site] + (ownsSites ? [(site, max(0, 1 - shares[site].total))] : [])
  }

  /// The provider of a viewer with a draw from 0 to 1; `nil` for one whom the site serves.
  func provider(ofSite site: Int, draw: Double, where works: (Int) -> Bool = { _ in true }) -> Int? {
    let route = route(ofSite: site, where: works)
    var sum = 0.0
    for (place, share) in route {
      sum += share
      if draw < sum { return place }
    }
    return ownsSites ? nil : route.last?.place
  }
}

extension VisitRouting.Route {
  /// The sum of the shares.
  package var total: Double { reduce(0) { $0 + $1.share } }

  func share(of place: Int) -> Double { first { $0.place == place }?.share ?? 0 }
}
