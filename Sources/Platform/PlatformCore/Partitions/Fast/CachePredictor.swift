import CDNModel
import SimEngine

/// Answers the requests of a site's viewers in fast mode without changing any cache, and logs the sampled ones.
///
/// Answers come from the caches as they were at the start of the window, and from the samples that were requested in it.
/// At a sampled segment a viewer reads the cache, and holds that answer until the next sample. A viewer who enters a file
/// reads the next sample, because the one behind may be the viewer's own trail, or the probe at the start of the file.
struct CachePredictor {
  struct Answer: BitwiseCopyable {
    var outcome = EdgeOutcome.compulsoryMiss
    var source = CacheSource.fetch
    /// Whether the request joins a fetch in flight.
    var isCoalesced = false
    /// Whether it was logged as an `awaitedDemand`.
    var isAwaited = false
    var server: UInt8 = 0
    var upstream = UpstreamAnswers()

    fileprivate mutating func becomeHit() { (outcome, source, isCoalesced) = (.reactiveHit, .disk, false) }

    /// The source as cmcd.csv lists it.
    var recordedSource: RequestRecord.Source {
      switch source {
      case .memory: .memory
      case .disk: .disk
      case .fetch, .revalidation: isCoalesced ? .coalesced : source == .fetch ? .fetch : .confirmation
      }
    }
  }

  /// The last fetch of a key in this window.
  private struct Fetch: BitwiseCopyable {
    var begins: SimTime
    var ends: SimTime
    var misses: Int
    var isStored: Bool
  }

  unowned(unsafe) let cache: CacheContent
  unowned(unsafe) let catalog: Catalog
  let sample: SegmentSample
  private var prefixSegments = 0
  private var path: FetchPath
  private let diskLatency: SimDuration
  let prefetchDepth: Int
  let firstPremiere: Int
  /// The sum of the versions of the caches on the path.
  private var version: UInt8 = 0
  /// Whether only a share of the servers works.
  private var isDegraded = false
  /// Whether that is not so, and nothing is prefetched.
  private var isPlain = false
  /// Whether the tiers above run exactly: then the caller sends the fetches, and reports when they end.
  private(set) var fetchesAreExact = false
  private var fetched = SegmentTable<Fetch>()
  /// How long the segment of the present request takes to send.
  var transferTime = SimDuration.zero

  /// Whether answers say why they are misses, for the viewer whose turn it is: cmcd.csv lists that.
  var findsCauses = false
  /// Whether the log gets the start of every session, which forecasters and some policies count.
  let logsSessionStarts: Bool
  /// The sampled requests of this window, and its fetches.
  var log: [LoggedRequest] = []
  var fetches: [PredictedFetch] = []
  /// What the visits request in this window.
  var visits = VisitRequests()
  /// Prefetches for the caller to send, while fetches are exact.
  var exactPrefetches: [SegmentRequest] = []
  /// All requests since the start of the run, as predicted.
  var tally = CacheTally()
  /// Predictions for sampled segments, to be compared with what the cache counts.
  private(set) var sampled = (upstreamRequests: Int64(0), coalesced: Int64(0), fetchTime: 0.0)

  /// - Parameter cache: must outlive the predictor.
  init(_ cache: CacheContent, prefetchDepth: Int) {
    (self.cache, path, diskLatency, self.prefetchDepth) = (cache, cache.path, cache.diskLatency, prefetchDepth)
    catalog = cache.catalog
    sample = cache.sample
    (firstPremiere, logsSessionStarts) = (cache.catalog.regularCount, cache.countsSessions)
  }

  /// Begins a window, after the caches have consumed the last one.
  mutating func beginWindow(fetchesAreExact: Bool) {
    self.fetchesAreExact = fetchesAreExact
    path = cache.path
    fetched = SegmentTable()
    prefixSegments = cache.servers.prefixSegments

    version = sequence(first: cache, next: \.parent).reduce(0) { $0 &+ $1.version }
    isDegraded = cache.workingShare < 1
    isPlain = !isDegraded && prefetchDepth == 0
  }

  mutating func endExactFetches() { fetchesAreExact = false }

  // MARK: - Requests

  mutating func sessionStarts(with key: SegmentKey, at now: SimTime) {
    if logsSessionStarts { log.append(LoggedRequest(key, .sessionStart, at: now)) }
  }

