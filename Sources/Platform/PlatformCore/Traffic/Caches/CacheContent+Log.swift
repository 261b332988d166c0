import CDNModel
package import SimEngine

extension CacheContent {
  /// Replays a request log and returns the log of the tier above: the misses and conditional requests.
  ///
  /// A missed object is stored when its fetch arrives, and requests in between are coalesced with it, as in exact mode.
  ///
  /// - Parameters:
  ///   - log: in time order.
  ///   - end: the time up to which the log is complete; `nil` if fetches take no time, as in the history.
  ///   - sizes: one for each entry that is not a session start, if the caller has them; else empty.
  package func consume(_ log: [LoggedRequest], until end: SimTime?, sizes: [Int64] = [])
    -> [LoggedRequest]
  {
    guard isUp || !isBypassable else {
      for entry in log where entry.kind == .arrival || entry.kind == .cancellation {
        _ = take(entry, bytes: bytes(of: entry.key))
      }
      bypassed += Int64(log.count { $0.kind == .demand && sample.isVideo($0.key) })
      return log.filter { $0.kind == .demand || $0.kind == .revalidation }
    }
    var upstream: [LoggedRequest] = []
    upstream.reserveCapacity(log.count / 2)
    let tracksLoads = end != nil && servers.count > 1
    var keys: [SegmentKey] = []
    var knownSizes = sizes.makeIterator()
    let isPredictable = workingShare >= 1 && controls.sessionKeyShare == 0
    var announced = end == nil && servers.hasPlugin && isPredictable ? 0 : log.count
    for (index, entry) in log.enumerated() {
      if index >= announced { announced += max(1, announce(log[index...])) }
      if index.isMultiple(of: Self.batch) {
        preload(log[index...].prefix(Self.batch), keys: &keys, withSizes: sizes.isEmpty)
        // The time of a fetch depends on what the next tier has.
        if end != nil { _ = parent?.servers.preload(keys) }
      }
      if pending.nextArrival <= entry.at { completeFetches(through: entry.at) }
      if tracksLoads { loads.release(through: entry.at, &servers) }
      let bytes = entry.kind == .sessionStart ? 0 : knownSizes.next() ?? bytes(of: entry.key)
      let (needed, answer) = take(entry, bytes: bytes)
      if tracksLoads, let answer { occupyServer(with: entry, answer) }
      guard let kind = needed else { continue }
      // A segment that a visit has looked up may be evicted before it is requested.
      if !originOutages.isEmpty, end != nil, parent == nil, entry.isVisit, entry.kind == .demand, kind == .demand,
        originOutages.contains(where: { $0.contains(entry.at) })
      {
        continue
      }
      let (key, server) = (entry.key, answer?.server ?? CacheAnswer.noServer)
      if answer != nil, keyVariant(of: key, at: entry.at) != nil {
        fetchUnshared(entry, bytes: bytes, into: &upstream)
        continue
      }
      let isBackground = answer?.isStale == true && revalidatesInBackground(key, at: entry.at)
      let count: Int64 = sample.isVideo(key) ? 1 : 0
      if isBackground { tally[.staleHits] += count }
      if isBackground, isBypassable { servedStale[StaleRequest(entry)] = servers.expiry(of: key) }
      guard pending.isEmpty || !pending.join(key, on: server) else {
        guard !key.isWhole, !isBackground else { continue }
        if controls.coalesces(revalidation: kind == .revalidation), !outwaitsLock(entry) {
          tally[.coalesced] += count
          if entry.isVisit { ofVisits.coalesced += count }
        } else {
          if entry.kind != .awaitedDemand {
            upstream.append(LoggedRequest(key, kind, at: entry.at, isVisit: entry.isVisit))
          }
          if entry.isVisit { ofVisits.upstreamRequests += count }
          if kind == .revalidation {
            tally[.revalidations] += count
            tally[.revalidated] += count
          } else {
            tally.countFetch(bytes: bytes, segments: count)
          }
        }
        continue
      }
      if isBackground { tally[.backgroundRevalidations] += count }
      if entry.kind != .awaitedDemand {
        upstream.append(LoggedRequest(key, kind, at: entry.at, isVisit: entry.isVisit))
      }
      if entry.isVisit, !isBackground { ofVisits.upstreamRequests += count }
      tally[kind == .revalidation ? .revalidations : .fetches] += count
      let fetch = PendingFetches.Fetch(key, isRevalidation: kind == .revalidation, on: server)
      if end == nil || kind == .demand && entry.kind == .demand && isBelowMinUses(key) {
        complete(fetch, bytes: bytes, at: entry.at)
      } else {
        let source: CacheSource = fetch.isRevalidation ? .revalidation : .fetch
        pending.add(fetch, arrivingAt: entry.kind == .awaitedDemand ? .distantFuture : readyTime(of: entry, source))
      }
    }
    if let end { completeFetches(through: end) }
    return upstream
  }

