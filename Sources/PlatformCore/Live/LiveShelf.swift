import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// The live segments that a site has, or is getting, and who waits for them.
///
/// Live segments are small and wanted at once: they lie in memory beside the cache, for as long as the time-shift window.
///
///     ask --> .here      all of it: send it
///         --> .joins     somebody else's answer is on its way
///         --> .fetches   ask the tier above
///     arrived --> nextToServe, nextToServe, ...
struct LiveShelf {
  /// A viewer who waits for something, and the number of the request.
  struct Waiter: BitwiseCopyable {
    var viewer: ViewerRef
    var request: UInt32
  }

  /// What a request finds.
  enum Finding {
    case here, joins, fetches
    /// It is known not to exist yet.
    case missing
  }

  /// One segment.
  private struct Entry {
    /// Chunks that are here.
    var chunks: UInt8 = 0
    /// Who has what is here, and waits for the next chunk.
    var waiting: [Waiter] = []
    /// Who waits for the whole segment.
    var locked: [Waiter] = []
    /// Requests to the tier above in their order, where each belongs to one viewer; and for each number of chunks how many
    /// of their answers have come as far.
    var own: [Waiter] = []
    var ownReached: [Int32] = []

    /// An answer has come as far as `chunks`; answers whose it is, where it belongs to one viewer.
    mutating func reached(_ chunks: Int, of count: Int) -> Waiter? {
      self.chunks = max(self.chunks, UInt8(chunks))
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

  /// How often nginx looks whether the answer that it waits for is complete (ngx_http_file_cache_lock_wait_handler).
  static let lockInterval = SimDuration.milliseconds(500)
  /// How long it waits before it asks itself (`proxy_cache_lock_timeout`).
  static let lockTimeout = SimDuration.seconds(5)

  init(_ settings: LiveEdgeSettings) { self.settings = settings }

  /// Looks a segment up for a viewer, who gets it from the source that `seat` names then.
  ///
  /// - Parameter kept: segments of the time-shift window; one that is as much older is dropped.
  mutating func ask(
    _ key: SegmentKey, for waiter: Waiter, chunks: Int, kept: Int, seat: UnsafeMutablePointer<LiveSeat>, at now: SimTime
  ) -> Finding {
    let known = entries[key]?.chunks
    if let known, Int(known) == chunks {
      seat.pointee.asks(.shelf, isMiss: false, at: now)
      return .here
    }
    if known == nil {
      if let end = missing[key] {
        if now < end { return .missing }
        missing[key] = nil
      }
      entries[key] = Entry()
      if key.segment > kept {
        entries[SegmentKey(title: key.title, representation: key.representation, segment: key.segment - kept - 1)] = nil
      }
    }
    switch settings.coalescing {
    case .streamed:
      seat.pointee.asks(.shelf, isMiss: known == nil, at: now)
      return known == nil ? .fetches : .joins
    case .locked where known != nil:
      seat.pointee.asks(.lock, isMiss: false, at: now)
      entries[key]?.locked.append(waiter)
      return .joins
    case .locked, .none:
      asksAlone(key, for: waiter, seat: seat, at: now)
      return .fetches
    }
  }

  /// A viewer gets an answer of the tier above that is nobody else's.
  mutating func asksAlone(
    _ key: SegmentKey, for waiter: Waiter, seat: UnsafeMutablePointer<LiveSeat>, at now: SimTime
  ) {
    seat.pointee.asks(.own, isMiss: true, at: now)
    entries[key, default: Entry()].own.append(waiter)
  }

  /// Chunks of a segment that can be sent to a viewer.
  func chunks(of key: SegmentKey, for seat: LiveSeat, of count: Int) -> Int {
    switch seat.source {
    case .shelf: Int(entries[key]?.chunks ?? 0)
    case .own: Int(seat.ownChunks) == count ? count : max(0, Int(seat.ownChunks) - 1)
    case .lock: 0
    }
  }

  /// A viewer has all that is here, and waits for the next chunk.
  mutating func wait(for key: SegmentKey, _ waiter: Waiter, seat: LiveSeat) {
    if case .shelf = seat.source { entries[key, default: Entry()].waiting.append(waiter) }
  }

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
    entries.values[place].locked = []
    return asker
  }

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

  /// The next of those whom the last arrival concerns.
  mutating func nextToServe() -> Waiter? {
    guard handedOut < served.count else { return nil }
    handedOut += 1
    return served[handedOut - 1]
  }
}
