/// A cache of segments under some policy, as an edge site holds it.
///
/// A class for each site, not for each object: one dynamic call a request, next to which the cache misses of the
/// lookup itself weigh far more.
@usableFromInline package protocol ReactiveStore: AnyObject, Sendable {
  /// Whether the object is resident; if so the policy notes the use. `now` is simulated time in nanoseconds.
  func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool
  /// Offers a fetched object; returns whether it is resident afterwards.
  func admit(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool
  /// Whether the object is resident; notes nothing.
  func contains(_ key: SegmentKey) -> Bool
  /// Sum of the sizes of the resident objects, at most the capacity: what a cache that evicts late holds above it for
  /// some seconds is not counted.
  var residentBytes: Int64 { get }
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
  LogStore, @unchecked Sendable
{
  typealias Copy = @Sendable (inout Policy, borrowing Policy) -> Void
  typealias Demand = @Sendable (borrowing Policy) -> VideoDemand
  /// Calls `serveEach`; the compiler specialises such a closure for the policy, but not the methods of a protocol.
  typealias Loop = @Sendable (PolicyStore, StoreLog, EdgeAdmission?) -> Void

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
  private let loop: Loop

  init(_ setup: PolicySetup, copy: Copy?, demand: Demand?, loop: @escaping Loop) throws(PolicyFailure) {
    self.loop = loop
    self.copy = copy
    self.demand = demand
    policy = try Policy(setup)
    self.setup = setup
    capacity = setup.capacity
  }

  private func request(_ number: Int32, _ key: SegmentKey, _ bytes: Int64, _ now: Int64) -> CacheRequest {
    request(number, key, bytes, now, video: VideoSegment(key, in: setup.titles))
  }

  @inline(always)
  private func request(
    _ number: Int32, _ key: SegmentKey, _ bytes: Int64, _ now: Int64, video: @autoclosure () -> VideoSegment
  ) -> CacheRequest {
    var request = CacheRequest(id: number, bytes: bytes, index: clock, key: key.rawValue)
    request.time = time.advance(to: now / 1000)
    if Policy.readsVideo {
      request.video = video()
      request.isProbe = key.isWhole && bytes == 1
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
    let number = numbers.find(key)
    if number >= 0 && policy.contains(number) { return true }
    return offer(request(number < 0 ? newNumber(for: key) : number, key, bytes, now))
  }

  @inline(always)
  private func newNumber(for key: SegmentKey) -> Int32 {
    if numbers.count >= sweepAt { sweep() }
    let number = numbers.insert(NumberRecord(keyWord: key.rawValue, chain: -1))
    policy.reserve(objects: Int(number) + 1)
    return number
  }

  @inline(always)
  private func offer(_ request: CacheRequest) -> Bool {
    let stored = policy.admit(request)
    admissions.last = request.time
    // A policy that evicts late also rounds sizes up to blocks.
    if policy.residentBytes <= capacity + 2 * request.bytes + 65_536 { admissions.lastWithRoom = request.time }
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

  var evictions: UInt64 { evictedBefore + admitted - UInt64(policy.residentCount) }

  func validate() throws(InvariantViolation) {
    try numbers.validate()
    try policy.validate()
  }
}

// MARK: - Whole logs

extension PolicyStore where Policy: ~Copyable {
  func serve(_ log: StoreLog, admission: EdgeAdmission?) { loop(self, log, admission) }

  func serveEach(_ log: StoreLog, admission: EdgeAdmission?) {
    let demand = demand?(policy)
    var nextStart = 0
    for index in 0...log.requests.count {
      while Policy.readsVideo, nextStart < log.starts.count, log.starts[nextStart].nextRequest <= log.firstIndex + index
      {
        if nextStart.isMultiple(of: VideoDemand.prefetchBatch) {
          demand?.prefetchTitles(of: log.starts, after: nextStart)
        }
        let start = log.starts[nextStart]
        // A `VideoDemand` counts sessions without the lengths of their titles, which would be loaded from memory.
        let video = demand == nil ? VideoSegment(start.key, in: setup.titles) : VideoSegment(start.key, in: nil)
        policy.sessionStarts(request(-1, start.key, 0, start.now, video: video))
        nextStart += 1
      }
      guard index < log.requests.count else { break }
      prefetch(after: index, in: log)
      if log.results[index] != .pinned { log.results[index] = serve(log.requests[index], admission: admission) }
    }
  }

  /// As `EdgeCache.name`.
  @inline(always)
  private func name(of entry: NumberedRequest) -> SegmentKey { Policy.readsVideo ? entry.key : entry.denseKey }

  @inline(always)
  private func prefetch(after index: Int, in log: StoreLog) {
    numbers.prefetch(bucketOf: name(of: log.request(after: index, stages: 3)))
    guard numbers.count > 0 else { return }
    let far = max(0, numbers.firstSlot(inChainOf: name(of: log.request(after: index, stages: 2))))
    numbers.prefetch(slot: far)
    policy.prefetch(far)
    let near = max(0, numbers.firstSlot(inChainOf: name(of: log.request(after: index, stages: 1))))
    numbers.prefetch(slot: numbers[near].chain)
    policy.prefetchNeighbours(of: near)
  }

  @inline(always)
  private func serve(_ entry: NumberedRequest, admission: EdgeAdmission?) -> StoreLog.Result {
    clock += 1
    let name = name(of: entry)
    var video = VideoSegment(name, in: nil)
    video.segments = entry.segments
    video.segmentSeconds = entry.segmentSeconds
    var number = numbers.find(name)
    let isHit = number >= 0 && policy.lookup(request(number, name, entry.bytes, entry.now, video: video))
    admission?.observe(entry.denseKey, bytes: entry.bytes, hit: isHit)
    if isHit { return .hit }
    if number >= 0, policy.contains(number) { return .missed }
    if admission?.admits(entry.denseKey, bytes: entry.bytes) == false { return .refused }
    if number < 0 { number = newNumber(for: name) }
    return offer(request(number, name, entry.bytes, entry.now, video: video)) ? .stored : .refused
  }
}

extension PolicyStore where Policy == NginxPolicy {
  var keyZoneUse: KeyZoneUse { policy.keyZoneUse }

  func setPrefilling(_ isPrefilling: Bool) { policy.isPrefilling = isPrefilling }

  func wouldAdmit(_ key: SegmentKey, earlierMisses: Int) -> Bool {
    policy.wouldAdmit(numbers.find(key), after: earlierMisses + 1)
  }
}
