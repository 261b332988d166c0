import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// How a cache between edge sites and origin serves live segments that are requested by messages: it passes each chunk on as it comes.
struct LiveRelay {
  let programme: LiveProgramme
  private let catalog: Catalog
  private var upstream: Upstream
  private var liveCache = LiveCache<PartitionIndex>()
  private var manifests = LiveManifests()
  /// Without request coalescing, every request for a segment in flight goes upstream; the first response serves all.
  private let coalesces: Bool
  private let locks: Bool
  /// The responses that have begun while their segment is fetched, in the order of its waiters.
  private var responses: [SegmentKey: [SegmentEgress.Ticket]] = [:]

  init(_ programme: LiveProgramme, catalog: Catalog, upstream: Upstream, controls: CacheControls) {
    (self.programme, self.catalog, self.upstream) = (programme, catalog, upstream)
    (coalesces, locks) = (controls.coalesces, controls.locks)
  }

  /// Takes over a segment that was fetched in a predicted window.
  mutating func adopt(_ key: SegmentKey) { liveCache.adopt(key, of: programme.stream(ofTitle: key.title)) }

  /// A request of the tier below.
  mutating func asked(
    _ key: SegmentKey, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) -> LiveLookup {
    let stream = programme.stream(ofTitle: key.title)
    var found = liveCache.ask(key, for: asker, of: stream, at: now).found
    if found == .joins, !coalesces { found = .fetches }
    if found == .fetches { upstream.ask(SegmentRequest(key: key), at: now, &outbox) }
    if found != .here { liveCache.wait(for: key, asker) }
    if let chunks = liveCache.chunks(of: key), chunks > 0 {
      send(key, after: 0, upTo: chunks, to: asker, stream, at: now, &egress, &outbox)
    } else if !locks, let end = liveCache.endOfStream(of: key) {
      begins(key, until: end, at: now, &egress, &outbox)
    }
    return found
  }

  /// The first byte of a streamed segment is here; it goes on to those who wait and have not had it.
  mutating func begins(
    _ key: SegmentKey, until end: SimTime, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    for asker in liveCache.begins(key, until: end).prefix(locks ? 1 : .max).dropFirst(responses[key]?.count ?? 0) {
      let ticket = egress.send(key, bytes: programme.bytes(of: key, catalog), to: asker, at: now)
      egress.sendHead(of: ticket, fetchEnds: end, at: now, &outbox)
      responses[key, default: []].append(ticket)
    }
  }

  /// A request of the tier below for a manifest; the players account for the time that a new one takes.
  mutating func askedManifest(
    _ key: SegmentKey, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    if manifests.asked(for: key, programme) { upstream.ask(SegmentRequest(key: key), at: now, &outbox) }
    egress.send(key, bytes: programme.bytes(ofManifest: key), outcome: .chunks(1), to: asker, at: now)
  }

  /// The tier above has sent so many chunks; they go on to all who wait.
  mutating func arrived(
    _ key: SegmentKey, chunks: Int, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    var begun = (responses.removeValue(forKey: key) ?? [])[...]
    guard let before = liveCache.chunks(of: key), chunks > before else { return }
    let stream = programme.stream(ofTitle: key.title)
    _ = liveCache.arrived(key, chunks: chunks, of: stream.chunksPerSegment)
    while let asker = liveCache.nextToServe() {
      if let ticket = begun.popFirst() {
        egress.fetchEnded(ticket, of: SegmentRequest(key: key), for: asker, staleness: .fresh, at: now, &outbox)
        continue
      }
      send(key, after: before, upTo: chunks, to: asker, stream, at: now, &egress, &outbox)
      if chunks < stream.chunksPerSegment { liveCache.wait(for: key, asker) }
    }
  }

  private func send(
    _ key: SegmentKey, after first: Int, upTo last: Int, to asker: PartitionIndex, _ stream: LiveStream,
    at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    let ticket = egress.send(
      key, bytes: stream.bytes(ofChunks: first, upTo: last, segment: programme.bytes(of: key, catalog)),
      outcome: last == stream.chunksPerSegment ? .segment : .chunks(UInt8(last)), to: asker, at: now)
    if programme.isStreamed(key) { egress.sendHead(of: ticket, at: now, &outbox) }
  }

  /// The tier above is lost, so a request goes past it.
  mutating func bypassParent(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) {
    upstream.parentIsLost(at: now)
    upstream.ask(request, at: now, &outbox)
  }

  /// A fetch has failed; returns the clients who get the error.
  ///
  /// Behind a lock, or if only some fetches fail, that is one, and it fetches again for the rest.
  mutating func failed(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) -> [PartitionIndex] {
    responses[request.key] = nil
    if coalesces, !locks, !upstream.failsOnlySome(at: now) { return liveCache.takeAllFailed(request.key) }
    let client = liveCache.takeFailed(request.key) { _ in true }
    let chunks = programme.stream(ofTitle: request.key.title).chunksPerSegment
    let next = liveCache.nextToFetch(request.key, of: chunks) { _ in true }
    // Without coalescing each of the others has a fetch in flight.
    if next != nil, coalesces { upstream.ask(request, at: now, &outbox) }
    return client.map { [$0] } ?? []
  }

