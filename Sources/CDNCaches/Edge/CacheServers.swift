/// What the servers of a site answered to a request.
@frozen
@usableFromInline package struct CacheAnswer: Sendable, BitwiseCopyable {
  /// Hit or miss, and why.
  @usableFromInline package var outcome: EdgeOutcome
  /// The server that took the request; `noServer` if all are down.
  package var server: UInt8 = 0
  /// Whether a hit was served from memory.
  package var isInMemory = false
  /// Whether a hit must be confirmed by the tier above before it is served.
  package var isStale = false

  /// The server of a request that none took.
  @inlinable
  package static var noServer: UInt8 { .max }

  @inlinable
  init(_ outcome: EdgeOutcome) { self.outcome = outcome }

  /// The answer to a request whose server is down.
  package static var unserved: CacheAnswer {
    var answer = CacheAnswer(.healthMiss)
    answer.server = noServer
    return answer
  }
}

/// The cache servers of one site: consistent hashing with bounded loads in front of an `EdgeCache` a server, memory
/// before their disks, and times to live.
///
/// ```
/// request -> ring -> server: disk -- hit --> memory, fresh? -> serve | read disk | confirm with the tier above
///                               '-- miss -> fetch, then admit
/// ```
///
/// A request that the bound sends past the server that holds its object is a miss by health unless the next server
/// has it too (Mirrokni, Thorup, Zadimoghaddam, Consistent hashing with bounded loads, SODA 2018).
///
/// - Complexity: O(1) expected a request with one server, O(log points of the ring) with more.
@usableFromInline package struct CacheServers: ~Copyable, @unchecked Sendable {
  @usableFromInline let caches: UnsafeMutablePointer<EdgeCache>
  /// Whether there is one server, up, without memory and without times to live.
  @usableFromInline var isPlain: Bool
  private let memories: UnsafeMutablePointer<MemoryCopies>?
  private var ring: ServerRing
  private var wholeRing: ServerRing
  /// For each server, the share of the recent requests for its objects that the load bound sent to another.
  private var spillShares: [Double]
  private var freshness = FreshnessTable()
  private var freshnessLimit = 1_024
  /// When the initial content was there, in nanoseconds; a history makes it negative.
  package var prefillTime: Int64 = 0
  private let equipment: CacheEquipment
  /// Servers, up or down.
  package let count: Int
  /// Requests and bytes that were served from memory.
  private(set) var memoryHits = EdgeCounters.Tally()
  /// Requests that no server could take.
  var unserved = EdgeCounters()
  /// Objects that had been evicted when the counters were restarted.
  private var earlierEvictions: Int64 = 0

  /// The servers of a site; `makeCache` makes the cache of one, given its share.
  ///
  /// - Throws: what `makeCache` throws.
  package init(
    _ equipment: CacheEquipment, seed: UInt64,
    makeCache: (ServerShare) throws(PolicyFailure) -> EdgeCache
  ) throws(PolicyFailure) {
    precondition(equipment.servers >= 1 && equipment.servers <= 250, "a site has between 1 and 250 servers")
    let ring = ServerRing(servers: equipment.servers, seed: seed)
    caches = .allocate(capacity: equipment.servers)
    for server in 0..<equipment.servers {
      do throws(PolicyFailure) {
        let cache = try makeCache(ServerShare(server: server, ring: ring, spread: equipment.spread))
        (caches + server).initialize(to: cache)
      } catch {
        caches.deinitialize(count: server)
        caches.deallocate()
        throw error
      }
    }
    count = equipment.servers
    self.equipment = equipment
    self.ring = ring
    wholeRing = ring
    spillShares = Array(repeating: 0, count: count)
    if equipment.memoryBytes > 0 {
      let memories = UnsafeMutablePointer<MemoryCopies>.allocate(capacity: count)
      for server in 0..<count {
        (memories + server).initialize(
          to: MemoryCopies(
            capacityBytes: equipment.memoryBytes / Int64(count), promotionHits: equipment.promotionHits))
      }
      self.memories = memories
    } else {
      memories = nil
    }
    isPlain = count == 1 && memories == nil && equipment.timeToLive == nil
  }

  deinit {
    caches.deinitialize(count: count)
    caches.deallocate()
    memories?.deinitialize(count: count)
    memories?.deallocate()
  }

  /// The number of requests over which a share of spilled requests is averaged.
  private static let spillMemory = 64.0

  // MARK: - Requests

  /// Looks a requested object up at the server that takes the request, counts the outcome, and marks it as used.
  ///
  /// - Parameter now: simulated time in nanoseconds.
  @inlinable
  package mutating func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> CacheAnswer {
    isPlain ? CacheAnswer(caches[0].lookup(key, bytes: bytes, now: now)) : find(key, bytes: bytes, now: now)
  }

  @usableFromInline
  mutating func find(_ key: SegmentKey, bytes: Int64, now: Int64) -> CacheAnswer {
    guard let found = takers(of: key) else {
      unserved.count(.healthMiss, bytes: bytes)
      return .unserved
    }
    let (holder, server) = found
    spillShares[holder] += ((holder == server ? 0 : 1) - spillShares[holder]) / Self.spillMemory
    var outcome = caches[server].find(key, bytes: bytes, now: now)
    if !outcome.isHit, holder != server, caches[holder].contains(key) { outcome = .healthMiss }
    if outcome == .reactiveHit, needsRefetch(key, now: now) { outcome = .capacityMiss }
    caches[server].counters.count(outcome, bytes: bytes)
    var answer = CacheAnswer(outcome)
    answer.server = UInt8(server)
    if let memories {
      if !outcome.isHit {
        memories[server].drop(key)
      } else if memories[server].lookup(key) {
        answer.isInMemory = true
        memoryHits.requests += 1
        memoryHits.bytes += bytes
      } else if fitsMemory(key, bytes: bytes) {
        memories[server].foundOnDisk(key, bytes: bytes)
      }
    }
    answer.isStale = outcome == .reactiveHit && !isFresh(key, now: now)
    return answer
  }

  /// Whether an object is below the cutoff of the memory.
  package func fitsMemory(_ key: SegmentKey, bytes: @autoclosure () -> Int64) -> Bool {
    equipment.memoryCutoff == .max
      || bytes() / Int64(equipment.audio.weight(ofFile: key.representation)) < equipment.memoryCutoff
  }

  /// What a request for `key` would find if it fared as `standIn` does, which is a key of the same file; changes nothing.
  ///
  /// Placed files and prefixes are looked up by `key` itself. The request spills to the next server as often as recent
  /// ones did.
  ///
  /// It is mutating only so that callers do not copy the servers.
  package mutating func peek(_ key: SegmentKey, standIn: SegmentKey, findsCause: Bool, now: Int64) -> CacheAnswer {
    if isPlain { return CacheAnswer(caches[0].peek(key, standIn: standIn, findsCause: findsCause)) }
    guard let (holder, server) = likelyTakers(of: standIn, now: now) else { return .unserved }
    var answer = CacheAnswer(caches[server].peek(key, standIn: standIn, findsCause: findsCause))
    if !answer.outcome.isHit, holder != server, caches[holder].contains(standIn) { answer.outcome = .healthMiss }
    if answer.outcome == .reactiveHit, needsRefetch(standIn, now: now) { answer.outcome = .capacityMiss }
    answer.server = UInt8(server)
    answer.isInMemory = answer.outcome.isHit && memories?[server].contains(standIn) == true
    answer.isStale = answer.outcome == .reactiveHit && !isFresh(standIn, now: now)
    return answer
  }

  /// Whether a missed object would be stored, after so many misses that the cache has not seen yet; changes nothing.
  package func wouldStore(_ key: SegmentKey, bytes: Int64, earlierMisses: Int) -> Bool {
    holder(of: key).map { caches[$0].wouldStore(key, bytes: bytes, earlierMisses: earlierMisses) } ?? false
  }

  /// Prepares for a request for each key, which then does not wait for memory; keeps the keys that may miss.
  package mutating func preloadRequests(_ keys: inout [SegmentKey]) {
    if count == 1 { caches[0].preloadRequests(&keys) }
  }

  /// Prepares for storing a segment, which then waits less for memory.
  package mutating func prefetchAdmission(of key: SegmentKey) { if count == 1 { caches[0].prefetchAdmission(of: key) } }

  /// Whether the policy wants to be told of sessions.
  package var readsVideo: Bool { caches[0].video != nil }

  /// Prepares such a policy for the sessions and requests of some segments.
  package func preloadTitles(of keys: [SegmentKey]) {
    for server in 0..<count { caches[server].video?.preloadTitles(of: keys) }
  }

  /// Tells every server that a session starts with a segment.
  ///
  /// As a mutating method it is called without a copy of the servers.
  package mutating func sessionStarts(with key: SegmentKey, now: Int64) {
    for server in 0..<count { caches[server].video?.sessionStarts(with: key, now: now) }
  }

  package var hasPlugin: Bool { caches[0].hasPlugin }

  /// See `EdgeCache.expect`; no server may have requests in flight.
  package func expect(_ coming: [ExpectedRequest]) {
    let servers = coming.map { takers(of: $0.key)?.taker }
    for server in 0..<count {
      caches[server].expect(zip(coming, servers).filter { $0.bytes == nil || $1 == server }.map(\.0))
    }
  }

  /// Prepares for a `peek` of each key, which then does not wait for memory; returns the keys that may miss.
  package func preload(_ keys: [SegmentKey]) -> [SegmentKey] { count == 1 ? caches[0].preload(keys) : keys }

  /// The length of the prefixes that are kept, in segments.
  package var prefixSegments: Int { caches[0].prefixes.segments }

  /// The server that holds an object, and the one that takes a request for it; nil if all are down.
  private func takers(of key: SegmentKey) -> (holder: Int, taker: Int)? {
    if count == 1 { return ring.upCount == 1 ? (0, 0) : nil }
    if equipment.replicaShare > 0, let server = leastLoadedCopy(of: key) {
      return (server, server)
    }
    return ring.servers(for: name(of: key), loadFactor: equipment.loadFactor)
  }

  /// The same at a time whose loads are not known.
  private func likelyTakers(of key: SegmentKey, now: Int64) -> (holder: Int, taker: Int)? {
    guard count > 1, equipment.replicaShare == 0 || leastLoadedCopy(of: key) == nil else { return takers(of: key) }
    let draw = Double(XXH64.hash(key.rawValue, seed: UInt64(bitPattern: now)) >> 11) * 0x1p-53
    return ring.servers(for: name(of: key)) { draw < spillShares[$0] }
  }

  /// Of the servers on which an object is placed, the one with the fewest requests in flight, then the fewest bytes asked of
  /// it so far; nil if none has room.
  private func leastLoadedCopy(of key: SegmentKey) -> Int? {
    var best: Int?
    for server in 0..<count where ring.isUp(server) && caches[server].placed.contains(key) {
      guard let known = best else {
        best = server
        continue
      }
      let (load, least) = (ring.load(of: server), ring.load(of: known))
      if load < least || (load == least && requestedBytes(of: server) < requestedBytes(of: known)) { best = server }
    }
    return best.flatMap { ring.hasRoom(on: $0, loadFactor: equipment.loadFactor) ? $0 : nil }
  }

  /// Offers a fetched object to a server.
  ///
  /// - Parameters:
  ///   - server: the one that took the request, or nil for the one that the object belongs to.
  ///   - now: simulated time in nanoseconds.
  /// - Returns: whether it is stored now.
  @discardableResult
  package mutating func admit(_ key: SegmentKey, bytes: Int64, to server: Int? = nil, now: Int64) -> Bool {
    if isPlain { return caches[0].admit(key, bytes: bytes, now: now) }
    guard let server = server ?? holder(of: key), ring.isUp(server) else { return false }
    if needsRefetch(key, now: now), caches[server].holds(key) { caches[server].written += bytes }
    let stored = caches[server].admit(key, bytes: bytes, now: now)
    if stored { confirm(key, now: now) }
    return stored
  }

  /// Whether a request would be a hit at the server that the object belongs to; counts nothing and touches nothing.
  package func contains(_ key: SegmentKey) -> Bool { holder(of: key).map { caches[$0].contains(key) } ?? false }

  /// Whether any server that is up stores an object.
  package func isStored(_ key: SegmentKey) -> Bool {
    (0..<count).contains { ring.isUp($0) && caches[$0].contains(key) }
  }

  /// The server that an object belongs to; `nil` if all are down.
  package func holder(of key: SegmentKey) -> Int? {
    count == 1 ? (ring.upCount == 1 ? 0 : nil) : ring.server(for: name(of: key))
  }

  private func name(of key: SegmentKey) -> SegmentKey { equipment.spread.key(for: key) ?? key }

  // MARK: - Loads and failures

  /// Notes that a server has begun to work on a request.
  package mutating func begin(on server: Int) { if count > 1 { ring.start(on: server) } }

  /// Notes that a server is done with a request.
  package mutating func end(on server: Int) { if count > 1 { ring.end(on: server) } }

  /// Takes a server down or up.
  ///
  /// What it stored is there again when it comes back, unless `losesContent`.
  package mutating func setUp(_ isUp: Bool, server: Int, losesContent: Bool) {
    ring.setUp(isUp, server: server)
    if losesContent { caches[server].loseContent() }
    memories?[server].removeAll()
    isPlain = count == 1 && memories == nil && equipment.timeToLive == nil && ring.upCount == 1
  }

  /// What of the site's files belongs on a server when all are up.
  package func share(of server: Int) -> ServerShare {
    ServerShare(server: server, ring: wholeRing, spread: equipment.spread)
  }

  /// On how many of the servers each file may be placed; `nil` where it is one.
  package func copies(of candidates: [PlacementCandidate]) -> [Int]? {
    equipment.copies(of: candidates, serverBytes: pinnedCapacityBytes(of: 0))
  }

  /// Whether a server is up.
  package func isUp(_ server: Int) -> Bool { ring.isUp(server) }

  // MARK: - Placed files

  /// The files that are placed on a server.
  package func placed(on server: Int) -> PlacedTitles { caches[server].placed }

  /// Bytes that placed files may take on a server.
  package func pinnedCapacityBytes(of server: Int) -> Int64 { caches[server].pinnedCapacityBytes }

  /// Places a file on a server; returns whether it is new there.
  package mutating func place(_ file: SegmentKey, bytes: Int64, on server: Int) -> Bool {
    caches[server].placed.place(file, bytes: bytes)
  }

  /// Takes a placed file off a server.
  package mutating func withdraw(_ file: SegmentKey, bytes: Int64, from server: Int) {
    caches[server].placed.withdraw(file, bytes: bytes)
  }

  /// Servers that are up.
  package var upCount: Int { ring.upCount }

  // MARK: - Times to live

  /// The tier above has confirmed an object, or it was just fetched: its time begins anew.
  package mutating func confirm(_ key: SegmentKey, now: Int64) {
    guard let timeToLive = equipment.timeToLive else { return }
    freshness.store(key, now: now, timeToLive: timeToLive)
    guard freshness.count > freshnessLimit else { return }
    // Evicted objects leave their times behind; forgetting them now and then costs a step an object on average.
    let (caches, count) = (caches, count)
    freshness.forgetAll { key in (0..<count).contains { caches[$0].contains(key) } }
    freshnessLimit = max(1_024, 2 * freshness.count)
  }

  /// Makes a stored object expire no later than a time, because the tier above has served it stale.
  package mutating func expire(_ key: SegmentKey, at time: Int64) {
    guard equipment.timeToLive != nil, isStored(key), time < expiry(of: key) else { return }
    freshness.store(key, now: time, timeToLive: 0)
  }

  /// When a stored object expires, in nanoseconds.
  ///
  /// Objects that were there at `prefillTime` have ages of their own, spread evenly over the time to live.
  package func expiry(of key: SegmentKey) -> Int64 {
    guard let timeToLive = equipment.timeToLive else { return .max }
    return freshness.expiry(of: key)
      ?? prefillTime + Int64(Double(timeToLive) * Double(XXH64.hash(key.rawValue, seed: 0x54_54_4C) >> 11) * 0x1p-53)
  }

  private func isFresh(_ key: SegmentKey, now: Int64) -> Bool { now < expiry(of: key) }

  private func needsRefetch(_ key: SegmentKey, now: Int64) -> Bool { !equipment.revalidates && !isFresh(key, now: now) }

  // MARK: - Copies

  /// Whether `copyState` works with the policy and the admission rule.
  package var isCopyable: Bool { caches[0].isCopyable }

  /// Takes over the content of servers with the same settings, and with it their hash ring.
  package mutating func copyState(of other: borrowing CacheServers) {
    precondition(isCopyable && count == other.count, "equal servers are copied")
    for server in 0..<count {
      caches[server].copyState(of: other.caches[server])
      if let memories, let originals = other.memories { memories[server].copyState(of: originals[server]) }
    }
    freshness.copyState(of: other.freshness)
    (ring, wholeRing, spillShares) = (other.ring, other.wholeRing, other.spillShares)
    (freshnessLimit, earlierEvictions, prefillTime) = (other.freshnessLimit, other.earlierEvictions, other.prefillTime)
  }

  // MARK: - Accounts

  /// Requests and bytes by outcome, of all servers together.
  var counters: EdgeCounters {
    var total = unserved
    for server in 0..<count { total.add(caches[server].counters) }
    return total
  }

  /// Bytes asked of one server.
  package func requestedBytes(of server: Int) -> Int64 {
    caches[server].counters.hitBytes + caches[server].counters.missBytes
  }

  /// Bytes stored on the disks.
  package var residentBytes: Int64 { sum { $0.residentBytes } }
  /// Bytes written to the disks so far, what was placed aside.
  package var reactiveWrittenBytes: Int64 { sum { $0.reactiveWrittenBytes } }
  /// Objects evicted so far.
  package var evictions: Int64 { sum { Int64($0.evictions) } - earlierEvictions }

  /// Counts from now on: what was asked to warm the caches up is no part of what is observed.
  package mutating func restartCounters() {
    for server in 0..<count { caches[server].counters = EdgeCounters() }
    unserved = EdgeCounters()
    memoryHits = EdgeCounters.Tally()
    earlierEvictions += evictions
  }

  /// Bytes in memory.
  var memoryBytes: Int64 {
    guard let memories else { return 0 }
    return (0..<count).reduce(0) { $0 + memories[$1].residentBytes }
  }

  private func sum(_ figure: (borrowing EdgeCache) -> Int64) -> Int64 {
    var total: Int64 = 0
    for server in 0..<count { total += figure(caches[server]) }
    return total
  }

  /// Checks every server.
  ///
  /// - Throws: `InvariantViolation` naming the first disagreement.
  func validate() throws(InvariantViolation) {
    for server in 0..<count {
      try caches[server].validate()
      try memories?[server].validate()
    }
    if memoryBytes > equipment.memoryBytes {
      throw InvariantViolation("\(memoryBytes) bytes in a memory of \(equipment.memoryBytes)")
    }
  }
}
