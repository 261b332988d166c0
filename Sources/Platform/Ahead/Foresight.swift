import CDNModel
import SimEngine

/// What a cache has where its fetches are worked out and not asked for.
///
/// Such a fetch is over at once for everybody but the one who asked: a request that would have waited for it is a hit, or a
/// fetch of its own. In some stretches all requests are kept, to count afterwards how often that happened.
struct Foresight {
  /// How long fetches take; `nil` where everything takes turns.
  var course: FetchCourse?
  /// Whether the tier above is asked all the same, because links are full on the way.
  var asksAbove = false
  /// Up to when requests come in the order of time, so that they can wait for a fetch as they should.
  var inOrderUntil = SimTime.zero
  /// Whether the requests of the present stretch are kept.
  var isAudited = false
  /// What was fetched, for the tier above to count; and in such a stretch, what was found.
  var fetches: [ForetoldFetch] = []
  private var hits: [ForetoldFetch] = []
  /// The fetches that had not arrived at the last border.
  private var underWay: [Fetch] = []

  /// The last fetch of a segment, and its times.
  private struct Fetch: KeyedRecord {
    var keyWord: UInt64
    var chain: Int32 = -1
    let begins: SimTime
    let ends: SimTime
  }

  /// Requests have found their segments.
  @inline(__always)
  mutating func found(_ requests: @autoclosure () -> ForetoldFetch) { if isAudited { hits.append(requests()) } }

  /// How much has been noted, for a stretch that may have to be repeated.
  var mark: (fetches: Int, hits: Int) {
    get { (fetches.count, hits.count) }
    set {
      fetches.removeLast(fetches.count - newValue.fetches)
      hits.removeLast(hits.count - newValue.hits)
    }
  }

  /// The requests of an audited stretch that were misjudged.
  ///
  /// - Parameters:
  ///   - isForetold: whether caches below have worked out their waits by what this one held at the last border.
  ///   - wait: how long the fetch of a segment takes; `nil` for live ones, whose requests do wait for one another.
  mutating func audit(until border: SimTime, isForetold: Bool, wait: (SegmentKey) -> SimDuration?) -> Misjudgement {
    var last = KeyedSlab<Fetch>(minimumCapacity: underWay.count + fetches.reduce(0) { $0 + $1.count })
    for fetch in underWay { _ = last.insert(fetch) }
    var found = Misjudgement()
    /// Whether a request would have waited for a fetch.
    func joins(_ key: SegmentKey, at time: SimTime, isHit: Bool) -> Bool {
      guard case let slot = last.find(key), slot >= 0 else { return false }
      // Viewers are not taken in the order of time: where this one asked a little earlier, the other would have waited.
      let length = last[slot].ends - last[slot].begins
      let rest = length - max(time - last[slot].begins, last[slot].begins - time)
      let isJoined = rest > .zero
      if isJoined {
        found.add(requests: isHit && isForetold ? 0 : 1, wait: rest)
      } else if isHit, isForetold {
        found.add(requests: 0, wait: length)
      }
      return isJoined
    }
    for (key, time) in ForetoldFetch.inOrder([fetches]) where !joins(key, at: time, isHit: false) {
      guard let wait = wait(key) else { continue }
      if case let slot = last.find(key), slot >= 0 { last.remove(at: slot) }
      _ = last.insert(Fetch(keyWord: key.rawValue, begins: time, ends: time + wait))
    }
    for row in hits {
      for place in 0..<row.count { _ = joins(row.key.advanced(by: place), at: row.time(of: place), isHit: true) }
    }
    hits = []
    underWay = []
    for slot in 0..<Int32(last.slotLimit) where last[slot].ends > border { underWay.append(last[slot]) }
    return found
  }
}

/// How much working fetches out has got wrong, in requests: those that would have been answered in another way, and one more
/// for each half second by which a wait is too short or too long.
struct Misjudgement {
  private(set) var requests: Int64 = 0

  mutating func add(requests count: Int64, wait: SimDuration = .zero) {
    requests += count + wait.nanoseconds / LinkLoad.leastNoticedAbove.nanoseconds
  }
}
