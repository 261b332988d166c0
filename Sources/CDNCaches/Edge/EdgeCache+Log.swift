// A cache takes a whole log in three passes: placed files, the eviction policy, and the causes of the misses.

/// A log on its way through the reactive share of a cache, which stores a missed object at once.
struct StoreLog {
  /// What became of a request.
  enum Result: UInt8 {
    case pinned, hit
    /// A miss for which nothing was offered; the initial value for the requests that reach the reactive share.
    case missed
    case stored, refused

    /// 1 from `missed` on, else 0; a comparison would be compiled to a branch.
    @inline(__always) var missCount: Int { (Int(rawValue) &+ 6) &>> 3 }
  }

  let requests: UnsafeBufferPointer<NumberedRequest>
  let starts: UnsafeBufferPointer<NumberedStart>
  /// The index by which `starts` refer to the first request.
  let firstIndex: Int
  let results: UnsafeMutableBufferPointer<Result>

  /// The requests between two dependent prefetches, such as those of a bucket and of its record.
  static var lead: Int { 6 }

  /// The request so many stages of prefetching after an index, or the last one.
  @inline(always)
  func request(after index: Int, stages: Int) -> NumberedRequest {
    requests[min(requests.count &- 1, index &+ stages &* Self.lead)]
  }
}

/// A store that takes a whole log in one call.
protocol LogStore: AnyObject {
  /// Has the effect of `lookup` for each request that is not pinned, and of `admit` after each miss.
  func serve(_ log: StoreLog, admission: EdgeAdmission?)
}

extension CacheServers {
  /// Whether `serve` may be called: there is one working server without memory, times to live or a plug-in.
  package var servesWholeLogs: Bool { isPlain && (caches[0].other == nil || caches[0].other is any LogStore) }

  /// Looks each request up, and admits a missed object at once; returns the outcome of each.
  package mutating func serve(_ requests: ArraySlice<NumberedRequest>, starts: ArraySlice<NumberedStart>)
    -> [EdgeOutcome]
  {
    precondition(servesWholeLogs, "only one plain server takes a whole log")
    let results = UnsafeMutableBufferPointer<StoreLog.Result>.allocate(capacity: requests.count)
    defer { results.deallocate() }
    results.initialize(repeating: .missed)
    let firstIndex = requests.startIndex
    let cache = caches
    return requests.withUnsafeBufferPointer { requests in
      starts.withUnsafeBufferPointer { starts in
        cache.pointee.serve(StoreLog(requests: requests, starts: starts, firstIndex: firstIndex, results: results))
      }
    }
  }
}

extension EdgeCache {
  fileprivate mutating func serve(_ log: StoreLog) -> [EdgeOutcome] {
    if placed.fileCount > 0 || prefixes.fileCount > 0 {
      for index in log.requests.indices {
        let key = log.requests[index].key
        log.results[index] = prefixes.contains(key) || placed.contains(key) ? .pinned : .missed
      }
    }
    guard storesOnMiss else { return count(log.results.map { $0 == .pinned ? .pinnedHit : .notPlacedMiss }, of: log) }
    if let store = other as? any LogStore { store.serve(log, admission: admission) } else { reactive.serve(log) }
    return count(outcomes(of: log), of: log)
  }

  /// Finds the cause of each miss, and notes what was offered.
  private mutating func outcomes(of log: StoreLog) -> [EdgeOutcome] {
    let misses = UnsafeMutableBufferPointer<Int>.allocate(capacity: log.requests.count)
    defer { misses.deallocate() }
    let capacity = reactiveCapacityBytes
    return Array(unsafeUninitializedCapacity: log.requests.count) { outcomes, count in
      count = log.requests.count
      // Hits and misses alternate at random, so the misses are collected without a branch.
      var missCount = 0
      for index in log.requests.indices {
        outcomes[index] = log.results[index] == .pinned ? .pinnedHit : .reactiveHit
        misses[missCount] = index
        missCount &+= log.results[index].missCount
      }
      for place in 0..<missCount {
        seen.prefetch(log.requests[misses[min(missCount &- 1, place &+ 2 * StoreLog.lead)]])
        let index = misses[place]
        let request = log.requests[index]
        let result = log.results[index]
        written += result == .stored ? request.bytes : 0
        var cause = EdgeOutcome.capacityMiss
        if tracksMissCauses {
          let before =
            result == .missed ? seen.state(of: request.denseKey) : seen.exchange(request, refused: result == .refused)
          cause = before.cause
        }
        outcomes[index] = request.bytes > capacity ? .oversizeMiss : cause
      }
    }
  }

  private mutating func count(_ outcomes: [EdgeOutcome], of log: StoreLog) -> [EdgeOutcome] {
    for index in outcomes.indices { counters.count(outcomes[index], bytes: log.requests[index].bytes) }
    return outcomes
  }
}

extension LRUCache {
  @inline(never)
  fileprivate mutating func serve(_ log: StoreLog) {
    for index in log.requests.indices {
      slab.prefetch(bucketOf: log.request(after: index, stages: 3).denseKey)
      slab.prefetch(slot: slab.firstSlot(inChainOf: log.request(after: index, stages: 2).denseKey))
      if count > 0 {
        let record = slab[max(0, slab.firstSlot(inChainOf: log.request(after: index, stages: 1).denseKey))]
        slab.prefetch(slot: record.chain)
        slab.prefetch(slot: record.newer)
        slab.prefetch(slot: record.older)
      }
      if log.results[index] == .pinned { continue }
      let request = log.requests[index]
      if lookup(request.denseKey) {
        log.results[index] = .hit
      } else {
        log.results[index] = insert(request.denseKey, bytes: request.bytes) ? .stored : .refused
        prefetchEviction()
      }
    }
  }
}
