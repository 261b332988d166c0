import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// One edge site: its viewers with the link that they share, the cache behind it, and the way in.
///
///     arrivals --> [audience: viewers, players, edge link] --request--> [cache node] --miss-> outbox ~~> tier above
///                             ^--------------- serve ---------------------'   ^---- response <~~---'
///
/// Within a window nothing in here depends on another site: what sites know of each other (where viewers are sent, how
/// start-ups went) changes at its boundary. Messages leave through the outbox and come in through `receive`, no sooner than
/// the backhaul latency after they were sent.
typealias EdgeSite = StatePartition<EdgeSiteState>

/// The state of an edge site: its audience, its cache requests and its session setup.
///
/// Each part is a value that can be tested without a site, and this type dispatches events to them.
/// EdgeSite+Journey.swift has the life cycle of a session. Other extensions add outages, pauses and fast mode.
struct EdgeSiteState: PartitionState {
  let index: Int
  /// What tables call it.
  private let name: String
  var audience: SiteAudience
  var requests: EdgeRequests
  var node: CacheFetcher { requests.node }
  /// `nil` if its capacity is unlimited.
  var backhaul: Backhaul?
  /// Requests for live segments.
  var liveTally = CacheTally()
  /// The cache at each snapshot.
  private var observations: [CacheObservation] = []
  var arrivals: Arrivals
  /// The sessions that are not played; `nil` where all are.
  private(set) var visits: SiteVisits?
  /// The load of the site on the back end; `nil` without one, or if the players make their own calls.
  private(set) var callers: ServiceCallers?
  /// Next episodes that are not in the queue yet, and those that are.
  var unscheduledEpisodes: [NextEpisode] = []
  var scheduledEpisodes = Slab<NextEpisode>()
  /// The way in: services, cluster, and a title that is not there yet.
  var sessionSetup: SessionSetup
  /// How viewers seek; `nil` where nobody does.
  let seekModel: SeekModel?
  let steering: Steering
  /// Whether the site does not respond.
  var isLost = false
  /// `nil` in exact mode.
  var windows: SiteWindows?
  private let observation: ObservationSchedule
  var outbox: Outbox
  var record: EventRecord
  /// The end of the time whose memory has been loaded ahead, and buffers for that.
  var preloadedThrough = SimTime.zero
  var preloaded: (requesters: [ViewerRef], keys: [SegmentKey]) = ([], [])

  @_optimize(none)
  init(
    index: Int, name: String, scenario: Scenario, profile: PlayerProfile, node: CacheFetcher,
    demand: [SiteDemand],
    earlier: EarlierViewers?,
    sessionSetup: SessionSetup, steering: Steering, health: PlaceHealth, capacitySchedule: CapacitySchedule,
    replays: FrameReplays,
    run: RunIdentity
  ) {
    self.index = index
    self.name = name
    requests = EdgeRequests(node, scenario: scenario)
    self.sessionSetup = sessionSetup
    self.steering = steering
    arrivals = Arrivals(demand, earlier: earlier, run: run)
    arrivals.tracedShare = profile.tracedShare
    seekModel = SeekModel(scenario: scenario, site: index, run: run)
    audience = SiteAudience(
      profile: profile, health: health,
      clock: LinkClock(
        capacitySchedule, caps: profile.linkCaps(at: index), buffer: profile.edgeBuffer, backing: run.queue),
      observer: SiteObserver(
        site: index, profile: profile, servers: scenario.cdn.edge.cache(ofSite: index).servers, replays: replays,
        isPredicted: scenario.runsFast, titleRouting: steering.titles), mode: scenario.runsFast ? .predicted : .exact)
    if scenario.runsFast { windows = SiteWindows(capacitySchedule, backing: run.queue) }
    observation = ObservationSchedule(scenario: scenario)
    outbox = Outbox(of: PartitionIndex(index))
    record = EventRecord("edge", named: "site \(index)", at: outbox.address, run: run)
    audience.clock.applyCapacitySchedule(at: .zero, next: .linkChange)
    scheduleCacheChanges()
    for outage in steering.availability.outages[index] {
      audience.clock.queue.schedule(.siteFails, at: outage.lowerBound)
      audience.clock.queue.schedule(.siteReturns, at: outage.upperBound)
    }
    for time in steering.actions.changesOfCap { audience.clock.queue.schedule(.capChanges, at: time) }
  }

