/// Apache Traffic Server's disk cache: a ring that is overwritten in order, so a hit renews nothing.
struct TrafficServerPolicy: CopyablePolicy, ~Copyable {
  static let description = PolicyDescription(
    "trafficserver", "Traffic Server's disk: FIFO, with 2.6 kB of metadata for each object and blocks of 4 KiB",
    source: "measured on Apache Traffic Server 9.2"
  ).with(writeOverhead: ObjectOverhead(header: 2_600, block: 4_096), memoryCutoff: ramCacheCutoff)
  /// The default of `proxy.config.cache.ram_cache_cutoff`.
  private static let ramCacheCutoff: Int64 = 4 << 20

  let capacity: Int64
  private let overhead: ObjectOverhead
  private var ring: AdmissionRing

  init(_ setup: PolicySetup) throws(PolicyFailure) {
    capacity = setup.capacity
    overhead = setup.countsObjects ? ObjectOverhead() : Self.description.writeOverhead
    ring = AdmissionRing(objects: setup.objects)
  }

  func prefetch(_ id: Int32) { ring.objects.prefetch(id) }

  mutating func lookup(_ request: CacheRequest) -> Bool { contains(request.id) }

  mutating func admit(_ request: CacheRequest) -> Bool {
    ring.admit(request.id, bytes: min(ObjectWord.largestBytes, overhead.added(to: request.bytes)), capacity: capacity)
  }

  var residentBytes: Int64 { ring.bytes }
  var residentCount: Int { ring.count }
  func contains(_ id: Int32) -> Bool { ring.contains(id) }
  mutating func reserve(objects count: Int) { ring.reserve(objects: count) }
  func validate() throws(InvariantViolation) { try ring.validate(capacity: capacity) }
  mutating func copyState(of other: borrowing Self) { ring.copyState(of: other.ring) }
}
