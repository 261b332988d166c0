import CDNModel
import Scenarios
import SimEngine

extension RunRecord {
  /// The accounts of the run itself.
  package func accounts(in grid: ObservationGrid) -> TrafficAccounts {
    let moments = counters.moments
    let periods = grid.accounts.map { ($0.start.map { moments[$0] } ?? .zero)..<moments[$0.end] }
    if let traffic = cacheRun?.traffic {
      return traffic.resampled(to: periods.filter { $0.lowerBound >= traffic.periods.first?.lowerBound ?? reached })
    }
    let topology = Topology(scenario)
    guard !sites.isEmpty else { return TrafficAccounts(topology: topology, periods: [], rows: []) }
    var accounts = TrafficAccounts(topology, periods: periods) { link in
      grid.accounts.map { span in
        var entry = totals(of: link, at: span.end, topology)
        if let start = span.start { entry.add(totals(of: link, at: start, topology), times: -1) }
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
  private func totals(of link: Int, at index: Int, _ topology: Topology) -> LinkTraffic {
    var entry = LinkTraffic()
    var cache = CacheTally()
    var live: CacheTally?
    let number = link - sites.count - providers.count
    if number < 0 {
      let place = link < sites.count ? sites[link] : providers[link - sites.count]
      let totals = place.snapshots[index].totals
      live = place.observations[index].live
      entry.sent = Double(totals.carriedBytes)
      entry.demand = entry.sent
      entry.possible = totals.possibleBytes
      entry.filled = Double(totals.fills.bytes)
      cache = totals.cache
    } else {
      let results = number < regionals.count ? regionals[number] : number == regionals.count ? shield : nil
      let tier = results?.snapshots
      live = results?.observations[index].live
      let egress = tier?[index].totals.link ?? origin.snapshots[index].totals.link
      entry.sent = Double(egress.carriedBytes)
      entry.possible = egress.possibleBytes
      cache = tier?[index].totals.cache ?? cache
    }
    entry.fetched = Double(cache[.fetchedBytes])
    entry.stored = Double(cache[.writtenBytes])
    entry.live = Double(live?.requestedBytes ?? 0) * (number < 0 ? topology.wireFactor : 1)
    entry.liveFetched = Double(live?[.fetchedBytes] ?? 0)
    return entry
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
