package import BackendModel
import CDNModel
import Scenarios
import SimEngine

/// How the origin finds a segment: an object store where the scenario has one, else a time drawn for each; and how it
/// fails.
struct OriginService: ~Copyable {
  let times: FirstByteTimes
  /// Time to answer with a header.
  let headerTime: SimDuration
  /// Failures of the origin itself, and which requests they hit.
  private let health: Health
  private var failureStream: RandomStream
  private let store: Store?
  /// Failures and repairs of the store's devices; no request sees them, so they are caught up with when observed.
  private var devices: BackendQueue
  private var objectsAtWarmup = CallTotals()
  /// Waits for a prefix at its maximum throughput, which fast mode does not predict.
  private(set) var queueing = Mispredictions()

  /// As a field of its own, the object store would be copied by every event that asks whether there is one.
  private final class Store {
    @exclusivity(unchecked) var objects: ObjectStore

    init(_ objects: ObjectStore) { self.objects = objects }
  }

  /// How long the origin waits when the object store tells it to slow down.
  static let slowDownPause = SimDuration.milliseconds(100)

  init(scenario: Scenario, times: FirstByteTimes, scale: PlatformScale, run: RunIdentity) {
    self.times = times
    headerTime = scenario.cdn.origin.service
    health = scenario.health(of: .origin)
    failureStream = RandomStream(run.key(entity: "origin", purpose: "failures"))
    devices = BackendQueue(backing: run.queue)
    store = scenario.services?.objectStore.map { settings in
      Store(
        ObjectStore(settings.scaled(by: scale.keptShare)) { RandomStream(run.key(entity: "origin", purpose: $0)) })
    }
    store?.objects.start(&devices)
  }

  /// Draws of all streams so far.
  var draws: UInt64 { failureStream.draws &+ (store?.objects.draws ?? 0) }

  /// Whether a failure of the origin hits the next request.
  mutating func fails(at now: SimTime) -> Bool {
    guard !health.faults.isEmpty else { return false }
    let remaining = health.servedShare(at: now)
    return remaining < 1 && failureStream.uniform() >= remaining
  }

  /// When the first byte of a segment can be sent; `nil` if the store asks to come back later.
  mutating func firstByte(of key: SegmentKey, bytes: Int64, at now: SimTime) -> SimTime? {
    switch store?.objects.get(key: UInt64(key.title), bytes: bytes, at: now) {
    case .sending(let firstByte, let lastByte):
      // The link carries the transfer at its own rate, so the wait for a full prefix comes first.
      let start = max(firstByte, lastByte - (store?.objects.transferTime(bytes: bytes) ?? .zero))
      queueing.add(requests: 0, wait: start - firstByte)
      return start
    case .throttled: return nil
    case nil: return now + times.time(of: key)
    }
  }

  /// The time to the first byte of so many segments that are asked for together, and how many of them were throttled.
  mutating func firstBytes(of key: SegmentKey, count: Int, bytes: Int64, at now: SimTime) -> (
    SimDuration, throttled: Int
  ) {
    let first = firstByte(of: key, bytes: bytes, at: now)
    let wait = first.map { $0 - now } ?? Self.slowDownPause + times.time(of: key)
    let (further, refused) = first == nil ? (count, 1) : (count - 1, 0)
    let throttled = store?.objects.repeatGet(
      key: UInt64(key.title), bytes: bytes, times: further, latency: wait, at: now)
    return (wait, refused + (throttled ?? 0))
  }

  /// Lets the store's devices fail and be repaired up to `now`.
  mutating func catchUp(to now: SimTime) {
    while case .objects(let timer)? = devices.popNext(through: now) { store?.objects.handle(timer, &devices) }
  }

  mutating func endWarmup() {
    store?.objects.resetLatencies()
    objectsAtWarmup = store?.objects.totals ?? CallTotals()
  }

  /// What does not hold of the store, if anything.
  var contradiction: String? { store?.objects.invariantViolation }

  /// The object store at the end, if there is one.
  var objectStore: ObjectStoreSpan? {
    store.map { ObjectStoreSpan(store: $0.objects, calls: $0.objects.totals - objectsAtWarmup) }
  }
}

/// The object store, and what was asked of it since the warm-up.
package struct ObjectStoreSpan: Sendable {
  package let store: ObjectStore
  package let calls: CallTotals
}
