import CDNModel
import Scenarios
import SimEngine
import ViewingData

/// What viewers like those of a table asked for in the time before the run, and what of it is still in a cache.
///
/// A cache holds what was asked for last, until its disk is full. Which sessions those were is chance, and the films of a
/// single drawn evening would decide about the hit ratio. So a long history is drawn once, as a ring, and every segment
/// looks at it from a moment of its own: each is in the cache with the right probability, and replications hardly differ.
/// Where a log tells what a cache held, moments are chosen that agree with it. Time is counted in sessions, because a
/// busier site forgets sooner by the clock, but not by its viewers.
struct SessionHistory {
  /// Sessions of the history for each one of the table, as far as `mostTouches` allows.
  private static let rounds = 8
  private static let mostTouches = 10_000_000

  private let terms: ListedTerms
  /// Sessions in the ring.
  private let count: Int
  /// Every segment that was asked for.
  private let keys: [SegmentKey]
  /// The number of a segment in `keys`; only ever asked for single ones.
  private let places: SegmentTable<Int32>
  /// Where the requests for each segment begin in `touches`, and where the last ones end.
  private let starts: [Int]
  /// Numbers of the sessions that asked for a segment, ascending, segment by segment.
  private let touches: [Int32]
  /// Bytes of the different segments that a number of sessions in a row asks for, on average, by that number.
  private var footprint: [Double] = []

  /// `nil` where no title was there before the run.
  init?(_ recording: SessionRecording, draw: SessionDraw, terms: ListedTerms, _ stream: inout RandomStream) {
    let sessions = recording.totals.count
    self.terms = terms
    var places = SegmentTable<Int32>()
    var keys: [SegmentKey] = []
    // The place of each requested segment, and where the requests of each session end.
    var (requests, ends) = ([Int32](), [Int]())
    let limit = Self.mostTouches * (terms.catalog.fileCount > terms.catalog.representationCount ? 2 : 1)
    // Pages that stay unused cost nothing, whereas growing would copy all requests.
    requests.reserveCapacity(limit + limit / 8)
    while ends.count < Self.rounds * sessions, requests.count < limit, let session = draw.earlier(&stream) {
      let track = terms.catalog.audioTrack(ofTitle: Int(session.title), language: stream.next())
      Self.forEachSegment(of: session, recording.actions(session.actions), audioTrack: track, terms) { key in
        let place = Self.place(of: key, in: keys, after: requests) ?? places[key] ?? Int32(keys.count)
        if place == keys.count {
          places.set(place, for: key)
          keys.append(key)
        }
        requests.append(place)
      }
      ends.append(requests.count)
    }
    if ends.isEmpty { return nil }
    count = ends.count
    // Sorted by segment; the sessions of each stay in their order.
    var starts = [Int](repeating: 0, count: keys.count + 1)
    for place in requests { starts[Int(place) + 1] += 1 }
    for place in keys.indices { starts[place + 1] += starts[place] }
    var next = starts
    var touches = [Int32](repeating: 0, count: requests.count)
    for (session, end) in ends.enumerated() {
      for place in requests[(session == 0 ? 0 : ends[session - 1])..<end] {
        touches[next[Int(place)]] = Int32(session)
        next[Int(place)] += 1
      }
    }
    self.keys = keys
    self.places = places
    self.starts = starts
    self.touches = touches
    footprint = footprints()
  }

  /// Looks for a segment right behind those of the last two requests, which spares most cache misses in `places`.
  ///
  /// The session that first asked for a title added its video and audio segments in turn.
  @inline(__always)
  private static func place(of key: SegmentKey, in keys: [SegmentKey], after requests: [Int32]) -> Int32? {
    for index in max(0, requests.count - 2)..<requests.count {
      let next = Int(requests[index]) + 1
      for place in next..<min(keys.count, next + 2) where keys[place] == key { return Int32(place) }
    }
    return nil
  }

  /// A request adds to the footprint of as many sessions as pass until the next one for its segment.
  private func footprints() -> [Double] {
    var bytes = [Double](repeating: 0, count: count + 1)
    for (place, key) in keys.enumerated() {
      let size = Double(terms.catalog.bytes(of: key))
      for index in starts[place]..<starts[place + 1] { bytes[Int(gap(index, place))] += size }
    }
    var left = bytes.dropFirst().reduce(0, +)
    var footprints = [0.0]
    for sessions in 1...count {
      footprints.append(footprints[sessions - 1] + left / Double(count))
      left -= bytes[sessions]
    }
    return footprints
  }