  /// The run begins: who came before it is there, and others come from now on.
  mutating func open(playing sample: ViewerSample, model: VisitModel, ranks: PopularityRanks? = nil) {
    audience.observer.titles = RankedPlays(ranks)
    if sample.rate > 1 || sample.reasons.count <= ViewerSubsample.mostUnsampledSites {
      audience.observer.subsamples = Array(repeating: ViewerSubsample(), count: ViewerSubsample.count)
      audience.observer.subsamplesQuantiles = sample.rate > 1
    }
    let rate = sample.rate(ofSite: index)
    callers = sessionSetup.delegateCalls(of: arrivals.demand, model: model, isSampled: rate > 1)
    if rate > 1 {
      let sessions = VisitSessions(
        site: index,
        VisitStream(arrivals.demand, playedOneIn: rate, isPrefetched: node.prefetches, isWeighted: true, model: model),
        profile: model.profile, steering: steering, startups: sessionSetup.board,
        sample: node.prefetches ? nil : node.cache.sample, ranks: ranks, replication: arrivals.replication)
      visits = SiteVisits(sessions, playedOneIn: rate, siteRates: sample.mixedRates, model: model)
      arrivals.play(oneIn: rate)
    }
    node.cache.scheduleFill()
    scheduleCacheChanges()
    if let earlier = arrivals.takeEarlier() { letIn(earlier) }
    for process in arrivals.all { scheduleArrival(process: process) }
    audience.clock.queue.schedule(.snapshot, at: observation.next(after: .zero))
  }

  // MARK: - Time

  mutating func nextEventTime() -> SimTime { audience.clock.nextTime() }

  mutating func run(before limit: SimTime) {
    record.windowBegins()
    while let step = audience.clock.next(before: limit) {
      if audience.clock.queue.now > preloadedThrough { preload(after: audience.clock.queue.now, before: limit) }
      preloadNextViewer()
      take(step)
    }
  }

  /// Handles one step, from the site's clock or from the event list of a predicted viewer.
  @inline(__always)
  mutating func take(_ step: LinkClock<SiteEvent>.Step) {
    switch step {
    case .completed(let slot, let now):
      let viewer = audience.viewers.viewer(inSlot: slot)
      if !audience.awaitsLine(viewer, at: now) { windowSent(viewer, at: now) }
      note(SiteEvent.sent(slot: slot), at: now)
    case .event(let event, let now):
      // Nearly every timeout is void, and so is no event of the run.
      if case .timesOut(let ref, let number) = event, timedViewer(ref, number) == nil { return }
      handle(event, at: now)
      note(event.mark, at: now)
    }
  }

  @inline(__always)
  mutating func windowSent(_ viewer: ViewerHandle, at now: SimTime) {
    guard let transition = audience.windowSent(viewer, at: now) else { return }
    if requests.hasSeveralServers { node.finish(waiter: viewer.slot) }
    if case .started(let delay) = transition { playbackStarts(viewer, after: delay) }
  }

