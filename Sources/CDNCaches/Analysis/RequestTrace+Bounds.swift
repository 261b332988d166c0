extension RequestTrace {
  /// The counts of the offline bound and of an infinite cache; the former's object misses hold only if sizes are ignored.
  package func boundCounts(capacity: Int64, ignoringSizes: Bool, progress: (_ requests: Int) -> Void = { _ in }) -> (
    offline: ReplayCounts, infinite: ReplayCounts
  ) {
    var (bound, infinite, missed) = (OfflineBound(capacity: capacity), ReplayCounts(), Int64(0))
    var last = [Int32](repeating: -1, count: objectCount)
    // An object keeps the size with which it was stored, so its smallest size may serve a larger request.
    var smallest = [Int64](repeating: .max, count: objectCount)
    for index in 0..<count {
      if index.isMultiple(of: RequestTrace.requestsPerReport) { progress(index) }
      let (id, size) = (Int(ids[index]), ignoringSizes ? 1 : bytes[index])
      let previous = last[id] < 0 ? nil : last[id]
      (last[id], smallest[id]) = (Int32(max(0, index - warmUpCount + 1)), min(smallest[id], size))
      guard index >= warmUpCount else { continue }
      (infinite.requests, infinite.requestBytes) = (infinite.requests + 1, infinite.requestBytes + size)
      if previous == nil { (infinite.misses, infinite.missBytes) = (infinite.misses + 1, infinite.missBytes + size) }
      missed += smallest[id] - bound.request(bytes: smallest[id], previous: previous)
    }
    var offline = infinite
    (offline.misses, offline.missBytes) = (ignoringSizes ? missed : 0, missed)
    return (offline, infinite)
  }
}
