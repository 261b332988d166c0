import CDNModel
import SimEngine

/// A cache and the way to fill it: the same for an edge site, a regional cache and a shield.
///
///     ask --> lookup -- fresh --------------------------------------> ready at once, or when the disk has read it
///                |----- missing --> fetch, or join one ------.
///                '----- expired --> question, or join one ----+-- answered --> nextServed, nextServed, ...
///
/// Its owner has the clock and the link: it asks on behalf of numbered waiters, hands in what the tier above answers, and
/// serves the waiters that the cache returns. Requests for one segment in flight share one fetch (delayed hits), as far as
/// its `CacheControls` allow. A fetch is answered twice: its waiters get the first byte at once, and stay until the last.
///
/// In fast mode the answers are predicted elsewhere, and the node only makes the fetches of exact windows (`join`).
final class CacheFetcher {
  /// What a request found.
  struct Finding: BitwiseCopyable {
    /// The servers' answer; `nil` for a question about a segment that is not here, which is passed on.
    var outcome: EdgeOutcome?
    /// The server that works on it, `CacheAnswer.noServer` where none does.
    var server = CacheAnswer.noServer
    /// Where the bytes come from.
    var source: RequestRecord.Source
    /// When the first byte is there; `nil` if the waiter has to wait for the tier above.
    var readyAfter: SimDuration?
    /// For a predicted fetch: when the last byte is there.
    var wholeAfter = SimDuration.zero
    /// Whether the separate audio of a viewer's segment has to come from the tier above.
    var fetchesAudio = false

    /// Whether the tier above has to answer first.
    var isFetched: Bool { source == .fetch || source == .coalesced || source == .confirmation }
  }

  /// What an answer of the tier above leads to.
  enum Consequence {
    /// `nextServed` names those who can be served now.
    case serves
    /// `nextServed` names those who get the first byte now; they go on waiting for the last, which is expected at a time.
    case streams(until: SimTime)
    /// `nextServed` names the waiters who get the error; behind a lock, the cache fetches again for the others.
    case refuses(fetchesAgain: Bool)
    /// The request is to be made again after a while, with `askAgain`.
    case asksAgain(after: SimDuration)
    /// Nothing: the request goes another way.
    case waits
  }

  let cache: CacheContent
  @exclusivity(unchecked) private(set) var counters = CacheFetcherCounters()
  /// The same for audio, whose bytes are in `counters`.
  @exclusivity(unchecked) private var audioCounters = CacheFetcherCounters()
  /// The servers that have missed the audio that is being fetched, where there are several.
  private var audioServers: [SegmentKey: [UInt8]] = [:]
  private let catalog: Catalog
  private let settings: CacheNodeSettings
  @exclusivity(unchecked) private(set) var upstream: Upstream
  @exclusivity(unchecked) private var fetches = FetchTable()
  @exclusivity(unchecked) private var separate = SeparateFetches()
  /// The requests in flight for each segment of a file that is being placed; nobody waits for them.
  private var fillsInFlight: [SegmentKey: Int] = [:]
  /// The server that works for each waiter, where there are several.
  @exclusivity(unchecked) private var assigned: [UInt8] = []
  /// Whom the last answer concerns, and how many of them have been handed out.
  @exclusivity(unchecked) private var concerned: [Waiter] = []
  @exclusivity(unchecked) private var handedOut = 0
  /// Whether the last answer is not stored: it has a cache key that no other request has, or came below `min-uses`.
  private var answersOwnKey = false

  /// A waiter as the table of fetches knows it.
  private struct Waiter: BitwiseCopyable {
    let raw: UInt32
    var number: UInt32 { raw >> 1 }
    /// Whether it has the segment and only asked whether that is still good.
    var isConditional: Bool { raw & 1 != 0 }

    init(raw: UInt32) { self.raw = raw }
    init(_ number: UInt32, isConditional: Bool) { raw = number << 1 | (isConditional ? 1 : 0) }
  }

  init(_ cache: CacheContent, settings: CacheNodeSettings, upstream: Upstream) {
    (self.cache, catalog, self.settings, self.upstream) = (cache, cache.catalog, settings, upstream)
  }

  /// The waiter of a request that nobody waits for.
  private static let nobody = UInt32.max >> 1

