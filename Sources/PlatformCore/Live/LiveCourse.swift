// When the chunks of a live segment are with a cache, worked out from when it asked. Everybody behind the cache follows this
// one timeline, so that viewers of a channel can run ahead of the clock:
//
//   asked --latency--> above: has it | fetches it, by its own course | the origin: when each chunk is made
//                        '--> chunk 1, 2 ... n, each on its way as soon as it is there

import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// The way from a cache to the tier above, for live segments, while no link on it is full.
///
/// Sites read it while they run ahead, and nobody changes what it reads meanwhile.
final class LiveCourse: @unchecked Sendable {
  /// What answers above.
  enum Source {
    /// The origin, which finds a segment after a time drawn for it.
    case origin(FirstByteTimes)
    /// A cache that fetches each segment once.
    case cache(LiveHoldings)
  }

  let programme: LiveProgramme
  private let catalog: Catalog
  /// One way to the tier above.
  private let latency: SimDuration
  /// The rate that one fetch reaches.
  private let rate: BitRate
  private let source: Source
  /// The cache's number among those that ask the same tier.
  private let asker: UInt32

  init(
    _ programme: LiveProgramme, catalog: Catalog, latency: SimDuration, rate: BitRate, source: Source, asker: Int = 0
  ) {
    self.asker = UInt32(asker)
    self.programme = programme
    self.catalog = catalog
    self.latency = latency
    self.rate = rate
    self.source = source
  }

  /// When a request that leaves at a time is with the tier above.
  func reaches(sentAt time: SimTime) -> SimTime { time + latency }

  /// When each chunk of a segment is here that was asked for at a time.
  func times(of key: SegmentKey, askedAt time: SimTime) -> [SimTime] {
    let reached = reaches(sentAt: time)
    let stream = programme.stream(ofTitle: key.title)
    let bytes = programme.bytes(of: key, catalog)
    var times: [SimTime]
    switch source {
    case .cache(let holdings): times = holdings.times(of: key, askedAt: reached, by: asker)
    case .origin(let service):
      let found = reached + service.time(of: key)
      times = (1...stream.chunksPerSegment).map { max(found, stream.ready(chunks: $0, ofSegment: key.segment)) }
    }
    // What is there by the time at which the request comes leaves together.
    var first = 0
    var last = time
    while first < times.count {
      let leaves = max(reached, times[first])
      var end = first + 1
      while end < times.count, max(reached, times[end]) == leaves { end += 1 }
      last = max(last, leaves + rate.time(for: stream.bytes(ofChunks: first, upTo: end, segment: bytes)) + latency)
      for chunk in first..<end { times[chunk] = last }
      first = end
    }
    return times
  }
}

/// When a segment was first asked for, by whom, and when by anybody else.
struct FirstRequest: BitwiseCopyable {
  private(set) var at: SimTime
  private var asker: UInt32
  private var othersAt = SimTime.distantFuture

  init(by asker: UInt32, at time: SimTime) { (self.asker, at) = (asker, time) }

  /// Somebody asks, not in the order of time.
  mutating func note(by asker: UInt32, at time: SimTime) {
    if asker == self.asker {
      at = min(at, time)
    } else if time < at {
      (othersAt, at, self.asker) = (at, time, asker)
    } else {
      othersAt = min(othersAt, time)
    }
  }

  /// When somebody else did, `.distantFuture` if nobody.
  func others(than asker: UInt32) -> SimTime { asker == self.asker ? othersAt : at }
}

/// When others will have asked for a segment.
///
/// Who runs ahead of the clock does not see that. But a crowd goes on as it did: for a segment of a quality others
/// will have asked as long after it was ready as for the one a stretch before, or not at all.
struct LiveFirstRequests {
  private var known: [SegmentKey: FirstRequest] = [:]
  private var stretch = (start: SimTime.zero, end: SimTime.zero)

