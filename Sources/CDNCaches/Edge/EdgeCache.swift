/// How an edge site chooses what it stores.
@usableFromInline package enum EdgePolicy: Sendable {
  /// Store what is asked for, evict the least recently used object.
  case lru
  /// Titles placed ahead of demand fill `pinnedShare` (0...1] of the capacity; what remains of it is an LRU share
  /// filled by misses. With a share of 1 a miss is never stored.
  case hotTitlePlacement(pinnedShare: Double)
  /// Store what is asked for under any policy of the registry, behind an admission rule. `lru` without a rule is the
  /// same as the case `lru`, which takes less memory.
  case replacement(PolicyChoice, admission: AdmissionChoice)

  /// How placement is chosen on the command line and in scenarios.
  package static let placement = PolicyDescription(
    "hot-title-placement", "files placed ahead of demand by expected bytes served per stored byte",
    source: "Netflix Open Connect: proactive fill of its appliances",
    parameters: [
      PolicyParameter("pinned-share", .number(0.001...1), default: "1", "share of the capacity for placed files")
    ])

  /// The bytes of a capacity that are set apart for placed files.
  package func pinnedBytes(of capacity: Int64) -> Int64 {
    guard case .hotTitlePlacement(let share) = self else { return 0 }
    precondition(share > 0 && share <= 1, "the pinned share lies in (0, 1]")
    return Int64(Double(capacity) * share)
  }

  /// The name in tables and scenarios.
  var name: String {
    switch self {
    case .lru: "lru"
    case .hotTitlePlacement: EdgePolicy.placement.name
    case .replacement(let choice, _): choice.entry.description.name
    }
  }
}

