/// A request with all that a cache derives from its key, so that the caches of several designs share that work.
@usableFromInline
package struct NumberedRequest: BitwiseCopyable, Sendable {
  @usableFromInline package let key: SegmentKey
  @usableFromInline package let bytes: Int64
  /// Simulated time in nanoseconds.
  @usableFromInline package let now: Int64
  /// The length of the title, as in `VideoSegment`.
  @usableFromInline let segments: Int32
  @usableFromInline let segmentSeconds: Float
  /// The number of the sample within its file, and within the catalog; `SampleNumbers.assign` sets both.
  @usableFromInline var numberInFile: UInt32
  @usableFromInline var number: UInt32

  /// The `number` of a sample that `SampleNumbers` does not cover.
  static var unnumbered: UInt32 { .max }

  @inlinable @inline(__always)
  package init(_ key: SegmentKey, bytes: Int64, now: Int64, length: (segments: Int32, segmentSeconds: Float)) {
    self.key = key
    self.bytes = bytes
    self.now = now
    segments = length.segments
    segmentSeconds = length.segmentSeconds
    numberInFile = 0
    number = 0
  }

  /// The key as `EdgeCache.dense` returns it.
  @inline(__always) var denseKey: SegmentKey { SegmentKey(rawValue: key.rawValue & ~0xFF_FFFF | UInt64(numberInFile)) }
}

/// The start of a session, with its place among some `NumberedRequest`s.
@usableFromInline
package struct NumberedStart: BitwiseCopyable, Sendable {
  /// The first segment of the session.
  @usableFromInline package let key: SegmentKey
  @usableFromInline let now: Int64
  /// The index of the request that follows it.
  @usableFromInline package let nextRequest: Int

  @inlinable @inline(__always)
  package init(_ key: SegmentKey, now: Int64, nextRequest: Int) {
    self.key = key
    self.now = now
    self.nextRequest = nextRequest
  }
}
