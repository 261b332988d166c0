/// Which part of which video an object is.
@frozen
public struct VideoSegment: Sendable, BitwiseCopyable, Equatable {
  /// Number of the title; -1 if it is not known.
  public var title: Int32
  /// Number of the rendition; -1 if it is not known.
  public var rendition: Int32
  /// Position in the title, in segments from 0; -1 if it is not known.
  public var segment: Int32
  /// Length of the title in segments; 0 if it is not known.
  public var segments: Int32
  /// Media time of one segment in seconds; 0 if it is not known.
  public var segmentSeconds: Float

  /// A segment; what is left out is not known.
  @inlinable
  public init(
    title: Int32 = -1, rendition: Int32 = -1, segment: Int32 = -1, segments: Int32 = 0, segmentSeconds: Float = 0
  ) {
    (self.title, self.rendition, self.segment) = (title, rendition, segment)
    (self.segments, self.segmentSeconds) = (segments, segmentSeconds)
  }

  /// Whether the position in the title is known.
  var hasPosition: Bool { segment >= 0 && segment < segments }

  /// The middle of the segment as a share of the title; 0 if it is not known.
  var position: Double { hasPosition ? (Double(segment) + 0.5) / Double(segments) : 0 }
}

/// The lengths of the titles that segment keys name.
package protocol TitleLengths: AnyObject, Sendable {
  func length(of title: Int) -> (segments: Int32, segmentSeconds: Float)
}

extension VideoSegment {
  /// The segment that a key names; the key of a whole file stands for its first segment.
  @inline(__always)
  package init(_ key: SegmentKey, in titles: (any TitleLengths)?) {
    let length = titles?.length(of: key.title)
    self.init(
      title: Int32(key.title), rendition: Int32(key.representation), segment: key.isWhole ? 0 : Int32(key.segment),
      segments: length?.segments ?? 0, segmentSeconds: length?.segmentSeconds ?? 0)
  }
}

/// A store whose policy may need the true keys of segments, and the starts of sessions.
@usableFromInline
protocol VideoStore: AnyObject, Sendable {
  var readsVideo: Bool { get }
  /// Loads what the policy knows of the titles of some segments into the processor's cache.
  func preloadTitles(of keys: [SegmentKey])
  func sessionStarts(with key: SegmentKey, now: Int64)
}

/// Turns the times of requests into a time that starts at 0 and never goes back.
///
/// Initial content is stored at time 0, and a history then begins days before that.
struct ElapsedClock: BitwiseCopyable {
  private var offset: Int64?
  private var elapsed: Int64 = 0

  /// A longer step back starts a history; a shorter one is the disorder of a log.
  private static var largestDisorder: Int64 { 60_000_000 }

  /// Both times are in microseconds.
  @inline(always)
  mutating func advance(to time: Int64) -> Int64 {
    if offset.map({ time + $0 < elapsed - Self.largestDisorder }) ?? true { offset = elapsed - time }
    elapsed = max(elapsed, time + (offset ?? 0))
    return elapsed
  }
}
