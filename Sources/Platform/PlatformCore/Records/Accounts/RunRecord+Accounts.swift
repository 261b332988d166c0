import CDNModel
import Scenarios
package import SimEngine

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
    var accounts = TrafficAccounts(topology, of: scenario, periods: periods) { link in
      grid.accounts.map { span in
        var entry = totals(of: link, at: span.end, topology)
        if let start = span.start { entry.add(totals(of: link, at: start, topology), times: -1) }
        return entry
      }
    }
    // What `cdn.hot_titles` sends to a provider is the demand of that provider, because no site could take it.
    let takesTitles =
      sites.map { _ in false }
      + scenario.providerPoints.map {
        scenario.titleRouting?.uses($0.provider.name) == true
      }
    for (link, place) in (sites + providers).enumerated() {
      for (period, span) in grid.accounts.enumerated() {
        var delivered = takesTitles[link] ? HomeBytes() : place.snapshots[span.end].delivered
        if let start = span.start, !takesTitles[link] { delivered.add(place.snapshots[start].delivered, times: -1) }
        // The link also carries headers and abandoned downloads, which are divided like the whole segments.
        let (sent, total) = (accounts.rows[period][link].sent, delivered.total)
        accounts.rows[period][link].demand += total >= 1 ? sent * delivered.own / total : sent
        for (home, bytes) in delivered.sortedGuests where total >= 1 {
          accounts.rows[period][home].demand += sent * bytes / total
        }
      }
      for viewer in place.unserved {
        let rate = viewer.bytesPerSecond * topology.wireFactor * Double(place.sampling.rate)
        let first = periods.partitioningIndex { $0.upperBound > viewer.period.lowerBound }
        for period in periods.indices.dropFirst(first).prefix(while: { periods[$0].overlaps(viewer.period) }) {
          let bytes = rate * viewer.period.clamped(to: periods[period]).seconds
          accounts.rows[period][viewer.home].demand += bytes
          accounts.rows[period][viewer.home].unserved += bytes
        }
      }
    }
    return accounts
  }

  /// The accounts that limits rest on: the measured period, with the warm-up of a record, and the rest of all events.
  ///
  /// A played warm-up is left out, because its viewers slow down on a full link.
  package func accountsForLimits(_ wholeRun: TrafficAccounts, measuredFrom: SimTime) -> (
    measured: TrafficAccounts, events: TrafficAccounts
  ) {
    var measured = wholeRun.filter { $0.lowerBound >= measuredFrom }
    var events = wholeRun.filter { _ in false }
    if cacheRun != nil {
      let early = scenario.events.map(scenario.span).filter { $0.lowerBound < measuredFrom }
      if scenario.viewers.recording != nil {
        measured = wholeRun.warmed(before: measuredFrom)
      } else if !early.isEmpty {
        events = wholeRun.warmed(before: measuredFrom).filter {
          $0.lowerBound < measuredFrom && early.contains(where: $0.overlaps)
        }
      }
      measured = measured.withShareOfLiveFetches(scenario)
    }
    events.periods += billedDays?.restOfEvents?.periods ?? []
    events.rows += billedDays?.restOfEvents?.rows ?? []
    return (measured, events.withShareOfLiveFetches(scenario))
  }

  /// What does not balance in the run's own accounts, in its counts by home site, or in the runs for its bill.
  package func violations(of accounts: TrafficAccounts) -> [String] {
    let miscounted = (sites + providers).filter { place in
      place.snapshots.contains {
        abs($0.delivered.total - Double($0.totals.segmentBytes)) > 1 + 1e-9 * Double($0.totals.segmentBytes)
      }
    }
    return miscounted.map { "the bytes of \($0.name) by home site do not add up to those that it delivered" }
      + [accounts, billedDays?.days, billedDays?.restOfEvents].flatMap { $0?.violations(in: scenario) ?? [] }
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
