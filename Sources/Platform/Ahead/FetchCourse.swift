import CDNModel
import NetModel
import SimEngine

/// Fetches that were worked out, for the tier above to count: of one segment, or of several in a row.
struct ForetoldFetch: BitwiseCopyable {
  /// The first segment, and when it was asked for.
  private(set) var key: SegmentKey
  private(set) var at: SimTime
  private(set) var count = 1
  /// From one request to the next.
  private(set) var interval = SimDuration.zero

  /// When a segment was asked for, by its place among them.
  @inline(__always)
  func time(of place: Int) -> SimTime { at + interval * Int64(place) }

  /// Leaves the first segments out.
  mutating func removeFirst(_ segments: Int) {
    (key, at, count) = (key.advanced(by: segments), time(of: segments), count - segments)
  }

  /// Every single segment in the order of time; there is no other order among those of one moment than that of the askers.
  ///
  /// - Complexity: O(n), a radix sort from the lowest digit (Knuth, The Art of Computer Programming, volume 3, 5.2.5).
  static func inOrder(_ fetches: [[ForetoldFetch]]) -> [(key: SegmentKey, at: SimTime)] {
    var all: [(key: SegmentKey, at: SimTime)] = []
    var (first, last) = (SimTime.distantFuture, SimTime.zero)
    for fetch in fetches.joined() {
      for place in 0..<fetch.count { all.append((fetch.key.advanced(by: place), fetch.time(of: place))) }
      (first, last) = (min(first, fetch.at), max(last, fetch.time(of: fetch.count - 1)))
    }
    var (sorted, shift) = (all, 0)
    while (last - first).nanoseconds >> shift > 0 {
      func digit(_ time: SimTime) -> Int { Int((time - first).nanoseconds) &>> shift & 0xFFF }
      var starts = [Int](repeating: 0, count: 0x1001)
      for fetch in all { starts[digit(fetch.at) + 1] += 1 }
      for digit in 1..<starts.count { starts[digit] += starts[digit - 1] }
      for fetch in all {
        sorted[starts[digit(fetch.at)]] = fetch
        starts[digit(fetch.at)] += 1
      }
      swap(&all, &sorted)
      shift += 12
    }
    return all
  }
}

/// How long a fetch from the tiers above takes while no link on the way is full, by what they held at the last border.
///
/// Sites read it while they run ahead, and nobody changes what it reads meanwhile.
final class FetchCourse: @unchecked Sendable {
  /// What answers above.
  enum Source {
    /// The origin, after a time drawn for each segment.
    case origin(FirstByteTimes)
    /// A cache that fetches in turn what it does not hold.
    case cache(DatedContent, placed: PlacedTitles, diskLatency: SimDuration, beyond: FetchCourse)
  }

  /// To the tier above and back.
  private let roundTrip: SimDuration
  /// The rate that one fetch reaches.
  private let rate: BitRate
  // The source in parts, so that a question counts no references: every miss of every site asks.
  private let times: FirstByteTimes?
  private let content: DatedContent?
  /// What the tier above holds, if it is a cache.
  let dates: SegmentDates?
  private let placed: PlacedTitles
  private let diskLatency: SimDuration
  private let beyond: FetchCourse?

  init(latency: SimDuration, rate: BitRate, source: Source) {
    roundTrip = latency * 2
    self.rate = rate
    switch source {
    case .origin(let times):
      self.times = times
      (content, placed, diskLatency, beyond) = (nil, PlacedTitles(), .zero, nil)
    case .cache(let content, let placed, let diskLatency, let beyond):
      times = nil
      (self.content, self.placed, self.diskLatency, self.beyond) = (content, placed, diskLatency, beyond)
    }
    dates = content?.dates
  }

  /// From asking for a segment until its last byte is there.
  func time(for key: SegmentKey, bytes: Int64) -> SimDuration {
    row(from: key, atMost: 1).isHeld ? time(ofHeld: bytes) : time(ofMissing: key, bytes: bytes)
  }

  /// Whether the tier above holds a segment, and for how many from that one on the same is true.
  @inline(__always)
  func row(from key: SegmentKey, atMost most: Int) -> (isHeld: Bool, count: Int) {
    guard let dates else { return (false, most) }
    if placed.contains(key) { return (true, most) }
    let first = dates.row(from: key, atMost: most)
    var count = first.count
    while count < most, case let next = dates.row(from: key.advanced(by: count), atMost: most - count),
      next.isResident == first.isResident
    { count += next.count }
    return (first.isResident, count)
  }

  /// The time of a fetch of so many bytes that the tier above holds.
  @inline(__always)
  func time(ofHeld bytes: Int64) -> SimDuration { roundTrip + rate.time(for: bytes) + diskLatency }

  /// The time of a fetch of what it does not hold.
  @inline(never)
  func time(ofMissing key: SegmentKey, bytes: Int64) -> SimDuration {
    roundTrip + rate.time(for: bytes) + (times?.time(of: key) ?? beyond?.time(for: key, bytes: bytes) ?? .zero)
  }
}