  private mutating func handle(_ event: SiteEvent, at now: SimTime) {
    switch event {
    case .arrival(let process): viewerArrives(process: Int(process), at: now)
    case .nextEpisode(let number): episodeBegins(number, at: now)
    case .lineSent(let ref, let number):
      guard let viewer = requester(ref, number, .onLink), !audience.awaitsLine(viewer, at: now) else { return }
      windowSent(viewer, at: now)
    case .moved(let viewer): viewerComesOver(viewer, at: now)
    case .request(let ref, let number):
      guard let viewer = requester(ref, number, .requested), !audience.putsOff(firstRequestOf: viewer, at: now) else {
        return
      }
      requestReachesEdge(viewer, at: now)
    case .retry(let ref, let number):
      if let viewer = requester(ref, number, .requested) ?? requester(ref, number, .atCache) { retry(viewer, at: now) }
    case .firstByte(let ref, let number):
      if let viewer = requester(ref, number, .atCache) { audience.serve(viewer, at: now) }
    case .windowOpens(let ref, let number):
      if let viewer = requester(ref, number, .onLink) { audience.release(viewer, at: now) }
    case .progress(let ref, let number):
      if let viewer = requester(ref, number, .onLink) { checkProgress(of: viewer, at: now) }
    case .lastByte(let ref, let number):
      if let viewer = requester(ref, number, .onLink) { windowSent(viewer, at: now) }
    case .timer(let ref, let number):
      guard let viewer = audience.viewers[ref], viewer.patience.isDue(number) else { return }
      if let ending = audience.timerFires(viewer, at: now) { leave(viewer, ending, at: now) }
    case .chunkComes(let ref, let number):
      if let viewer = requester(ref, number, .atCache) { audience.sendChunk(viewer, at: now) }
    case .lockExpires(let ref, let number):
      if let viewer = requester(ref, number, .atCache), !viewer.download.isStreamed { lockExpires(viewer, at: now) }
    case .timesOut(let ref, let number):
      if let viewer = timedViewer(ref, number) { checkTimeout(of: viewer, at: now) }
    case .seek(let ref): if let viewer = audience.viewers[ref] { viewerSeeks(viewer, at: now) }

    case .response(let reply): receiveResponse(reply, at: now)
    case .reachesBackhaul(let reply): passBackhaul(reply, at: now)
    case .backhaulSent: passBackhaul(nil, at: now)
    case .visitsRequest(let key): visitsRequest(key, at: now)
    case .askAgain(let request):
      guard audience.live?.asksAgain(request, at: now, &outbox) != true else { return }
      requests.retry(request, at: now, &outbox)
    case .cacheChanges(let change): changeCache(change, at: now)

    case .servicesAnswer(let reply):
      if let viewer = sessionSetup.receiveResponse(number: reply, &audience, at: now) {
        leave(viewer, .leftAtStartup, at: now)
      }
    case .startIsOverdue(let reply): sessionSetup.isOverdue(number: reply, &audience, at: now)
    case .servicesTimeOut(let viewer, let attempt):
      if let viewer = sessionSetup.timedOut(viewer, attempt: attempt, &audience, at: now) {
        leave(viewer, .leftAtStartup, at: now)
      }
    case .retryStart(let viewer, let attempt):
      sessionSetup.retry(viewer, attempt: attempt, &audience, &outbox, at: now)
    case .positionReply(let viewer, let isWrite, let isServed):
      sessionSetup.positionReply(viewer, isWrite: isWrite, isServed: isServed, &audience, at: now)
    case .positionIsDue(let ref):
      guard let viewer = audience.viewers[ref] else { return }
      let key = arrivals.positionKey(of: viewer.name, at: index)
      sessionSetup.writePosition(of: viewer, key: key, &audience, &outbox, at: now)
    case .released: sessionSetup.release(&audience, at: now)

    case .linkChange:
      audience.clock.applyCapacitySchedule(at: now, next: .linkChange)
      windows?.capacityChanged(to: audience.clock.link.capacity)
    case .siteFails: siteFails(at: now)
    case .siteReturns: isLost = false
    case .capChanges: audience.setCap(kbps: steering.actions.capKbps(at: now))
    case .snapshot:
      audience.clock.queue.schedule(.snapshot, at: observation.next(after: now))
      takeSnapshot(at: now)
      if observation.endsWarmup(now) {
        audience.countPlayback(to: now)
        audience.observer.endWarmup()
        audience.live?.endWarmup()
      }
    }
  }

  /// The viewer of an event about a request; `nil` if the viewer has left, or the request is over or in another phase.
  @inline(__always)
  func requester(_ ref: ViewerRef, _ number: UInt32, _ phase: Download.Phase) -> ViewerHandle? {
    guard let viewer = audience.viewers[ref], viewer.download.number == number, viewer.download.phase == phase else {
      return nil
    }
    return viewer
  }

