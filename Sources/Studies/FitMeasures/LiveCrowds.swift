import TextFormats

/// The recorded audience of one live stream.
package struct RecordedStream {
  package let name: String
  /// The mean viewers in each minute of the record.
  package var viewers: [Double]
  /// The sessions that begin in each minute; zeros if the record has no sessions.
  package var arrivals: [Double]

  package init(name: String, viewers: [Double], arrivals: [Double]) {
    (self.name, self.viewers, self.arrivals) = (name, viewers, arrivals)
  }
}

/// Decides, by one rule for all streams, which viewing recurs.
///
/// A crowd is a time at which a stream has three times the peak of its median day. It recurs if the record has crowds of
/// about its size, on any stream, on half of its days or in each of its weeks on that weekday. Any other crowd is an event.
package struct LiveCrowds {
  package struct Crowd {
    package let stream: Int
    package let minutes: Range<Int>
    /// The viewers that stay with the channel, and the most beyond those.
    package let usual: Double
    package let peak: Double
  }

  /// The largest first.
  package private(set) var events: [Crowd] = []

  private static let day = 1_440
  private static let factor = 3.0
  /// A longer time without a crowd ends it, in minutes.
  private static let longestBreak = 30

  /// - Parameters:
  ///   - recorded: the minutes of the record; sessions may outlast them.
  ///   - startMinute: the minute of the day at which it starts.
  package init(_ streams: [RecordedStream], recorded: Int, startMinute: Int) {
    let days = (recorded + Self.day - 1) / Self.day
    let crowds = streams.indices.flatMap { Self.crowds(in: streams[$0].viewers, of: $0, recorded: recorded) }
    func day(of crowd: Crowd) -> Int { (startMinute + crowd.minutes.lowerBound) / Self.day }
    var peaks = [[Double]](repeating: [], count: days + 3)
    for crowd in crowds { peaks[day(of: crowd)].append(crowd.peak) }
    events = crowds.filter { crowd in
      let isAlike = peaks.map { $0.contains { crowd.peak / Self.factor...crowd.peak * Self.factor ~= $0 } }
      let weeks = stride(from: day(of: crowd) % 7, to: max(days, day(of: crowd) + 1), by: 7).map { isAlike[$0] }
      return 2 * isAlike.count { $0 } < max(6, days) && (weeks.count < 2 || weeks.contains(false))
    }.sortedOutOfLine { $0.peak > $1.peak }
  }

  private static func crowds(in viewers: [Double], of stream: Int, recorded: Int) -> [Crowd] {
    let usual = usualPeak(of: viewers.prefix(recorded))
    var spans: [Range<Int>] = []
    for minute in viewers.indices where viewers[minute] > usual {
      let continues = spans.last.map { minute - $0.upperBound < (recorded <= day ? day : longestBreak) } ?? false
      let first = continues ? spans.removeLast().lowerBound : minute
      spans.append(first..<minute + 1)
    }
    return spans.compactMap { span in
      let peak = viewers[span].max() ?? 0
      // A few viewers come together by chance.
      guard usual == 0 || peak > factor * usual + 10, span.count <= 29 * day else { return nil }
      return Crowd(stream: stream, minutes: span, usual: usual, peak: peak - usual)
    }
  }

  /// The peak of the median day; 0 for a stream that is mostly off air, and in a record of less than a day.
  private static func usualPeak(of viewers: ArraySlice<Double>) -> Double {
    guard viewers.count >= day - 60 else { return 0 }
    let peaks = stride(from: 0, to: viewers.count, by: day).map { viewers[$0...].prefix(day).max() ?? 0 }
      .sortedOutOfLine()
    let busy = viewers.indices.filter { viewers[$0] * factor > peaks[peaks.count - 1] }
    let isOnce = (busy.last ?? 0) - (busy.first ?? 0) < day / 2
    // Of so few days, the median one may be that of the crowd.
    guard peaks.count == 1 || peaks.count <= 4 && isOnce else { return peaks[peaks.count / 2] }
    return min(peaks[peaks.count / 2], 10 * viewers.sortedOutOfLine()[viewers.count / 2])
  }
}