  @inline(__always)
  private func count(_ key: SegmentKey, _ change: (inout CacheFetcherCounters) -> Void) {
    if catalog.isAudio(key) { change(&audioCounters) } else { change(&counters) }
  }

  // MARK: - Requests

  /// Looks up a viewer's audio, and fetches it if necessary.
  ///
  /// The audio is sent behind the video, and its fetch is taken to end before then, unless `waitForAudio` follows.
  func askForAudio(_ key: SegmentKey, vendor: VendorAnswer, at now: SimTime, _ outbox: inout Outbox) -> Finding {
    let finding = ask(SegmentRequest(key: key), waiter: Self.nobody, vendor: vendor, at: now, &outbox)
    guard finding.readyAfter == nil else { return finding }
    leave(key, waiter: Self.nobody)
    guard cache.servers.count > 1, finding.server != CacheAnswer.noServer, finding.outcome?.isHit == false else {
      return finding
    }
    if audioServers[key]?.contains(finding.server) != true { audioServers[key, default: []].append(finding.server) }
    return finding
  }

  /// Adds a waiter to the fetch that a request for audio has just begun or joined.
  func waitForAudio(_ key: SegmentKey, waiter: UInt32) {
    let raw = Waiter(waiter, isConditional: false).raw
    if fetches.isInFlight(key) { _ = fetches.join(key, waiter: raw) } else { separate.joinLast(key, waiter: raw) }
  }

  /// Looks a segment up for a waiter, and asks the tier above for what is missing.
  func ask(
    _ request: SegmentRequest, waiter: UInt32, vendor: VendorAnswer = .drawn, at now: SimTime, _ outbox: inout Outbox
  ) -> Finding {
    let key = request.key
    // Whoever asks a question has the bytes: a cache without a copy passes it on rather than fetching.
    if request.isConditional, !cache.servers.contains(key) {
      return Finding(source: join(request, waiter: waiter, hasCopy: true, at: now, &outbox))
    }
    let answer = cache.lookup(key, bytes: catalog.bytes(of: key), vendor: vendor, at: now)
    if prefetches, cache.isUp(serverOf: key) {
      cache.prefetched.ask(key, isThere: answer.outcome.isHit || fetches.isInFlight(key))
      for target in prefetchTargets(after: key)
      where !cache.servers.isStored(target) && prefetch(SegmentRequest(key: target), at: now, &outbox) {
        cache.prefetched.fetchAgain(target, bytes: catalog.bytes(of: target))
      }
    }
    if cache.servers.count > 1, waiter != Self.nobody { assign(answer.server, to: waiter) }
    var finding = Finding(outcome: answer.outcome, server: answer.server, source: .none)
    let isBackground = answer.isStale && cache.revalidatesInBackground(key, at: now)
    if isBackground {
      if !catalog.isAudio(key) { cache.tally[.staleHits] += 1 }
      prefetch(SegmentRequest(key: key, isConditional: true), at: now, &outbox)
    }
    if answer.outcome.isHit, !answer.isStale || isBackground {
      finding.source = answer.isInMemory ? .memory : .disk
      finding.readyAfter = answer.isInMemory || request.isConditional ? .zero : cache.diskLatency
    } else if !answer.outcome.isHit, cache.isBelowMinUses(key), !fetches.isInFlight(key) {
      // The cache refuses the object, but counts the uses of one that it has not seen before only from this offer on.
      cache.store(key, bytes: catalog.bytes(of: key), at: now)
      separate.start(key, waiter: Waiter(waiter, isConditional: request.isConditional).raw, precedesLock: true)
      finding.source = send(SegmentRequest(key: key), at: now, &outbox)
    } else {
      finding.source = join(
        SegmentRequest(key: key, isConditional: answer.isStale), waiter: waiter, hasCopy: request.isConditional,
        at: now,
        &outbox)
    }
    return finding
  }

