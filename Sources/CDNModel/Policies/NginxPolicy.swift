internal import TextFormats

/// nginx's `proxy_cache`: an LRU whose manager wakes now and then, so that it holds more than `max_size`.
///
/// Every request makes its object the newest and counts a use; an object is stored once it was asked for `min-uses`
/// times. The manager drops what was not asked for during `inactive`, then the oldest while the files take `max_size` or
/// more, 100 at a time with 50 ms between, and sleeps until the next object becomes inactive, at most 10 s. Files take
/// whole blocks of the disk. A minute after its start nginx reads what lies on the disk and takes each file for just
/// used: once, the order is that of the directories.
struct NginxPolicy: EvictionPolicy, ~Copyable {
  static let description = PolicyDescription(
    "nginx", "nginx's proxy_cache: LRU that evicts up to 10 s late and drops what is inactive",
    source:
      "nginx 1.22, ngx_http_file_cache.c; https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_cache_path",
    parameters: [
      PolicyParameter("inactive", .duration, default: "10min", "how long an object is kept without a request"),
      PolicyParameter("min-uses", .integer(1...100), default: "1", "requests after which an object is stored"),
      PolicyParameter("loader-delay", .duration, default: "1min", "when the cache loader runs after the start"),
    ])
  static var readsTime: Bool { true }

  /// Files that the manager deletes before it pauses (`manager_files`), and the pause (`manager_sleep`).
  private static let filesAtOnce = 100
  private static let pause: Int64 = 50_000
  private static let longestSleep: Int64 = 10
  private static let second: Int64 = 1_000_000
  /// Bytes of a block, and of nginx's own header and the answer's before the content.
  private let block: Int64
  private let header: Int64
  private let maxSize: Int64
  private let inactive: Int64
  private let minUses: UInt8
  /// Known objects; those that are stored have a size, all others none.
  private var objects: ObjectTable<ObjectRecord>
  private var queue = ObjectQueue(number: 1)
  /// Second of the last request, by object.
  private var lastUse: ObjectTable<Int32>
  private var storedCount = 0
  /// When the manager wakes, in microseconds; nil before the first request.
  private var wake: Int64?
  private var loadsAt: Int64

  init(_ setup: PolicySetup) throws(PolicyFailure) {
    maxSize = setup.capacity
    block = setup.countsObjects ? 1 : 4096
    header = setup.countsObjects ? 0 : 600
    inactive = setup.arguments.nanoseconds("inactive") / 1_000_000_000
    minUses = UInt8(setup.arguments.integer("min-uses"))
    loadsAt = setup.arguments.nanoseconds("loader-delay") / 1000
    objects = ObjectTable(objects: setup.objects)
    lastUse = ObjectTable(objects: setup.objects)
  }

  func prefetch(_ id: Int32) { objects.prefetch(id) }
  func prefetchNeighbours(of id: Int32) { ObjectList.prefetchNeighbours(of: id, in: objects) }

  mutating func lookup(_ request: CacheRequest) -> Bool {
    advance(to: request.time)
    note(request)
    return objects[request.id].bytes > 0
  }

  mutating func admit(_ request: CacheRequest) -> Bool {
    advance(to: request.time)
    if !remembers(request.id) { note(request) }
    if objects[request.id].marks < minUses { return false }
    let size = (request.bytes + header + block - 1) / block * block
    objects[request.id].bytes = size
    queue.bytes += size
    storedCount += 1
    return true
  }

  /// Counts a use and makes the object the newest.
  private mutating func note(_ request: CacheRequest) {
    let id = request.id
    if remembers(id) {
      queue.renew(id, in: objects)
      if objects[id].marks < .max { objects[id].marks += 1 }
    } else {
      queue.insert(id, bytes: 0, marks: 1, in: objects)
    }
    lastUse[id] = Int32(truncatingIfNeeded: request.time / Self.second)
  }

  /// Lets the manager, and once the loader, do what they did until a moment.
  @inline(__always)
  private mutating func advance(to now: Int64) {
    if now < wake ?? .min { return }
    var next = wake ?? now
    if wake == nil { loadsAt += now }
    while next <= now {
      if loadsAt <= next {
        load(at: next)
        loadsAt = .max
      }
      next += manage(at: next)
    }
    wake = next
  }

  /// One round of the manager.
  ///
  /// - Returns: how long it sleeps, in microseconds.
  private mutating func manage(at moment: Int64) -> Int64 {
    var deleted = 0
    var sleep = Self.longestSleep
    while queue.oldest >= 0 {
      let left = Int64(lastUse[queue.oldest]) + inactive - moment / Self.second
      if left > 0 {
        sleep = min(left, Self.longestSleep)
        break
      }
      drop(queue.oldest)
      deleted += 1
      if deleted == Self.filesAtOnce { return Self.pause }
    }
    while queue.bytes >= maxSize && queue.oldest >= 0 {
      drop(queue.oldest)
      deleted += 1
      if deleted >= Self.filesAtOnce { return Self.pause }
    }
    return sleep * Self.second
  }

  private mutating func drop(_ id: Int32) {
    if objects[id].bytes > 0 { storedCount -= 1 }
    queue.remove(id, in: objects)
  }

  /// Directories are named by the digest of the key, so their order is as good as any.
  private mutating func load(at moment: Int64) {
    let stored = queue.members(in: objects).filter { objects[$0].bytes > 0 }
    for id in stored.sorted(by: { (XXH3.hash(UInt64($0)), $0) < (XXH3.hash(UInt64($1)), $1) }) {
      queue.renew(id, in: objects)
      lastUse[id] = Int32(truncatingIfNeeded: moment / Self.second)
    }
  }

  /// Bytes on the disk; above `max_size` between two rounds of the manager.
  var residentBytes: Int64 { queue.bytes }
  /// Without a bound: how much is held above `max_size` depends on what arrives within 10 s.
  var capacity: Int64 { .max }
  var residentCount: Int { storedCount }
  func contains(_ id: Int32) -> Bool { objects[id].bytes > 0 }
  func remembers(_ id: Int32) -> Bool { objects[id].list != 0 }

  mutating func reserve(objects count: Int) {
    objects.reserve(objects: count)
    lastUse.reserve(objects: count)
  }

  func validate() throws(InvariantViolation) {
    try queue.validate(in: objects)
    let stored = queue.members(in: objects).count { objects[$0].bytes > 0 }
    if stored != storedCount { throw InvariantViolation("\(stored) objects are stored, counted \(storedCount)") }
  }
}