  /// Returns the answer to a request, and the times until the cache has the first byte and the last.
  @inline(always)
  mutating func request(
    _ key: SegmentKey, bytes: Int64, transferTime: @autoclosure () -> SimDuration, _ held: inout HeldAnswer,
    at now: SimTime
  ) -> (answer: Answer, wait: SimDuration, whole: SimDuration) {
    // Nearly every request finds a held answer that is a plain hit or a plain fetch.
    guard held.covers(key, version: version), isPlain, key.title < firstPremiere, !held.answer.isCoalesced,
      held.answer.source != .revalidation
    else {
      self.transferTime = transferTime()
      return requestInFull(key, bytes: bytes, &held, at: now)
    }
    held.next &+= 1
    return account(held.answer, key, bytes: bytes, at: now)
  }

  @inline(never)
  mutating func requestInFull(
    _ key: SegmentKey, bytes: Int64, _ held: inout HeldAnswer, at now: SimTime
  ) -> (answer: Answer, wait: SimDuration, whole: SimDuration) {
    var (answer, rest) =
      prefetchDepth > 0 ? requestAndPrefetch(key, &held, at: now) : follow(key, &held, as: .demand, at: now)
    if isDegraded, !cache.isUp(serverOf: key) {
      let isTracked = answer.source == .fetch && (key.title >= firstPremiere || sample.contains(key))
      if fetchesAreExact || !isTracked { answer.isCoalesced = false }
      answer.source = .fetch
      if !fetchesAreExact, !isTracked { (answer, rest) = trackMiss(key, answer, at: now) }
      answer.outcome = .healthMiss
    }
    guard answer.isCoalesced else { return account(answer, key, bytes: bytes, at: now) }
    tally.count(answer.outcome, bytes: bytes)
    // A viewer who has waited for another's fetch follows that viewer closely.
    let (firstByte, body) = path.times(answer.source, key, bytes: bytes, answer.upstream)
    let whole = rest ?? (firstByte + body) / 2
    return (answer, max(.zero, whole - body), whole)
  }

  @inline(always)
  private mutating func account(
    _ answer: Answer, _ key: SegmentKey, bytes: Int64, at now: SimTime
  ) -> (answer: Answer, wait: SimDuration, whole: SimDuration) {
    tally.count(answer.outcome, bytes: bytes)
    if answer.source.isLocal { return (answer, answer.source == .disk ? diskLatency : .zero, .zero) }
    let (firstByte, body) = path.times(answer.source, key, bytes: bytes, answer.upstream)
    if answer.source == .fetch, !fetchesAreExact { addFetch(key, bytes: bytes, answer.upstream, at: now) }
    return (answer, firstByte, firstByte + body)
  }

  @inline(always)
  private mutating func addFetch(_ key: SegmentKey, bytes: Int64, _ upstream: UpstreamAnswers, at now: SimTime) {
    tally.countFetch(bytes: bytes)
    fetches.append(PredictedFetch(key: key, at: now, bytes: Int32(clamping: bytes), upstream: upstream))
  }

  /// An exact fetch has ended: with the segment, with the word that the copy is current, or in vain (`nil`).
  mutating func fetchEnded(_ key: SegmentKey, _ outcome: SegmentReply.Outcome?, at now: SimTime) {
    if outcome == .segment { tally.countFetch(bytes: catalog.bytes(of: key), segments: catalog.isAudio(key) ? 0 : 1) }
    if outcome == .segment { cache.noteFetch(of: key) }
    guard sample.contains(key) else { return }
    log.append(LoggedRequest(key, outcome == nil ? .cancellation : .arrival, at: now))
    if outcome == .segment { remember(key, isRevalidation: false, from: now, to: now) }
  }

  /// The answer for a segment, held or read; with the remaining time of the fetch that it joins, where that is known.
  @inline(always)
  private mutating func follow(
    _ key: SegmentKey, _ held: inout HeldAnswer, as kind: LoggedRequest.Kind, at now: SimTime
  ) -> (Answer, SimDuration?) {
    defer { held.next = Int32(key.segment + 1) }
    guard held.covers(key, version: version) else { return read(key, &held, as: kind, at: now) }
    guard held.answer.source == .fetch, key.title >= firstPremiere else { return (held.answer, nil) }
    return trackMiss(key, held.answer, at: now)
  }

  /// Reads the caches for a segment, and holds the answer.
  @inline(never)
  private mutating func read(
    _ key: SegmentKey, _ held: inout HeldAnswer, as kind: LoggedRequest.Kind, at now: SimTime
  ) -> (Answer, SimDuration?) {
    var (standIn, end) = sample.standIn(for: key, segments: catalog.segments(ofTitle: key.title))
    let isRequested = standIn == key || standIn.isWhole && key.segment < SegmentSample.probedSegments
    let (answer, rest) = look(key, standIn: standIn, as: isRequested ? kind : nil, by: held.session, at: now)
    if answer.outcome == .pinnedHit, key.segment < prefixSegments {
      end = min(end, prefixSegments)
    }
    // Behind the last sample, another lookup would only find the viewer's own fetch.
    if cache.looksUpEachSegment || fetchesAreExact && cache.controls.sessionKeyShare > 0,
      cache.looksUpOwnKeys || sample.next(from: key.advanced(by: 1)) < catalog.segments(ofTitle: key.title)
    {
      end = key.segment + 1
    }
    held.hold(answer, from: key, to: end, version: version)
    guard !isRequested, answer.source == .fetch, key.title >= firstPremiere else { return (answer, rest) }
    return trackMiss(key, answer, at: now)
  }