  /// Asks the tier above, unless a question or a fetch for the segment is under way.
  ///
  /// - Parameter hasCopy: whether the waiter itself only wants to know that its copy is current.
  func join(
    _ request: SegmentRequest, waiter: UInt32, hasCopy: Bool = false, at now: SimTime, _ outbox: inout Outbox
  ) -> RequestRecord.Source {
    let waiter = Waiter(waiter, isConditional: hasCopy).raw
    let hasOwnKey = cache.keyVariant(of: request.key, at: now) != nil
    if hasOwnKey || !cache.controls.coalesces(revalidation: request.isConditional) {
      separate.start(request.key, waiter: waiter, hasOwnKey: hasOwnKey)
      return send(request, at: now, &outbox)
    }
    guard case .started = fetches.join(request.key, waiter: waiter) else {
      count(request.key) { $0.tally[.coalesced] += 1 }
      return .coalesced
    }
    return send(request, at: now, &outbox)
  }

  @discardableResult
  private func send(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) -> RequestRecord.Source {
    count(request.key) { $0.tally[request.isConditional ? .revalidations : .fetches] += 1 }
    upstream.ask(request, at: now, &outbox)
    return request.isConditional ? .confirmation : .fetch
  }

  /// Gives a waiter who still waits for the fetch of another a fetch of its own.
  func lockExpires(_ request: SegmentRequest, waiter: UInt32, at now: SimTime, _ outbox: inout Outbox) {
    let (key, waiter) = (request.key, Waiter(waiter, isConditional: request.isConditional).raw)
    guard fetches.leave(key, waiter: waiter) != nil else { return }
    separate.start(key, waiter: waiter)
    send(
      SegmentRequest(key: key, isConditional: request.isConditional || cache.servers.isStored(key)), at: now, &outbox)
  }

  var passesErrors: Bool { settings.passesErrors }
  var prefetches: Bool { settings.prefetch.depth > 0 }

  func prefetchTargets(after key: SegmentKey) -> [SegmentKey] {
    settings.prefetch.targets(after: key, segments: catalog.segments(ofTitle: key.title))
  }

  /// Fetches or revalidates a segment for nobody in particular; returns `false` if it is in flight already.
  @discardableResult
  func prefetch(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) -> Bool {
    guard !separate.isInFlight(request.key), fetches.start(request.key) else { return false }
    send(request, at: now, &outbox)
    return true
  }

  /// Asks the tier above for the segments that placement has begun to fill.
  func requestFills(at now: SimTime, _ outbox: inout Outbox) {
    for transfer in cache.fills.transfers.takeAll() {
      for key in (0..<transfer.count).map(transfer.key.advanced) {
        fillsInFlight[key, default: 0] += 1
        upstream.ask(SegmentRequest(key: key), at: now, &outbox)
      }
    }
  }

  /// Takes the answer to such a request; returns `nil` for any other.
  ///
  /// If a viewer has missed the same segment meanwhile, the two answers are alike, and the first is taken for the fill.
  private func takeFill(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) -> Consequence? {
    let key = reply.request.key
    guard !fillsInFlight.isEmpty, !reply.request.isConditional, reply.outcome != .unchanged,
      let count = fillsInFlight[key]
    else { return nil }
    if reply.outcome == .failed, let delay = settings.retryAfter { return .asksAgain(after: delay) }
    if reply.outcome == .lost {
      upstream.parentIsLost(at: now)
      upstream.ask(reply.request, at: now, &outbox)
    } else {
      fillsInFlight[key] = count > 1 ? count - 1 : nil
    }
    return .waits
  }

  func isInFlight(_ key: SegmentKey) -> Bool { fetches.count > 0 && fetches.isInFlight(key) }

  // MARK: - Answers

  /// Takes what the tier above answers.
  func answered(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) -> Consequence {
    if case .begins(let rest) = reply.outcome { return begin(reply.request.key, until: now + rest.duration) }
    if let consequence = takeFill(reply, at: now, &outbox) { return consequence }
    switch reply.outcome {
    case .segment:
      cache.servers.prefetchAdmission(of: reply.request.key)
      count(reply.request.key) { $0.tally[.fetched] += 1 }
      counters.tally[.fetchedBytes] += catalog.bytes(of: reply.request.key)
      takeConcerned(by: reply)
      return .serves
    case .unchanged:
      count(reply.request.key) { $0.tally[.revalidated] += 1 }
      takeConcerned(by: reply)
      return .serves
    case .begins: preconditionFailure("a first byte ends no fetch")
    case .chunks, .missing: preconditionFailure("only live segments are made while they are asked for")
    case .lost, .failed:
      fetches.interruptStream(of: reply.request.key)
      count(reply.request.key) { $0.refused += 1 }
      if reply.outcome == .failed, reply.request.isConditional, cache.servesOnError(reply.request.key, at: now) {
        count(reply.request.key) { $0.refusalsPassedOn += 1 }
        takeConcerned(by: reply)
        count(reply.request.key) { $0.staleOnError += Int64(concerned.count) }
        return .serves
      }
      if reply.outcome == .failed {
        if let retryAfter = settings.retryAfter, !settings.passesErrors { return .asksAgain(after: retryAfter) }
        return .refuses(fetchesAgain: failWaiters(reply, at: now, &outbox))
      }
      upstream.parentIsLost(at: now)
      upstream.ask(reply.request, at: now, &outbox)
      return .waits
    }
  }

