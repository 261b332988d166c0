/// A store that can load its tables into the processor's cache ahead of a batch of requests.
@usableFromInline
protocol PrefetchingStore: AnyObject, Sendable {
  /// Loads what `contains` will read for each key.
  func preload(_ keys: [SegmentKey])
}

extension LRUCache {
  /// Loads what a `lookup` of each key will change; returns the hints of `KeyedSlab.preload`.
  func preloadLookups(_ keys: [SegmentKey]) -> [Int32] {
    let slots = slab.preload(keys)
    guard count > 0 else { return slots }
    for slot in slots {
      slab.prefetch(slot: slab[max(0, slot)].newer)
      slab.prefetch(slot: slab[max(0, slot)].older)
    }
    return slots
  }

  /// Starts to load what the next eviction will change.
  @usableFromInline
  func prefetchEviction() {
    guard oldest >= 0 else { return }
    slab.prefetch(bucketOf: slab.key(at: oldest))
    slab.prefetch(slot: slab[oldest].newer)
  }
}