  /// The segments that a session asks for; players begin with the lowest quality where nothing else is known.
  private static func forEachSegment(
    of session: RecordedSession, _ actions: [RecordedAction], audioTrack: Int, _ terms: ListedTerms,
    _ body: (SegmentKey) -> Void
  ) {
    let title = Int(session.title)
    let length = terms.catalog.segmentDuration(ofTitle: title).seconds
    let last = terms.catalog.segments(ofTitle: title) - 1
    let codec = terms.devices[terms.device(of: session) ?? 0].codec(title: title, catalog: terms.catalog)
    let settled = terms.rendition(of: session)
    let beginning = max(0, Int(session.firstRung))
    let audioFile = terms.catalog.audioFile(ofTitle: title, track: audioTrack)
    var isFirst = true
    for stretch in session.watchedRanges(actions) {
      let first = min(last, Int(stretch.lowerBound / length))
      for segment in first...max(first, min(last, Int((stretch.upperBound + terms.aheadS) / length) - 1)) {
        let representation = terms.catalog.representation(
          rendition: isFirst ? min(beginning, settled) : settled, codec: codec)
        body(SegmentKey(title: title, representation: representation, segment: segment))
        if let audioFile { body(SegmentKey(title: title, representation: Int(audioFile), segment: segment)) }
        isFirst = false
      }
    }
  }

  // MARK: - Filling a cache

  /// What was found out about a segment: whether it was asked for last within `limit` sessions before the run.
  private struct Finding {
    var limit: Double
    var isHeld: Bool
  }

  /// The requests that fill a cache, the oldest first.
  ///
  /// - Parameters:
  ///   - content: what a log tells of the same cache.
  ///   - arrivalsBefore: the number of the site's sessions in the table before a time in seconds.
  ///   - lengthS: how long the table is, in seconds.
  ///   - isSampled: whether the cache sees the requests for a segment; the others are left out.
  func requests(
    settings: CacheSettings, knowing content: [ListedContent], arrivalsBefore: (Double) -> Int,
    lengthS: Double, isSampled: (SegmentKey) -> Bool, _ stream: inout RandomStream
  ) -> [LoggedRequest] {
    var findings = SegmentTable<Finding>()
    var window: (diskBytes: Int64, sessions: Double) = (-1, 0)
    for row in content {
      if window.diskBytes != row.diskBytes { window = (row.diskBytes, sessions(thatFill: row.diskBytes)) }
      // What a cache still had after some sessions had been asked for less long ago than its memory reaches.
      let limit = max(0, window.sessions - Double(arrivalsBefore(row.askedS)))
      let finding = Finding(limit: row.isHeld ? max(1, limit) : limit, isHeld: row.isHeld)
      forEachSegment(of: row) { findings.set(finding, for: $0) }
    }
    let reach = reach(findings, isFull: window.sessions < Double(count))
    var uses: [Use] = []
    uses.reserveCapacity(keys.count)
    for row in content where row.isHeld {
      forEachSegment(of: row) { key in
        guard var finding = findings[key], finding.isHeld else { return }
        finding.limit = min(finding.limit, max(1, reach))
        findings.set(finding, for: key)
        if places[key] == nil { uses.append(Use(age: finding.limit * stream.uniform(), key: key)) }
      }
    }
    for (place, key) in keys.enumerated() {
      let last = lastUse(place, findings[key], stream.uniform())
      uses.append(Use(age: last.age, key: key, place: Int32(place), touch: Int32(last.touch)))
    }
    // The radix sort leaves little for the exact one to do.
    uses.sort(byTime: { SimTime(nanoseconds: Int64($0.age * 1e6)) })
    uses.sort { ($0.age, $0.key.rawValue) < ($1.age, $1.key.rawValue) }
    var room = settings.diskBytes
    // What was found missing on a disk that never fills is older than the whole history.
    let kept = uses.prefix { use in
      room -= terms.catalog.bytes(of: use.key)
      return room >= 0 && use.age < reach
    }
    if settings.policy == "lru" && settings.admission == "none" {
      return kept.reversed().filter { isSampled($0.key) }.map { LoggedRequest($0.key, at: .zero) }
    }
    let secondsEach = lengthS / Double(max(1, arrivalsBefore(lengthS)))
    let oldest = min(reach, 4 * (kept.last?.age ?? 0))
    return requests(before: uses.filter { isSampled($0.key) }, since: oldest, secondsEach: secondsEach)
  }

