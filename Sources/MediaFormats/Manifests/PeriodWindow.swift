/// The part of the presentation timeline that a DASH Period shows (ISO/IEC 23009-1 section 7.2.1).
struct PeriodWindow: Sendable {
  /// Seconds by which media may stick out of its Period uncut: packagers round durations, ffmpeg down to a tenth.
  static let slack = 0.1
  /// Seconds below which two times count as equal.
  private static let epsilon = 1e-6

  let start: RationalTime
  /// `nil` for a live Period that has not ended.
  let duration: RationalTime?

  private var endSeconds: Double { duration.map { start.seconds + $0.seconds } ?? .infinity }

  /// Positions of the segments that overlap the Period.
  ///
  /// - Parameter lastMayBeShort: whether the last segment may be much shorter than declared, as in the lists of ffmpeg.
  func overlapping(_ segments: SegmentSequence, lastMayBeShort: Bool) -> Range<Int> {
    let first = segments.partition { $0.start.seconds + $0.duration.seconds > start.seconds + Self.epsilon }
    var end = segments.partition { isBeyondEnd(start: $0.start.seconds, duration: $0.duration.seconds) }
    if lastMayBeShort, end == segments.count - 1, segments[end].start.seconds < endSeconds + Self.slack { end += 1 }
    return first..<max(first, end)
  }

  /// How long the Period shows a segment; zero if not at all.
  func shown(start begin: RationalTime, duration length: RationalTime) -> RationalTime {
    guard !isBeyondEnd(start: begin.seconds, duration: length.seconds) else { return .zero }
    var shown = length
    if begin.seconds < start.seconds - Self.slack { shown = shown.minus(start.minus(begin)) }
    if let duration, begin.seconds + length.seconds > endSeconds + Self.slack {
      shown = shown.minus(begin.minus(start).plus(length).minus(duration))
    }
    return max(.zero, shown)
  }

  private func isBeyondEnd(start: Double, duration: Double) -> Bool {
    start > endSeconds - Self.epsilon && start + duration > endSeconds + Self.slack
  }
}

extension Representation {
  /// Drops the segments that lie outside a Period.
  ///
  /// If none lies inside, the manifest lacks a `@presentationTimeOffset`; its segments are then taken as they are.
  mutating func clip(to period: PeriodWindow, lastMayBeShort: Bool = false) {
    let inside = period.overlapping(segments, lastMayBeShort: lastMayBeShort)
    window = inside.isEmpty && !segments.isEmpty ? nil : period
    isClipped = !inside.isEmpty && inside.count < segments.count
    if isClipped { segments = segments.keeping(inside) }
  }
}

extension SegmentSequence {
  /// The first position at which a condition holds that stays true from there on.
  fileprivate func partition(_ holds: (Segment) -> Bool) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if holds(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}

extension RationalTime {
  /// The sum, rounded to microseconds where the exact one does not fit 64 bits.
  func plus(_ other: RationalTime) -> RationalTime { adding(other) ?? Self(rounding: seconds + other.seconds) }

  /// The difference, rounded likewise.
  func minus(_ other: RationalTime) -> RationalTime { subtracting(other) ?? Self(rounding: seconds - other.seconds) }

  private init(rounding seconds: Double) {
    self.init(ticks: Int64(min(max((seconds * 1e6).rounded(), -9e18), 9e18)), timescale: 1_000_000)
  }
}
