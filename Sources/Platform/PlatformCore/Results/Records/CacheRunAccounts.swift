package import CDNModel
package import NetModel
import Scenarios
package import SimEngine

/// What a cache run has counted: the traffic of every link by window, and the state of every cache by day.
package struct CacheRunAccounts: Sendable {
  /// The part that bills, limits and peaks read.
  let traffic: TrafficAccounts
  /// That of the same viewers without the events, if it was simulated.
  package let eventFree: TrafficAccounts?
  private let sitesPassingPlaylists: [Int]
  private let windows: CacheRunWindows
  private let visits: [RoutedVisits.Site]
  private let caches: [CacheFlow]
  private let atOrigin: UpstreamRequests
  /// By link and window: the bytes that it can carry.
  private let possibleBytes: [[Double]]
  private let tcp: TCPProfile
  /// The number of the snapshot that ends the warm-up.
  private let endOfWarmup: Int?
  /// Whether the sites begin with what similar sessions would have left.
  private let hasRecordedContent: Bool
  /// Whether the demand is recorded, so that the warm-up may hold its peak.
  private let hasRecord: Bool

  /// - Parameter finished: it has the traffic of all links.
  package init(_ finished: PlatformTraffic, tcp: TCPProfile) {
    let topology = finished.topology
    (traffic, windows, atOrigin, self.tcp) = (finished.accounts, finished.windows, finished.atOrigin, tcp)
    visits = topology.places.compactMap { finished.sites[$0] }
    caches = (0..<topology.origin).compactMap { finished.caches[$0] }
    precondition(visits.count == topology.places.count && caches.count == topology.origin, "a link has no traffic")
    possibleBytes = visits.map(\.possibleBytes) + (visits.count...topology.origin).map(finished.possibleBytes)
    endOfWarmup = windows.snapshotTimes.endOfWarmup(finished.scenario.warmup)
    eventFree = finished.eventFree?.accounts
    sitesPassingPlaylists = topology.sitesPassingPlaylistsToOrigin(in: finished.scenario)
    hasRecord = finished.scenario.viewers.recording != nil
    hasRecordedContent = finished.scenario.startsWithRecordedContent
  }

  private var topology: Topology { traffic.topology }

  package var violations: [String] { caches.flatMap(\.violations) }

  /// Digests of the requests and fetches in each window: one for each site, and a last one for all other links.
  package var digests: [RunDigest] {
    let each = caches.map { $0.windows.flatMap { [$0.requested, $0.fetched] } }
    let others = each[topology.sites.upperBound...].flatMap(\.self) + atOrigin.transfers
    return (each[topology.sites] + [others]).map { transfers in
      transfers.reduce(into: RunDigest()) { digest, window in
        digest.merge(digestValue: UInt64(bitPattern: window.bytes), events: 0)
        digest.merge(digestValue: UInt64(bitPattern: window.segments), events: 0)
      }
    }
  }

  /// The running totals of a cache, and its state, at the end of each day.
  package func days(of link: Int) -> [(totals: CacheTally, mark: CacheMark)] {
    snapshots(of: link).filter { $0.mark.at.nanoseconds % SimDuration.day.nanoseconds == 0 }
  }

  /// The most viewers at some places together: the media time that they get in a window of the measured period.
  package func peakViewers(at places: [Int]) -> Double {
    windowNumbers(in: hasRecord ? (nil, measuredPeriod.end) : measuredPeriod).reduce(0) { peak, window in
      max(peak, places.reduce(0) { $0 + visits[$1].served[window].mediaS } / windows[window].seconds)
    }.rounded()
  }

  /// What the sample of a site's segments has counted in the measured period.
  package func sampled(at site: Int) -> CacheTally { inMeasuredPeriod(caches[site].observations.map(\.counted)) }

  private func snapshots(of link: Int) -> [(totals: CacheTally, mark: CacheMark)] {
    // A trend needs the same measure on all days, and only the sample covers the days without totals.
    let usesSample = windows.lastSkippedSnapshot != nil
    return windows.snapshotTimes.enumerated().map { index, time in
      let state = caches[link].observations[index]
      let totals = usesSample ? state.counted : caches[link].totals[index]
      return (totals, CacheMark(at: time, totals, fillBytes: state.fills.bytes, residentBytes: state.residentBytes))
    }
  }

  /// - Parameter totals: running totals at each snapshot.
  private func inMeasuredPeriod(_ totals: [CacheTally]) -> CacheTally {
    var tally = totals[totals.count - 1]
    if let endOfWarmup { tally.subtract(totals[endOfWarmup]) }
    return tally
  }
}

extension CacheRunAccounts: RunCounters {
  package var moments: [SimTime] { windows.ends }

  private var measuredPeriod: ObservationGrid.Span {
    (endOfWarmup.map { windows.snapshots[$0] }, windows.ends.count - 1)
  }

  private func windowNumbers(in span: ObservationGrid.Span) -> ClosedRange<Int> { (span.start ?? -1) + 1...span.end }