  /// The time at which a segment was first asked for that `asker` wants at a time.
  func expected(_ key: SegmentKey, of stream: LiveStream, by time: SimTime, asker: UInt32) -> SimTime {
    let length = (stretch.end - stretch.start).nanoseconds / stream.segmentDuration.nanoseconds
    guard length > 0 else { return time }
    // As many stretches back as it takes to a moment of which all is known.
    let rounds = max(0, (time - stretch.end).nanoseconds) / (length * stream.segmentDuration.nanoseconds) + 1
    let back = Int(rounds * length)
    guard back <= key.segment,
      let before = known[
        SegmentKey(title: key.title, representation: key.representation, segment: key.segment - back)]
    else { return time }
    let others = before.others(than: asker)
    guard others < .distantFuture else { return time }
    let expected = others + (stream.ready(segment: key.segment) - stream.ready(segment: key.segment - back))
    // All that was asked for before the border is known.
    return expected < stretch.end ? time : min(time, expected)
  }

  /// A segment was asked for.
  mutating func note(_ request: FirstRequest, for key: SegmentKey) { known[key] = request }

  /// Another request for a segment.
  mutating func note(_ key: SegmentKey, by asker: UInt32, at time: SimTime) {
    known[key, default: FirstRequest(by: asker, at: time)].note(by: asker, at: time)
  }

  /// All that was asked for before a border has been told.
  mutating func reach(_ border: SimTime) {
    let oldest = stretch.start
    stretch = (stretch.end, border)
    // determinism: each segment is judged by itself
    known = known.filter { $0.value.at >= oldest }
  }
}

/// The live segments of a cache between edge sites and origin, where fetches are worked out: when each chunk came, or will.
///
/// It changes at borders only, when all that was asked for since the last one is known.
final class LiveHoldings: @unchecked Sendable {
  let course: LiveCourse
  var manifests = LiveManifests()
  private var entries: [SegmentKey: [SimTime]] = [:]
  private var firstRequests = LiveFirstRequests()

  init(_ course: LiveCourse) { self.course = course }

  /// When each chunk of a segment is here for a cache below that asks at a time: this one has asked for it before, or does now.
  func times(of key: SegmentKey, askedAt time: SimTime, by asker: UInt32) -> [SimTime] {
    if let known = entries[key] { return known }
    let stream = course.programme.stream(ofTitle: key.title)
    let first = firstRequests.expected(key, of: stream, by: time, asker: asker)
    return course.times(of: key, askedAt: first)
  }

  /// A cache below has asked at a time; answers when all of it is here, and whether this one had to ask for it.
  func asked(for key: SegmentKey, at time: SimTime, by asker: Int) -> (whole: SimTime, isFetched: Bool) {
    firstRequests.note(key, by: UInt32(asker), at: time)
    if let times = entries[key] { return (times.last ?? time, false) }
    let stream = course.programme.stream(ofTitle: key.title)
    let times = course.times(of: key, askedAt: time)
    entries[key] = times
    if let old = stream.forgotten(with: key) { entries[old] = nil }
    return (times.last ?? time, true)
  }

  /// All that was asked for before a border has been told.
  func reach(_ border: SimTime) { firstRequests.reach(border) }
}

extension LiveStream {
  /// The segment that a cache drops when it gets another one, where viewers run ahead: one of them may be a minute behind the
  /// others, and then at the end of the time-shift window.
  fileprivate func forgotten(with key: SegmentKey) -> SegmentKey? {
    let kept = Int((window + LinkLoad.longest).nanoseconds / segmentDuration.nanoseconds) + 16
    return key.segment < kept
      ? nil : SegmentKey(title: key.title, representation: key.representation, segment: key.segment - kept)
  }
}

/// The live segments of a site whose fetches are worked out: the same edge as `LiveShelf`, which is told of them instead.
struct LiveTimetable {
  /// A segment that somebody has asked for.
  private struct Entry {
    /// When the edge asked for it.
    var askedAt: SimTime
    /// When the first viewers did, of those who have been taken so far.
    var first: FirstRequest
    /// When each chunk came, or will.
    var times: [SimTime]
  }