  /// Whether a request that finds a fetch in flight waits longer than `lock_timeout`, and so makes its own.
  private func outwaitsLock(_ entry: LoggedRequest) -> Bool {
    guard let timeout = controls.lockTimeout, let arrival = pending.arrival(of: entry.key) else { return false }
    return arrival < .distantFuture && arrival - entry.at > timeout
  }

  /// Counts the fetch of a request with a cache key of its own, whose copy `lookup` has offered to the policy.
  @inline(never)
  private func fetchUnshared(_ entry: LoggedRequest, bytes: Int64, into upstream: inout [LoggedRequest]) {
    if entry.kind != .awaitedDemand { upstream.append(LoggedRequest(entry.key, at: entry.at, isVisit: entry.isVisit)) }
    let count: Int64 = sample.isVideo(entry.key) ? 1 : 0
    offered.all += 1
    offered.uncounted += 1 - Int(count)
    guard !entry.key.isWhole else { return }
    if entry.isVisit { ofVisits.upstreamRequests += count }
    tally.countFetch(bytes: bytes, segments: count)
    tally.values[CacheTally.fetchedBytes(group: sample.group(of: entry.key))] += bytes
  }

  /// The size of each entry's object; faster than one by one.
  func sizes(in log: [LoggedRequest]) -> [Int64] {
    log.indices.map { index in
      if index.isMultiple(of: Self.batch) {
        let batch = log[index...].prefix(Self.batch)
        for entry in batch { catalog.preload(title: entry.key.title) }
        for entry in batch where entry.kind != .sessionStart { catalog.preloadSize(of: entry.key) }
      }
      return log[index].kind == .sessionStart ? 0 : bytes(of: log[index].key)
    }
  }

  /// Entries whose table rows are loaded together: so few that these stay in the first-level cache.
  private static var batch: Int { 64 }

  /// - Parameter keys: gets those that may miss.
  private func preload(_ entries: ArraySlice<LoggedRequest>, keys: inout [SegmentKey], withSizes: Bool) {
    if readsVideo {
      for entry in entries { catalog.preload(title: entry.key.title) }
      servers.preloadTitles(of: entries.map(\.key))
    }
    keys.removeAll(keepingCapacity: true)
    for entry in entries where entry.kind != .sessionStart { keys.append(entry.key) }
    if withSizes { for key in keys { catalog.preloadSize(of: key) } }
    servers.preloadRequests(&keys)
  }

  /// Tells plug-ins of the first entries, as far as their effect on a store is certain; returns their number.
  private func announce(_ entries: ArraySlice<LoggedRequest>) -> Int {
    let certain = entries.prefix(65_536).prefix { $0.kind == .demand || $0.kind == .sessionStart }
    servers.expect(
      certain.map {
        ExpectedRequest($0.key, bytes: $0.kind == .demand ? bytes(of: $0.key) : nil, now: $0.at.nanoseconds)
      })
    return certain.count
  }

