import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// The visits at a site or a provider at which a sample of the viewers is played, and what they have counted.
///
///     VisitSessions of any site --batches--> bit rate ceiling, if the link is full --> LoggedVisits --> the cache's log
///
/// Visits never roll back, so this is a class.
final class SiteVisits {
  /// Running totals.
  private struct Totals {
    var sessions = VisitCounters()
    var requests = VisitTotals()
    /// The live requests that were misses although nothing was fetched.
    var failedLiveMisses = Transfers()
    var deliveredSegments: Int64 = 0
    var delivered = HomeBytes()
    var codecBytes: [Int64]
    var active = 0
    /// Of players and visits together.
    var carriedBytes: Int64 = 0
  }

  /// The sampling rate of the sessions that arrive here.
  let rate: Int
  private(set) var weights: PlayerWeights
  /// The bytes of abandoned downloads by the end of the last window: of the players, and estimated for the visits.
  private var abandoned = (players: Int64(0), visits: Int64(0))
  /// The sessions that arrive here, wherever they are served.
  var sessions: VisitSessions
  /// What they ask of each place in the present window; the first batch is for this one, and gets those of other sites.
  var drawn: [VisitBatch] = []
  /// Of all places.
  var routes: [FetchRoute] = []
  /// The bytes of premieres that the cache has fetched for the visits of the last window.
  private(set) var premiereBytes = 0.0
  /// The live part of the bytes that they got in it.
  private(set) var liveBytes: Int64 = 0
  /// The segments that they have requested in this window, while the cache lists its fetches.
  var requested: [(first: SegmentKey, count: Int)] = []
  /// The windows of another run that take the place of its own, and the windows so far if they are kept for one.
  var replayed: ArraySlice<LoggedVisits>?
  var recorded: [LoggedVisits]?
  private(set) var link: SampledLink
  private let profile: PlayerProfile
  private let live: LiveVisits?
  private var fetchedLive = SegmentRanges()
  /// If the last window was exact: its live players, whether they were many, and its length and its live visits.
  private var followed: (players: LiveCensus, areMany: Bool, length: SimDuration, seats: Int)?
  /// The present window if it is exact: what the live visits were counted for, and the totals at its start.
  private var exactWindow: (logged: LoggedVisits, players: LiveCensus.Traffic, fetched: Transfers)?
  private var totals: Totals
  /// The totals at each snapshot of the site.
  private var snapshots: [Totals] = []
  /// Whether the last window ended with a snapshot.
  private var endedWithSnapshot = false

  /// - Parameter siteRates: as `ViewerSample.mixedRates`.
  init(_ sessions: VisitSessions, playedOneIn rate: Int, siteRates: [Int], model: VisitModel) {
    (self.sessions, self.rate) = (sessions, rate)
    weights = PlayerWeights(rate: rate, siteRates: siteRates)
    profile = model.profile
    live = model.live
    link = SampledLink(
      playedOneIn: rate, wireFactor: Double(profile.tcp.wireBytes(payload: 1_000_000_000)) / 1e9,
      lineRate: profile.meanLineRate)
    totals = Totals(codecBytes: profile.catalog.codecRates.map { _ in 0 })
  }

  /// Draws the requests of the site's own sessions in a window.
  func draw(_ window: Range<SimTime>, places: [PlaceState]) {
    // The first window shows whether the upstream links allow a replay.
    guard replayed == nil || window.lowerBound == .zero else { return }
    drawn = sessions.draw(window, places: places)
    for batch in drawn where routes[batch.place].notesSamples {
      sessions.noteLastSamples(of: batch, on: routes[batch.place])
    }
    for index in drawn.indices where routes[drawn[index].place].wasHindered { lookUpSessions(inBatch: index) }
  }

  /// Gives the drawn runs at a provider the answers of their sessions.
  func lookUpSessions(inBatch index: Int) {
    guard let content = routes[drawn[index].place].caches[0].providerContent else { return }
    var runs = drawn[index].runs.takeAll()
    for position in runs.indices {
      let name = sessions.sessions[Int(runs[position].session.slot)].name
      runs[position].vendor = content.answer(to: VendorDraw(of: name), title: runs[position].next.title)
    }
    drawn[index].runs = runs
  }

  /// From now on the visits depend on this run's caches.
  func stopSharing() { (replayed, recorded) = (nil, nil) }

  /// Removes the drawn batches for other places.
  func takeOutgoing() -> [VisitBatch] {
    defer { drawn = Array(drawn.prefix(1)) }
    return Array(drawn.dropFirst())
  }

  /// Takes what the sessions of another site ask of this place, after its own have been drawn.
  func receive(_ batch: VisitBatch) { drawn[0].add(batch) }