  /// The tier above says that a segment does not exist yet; returns who has to be told in turn.
  mutating func missing(_ key: SegmentKey, at now: SimTime) -> [PartitionIndex] {
    responses[key] = nil
    liveCache.isMissing(key, at: now)
    var clients: [PartitionIndex] = []
    while let asker = liveCache.nextToServe() { clients.append(asker) }
    return clients
  }

  /// The cache is lost, and with it its memory; returns what it was asked for and had not sent, in order.
  mutating func fail() -> [(key: SegmentKey, waiter: PartitionIndex)] {
    responses = [:]
    return liveCache.removeAll()
  }
}

extension CacheTier {
  /// A request of the tier below for a live segment.
  mutating func askedLive(
    _ key: SegmentKey, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    guard node.cache.isUp else {
      refusals += 1
      egress.reply(.lost, to: SegmentRequest(key: key), from: asker, at: now, &outbox)
      return
    }
    if live?.programme.isManifest(key) == true {
      live?.askedManifest(key, by: asker, at: now, &egress, &outbox)
      return
    }
    if predictedLiveCache?.segments.holds(key, at: now) == true { live?.adopt(key) }
    guard let found = live?.asked(key, by: asker, at: now, &egress, &outbox) else { return }
    let bytes = live?.programme.bytes(of: key, catalog) ?? 0
    liveTally.countLive(isFetched: found == .fetches, isJoined: found == .joins, bytes: bytes)
  }

  /// Sends the live segments that the tier below was foretold, and has those fetched that are not here; answers the other
  /// requests.
  mutating func answerLive(
    _ fetches: [[PredictedFetch]], _ egress: inout SegmentEgress
  ) -> [[PredictedFetch]] {
    guard let predictedLiveCache else { return fetches }
    let course = predictedLiveCache.segments.course
    let programme = course.programme
    // Who asked first, in whichever order the sites ran.
    let inOrder = fetches.enumerated().flatMap { asker, mine in
      mine.filter { programme.holds($0.key) }.map { (asker: asker, fetch: $0) }
    }.enumerated().sorted { ($0.element.fetch.at, $0.offset) < ($1.element.fetch.at, $1.offset) }.map(\.element)
    for (asker, fetch) in inOrder {
      if programme.isManifest(fetch.key) {
        if predictedLiveCache.manifests.asked(for: fetch.key, programme) {
          requests.fetchLive(fetch.key, at: course.reaches(sentAt: fetch.at))
        }
        egress.sendPredicted(bytes: programme.bytes(ofManifest: fetch.key), segments: 0, at: fetch.at)
        continue
      }
      let bytes = programme.bytes(of: fetch.key, catalog)
      let found = predictedLiveCache.segments.request(fetch.key, by: UInt32(asker), at: fetch.at)
      liveTally.countLive(
        isFetched: found.isNew, isJoined: !found.isNew && found.whole > fetch.at, bytes: bytes, isPredicted: true)
      if found.isNew {
        requests.fetchLive(fetch.key, at: course.reaches(sentAt: fetch.at))
      }
      egress.sendPredicted(bytes: bytes, at: max(fetch.at, found.whole))
    }
    return fetches.map { $0.filter { !programme.holds($0.key) } }
  }

  /// The tier above answers about a live segment.
  mutating func receiveLiveResponse(
    _ reply: SegmentReply, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    let key = reply.request.key
    if live?.programme.isManifest(key) == true { return }
    switch reply.outcome {
    case .segment:
      let count = live?.programme.stream(ofTitle: key.title).chunksPerSegment ?? 0
      live?.arrived(key, chunks: count, at: now, &egress, &outbox)
      let bytes = live?.programme.bytes(of: key, catalog) ?? 0
      liveTally.countArrival(bytes: bytes)
    case .chunks(let chunks): live?.arrived(key, chunks: Int(chunks), at: now, &egress, &outbox)
    case .lost: live?.bypassParent(reply.request, at: now, &outbox)
    case .failed:
      for asker in live?.failed(reply.request, at: now, &outbox) ?? [] {
        refusals += 1
        egress.reply(.failed, to: reply.request, from: asker, at: now, &outbox)
      }
    case .missing:
      for asker in live?.missing(key, at: now) ?? [] {
        egress.reply(.missing, to: reply.request, from: asker, at: now, &outbox)
      }
    case .begins(let rest): live?.begins(key, until: now + rest.duration, at: now, &egress, &outbox)
    case .unchanged: preconditionFailure("nobody asks whether a live segment has changed")
    }
  }

