import CDNModel
import SimEngine

/// The answer that a viewer has read from the sampled caches, and keeps until the next sample of the file.
struct HeldAnswer: BitwiseCopyable {
  /// It holds for the segment `next` of this representation, and for the following ones before `end`.
  var representation = UInt8.max
  var version: UInt8 = 0
  /// What decides the answers of a provider.
  private(set) var session = VendorDraw()
  var next: Int32 = 0
  var end: Int32 = 0
  var answer = CachePredictor.Answer()
  /// With prefetching: the last segment requested, whether the cache keeps what it prefetches, and when the next segment
  /// arrives.
  var lastRequested: Int32 = -2
  var keepsPrefetched = false
  var nextReadyAt = SimTime.zero

  init() {}

  init(of name: RequestRecord.Session) { session = VendorDraw(of: name) }

  @inline(always)
  mutating func hold(_ answer: CachePredictor.Answer, from key: SegmentKey, to end: Int, version: UInt8) {
    representation = UInt8(key.representation)
    next = Int32(key.segment)
    self.end = Int32(end)
    self.version = version
    self.answer = answer
    self.answer.isAwaited = false
  }

  @inline(always)
  func covers(_ key: SegmentKey, version: UInt8) -> Bool {
    key.segment == next && next < end && key.representation == representation && self.version == version
  }
}

extension SiteAudience {
  /// Makes the players read their next samples again, because an outdated answer now costs a long wait or an error.
  mutating func dropHeldAnswers() {
    for viewer in viewers.present {
      let hasNextSample = viewer.held.end < profile.catalog.segments(ofTitle: viewer.title)
      if hasNextSample { viewer.held.end = 0 }
    }
  }
}

extension VendorDraw {
  init(of name: RequestRecord.Session) {
    let process = UInt64(name.home) << 8 | UInt64(name.process)
    self.init(process: process, viewer: EpisodeChains.number(name.number, episode: 0))
  }
}
