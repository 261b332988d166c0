import CDNModel
import SimEngine

/// A cache and the way to fill it: the same for an edge site, a regional cache and a shield.
///
///     ask --> lookup -- fresh --------------------------------------> ready at once, or when the disk has read it
///                |----- missing --> fetch, or join one ------.
///                '----- expired --> question, or join one ----+-- answered --> nextServed, nextServed, ...
///
/// Its owner has the clock and the link: it asks on behalf of numbered waiters, hands in what the tier above answers, and
/// serves whom it is told to. Requests for one segment in flight share one fetch (delayed hits).
///
/// It is long because fetches can be asked for or worked out, and both ways change the same private counts.
struct CacheNode: ~Copyable {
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
    /// When the owner is to hand in the segment as the answer of that tier, where this has been worked out.
    var answerAfter: SimDuration?

    /// Whether the tier above has to answer first.
    var isFetched: Bool { source == .fetch || source == .coalesced || source == .confirmation }
  }

  /// What an answer of the tier above leads to.
  enum Consequence {
    /// `nextServed` names those who can be served now.
    case serves
    /// `nextServed` names those who have to be refused in turn.
    case refuses
    /// The request is to be made again after a while, with `askAgain`.
    case asksAgain(after: SimDuration)
    /// Nothing: the request goes another way.
    case waits
  }

  private(set) var servers: CacheServers
  private(set) var counters = CacheNodeCounters()
  /// Share of the servers that works, where some failed without names: segments are spread over them by a hash.
  var workingShare = 1.0
  private let catalog: Catalog
  private let settings: CacheNodeSettings
  private var upstream: Upstream
  private var fetches = FetchTable()
  /// Segments that were fetched ahead of any request.
  private var prefetched = PrefetchLedger()
  /// Outages that each server is in.
  private var outages: [Int]
  /// The server that works for each waiter, where there are several.
  private var assigned: [UInt8] = []
  /// Whom the last answer concerns, and how many of them have been handed out.
  private var concerned: [Waiter] = []
  private var handedOut = 0
  private var writtenBeforeStart: Int64
  /// Fetches that are worked out and not asked for.
  var foresight = Foresight()

  /// A waiter as the table of fetches knows it.
  private struct Waiter: BitwiseCopyable {
    let raw: UInt32
    var number: UInt32 { raw >> 1 }
    /// Whether it has the segment and only asked whether that is still good.
    var isConditional: Bool { raw & 1 != 0 }

    init(raw: UInt32) { self.raw = raw }
    init(_ number: UInt32, isConditional: Bool) { raw = number << 1 | (isConditional ? 1 : 0) }
  }

  init(_ servers: consuming CacheServers, catalog: Catalog, settings: CacheNodeSettings, upstream: Upstream) {
    outages = [Int](repeating: 0, count: servers.count)
    writtenBeforeStart = servers.reactiveWrittenBytes
    self.servers = servers
    self.catalog = catalog
    self.settings = settings
    self.upstream = upstream
  }

  // MARK: - Requests

  /// Looks a segment up for a waiter, and asks the tier above for what is missing.
  mutating func ask(
    _ request: SegmentRequest, waiter: UInt32, at now: SimTime, _ outbox: inout Outbox
  ) -> Finding {
    let key = request.key
    // Whoever asks a question has the bytes: a cache without a copy passes it on rather than fetching.
    if request.isConditional, !servers.contains(key) {
      return Finding(source: join(request, waiter: Waiter(waiter, isConditional: true), at: now, &outbox))
    }
    let bytes = catalog.bytes(of: key)
    let waiter = Waiter(waiter, isConditional: request.isConditional)
    guard isUp(serverOf: key) else {
      servers.countHealthMiss(bytes: bytes)
      var finding = Finding(outcome: .healthMiss, source: .fetch)
      if !foretell(key, bytes: bytes, for: waiter, at: now, &finding) {
        finding.source = join(SegmentRequest(key: key), waiter: waiter, at: now, &outbox)
      }
      return finding
    }
    let answer = servers.lookup(key, bytes: bytes, now: now.nanoseconds)
    if settings.prefetch.depth > 0 { fetchAhead(of: key, isHit: answer.outcome.isHit, at: now, &outbox) }
    if servers.count > 1 { assign(answer.server, to: waiter.number) }
    var finding = Finding(outcome: answer.outcome, server: answer.server, source: .none)
    if answer.outcome.isHit, !answer.isStale {
      foresight.found(ForetoldFetch(key: key, at: now))
      finding.source = answer.isInMemory ? .memory : .disk
      finding.readyAfter = answer.isInMemory || request.isConditional ? .zero : settings.diskLatency
    } else if !foretell(key, bytes: bytes, for: waiter, at: now, &finding) {
      finding.source = join(
        SegmentRequest(key: key, isConditional: answer.isStale), waiter: waiter, at: now, &outbox)
    }
    return finding
  }

  /// Asks the tier above, unless a question or a fetch for the segment is under way.
  private mutating func join(
    _ request: SegmentRequest, waiter: Waiter, at now: SimTime, _ outbox: inout Outbox
  ) -> RequestRecord.Source {
    guard case .started = fetches.join(request.key, waiter: waiter.raw) else {
      counters.coalesced += 1
      return .coalesced
    }
    if request.isConditional { counters.confirmations += 1 } else { counters.fetches += 1 }
    upstream.ask(request, at: now, &outbox)
    return request.isConditional ? .confirmation : .fetch
  }

  /// Whether so much is evicted within two minutes of its last use that dates do not tell any more what was used last:
  /// a hundredth of the requests may find something else then than it should be.
  var isRestless: Bool {
    let hasty = servers.dated?.hastyEvictions ?? 0
    return hasty > 5 && hasty * 100 > servers.counters.requests
  }

  /// Time to the first byte of a segment that is read from disk.
  var diskLatency: SimDuration { settings.diskLatency }

  // MARK: - Running ahead

  /// Works out how long a fetch takes, and has it done; `false` where the tier above has to be asked, or has been.
  private mutating func foretell(
    _ key: SegmentKey, bytes: Int64, for waiter: Waiter, at now: SimTime, _ finding: inout Finding
  ) -> Bool {
    guard let course = foresight.course, !foresight.asksAbove, !fetches.isInFlight(key) else { return false }
    let wait = course.time(for: key, bytes: bytes)
    finding.source = .fetch
    if now + wait < foresight.inOrderUntil {
      _ = fetches.join(key, waiter: waiter.raw)
      counters.fetches += 1
      foresight.fetches.append(ForetoldFetch(key: key, at: now))
      finding.answerAfter = wait
    } else {
      note(ForetoldFetch(key: key, at: now), bytes: bytes)
      if isUp(serverOf: key) { servers.admit(key, bytes: bytes, now: now.nanoseconds) }
      finding.readyAfter = wait
    }
    return true
  }

  private mutating func note(_ fetch: ForetoldFetch, bytes: Int64) {
    counters.fetches += Int64(fetch.count)
    counters.fetched += Int64(fetch.count)
    counters.fetchedBytes += bytes
    foresight.fetches.append(fetch)
  }

  /// Fetches segments that are missing in `content`, which is all that the cache has: the first at `now`, the others an
  /// `interval` apart.
  mutating func fetch(
    _ row: SegmentRow, missingIn content: DatedContent, bytes: Int64, date: UInt8, at now: SimTime,
    interval: SimDuration = .zero
  ) {
    note(ForetoldFetch(key: row.first, at: now, count: row.count, interval: interval), bytes: bytes)
    servers.insert(row, bytes: bytes, date: date, into: content)
  }

  /// Counts requests that were answered from here.
  mutating func count(_ outcome: EdgeOutcome, requests: Int, bytes: Int64) {
    if requests > 0 { servers.count(outcome, requests: requests, bytes: bytes) }
  }

  /// Counts a request for a live segment, which lies in memory beside the cache.
  mutating func countLive(isFetched: Bool, isJoined: Bool, bytes: Int64) {
    servers.count(isFetched ? .compulsoryMiss : .reactiveHit, requests: 1, bytes: bytes)
    if isJoined { counters.coalesced += 1 }
    guard isFetched else { return }
    counters.fetches += 1
    counters.fetched += 1
    counters.fetchedBytes += bytes
  }

  /// A live segment was asked for above, where that is worked out; the request is there at a time.
  mutating func foretell(live key: SegmentKey, at time: SimTime) {
    foresight.fetches.append(ForetoldFetch(key: key, at: time))
  }

  /// What was misjudged in a stretch that ends at `border`, before the tier above hears of it; see `Foresight.audit`.
  mutating func audit(until border: SimTime, isForetold: Bool) -> Misjudgement {
    guard foresight.isAudited, let course = foresight.course else { return Misjudgement() }
    return foresight.audit(until: border, isForetold: isForetold) { [catalog] key in
      key.title < catalog.firstLiveTitle ? course.time(for: key, bytes: catalog.bytes(of: key)) : nil
    }
  }

  /// What a stretch that may have to be repeated changes, the content aside.
  struct Mark {
    fileprivate let counters: CacheNodeCounters
    fileprivate let outcomes: EdgeCounters
    fileprivate let writtenBytes: Int64
    fileprivate let foresight: (fetches: Int, hits: Int)
  }

  /// From now on every change is noted, until `endTrial` takes them back or keeps them.
  mutating func beginTrial(_ trial: ContentTrial) -> Mark {
    servers.dated?.beginTrial(trial)
    return Mark(
      counters: counters, outcomes: servers.counters, writtenBytes: servers.reactiveWrittenBytes,
      foresight: foresight.mark)
  }

  /// Ends what `beginTrial` began.
  mutating func endTrial(_ mark: Mark, isKept: Bool) {
    servers.dated?.endTrial(isKept: isKept)
    guard !isKept else { return }
    counters = mark.counters
    servers.restore(mark.outcomes, reactiveWrittenBytes: mark.writtenBytes)
    foresight.mark = mark.foresight
  }

  /// Fetches what will be asked for next and is not here, for nobody in particular.
  private mutating func fetchAhead(of key: SegmentKey, isHit: Bool, at now: SimTime, _ outbox: inout Outbox) {
    prefetched.ask(key, isThere: isHit || fetches.isInFlight(key))
    let segments = catalog.segments(ofTitle: key.title)
    for target in settings.prefetch.targets(after: key, segments: segments) where !servers.isStored(target) {
      guard fetches.start(target) else { continue }
      prefetched.fetch(target, bytes: catalog.bytes(of: target))
      counters.fetches += 1
      upstream.ask(SegmentRequest(key: target), at: now, &outbox)
    }
  }

  // MARK: - Answers

  /// Takes what the tier above answers.
  mutating func answered(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) -> Consequence {
    switch reply.outcome {
    case .segment:
      counters.fetched += 1
      counters.fetchedBytes += catalog.bytes(of: reply.request.key)
      takeConcerned(by: reply)
      store(reply.request.key, at: now)
      return .serves
    case .unchanged:
      counters.confirmed += 1
      takeConcerned(by: reply)
      confirm(reply.request.key, at: now, &outbox)
      return .serves
    case .chunks, .missing: preconditionFailure("only live segments are made while they are asked for")
    case .lost, .failed:
      counters.refused += 1
      guard let retryAfter = settings.retryAfter else {
        counters.refusalsPassedOn += 1
        takeConcerned(by: reply)
        return .refuses
      }
      if reply.outcome == .failed { return .asksAgain(after: retryAfter) }
      upstream.parentIsLost(at: now)
      upstream.ask(reply.request, at: now, &outbox)
      return .waits
    }
  }

  /// The next of those whom the last answer concerns.
  mutating func nextServed() -> UInt32? {
    guard handedOut < concerned.count else { return nil }
    handedOut += 1
    return concerned[handedOut - 1].number
  }

  private mutating func takeConcerned(by reply: SegmentReply) {
    concerned.removeAll(keepingCapacity: true)
    handedOut = 0
    guard var waiters = fetches.complete(reply.request.key) else {
      counters.unaskedAnswers += 1
      return
    }
    while let waiter = fetches.next(&waiters) { concerned.append(Waiter(raw: waiter)) }
  }

  /// Each server that took a request for a segment stores it; one that nobody waits for lies where it belongs.
  private mutating func store(_ key: SegmentKey, at now: SimTime) {
    guard isUp(serverOf: key) else { return }
    let bytes = catalog.bytes(of: key)
    guard servers.count > 1, !concerned.isEmpty else {
      servers.admit(key, bytes: bytes, now: now.nanoseconds)
      return
    }
    for waiter in concerned {
      servers.admit(key, bytes: bytes, to: server(of: waiter.number), now: now.nanoseconds)
    }
  }

  /// What has not changed is served from here; if it was evicted meanwhile, those who need the bytes fetch it.
  private mutating func confirm(_ key: SegmentKey, at now: SimTime, _ outbox: inout Outbox) {
    guard !servers.isStored(key) else {
      servers.confirm(key, now: now.nanoseconds)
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
      _ = join(SegmentRequest(key: key), waiter: waiter, at: now, &outbox)
    }
    concerned.removeLast(concerned.count - served)
  }

  /// Asks again for what the tier above failed to give, if anybody still waits.
  mutating func askAgain(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) {
    if fetches.waiters(of: request.key) == 0 {
      _ = fetches.complete(request.key)
      counters.fetchesGivenUp += 1
    } else {
      upstream.ask(request, at: now, &outbox)
    }
  }

  // MARK: - Waiters

  /// A waiter does not wait for a segment any longer.
  mutating func leave(_ key: SegmentKey, waiter: UInt32) {
    _ = fetches.leave(key, waiter: Waiter(waiter, isConditional: false).raw)
    finish(waiter: waiter)
  }

  /// Nothing more is asked of the server that worked for a waiter.
  mutating func finish(waiter: UInt32) {
    guard let server = server(of: waiter) else { return }
    servers.end(on: server)
    assigned[Int(waiter)] = CacheAnswer.noServer
  }

  /// The server that works for a waiter, where there are several.
  func server(of waiter: UInt32) -> Int? {
    guard Int(waiter) < assigned.count, assigned[Int(waiter)] != CacheAnswer.noServer else { return nil }
    return Int(assigned[Int(waiter)])
  }

  private mutating func assign(_ server: UInt8, to waiter: UInt32) {
    finish(waiter: waiter)
    guard server != CacheAnswer.noServer else { return }
    while assigned.count <= Int(waiter) { assigned.append(CacheAnswer.noServer) }
    assigned[Int(waiter)] = server
    servers.begin(on: Int(server))
  }

  // MARK: - Failures

  /// Whether any server works.
  var isUp: Bool { servers.upCount > 0 }

  private func isUp(serverOf key: SegmentKey) -> Bool {
    workingShare >= 1 || Double(StreamKey.mixed(key.rawValue) >> 11) * 0x1p-53 < workingShare
  }

  /// The numbers of all servers.
  var allServers: [Int] { Array(outages.indices) }

  /// Some servers fail; answers those that worked until now.
  mutating func fail(_ failing: [Int], losesContent: Bool) -> [Int] {
    for server in failing { outages[server] += 1 }
    let failed = failing.filter { outages[$0] == 1 }
    for server in failed { servers.setUp(false, server: server, losesContent: losesContent) }
    return failed
  }

  /// An outage of some servers is over.
  mutating func restore(_ returning: [Int]) {
    for server in returning {
      outages[server] -= 1
      if outages[server] == 0 { servers.setUp(true, server: server, losesContent: false) }
    }
  }

  // MARK: - Placement

  /// Changes what is placed on the servers.
  mutating func place<Result>(_ body: (inout CacheServers) -> Result) -> Result { body(&servers) }

  // MARK: - Observation

  /// Counts from now on: what the servers have seen so far was before the run.
  mutating func restartCounters() {
    servers.restartCounters()
    writtenBeforeStart = servers.reactiveWrittenBytes
  }

  /// Brings the counters up to date.
  mutating func settleCounters() {
    counters.bypasses = upstream.bypasses
    counters.writtenBytes = servers.reactiveWrittenBytes - writtenBeforeStart
    guard settings.prefetch.depth > 0 else { return }
    var open = PrefetchLedger()
    swap(&open, &prefetched)
    open.settle { servers.isStored($0) || fetches.isInFlight($0) }
    counters.prefetchedBytes = open.fetchedBytes
    counters.prefetchUsedBytes = open.usedBytes
    counters.prefetchWastedBytes = open.wastedBytes
    swap(&open, &prefetched)
  }

  /// Fetches and questions in flight.
  var fetchesInFlight: Int { fetches.count }

  /// What does not hold of the cache, if anything.
  var contradiction: String? {
    if servers.residentBytes > settings.diskBytes { return "the cache holds more than its disk" }
    if counters.unaskedAnswers > 0 { return "\(counters.unaskedAnswers) answers came that nobody had asked for" }
    let asked = counters.fetches + counters.confirmations
    let over = counters.fetched + counters.confirmed + counters.fetchesGivenUp + counters.refusalsPassedOn
    return asked == over + Int64(fetches.count)
      ? nil : "\(asked) fetches began, \(over) ended, \(fetches.count) are in flight"
  }
}
