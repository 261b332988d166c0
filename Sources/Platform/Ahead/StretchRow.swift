// Nine in ten segments of an evening pass through these loops. Each does one thing to all segments that are due, in plain
// nanoseconds: one long chain of arithmetic for each segment would keep the processor waiting.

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
  /// From the first byte to the last over the viewer's line.
  let transfer: SimDuration
  /// From the request at the edge to the first byte there.
  var wait: SimDuration
}

extension ClearWay {
  /// Puts the next segments of a stretch into `due`, as if the edge had them all; answers the longest transfer.
  @inline(__always)
  func list(_ count: Int, of course: UnsafeMutablePointer<StretchCourse>) -> SimDuration {
    let (due, nanosecondsPerByte) = (due, course.pointee.nanosecondsPerByte)
    var (size, longest) = (catalog.sizes(from: course.pointee.next), SimDuration.zero)
    for place in 0..<count {
      let bytes = size.bytes
      let wire = wireSizes.wireBytes(payload: bytes)
      let transfer = SimDuration(nanoseconds: Int64(Double(wire) * nanosecondsPerByte) &+ 1)
      due[place] = DueSegment(bytes: bytes, wireBytes: wire, transfer: transfer, wait: diskLatency)
      longest = max(longest, transfer)
      size.step()
    }
    return longest
  }

  /// Before when the edge has to have sent a segment for it to be part of a stretch.
  @inline(__always)
  private func limit(of course: UnsafeMutablePointer<StretchCourse>) -> SimTime {
    let goesOn = mayGoOn && course.pointee.interval + course.pointee.slack <= LinkLoad.longest
    return min(course.pointee.limit - course.pointee.halfRoundTrip, goesOn ? .distantFuture : border)
  }

  /// Whether so many segments would be asked for an interval apart, and all come in time, if the edge had them.
  @inline(__always)
  func isEven(_ count: Int, of course: UnsafeMutablePointer<StretchCourse>, longest transfer: SimDuration) -> Bool {
    let (interval, atEdge) = (course.pointee.interval, diskLatency + transfer)
    return course.pointee.arrival <= course.pointee.roomAt && course.pointee.halfRoundTrip * 2 + atEdge <= interval
      && course.pointee.atEdge + interval * Int64(count - 1) + atEdge < limit(of: course)
  }

  /// Sends such segments, all of one size together: they repeat the first `period` that are due.
  @inline(__always)
  func sendEvenly(
    _ count: Int, period: Int, of course: UnsafeMutablePointer<StretchCourse>, over load: borrowing LinkLoad
  ) -> StretchTally {
    let (due, interval, rate) = (due, course.pointee.interval.nanoseconds, course.pointee.rate)
    let (first, wait) = (
      (course.pointee.atEdge + diskLatency).nanoseconds, course.pointee.halfRoundTrip * 2 + diskLatency
    )
    let (rounds, last) = (count - 1).quotientAndRemainder(dividingBy: period)
    var tally = StretchTally()
    for place in 0..<min(count, period) {
      let (segment, times) = (due[place], Int64(place <= last ? rounds &+ 1 : rounds))
      load.addWhole(
        rate, from: SimTime(nanoseconds: first &+ interval &* Int64(place)), for: segment.transfer, times: Int(times),
        every: .nanoseconds(interval &* Int64(period)))
      let took = wait.nanoseconds &+ segment.transfer.nanoseconds
      downloadTimes[place] = (Double(took) * 1e-9, UInt64(truncatingIfNeeded: times))
      tally.add(
        StretchTally(
          count: Int(times), bytes: segment.bytes &* times, wireBytes: segment.wireBytes &* times, tookNs: took &* times
        ))
    }
    course.pointee.segments.add(
      count: count, bytes: tally.bytes, wait: wait, transfers: .nanoseconds(tally.tookNs) - wait * Int64(count))
    course.pointee.roomAt = course.pointee.roomAt + course.pointee.interval * Int64(count)
    course.pointee.arrival = course.pointee.roomAt - course.pointee.interval + wait + due[last].transfer
    return tally
  }

  /// Works out how long the due segments from a place on are waited for, which the edge does not have.
  @inline(__always)
  func fetch(_ row: SegmentRow, from start: Int) {
    var done = 0
    while done < row.count {
      let above = course.row(from: row.first.advanced(by: done), atMost: row.count - done)
      for place in done..<done + above.count {
        let segment = due + (start &+ place)
        segment.pointee.wait = course.time(
          for: row.first.advanced(by: place), bytes: segment.pointee.bytes, isHeld: above.isHeld)
      }
      done += above.count
    }
  }

  /// Sends some of the due segments one by one, as far as they are asked for before the border and come in time.
  @inline(__always)
  func send(
    _ places: Range<Int>, of course: UnsafeMutablePointer<StretchCourse>, over load: borrowing LinkLoad
  ) -> StretchTally {
    let (half, interval) = (course.pointee.halfRoundTrip.nanoseconds, course.pointee.interval.nanoseconds)
    let (rate, longest) = (course.pointee.rate, interval &+ course.pointee.slack.nanoseconds)
    let (due, downloadTimes, border) = (due, downloadTimes, border.nanoseconds)
    // All times are those at the edge.
    let limit = limit(of: course).nanoseconds
    var (roomAt, freeAt) = (course.pointee.roomAt.nanoseconds &+ half, course.pointee.arrival.nanoseconds &+ half)
    var (segments, tally) = (course.pointee.segments, StretchTally())
    for place in places {
      let (segment, asked) = (due[place], max(roomAt, freeAt))
      let served = asked &+ segment.wait.nanoseconds
      let sent = served &+ segment.transfer.nanoseconds
      guard asked < border, sent < limit, sent &+ 2 &* half <= roomAt &+ longest else { break }
      freeAt = sent &+ 2 &* half
      roomAt &+= interval
      load.addWhole(rate, from: SimTime(nanoseconds: served), to: SimTime(nanoseconds: sent))
      downloadTimes[place] = (Double(freeAt &- asked) * 1e-9, 1)
      segments.add(
        count: 1, bytes: segment.bytes, wait: .nanoseconds(segment.wait.nanoseconds &+ 2 &* half),
        transfers: segment.transfer)
      tally.add(StretchTally(count: 1, bytes: segment.bytes, wireBytes: segment.wireBytes, tookNs: freeAt &- asked))
    }
    course.pointee.segments = segments
    course.pointee.roomAt = SimTime(nanoseconds: roomAt &- half)
    course.pointee.arrival = SimTime(nanoseconds: freeAt &- half)
    return tally
  }
}
