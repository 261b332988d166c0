import CDNModel
import PlayerModel
import Scenarios
import SimEngine
import TextFormats

/// What a request for a live segment finds at a cache.
enum LiveLookup {
  /// All of it is here, another request's fetch is in flight, or it has to be fetched.
  case here, joins, fetches
  /// It is known not to exist yet.
  case missing
}

extension LiveStream {
  /// The segment that a cache drops when it gets another one.
  ///
  /// In fast mode a viewer may be a minute behind the others, and then at the end of the time-shift window.
  func dropped(with key: SegmentKey) -> SegmentKey? {
    let kept = Int((window + LinkLoad.longest).nanoseconds / segmentDuration.nanoseconds) + 16
    return key.segment < kept
      ? nil : SegmentKey(title: key.title, representation: key.representation, segment: key.segment - kept)
  }
}

/// The live segments that a cache of any tier has or is fetching by messages, and who waits for them.
///
/// They lie in memory beside the cache, for as long as the time-shift window. `PredictedLiveCache` is the same for
/// predicted windows. In fast mode, each segment stays with the one of the two that has fetched it.
struct LiveCache<Waiter> {
  /// One segment.
  private struct Entry {
    /// Chunks that are here.
    var chunks: UInt8 = 0
    /// Where it is kept, as `CacheContent.store(ofLive:)` names that.
    var store: UInt32?
    /// Whether it is being fetched again, because that store was lost.
    var isRefetched = false
    var isComplete = false
    /// Who has what is here, and waits for the next chunk.
    var waiting: [Waiter] = []
    /// Who waits for the whole segment.
    var locked: [Waiter] = []
    /// Requests to the tier above in their order, where each belongs to one viewer; and for each number of chunks how many
    /// of their answers have come as far.
    var own: [Waiter] = []
    var ownReached: [Int32] = []
    /// Of a streamed segment: the answers to those requests that have begun, and when the last byte is expected.
    var ownBegun = 0
    var streamEnds: SimTime?

    /// The number of those requests whose answers have begun to arrive.
    var ownAnswered: Int { Int(ownReached.max() ?? 0) }

    var isInFlight: Bool { !isComplete || isRefetched || own.count > Int(ownReached.last ?? 0) }

    /// An answer has come as far as `chunks`; returns whose it is, where it belongs to one viewer.
    mutating func reached(_ chunks: Int, of count: Int) -> Waiter? {
      self.chunks = max(self.chunks, UInt8(chunks))
      if chunks == count { isComplete = true }
      guard !own.isEmpty else { return nil }
      if ownReached.isEmpty { ownReached = [Int32](repeating: 0, count: count + 1) }
      let number = Int(ownReached[chunks])
      ownReached[chunks] += 1
      return number < own.count ? own[number] : nil
    }
  }

  private let settings: LiveEdgeSettings
  private var entries: [SegmentKey: Entry] = [:]
  /// Segments of which the tier above has said that they do not exist, and until when that is believed.
  private var missing: [SegmentKey: SimTime] = [:]
  private var served: [Waiter] = []
  private var handedOut = 0

  init(_ settings: LiveEdgeSettings = LiveEdgeSettings()) { self.settings = settings }

  /// Looks a segment up; returns what the request found, and where it gets the segment from.
  ///
  /// - Parameter store: where the cache keeps the segment now; `nil` if it cannot keep it.
  mutating func ask(
    _ key: SegmentKey, for waiter: Waiter, of stream: LiveStream, store: UInt32? = 0, at now: SimTime
  ) -> (found: LiveLookup, source: LiveViewer.Source) {
    let place = entries.index(forKey: key)
    if let place, Int(entries.values[place].chunks) == stream.chunksPerSegment {
      if entries.values[place].isRefetched, settings.coalescing != .none {
        entries.values[place].locked.append(waiter)
        return (.joins, .lock)
      }
      if store != nil, entries.values[place].store == store, !entries.values[place].isRefetched {
        return (.here, .liveCache)
      }
      (entries.values[place].store, entries.values[place].isRefetched) = (store, true)
      entries.values[place].own.append(waiter)
      return (.fetches, .own)
    }
    if place == nil {
      if let end = missing[key] {
        if now < end { return (.missing, .liveCache) }
        missing[key] = nil
      }
      insert(Entry(store: store), for: key, of: stream)
    }
    switch settings.coalescing {
    case .streamed: return (place == nil ? .fetches : .joins, .liveCache)
    case .locked where place != nil:
      entries[key]?.locked.append(waiter)
      return (.joins, .lock)
    case .locked, .none:
      asksAlone(key, for: waiter)
      return (.fetches, .own)
    }
  }

