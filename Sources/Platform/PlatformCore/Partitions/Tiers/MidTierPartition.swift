import CDNModel
import NetModel
import Scenarios
import SimEngine

/// A cache between edge sites and origin, a partition of its own: a regional cache, or the origin shield.
///
///     below --ask--> [cache node] -- ready --> egress link --answer--> below
///                        |   ^
///                        '---'--- above
typealias MidTierPartition = StatePartition<EgressPartition<CacheTier>>

/// Where a cache stands among the tiers.
struct TierPosition {
  /// `regional-3` or `shield`, in tables and in the names of random streams.
  let name: String
  /// The cache itself.
  let address: PartitionIndex
  /// The way to the tier that it asks.
  let upstream: Upstream
  /// Who asks it.
  let clients: DownstreamClients
  /// The simulated capacity of its link.
  let link: CapacitySchedule
}

extension EgressPartition where Tier == CacheTier {
  /// A cache of the middle tiers.
  init(
    _ position: TierPosition, health: Health, scenario: Scenario, cache: CacheContent, run: RunIdentity
  ) {
    var egress = SegmentEgress(
      position.link,
      fetchRate: BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond)), clients: position.clients,
      backing: run.queue)
    for (change, time) in cache.schedule.takeAll() { egress.schedule(.cacheChanges(change), at: time) }
    let node = CacheFetcher(cache, settings: CacheNodeSettings(), upstream: position.upstream)
    self.init(
      CacheTier(name: position.name, requests: TierRequests(node, scenario: scenario)),
      behind: egress, "regional", named: position.name,
      at: position.address, health: health, scenario: scenario, run: run)
  }
}

/// What a cache of the middle tiers does behind its egress link.
struct CacheTier: EgressTier, ~Copyable {
  /// A request of the tier below, from its arrival to its answer.
  private struct Open: BitwiseCopyable {
    var request: SegmentRequest
    var asker: PartitionIndex
    var arrivedAt: SimTime
    /// Whether the asker has been refused in the meantime.
    var isRefused = false
    /// In fast mode: whether it is predicted to be a miss.
    var isMiss = false
    /// The response, if it has begun while the segment is fetched.
    var response: SegmentEgress.Ticket?
  }

  private let name: String
  let catalog: Catalog
  var requests: TierRequests
  var node: CacheFetcher { requests.node }
  /// Requests for live segments.
  var liveTally = CacheTally()
  /// The live segments; `nil` where nothing is live.
  var live: LiveRelay?
  /// The same where fetches are worked out and not asked.
  var predictedLiveCache: SharedLiveCache?
  /// Requests that have not been answered.
  private var open = Slab<Open>()
  /// Requests of the tier below that were refused.
  var refusals: Int64 = 0

  init(name: String, requests: TierRequests) {
    (self.name, catalog, self.requests) = (name, requests.node.cache.catalog, requests)
  }

  // MARK: - Requests

  mutating func handle(
    _ event: EgressEvent, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    switch event {
    case .answered(let reply): answered(reply, at: now, &egress, &outbox)
    case .read(let number): serve(number, at: now, &egress, &outbox)
    case .lockExpires(let number):
      // The number may belong to a later request by now, or to none.
      guard let timeout = node.cache.controls.lockTimeout, open[number].arrivedAt + timeout == now,
        open[number].response == nil
      else { return }
      node.lockExpires(open[number].request, waiter: number, at: now, &outbox)
    case .cacheChanges(let change):
      if !node.cache.apply(change, at: now).isEmpty { fails(at: now, &egress, &outbox) }
    default: preconditionFailure("this does not happen at a cache")
    }
  }

  mutating func asked(
    _ request: SegmentRequest, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    if live?.programme.holds(request.key) == true {
      return askedLive(request.key, by: asker, at: now, &egress, &outbox)
    }
    let number = open.insert(Open(request: request, asker: asker, arrivedAt: now))
    guard node.cache.isUp else {
      refuse(number, .lost, at: now, &egress, &outbox)
      open.remove(number)
      return
    }
    let coalesced = node.counters.tally[.coalesced]
    let (wait, isMiss) = requests.request(request, waiter: number, at: now, &outbox)
    open[number].isMiss = isMiss
    if node.counters.tally[.coalesced] > coalesced {
      if let timeout = node.cache.controls.lockTimeout { egress.schedule(.lockExpires(number), at: now + timeout) }
      if let end = node.endOfStream(of: request.key) { stream(number, until: end, at: now, &egress, &outbox) }
    }
    guard let wait else { return }
    if wait > .zero {
      egress.schedule(.read(number), at: now + wait)
    } else {
      serve(number, at: now, &egress, &outbox)
    }
  }

  mutating func countRefusal(of request: SegmentRequest) {
    if !catalog.isAudio(request.key) { refusals += 1 }
  }