  /// The bytes that the visits want in the window that has been drawn.
  var wantedBytes: Int64 { drawn.first?.audience.wantedBytes ?? 0 }

  /// Serves the visits of a window, before the players of the site reach its end.
  func serve(_ window: Range<SimTime>, at site: inout EdgeSiteState) {
    let known = replayed?.popFirst()
    guard var batch = drawn.popLast() ?? known?.batch, let windows = site.windows,
      var predictor = site.requests.predictor.take()
    else { preconditionFailure("visits are drawn for every window of fast mode") }
    let isExact = site.audience.live?.isInExactWindow == true
    var schedule = windows.capacitySchedule
    let demand = SampledLink.Demand(
      seconds: window.seconds, visits: batch.audience, leastCapacity: windows.leastCapacity.bitsPerSecond,
      possibleBytes: schedule.possibleBytes(in: window), followsLivePlayers: isExact,
      hasBrownout: batch.audience.activeOnDemand > 0
        && site.audience.health.own.brownouts.hinders(during: window.lowerBound...window.lowerBound))
    let allowed = link.begin(demand, playersWeight: { site.audience.weight })
    if case let played = link.downloads, allowed != nil || played.live.abandoned > 0 {
      // Runs still sleep in the first window of a link that fills unforeseen. Their excess counts for the next one.
      let all = Double(max(1, batch.audience.wantedBytes))
      let wanted = max(1, all - Double(batch.steady.transfers.bytes))
      let (ceiling, target) = (
        BitRateCeiling(profile, windowStart: window.lowerBound), (allowed ?? all) * (wanted / all)
      )
      let kept =
        demand.hasBrownout
        ? ceiling.stall(&batch.runs, from: wanted, to: target, playersSegmentBytes: link.playersSegmentBytes) : 1
      ceiling.lower(
        &batch.runs, from: max(1, wanted * kept), to: target,
        abandonedShare: played.onDemand.abandonedShare,
        live: played.live)
    }
    if site.node.cache.fetchedSegments != nil {
      requested = batch.runs.filter { !$0.isRefused }.map { run in
        let left = profile.catalog.segments(ofTitle: run.next.title) - run.next.segment
        return (run.next, min(left, run.count + predictor.prefetchDepth))
      }
    }
    var logged = known ?? LoggedVisits(batch, in: window, for: predictor, live: live, fetched: &fetchedLive)
    let route = routes[site.index]
    if route.originFails { logged.dropRequests(cutOffOn: route) }
    premiereBytes = route.advancePremieres(by: logged.premieres, at: window.lowerBound)
    for (plan, time) in sessions.unforeseenReturns.takeAll() {
      site.callers?.add(start: plan, at: Returns.timeOfCall(time, notBefore: window.upperBound))
    }
    if predictor.logsSessionStarts { predictor.log += logged.batch.sessionStarts }
    predictor.log += logged.entries
    predictor.log += logged.refused
    predictor.visits = logged.premieres
    predictor.visits.setSamples(logged.entries)
    site.requests.predictor = predictor
    totals.requests.liveFetches.add(site.fetchLive(logged.newLiveObjects, in: window))
    site.audience.observer.titles.add(logged.batch.titles)
    takeBack(logged.batch.departed)
    totals.sessions.add(logged.batch.counters)
    totals.requests.add(logged.totals)
    totals.deliveredSegments += logged.deliveredSegments
    // A full link lowers the bit rates of all visits alike.
    totals.delivered.add(
      batch.wanted, times: Double(logged.totals.deliveredBytes) / Double(max(1, batch.audience.wantedBytes)))
    totals.codecBytes.add(logged.codecBytes)
    totals.active = logged.batch.audience.active
    liveBytes = logged.liveDelivered.bytes
    followed = nil
    exactWindow = isExact ? (logged, site.liveTraffic, totals.requests.liveFetches) : nil
    if recorded != nil {
      logged.compact()
      recorded?.append(logged)
    }
  }

  var liveFetchedBytes: Int64 { totals.requests.liveFetches.bytes }

  /// A live object that the visits have requested in an exact window has arrived.
  func countLiveFetch(bytes: Int64) { totals.requests.liveFetches.add(Transfers(segments: 1, bytes: bytes)) }

  /// The chance that any visit requests a segment in the file of a channel, to judge by the players of the last window.
  func chanceOfRequest(in file: SegmentKey) -> Double {
    guard let followed, followed.areMany, let segment = live?.programme.stream(ofTitle: file.title).segmentDuration,
      followed.length >= segment
    else { return 1 }
    let requests = followed.players.requestsPerSeat(from: file, profile.catalog) * Double(followed.seats)
    return 1 - DeterministicMath.exp(-requests * (segment / followed.length))
  }