  /// A visit requests a segment; returns whether the cache has to fetch it, with `waiter` standing for the visit.
  mutating func askForVisit(
    _ key: SegmentKey, as waiter: Waiter, of stream: LiveStream, store: UInt32?, at now: SimTime
  )
    -> Bool
  {
    guard settings.coalescing != .none, missing[key] ?? now <= now else { return false }
    if let entry = entries[key] {
      guard entry.isComplete, !entry.isRefetched, store == nil || entry.store != store else { return false }
      entries[key]?.store = store
      entries[key]?.isRefetched = true
    } else {
      insert(Entry(store: store), for: key, of: stream)
    }
    asksAlone(key, for: waiter)
    return true
  }

  /// Takes over a segment that was fetched in a predicted window.
  mutating func adopt(_ key: SegmentKey, of stream: LiveStream) {
    guard entries[key] == nil else { return }
    insert(Entry(chunks: UInt8(stream.chunksPerSegment), store: 0, isComplete: true), for: key, of: stream)
  }

  private mutating func insert(_ entry: Entry, for key: SegmentKey, of stream: LiveStream) {
    entries[key] = entry
    if let old = stream.dropped(with: key) { entries[old] = nil }
  }

  /// Whether a segment is in a store, or on its way there.
  func holds(_ key: SegmentKey, store: UInt32?) -> Bool {
    !entries.isEmpty && store != nil && entries[key]?.store == store
  }

  // determinism: the order does not matter
  var hasFetchesInFlight: Bool { entries.values.contains(where: \.isInFlight) }

  /// A viewer gets an answer of the tier above that is nobody else's.
  mutating func asksAlone(_ key: SegmentKey, for waiter: Waiter) { entries[key, default: Entry()].own.append(waiter) }

  /// Chunks of a segment that are here; `nil` if nobody has asked for it.
  func chunks(of key: SegmentKey) -> Int? { entries[key].map { Int($0.chunks) } }

  /// Chunks of a segment that can be sent to a viewer.
  func chunks(of key: SegmentKey, for liveViewer: LiveViewer, of count: Int) -> Int {
    switch liveViewer.source {
    case .liveCache: chunks(of: key) ?? 0
    case .own: Int(liveViewer.ownChunks) == count ? count : max(0, Int(liveViewer.ownChunks) - 1)
    case .lock: 0
    }
  }

  /// A request has all that is here, and waits for the next chunk.
  mutating func wait(for key: SegmentKey, _ waiter: Waiter) { entries[key, default: Entry()].waiting.append(waiter) }

  /// An answer of the tier above has come as far as `chunks` of `count`; `nextToServe` names those whom it concerns.
  ///
  /// Answers to several requests come in the order of these; who asked late enough skips the first chunks.
  ///
  /// - Returns: whose answer it is, where it belongs to one viewer.
  mutating func arrived(_ key: SegmentKey, chunks: Int, of count: Int) -> Waiter? {
    served.removeAll(keepingCapacity: true)
    handedOut = 0
    guard let place = entries.index(forKey: key) else { return nil }
    let asker = entries.values[place].reached(chunks, of: count)
    if let asker { served.append(asker) }
    served.append(contentsOf: entries.values[place].waiting)
    entries.values[place].waiting.removeAll(keepingCapacity: chunks < count)
    guard chunks == count else { return asker }
    served.append(contentsOf: entries.values[place].locked)
    (entries.values[place].locked, entries.values[place].isRefetched) = ([], false)
    return asker
  }