  /// What a request for `key` finds if it fares as `standIn` does.
  ///
  /// - Parameter kind: how `standIn` itself is requested; `nil` if it is only looked at.
  private mutating func look(
    _ key: SegmentKey, standIn: SegmentKey, as kind: LoggedRequest.Kind?, by session: VendorDraw, at now: SimTime
  ) -> (Answer, SimDuration?) {
    let cache = cache
    let vendor = cache.vendorAnswer(to: session, title: key.title)
    let found = cache.peek(key, standIn: standIn, vendor: vendor, findsCause: findsCauses, at: now)
    var answer = Answer(outcome: found.outcome, source: CacheSource(found), server: found.server)
    if kind == .prefetch, answer.source == .revalidation { answer.becomeHit() }
    // A cache that knows its segments is not misled by the fetch of a later sample.
    let shared = cache.looksUpOwnKeys ? key : standIn
    let rest = answer.source.isLocal ? nil : share(shared, &answer, at: now)
    if !answer.source.isLocal || isDegraded { answer.upstream = cache.upstreamAnswers(key, standIn: standIn, at: now) }
    guard let kind else { return (answer, rest) }
    // The cache stores a logged probe without waiting for the response, so a retry would find one whose fetch has failed.
    if fetchesAreExact, standIn.isWhole, answer.source == .fetch, cache.upstreamExpiry(of: standIn, at: now) != nil {
      return (answer, rest)
    }
    // A request to a server that is down is fetched, whatever the answer that the viewer goes on to hold.
    let isDown = isDegraded && kind == .demand && !cache.isUp(serverOf: standIn)
    let isAwaited = fetchesAreExact && !standIn.isWhole && (isDown || answer.source == .fetch && !answer.isCoalesced)
    answer.isAwaited = isAwaited && kind == .demand
    if kind == .demand || standIn.isWhole {
      log.append(
        LoggedRequest(
          standIn, isAwaited ? .awaitedDemand : .demand, at: now, transferTime: TransferTime(transferTime),
          vendor: vendor))
    }
    guard !answer.source.isLocal, !isAwaited else { return (answer, rest) }
    if !answer.isCoalesced {
      let time = path.time(answer.source, key, bytes: cache.bytes(of: key), answer.upstream)
      if answer.source == .revalidation || !isInVain(fetching: standIn, at: now) {
        remember(standIn, isRevalidation: answer.source == .revalidation, from: now, to: now + time)
      }
      if !standIn.isWhole { sampled.fetchTime += time.seconds }
    }
    if !standIn.isWhole {
      if !answer.isCoalesced { sampled.upstreamRequests += 1 } else if kind == .demand { sampled.coalesced += 1 }
    }
    return (answer, rest)
  }

  /// Turns a miss into a hit or a coalesced request if the key has been fetched since the cache consumed its last log.
  ///
  /// It changes nothing; as a mutating method it is called without a copy of the predictor.
  ///
  /// - Returns: the remaining time of the fetch that the request joins.
  mutating func share(_ key: SegmentKey, _ answer: inout Answer, at now: SimTime) -> SimDuration? {
    guard cache.keyVariant(of: key, at: now) == nil else { return nil }
    var rest: SimDuration
    let isStored: Bool
    if let fetch = fetched[key] {
      // Viewers are not taken in time order: if this one asks a little earlier, the other would have waited instead.
      rest = fetch.ends - fetch.begins - max(now - fetch.begins, fetch.begins - now)
      isStored = fetch.isStored
    } else if !cache.pending.isEmpty, let arrival = cache.pending.arrival(of: key), arrival < .distantFuture {
      rest = arrival - now
      isStored =
        answer.source == .revalidation
        ? cache.upstreamExpiry(of: key, at: arrival) == nil : cache.wouldStore(key, earlierMisses: 0)
    } else if let (time, isRepeated) = visits.request(ofSample: key, before: now) {
      let upstream = cache.upstreamAnswers(key, standIn: key, at: now)
      rest = time + path.time(answer.source, key, bytes: cache.bytes(of: key), upstream) - now
      isStored = answer.source == .revalidation || cache.wouldStore(key, earlierMisses: isRepeated ? 1 : 0)
    } else if key.title >= firstPremiere, !key.isWhole, !sample.contains(key), visits.covers(premiere: key) {
      rest = .zero
      isStored = cache.wouldStore(key, earlierMisses: 1)
    } else {
      return nil
    }
    // A revalidation during an outage may fail, which only the exact request finds out.
    if fetchesAreExact, answer.source == .revalidation, !isStored { return nil }
    if cache.controls.hasMinUses, answer.source == .fetch, !isStored { return nil }
    let waits = cache.controls.coalesces(revalidation: answer.source == .revalidation)
    if rest > (waits ? cache.controls.lockTimeout ?? rest : .zero) { return nil }
    answer.isCoalesced = rest > .zero
    if !answer.isCoalesced, isStored { answer.becomeHit() }
    return answer.isCoalesced ? rest : nil
  }