  /// Behind a full link or a slow tier, viewers fall behind the live edge, and the visits ask as late as the first players last did.
  func lagBehindFullLink(in file: SegmentKey, at place: Int) -> SimDuration? {
    guard let followed, followed.areMany, routes[place].shortHops != 0 || routes[place].isSlow else { return nil }
    return followed.players.lag(in: file)
  }

  /// The live players of the exact window that ends.
  func liveCensus(at site: borrowing EdgeSiteState, waiting: Int) -> LiveCensus {
    exactWindow.map { site.liveCensus(since: $0.players, waiting: waiting) } ?? LiveCensus()
  }

  /// Replaces the traffic that the live visits would have had in a calm window by that of the players.
  func follow(live players: LiveCensus, areMany: Bool, in window: Range<SimTime>) {
    guard let (logged, _, fetchedBefore) = exactWindow else { return }
    followed = (players, areMany, window.upperBound - window.lowerBound, logged.batch.audience.liveSeats)
    var traffic = players.traffic(ofSeats: logged.batch.audience.liveSeats)
    let fetched = totals.requests.liveFetches - fetchedBefore
    let failed = traffic.failedMisses(playedOneIn: weights.current)
    totals.failedLiveMisses.add(failed)
    traffic.requested.segments = max(traffic.requested.segments, fetched.segments + failed.segments)
    traffic.requested.bytes = max(traffic.requested.bytes, fetched.bytes + failed.bytes)
    let change = traffic - LiveCensus.Traffic(requested: logged.totals.live, delivered: logged.liveDelivered)
    totals.requests.live.add(change.requested)
    totals.deliveredSegments += change.delivered.segments
    let bytes = change.delivered.bytes
    totals.requests.deliveredBytes += bytes
    if case let wanted = logged.batch.wanted, logged.totals.deliveredBytes > 0, wanted.total > 0 {
      totals.delivered.add(wanted, times: Double(bytes) / wanted.total)
    } else {
      totals.delivered.add(bytes, home: logged.batch.place, at: logged.batch.place)
    }
    let all = Double(logged.codecBytes.reduce(0, +))
    for (codec, own) in logged.codecBytes.enumerated() {
      totals.codecBytes[codec] += all > 0 ? Int64(Double(bytes) * Double(own) / all) : codec == 0 ? bytes : 0
    }
  }

  /// Removes visits from the last window, from the moment at which they gave up.
  private func takeBack(_ departed: DepartedVisits) {
    totals.sessions.sessionNs -= departed.sessionNs
    if endedWithSnapshot {
      snapshots[snapshots.count - 1].sessions.sessionNs = totals.sessions.sessionNs
      snapshots[snapshots.count - 1].active = max(0, totals.active - departed.viewers)
    }
    endedWithSnapshot = false
  }

  /// Ends a window, when the players have reached its end.
  func follow(_ players: borrowing SiteAudience, isLost: Bool) {
    let own = players.observer.totals
    if isLost || link.playersPart != nil { recorded = nil }
    totals.carriedBytes = carriedBytes(besides: own.carriedBytes, abandonedBytes: own.abandonedBytes)
    abandoned = (own.abandonedBytes, abandonedByVisits(besides: own.abandonedBytes))
    weights.observe(homes: players.homes)
    link.rate = weights.current
    link.end(
      SampledLink.Players(
        carriedBytes: own.carriedBytes, deliveredBytes: own.segmentBytes,
        onDemand: .init(
          completed: Double(own.segments - own.live.segments),
          abandoned: Double(own.abandonedDownloads - own.live.abandoned)),
        live: .init(
          completed: Double(own.live.segments), abandoned: Double(own.live.abandoned),
          abandonedBytes: Double(own.live.abandonedSegmentBytes)),
        gaveUp: own.lostAtStartup + own.lostInStall + own.lostAfterJump - own.live.gaveUp,
        steeredAway: own.steeredAway - own.live.steeredAway),
      present: live == nil ? players.viewers.count : players.viewers.present.count { !players.isLive($0) },
      isLost: isLost)
  }

  // MARK: - Results

  /// The bytes that the link has carried by the end of the present window, from those of the players.
  ///
  /// What a full link could not carry counts for the next window.
  func carriedBytes(besides played: Int64, abandonedBytes: Int64) -> Int64 {
    let visits = profile.tcp.wireBytes(
      payload: totals.requests.deliveredBytes + abandonedByVisits(besides: abandonedBytes))
    return min(played + visits, totals.carriedBytes + Int64(min(link.demand?.possibleBytes ?? 0, 1e18)))
  }