  /// The first byte of a streamed segment has come; returns who gets it.
  ///
  /// They go on waiting for the last.
  mutating func begins(_ key: SegmentKey, until end: SimTime) -> [Waiter] {
    guard var entry = entries.removeValue(forKey: key) else { return [] }
    defer { entries[key] = entry }
    entry.streamEnds = end
    let number = max(entry.ownBegun, entry.ownAnswered)
    guard number < entry.own.count else { return entry.waiting }
    entry.ownBegun = number + 1
    return [entry.own[number]] + entry.waiting
  }

  /// When the last byte is expected of a segment whose first has come.
  func endOfStream(of key: SegmentKey) -> SimTime? { entries[key].flatMap { $0.chunks == 0 ? $0.streamEnds : nil } }

  /// The tier above says that a segment does not exist yet; `nextToServe` names those who get that answer too.
  mutating func isMissing(_ key: SegmentKey, at now: SimTime) {
    served.removeAll(keepingCapacity: true)
    handedOut = 0
    if settings.notFoundLife > .zero { missing[key] = now + settings.notFoundLife }
    guard var entry = entries.removeValue(forKey: key) else { return }
    served = entry.waiting + entry.locked
    guard !entry.own.isEmpty else { return }
    // Each answer is that of one request; the others may come in time.
    served.append(entry.own.removeFirst())
    (entry.waiting, entry.locked) = ([], [])
    if !entry.own.isEmpty { entries[key] = entry }
  }

  /// A shared fetch has failed; returns everybody who waited for it.
  mutating func takeAllFailed(_ key: SegmentKey) -> [Waiter] {
    guard let entry = entries.removeValue(forKey: key) else { return [] }
    return entry.own.dropFirst(entry.ownAnswered) + entry.waiting + entry.locked
  }

  /// A fetch has failed behind a lock, or without coalescing; returns the one waiter who gets the error.
  ///
  /// Call `nextToFetch` after it.
  mutating func takeFailed(_ key: SegmentKey, isWaiting: (Waiter) -> Bool) -> Waiter? {
    guard var entry = entries.removeValue(forKey: key) else { return nil }
    defer { entries[key] = entry }
    if entry.own.count > entry.ownAnswered { return entry.own.remove(at: entry.ownAnswered) }
    entry.waiting.removeAll { !isWaiting($0) }
    return entry.waiting.isEmpty ? nil : entry.waiting.removeFirst()
  }

  /// Removes those who wait for the fetch of another.
  mutating func takeWaiting(for key: SegmentKey) -> [Waiter] { entries[key]?.waiting.takeAll() ?? [] }

  /// The waiter who needs a new fetch after a failed one; `nil` if another answer will do, or nobody waits.
  ///
  /// - Parameter count: the chunks of the whole segment.
  mutating func nextToFetch(_ key: SegmentKey, of count: Int, isWaiting: (Waiter) -> Bool) -> Waiter? {
    guard let entry = entries[key], entry.own.count <= entry.ownAnswered,
      entry.isRefetched || entry.ownAnswered == 0 && Int(entry.chunks) < count
    else { return nil }
    let next = entry.waiting.first(where: isWaiting) ?? entry.locked.first(where: isWaiting)
    if next == nil { entries[key] = nil }
    return next
  }

  /// The next of those whom the last arrival concerns.
  mutating func nextToServe() -> Waiter? {
    guard handedOut < served.count else { return nil }
    handedOut += 1
    return served[handedOut - 1]
  }

  /// Drops everything; returns who waited for a further chunk, in order.
  mutating func removeAll() -> [(key: SegmentKey, waiter: Waiter)] {
    let open = entries.filter { !$0.value.waiting.isEmpty }.sortedOutOfLine { $0.key < $1.key }
    entries = [:]
    return open.flatMap { entry in entry.value.waiting.map { (entry.key, $0) } }
  }
}
