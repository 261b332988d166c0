import CDNModel

/// What a cache has counted since the start of the run, in one row of numbers so that all can be scaled alike.
struct CacheTally: Sendable {
  enum Counter: Int, CaseIterable {
    case memoryHits, memoryHitBytes
    /// Fetches that began, those that arrived, and their bytes.
    case fetches, fetched, fetchedBytes
    /// Conditional requests sent upstream, and their answers.
    case revalidations, revalidated
    case coalesced
    /// Conditional requests of the tier below among the requests, and their bytes.
    case unsent, unsentBytes
    case evictions, writtenBytes
    case prefetchedBytes, prefetchUsedBytes, prefetchWastedBytes
  }

  /// Requests by outcome, bytes by outcome, fetched bytes by subsample, then the counters.
  var values = InlineArray<39, Int64>(repeating: 0)

  static func requests(_ outcome: EdgeOutcome) -> Int { Int(outcome.rawValue) }
  static func bytes(_ outcome: EdgeOutcome) -> Int { 8 + Int(outcome.rawValue) }
  static func fetchedBytes(group: Int) -> Int { 16 + group }
  static func index(_ counter: Counter) -> Int { 24 + counter.rawValue }

  subscript(counter: Counter) -> Int64 {
    @inline(__always) get { values[Self.index(counter)] }
    @inline(__always) set { values[Self.index(counter)] = newValue }
  }

  @inline(__always)
  mutating func count(_ outcome: EdgeOutcome, bytes: Int64) {
    values[Self.requests(outcome)] &+= 1
    values[Self.bytes(outcome)] &+= bytes
  }

  /// Counts a fetch from its start to its arrival.
  @inline(__always)
  mutating func countFetch(bytes: Int64) {
    self[.fetches] &+= 1
    self[.fetched] &+= 1
    self[.fetchedBytes] &+= bytes
  }

  /// Counts a request for a live segment, which lies in memory beside the cache.
  mutating func countLive(isFetched: Bool, isJoined: Bool, bytes: Int64) {
    count(isFetched ? .compulsoryMiss : .reactiveHit, bytes: bytes)
    if isJoined { self[.coalesced] += 1 }
    if isFetched { countFetch(bytes: bytes) }
  }

  var requests: Int64 { EdgeOutcome.allCases.reduce(0) { $0 + values[Self.requests($1)] } }
  var requestedBytes: Int64 { EdgeOutcome.allCases.reduce(0) { $0 + values[Self.bytes($1)] } }

  mutating func add(_ other: CacheTally, times factor: Int64 = 1) {
    for index in values.indices { values[index] += other.values[index] * factor }
  }
}

/// The totals of a tier that its cache counts.
protocol CacheNodeTotals {
  var fetches: Int64 { get set }
  var fetched: Int64 { get set }
  var fetchedBytes: Int64 { get set }
  var confirmations: Int64 { get set }
  var confirmed: Int64 { get set }
  var coalesced: Int64 { get set }
  var memoryHits: Int64 { get set }
  var memoryHitBytes: Int64 { get set }
  var evictions: Int64 { get set }
  var diskWrittenBytes: Int64 { get set }
  /// Requests and bytes by outcome, in the order of `EdgeOutcome.allCases`.
  var outcomeRequests: [Int64] { get set }
  var outcomeBytes: [Int64] { get set }
}

extension CacheNodeTotals {
  mutating func set(from tally: CacheTally) {
    (fetches, fetched, fetchedBytes) = (tally[.fetches], tally[.fetched], tally[.fetchedBytes])
    (confirmations, confirmed, coalesced) = (tally[.revalidations], tally[.revalidated], tally[.coalesced])
    (memoryHits, memoryHitBytes) = (tally[.memoryHits], tally[.memoryHitBytes])
    (evictions, diskWrittenBytes) = (tally[.evictions], tally[.writtenBytes])
    outcomeRequests = EdgeOutcome.allCases.map { tally.values[CacheTally.requests($0)] }
    outcomeBytes = EdgeOutcome.allCases.map { tally.values[CacheTally.bytes($0)] }
  }
}
