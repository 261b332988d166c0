import TextFormats

/// The start times of a title's segments in one timescale, as DASH `$Time$` writes them; a segment's position is its rank.
///
/// Renditions with the same boundaries share a timeline. Audio and a restarted broadcast may have their own.
struct SegmentTimeline {
  typealias Segment = (object: Int, time: Int64)

  /// In time order.
  private var segments: [Segment]
  /// The usual length of a segment, in ticks.
  let step: Double

  /// Numbers from here on count from an epoch, or are times.
  static let largeNumber: Int64 = 100_000
  /// The renditions of one segment may begin this share of its length apart.
  private static let jitter = 0.03

  /// The positive differences between successive times, the smallest first.
  static func steps(of segments: [Segment]) -> [Double] {
    zip(segments, segments.dropFirst()).map { Double($1.time - $0.time) }.filter { $0 > 0 }.sortedOutOfLine()
  }

  /// Adds a track to the timelines of its title.
  ///
  /// - Parameters:
  ///   - track: in the order of the first requests.
  ///   - usualStep: that of the rendition in all titles.
  static func add(_ track: [Segment], usualStep: Double, to timelines: inout [SegmentTimeline]) {
    let falls = track.indices.dropFirst().filter { Double(track[$0 - 1].time - track[$0].time) > 5 * usualStep }
    // Viewers on demand also go back, but much more often than an encoder restarts.
    let restarts = falls.count <= min(1_000, track.count / 10) ? falls : []
    for (start, end) in zip([0] + restarts, restarts + [track.count]) {
      let segments = track[start..<end].sortedOutOfLine { $0.time < $1.time }
      let steps = steps(of: segments)
      let isUsual = steps.count < 3 || steps.contains { abs($0 - usualStep) <= 0.1 * usualStep }
      let own = SegmentTimeline(segments: segments, step: isUsual ? usualStep : steps[steps.count / 2])
      if let index = timelines.prefix(8).firstIndex(where: own.sharesBoundaries) {
        timelines[index].segments = (timelines[index].segments + segments).sortedOutOfLine { $0.time < $1.time }
      } else {
        timelines.append(own)
      }
    }
  }

  private func sharesBoundaries(with other: SegmentTimeline) -> Bool {
    if max(step, other.step) < 10 { return true }
    var rest = other.segments[...]
    let distances = segments.map { segment in
      while let next = rest.dropFirst().first, next.time <= segment.time { rest.removeFirst() }
      return rest.prefix(2).map { Double(abs($0.time - segment.time)) / step }.min() ?? 1
    }
    let inside = distances.count { Self.jitter...0.5 ~= $0 }
    return 0.75...1.33 ~= step / other.step && inside <= max(2, distances.count { $0 == 0 })
  }

  /// Passes each object with its position, and returns whether the segments differ in length.
  func number(_ assign: (_ object: Int, _ position: Int32) -> Void) -> Bool {
    let steps = Self.steps(of: segments).filter { $0 > Self.jitter * step }
    // A longer step spans segments that nobody requested.
    let longest =
      1.75 * (steps.last { $0 < 1.75 * step }.map { max(step, min($0, steps[steps.count * 9 / 10])) } ?? step)
    let lengths = steps.filter { $0 < longest }
    let mean = lengths.count < 8 ? step : lengths.reduce(0, +) / Double(lengths.count)
    var last = segments[0].time
    var position = (Double(last) / mean).rounded()
    if position >= 20_000 { position = 0 }
    for (object, time) in segments {
      if case let length = Double(time - last), length > Self.jitter * step {
        position += length < longest ? 1 : min(1e5, (length / mean).rounded())
      }
      last = time
      assign(object, Int32(min(1e9, position)))
    }
    return step >= 10 && lengths.count { abs($0 - step) > 0.1 * step } > max(1, lengths.count / 100)
  }

  /// Turns numbers like 20260314200004, which end in hours, minutes and seconds, into seconds.
  static func readingClocks(_ tracks: [[Segment]]) -> [[Segment]] {
    let times = tracks.joined().lazy.map(\.time)
    guard times.allSatisfy({ $0 >= largeNumber && $0 % 100 < 60 && $0 % 10_000 < 6_000 }),
      Set(times.map { $0 % 100 }).count > 5
    else { return tracks }
    func seconds(_ clock: Int64) -> Int64 {
      let hours: Int64 = clock / 1_000_000 * 24 + clock / 10_000 % 100
      let minutes: Int64 = hours * 60 + clock / 100 % 100
      return minutes * 60 + clock % 100
    }
    return tracks.map { track in track.map { ($0.object, seconds($0.time)) } }
  }
}
