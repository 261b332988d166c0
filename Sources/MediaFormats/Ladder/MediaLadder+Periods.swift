import TextFormats

extension MediaLadder {
  /// One ladder from the rungs of consecutive periods.
  ///
  /// The ladder has as many rungs as the title has for most of its time, named after the longest such period. Identifiers
  /// mean something within their period only, so the lowest rung continues in the lowest of the next period, and so on
  /// upwards; its bandwidth is the mean over these periods. In a period with another number of rungs, such as an
  /// advertisement, a rung continues in the best one that is not above it.
  ///
  /// - Parameter starts: where each period begins; a period without rungs leaves a gap.
  static func joined(
    _ periods: [[Representation]], starts: [RationalTime], source: String, notes: inout [String]
  ) throws(InputError) -> [Representation] {
    guard periods.count > 1 else { return periods.first ?? [] }
    let lengths = periods.map { $0.first?.duration.seconds ?? 0 }
    var time: [Int: Double] = [:]
    for (period, length) in zip(periods, lengths) { time[period.count, default: 0] += length }
    let weights = zip(periods, lengths).map { (time[$0.count] ?? 0, $1) }
    guard let main = periods.indices.max(by: { weights[$0] < weights[$1] }) else { return [] }
    var ladder = periods[main]
    let positions = order(ladder)
    for rung in ladder.indices { ladder[rung].segments = [] }
    var declared = [(bits: Double, seconds: Double)](repeating: (0, 0), count: ladder.count)
    var budget = SegmentBudget()
    for (period, start) in zip(periods, starts) where !period.isEmpty {
      let ascending = order(period).map { period[$0] }
      for (level, rung) in positions.enumerated() {
        let fitting = ascending.last { $0.bandwidth <= ladder[rung].bandwidth } ?? ascending[0]
        let next = period.count == ladder.count ? ascending[level] : fitting
        if period.count == ladder.count {
          declared[rung].bits += Double(next.bandwidth) * next.duration.seconds
          declared[rung].seconds += next.duration.seconds
        }
        try budget.spend(next.segments.count, at: InputPlace(source: source))
        let offset = max(ladder[rung].duration, start)
        for var segment in next.segments {
          segment.start = segment.start.plus(offset)
          ladder[rung].segments.append(segment)
        }
      }
    }
    for rung in ladder.indices where declared[rung].seconds > 0 {
      ladder[rung].bandwidth = Int(min((declared[rung].bits / declared[rung].seconds).rounded(), 9e18))
    }
    let others = periods.count { !$0.isEmpty && $0.count != ladder.count }
    if others > 0 {
      notes.append(
        "the \(ladder[0].kind.rawValue) ladder has \(ladder.count) rungs, but not in \(others) of \(periods.count) periods; "
          + "there each rung continues in the best one that is not above it")
    }
    return ladder
  }
}

extension MediaLadder.Representation {
  /// Where the segments begin, and where the last one ends, in seconds.
  package var boundaries: [Double] { segments.map(\.start.seconds) + [duration.seconds] }

  /// Whether the first segments are cut at these times, within a tenth of the longest interval.
  package func isCut(at times: [Double]) -> Bool {
    let tolerance = (zip(times, times.dropFirst()).map { $1 - $0 }.max() ?? 0) / 10
    return segments.count >= times.count - 1 && zip(boundaries, times).allSatisfy { abs($0 - $1) <= tolerance }
  }

  /// The bytes between ascending times in seconds: the segments' own sizes if they are cut there, else the bytes of each
  /// segment spread evenly over its duration.
  ///
  /// Video that ends early continues at its mean rate; audio that does is silent.
  package func bytes(between times: [Double]) -> [Int] {
    if isCut(at: times) { return segments.prefix(times.count - 1).map(\.bytes) }
    let end = duration.seconds
    let tailRate = kind == .video && end > 0 ? Double(bytes) / end : 0
    var (index, passed) = (0, 0.0)
    let totals = times.map { time in
      while index < segments.count, segments[index].start.seconds + segments[index].duration.seconds <= time {
        passed += Double(segments[index].bytes)
        index += 1
      }
      guard index < segments.count else { return (passed + tailRate * max(0, time - end)).rounded() }
      let share = max(0, time - segments[index].start.seconds) / segments[index].duration.seconds
      return (passed + share * Double(segments[index].bytes)).rounded()
    }
    return zip(totals, totals.dropFirst()).map { Int(min($1 - $0, Double(MediaLadder.largestSegment))) }
  }
}
