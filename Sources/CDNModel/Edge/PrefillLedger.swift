/// The bytes of the hits that a cache owes to its prefill.
package struct PrefillHits: Sendable {
  package var bytes = 0.0
  /// The part on objects that the cache would still refuse to store after many requests.
  package var refusedBytes = 0.0

  package init() {}

  package mutating func add(_ other: PrefillHits, times factor: Double) {
    bytes += other.bytes * factor
    refusedBytes += other.refusedBytes * factor
  }
}

/// Counts the hits on prefilled objects that have never missed, without the help of the eviction policy.
///
/// A popular object never misses, but a real cache would hold it too. So an object leaves the ledger at its first miss,
/// or when it has had the requests after which an empty cache would have stored it. A large cache follows a sample.
@usableFromInline
final class PrefillLedger: @unchecked Sendable {
  private struct Record: KeyedRecord {
    var keyWord: UInt64
    var chain: Int32 = -1
    var hits: UInt8 = 0
    var isAdmitted = false
  }

  private(set) var hits = PrefillHits()
  private var records = KeyedSlab<Record>()
  /// One in so many objects is followed; a power of two.
  private let rate: UInt64
  private let neededRequests: UInt8
  /// A second instance of the cache's admission rule, to which these hits are misses.
  private let admission: EdgeAdmission?
  /// Whether an object stays as long as it is requested; a FIFO evicts its popular objects too.
  private var keepsPopularObjects: Bool
  private let expiresObjects: Bool

  private static let leastSampledObjects = 8_000
  /// An object that has not been admitted after so many requests counts as refused.
  private static let manyRequests: UInt8 = 6

  /// - Parameter capacity: the bytes of the reactive share that the sample of the segments has.
  init(_ policy: EdgePolicy, capacity: Int64, load: CacheLoad, seed: UInt64) throws(PolicyFailure) {
    let rate = load.objects(in: capacity) < Self.leastSampledObjects ? 1 : 8
    // Policies that count requests keep an object for good only after a few of them.
    var needed = 1
    var admission: EdgeAdmission?
    if case .replacement(let choice, let rule) = policy {
      if !["lru", "varnish"].contains(policy.name) { needed = 3 }
      if policy.name == "nginx" { needed = choice.arguments.integer("min-uses") }
      var setup = AdmissionSetup(capacity: capacity / Int64(rate), arguments: rule.arguments, seed: seed)
      setup.sample = NameSample(rate: Double(load.sampleRate * rate), audio: load.audio, hasProbes: true)
      if let entry = rule.entry { admission = EdgeAdmission(try entry.make(setup)) }
    }
    self.rate = UInt64(rate)
    self.admission = admission
    neededRequests = UInt8(needed)
    keepsPopularObjects = !["fifo", "trafficserver"].contains(policy.name)
    expiresObjects = policy.name == "nginx"
  }

  @inline(always)
  private func follows(_ key: SegmentKey) -> Bool { (key.rawValue &* 0xD6E8_FEB8_6659_FD93) >> 61 & (rate &- 1) == 0 }

  func add(_ key: SegmentKey) {
    if follows(key), records.find(key) < 0 { _ = records.insert(Record(keyWord: key.rawValue)) }
  }

  /// A cache with room for the whole catalog comes to hold it all, unless it refuses or expires objects.
  func noteWholeCatalog() {
    keepsPopularObjects = true
    if admission == nil, !expiresObjects { records = KeyedSlab() }
  }

  /// Notes a request to the reactive share.
  @usableFromInline
  func note(_ key: SegmentKey, bytes: Int64, isHit: Bool) {
    if records.count > 0, follows(key) { count(key, bytes: bytes, isHit: isHit) }
  }

  func note(_ log: StoreLog) {
    guard records.count > 0 else { return }
    for index in log.requests.indices where follows(log.requests[index].denseKey) && log.results[index] != .pinned {
      count(log.requests[index].denseKey, bytes: log.requests[index].bytes, isHit: log.results[index] == .hit)
    }
  }

  private func count(_ key: SegmentKey, bytes: Int64, isHit: Bool) {
    let slot = records.find(key)
    let wouldMiss = !isHit || slot >= 0 && !records[slot].isAdmitted
    admission?.observe(key, bytes: bytes, hit: !wouldMiss)
    let passesRule = wouldMiss && admission?.admits(key, bytes: bytes) ?? true
    guard slot >= 0 else { return }
    guard isHit else { return records.remove(at: slot) }
    var record = records[slot]
    let scaledBytes = Double(bytes) * Double(rate)
    hits.bytes += scaledBytes
    if wouldMiss, record.hits >= Self.manyRequests { hits.refusedBytes += scaledBytes }
    if record.hits < .max { record.hits += 1 }
    // A rule that counts misses forgets an object that it admits, so it alone decides.
    if passesRule, admission != nil || record.hits >= neededRequests { record.isAdmitted = true }
    records[slot] = record
    if record.isAdmitted, record.hits >= neededRequests, keepsPopularObjects { records.remove(at: slot) }
  }

  func copyState(of original: PrefillLedger) {
    records = original.records.copy()
    hits = original.hits
  }
}

extension EdgeCache {
  /// Says that the prefill holds every object that can be requested.
  package func notePrefillOfWholeCatalog() { prefilled.noteWholeCatalog() }
}

extension CacheServers {
  /// The running totals of all servers, for the sample of the segments.
  package var prefillHits: PrefillHits {
    var sum = PrefillHits()
    for server in 0..<count { sum.add(caches[server].prefilled.hits, times: 1) }
    return sum
  }
}
