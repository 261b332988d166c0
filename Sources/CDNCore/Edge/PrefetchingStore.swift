/// A store that can load its tables into the processor's cache ahead of a batch of requests.
@usableFromInline
protocol PrefetchingStore: AnyObject, Sendable {
  /// Loads what `contains` will read for each key.
  func preload(_ keys: [SegmentKey])
}

extension LRUCache {
  /// Loads what a `lookup` of each key will change, and keeps only the keys that would miss.
  func preloadLookups(_ keys: inout [SegmentKey]) {
    guard count > 0 else { return }
    let slots = slab.preload(keys)
    var misses = 0
    for (index, slot) in slots.enumerated() {
      slab.load(slot: slab[max(0, slot)].newer)
      slab.load(slot: slab[max(0, slot)].older)
      keys[misses] = keys[index]
      misses &+= slot < 0 ? 1 : 0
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
