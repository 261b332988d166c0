/// Varnish's `malloc` storage: an LRU that moves an object up only if it did not do so a moment ago.
///
/// Saves the lock of the list on popular objects; what is asked for again within `lru_interval` keeps its place.
struct VarnishPolicy: EvictionPolicy, ~Copyable {
  static let description = PolicyDescription(
    "varnish", "Varnish's malloc storage: LRU that renews an object at most every lru_interval",
    source: "Varnish 7.1, cache_lru.c; https://varnish-cache.org/docs/7.1/reference/varnishd.html#lru-interval",
    parameters: [
      PolicyParameter("lru-interval", .duration, default: "2s", "shortest time between two moves up the list")
    ])
  static var readsTime: Bool { true }

  /// Bytes that an object takes beside its content: its head and the headers of the answer.
  private let header: Int64

  let capacity: Int64
  private let interval: Int64
  private var objects: ObjectTable<ObjectRecord>
  private var queue = ObjectQueue(number: 1)
  /// When an object moved up last, in microseconds.
  private var moved: ObjectTable<Int64>

  init(_ setup: PolicySetup) throws(PolicyFailure) {
    capacity = setup.capacity
    header = setup.countsObjects ? 0 : 600
    interval = setup.arguments.nanoseconds("lru-interval") / 1000
    objects = ObjectTable(objects: setup.objects)
    moved = ObjectTable(objects: setup.objects)
  }

  func prefetch(_ id: Int32) { objects.prefetch(id) }
  func prefetchNeighbours(of id: Int32) { ObjectList.prefetchNeighbours(of: id, in: objects) }

  mutating func lookup(_ request: CacheRequest) -> Bool {
    if !contains(request.id) { return false }
    if request.time - moved[request.id] >= interval {
      queue.renew(request.id, in: objects)
      moved[request.id] = request.time
    }
    return true
  }

  mutating func admit(_ request: CacheRequest) -> Bool {
    let size = request.bytes + header
    if size > capacity { return false }
    while queue.bytes + size > capacity { queue.remove(queue.oldest, in: objects) }
    queue.insert(request.id, bytes: size, in: objects)
    moved[request.id] = request.time
    return true
  }

  var residentBytes: Int64 { queue.bytes }
  var residentCount: Int { queue.count }
  func contains(_ id: Int32) -> Bool { objects[id].list != 0 }

  mutating func reserve(objects count: Int) {
    objects.reserve(objects: count)
    moved.reserve(objects: count)
  }

  func validate() throws(InvariantViolation) {
    try queue.validate(in: objects)
    try checkCapacity(queue.bytes, capacity)
  }
}
