import CDNModel

/// Fetches that each serve one request: without request coalescing, after a lock timeout, for a session's own key, or
/// below the `min-uses` of nginx.
///
/// Responses for one segment are alike, so they go to its waiters in the order of the requests.
struct SeparateFetches {
  /// `waiter` is `nil` once it has left.
  typealias Fetch = (waiter: UInt32?, hasOwnKey: Bool, hasBegun: Bool, precedesLock: Bool)

  private var waiters: [SegmentKey: ArraySlice<Fetch>] = [:]
  private(set) var count = 0

  /// - Parameter precedesLock: whether it is answered before a shared fetch of the segment, which begins later.
  mutating func start(_ key: SegmentKey, waiter: UInt32, hasOwnKey: Bool = false, precedesLock: Bool = false) {
    waiters[key, default: []].append((waiter, hasOwnKey, false, precedesLock))
    count += 1
  }

  /// Gives the newest fetch of a segment, which has no waiter, to one.
  mutating func joinLast(_ key: SegmentKey, waiter: UInt32) {
    if let last = waiters[key]?.indices.last { waiters[key]?[last].waiter = waiter }
  }

  /// The first byte of the oldest fetch that has had none has come; returns who still waits for it.
  mutating func begin(_ key: SegmentKey) -> UInt32? {
    guard count > 0, let place = waiters[key]?.firstIndex(where: { !$0.hasBegun }) else { return nil }
    waiters[key]?[place].hasBegun = true
    return waiters[key]?[place].waiter
  }

  /// Whether the next response for a segment, or the next first byte, belongs to such a fetch.
  func precedesLock(_ key: SegmentKey, beforeFirstByte: Bool = false) -> Bool {
    count > 0 && waiters[key]?.first { !beforeFirstByte || !$0.hasBegun }?.precedesLock == true
  }

  func isInFlight(_ key: SegmentKey) -> Bool { count > 0 && waiters[key] != nil }

  /// Ends the oldest fetch of a segment, and returns who still waits for it.
  ///
  /// - Precondition: there is one in flight.
  mutating func complete(_ key: SegmentKey) -> Fetch {
    defer { if waiters[key]?.isEmpty == true { waiters[key] = nil } }
    count -= 1
    return waiters[key, default: []].removeFirst()
  }

  mutating func leave(_ key: SegmentKey, waiter: UInt32) {
    if count > 0, let place = waiters[key]?.firstIndex(where: { $0.waiter == waiter }) {
      waiters[key]?[place].waiter = nil
    }
  }

  /// Ends a fetch of a segment that nobody waits for; returns `false` if there is none.
  mutating func cancelUnwanted(_ key: SegmentKey) -> Bool {
    guard let place = waiters[key]?.firstIndex(where: { $0.waiter == nil }) else { return false }
    waiters[key]?.remove(at: place)
    if waiters[key]?.isEmpty == true { waiters[key] = nil }
    count -= 1
    return true
  }
}