  /// Applies an entry; returns the request that it makes necessary upstream, and the answer of the servers, if any.
  @inline(__always)
  private func take(_ entry: LoggedRequest, bytes: Int64) -> (upstream: LoggedRequest.Kind?, answer: CacheAnswer?) {
    let key = entry.key
    switch entry.kind {
    case .demand, .awaitedDemand, .revalidation:
      // The asker of a conditional request has the bytes, so a cache without a copy passes it on.
      if entry.kind == .revalidation, !servers.contains(key) { return (.revalidation, nil) }
      let answer = lookup(key, bytes: bytes, vendor: entry.vendor, at: entry.at)
      if entry.kind == .revalidation, !key.isWhole {
        if sample.isVideo(key) { tally[.unsent] += 1 }
        tally[.unsentBytes] += bytes
      }
      if prefetched.fetchedBytes > 0, prefetched.count > 0 {
        prefetched.ask(key, isThere: answer.outcome.isHit || pending.arrival(of: key) != nil)
      }
      return (!answer.outcome.isHit ? .demand : answer.isStale ? .revalidation : nil, answer)
    case .prefetch:
      guard !servers.isStored(key), pending.arrival(of: key) == nil else { break }
      prefetched.fetchAgain(key, bytes: bytes)
      return (.demand, nil)
    case .arrival:
      if let fetch = pending.removeAwaited(key) { complete(fetch, bytes: bytes, at: entry.at) }
    case .cancellation: _ = pending.removeAwaited(key)
    case .sessionStart: sessionStarts(with: key, at: entry.at)
    }
    return (nil, nil)
  }

  /// When the cache can send the first byte for a request that joins no other.
  private func readyTime(of entry: LoggedRequest, _ source: CacheSource) -> SimTime {
    let (key, now) = (entry.key, entry.at)
    if source.isLocal { return source == .disk ? now + diskLatency : now }
    let bytes = key.isWhole ? 1 : catalog.bytes(of: key)
    return now + path.time(source, key, bytes: bytes, upstreamAnswers(key, standIn: key, at: now))
  }

  /// A request occupies its server while it waits for the first byte, and at the edge while it is sent.
  private func occupyServer(with entry: LoggedRequest, _ answer: CacheAnswer) {
    guard sample.isVideo(entry.key), answer.server != CacheAnswer.noServer else { return }
    let source = CacheSource(answer)
    let joined = source.isLocal ? nil : pending.arrival(of: entry.key).flatMap { $0 < .distantFuture ? $0 : nil }
    let duration = (joined ?? readyTime(of: entry, source)) - entry.at + entry.transferTime
    loads.add(on: Int(answer.server), until: entry.at + duration * Int64(sample.rate), &servers)
  }

  private func completeFetches(through now: SimTime) {
    while pending.nextArrival <= now {
      let arrival = pending.nextArrival
      let fetch = pending.removeNext()
      complete(fetch, bytes: bytes(of: fetch.key), at: arrival)
    }
  }

  @inline(__always)
  private func complete(_ fetch: PendingFetches.Fetch, bytes: Int64, at now: SimTime) {
    let key = fetch.key
    let expiry = originOutages.isEmpty ? nil : upstreamExpiry(of: key, at: now)
    if fetch.isRevalidation {
      if expiry == nil, servers.isStored(key) { servers.confirm(key, now: now.nanoseconds) }
      if sample.isVideo(key) { tally[.revalidated] += 1 }
      return
    }
    store(key, bytes: bytes, on: fetch.server == CacheAnswer.noServer ? nil : Int(fetch.server), at: now)
    if fetch.secondServer != CacheAnswer.noServer { store(key, bytes: bytes, on: Int(fetch.secondServer), at: now) }
    if let expiry { servers.expire(key, at: expiry) }
    guard !key.isWhole else { return }
    if sample.isVideo(key) { tally[.fetched] += 1 }
    tally[.fetchedBytes] += bytes
    tally.values[CacheTally.fetchedBytes(group: sample.group(of: key))] += bytes
  }
}
