import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// The live segments of a cache of any tier in fast mode: when each chunk came, or will.
///
/// `LiveCache` is the same for exact mode and for exact windows.
struct PredictedLiveCache {
  /// A segment that somebody has asked for.
  private struct Entry {
    /// When the cache asked for it.
    var askedAt: SimTime
    /// When the first clients did, of those who have been taken so far.
    var first: FirstRequest
    /// When each chunk came, or will.
    var times: [SimTime]
    /// Where it is kept, as `CacheContent.store(ofLive:)` names that.
    var store: UInt32?
  }

  let course: LiveFetchTimes
  private let coalescing: LiveCoalescing
  private let lockTimeout: SimDuration
  private var entries: [SegmentKey: Entry] = [:]
  private var firstRequests = LiveFirstRequests()
  /// What was first asked for since the last window boundary.
  private var new: [SegmentKey] = []

  /// - Precondition: not everybody who comes before an answer is complete asks the tier above.
  init(_ course: LiveFetchTimes, coalescing: LiveCoalescing = .streamed, lockTimeout: SimDuration? = nil) {
    precondition(coalescing != .none, "the order of requests would matter to the tiers above")
    (self.course, self.coalescing) = (course, coalescing)
    self.lockTimeout = lockTimeout ?? LiveEdge.standardLockTimeout
  }

  /// Notes a request; returns when the cache asked for the segment and when it has all of it, and whether it is new here.
  ///
  /// - Parameter inTurn: whether requests come in the order of time, and not client by client.
  mutating func request(
    _ key: SegmentKey, by client: UInt32, store: UInt32? = 0, inTurn: Bool = true, at now: SimTime
  ) -> (askedAt: SimTime, whole: SimTime, isNew: Bool) {
    let place = entries.index(forKey: key).flatMap { entries.values[$0].store == store ? $0 : nil }
    if let place, entries.values[place].askedAt <= now {
      entries.values[place].first.note(by: client, at: now)
      return (entries.values[place].askedAt, entries.values[place].times.last ?? now, false)
    }
    let stream = course.programme.stream(ofTitle: key.title)
    // Of viewers who are taken one after the other the first one is seldom the first to ask.
    // The time of visits that ask for an older segment is only an upper bound.
    let isKnown = place.map {
      !entries.values[$0].first.isOfVisits(after: stream.firstChunkReady(ofSegment: key.segment))
    }
    let askedAt = inTurn || isKnown == true ? now : firstRequests.expected(key, of: stream, by: now, asker: client)
    var first = place.map { entries.values[$0].first } ?? FirstRequest(by: client, at: now)
    first.note(by: client, at: now)
    let times = course.times(of: key, askedAt: askedAt)
    entries[key] = Entry(askedAt: askedAt, first: first, times: times, store: store)
    if place == nil { new.append(key) }
    if let old = stream.dropped(with: key) { entries[old] = nil }
    return (askedAt, times.last ?? now, place == nil)
  }

  /// Whether all of a segment is in a store by a time.
  func holds(_ key: SegmentKey, store: UInt32? = 0, at now: SimTime) -> Bool {
    guard store != nil, let entry = entries[key] else { return false }
    return entry.store == store && entry.times.last ?? now <= now
  }

  /// The cache is lost, and with it its memory.
  mutating func removeAll() { entries = [:] }

  /// When each chunk would be here for a cache below that asks at a time; changes nothing.
  func times(of key: SegmentKey, askedAt time: SimTime, by client: UInt32) -> [SimTime] {
    if let known = entries[key] { return known.times }
    let stream = course.programme.stream(ofTitle: key.title)
    return course.times(of: key, askedAt: firstRequests.expected(key, of: stream, by: time, asker: client))
  }

  /// Looks a segment up for a viewer, who gets it from the source that `liveViewer` names then.
  ///
  /// - Returns: what it found, and when the edge asked the tier above if it did so for this request.
  mutating func ask(
    _ key: SegmentKey, by slot: UInt32, liveViewer: LiveViewerHandle, store: UInt32?, inTurn: Bool,
    at now: SimTime
  ) -> (found: LiveLookup, askedAt: SimTime) {
    let (askedAt, whole, isNew) = request(key, by: slot, store: store, inTurn: inTurn, at: now)
    liveViewer.state.isPredicted = true
    guard askedAt < now || !isNew else {
      liveViewer.state.asks(coalescing == .streamed ? .liveCache : .own, isMiss: true, at: now)
      return (.fetches, now)
    }
    if coalescing == .locked, whole - now > lockTimeout {
      // Who would wait for too long becomes a request of its own.
      liveViewer.state.asks(.own, isMiss: true, at: now + lockTimeout)
      return (.fetches, liveViewer.askedAt)
    }
    liveViewer.state.asks(coalescing == .locked && whole > now ? .lock : .liveCache, isMiss: isNew, at: now)
    return isNew ? (.fetches, askedAt) : (whole > now ? .joins : .here, now)
  }

  /// When the edge can begin to send a viewer the chunk of that number, counted from 0, and when it has all of it.
  ///
  /// It changes nothing, but every chunk asks: a reading call would copy the cache, and count its references.
  mutating func times(
    ofChunk chunk: Int, of key: SegmentKey, for liveViewer: LiveViewerHandle
  ) -> (first: SimTime, last: SimTime) {
    let isStreamed = course.isStreamed(key)
    switch liveViewer.source {
    case .liveCache:
      guard let times = entries[key]?.times else { return (liveViewer.askedAt, .zero) }
      return (times[chunk], isStreamed ? times[1] : .zero)
    case .own:
      // It is sent on a buffer at a time.
      let times = course.times(of: key, askedAt: liveViewer.askedAt)
      return isStreamed ? (times[0], times[1]) : (times[min(chunk + 1, times.count - 1)], .zero)
    case .lock:
      return (LiveEdge.nextPoll(since: liveViewer.askedAt, from: entries[key]?.times.last ?? liveViewer.askedAt), .zero)
    }
  }

  /// Everybody has reached a window boundary.
  mutating func reach(_ boundary: SimTime) {
    for key in new {
      if let entry = entries[key] { firstRequests.note(entry.first, for: key) }
    }
    new.removeAll(keepingCapacity: true)
    firstRequests.reach(boundary)
  }
}

/// The `PredictedLiveCache` of a mid tier, by reference: the caches below read it during a predicted window.
///
/// It changes at window boundaries only, when all that was asked for since the last one is known.
final class SharedLiveCache: @unchecked Sendable {
  @exclusivity(unchecked) var segments: PredictedLiveCache
  var manifests = LiveManifests()

  init(_ course: LiveFetchTimes) { segments = PredictedLiveCache(course) }
}