  package func place(_ link: Int, in span: ObservationGrid.Span) -> SiteCounters {
    var counters = SiteCounters()
    (counters.carriedBytes, counters.possibleBytes) = bytes(ofPlace: link, in: span)
    for window in windowNumbers(in: span) {
      let (cache, served) = (caches[link].windows[window], visits[link].served[window])
      counters.arrivals += Int64(visits[link].demand[window].arrivals)
      counters.requests += cache.requested.segments
      counters.cache.add(cache.tally)
      counters.fills.bytes += cache.filled.bytes
      counters.backhaulBytes += cache.fetched.bytes + cache.filled.bytes
      counters.fills.segments += cache.filled.segments
      counters.segmentBytes += served.deliveredBytes
      counters.live.manifests += Int64(served.manifests)
      counters.live.watchedS += served.liveS
    }
    return counters
  }

  package func bytes(ofPlace link: Int, in span: ObservationGrid.Span) -> (carried: Int64, possible: Double) {
    windowNumbers(in: span).reduce((0, 0)) { sum, window in
      (sum.0 + tcp.wireBytes(payload: visits[link].served[window].deliveredBytes), sum.1 + possibleBytes[link][window])
    }
  }

  package func tier(_ link: Int, in span: ObservationGrid.Span) -> RegionalCounters {
    var counters = RegionalCounters()
    for window in windowNumbers(in: span) {
      counters.cache.add(caches[link].windows[window].tally)
      counters.link.add(egress(caches[link].windows[window].requested, of: link, in: window))
    }
    return counters
  }

  package func origin(in span: ObservationGrid.Span) -> OriginCounters {
    var counters = OriginCounters()
    for window in windowNumbers(in: span) {
      counters.revalidations += atOrigin.revalidations[window]
      for site in sitesPassingPlaylists { counters.manifestRequests += Int64(visits[site].served[window].manifests) }
      counters.link.add(egress(atOrigin.transfers[window], of: topology.origin, in: window))
    }
    return counters
  }

  /// A link carries all that it is asked for, even beyond its capacity.
  private func egress(_ sent: Transfers, of link: Int, in window: Int) -> EgressObservation {
    EgressObservation(
      sent: sent.segments, sentBytes: sent.bytes, carriedBytes: sent.bytes, possibleBytes: possibleBytes[link][window])
  }

  package func measured(place link: Int) -> SiteCounters {
    let (own, states) = (visits[link], caches[link].observations)
    var (last, first) = (SiteCounters(), SiteCounters())
    (last.fills, last.serverBytes) = (states[states.count - 1].fills, states[states.count - 1].serverBytes)
    if let endOfWarmup {
      (first.fills, first.serverBytes) = (states[endOfWarmup].fills, states[endOfWarmup].serverBytes)
    }
    let servers = last - first
    var counters = place(link, in: measuredPeriod)
    (counters.cache, counters.fills) = (inMeasuredPeriod(caches[link].totals), servers.fills)
    var measured = states[states.count - 1]
    measured.serverBytes = servers.serverBytes
    let liveBytes = caches[link].windows[windowNumbers(in: measuredPeriod)].reduce(0) { $0 + $1.live.requested.bytes }
    counters.serverBytes = measured.serverBytes(withLive: liveBytes)
    counters.playNs = own.measuredNs
    counters.playedScore = Double(own.measuredNs) / 1e9 * own.measuredScores / max(1, own.measuredMediaS)
    if topology.providers.contains(link) {
      func total(at place: Int) -> VisitTotals {
        visits[place].served[windowNumbers(in: measuredPeriod)].reduce(into: VisitTotals()) { $0.add($1) }
      }
      let (here, all) = (total(at: link), topology.places.reduce(into: VisitTotals()) { $0.add(total(at: $1)) })
      // A crowd arrives before it overflows, so its sessions are divided like its viewing time.
      let live = all.liveS > 0 ? all.liveArrivals * here.liveS / all.liveS : 0
      counters.steeredHere = Int64((here.arrivals - here.liveArrivals + live).rounded())
    }
    return counters
  }

  package func measured(tier link: Int) -> RegionalCounters {
    var counters = tier(link, in: measuredPeriod)
    counters.cache = inMeasuredPeriod(caches[link].totals)
    return counters
  }

  package func measuredLiveMissBytes(at site: Int) -> Int64 {
    caches[site].windows[windowNumbers(in: measuredPeriod)].reduce(0) { $0 + $1.live.fetched.bytes }
  }

  package func marks(of link: Int) -> (history: [CacheMark], run: [CacheMark]) {
    let history = caches[link].observations.last?.history ?? []
    // The first snapshot may be a day away, so a cache that starts empty gets a mark for that.
    let startsEmpty = history.isEmpty && topology.links[link].cache?.prefill == .empty && !hasRecordedContent
    let start = startsEmpty ? [CacheMark(at: .zero, CacheTally(), fillBytes: 0, residentBytes: 0)] : []
    return (history, start + snapshots(of: link).map(\.mark))
  }

  package func titles(of link: Int) -> RankedPlays { visits[link].titles }
  package func hitsByRank(of link: Int) -> RankedHits? { caches[link].observations.last?.hitsByRank }
  package func keyZoneUse(of link: Int) -> KeyZoneUse? { caches[link].observations.last?.keyZoneUse }
}
