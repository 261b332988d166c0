import CDNModel
import Scenarios
import SimEngine

extension RunRecord {
  /// The accounts of the run itself.
  package var ownAccounts: TrafficAccounts { accounts(in: ObservationGrid(counters.moments, of: scenario)) }

  /// The same for a grid that is already known.
  package func accounts(in grid: ObservationGrid) -> TrafficAccounts {
    let moments = counters.moments
    let periods = grid.accounts.map { ($0.start.map { moments[$0] } ?? .zero)..<moments[$0.end] }
    if let traffic = cacheRun?.traffic {
      return traffic.resampled(to: periods.filter { $0.lowerBound >= traffic.periods.first?.lowerBound ?? reached })
    }
    let topology = Topology(scenario)
    guard !sites.isEmpty else { return TrafficAccounts(topology: topology, periods: [], rows: []) }
    let perAudio = catalog.requestsPerAudioObject
    let live = (sites + providers).compactMap { $0.snapshots.last?.totals.live }
    let playlists = live.reduce(0) { $0 + Double($1.manifests) } / live.reduce(1) { $0 + Double($1.requests) }
    func totals(of link: Int, at index: Int) -> LinkTraffic {
      self.totals(of: link, at: index, topology, perAudio: perAudio, playlists: playlists)
    }
    var accounts = TrafficAccounts(topology, of: scenario, periods: periods) { link in
      grid.accounts.map { span in
        var entry = totals(of: link, at: span.end)
        if let start = span.start { entry.add(totals(of: link, at: start), times: -1) }
        if topology.places.contains(link) { entry.live = entry.sent * liveShare(ofPlace: link, in: span) }
        return entry
      }
    }
    for (period, span) in grid.accounts.enumerated() { addManifests(of: span, to: &accounts.rows[period], topology) }
    for link in topology.backhauls {
      let snapshots = sites[topology.links[link].number].snapshots
      for (period, span) in grid.accounts.enumerated() {
        let earlier = span.start.map { snapshots[$0].totals.backhaulBytes } ?? 0
        let bytes = Double(snapshots[span.end].totals.backhaulBytes - earlier)
        accounts.rows[period][link].sent = min(bytes, accounts.rows[period][link].possible)
      }
    }
    for (link, place) in (sites + providers).enumerated() {
      for (period, span) in grid.accounts.enumerated() {
        var delivered = place.snapshots[span.end].delivered
        if let start = span.start { delivered.add(place.snapshots[start].delivered, times: -1) }
        // The link also carries headers and abandoned downloads, which are divided like the whole segments.
        let (sent, total) = (accounts.rows[period][link].sent, delivered.total)
        accounts.rows[period][link].demand += total >= 1 ? sent * delivered.own / total : sent
        for (home, bytes) in delivered.sortedGuests where total >= 1 {
          accounts.rows[period][home].demand += sent * bytes / total
        }
      }
      for viewer in place.unserved {
        let rate = viewer.bytesPerSecond * topology.wireFactor * Double(viewerSample.rate(ofSite: viewer.home))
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

  /// The live share of the bytes that a place delivers; viewers request more than that if they abandon downloads.
  private func liveShare(ofPlace link: Int, in span: ObservationGrid.Span) -> Double {
    guard scenario.hasLiveViewers else { return 0 }
    let place = link < sites.count ? sites[link] : providers[link - sites.count]
    func bytes(_ total: (Int) -> Int64) -> Double { Double(total(span.end) - (span.start.map(total) ?? 0)) }
    let requested = bytes { place.observations[$0].live.requestedBytes }
    let live = max(0, requested - bytes { place.snapshots[$0].totals.live.abandonedSegmentBytes })
    let onDemand = bytes { place.snapshots[$0].totals.cache.requestedBytes } - requested
    guard onDemand > 0 else { return bytes { Int64(place.snapshots[$0].totals.live.watchedS) } + requested > 0 ? 1 : 0 }
    return live / (live + onDemand)
  }

  /// What does not balance in the run's own accounts, in its counts by home site, or in its month.
  package func violations(of accounts: TrafficAccounts) -> [String] {
    let miscounted = (sites + providers).filter { place in
      place.snapshots.contains {
        abs($0.delivered.total - Double($0.totals.segmentBytes)) > 1 + 1e-9 * Double($0.totals.segmentBytes)
      }
    }
    return miscounted.map { "the bytes of \($0.name) by home site do not add up to those that it delivered" }
      + accounts.violations(in: scenario) + (month?.violations(in: scenario) ?? [])
  }

  /// Adds the manifest that each session of a period loads first; the places answer these in proportion to their bytes.
  private func addManifests(of span: ObservationGrid.Span, to row: inout [LinkTraffic], _ topology: Topology) {
    var sessions: Int64 = 0
    for place in topology.places {
      let snapshots = place < sites.count ? sites[place].snapshots : providers[place - sites.count].snapshots
      sessions += snapshots[span.end].totals.arrivals - (span.start.map { snapshots[$0].totals.arrivals } ?? 0)
    }
    let sent = topology.total(of: row).sent
    for place in topology.places where sent > 0 {
      let live = min(row[place].live, row[place].sent)
      row[place].requests.onDemand += Double(sessions) * (row[place].sent - live) / sent
      row[place].requests.live += Double(sessions) * live / sent
    }
  }

  /// The running totals of a link at a snapshot.
  ///
  /// - Parameters:
  ///   - perAudio: the requests for each counted audio object.
  ///   - playlists: the manifests and playlists that are loaded for each live segment.
  private func totals(of link: Int, at index: Int, _ topology: Topology, perAudio: Double, playlists: Double)
    -> LinkTraffic
  {
    var entry = LinkTraffic()
    var cache = CacheTally()
    var live: CacheTally?
    let number = link - sites.count - providers.count
    let passesPlaylists = link < sites.count && scenario.cdn.edge.passesPlaylists
    if number < 0 {
      let place = link < sites.count ? sites[link] : providers[link - sites.count]
      let totals = place.snapshots[index].totals
      live = place.observations[index].live
      if passesPlaylists { entry.passedPlaylists = Double(totals.live.manifests) }
      entry.sent = Double(totals.carriedBytes)
      entry.possible = totals.possibleBytes
      entry.filled = Double(totals.fills.bytes)
      cache = totals.cache
      entry.requests = RequestCounts(
        onDemand: Double(totals.requests - totals.live.requests) + Double(cache[.audioRequests]) * perAudio,
        live: Double(totals.live.requests) + Double(totals.live.manifests))
      entry.upstreamRequests.onDemand = Double(totals.fills.segments)
      entry.watched = WatchTime(
        onDemand: Double(totals.playNs) / 1e9 - totals.live.watchedS, live: totals.live.watchedS)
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
    entry.live = Double(live?.requestedBytes ?? 0)
    entry.liveFetched = Double(live?[.fetchedBytes] ?? 0)
    let liveFetches = Double(live?[.fetched] ?? 0)
    entry.upstreamRequests.onDemand += Double(cache[.fetched]) - liveFetches + Double(cache[.audioMisses]) * perAudio
    entry.upstreamRequests.live = liveFetches * (passesPlaylists ? 1 : 1 + playlists)
    return entry
  }
}