  private mutating func answered(
    _ reply: SegmentReply, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    if live?.programme.holds(reply.request.key) == true { return receiveLiveResponse(reply, at: now, &egress, &outbox) }
    switch node.answered(reply, at: now, &outbox) {
    case .streams(let end):
      while let number = node.nextServed() { stream(number, until: end, at: now, &egress, &outbox) }
    case .serves:
      requests.fetchEnded(reply, at: now, &outbox)
      while let number = node.nextServed() { serve(number, received: reply.staleness, at: now, &egress, &outbox) }
    case .refuses(let fetchesAgain):
      if !fetchesAgain { requests.fetchEnded(reply, at: now, &outbox) }
      while let number = node.nextServed() {
        refuse(number, reply.outcome, at: now, &egress, &outbox)
        node.finish(waiter: number)
        open.remove(number)
      }
    // The request has gone past a failed shield.
    case .waits: break
    case .asksAgain: preconditionFailure("a cache of the middle tiers passes refusals on")
    }
  }

  /// Begins to answer a request with a segment that is still coming.
  private mutating func stream(
    _ number: UInt32, until end: SimTime, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    let asked = open[number]
    guard !asked.isRefused, !asked.request.isConditional, asked.response == nil else { return }
    open[number].response = send(asked, fetchEnds: end, at: now, &egress, &outbox)
  }

  private mutating func send(
    _ asked: Open, staleness: Staleness = .fresh, fetchEnds: SimTime? = nil, at now: SimTime,
    _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) -> SegmentEgress.Ticket {
    let key = asked.request.key
    let (bytes, isAudio) = (catalog.bytes(of: key), catalog.isAudio(key))
    if !isAudio { egress.firstByteTimes.counts.add(now - asked.arrivedAt) }
    requests.countSent(bytes: bytes, segments: isAudio ? 0 : 1, isMiss: asked.isMiss)
    let ticket = egress.send(key, bytes: bytes, staleness: staleness, isAudio: isAudio, to: asked.asker, at: now)
    egress.sendHead(of: ticket, fetchEnds: fetchEnds, at: now, &outbox)
    return ticket
  }

  /// Answers a request: with the segment, or with the word that it has not changed.
  ///
  /// - Parameter received: the staleness of the response from upstream that it has waited for.
  private mutating func serve(
    _ number: UInt32, received: Staleness = .fresh, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    node.finish(waiter: number)
    let answered = open.remove(number)
    if answered.isRefused { return }
    let staleness = node.cache.staleness(of: answered.request.key, at: now) ?? received
    if let ticket = answered.response {
      egress.fetchEnded(ticket, of: answered.request, for: answered.asker, staleness: staleness, at: now, &outbox)
    } else if answered.request.isConditional {
      if !catalog.isAudio(answered.request.key) { egress.firstByteTimes.counts.add(now - answered.arrivedAt) }
      egress.reply(.unchanged, to: answered.request, from: answered.asker, staleness: staleness, at: now, &outbox)
    } else {
      _ = send(answered, staleness: staleness, at: now, &egress, &outbox)
    }
  }

  private mutating func refuse(
    _ number: UInt32, _ outcome: SegmentReply.Outcome, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    if open[number].isRefused { return }
    open[number].isRefused = true
    if !catalog.isAudio(open[number].request.key) { refusals += 1 }
    egress.reply(outcome, to: open[number].request, from: open[number].asker, at: now, &outbox)
  }

  /// The cache is lost with everything that it was about to send; whoever waited is told, and asks elsewhere.
  private mutating func fails(at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox) {
    // Who waits for more of a live segment than the chunks on the link is told below.
    for segment in egress.breakOff(at: now) where segment.outcome == .segment && !segment.awaitsFetch {
      if !segment.isAudio { refusals += 1 }
      egress.reply(.lost, to: SegmentRequest(key: segment.key), from: segment.asker, at: now, &outbox)
    }
    failLive(at: now, &egress, &outbox)
    // What they wait for will still arrive, or be read, with nobody left to have it.
    for number in open.occupied { refuse(number, .lost, at: now, &egress, &outbox) }
  }

  // MARK: - Fast mode

  mutating func beginWindow() { requests.beginWindow() }

  mutating func answer(_ fetches: [[PredictedFetch]], _ egress: inout SegmentEgress) {
    let onDemand = answerLive(fetches, &egress)
    requests.answer(onDemand, &egress)
  }

  // MARK: - Observation

  var draws: UInt64 { 0 }
  var contradiction: String? { node.contradiction }
  mutating func endWarmup() {}

  func snapshot(at now: SimTime) -> RegionalSnapshot {
    var totals = RegionalCounters()
    (totals.refusals, totals.refused) = (refusals, node.counters.refused)
    return RegionalSnapshot(at: now, totals: totals, residentBytes: 0)
  }

  func observe(at now: SimTime) -> CacheObservation {
    var observation = requests.observe(at: now)
    observation.live = liveTally
    return observation
  }

  func results(
    _ snapshots: [RegionalSnapshot], _ observations: [CacheObservation], _ links: [EgressObservation],
    _ egress: borrowing SegmentEgress, violations: [String]
  ) -> RegionalResults {
    RegionalResults(
      name: name, snapshots: snapshots, observations: observations, links: links,
      firstByteTimes: egress.firstByteTimes.seconds,
      violations: violations)
  }
}