  /// Whether a fetch will fail, so that a retry must not find it.
  ///
  /// Without visits, the players' own fetches are all that shows how far the crowd of a premiere has come.
  private mutating func isInVain(fetching key: SegmentKey, at now: SimTime) -> Bool {
    fetchesAreExact && !visits.isEmpty && cache.upstreamExpiry(of: key, at: now) != nil
  }

  private mutating func remember(_ key: SegmentKey, isRevalidation: Bool, from begins: SimTime, to ends: SimTime) {
    guard cache.keyVariant(of: key, at: begins) == nil else { return }
    let misses = fetched[key]?.misses ?? 0
    let isStored =
      isRevalidation ? cache.upstreamExpiry(of: key, at: ends) == nil : cache.wouldStore(key, earlierMisses: misses)
    fetched.set(Fetch(begins: begins, ends: ends, misses: misses + 1, isStored: isStored), for: key)
  }

  /// Tracks a miss by its own key, where no sample stands for it.
  ///
  /// The whole crowd of a premiere is ahead of the last sample that was fetched, and a server that is down stores nothing.
  @inline(never)
  private mutating func trackMiss(_ key: SegmentKey, _ held: Answer, at now: SimTime) -> (Answer, SimDuration?) {
    var answer = held
    let rest = share(key, &answer, at: now)
    if !answer.source.isLocal, !answer.isCoalesced, !isInVain(fetching: key, at: now) {
      let time = path.time(.fetch, key, bytes: cache.bytes(of: key), answer.upstream)
      remember(key, isRevalidation: false, from: now, to: now + time)
    }
    return (answer, rest)
  }

  // MARK: - Prefetching

  /// With prefetching, the held answer follows the furthest prefetch, and the viewer finds what was prefetched before.
  @inline(never)
  private mutating func requestAndPrefetch(
    _ key: SegmentKey, _ held: inout HeldAnswer, at now: SimTime
  ) -> (Answer, SimDuration?) {
    let continues =
      key.representation == held.representation && held.version == version && key.segment == held.lastRequested + 1
    var (answer, rest) = (held.answer, SimDuration?.none)
    if !continues {
      (answer, rest) = follow(key, &held, as: .demand, at: now)
    } else if sample.contains(key) {
      (answer, rest) = look(key, standIn: key, as: .demand, by: held.session, at: now)
    } else if now < held.nextReadyAt {
      (answer.source, answer.isCoalesced, rest) = (.fetch, true, held.nextReadyAt - now)
    } else if held.keepsPrefetched, !answer.source.isLocal {
      answer.becomeHit()
    }
    held.lastRequested = Int32(key.segment)
    let count = min(prefetchDepth, cache.catalog.segments(ofTitle: key.title) - 1 - key.segment)
    guard count > 0 else { return (answer, rest) }
    sample.forEach(from: key.advanced(by: 1), count: count, entersFile: false) { target, _ in
      log.append(LoggedRequest(target, .prefetch, at: now))
    }
    for distance in stride(from: continues ? prefetchDepth : 1, through: count, by: 1) {
      let target = key.advanced(by: distance)
      let (found, _) = follow(target, &held, as: .prefetch, at: now)
      guard found.source == .fetch, !found.isCoalesced else { continue }
      held.keepsPrefetched = cache.wouldStore(target, earlierMisses: 0)
      guard !fetchesAreExact else {
        exactPrefetches.append(SegmentRequest(key: target, upstream: found.upstream))
        continue
      }
      let bytes = cache.bytes(of: target)
      addFetch(target, bytes: bytes, found.upstream, at: now)
      if distance == 1 { held.nextReadyAt = now + path.time(.fetch, target, bytes: bytes, found.upstream) }
    }
    return (answer, rest)
  }
}
