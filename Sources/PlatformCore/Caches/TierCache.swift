import CDNModel
import NetModel
import Scenarios
import SimEngine

/// A cache between edge sites and origin, a partition of its own: a regional cache, or the origin shield.
///
///     below --ask--> [cache node] -- ready --> egress link --answer--> below
///                        |   ^
///                        '---'--- above
typealias TierCache = StatePartition<EgressPartition<CacheTier>>

/// Where a cache stands among the tiers.
struct TierPosition {
  /// `regional-3` or `shield`, in tables and in the names of random streams.
  let name: String
  /// The cache itself.
  let address: PartitionIndex
  /// The way to the tier that it asks.
  let upstream: Upstream
  /// Who asks it.
  let askers: Askers
  /// When it is lost.
  let outages: [Outage]
  /// Share of the whole cache's link that is simulated.
  let keptShare: Double
}

extension EgressPartition where Tier == CacheTier {
  /// A cache of the middle tiers.
  init(
    _ position: TierPosition, scenario: Scenario, settings: MidTierSettings, cache: Cache, run: RunIdentity
  ) {
    var egress = SegmentEgress(
      capacity: BitRate(bitsPerSecond: Double(settings.linkBitsPerSecond) * position.keptShare),
      fetchRate: BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond)), askers: position.askers,
      backing: run.queue)
    for outage in position.outages {
      egress.schedule(.fails(losesContent: outage.losesContent), at: outage.start)
      egress.schedule(.returns, at: outage.end)
    }
    let node = CacheNode(
      cache, settings: CacheNodeSettings(isFedByLog: scenario.runsFast), upstream: position.upstream)
    self.init(
      CacheTier(name: position.name, node: node, predictor: scenario.runsFast ? TierPredictor(cache) : nil),
      behind: egress, "regional", named: position.name,
      at: position.address, scenario: scenario, run: run)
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
  }

  private let name: String
  let catalog: Catalog
  let node: CacheNode
  /// Answers requests in fast mode.
  var predictor: TierPredictor?
  /// Requests for live segments.
  var liveTally = CacheTally()
  /// The on-demand segments that were sent in exact mode.
  private var sentTally = CacheTally()
  /// The live segments; `nil` where nothing is live.
  var live: LiveRelay?
  /// The same where fetches are worked out and not asked.
  var liveHoldings: LiveHoldings?
  /// Requests that have not been answered.
  private var open = Slab<Open>()
  /// Questions whether a segment has changed, and requests of the tier below that were refused.
  private var confirmationsAsked: Int64 = 0
  var refusals: Int64 = 0

  init(name: String, node: CacheNode, predictor: TierPredictor?) {
    (self.name, catalog, self.node, self.predictor) = (name, node.cache.catalog, node, predictor)
  }

  // MARK: - Requests

  mutating func handle(
    _ event: EgressEvent, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    switch event {
    case .answered(let reply): answered(reply, at: now, &egress, &outbox)
    case .read(let number): serve(number, at: now, &egress, &outbox)
    case .fails(let losesContent): fails(losesContent: losesContent, at: now, &egress, &outbox)
    case .returns: node.cache.restore(node.cache.allServers)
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
    if request.isConditional { confirmationsAsked += 1 }
    let wait =
      predictor == nil
      ? node.ask(request, waiter: number, at: now, &outbox).readyAfter : askPredicted(number, at: now, &outbox)
    guard let wait else { return }
    if wait > .zero {
      egress.schedule(.read(number), at: now + wait)
    } else {
      serve(number, at: now, &egress, &outbox)
    }
  }

  private mutating func answered(
    _ reply: SegmentReply, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    if live?.programme.holds(reply.request.key) == true { return answeredLive(reply, at: now, &egress, &outbox) }
    if reply.outcome == .segment {
      predictor?.fetched(reply.request.key, bytes: catalog.bytes(of: reply.request.key), arrival: now)
    }
    if predictor != nil, node.cache.sample.contains(reply.request.key) {
      let isServed = reply.outcome == .segment || reply.outcome == .unchanged
      predictor?.log.append(LoggedRequest(reply.request.key, isServed ? .arrival : .cancellation, at: now))
    }
    switch node.answered(reply, at: now, &outbox) {
    case .serves: while let number = node.nextServed() { serve(number, at: now, &egress, &outbox) }
    case .refuses:
      while let number = node.nextServed() {
        refuse(number, reply.outcome, at: now, &egress, &outbox)
        node.finish(waiter: number)
        open.remove(number)
      }
    case .asksAgain, .waits: preconditionFailure("a cache of the middle tiers passes refusals on")
    }
  }

  /// Answers a request: with the segment, or with the word that it has not changed.
  private mutating func serve(
    _ number: UInt32, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    node.finish(waiter: number)
    let answered = open.remove(number)
    if answered.isRefused { return }
    egress.firstByteTimes.counts.add(now - answered.arrivedAt)
    if answered.request.isConditional {
      egress.reply(.unchanged, to: answered.request, from: answered.asker, at: now, &outbox)
    } else {
      let key = answered.request.key
      let bytes = catalog.bytes(of: key)
      sentTally.count(.reactiveHit, bytes: bytes)
      predictor?.tally.count(answered.isMiss ? .capacityMiss : .reactiveHit, bytes: bytes)
      egress.send(key, bytes: bytes, to: answered.asker, at: now)
    }
  }

  private mutating func refuse(
    _ number: UInt32, _ outcome: SegmentReply.Outcome, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    if open[number].isRefused { return }
    open[number].isRefused = true
    refusals += 1
    egress.reply(outcome, to: open[number].request, from: open[number].asker, at: now, &outbox)
  }

  /// The cache is lost with everything that it was about to send; whoever waited is told, and asks elsewhere.
  private mutating func fails(
    losesContent: Bool, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    guard !node.cache.fail(node.cache.allServers, losesContent: losesContent).isEmpty else { return }
    // Who waits for more of a live segment than the chunks on the link is told below.
    for segment in egress.breakOff(at: now) where segment.outcome == .segment {
      refusals += 1
      egress.reply(.lost, to: SegmentRequest(key: segment.key), from: segment.asker, at: now, &outbox)
    }
    failLive(at: now, &egress, &outbox)
    // What they wait for will still arrive, or be read, with nobody left to have it.
    for number in open.occupied { refuse(number, .lost, at: now, &egress, &outbox) }
  }

  // MARK: - Fast mode

  mutating func beginWindow() { predictor?.beginWindow() }

  /// Serves a request of an exact window as predicted; returns its wait, or `nil` if it must go upstream.
  private mutating func askPredicted(_ number: UInt32, at now: SimTime, _ outbox: inout Outbox) -> SimDuration? {
    let request = open[number].request
    let source = predictor?.source(of: request.key, request.upstream, at: now).0 ?? .fetch
    let isAwaited = request.isAwaited && source == .fetch
    if request.isAwaited {
      predictor?.log.append(LoggedRequest(request.key, isAwaited ? .awaitedDemand : .demand, at: now))
    }
    if source.isLocal { return source == .memory || request.isConditional ? .zero : node.cache.diskLatency }
    open[number].isMiss = source == .fetch
    let passed = SegmentRequest(
      key: request.key, isConditional: request.isConditional || source == .revalidation,
      upstream: request.upstream.rest,
      isAwaited: isAwaited
    )
    _ = node.join(passed, waiter: number, hasCopy: request.isConditional, at: now, &outbox)
    return nil
  }

  mutating func answer(_ fetches: [[PredictedFetch]], _ egress: inout SegmentEgress) {
    let onDemand = answerLive(fetches, &egress)
    guard var predictor = predictor.take() else { preconditionFailure("only fast mode predicts fetches") }
    for list in onDemand {
      for fetch in list {
        let wait = predictor.answer(fetch)
        egress.sendPredicted(bytes: Int64(fetch.bytes), at: fetch.at + wait, after: wait)
      }
    }
    self.predictor = predictor
  }

  // MARK: - Observation

  var draws: UInt64 { 0 }
  var contradiction: String? { node.contradiction }
  mutating func endWarmup() {}

  func snapshot(at now: SimTime) -> RegionalSnapshot {
    var totals = RegionalCounters()
    (totals.confirmationsAsked, totals.refusals, totals.refused) = (confirmationsAsked, refusals, node.counters.refused)
    return RegionalSnapshot(at: now, totals: totals, residentBytes: 0)
  }

  var observation: CacheObservation {
    var observation = node.observe()
    (observation.predicted, observation.live) = (predictor?.tally, liveTally)
    let sent = predictor?.tally ?? sentTally
    (observation.sent, observation.isEstimated) = ((sent.requests, sent.requestedBytes), predictor != nil)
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
