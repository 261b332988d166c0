// What was watched: bitrate over time, switches, bytes. Folded while a session runs, in constant space.

public import SimEngine

/// The picture quality of a session, counted for what was PLAYED, not for what was downloaded.
///
/// The qualities of the buffered segments wait in an inline queue of runs: eight stretches of one quality each, of any
/// length up to 2047 segments. A buffer with more changes than that counts its oldest stretch as played early. Segments
/// are taken to have the nominal duration, except the last. 64 bytes.
@usableFromInline package struct PlaybackStatistics: BitwiseCopyable, Sendable, Equatable {
  /// Eight runs of 16 bits, the next to be played lowest: quality in 5 bits, segments of it that are left in 11.
  @usableFromInline var runs: UInt128 = 0
  /// Media time at which the head of the queue ends.
  @usableFromInline var headEnd: SimDuration = .zero
  /// Media time up to which the sums are exact.
  private var accounted: SimDuration
  /// Sum of bitrate times playing time, in kbit.
  private(set) var playedKbit = 0.0
  /// Sum of opinion score times playing time, in seconds.
  var playedScore: Double { Double(score) }
  private var score: Float = 0
  /// The last copy that arrived too late to be shown: the low bits of its segment's number, and its quality.
  private var lateSegment: UInt16 = 0
  private var lateQuality = UInt8.max
  /// Bytes received, abandoned requests included.
  package private(set) var receivedBytes: Int64 = 0
  /// Sum of |bitrate change| between consecutive played segments, in kbit/s.
  private(set) var switchMagnitudeKbps: Float = 0
  /// Quality changes between consecutive played segments.
  package private(set) var switches: UInt16 = 0
  @usableFromInline var runCount: UInt8 = 0
  /// Quality of the segment played last, `UInt8.max` before the first.
  private var lastPlayed: UInt8 = .max

  /// Most qualities a ladder may have here.
  package static let largestLadder = 32
  private static let mostRuns = 8
  static let longestRun = 2_047

  /// Nothing watched yet, from media time `offset` on.
  init(offset: SimDuration = .zero) { accounted = offset }

  /// Bytes arrived, kept or not.
  mutating func received(bytes: Int64) { receivedBytes += bytes }

  /// Segments were put into the buffer; the first ends at media time `end`.
  ///
  /// - Precondition: `quality` is below 32, and segments come in order.
  @inline(__always)
  mutating func buffered(
    quality: Int, count: Int = 1, end: SimDuration, segmentDuration: SimDuration, ladder: LadderView
  ) {
    precondition(quality < Self.largestLadder, "a session counts at most 32 qualities")
    if canExtend(quality: quality, by: count) {
      runs &+= UInt128(truncatingIfNeeded: count &<< 5) &<< lastRunShift
    } else {
      beginRun(quality: quality, count: count, end: end, segmentDuration: segmentDuration, ladder: ladder)
    }
  }

  @inline(__always) private var lastRunShift: UInt128 { UInt128(truncatingIfNeeded: 16 &* (runCount &- 1)) }

  /// Whether segments of a quality would only make the last run longer.
  @inline(__always)
  func canExtend(quality: Int, by count: Int = 1) -> Bool {
    let run = Int(UInt16(truncatingIfNeeded: runs &>> lastRunShift))
    return runCount > 0 && run & 31 == quality && run >> 5 &+ count <= Self.longestRun
  }

  @inline(never)
  private mutating func beginRun(
    quality: Int, count: Int, end: SimDuration, segmentDuration: SimDuration, ladder: LadderView
  ) {
    while Int(runCount) == Self.mostRuns { played(to: headEnd, segmentDuration: segmentDuration, ladder: ladder) }
    if runCount == 0 { headEnd = end }
    runs |= UInt128(quality | count << 5) << UInt128(16 * runCount)
    runCount += 1
  }

  /// Media time at which another quality follows in the buffer; `nil` if none does.
  @inlinable @inline(__always)
  func nextChange(segmentDuration: SimDuration) -> SimDuration? {
    guard runCount > 1 else { return nil }
    return headEnd + segmentDuration * (Int64(UInt16(truncatingIfNeeded: runs) >> 5) - 1)
  }

  /// Quality of the segment on the screen, or that will be there next; `nil` where nothing is buffered.
  var nextPlayed: Int? { runCount > 0 ? Int(truncatingIfNeeded: runs & 31) : nil }

  /// The playing time of the newest buffered media that has so many bytes; `nil` if the whole buffer has fewer.
  ///
  /// Segments that were counted as played early are taken to have the quality of the oldest stretch.
  func newestMedia(ofBytes bytes: Int64, in buffered: Range<SimDuration>, of title: TitleView) -> SimDuration? {
    guard runCount > 0, !buffered.isEmpty else { return nil }
    var (index, run, left) = (runCount, UInt16(0), Double(max(0, bytes)))
    let newest = title.segment(at: buffered.upperBound - .nanoseconds(1))
    for segment in (title.segment(at: buffered.lowerBound)...newest).reversed() {
      if run >> 5 == 0, index > 0 {
        index -= 1
        run = UInt16(truncatingIfNeeded: runs >> UInt128(16 * index))
      }
      if run >> 5 > 0 { run -= 1 << 5 }
      let size = Double(title.bytes(segment: segment, quality: Int(run & 31)))
      guard size <= left else {
        let surplus = SimDuration.seconds(title.duration(ofSegment: segment).seconds * (1 - left / size))
        return max(.zero, buffered.upperBound - title.start(ofSegment: segment) - surplus)
      }
      left -= size
    }
    return nil
  }

  /// A segment was fetched again after its playback had begun.
  mutating func noteLateCopy(ofSegment segment: Int, quality: Int) {
    (lateSegment, lateQuality) = (UInt16(truncatingIfNeeded: segment), UInt8(quality))
  }

  /// The quality of such a copy of a segment, if there is one.
  func lateCopy(ofSegment segment: Int) -> Int? {
    lateQuality != .max && lateSegment == UInt16(truncatingIfNeeded: segment) ? Int(lateQuality) : nil
  }

  /// A buffered segment that ends at media time `end` was fetched again in another quality.
  ///
  /// Nothing changes if it has been played meanwhile, or if the buffer would then hold more than eight stretches.
  mutating func replaced(quality: Int, end: SimDuration, segmentDuration: SimDuration) {
    precondition(quality < Self.largestLadder, "a session counts at most 32 qualities")
    guard runCount > 0, end >= headEnd else { return }
    var before = Int(((end - headEnd) / segmentDuration).rounded())
    var changed: UInt128 = 0
    var count: UInt8 = 0
    /// Puts segments behind those that are there; `false` where an eighth change has no room.
    func append(_ quality: UInt16, _ segments: Int) -> Bool {
      guard segments > 0 else { return true }
      let last = UInt128(16 * (max(count, 1) - 1))
      let run = UInt16(truncatingIfNeeded: changed >> last)
      if count > 0, run & 31 == quality, Int(run >> 5) + segments <= Self.longestRun {
        changed += UInt128(segments << 5) << last
      } else {
        guard Int(count) < Self.mostRuns else { return false }
        changed |= UInt128(UInt16(segments << 5) | quality) << UInt128(16 * count)
        count += 1
      }
      return true
    }
    for index in 0..<UInt128(runCount) {
      let run = UInt16(truncatingIfNeeded: runs >> (16 * index))
      let segments = Int(run >> 5)
      let isHere = (0..<segments).contains(before)
      let first = isHere ? before : segments
      guard append(run & 31, first), !isHere || append(UInt16(quality), 1),
        !isHere || append(run & 31, segments - first - 1)
      else { return }
      before -= segments
    }
    (runs, runCount) = (changed, count)
  }

  /// Playback has reached media time `playhead`.
  ///
  /// - Complexity: O(stretches of one quality finished since the last call).
  mutating func played(to playhead: SimDuration, segmentDuration: SimDuration, ladder: LadderView) {
    played(to: playhead, at: .normal, segmentDuration: segmentDuration, ladder: ladder)
  }

  /// The same at a speed: the sums are weighted by the viewer's time, not by media time.
  mutating func played(
    to playhead: SimDuration, at speed: PlaybackSpeed, segmentDuration: SimDuration, ladder: LadderView
  ) {
    while accounted < playhead, runCount > 0 {
      let quality = UInt8(truncatingIfNeeded: runs & 31)
      let kbps = ladder.bitrateKbps(Int(quality))
      if quality != lastPlayed {
        if lastPlayed != .max {
          switches &+= 1
          switchMagnitudeKbps += Float(abs(kbps - ladder.bitrateKbps(Int(lastPlayed))))
        }
        lastPlayed = quality
      }
      let segments = Int64(UInt16(truncatingIfNeeded: runs) >> 5)
      let stop = min(playhead, headEnd + segmentDuration * (segments - 1))
      let seconds = speed.time(for: stop - accounted).seconds
      playedKbit += kbps * seconds
      score += Float(ladder.score(Int(quality)) * seconds)
      accounted = stop
      if stop >= headEnd {
        let isSeveral = stop - headEnd >= segmentDuration
        finishHead(
          segmentDuration,
          segments: isSeveral ? min(segments, 1 + (stop - headEnd).nanoseconds / segmentDuration.nanoseconds) : 1)
      }
    }
  }

  /// So many of the oldest buffered segments, all of one stretch, are over.
  private mutating func finishHead(_ segmentDuration: SimDuration, segments: Int64 = 1) {
    headEnd += segmentDuration * segments
    runs -= UInt128(segments << 5)
    guard UInt16(truncatingIfNeeded: runs) >> 5 == 0 else { return }
    runs >>= 16
    runCount -= 1
  }

  /// The viewer jumped out of the buffer to media time `target`: what was buffered is never watched.
  mutating func sought(to target: SimDuration) {
    runs = 0
    runCount = 0
    lateQuality = .max
    accounted = target
  }

  /// The viewer jumped forward inside the buffer: what lies between is not watched.
  mutating func skipped(to target: SimDuration, segmentDuration: SimDuration) {
    while runCount > 0, headEnd <= target { finishHead(segmentDuration) }
    accounted = target
  }

  /// Time-weighted mean bitrate in kbit/s over `playTime`, `nil` if nothing was played.
  package func meanBitrateKbps(playTime: SimDuration) -> Double? {
    playTime > .zero ? playedKbit / playTime.seconds : nil
  }
}
