/// LRU, the offline bound and an infinite cache, for one size of a trace's cache.
package struct TraceBounds: Sendable {
  private let lru: CacheStudyRow
  package let offline: CacheStudyRow
  package let infinite: CacheStudyRow

  /// The offline bound takes about this share of the time, and LRU the rest.
  private static let offlineShare = 0.8

  /// The bounds for each size of a study.
  ///
  /// - Parameter progress: receives the share of the work that is done.
  package static func all(
    trace whole: RequestTrace, options: CacheStudyOptions, progress: @escaping @Sendable (Double) -> Void = { _ in }
  ) -> [TraceBounds] {
    var plain = options
    (plain.admission, plain.comparesWithBelady) = (.none, false)
    plain.policies = (try? PolicyRegistry.standard.choices("lru")) ?? []
    let trace = options.sampleRate.map { whole.sampled(rate: $0) } ?? whole
    let requests = Double(max(1, trace.count * options.capacities.count))
    plain.progress = { _, _, done in progress((1 - offlineShare) * Double(done) / requests) }
    return CacheStudy.rows(trace: whole, options: plain).enumerated().map { index, lru in
      let capacity = trace.sampleRate < 1 ? Int64(Double(lru.capacity) * trace.sampleRate) : lru.capacity
      func row(_ name: String, _ counts: ReplayCounts) -> CacheStudyRow {
        var row = lru
        (row.policy, row.cpuNanosecondsPerRequest, row.hitRatioRise) = (name, nil, nil)
        row.counts = trace.reported(counts, ignoringSizes: lru.ignoresSizes)
        return row
      }
      let counts = trace.boundCounts(capacity: capacity, ignoringSizes: lru.ignoresSizes) { done in
        progress(1 - offlineShare + offlineShare * Double(index * trace.count + done) / requests)
      }
      var offline = row("offline-bound", counts.offline)
      offline.countsObjects = lru.ignoresSizes
      return TraceBounds(lru: lru, offline: offline, infinite: row("infinite-cache", counts.infinite))
    }
  }

  /// The share of the gap in missed bytes between LRU and the offline bound that a run closes; `nil` if there is none.
  package func closedShare(of row: CacheStudyRow) -> Double? {
    let gap = lru.counts.missBytes - offline.counts.missBytes
    guard row.status == "ok", lru.status == "ok", gap > 0 else { return nil }
    return Double(lru.counts.missBytes - row.counts.missBytes) / Double(gap)
  }
}