  /// The cache is lost: whoever waited for a live segment is told, and asks elsewhere.
  mutating func failLive(at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox) {
    predictedLiveCache?.segments.removeAll()
    for (key, asker) in live?.fail() ?? [] {
      refusals += 1
      egress.reply(.lost, to: SegmentRequest(key: key), from: asker, at: now, &outbox)
    }
  }
}

// These change nothing, but a reading call would copy the whole tier for every request.
extension OriginTier {
  /// Whether nothing of a live segment is ready, and the origin says so instead of waiting.
  mutating func refusesEarly(_ key: SegmentKey, at now: SimTime) -> Bool {
    guard let live, live.refusesEarly(key) else { return false }
    return live.stream(ofTitle: key.title).chunksReady(ofSegment: key.segment, at: now) == 0
  }

  /// Sends what of a live segment is ready and has not been sent, and plans the rest; nobody gets it sooner.
  ///
  /// - Parameter sent: chunks that the asker has.
  /// - Returns: `false` for a title on demand.
  mutating func sendsLive(
    _ key: SegmentKey, after sent: Int, to asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) -> Bool {
    guard let live, live.holds(key) else { return false }
    if live.isManifest(key) {
      egress.send(key, bytes: live.bytes(ofManifest: key), outcome: .chunks(1), to: asker, at: now)
      return true
    }
    let stream = live.stream(ofTitle: key.title)
    let (ready, count) = (stream.chunksReady(ofSegment: key.segment, at: now), stream.chunksPerSegment)
    if ready > sent {
      let ticket = egress.send(
        key, bytes: stream.bytes(ofChunks: sent, upTo: ready, segment: live.bytes(of: key, catalog)),
        outcome: ready == count ? .segment : .chunks(UInt8(ready)), to: asker, at: now)
      if live.isStreamed(key) { egress.sendHead(of: ticket, at: now, &outbox) }
    }
    if ready < count {
      egress.schedule(
        .made(key, after: UInt8(max(sent, ready)), for: asker),
        at: stream.ready(chunks: max(sent, ready) + 1, ofSegment: key.segment))
    }
    return true
  }
}

extension PartitionFactory {
  /// Gives every part of the platform what live channels need; nothing where there are none.
  func goLive(sites: [EdgeSite], providers: [EdgeSite], middle: [MidTierPartition], origin: Origin) {
    defer { if scenario.runsFast { foreseeLive(sites: sites, providers: providers, middle: middle) } }
    guard let programme = LiveProgramme(scenario: scenario, catalog: plan.catalog, identity: identity) else { return }
    let retryAfter = scenario.cdn.origin.onError == .retry ? scenario.cdn.origin.retryAfter : nil
    let service = scenario.cdn.origin.service
    for (link, place) in (sites + providers).enumerated() {
      place.state.audience.live = LiveEdge(
        programme, settings: liveSettings(at: link), controls: place.state.node.cache.controls,
        upstream: upstream(of: link), retryAfter: retryAfter, fetchTime: plan.latency(above: link) * 2 + service)
    }
    for (link, cache) in zip(topology.middle, middle) {
      cache.state.tier.live = LiveRelay(
        programme, catalog: plan.catalog, upstream: upstream(of: link),
        controls: cache.state.tier.node.cache.controls)
    }
    origin.state.tier.live = programme
  }

  /// Works out for every cache when it has live segments, so that nobody has to ask and wait.
  private func foreseeLive(sites: [EdgeSite], providers: [EdgeSite], middle: [MidTierPartition]) {
    guard let programme = LiveProgramme(scenario: scenario, catalog: plan.catalog, identity: identity) else { return }
    var shared: [Int: SharedLiveCache] = [:]
    func course(of link: Int) -> LiveFetchTimes {
      let parent = topology.links[link].parent
      let above = parent.flatMap { shared[$0] }
      let rate =
        above == nil ? scenario.originFetchRate : BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond))
      return LiveFetchTimes(
        programme, catalog: plan.catalog, latency: plan.latency(above: link),
        rate: min(rate, plan.backhaul(ofSite: link) ?? rate),
        source: above.map { .cache($0) } ?? .origin(plan.firstByteTimes),
        asker: topology.links[..<link].count { $0.parent == parent })
    }
    for (link, cache) in zip(topology.middle, middle).reversed() {
      shared[link] = SharedLiveCache(course(of: link))
      cache.state.tier.predictedLiveCache = shared[link]
    }
    for (link, place) in (sites + providers).enumerated() {
      place.state.audience.live?.predictedCache = PredictedLiveCache(
        course(of: link), coalescing: liveSettings(at: link).coalescing,
        lockTimeout: place.state.node.cache.controls.lockTimeout)
    }
  }

  private func liveSettings(at place: Int) -> LiveEdgeSettings {
    topology.sites.contains(place) && scenario.cdn.edge.ownsSites ? scenario.cdn.edge.live : LiveEdgeSettings()
  }
}
