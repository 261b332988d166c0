// Nine in ten segments of an evening pass through these loops, in plain nanoseconds. Titles repeat the ladder's pattern of
// sizes, so what depends on a size alone is worked out once for each place in the pattern.

import CDNModel
import NetModel
import PlayerModel
import SimEngine

/// Requests of a stretch that found their segment, or that did not.
struct StretchTally {
  private(set) var count = 0
  private(set) var bytes: Int64 = 0
  private(set) var wireBytes: Int64 = 0
  /// From request to last byte, in nanoseconds.
  private(set) var tookNs: Int64 = 0

  @inline(__always)
  fileprivate mutating func add(_ segment: DueSegment, took: Int64, times: Int = 1) {
    count &+= times
    bytes &+= segment.bytes &* Int64(times)
    wireBytes &+= segment.wireBytes &* Int64(times)
    tookNs &+= took &* Int64(times)
  }

  @inline(__always)
  mutating func add(_ other: StretchTally) {
    count &+= other.count
    bytes &+= other.bytes
    wireBytes &+= other.wireBytes
    tookNs &+= other.tookNs
  }
}

/// A segment that a stretch comes to, as its viewer meets it.
struct DueSegment: BitwiseCopyable {
  let bytes: Int64
  let wireBytes: Int64
  /// From the first byte to the last over the viewer's line, in nanoseconds.
  let transferNs: Int64
  /// From the request at the edge to the first byte there if the tier above has it, once that is known.
  var fetchNs: Int64 = 0
}

/// The segments that are due in a stretch, as far as they differ.
struct DuePattern {
  fileprivate let segments: UnsafeMutablePointer<DueSegment>
  fileprivate let period: Int
  /// The place of the next one.
  fileprivate var place = 0
  /// The longest transfer; and the longest fetch from the tier above, once that is known.
  let longest: SimDuration
  fileprivate(set) var longestFetch: SimDuration?
  /// When the last one that was sent was asked for, at the edge.
  fileprivate(set) var lastAsked = SimTime.zero

  /// Bytes on the wire of the last one that was sent.
  var lastWireBytes: Int64 { segments[(place == 0 ? period : place) - 1].wireBytes }

  @inline(__always)
  fileprivate func after(_ place: Int) -> Int { place &+ 1 == period ? 0 : place &+ 1 }
}

/// Who has the segments of a row.
enum RowSource {
  case edge, tierAbove, beyond
}

extension ClearWay {
  /// The pattern of the next segments of a stretch.
  @inline(__always)
  func list(_ count: Int, of course: UnsafeMutablePointer<StretchCourse>) -> DuePattern {
    let (due, period, nanosecondsPerByte) = (due, min(count, catalog.patternLength), course.pointee.nanosecondsPerByte)
    var (size, longest) = (catalog.sizes(from: course.pointee.next), Int64(0))
    for place in 0..<period {
      let bytes = size.bytes
      let wire = wireSizes.wireBytes(payload: bytes)
      let transfer = Int64(nearest: Double(wire) * nanosecondsPerByte + 0.5)
      due[place] = DueSegment(bytes: bytes, wireBytes: wire, transferNs: transfer)
      longest = max(longest, transfer)
      size.step()
    }
    return DuePattern(segments: due, period: period, longest: .nanoseconds(longest))
  }

  /// Works out how long the segments of a pattern take from the tier above; answers the longest.
  @inline(__always)
  func fetch(_ pattern: inout DuePattern) -> SimDuration {
    if let known = pattern.longestFetch { return known }
    var longest = SimDuration.zero
    for place in 0..<pattern.period {
      let wait = course.time(ofHeld: pattern.segments[place].bytes)
      pattern.segments[place].fetchNs = wait.nanoseconds
      longest = max(longest, wait)
    }
    pattern.longestFetch = longest
    return longest
  }

  /// Before when the edge has to have sent a segment for it to be part of a stretch, in nanoseconds.
  @inline(__always)
  private func limit(of course: UnsafeMutablePointer<StretchCourse>) -> Int64 {
    let leaves = course.pointee.limit.nanoseconds &- course.pointee.halfRoundTrip.nanoseconds
    let goesOn = course.pointee.interval.nanoseconds &+ course.pointee.slack.nanoseconds <= LinkLoad.longest.nanoseconds
    return mayGoOn && goesOn ? leaves : min(leaves, border.nanoseconds)
  }

  /// Whether so many segments would be asked for an interval apart, and all come in time, if the edge had sent each so long
  /// after it was asked.
  @inline(__always)
  func isEven(_ count: Int, of course: UnsafeMutablePointer<StretchCourse>, within time: SimDuration) -> Bool {
    let (interval, half) = (course.pointee.interval.nanoseconds, course.pointee.halfRoundTrip.nanoseconds)
    return course.pointee.arrival <= course.pointee.roomAt && 2 &* half &+ time.nanoseconds <= interval
      && course.pointee.roomAt.nanoseconds &+ half &+ interval &* Int64(count &- 1) &+ time.nanoseconds
        < limit(of: course)
  }