  /// Sessions before the run that a cache can remember: all, unless less was found in it than these would have left.
  ///
  /// Such a cache was new, or emptied not long ago, and it is so with any disk.
  /// - Parameter isFull: whether the sessions would have filled its disk; if not, only the findings tell how long it ran.
  private func reach(_ findings: SegmentTable<Finding>, isFull: Bool) -> Double {
    var gaps = [Double](repeating: 0, count: count + 1)
    var (expected, held) = (0.0, 0.0)
    for (place, key) in keys.enumerated() {
      guard let finding = findings[key], finding.limit > 1 else { continue }
      if finding.isHeld { held += 1 }
      for index in starts[place]..<starts[place + 1] {
        let gap = gap(index, place)
        gaps[Int(gap)] += 1
        expected += min(gap, finding.limit) / Double(count)
      }
    }
    // Some segments more or less are chance, and by how much a full disk forgets sooner or later is known from its size.
    if expected < 10 || held > (isFull ? 0.5 : 0.95) * expected { return Double(count) }
    // Of a gap, each session that can be remembered adds the same to the chance that the segment is there.
    var longer = gaps.dropFirst().reduce(0, +)
    var left = 0.0
    for sessions in 0..<count {
      if left >= held { return Double(sessions) }
      left += longer / Double(count)
      longer -= gaps[sessions + 1]
    }
    return Double(count)
  }

  /// A request for a segment before the run.
  private struct Use {
    /// Sessions ago.
    var age: Double
    var key: SegmentKey
    /// The segment's number in `keys`, and that of the request in `touches`; -1 where the history does not have it.
    var place: Int32 = -1
    var touch: Int32 = -1
  }

  /// Lets the requests of some time pass through a cache whose content does not follow from the last ones alone: it may
  /// count uses, or forget after some time.
  private func requests(before last: [Use], since oldest: Double, secondsEach: Double) -> [LoggedRequest] {
    var all: [Use] = []
    for var use in last where use.age < min(oldest, Double(count)) {
      all.append(use)
      guard use.place >= 0 else { continue }
      let first = starts[Int(use.place)]
      // Backwards around the ring, until the same request comes again.
      for _ in first..<(starts[Int(use.place) + 1] - 1) {
        let before = Int(use.touch) == first ? starts[Int(use.place) + 1] - 1 : Int(use.touch) - 1
        use.age += gap(before, Int(use.place))
        use.touch = Int32(before)
        if use.age >= oldest { break }
        all.append(use)
      }
    }
    all.sort { ($0.age, $0.key.rawValue) > ($1.age, $1.key.rawValue) }
    return all.map { LoggedRequest($0.key, at: SimTime(nanoseconds: -Int64($0.age * secondsEach * 1e9))) }
  }

  private func forEachSegment(of row: ListedContent, _ body: (SegmentKey) -> Void) {
    let length = terms.catalog.segmentDuration(ofTitle: row.title).seconds
    let tracks = terms.catalog.encode(ofTitle: row.title).trackOfLanguage
    guard !row.isAudio || row.rung < tracks.count else { return }
    let representation =
      row.isAudio
      ? terms.catalog.audioFile(ofTitle: row.title, track: tracks[row.rung]).map { Int($0) }
      : min(row.rung, terms.catalog.renditionCount(ofTitle: row.title) - 1)
    let first = Int((row.fromS / length).rounded())
    let end = min(terms.catalog.segments(ofTitle: row.title), Int((row.toS / length).rounded()))
    guard let representation, first < end else { return }
    for segment in first..<end {
      body(SegmentKey(title: row.title, representation: representation, segment: segment))
    }
  }

  /// Sessions after the `index`th request for a segment until the next one, around the ring.
  private func gap(_ index: Int, _ place: Int) -> Double {
    let isLast = index + 1 == starts[place + 1]
    return Double(isLast ? Int(touches[starts[place]]) + count : Int(touches[index + 1])) - Double(touches[index])
  }

  /// Sessions since a segment was asked for last, seen from a random moment that agrees with what was found, and the
  /// number of that request.
  private func lastUse(_ place: Int, _ finding: Finding?, _ draw: Double) -> (age: Double, touch: Int) {
    /// The part of a gap in which the moment may lie.
    func allowed(_ gap: Double) -> Double {
      guard let finding else { return gap }
      return finding.isHeld ? min(gap, finding.limit) : max(0, gap - finding.limit)
    }
    let indices = starts[place]..<starts[place + 1]
    let total = finding == nil ? Double(count) : indices.reduce(0) { $0 + allowed(gap($1, place)) }
    let skipped = finding.map { $0.isHeld ? 0 : $0.limit } ?? 0
    // Asked for all the time, and yet not there: gone for a little longer than the cache remembers.
    if total == 0 { return (skipped * (1 + draw), indices.upperBound - 1) }
    var rest = draw * total
    for index in indices {
      let width = allowed(gap(index, place))
      if rest < width { return (skipped + rest, index) }
      rest -= width
    }
    return (skipped, indices.upperBound - 1)
  }

  /// Sessions whose segments fill a disk, on average; all of them where the disk is larger than what they want.
  private func sessions(thatFill diskBytes: Int64) -> Double {
    Double(min(count, footprint.partitioningIndex { $0 >= Double(diskBytes) }))
  }
}
