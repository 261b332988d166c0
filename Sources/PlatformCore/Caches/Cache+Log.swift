import CDNModel
import SimEngine

extension Cache {
  /// Replays a request log and returns the log of the tier above: the misses and conditional requests.
  ///
  /// A missed object is stored when its fetch arrives, and requests in between are coalesced with it, as in exact mode.
  ///
  /// - Parameters:
  ///   - log: in time order.
  ///   - end: the time up to which the log is complete; `nil` if fetches take no time, as in the history.
  ///   - passesAllOn: whether awaited fetches go into the returned log too, because the tiers above have no logs of their own.
  func consume(_ log: [LoggedRequest], until end: SimTime?, passesAllOn: Bool = false) -> [LoggedRequest] {
    guard isUp || !isBypassable else {
      for entry in log where entry.kind == .arrival || entry.kind == .cancellation { _ = take(entry) }
      return log.filter { $0.kind == .demand || $0.kind == .revalidation }
    }
    var upstream: [LoggedRequest] = []
    upstream.reserveCapacity(log.count / 2)
    for (index, entry) in log.enumerated() {
      if index + 12 < log.count {
        servers.prefetch(ComingKeys(far: log[index + 12].key, near: log[index + 8].key, next: log[index + 4].key))
      }
      if pending.nextArrival <= entry.at { completeFetches(through: entry.at) }
      guard let kind = take(entry) else { continue }
      let key = entry.key
      guard pending.isEmpty || pending.arrival(of: key) == nil else {
        if !key.isWhole { tally[.coalesced] += 1 }
        continue
      }
      if passesAllOn || entry.kind != .awaitedDemand { upstream.append(LoggedRequest(key, kind, at: entry.at)) }
      if !key.isWhole { tally[kind == .revalidation ? .revalidations : .fetches] += 1 }
      let fetch = PendingFetches.Fetch(key, isRevalidation: kind == .revalidation)
      if end == nil {
        complete(fetch, at: entry.at)
      } else {
        pending.add(fetch, arrivingAt: entry.kind == .awaitedDemand ? .distantFuture : arrival(of: fetch, entry.at))
      }
    }
    if let end { completeFetches(through: end) }
    return upstream
  }

  /// Applies an entry; returns the request that it makes necessary upstream, if any.
  @inline(__always)
  private func take(_ entry: LoggedRequest) -> LoggedRequest.Kind? {
    let key = entry.key
    switch entry.kind {
    case .demand, .awaitedDemand, .revalidation:
      // The asker of a conditional request has the bytes, so a cache without a copy passes it on.
      if entry.kind == .revalidation, !servers.contains(key) { return .revalidation }
      let answer = lookup(key, bytes: bytes(of: key), at: entry.at)
      if entry.kind == .revalidation, !key.isWhole {
        tally[.unsent] += 1
        tally[.unsentBytes] += bytes(of: key)
      }
      if prefetched.count > 0 { prefetched.ask(key, isThere: answer.outcome.isHit || pending.arrival(of: key) != nil) }
      return !answer.outcome.isHit ? .demand : answer.isStale ? .revalidation : nil
    case .prefetch:
      guard !servers.isStored(key), pending.arrival(of: key) == nil else { return nil }
      prefetched.fetch(key, bytes: bytes(of: key))
      return .demand
    case .arrival:
      if let fetch = pending.removeAwaited(key) { complete(fetch, at: entry.at) }
    case .cancellation: _ = pending.removeAwaited(key)
    case .sessionStart: break
    }
    return nil
  }

  private func arrival(of fetch: PendingFetches.Fetch, _ now: SimTime) -> SimTime {
    let (key, source) = (fetch.key, fetch.isRevalidation ? CacheSource.revalidation : .fetch)
    return now + path.time(source, key, bytes: bytes(of: key), upstreamAnswers(key, standIn: key, at: now))
  }

  private func completeFetches(through now: SimTime) {
    while pending.nextArrival <= now {
      let arrival = pending.nextArrival
      complete(pending.removeNext(), at: arrival)
    }
  }

  @inline(__always)
  private func complete(_ fetch: PendingFetches.Fetch, at now: SimTime) {
    let key = fetch.key
    if fetch.isRevalidation {
      if servers.isStored(key) { servers.confirm(key, now: now.nanoseconds) }
      if !key.isWhole { tally[.revalidated] += 1 }
      return
    }
    let bytes = bytes(of: key)
    store(key, bytes: bytes, at: now)
    guard !key.isWhole else { return }
    tally[.fetched] += 1
    tally[.fetchedBytes] += bytes
    tally.values[CacheTally.fetchedBytes(group: sample.group(of: key))] += bytes
  }
}

/// The fetches of a request log that are in flight, by key and by arrival time.
struct PendingFetches: ~Copyable {
  struct Fetch: KeyedRecord {
    var keyWord: UInt64
    var chain: Int32 = -1
    let isRevalidation: Bool
    fileprivate var arrival = SimTime.distantFuture

    init(_ key: SegmentKey, isRevalidation: Bool) { (keyWord, self.isRevalidation) = (key.rawValue, isRevalidation) }

    var key: SegmentKey { SegmentKey(rawValue: keyWord) }
  }

  private var fetches = KeyedSlab<Fetch>()
  /// Slots of the fetches whose arrival is known, the latest first.
  private var order: [Int32] = []
  private(set) var nextArrival = SimTime.distantFuture

  var isEmpty: Bool { fetches.count == 0 }

  /// When the fetch of a key arrives: `.distantFuture` if a log entry will say so, `nil` if there is no such fetch.
  func arrival(of key: SegmentKey) -> SimTime? {
    let slot = fetches.find(key)
    return slot < 0 ? nil : fetches[slot].arrival
  }

  mutating func add(_ fetch: Fetch, arrivingAt arrival: SimTime) {
    let slot = fetches.insert(fetch)
    guard arrival < .distantFuture else { return }
    fetches[slot].arrival = arrival
    order.insert(slot, at: order.partitioningIndex { fetches[$0].arrival <= arrival })
    nextArrival = min(nextArrival, arrival)
  }

  /// Removes the fetch that arrives at `nextArrival`.
  mutating func removeNext() -> Fetch {
    let slot = order.removeLast()
    nextArrival = order.last.map { fetches[$0].arrival } ?? .distantFuture
    defer { fetches.remove(at: slot) }
    return fetches[slot]
  }

  /// Removes a fetch whose arrival was left to a log entry.
  mutating func removeAwaited(_ key: SegmentKey) -> Fetch? {
    let slot = fetches.find(key)
    guard slot >= 0, fetches[slot].arrival == .distantFuture else { return nil }
    defer { fetches.remove(at: slot) }
    return fetches[slot]
  }
}
