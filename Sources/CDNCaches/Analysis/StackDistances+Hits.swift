extension StackDistances {
  /// Counts of an LRU at each of the rising sizes.
  package static func hitsBySize(
    _ trace: RequestTrace, _ sizes: [Int64], _ ignoresSizes: Bool, progress: (_ requests: Int) -> Void
  ) -> [ReplayCounts] {
    var distances = StackDistances(objects: trace.objectCount, ignoringSizes: ignoresSizes)
    var hitRequests = [Int64](repeating: 0, count: sizes.count + 1)
    var hitBytes = [Int64](repeating: 0, count: sizes.count + 1)
    var requestBytes: Int64 = 0
    for (index, id) in trace.ids.enumerated() {
      if index.isMultiple(of: RequestTrace.requestsPerReport) { progress(index) }
      let bytes = ignoresSizes ? 1 : trace.bytes[index]
      let distance = distances.note(id, bytes: bytes)
      if index < trace.warmUpCount { continue }
      requestBytes += bytes
      guard let needed = distance else { continue }
      // The first size that is large enough.
      var low = 0
      var high = sizes.count
      while low < high {
        let middle = (low + high) / 2
        if sizes[middle] < needed { low = middle + 1 } else { high = middle }
      }
      hitRequests[low] += 1
      hitBytes[low] += bytes
    }
    var requestsSoFar: Int64 = 0
    var bytesSoFar: Int64 = 0
    return sizes.indices.map { rank in
      requestsSoFar += hitRequests[rank]
      bytesSoFar += hitBytes[rank]
      var counts = ReplayCounts()
      counts.requests = Int64(trace.count - trace.warmUpCount)
      counts.requestBytes = requestBytes
      counts.misses = counts.requests - requestsSoFar
      counts.missBytes = requestBytes - bytesSoFar
      return counts
    }
  }
}
