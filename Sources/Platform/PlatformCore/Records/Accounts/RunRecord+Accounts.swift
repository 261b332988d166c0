import CDNModel
import Scenarios
import SimEngine

extension RunRecord {
  /// The accounts of the run itself.
  package func accounts(in grid: ObservationGrid) -> TrafficAccounts {
    let moments = origin.snapshots.map(\.at)
    let periods = grid.accounts.map { ($0.start.map { moments[$0] } ?? .zero)..<moments[$0.end] }
    if let visitAccounts {
      return visitAccounts.resampled(
        to: periods.filter { $0.lowerBound >= visitAccounts.periods.first?.lowerBound ?? reached })
    }
    let topology = Topology(scenario)
    guard !sites.isEmpty else { return TrafficAccounts(topology: topology, periods: [], rows: []) }
    var accounts = TrafficAccounts(topology, periods: periods) { link in
      grid.accounts.map { span in
        var entry = totals(of: link, at: span.end)
        if let start = span.start { entry.add(totals(of: link, at: start), times: -1) }
        return entry
      }
    }
    // Players are counted where they are served, so a provider's traffic is attributed to its sites by their shares.
    for (provider, point) in zip(topology.providers, scenario.providerPoints)
    where scenario.titleRouting?.uses(point.provider.name) != true {
      let number = topology.links[provider].number
      var weights = topology.sites.map { site in
        topology.shares[site] * (scenario.providerShares(ofSite: site).first { $0.point == number }?.share ?? 0)
      }
      if weights.allSatisfy({ $0 == 0 }) {
        weights = topology.sites.map { scenario.overflowPoint(ofSite: $0) == number ? topology.shares[$0] : 0 }
      }
      let sum = weights.reduce(0, +)
      for period in periods.indices where sum > 0 {
        for site in topology.sites {
          accounts.rows[period][site].demand += accounts.rows[period][provider].sent * weights[site] / sum
        }
        accounts.rows[period][provider].demand = 0
      }
    }
    return accounts
  }

  /// The running totals of a link at a snapshot.
  private func totals(of link: Int, at index: Int) -> LinkTraffic {
    var entry = LinkTraffic()
    var cache = CacheTally()
    let number = link - sites.count - providers.count
    if number < 0 {
      let totals = (link < sites.count ? sites[link].snapshots : providers[link - sites.count].snapshots)[index].totals
      entry.sent = Double(totals.carriedBytes)
      entry.demand = entry.sent
      entry.possible = totals.possibleBytes
      entry.filled = Double(totals.fills.bytes)
      cache = totals.cache
    } else {
      let tier =
        number < regionals.count ? regionals[number].snapshots : number == regionals.count ? shield?.snapshots : nil
      let egress = tier?[index].totals.link ?? origin.snapshots[index].totals.link
      entry.sent = Double(egress.carriedBytes)
      entry.possible = egress.possibleBytes
      cache = tier?[index].totals.cache ?? cache
    }
    entry.fetched = Double(cache[.fetchedBytes])
    entry.stored = Double(cache[.writtenBytes])
    return entry
  }

  /// The live traffic of each link in the measured period of a played run.
  func liveTraffic(_ topology: Topology) -> [LinkTraffic] {
    let cut = origin.snapshots.map(\.at).endOfWarmup(scenario.warmup)
    let observations =
      (sites + providers).map(\.observations) + (regionals + [shield].compactMap(\.self)).map(\.observations)
    var row = [LinkTraffic](repeating: LinkTraffic(), count: topology.links.count)
    var missRatios: [Int: Double] = [:]
    for (link, observed) in observations.enumerated() {
      var live = observed[observed.count - 1].live
      if let cut { live.subtract(observed[cut].live) }
      row[link].sent = Double(live.requestedBytes) * (topology.places.contains(link) ? topology.wireFactor : 1)
      row[link].fetched = Double(live[.fetchedBytes])
      missRatios[link] = row[link].missRatio
    }
    return topology.traffic(like: row, serving: topology.places.map { row[$0].sent }, missRatios: missRatios)
  }

  /// The factor by which unused prefetches raised the fetches of the edge in the measured period.
  var prefetchFactor: Double {
    guard scenario.cdn.edge.prefetch > 0 else { return 1 }
    var edge = CacheTally()
    for site in sites {
      edge.add(site.snapshots[site.snapshots.count - 1].totals.cache)
      if let cut = site.snapshots.map(\.at).endOfWarmup(scenario.warmup) {
        edge.subtract(site.snapshots[cut].totals.cache)
      }
    }
    let needed = edge[.fetchedBytes] - max(0, edge[.prefetchedBytes] - edge[.prefetchUsedBytes])
    return needed > 0 ? Double(edge[.fetchedBytes]) / Double(needed) : 1
  }
}
