/// A store that can load its tables into the processor's cache ahead of a batch of requests.
@usableFromInline
protocol PrefetchingStore: AnyObject, Sendable {
  /// Loads what `contains` will read for each key.
  func preload(_ keys: [SegmentKey])
}

extension LRUCache {
  /// Loads what a `lookup` of each key will change, and keeps only the keys that would miss.
  func preloadLookups(_ keys: inout [SegmentKey]) {
    slab.preload(keys)
    var misses = 0
    for index in keys.indices {
      let slot = slab.find(keys[index])
      if slot >= 0 {
        slab.prefetch(slot: slab[slot].newer)
        slab.prefetch(slot: slab[slot].older)
      } else {
        keys[misses] = keys[index]
        misses += 1
      }
    }
    keys.removeLast(keys.count - misses)
  }

  /// Starts to load what the next eviction will change.
  @usableFromInline
  func prefetchEviction() {
    guard oldest >= 0 else { return }
    slab.prefetch(bucketOf: slab.key(at: oldest))
    slab.prefetch(slot: slab[oldest].newer)
  }
}
