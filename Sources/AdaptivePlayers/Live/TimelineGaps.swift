// What is missing of a live stream whose encoder has failed.
//
//   by the clock   0  1  2  3  4  5  6  7  8       the encoder is down in 4 and 5
//   made           0  1  2  3  -  -  4  5  6       players go on with 4 after 3, whose pictures were taken later

/// Segments of a live stream that were never made.
///
/// A value without storage of its own, because every request asks the stream for the time.
package struct TimelineGaps: BitwiseCopyable, Sendable, Equatable {
  /// The first missing segment of each gap by the clock, in their order; `.max` behind the last gap.
  private var firsts = SIMD8<Int32>(repeating: .max)
  private var lengths = SIMD8<Int32>.zero

  /// The most gaps that a stream can have.
  package static let most = 8

  init() {}

  /// Whether nothing is missing.
  @inline(__always)
  var isEmpty: Bool { firsts[0] == .max }

  /// Adds segments by the clock, none of them before the beginning of the last gap.
  mutating func add(_ missing: Range<Int>) {
    let known = (0..<Self.most).count { firsts[$0] < .max }
    if known > 0, missing.lowerBound <= Int(firsts[known - 1] + lengths[known - 1]) {
      lengths[known - 1] = max(lengths[known - 1], Int32(missing.upperBound) - firsts[known - 1])
    } else {
      precondition(known < Self.most, "a stream has \(Self.most) gaps at most")
      firsts[known] = Int32(missing.lowerBound)
      lengths[known] = Int32(missing.count)
    }
  }

  /// The same gaps where each segment is cut into so many.
  func cut(into count: Int) -> TimelineGaps {
    var gaps = self
    for gap in 0..<Self.most where firsts[gap] < .max { gaps.firsts[gap] *= Int32(count) }
    gaps.lengths &*= Int32(count)
    return gaps
  }

  /// Segments that are missing before the one that was made as number `segment`.
  func missing(before segment: Int) -> Int {
    var number = segment
    for gap in 0..<Self.most where number >= Int(firsts[gap]) { number += Int(lengths[gap]) }
    return number - segment
  }

  /// How many of the first `count` segments by the clock were made.
  func made(ofFirst count: Int) -> Int {
    (0..<Self.most).reduce(count) { made, gap in
      made - max(0, min(count - Int(firsts[gap]), Int(lengths[gap])))
    }
  }
}