  /// The first byte of a fetch has come.
  ///
  /// Its waiters stay in the table, and behind a lock only the first gets the bytes.
  private func begin(_ key: SegmentKey, until end: SimTime) -> Consequence {
    concerned.removeAll(keepingCapacity: true)
    handedOut = 0
    if !separate.precedesLock(key, beforeFirstByte: true),
      fetches.beginStream(of: key, until: end.nanoseconds, { concerned.append(Waiter(raw: $0)) })
    {
      if cache.controls.locks, concerned.count > 1 { concerned.removeLast(concerned.count - 1) }
    } else if let waiter = separate.begin(key) {
      concerned.append(Waiter(raw: waiter))
    }
    return .streams(until: end)
  }

  /// When the fetch that a request has joined is expected to end, if its bytes can be passed on already.
  func endOfStream(of key: SegmentKey) -> SimTime? {
    cache.controls.locks ? nil : fetches.endOfStream(of: key).map { SimTime(nanoseconds: $0) }
  }

  /// Gives an error to the oldest waiter, or to all if no fetch can succeed; returns whether others wait for a new fetch.
  ///
  /// Behind the lock of nginx they share the next fetch, and behind Varnish each has its own.
  private func failWaiters(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) -> Bool {
    let key = reply.request.key
    // Responses do not say which fetch they end. A request that has left the lock must get an error of its own, or its
    // fetch would fail a second request at the lock in every round.
    takeConcerned(by: reply, prefersSeparate: separate.isInFlight(key))
    guard cache.controls.locks, concerned.count > 1 else {
      count(key) { $0.refusalsPassedOn += 1 }
      guard concerned.count > 1, upstream.failsOnlySome(at: now) else { return false }
      for waiter in concerned.dropFirst() {
        separate.start(key, waiter: waiter.raw)
        send(reply.request, at: now, &outbox)
      }
      concerned.removeLast(concerned.count - 1)
      return true
    }
    for waiter in concerned.dropFirst() { _ = fetches.join(key, waiter: waiter.raw) }
    concerned.removeLast(concerned.count - 1)
    upstream.ask(reply.request, at: now, &outbox)
    return true
  }

  /// Stores the segment of the last answer, or renews its copy; before the waiters are served.
  func keep(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) {
    if reply.outcome == .segment, !answersOwnKey { store(reply.request.key, at: now) }
    if reply.outcome == .unchanged { confirm(reply, at: now, &outbox) }
    guard reply.outcome == .segment, let stale = reply.staleness.duration else { return }
    cache.servers.expire(reply.request.key, at: (now - stale).nanoseconds)
  }

  /// The next of those whom the last answer concerns.
  func nextServed() -> UInt32? {
    guard handedOut < concerned.count else { return nil }
    handedOut += 1
    return concerned[handedOut - 1].number
  }

  private func takeConcerned(by reply: SegmentReply, prefersSeparate: Bool = false) {
    concerned.removeAll(keepingCapacity: true)
    handedOut = 0
    answersOwnKey = false
    guard !prefersSeparate, !separate.precedesLock(reply.request.key), var waiters = fetches.complete(reply.request.key)
    else {
      guard separate.isInFlight(reply.request.key) else { return counters.unaskedAnswers += 1 }
      let fetch = separate.complete(reply.request.key)
      answersOwnKey = fetch.hasOwnKey || fetch.precedesLock
      if let waiter = fetch.waiter { concerned.append(Waiter(raw: waiter)) }
      return
    }
    while let waiter = fetches.next(&waiters) { concerned.append(Waiter(raw: waiter)) }
  }