  /// Only players know how much of an abandoned download has arrived.
  private func abandonedByVisits(besides played: Int64) -> Int64 {
    abandoned.visits + Int64(Double(played - abandoned.players) * (weights.current - 1))
  }

  /// Keeps the totals, and adds the requests to an observation of the cache.
  func snapshot(into observation: inout CacheObservation) {
    snapshots.append(totals)
    endedWithSnapshot = true
    weights.snapshot()
    observation.predicted?.add(CacheTraffic(requested: totals.requests.all).tally)
    let failed = totals.failedLiveMisses
    observation.live.add(
      CacheTraffic(requested: totals.requests.live - failed, fetched: totals.requests.liveFetches).tally)
    observation.live.count(.compulsoryMiss, bytes: failed.bytes, requests: failed.segments)
    observation.live[.fetches] += failed.segments
    observation.regularBytes = totals.requests.regularBytes
  }

  /// The snapshots of all viewers, from those of the played ones.
  ///
  /// Sessions, requests and bytes are the sums of players and visits. What only players know counts with their weight.
  func merged(into played: [SiteSnapshot]) -> [SiteSnapshot] {
    var snapshots = snapshots
    // A failover that is taken back leaves the window in which it was counted.
    for index in snapshots.indices.dropLast().reversed() {
      let (own, next) = (snapshots[index].sessions, snapshots[index + 1].sessions)
      snapshots[index].sessions.steeredAway = min(own.steeredAway, next.steeredAway)
      snapshots[index].sessions.steeredHere = min(own.steeredHere, next.steeredHere)
    }
    return weights.scaled(played.map(\.totals)).enumerated().map { index, scaled in
      let (snapshot, visits) = (played[index], snapshots[index])
      let (own, sessions) = (snapshot.totals, visits.sessions)
      var all = scaled
      all.setCalls(to: own)
      all.possibleBytes = own.possibleBytes
      all.siteFailures = own.siteFailures
      all.serverFailures = own.serverFailures
      all.steeredAway = own.steeredAway + sessions.steeredAway
      all.steeredHere = own.steeredHere + sessions.steeredHere
      all.returnedAway = own.returnedAway + sessions.returnedAway
      all.returnedHere = own.returnedHere + sessions.returnedHere
      // Further attempts follow from the departures, so both must come from the same sample.
      all.arrivals = own.arrivals - own.furtherAttempts + sessions.arrivals + scaled.furtherAttempts
      all.alreadyThere = own.alreadyThere + sessions.alreadyThere
      all.sessionNs = own.sessionNs + sessions.sessionNs
      all.requests = own.requests + visits.requests.all.segments + visits.requests.live.segments
      all.live.requests = own.live.requests + visits.requests.live.segments
      all.live.fetches = own.live.fetches + visits.requests.liveFetches.segments + visits.failedLiveMisses.segments
      all.live.manifestFetches = own.live.manifestFetches + scaled.live.personalManifests - own.live.personalManifests
      all.segments = own.segments + visits.deliveredSegments
      all.segmentBytes = own.segmentBytes + visits.requests.deliveredBytes
      all.carriedBytes = visits.carriedBytes
      all.codecBytes = zip(own.codecBytes, visits.codecBytes).map(+)
      for (device, arrivals) in zip(own.devices.indices, sessions.deviceArrivals) {
        let further = scaled.devices[device].furtherAttempts - own.devices[device].furtherAttempts
        all.devices[device].arrivals = own.devices[device].arrivals + arrivals + further
      }
      for (player, arrivals) in zip(own.players.indices, sessions.playerArrivals) {
        let further = scaled.players[player].playback.furtherAttempts - own.players[player].playback.furtherAttempts
        all.players[player].playback.arrivals = own.players[player].playback.arrivals + arrivals + further
      }
      let active = snapshot.active + visits.active
      var delivered = visits.delivered
      delivered.add(snapshot.delivered, times: 1)
      return SiteSnapshot(
        at: snapshot.at, totals: all, active: active, activePeak: active, residentBytes: 0, delivered: delivered)
    }
  }
}

extension SiteAudience {
  fileprivate var homes: [Int] { viewers.present.map { Int($0.name.home) } }

  /// The sum of the `PlayerProfile.weight` of the viewers who are served here.
  fileprivate var weight: Double {
    viewers.present.reduce(0) { sum, viewer in
      guard viewer.goesTo == Viewer.stays else { return sum }
      let choice = viewer.choice
      return sum
        + profile.weight(
          title: Int(choice.title), codec: Int(choice.codec), qualities: Int(choice.qualities),
          access: Int(choice.accessClass))
    }
  }
}
