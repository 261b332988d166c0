internal import CPrefetch
import SimEngine

/// How one played viewer fared, alone on the line: what the visits of similar viewers are modelled on.
struct PlaybackTemplate: BitwiseCopyable {
  /// Segments that are played before the seek; the second half of them stands for all that follow.
  static var longest: Int { 256 }
  /// Segments after a start or a seek in which a player has not settled on its quality yet.
  static var rampLength: Int { 8 }

  /// How playback began, at the start of the session or after a seek out of the buffer.
  struct Ramp: BitwiseCopyable {
    /// The time to the first request, and to the first frame.
    var firstRequest = SimDuration.zero
    var firstFrame = SimDuration.zero
    var qualities = InlineArray<8, Int8>(repeating: 0)
  }

  /// The quality in which a segment arrived, and that of a download of it which the player abandoned before.
  struct Choice: BitwiseCopyable, Equatable {
    var quality: Int8 = 0
    var abandoned: Int8?
  }

  var start = Ramp()
  var afterSeek = Ramp()
  /// The time between two requests while the buffer fills.
  var fillStep = SimDuration.zero
  /// The media time that is buffered ahead of the playhead when a request is sent.
  var lead = SimDuration.zero
  /// The media time that was played, and the longest stall with the media time at which it came.
  var length = SimDuration.zero
  var longestStall = (length: SimDuration.zero, at: SimDuration.zero)
  /// One for each segment, at least one; `PlaybackTemplates` owns the memory.
  let choices: UnsafeMutableBufferPointer<Choice>
  /// The period with which the second half of the choices repeats, and the segment from which on it does.
  ///
  /// Where the choice has settled in the first half, the period is 1, so that most visits read the same one.
  private let period: Divisor
  private let repeatsFrom: Int32

  init(choices all: [Choice]) {
    choices = .allocate(capacity: all.count)
    _ = choices.initialize(fromContentsOf: all)
    let settledFrom = all.lastIndex { $0 != all.last }.map { $0 + 1 } ?? 0
    let isSettled = settledFrom <= all.count / 2
    repeatsFrom = Int32(isSettled ? settledFrom : all.count)
    period = Divisor(isSettled ? 1 : all.count - all.count / 2)
  }

  /// The choice for a segment, counted from the start of the session.
  @inline(always)
  func choice(ofSegment segment: Int) -> Choice { choices[index(ofSegment: segment)] }

  @inline(always)
  func prefetchChoice(ofSegment segment: Int) {
    prefetch_line(choices.baseAddress?.advanced(by: index(ofSegment: segment)))
  }

  /// Draws one of the segments that a viewer requests after the ramp.
  ///
  /// - Parameter segments: those that are left of the title.
  @inline(always)
  func drawSegment(
    watching watch: SimDuration, of segments: Int, each length: SimDuration, _ stream: inout RandomStream
  )
    -> Int
  {
    let count = min(segments, Int((watch + lead) / length)) &- Self.rampLength
    return Self.rampLength &+ Int(truncatingIfNeeded: stream.below(UInt64(max(1, count))))
  }

  @inline(always)
  private func index(ofSegment segment: Int) -> Int {
    let repeated = choices.count >> 1 &+ period.divide(segment).remainder
    // A mask chooses, because a branch on a random segment is often mispredicted.
    let isPlayed = (segment &- Int(repeatsFrom)) >> 63
    return segment & isPlayed | repeated & ~isPlayed
  }
}
