/// The keys of three requests that lie ahead in a log, so that a cache can load its tables into the processor's cache in
/// stages: each stage reads what the one before has loaded.
package struct ComingKeys {
  var far: SegmentKey
  var near: SegmentKey
  var next: SegmentKey

  package init(far: SegmentKey, near: SegmentKey, next: SegmentKey) {
    (self.far, self.near, self.next) = (far, near, next)
  }
}

/// A store that can use them.
@usableFromInline
protocol PrefetchingStore: AnyObject, Sendable {
  func prefetch(far: SegmentKey, near: SegmentKey, next: SegmentKey)
  /// Loads what `contains` will read for each key.
  func preload(_ keys: [SegmentKey])
}

extension LRUCache {
  @inline(__always)
  func prefetch(far: SegmentKey, near: SegmentKey, next: SegmentKey) {
    slab.prefetch(later: far, sooner: near)
    let slot = slab.find(next)
    if slot >= 0 {
      slab.prefetch(slot: slab[slot].newer)
      slab.prefetch(slot: slab[slot].older)
    } else if oldest >= 0 {
      // A miss evicts the oldest object.
      slab.prefetch(later: slab.key(at: oldest), sooner: next)
      slab.prefetch(slot: slab[oldest].newer)
    }
  }
}
