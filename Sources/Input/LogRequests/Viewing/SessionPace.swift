internal import TextFormats

/// How fast a session fetched successive segments, which tests a segment length.
struct SessionPace {
  let spanS: Double
  /// The mean time for a segment in the later half of that span, when the buffer is most likely full.
  let lateS: Double
  private let segments: Int

  /// After this time, most buffers are full.
  private static let settledS = 120.0

  init(_ session: ViewingSession) {
    segments = session.intervals.count
    spanS = session.intervals.reduce(0) { $0 + Double($1) / 1000 }
    var (sumS, count) = (0.0, 0.0)
    for interval in session.intervals.reversed() where sumS < spanS / 2 {
      (sumS, count) = (sumS + Double(interval) / 1000, count + 1)
    }
    lateS = sumS / max(1, count)
  }

  func lead(segmentS: Double) -> Double { Double(segments) * segmentS - spanS }
  func keeps(to segmentS: Double, within share: Double = 0.2) -> Bool { abs(lateS - segmentS) <= share * segmentS }

  /// The pace on which most of the long sessions agree, and at least three.
  static func steady(_ paces: [SessionPace]) -> Double? {
    let long = paces.filter { $0.spanS >= settledS }
    guard let pace = median(long.map { ($0.lateS, $0.spanS) }) else { return nil }
    return long.count { $0.keeps(to: pace, within: 0.05) } > max(2, long.count * 2 / 3) ? pace : nil
  }

  static func median(_ all: [(value: Double, weight: Double)]) -> Double? {
    var rest = all.reduce(0) { $0 + $1.weight } / 2
    return all.sortedOutOfLine(by: <).first {
      rest -= $0.weight
      return rest <= 0
    }?.value
  }
}