/// The cache of one edge site: a pinned share of placed titles beside a reactive share.
///
/// ```
/// switch cache.lookup(key, bytes: size) {
/// case let outcome where outcome.isHit: serve()
/// default: fetch, and when it has arrived: cache.admit(key, bytes: size)
/// }
/// ```
///
/// `lookup` counts; `admit` may come later, when the fetch has arrived, or never.
///
/// - Complexity: O(1) expected a request.
@frozen
@usableFromInline package struct EdgeCache: ~Copyable, Sendable {
  @usableFromInline var reactive: LRUCache
  @usableFromInline var seen: SeenSegments
  @usableFromInline let tracksMissCauses: Bool
  @usableFromInline let storesOnMiss: Bool
  /// The reactive share where it is not the built-in LRU.
  @usableFromInline let other: (any ReactiveStore)?
  @usableFromInline let admission: EdgeAdmission?
  /// The placed titles; the owner fills and changes them.
  @usableFromInline package var placed: PlacedTitles
  /// The first segments of files that are kept for good; the owner fills it.
  @usableFromInline package var prefixes = PlacedPrefixes()
  /// Requests and bytes by outcome.
  @usableFromInline var counters = EdgeCounters()
  /// The policy.
  let policy: EdgePolicy
  /// Bytes that placed titles may take.
  package let pinnedCapacityBytes: Int64
  /// Bytes that prefixes may take.
  package let prefixCapacityBytes: Int64
  @usableFromInline var written: Int64 = 0
  /// The reactive share sees one in so many segments, with as small a part of its capacity.
  @usableFromInline let sampleRate: Int64
  @usableFromInline let prefetching: (any PrefetchingStore)?
  /// The reactive share, if its policy reads the video.
  @usableFromInline let video: (any VideoStore)?

  /// An empty cache.
  ///
  /// Without `tracksMissCauses` every miss of an object that could be stored counts as a capacity miss, which saves
  /// the memory of what was ever offered (about half a byte a segment). `prefixShare` of the capacity, in 0...1, is
  /// set apart for prefixes; the policy has the rest, and sizes its tables for objects of a megabyte.
  ///
  /// - Throws: `PolicyFailure` if a policy of the registry cannot work with this capacity.
  init(
    _ policy: EdgePolicy, capacityBytes wholeBytes: Int64, prefixShare: Double = 0, tracksMissCauses: Bool = true,
    seed: UInt64 = 0
  ) throws(PolicyFailure) {
    try self.init(
      policy, capacityBytes: wholeBytes, prefixShare: prefixShare, tracksMissCauses: tracksMissCauses,
      load: CacheLoad(), seed: seed)
  }

  /// The same for a known load.
  ///
  /// - Parameter makeLRU: makes a reactive share of a capacity, in place of the built-in LRU.
  package init(
    _ policy: EdgePolicy, capacityBytes wholeBytes: Int64, prefixShare: Double, tracksMissCauses: Bool = true,
    load: CacheLoad, seed: UInt64, makeLRU: (Int64) -> (any ReactiveStore)? = { _ in nil }
  ) throws(PolicyFailure) {
    precondition(wholeBytes >= 0, "a capacity is not negative")
    precondition(prefixShare >= 0 && prefixShare <= 1, "the share of prefixes lies in 0...1")
    let prefixBytes = prefixShare > 0 ? Int64(Double(wholeBytes) * prefixShare) : 0
    let pinnedBytes = policy.pinnedBytes(of: wholeBytes - prefixBytes)
    let reactiveBytes = (wholeBytes - prefixBytes - pinnedBytes) / Int64(load.sampleRate)
    var store: (any ReactiveStore)?
    var rule: EdgeAdmission?
    if case .replacement(let choice, let admission) = policy {
      var setup = PolicySetup(
        capacity: reactiveBytes, objects: load.objects(in: reactiveBytes), arguments: choice.arguments, seed: seed)
      (setup.requestWeight, setup.titles, setup.pluginFailure) = (
        Double(load.sampleRate), load.titles, load.pluginFailure
      )
      setup.audio = load.audio
      store = try choice.entry.makeStore(setup)
      if let entry = admission.entry {
        var ruleSetup = AdmissionSetup(capacity: reactiveBytes, arguments: admission.arguments, seed: seed)
        ruleSetup.sample = setup.nameSample
        rule = EdgeAdmission(try entry.make(ruleSetup))
      }
    } else {
      store = makeLRU(reactiveBytes)
    }
    self.policy = policy
    self.tracksMissCauses = tracksMissCauses
    sampleRate = Int64(load.sampleRate)
    prefixCapacityBytes = prefixBytes
    pinnedCapacityBytes = pinnedBytes
    storesOnMiss = wholeBytes - prefixBytes > pinnedBytes
    other = store
    prefetching = store as? any PrefetchingStore
    video = (store as? any VideoStore).flatMap { $0.readsVideo ? $0 : nil }
    admission = rule
    placed = PlacedTitles()
    seen = SeenSegments(numbers: load.bitmapNumbers(for: reactiveBytes))
    reactive = LRUCache(capacityBytes: store == nil ? reactiveBytes : 0)
  }

  /// Bytes that the reactive share may take.
  @inlinable
  var reactiveCapacityBytes: Int64 { other.map { $0.capacity } ?? reactive.capacityBytes }

  /// Looks a requested object up, counts the outcome, and marks it as used.
  ///
  /// - Parameter now: simulated time in nanoseconds, which some policies follow.
  @inlinable
  mutating func lookup(_ key: SegmentKey, bytes: Int64, now: Int64 = 0) -> EdgeOutcome {
    let outcome = find(key, bytes: bytes, now: now)
    counters.count(outcome, bytes: bytes)
    return outcome
  }

  @inlinable @inline(__always)
  mutating func find(_ key: SegmentKey, bytes: Int64, now: Int64) -> EdgeOutcome {
    if placed.contains(key) || prefixes.contains(key) { return .pinnedHit }
    if !storesOnMiss { return .notPlacedMiss }
    let (key, name) = (dense(key), name(of: key))
    let hit = other?.lookup(name, bytes: bytes, now: now) ?? reactive.lookup(key)
    if let admission { admission.observe(key, bytes: bytes, hit: hit) }
    return hit ? .reactiveHit : cause(ofMissing: key, bytes: bytes)
  }

  @inlinable @inline(__always)
  func cause(ofMissing key: SegmentKey, bytes: Int64) -> EdgeOutcome {
    if bytes > reactiveCapacityBytes { return .oversizeMiss }
    return tracksMissCauses ? seen.state(of: key).cause : .capacityMiss
  }

  /// What a request for `key` would find if the reactive share held it just when it holds `standIn`; changes nothing.
  ///
  /// - Parameter findsCause: without it, every miss of the reactive share is a capacity miss, which saves a lookup.
  ///
  /// It changes nothing, but without `mutating` the compiler copies the whole cache for each call through a pointer.
  mutating func peek(_ key: SegmentKey, standIn: SegmentKey, findsCause: Bool) -> EdgeOutcome {
    if placed.contains(key) || prefixes.contains(key) { return .pinnedHit }
    if !storesOnMiss { return .notPlacedMiss }
    return holds(standIn)
      ? .reactiveHit : findsCause ? cause(ofMissing: dense(standIn), bytes: 1) : .capacityMiss
  }

  /// Whether a missed object would be stored, after so many misses that the cache has not seen yet; changes nothing.
  func wouldStore(_ key: SegmentKey, bytes: Int64, earlierMisses: Int) -> Bool {
    storesOnMiss && bytes <= reactiveCapacityBytes
      && admission?.wouldAdmit(dense(key), bytes: bytes, earlierMisses: earlierMisses) ?? true
      && nginx?.wouldAdmit(dense(key), earlierMisses: earlierMisses) ?? true
  }

  /// The reactive share if it is nginx, which does its own admission.
  var nginx: PolicyStore<NginxPolicy>? { other.flatMap { $0 as AnyObject as? PolicyStore<NginxPolicy> } }

  /// Offers a fetched object to the reactive share.
  ///
  /// - Parameter now: simulated time in nanoseconds, which some policies follow.
  /// - Returns: whether it is stored now.
  @discardableResult
  mutating func admit(_ key: SegmentKey, bytes: Int64, now: Int64 = 0) -> Bool {
    offer(key, bytes: bytes, through: admission, now: now)
  }

  /// Stores initial content, which neither the admission rule nor nginx's `min-uses` applies to.
  package mutating func prefill(_ key: SegmentKey, bytes: Int64) {
    let nginx = nginx
    nginx?.setPrefilling(true)
    _ = offer(key, bytes: bytes, through: nil, now: 0)
    nginx?.setPrefilling(false)
  }

  @inline(__always)
  mutating func offer(_ key: SegmentKey, bytes: Int64, through admission: EdgeAdmission?, now: Int64) -> Bool {
    if !storesOnMiss || placed.contains(key) || prefixes.contains(key) { return false }
    let (key, name) = (dense(key), name(of: key))
    let stored: Bool
    if let other {
      if other.contains(name) { return true }
      stored = (admission?.admits(key, bytes: bytes) ?? true) && other.admit(name, bytes: bytes, now: now)
    } else {
      if reactive.contains(key) { return true }
      stored = reactive.admit(key, bytes: bytes)
      reactive.prefetchEviction()
    }
    if tracksMissCauses { seen.note(key, refused: !stored) }
    if stored { written += bytes }
    return stored
  }

  /// Whether a request would be a hit; counts nothing and touches nothing.
  func contains(_ key: SegmentKey) -> Bool {
    placed.contains(key) || prefixes.contains(key) || holds(key)
  }

  @inline(__always)
  func holds(_ key: SegmentKey) -> Bool { other?.contains(name(of: key)) ?? reactive.contains(dense(key)) }

  /// The name of a segment in the reactive share; a policy that reads the video needs its true position.
  @inlinable @inline(__always)
  func name(of key: SegmentKey) -> SegmentKey { video == nil ? dense(key) : key }

  /// The name of a sampled segment in the tables: the samples of a file are numbered in a row, after the file's own key.
  ///
  /// The tables are compact and local for neighbouring keys.
  @inlinable @inline(__always)
  func dense(_ key: SegmentKey) -> SegmentKey { Self.dense(key, sampleRate: sampleRate) }

  @inlinable @inline(__always)
  static func dense(_ key: SegmentKey, sampleRate: Int64) -> SegmentKey {
    guard sampleRate > 1 else { return key }
    let number = key.isWhole ? 0 : UInt32(truncatingIfNeeded: key.segment) / UInt32(truncatingIfNeeded: sampleRate) &+ 1
    return SegmentKey(rawValue: key.rawValue & ~0xFF_FFFF | UInt64(number))
  }

  /// Starts to load what `admit` will read first; like `peek`, it is mutating to avoid a copy.
  mutating func prefetchAdmission(of key: SegmentKey) {
    guard storesOnMiss else { return }
    if other == nil { reactive.slab.prefetch(bucketOf: dense(key)) }
    if tracksMissCauses { seen.prefetch(dense(key)) }
  }

  /// Loads what a request for each key will read, and keeps the keys that may miss.
  mutating func preloadRequests(_ keys: inout [SegmentKey]) {
    guard storesOnMiss else { return keys.removeAll { placed.contains($0) } }
    let names = names(of: keys)
    if let prefetching {
      prefetching.preload(names)
    } else {
      Self.keepMisses(of: &keys, slots: reactive.preloadLookups(names))
    }
    if !keys.isEmpty { seen.preload(sampleRate > 1 ? keys.map { dense($0) } : keys) }
  }

  private func names(of keys: [SegmentKey]) -> [SegmentKey] {
    Array(unsafeUninitializedCapacity: keys.count) { names, count in
      for index in keys.indices { names.initializeElement(at: index, to: name(of: keys[index])) }
      count = keys.count
    }
  }

  private static func keepMisses(of keys: inout [SegmentKey], slots: [Int32]) {
    var misses = 0
    for (index, slot) in slots.enumerated() {
      keys[misses] = keys[index]
      misses &+= slot < 0 ? 1 : 0
    }
    keys.removeLast(keys.count - misses)
  }

  /// Loads what a `peek` of each key will read; returns the keys that may miss.
  func preload(_ keys: [SegmentKey]) -> [SegmentKey] {
    guard storesOnMiss, other == nil else {
      prefetching?.preload(names(of: keys))
      return keys.filter { !contains($0) }
    }
    var keys = keys
    Self.keepMisses(of: &keys, slots: reactive.slab.preload(names(of: keys)))
    return keys
  }

  /// Drops everything, as after a failure that lost the disks.
  ///
  /// Placed titles come back only where a forecaster fills the cache anew, and prefixes do not.
  mutating func loseContent() {
    reactive.removeAll()
    other?.removeAll()
    placed = PlacedTitles()
    prefixes = PlacedPrefixes()
  }

  /// Whether `copyState` works: not with an admission rule, and not with every policy.
  package var isCopyable: Bool {
    admission == nil && (other == nil || (other as? any CopyableStore)?.isCopyable == true)
  }

  /// Takes over the content of a cache with the same settings.
  mutating func copyState(of original: borrowing EdgeCache) {
    reactive.copyState(of: original.reactive)
    seen.copyState(of: original.seen)
    if let store = original.other { (other as? any CopyableStore)?.copyState(of: store) }
    (placed, prefixes, counters, written) = (original.placed, original.prefixes, original.counters, original.written)
  }

  /// Bytes stored: placed, prefixes and reactive.
  var residentBytes: Int64 {
    placed.storedBytes + prefixes.storedBytes + (other?.residentBytes ?? reactive.residentBytes) * sampleRate
  }

  /// Objects evicted from the reactive share so far.
  var evictions: UInt64 { other?.evictions ?? reactive.evictions }

  /// Bytes written to the reactive share so far.
  var reactiveWrittenBytes: Int64 { written }

  /// Checks the shares and their limits.
  ///
  /// - Throws: `InvariantViolation` naming the first disagreement.
  func validate() throws(InvariantViolation) {
    if let other { try other.validate() } else { try reactive.validate() }
    if prefixes.storedBytes > prefixCapacityBytes {
      throw InvariantViolation("\(prefixes.storedBytes) bytes of prefixes in a share of \(prefixCapacityBytes)")
    }
    if placed.storedBytes > pinnedCapacityBytes {
      throw InvariantViolation("\(placed.storedBytes) bytes placed in a share of \(pinnedCapacityBytes)")
    }
  }
}

/// An admission rule as a site holds it: owned by one site at a time.
@usableFromInline
final class EdgeAdmission: @unchecked Sendable {
  private let rule: any AdmissionRule
  private var clock: Int64 = 0

  private let predictable: (any PredictableAdmission)?

  init(_ rule: any AdmissionRule) { (self.rule, predictable) = (rule, rule as? any PredictableAdmission) }

  @usableFromInline
  func observe(_ key: SegmentKey, bytes: Int64, hit: Bool) {
    clock += 1
    rule.observe(CacheRequest(id: 0, bytes: bytes, index: clock, key: key.rawValue), hit: hit)
  }

  @usableFromInline
  func admits(_ key: SegmentKey, bytes: Int64) -> Bool {
    rule.admits(CacheRequest(id: 0, bytes: bytes, index: clock, key: key.rawValue))
  }

  func wouldAdmit(_ key: SegmentKey, bytes: Int64, earlierMisses: Int) -> Bool {
    let request = CacheRequest(id: 0, bytes: bytes, index: clock, key: key.rawValue)
    return predictable?.wouldAdmit(request, earlierMisses: earlierMisses) ?? true
  }
}