  let course: LiveCourse
  private let coalescing: LiveCoalescing
  private var entries: [SegmentKey: Entry] = [:]
  private var firstRequests = LiveFirstRequests()
  /// What was first asked for since the last border.
  private var new: [SegmentKey] = []

  /// - Precondition: not everybody who comes before an answer is complete asks the tier above.
  init(_ course: LiveCourse, coalescing: LiveCoalescing) {
    precondition(coalescing != .none, "the order of requests would matter to the tiers above")
    self.course = course
    self.coalescing = coalescing
  }

  /// Looks a segment up for a viewer, who gets it from the source that `seat` names then.
  ///
  /// - Parameters:
  ///   - slot: the viewer's.
  ///   - inTurn: whether requests come in the order of time, and not viewer by viewer.
  /// - Returns: what it found, and when the edge asked the tier above if it did so for this request.
  mutating func ask(
    _ key: SegmentKey, by slot: UInt32, seat: UnsafeMutablePointer<LiveSeat>, inTurn: Bool, at now: SimTime
  ) -> (found: LiveShelf.Finding, askedAt: SimTime) {
    let stream = course.programme.stream(ofTitle: key.title)
    let place = entries.index(forKey: key)
    let known = place.map { entries.values[$0] }
    let entry: Entry
    if let place, let known, known.askedAt <= now {
      entry = known
      entries.values[place].first.note(by: slot, at: now)
    } else {
      // Of viewers who are taken one after the other the first one is seldom the first to ask.
      let askedAt = inTurn || known != nil ? now : firstRequests.expected(key, of: stream, by: now, asker: slot)
      var first = known?.first ?? FirstRequest(by: slot, at: now)
      first.note(by: slot, at: now)
      entry = Entry(askedAt: askedAt, first: first, times: course.times(of: key, askedAt: askedAt))
      entries[key] = entry
      if known == nil { new.append(key) }
      if let old = stream.forgotten(with: key) { entries[old] = nil }
    }
    let isNew = known == nil
    guard entry.askedAt < now || !isNew else {
      seat.pointee.asks(coalescing == .streamed ? .shelf : .own, isMiss: true, at: now)
      return (.fetches, now)
    }
    let wait = (entry.times.last ?? now) - now
    if coalescing == .locked, wait > LiveShelf.lockTimeout {
      // Who would wait for too long becomes a request of its own.
      seat.pointee.asks(.own, isMiss: true, at: now + LiveShelf.lockTimeout)
      return (.fetches, seat.pointee.askedAt)
    }
    seat.pointee.asks(coalescing == .locked && wait > .zero ? .lock : .shelf, isMiss: isNew, at: now)
    return isNew ? (.fetches, entry.askedAt) : (wait > .zero ? .joins : .here, now)
  }

  /// When the edge can send a viewer the chunk of that number, counted from 0.
  ///
  /// It changes nothing, but every chunk asks: a reading call would copy the timetable, and count its references.
  mutating func time(ofChunk chunk: Int, of key: SegmentKey, for seat: LiveSeat) -> SimTime {
    switch seat.source {
    case .shelf: return entries[key]?.times[chunk] ?? seat.askedAt
    case .own:
      // It is sent on a buffer at a time.
      let times = course.times(of: key, askedAt: seat.askedAt)
      return times[min(chunk + 1, times.count - 1)]
    case .lock:
      // nginx looks again and again whether the answer is complete.
      let wait = (entries[key]?.times.last ?? seat.askedAt) - seat.askedAt
      let looks = (wait.nanoseconds + LiveShelf.lockInterval.nanoseconds - 1) / LiveShelf.lockInterval.nanoseconds
      return seat.askedAt + LiveShelf.lockInterval * max(0, looks)
    }
  }

  /// Everybody has reached a border.
  mutating func reach(_ border: SimTime) {
    for key in new {
      if let entry = entries[key] { firstRequests.note(entry.first, for: key) }
    }
    new.removeAll(keepingCapacity: true)
    firstRequests.reach(border)
  }
}