  /// Each server that took a request for a segment stores it; one that nobody waits for lies where it belongs.
  private func store(_ key: SegmentKey, at now: SimTime) {
    let bytes = catalog.bytes(of: key)
    if !audioServers.isEmpty, let servers = audioServers.removeValue(forKey: key) {
      for server in servers { cache.store(key, bytes: bytes, on: Int(server), at: now) }
      return
    }
    guard cache.servers.count > 1, !concerned.isEmpty else { return cache.store(key, bytes: bytes, at: now) }
    for waiter in concerned { cache.store(key, bytes: bytes, on: server(of: waiter.number), at: now) }
  }

  /// What has not changed is served from here; if it was evicted meanwhile, those who need the bytes fetch it.
  private func confirm(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) {
    let key = reply.request.key
    guard !cache.servers.isStored(key) else {
      if reply.staleness.duration == nil { cache.servers.confirm(key, now: now.nanoseconds) }
      return
    }
    var served = 0
    for index in concerned.indices {
      let waiter = concerned[index]
      guard !waiter.isConditional else {
        concerned[served] = waiter
        served += 1
        continue
      }
      _ = join(SegmentRequest(key: key), waiter: waiter.number, at: now, &outbox)
    }
    concerned.removeLast(concerned.count - served)
  }

  /// Asks again for what the tier above failed to give; returns `false` if nobody waits for it any more.
  @discardableResult
  func askAgain(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) -> Bool {
    let key = request.key
    let isUnwanted = fetches.isInFlight(key) && fetches.waiters(of: key) == 0
    if isUnwanted { _ = fetches.complete(key) }
    if isUnwanted || separate.cancelUnwanted(key) {
      count(key) { $0.fetchesGivenUp += 1 }
      return false
    }
    upstream.ask(request, at: now, &outbox)
    return true
  }

  // MARK: - Waiters

  /// A waiter does not wait for a segment any longer.
  func leave(_ key: SegmentKey, waiter: UInt32) {
    let raw = Waiter(waiter, isConditional: false).raw
    if fetches.leave(key, waiter: raw) == nil { separate.leave(key, waiter: raw) }
    finish(waiter: waiter)
  }

  /// Nothing more is asked of the server that worked for a waiter.
  func finish(waiter: UInt32) {
    guard let server = server(of: waiter) else { return }
    cache.servers.end(on: server)
    assigned[Int(waiter)] = CacheAnswer.noServer
  }

  /// The server that works for a waiter, where there are several.
  func server(of waiter: UInt32) -> Int? {
    guard Int(waiter) < assigned.count, assigned[Int(waiter)] != CacheAnswer.noServer else { return nil }
    return Int(assigned[Int(waiter)])
  }

  private func assign(_ server: UInt8, to waiter: UInt32) {
    finish(waiter: waiter)
    guard server != CacheAnswer.noServer else { return }
    while assigned.count <= Int(waiter) { assigned.append(CacheAnswer.noServer) }
    assigned[Int(waiter)] = server
    cache.servers.begin(on: Int(server))
  }

  // MARK: - Observation

  /// What the cache has counted by now, without the fetches of this node.
  func observe(at now: SimTime) -> CacheObservation { cache.observe(at: now) { fetches.isInFlight($0) } }

  /// Fetches and questions in flight.
  var fetchesInFlight: Int { fetches.count + separate.count }

  /// What does not hold of the cache, if anything.
  var contradiction: String? {
    if let overfull = cache.overfullDisk { return overfull }
    if counters.unaskedAnswers > 0 { return "\(counters.unaskedAnswers) answers came that nobody had asked for" }
    var asked: Int64 = 0
    var over: Int64 = 0
    for own in [counters, audioCounters] {
      asked += own.tally[.fetches] + own.tally[.revalidations]
      over += own.tally[.fetched] + own.tally[.revalidated] + own.fetchesGivenUp + own.refusalsPassedOn
    }
    return asked == over + Int64(fetchesInFlight)
      ? nil : "\(asked) fetches began, \(over) ended, \(fetchesInFlight) are in flight"
  }
}
