/// A cache of segments under some policy, as an edge site holds it.
///
/// A class for each site, not for each object: one dynamic call a request, next to which the cache misses of the
/// lookup itself weigh far more.
public protocol ReactiveStore: AnyObject, Sendable {
  /// Whether the object is resident; if so the policy notes the use. `now` is simulated time in nanoseconds.
  func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool
  /// Offers a fetched object; returns whether it is resident afterwards.
  func admit(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool
  /// `lookup` at time 0.
  ///
  /// A store implements either this or the form with `now`.
  @available(*, deprecated, message: "use lookup(_:bytes:now:)")
  func lookup(_ key: SegmentKey, bytes: Int64) -> Bool
  /// `admit` at time 0.
  ///
  /// A store implements either this or the form with `now`.
  @available(*, deprecated, message: "use admit(_:bytes:now:)")
  func admit(_ key: SegmentKey, bytes: Int64) -> Bool
  /// Whether the object is resident; notes nothing.
  func contains(_ key: SegmentKey) -> Bool
  /// Sum of the sizes of the resident objects, at most the capacity: what a cache that evicts late holds above it for
  /// some seconds is not counted.
  var residentBytes: Int64 { get }
  /// Number of resident objects.
  var residentCount: Int { get }
  /// Most bytes that may be resident.
  var capacity: Int64 { get }
  /// Objects evicted so far.
  var evictions: UInt64 { get }
  /// Forgets everything, as after a failure that lost the disks.
  func removeAll()
  /// Checks all invariants.
  ///
  /// - Throws: `InvariantViolation` naming the first disagreement.
  func validate() throws(InvariantViolation)
}

/// A number for an object, as `PolicyStore` gives it.
struct NumberRecord: KeyedRecord {
  var keyWord: UInt64
  var chain: Int32
}

/// Runs any policy over segment keys: gives out dense numbers and takes them back when the policy has forgotten an
/// object.
///
/// Sendable by being owned by one site at a time.
final class PolicyStore<Policy: EvictionPolicy & ~Copyable>: ReactiveStore, PrefetchingStore, CopyableStore, VideoStore,
  @unchecked Sendable
{
  typealias Copy = @Sendable (inout Policy, borrowing Policy) -> Void
  typealias Demand = @Sendable (borrowing Policy) -> VideoDemand

  @exclusivity(unchecked) private var policy: Policy
  @exclusivity(unchecked) private var numbers = KeyedSlab<NumberRecord>()
  @exclusivity(unchecked) private var clock: Int64 = 0
  /// The time that the policy sees; it never goes back.
  @exclusivity(unchecked) private var time = ElapsedClock()
  /// The times of the last admission, and of the last one that found the content within the capacity.
  @exclusivity(unchecked) private var admissions = (last: Int64(0), lastWithRoom: Int64(0))
  @exclusivity(unchecked) private var admitted: UInt64 = 0
  private var evictedBefore: UInt64 = 0
  /// Numbers in use at which the next sweep for forgotten objects is due.
  private var sweepAt = 1024
  private let setup: PolicySetup
  let capacity: Int64
  private let copy: Copy?
  private let demand: Demand?

  init(_ setup: PolicySetup, copy: Copy? = nil, demand: Demand? = nil) throws(PolicyFailure) {
    self.copy = copy
    self.demand = demand
    policy = try Policy(setup)
    self.setup = setup
    capacity = setup.capacity
  }

  private func request(_ number: Int32, _ key: SegmentKey, _ bytes: Int64, _ now: Int64) -> CacheRequest {
    var request = CacheRequest(id: number, bytes: bytes, index: clock, key: key.rawValue)
    request.time = time.advance(to: now / 1000)
    if Policy.readsVideo {
      (request.video, request.isProbe) = (VideoSegment(key, in: setup.titles), key.isWhole && bytes == 1)
    }
    return request
  }

  var readsVideo: Bool { Policy.readsVideo }

  func preloadTitles(of keys: [SegmentKey]) { demand?(policy).preloadTitles(of: keys) }

  func sessionStarts(with key: SegmentKey, now: Int64) { policy.sessionStarts(request(-1, key, 0, now)) }

  func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool {
    clock += 1
    let number = numbers.find(key)
    if number < 0 { return false }
    return policy.lookup(request(number, key, bytes, now))
  }

  func admit(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool {
    precondition(bytes > 0, "an object has at least one byte")
    var number = numbers.find(key)
    if number >= 0 && policy.contains(number) { return true }
    if number < 0 {
      if numbers.count >= sweepAt { sweep() }
      number = numbers.insert(NumberRecord(keyWord: key.rawValue, chain: -1))
      policy.reserve(objects: Int(number) + 1)
    }
    let request = request(number, key, bytes, now)
    let stored = policy.admit(request)
    admissions.last = request.time
    // A policy that evicts late also rounds sizes up to blocks.
    if policy.residentBytes <= capacity + 2 * bytes + 65_536 { admissions.lastWithRoom = request.time }
    if stored { admitted += 1 }
    return stored
  }

  func preload(_ keys: [SegmentKey]) {
    for number in numbers.preload(keys) where number >= 0 { policy.prefetch(number) }
  }

  /// Takes back the numbers of forgotten objects; if few were found, lets the table grow by half.
  private func sweep() {
    let before = numbers.count
    for number in 0..<Int32(numbers.slotLimit) where numbers.isOccupied(number) && !policy.remembers(number) {
      numbers.remove(at: number)
    }
    if numbers.count > before - before / 4 { sweepAt = before + before / 2 }
  }

  func removeAll() {
    evictedBefore = evictions
    admitted = 0
    numbers = KeyedSlab()
    sweepAt = 1024
    // The set-up worked once, so it works again; a policy that fails here keeps its content.
    if let fresh = try? Policy(setup) { policy = fresh }
  }

  var isCopyable: Bool { copy != nil }

  func copyState(of other: any ReactiveStore) {
    guard let copy, let other = other as? PolicyStore else { preconditionFailure("stores of one policy are copied") }
    copy(&policy, other.policy)
    numbers = other.numbers.copy()
    (time, admissions) = (other.time, other.admissions)
    (clock, admitted, evictedBefore, sweepAt) = (other.clock, other.admitted, other.evictedBefore, other.sweepAt)
  }

  func contains(_ key: SegmentKey) -> Bool {
    let number = numbers.find(key)
    return number >= 0 && policy.contains(number)
  }

  /// A policy may evict late, but one that is overfull for an hour, and by as much again, shows that and breaks an invariant.
  var residentBytes: Int64 {
    let isOverdue = admissions.last - admissions.lastWithRoom > 3_600_000_000 && policy.residentBytes > 2 * capacity
    return isOverdue ? policy.residentBytes : min(policy.residentBytes, capacity)
  }

  var residentCount: Int { policy.residentCount }
  var evictions: UInt64 { evictedBefore + admitted - UInt64(policy.residentCount) }

  func validate() throws(InvariantViolation) {
    try numbers.validate()
    try policy.validate()
  }
}

extension PolicyStore where Policy == NginxPolicy {
  var keyZoneUse: KeyZoneUse { policy.keyZoneUse }

  func setPrefilling(_ isPrefilling: Bool) { policy.isPrefilling = isPrefilling }

  func wouldAdmit(_ key: SegmentKey, earlierMisses: Int) -> Bool {
    policy.wouldAdmit(numbers.find(key), after: earlierMisses + 1)
  }
}
