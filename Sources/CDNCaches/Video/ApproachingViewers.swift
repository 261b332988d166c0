/// Where the last eight viewers of each title are.
///
/// A cache that is told of sessions lets each go on at the pace of playback. Any other follows the requests, and forgets
/// a viewer who has not made one for a minute. Neither knows when a viewer leaves.
///
/// Sendable by being owned by one policy.
final class ApproachingViewers: @unchecked Sendable {
  private struct Mark: BitwiseCopyable {
    var segment: Int32
    /// The time in seconds, plus one; 0 for no viewer.
    var second: Int32
  }

  /// How far requests run ahead of playback, and how long a viewer may go without one.
  private static let bufferSeconds: Int32 = 60

  /// By the slot of the title.
  @exclusivity(unchecked) private var marks = ObjectTable<InlineArray<8, Mark>>(objects: 0)

  func copyState(of other: ApproachingViewers) { marks = other.marks.copy() }

  private static func second(_ microseconds: Int64) -> Int32 { Int32(clamping: microseconds / 1_000_000 + 1) }

  /// Notes the start of a session, or a request, which may come from a known viewer.
  func note(title: Int32, segment: Int32, isSession: Bool, at microseconds: Int64) {
    marks.reserve(objects: Int(title) + 1)
    let (known, now) = (marks[title], Self.second(microseconds))
    var chosen = 0
    for index in known.indices {
      if !isSession, known[index].second > 0, (0...2).contains(segment - known[index].segment) {
        chosen = index
        break
      }
      if known[index].second < known[chosen].second { chosen = index }
    }
    marks[title][chosen] = Mark(segment: segment, second: now)
  }

  /// The viewers who have yet to request a segment.
  ///
  /// - Parameter segmentSeconds: 0 if viewers are followed by their requests.
  func count(title: Int32, before segment: Int32, segmentSeconds: Float, at microseconds: Int64) -> Int {
    guard Int(title) < marks.count else { return 0 }
    let (known, now) = (marks[title], Self.second(microseconds))
    return known.indices.count { index in
      let (mark, age) = (known[index], now - known[index].second)
      guard mark.second > 0 else { return false }
      guard segmentSeconds > 0 else { return age <= Self.bufferSeconds && mark.segment < segment }
      return Float(mark.segment) + (Float(age) + Float(Self.bufferSeconds)) / segmentSeconds < Float(segment)
    }
  }
}