  /// The same for a request that waits for the upstream tier: for its first byte, or for its last.
  @inline(always)  // Otherwise the whole site is copied for it.
  func waitingViewer(_ ref: ViewerRef, _ number: UInt32) -> ViewerHandle? {
    requester(ref, number, .atCache) ?? requester(ref, number, .onLink).flatMap { $0.download.isStreamed ? $0 : nil }
  }

  // MARK: - Messages

  mutating func receive(_ message: PlatformMessage) {
    let event: SiteEvent
    switch message.body {
    case .answer(let reply): event = backhaul == nil ? .response(reply) : .reachesBackhaul(reply)
    case .moved(let viewer): event = .moved(viewer)
    case .sessionStarted(let reply): event = .servicesAnswer(reply: sessionSetup.keep(reply))
    case .startOverdue(let reply): event = .startIsOverdue(reply: sessionSetup.keep(reply))
    case .positionReply(let reply):
      event = .positionReply(ViewerRef(token: reply.token), isWrite: reply.isWrite, isServed: reply.isServed)
    default: preconditionFailure("nobody sends this to an edge site")
    }
    expect(event, at: message.at)
  }

  // MARK: - Observation

  mutating func note(_ mark: EventMark, at now: SimTime) {
    if record.note(mark, draws: arrivals.draws &+ sessionSetup.draws, at: now) { checkInvariants(at: now) }
  }

  private mutating func takeSnapshot(at now: SimTime) {
    audience.observe(at: now)
    var observation = requests.observe(at: now)
    observation.live = liveTally
    observation.fullLinkBytes = backhaul?.fullLinkBytes ?? 0
    visits?.snapshot(into: &observation)
    observations.append(observation)

    audience.observer.totals.refused = node.counters.refused
    audience.observer.totals.bypasses = node.upstream.bypasses + (audience.live?.upstream.bypasses ?? 0)
    audience.observer.totals.staleOnError = node.counters.staleOnError
    audience.observer.totals.fetchesGivenUp = node.counters.fetchesGivenUp
    audience.snapshot(at: now)
    checkInvariants(at: now)
  }

  // Seldom due: kept out of the loop over events, which would carry its copies of audience and node.
  @inline(never)
  private mutating func checkInvariants(at now: SimTime) {
    audience.check(&record, at: now)
    record.expectNone(node.contradiction, at: now)
  }

  /// Ends the observation: brings every viewer and total up to the end of the run.
  mutating func finish(at end: SimTime) -> SiteResults {
    audience.observe(at: end)
    audience.countPlayback(to: end)
    if audience.observer.snapshots.last?.at != end { takeSnapshot(at: end) }
    countRemaining(at: end)
    let observer = audience.endObservation(at: end)
    if audience.isPredicting { audience.checkPlayers(&record, at: end) }
    let snapshots = visits?.merged(into: observer.snapshots) ?? observer.snapshots
    let sampling = SiteSampling(
      rate: visits?.weights.mean ?? 1, playedSessions: observer.totals.arrivals, subsamples: observer.subsamples,
      exceededLink: visits?.link.peakLoad ?? 0 >= 0.95,
      wasSteered: visits != nil && snapshots.last.map { $0.totals.steeredAway + $0.totals.steeredHere > 0 } == true,
      hasFewPlayers: visits?.link.playersWhenFull ?? .infinity < Double(ViewerSample.leastPlayers))
    return SiteResults(
      index: index, name: name, sampling: sampling,
      snapshots: snapshots, observations: observations,
      startupDelays: observer.startupDelays,
      downloadTimes: observer.downloadTimes.seconds, firstByteTimes: observer.firstByteTimes.seconds,
      records: observer.sessions,
      replays: observer.replays, requests: observer.requests.records,
      violations: record.violations + observer.replays.contradictions.map { "site \(index): \($0)" },
      fetchesInFlight: node.fetchesInFlight, repeatedTime: windows?.exactTime,
      live: audience.live?.findings, titles: observer.titles, unserved: observer.unserved,
      missing: observer.missing, traces: observer.traces)
  }
}
