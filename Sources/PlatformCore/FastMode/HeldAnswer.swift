import CDNCore
import SimEngine

/// The answer that a viewer has read from the sampled caches, and keeps until the next sample of the file.
struct HeldAnswer: BitwiseCopyable {
  /// It holds for the segment `next` of this representation, and for the following ones before `end`.
  var representation = UInt8.max
  var version: UInt8 = 0
  var next: Int32 = 0
  var end: Int32 = 0
  var answer = CachePredictor.Answer()
  /// With prefetching: the last segment requested, whether the cache keeps what it prefetches, and when the next segment
  /// arrives.
  var lastRequested: Int32 = -2
  var keepsPrefetched = false
  var nextReadyAt = SimTime.zero

  init() {}

  @inline(always)
  func covers(_ key: SegmentKey, version: UInt8) -> Bool {
    key.segment == next && next < end && key.representation == representation && self.version == version
  }
}
