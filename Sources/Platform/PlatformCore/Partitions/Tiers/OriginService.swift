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
  private var objects: ObjectStore?
  /// Failures and repairs of the store's devices; no request sees them, so they are caught up with when observed.
  private var devices: BackendQueue
  private var objectsAtWarmup = CallTotals()
  /// Waits for a prefix at its maximum throughput, which fast mode does not predict.
  private(set) var queueing = Mispredictions()

  /// How long the origin waits when the object store tells it to slow down.
  static let slowDownPause = SimDuration.milliseconds(100)

  init(scenario: Scenario, times: FirstByteTimes, scale: PlatformScale, run: RunIdentity) {
    self.times = times
    headerTime = scenario.cdn.origin.service
    health = scenario.health(of: .origin)
    failureStream = RandomStream(run.key(entity: "origin", purpose: "failures"))
    devices = BackendQueue(backing: run.queue)
    objects = scenario.services?.objectStore.map { settings in
      ObjectStore(settings.scaled(by: scale.keptShare)) { purpose in
        RandomStream(run.key(entity: "origin", purpose: purpose))
      }
    }
    objects?.start(&devices)
  }

  /// Draws of all streams so far.
  var draws: UInt64 { failureStream.draws &+ (objects?.draws ?? 0) }

  /// Whether a failure of the origin hits the next request.
  mutating func fails(at now: SimTime) -> Bool {
    let remaining = health.servedShare(at: now)
    return remaining < 1 && failureStream.uniform() >= remaining
  }

  /// When the first byte of a segment can be sent; `nil` if the store asks to come back later.
  mutating func firstByte(of key: SegmentKey, bytes: Int64, at now: SimTime) -> SimTime? {
    switch objects?.get(key: UInt64(key.title), bytes: bytes, at: now) {
    case .sending(let firstByte, let lastByte):
      // The link carries the transfer at its own rate, so the wait for a full prefix comes first.
      let start = max(firstByte, lastByte - (objects?.transferTime(bytes: bytes) ?? .zero))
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
    let throttled = objects?.repeatGet(key: UInt64(key.title), bytes: bytes, times: further, latency: wait, at: now)
    return (wait, refused + (throttled ?? 0))
  }

  /// Lets the store's devices fail and be repaired up to `now`.
  mutating func catchUp(to now: SimTime) {
    while case .objects(let timer)? = devices.popNext(through: now) { objects?.handle(timer, &devices) }
  }

  mutating func endWarmup() {
    objects?.resetLatencies()
    objectsAtWarmup = objects?.totals ?? CallTotals()
  }

  /// What does not hold of the store, if anything.
  var contradiction: String? { objects?.invariantViolation }

  /// The object store at the end, if there is one.
  var objectStore: ObjectStoreSpan? {
    objects.map { ObjectStoreSpan(store: $0, calls: $0.totals - objectsAtWarmup) }
  }
}

/// The object store, and what was asked of it since the warm-up.
package struct ObjectStoreSpan: Sendable {
  package let store: ObjectStore
  package let calls: CallTotals
}
