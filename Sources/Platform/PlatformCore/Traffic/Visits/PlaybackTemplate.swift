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
  /// The same in a third of the cache lines: the quality, or -1 where a download was abandoned.
  private let qualities: UnsafeMutablePointer<Int8>
  /// The last choice, and the segment from which on it never changes; most visits therefore need not read `choices`.
  private let settled: (choice: Choice, from: Int32)
  /// The mean for a segment, without the round trip for the request that `fillStep` includes.
  var transferTime = TransferTime.zero
  /// The mean rate of its line, in bit/s.
  var lineRate: Float = 0

  init(choices all: [Choice]) {
    choices = .allocate(capacity: all.count)
    _ = choices.initialize(fromContentsOf: all)
    qualities = UnsafeMutableRawPointer.allocate(byteCount: all.count, alignment: 64)
      .bindMemory(to: Int8.self, capacity: all.count)
    for (index, choice) in all.enumerated() { qualities[index] = choice.abandoned == nil ? choice.quality : -1 }
    settled = (all[all.count - 1], all.lastIndex { $0 != all.last }.map { Int32($0 + 1) } ?? 0)
  }

  func deallocate() {
    choices.deallocate()
    qualities.deallocate()
  }

  @inline(always)
  func prefetchChoices() {
    guard settled.from > Self.rampLength else { return }
    for line in 0..<Self.longest / 64 { prefetch_line(qualities + 64 * line) }
  }

  /// The first stretch in one lower quality that begins within some segments, and that `counts`.
  func dip(below quality: Int, in segments: Range<Int>, where counts: (_ segment: Int, _ quality: Int) -> Bool)
    -> (segments: Range<Int>, quality: Int)?
  {
    guard settled.from > Self.rampLength else { return nil }
    var last = quality
    for segment in segments {
      let next = Int(choice(ofSegment: segment).quality)
      if next < min(last, quality), counts(segment, next) {
        let end = (segment..<segment + Self.longest).first { choice(ofSegment: $0).quality > next }
        return (segment..<(end ?? segment + Self.longest), next)
      }
      last = next
    }
    return nil
  }

  /// The choice for a segment, counted from the start of the session.
  @inline(always)
  func choice(ofSegment segment: Int) -> Choice {
    let half = choices.count / 2
    if settled.from <= min(segment, half) { return settled.choice }
    let index = segment < choices.count ? segment : half + segment % (choices.count - half)
    return qualities[index] >= 0 ? Choice(quality: qualities[index]) : choices[index]
  }
}
