// A live stream by the clock: what has been made, and when what comes next will be.
//
//   picture taken        ready at the origin        on the screen
//   ----|----------------------|---------------------------|----> time
//       begins + media time    + delay                     + latency of the viewer, since `begins + media time`
//
// Media time counts what was made: where the encoder failed, everything behind the gap is as much later as that lasts.

public import SimEngine

/// When each part of a live stream exists.
///
/// Media time runs from the first picture. Nobody can have a segment before `ready` tells so; a low-latency stream hands out
/// the segment under production too, a chunk at a time.
public struct LiveStream: BitwiseCopyable, Sendable, Equatable {
  /// When the first picture is taken; before the start of the run for a channel that has been on for long.
  public var begins: SimTime
  /// Playing time of a segment.
  public var segmentDuration: SimDuration
  /// Playing time of what the encoder hands out at once: a chunk, or a segment if the stream has whole ones only.
  public var chunkDuration: SimDuration
  /// From the last picture of a chunk to its being ready at the origin: encoder and packager.
  var delay: SimDuration
  /// For how long segments can still be had: the time-shift window.
  package var window: SimDuration
  /// Number of segments; `endless` for a channel.
  package var segmentCount: Int
  /// What was never made.
  private var gaps = TimelineGaps()

  /// Segments of a channel without end: a year of 2 s.
  @usableFromInline package static let endless = 1 << 24

  /// A stream; units and meaning as in the properties.
  ///
  /// - Precondition: a segment is a whole number of chunks.
  public init(
    begins: SimTime, segmentDuration: SimDuration, chunkDuration: SimDuration? = nil, delay: SimDuration = .zero,
    window: SimDuration = .seconds(60), segmentCount: Int = endless
  ) {
    let chunk = chunkDuration ?? segmentDuration
    precondition(
      chunk > .zero && segmentDuration.nanoseconds % chunk.nanoseconds == 0, "a segment is a whole number of chunks")
    precondition(delay >= .zero && window > .zero && segmentCount > 0, "a stream has a segment, and a window")
    self.begins = begins
    self.segmentDuration = segmentDuration
    self.chunkDuration = chunk
    self.delay = delay
    self.window = window
    self.segmentCount = segmentCount
  }

  /// Whether chunks can be had before their segment is complete.
  package var isLowLatency: Bool { chunkDuration < segmentDuration }

  /// Chunks of a segment.
  public var chunksPerSegment: Int { Int(segmentDuration.nanoseconds / chunkDuration.nanoseconds) }

  /// The same stream, its chunks in place of segments.
  package var inChunks: LiveStream {
    var stream = self
    stream.segmentDuration = chunkDuration
    stream.segmentCount *= chunksPerSegment
    stream.gaps = gaps.cut(into: chunksPerSegment)
    return stream
  }

  /// Media time at which a segment starts.
  public func start(ofSegment segment: Int) -> SimDuration { segmentDuration * Int64(segment) }

  /// When everything before a media time is ready, where that is the end of a chunk.
  public func ready(through media: SimDuration) -> SimTime {
    begins + media + missing(before: media - .nanoseconds(1)) + delay
  }

  /// When a whole segment is ready.
  public func ready(segment: Int) -> SimTime { ready(through: start(ofSegment: segment + 1)) }

  /// When the first chunk of a segment is ready, which is when the segment can be asked for at the earliest.
  public func firstChunkReady(ofSegment segment: Int) -> SimTime {
    ready(through: start(ofSegment: segment) + chunkDuration)
  }

  /// Number of segments that are whole at a time, those included that have left the window.
  func wholeSegments(at time: SimTime) -> Int {
    let made = media(at: time - delay)
    return made > .zero ? min(segmentCount, Int(made.nanoseconds / segmentDuration.nanoseconds)) : 0
  }

  /// Media time up to which chunks are ready.
  package func readyMedia(at time: SimTime) -> SimDuration {
    let made = min(media(at: time - delay), start(ofSegment: segmentCount))
    return made > .zero ? chunkDuration * (made.nanoseconds / chunkDuration.nanoseconds) : .zero
  }

  /// The earliest segment that can still be had at a time.
  package func firstInWindow(at time: SimTime) -> Int { max(0, wholeSegments(at: time - window)) }

  /// How long ago the picture was taken that is on a screen: the latency of its viewer.
  func latency(ofPlayhead playhead: SimDuration, at time: SimTime) -> SimDuration {
    time - begins - playhead - missing(before: playhead)
  }

  // MARK: Gaps

  /// The encoder is down for a while, no earlier than the last time.
  ///
  /// What is in it is lost: the segment under production, its first chunks included, and on its return it begins with the next
  /// segment by the clock.
  ///
  /// - Precondition: that has not happened more than `TimelineGaps.most` times.
  package mutating func fail(from start: SimTime, to end: SimTime) {
    let segment = segmentDuration.nanoseconds
    let first = max(0, Int((start - begins - delay).nanoseconds / segment))
    let next = Int(((end - begins).nanoseconds + segment - 1) / segment)
    guard first < next else { return }
    let count = segmentCount + gaps.missing(before: segmentCount - 1)
    gaps.add(first..<next)
    // A stream is not over because it has stopped: whoever bears the wait sees it go on.
    segmentCount = gaps.made(ofFirst: max(count, next + 1))
  }

  /// Media time of the picture that is taken at a time; where nothing is made, a moment into the next one, so that whoever waits
  /// for that time sees the encoder return.
  package func media(at time: SimTime) -> SimDuration {
    let media = time - begins
    guard !gaps.isEmpty, media > .zero else { return media }
    let segment = Int(media.nanoseconds / segmentDuration.nanoseconds)
    let made = gaps.made(ofFirst: segment)
    let isMade = gaps.made(ofFirst: segment + 1) > made
    return start(ofSegment: made) + (isMade ? media - start(ofSegment: segment) : .nanoseconds(1))
  }

  /// Time in which nothing was made before the picture at a media time.
  package func missing(before media: SimDuration) -> SimDuration {
    guard !gaps.isEmpty, media >= .zero else { return .zero }
    return segmentDuration * Int64(gaps.missing(before: Int(media.nanoseconds / segmentDuration.nanoseconds)))
  }

  /// How much later than its turn a segment comes, because nothing was made between it and the one before.
  package func pause(before segment: Int) -> SimDuration {
    guard !gaps.isEmpty else { return .zero }
    let before = segment > 0 ? gaps.missing(before: segment - 1) : 0
    return segmentDuration * Int64(gaps.missing(before: segment) - before)
  }
}

/// A live title as a session sees it: when it is made, and what its segments are.
///
/// Borrowed like the views inside it.
public struct LiveTitle: BitwiseCopyable {
  /// When each part exists.
  public var stream: LiveStream
  /// Qualities and sizes.
  public var view: TitleView

  /// A live title with these qualities; sizes repeat where the table is shorter than the stream.
  public init(_ stream: LiveStream, ladder: LadderView, sizes: SegmentSizes? = nil) {
    self.stream = stream
    view = TitleView(
      ladder: ladder, segmentDuration: stream.segmentDuration, segmentCount: stream.segmentCount, sizes: sizes)
  }
}