  /// Sends such segments, and counts all of one size together.
  ///
  /// - Parameter isFetched: whether they come from the tier above, and not from the edge's disk.
  @inline(__always)
  func sendEvenly(
    _ count: Int, isFetched: Bool, _ pattern: inout DuePattern, of course: UnsafeMutablePointer<StretchCourse>,
    over load: LinkLoad.Steps
  ) -> StretchTally {
    let (half, interval) = (course.pointee.halfRoundTrip.nanoseconds, course.pointee.interval.nanoseconds)
    let (rate, disk, downloadTimes) = (course.pointee.rate, diskLatency.nanoseconds, downloadTimes)
    let (rounds, rest) = UInt32(truncatingIfNeeded: count)
      .quotientAndRemainder(dividingBy: UInt32(truncatingIfNeeded: pattern.period))
    var (tally, place) = (StretchTally(), pattern.place)
    for offset in 0..<min(count, pattern.period) {
      let (segment, times) = (pattern.segments[place], Int(rounds) &+ (offset < rest ? 1 : 0))
      let wait = 2 &* half &+ (isFetched ? segment.fetchNs : disk)
      if isFetched { firstByteTimes.add(.nanoseconds(wait), times: times) }
      downloadTimes.add(.nanoseconds(wait &+ segment.transferNs), times: times)
      tally.add(segment, took: wait &+ segment.transferNs, times: times)
      place = pattern.after(place)
    }
    var (asked, sent, segments) = (course.pointee.roomAt.nanoseconds &+ half, Int64(0), course.pointee.segments)
    place = pattern.place
    for _ in 0..<count {
      let segment = pattern.segments[place]
      let served = asked &+ (isFetched ? segment.fetchNs : disk)
      sent = served &+ segment.transferNs
      load.add(rate, from: served, to: sent)
      if isFetched {
        segments.add(
          count: 1, bytes: segment.bytes, wait: .nanoseconds(2 &* half &+ segment.fetchNs),
          transfers: .nanoseconds(segment.transferNs))
      }
      (asked, place) = (asked &+ interval, pattern.after(place))
    }
    if !isFetched {
      let wait = 2 &* half &+ disk
      segments.add(
        count: count, bytes: tally.bytes, wait: .nanoseconds(wait),
        transfers: .nanoseconds(tally.tookNs &- wait &* Int64(count)))
    }
    (pattern.place, pattern.lastAsked) = (place, SimTime(nanoseconds: asked &- interval))
    course.pointee.segments = segments
    course.pointee.roomAt = SimTime(nanoseconds: asked &- half)
    course.pointee.arrival = SimTime(nanoseconds: sent &+ half)
    return tally
  }

  /// Sends segments one by one, as far as they are asked for before the border and come in time.
  @inline(never)
  func send(
    _ count: Int, from source: RowSource, _ pattern: inout DuePattern, of course: UnsafeMutablePointer<StretchCourse>,
    over load: LinkLoad.Steps
  ) -> StretchTally {
    let (half, interval) = (course.pointee.halfRoundTrip.nanoseconds, course.pointee.interval.nanoseconds)
    let (rate, longest) = (course.pointee.rate, interval &+ course.pointee.slack.nanoseconds)
    // All times are those at the edge.
    let (border, limit) = (border.nanoseconds, limit(of: course))
    var (roomAt, freeAt) = (course.pointee.roomAt.nanoseconds &+ half, course.pointee.arrival.nanoseconds &+ half)
    var tally = StretchTally()
    for _ in 0..<count {
      let (segment, asked) = (pattern.segments[pattern.place], max(roomAt, freeAt))
      let wait =
        switch source {
        case .edge: diskLatency.nanoseconds
        case .tierAbove: segment.fetchNs
        case .beyond: self.course.time(ofMissing: course.pointee.next, bytes: segment.bytes).nanoseconds
        }
      let sent = asked &+ wait &+ segment.transferNs
      guard asked < border, sent < limit, sent &+ 2 &* half <= roomAt &+ longest else { break }
      (freeAt, roomAt) = (sent &+ 2 &* half, roomAt &+ interval)
      load.add(rate, from: asked &+ wait, to: sent)
      if source != .edge { firstByteTimes.add(.nanoseconds(wait &+ 2 &* half)) }
      downloadTimes.add(.nanoseconds(freeAt &- asked))
      course.pointee.segments.add(
        count: 1, bytes: segment.bytes, wait: .nanoseconds(wait &+ 2 &* half),
        transfers: .nanoseconds(segment.transferNs))
      tally.add(segment, took: freeAt &- asked)
      (pattern.place, pattern.lastAsked) = (pattern.after(pattern.place), SimTime(nanoseconds: asked))
    }
    course.pointee.roomAt = SimTime(nanoseconds: roomAt &- half)
    course.pointee.arrival = SimTime(nanoseconds: freeAt &- half)
    return tally
  }
}
