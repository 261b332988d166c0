import Scenarios

/// The live segments that caches without request coalescing fetch again while their first fetch is in flight.
///
/// Visits make one fetch for each cache and segment. The further ones are a share of the other requests, which depends on
/// the time of a fetch and on how closely the players ask together.
package struct RepeatedFetches: Sendable {
  /// By kind of cache.
  private let shares: [PlatformLink.Kind: Double]

  var areMeasured: Bool { !shares.isEmpty }

  /// - Parameter shares: none for a platform that shares every fetch.
  package init(shares: [PlatformLink.Kind: Double] = [:]) { self.shares = shares }

  /// The traffic of visits with these fetches.
  package func added(to visits: TrafficAccounts) -> TrafficAccounts {
    guard areMeasured else { return visits }
    let topology = visits.topology
    var result = visits
    result.rows = visits.rows.map { visited in
      var row = visited
      // A cache comes after those that ask it, so it also gets their further fetches.
      for link in topology.caches {
        let first = row[link].liveFetched
        guard let share = shares[topology.links[link].kind], first > 0 else { continue }
        topology.setLiveFetched(first + share * max(0, row[link].live - first), of: link, in: &row)
      }
      topology.sumSharedLinks(in: &row)
      return row
    }
    return result
  }
}

extension Scenario {
  /// The kinds of caches at which every request for a live segment in flight goes upstream.
  package var cachesWithoutLiveCoalescing: [PlatformLink.Kind] {
    guard hasLiveViewers else { return [] }
    let atEdge = cdn.edge.ownsSites && (!cdn.edge.cache.coalesces || cdn.edge.live.coalescing == .none)
    let kinds: [(kind: PlatformLink.Kind, isUnshared: Bool)] = [
      (.edge, atEdge), (.regional, cdn.regional?.tier.cache.coalesces == false),
      (.shield, cdn.shield?.cache.coalesces == false),
    ]
    return kinds.filter(\.isUnshared).map(\.kind)
  }
}
