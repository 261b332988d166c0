internal import TextFormats

/// nginx's `proxy_cache`: an LRU whose manager wakes now and then, so that it holds more than `max_size`.
///
/// Every request makes its object the newest and counts a use; an object is stored once it was asked for `min-uses`
/// times. The manager drops what was not asked for during `inactive`, then the oldest while the files take `max_size` or
/// more, 100 at a time with 50 ms between, and sleeps until the next object becomes inactive, at most 10 s. Files take
/// whole blocks of the disk. A minute after its start nginx reads what lies on the disk and takes each file for just
/// used: once, the order is that of the directories.
///
/// Stored files and names that are only counted share one list. Once they have overflowed `keys-zone`, the manager keeps
/// 7/8 of the names that fit.
struct NginxPolicy: CopyablePolicy, ~Copyable {
  static let description = PolicyDescription(
    "nginx", "nginx's proxy_cache: LRU that evicts up to 10 s late and drops what is inactive",
    source:
      "nginx 1.22, ngx_http_file_cache.c; https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_cache_path",
    parameters: [
      PolicyParameter("inactive", .duration, default: "10min", "how long an object is kept without a request"),
      PolicyParameter("min-uses", .integer(1...100), default: "1", "requests after which an object is stored"),
      PolicyParameter("loader-delay", .duration, default: "1min", "when the cache loader runs after the start"),
      PolicyParameter("keys-zone", .bytes, default: "", "size of keys_zone; unlimited if omitted"),
    ]
  ).with(writeOverhead: ObjectOverhead(header: 600))
  static var readsTime: Bool { true }

  /// Files that the manager deletes before it pauses (`manager_files`), and the pause (`manager_sleep`).
  private static let filesAtOnce = 100
  private static let pause: Int64 = 50_000
  private static let longestSleep: Int64 = 10
  private static let second: Int64 = 1_000_000
  /// Bytes of a block (a power of two), and of nginx's own header and the answer's before the content.
  private let block: Int64
  private let header: Int64
  private let maxSize: Int64
  private let inactive: Int64
  private let minUses: UInt8
  /// Known objects; those that are stored have a size, all others none.
  private var objects: ObjectTable<ObjectRecord>
  private var queue = ObjectQueue(number: 1)
  /// By object: the second of its last request, and the names that it stands for.
  private var lastUse: ObjectTable<(second: Int32, names: Int32)>
  private let sample: NameSample
  /// Names in the list, the most so far, those that fit, and those at which the manager evicts; all of the sample.
  private var names = 0
  private var mostNames = 0
  private let nameLimit: Int
  private var watermark = Int.max
  private var evictions = KeyZoneUse()
  /// Whether `admit` gets initial content, which `min-uses` does not apply to.
  var isPrefilling = false
  /// The bytes of prefilled files with fewer than `min-uses` requests, and the names of those without any.
  private var prefill = (bytes: Int64(0), names: 0)
  private var storedCount = 0
  /// When the manager wakes, in microseconds; nil before the first request.
  private var wake: Int64?
  private var loadsAt: Int64

  init(_ setup: PolicySetup) throws(PolicyFailure) {
    let zone = setup.arguments.isGiven("keys-zone") ? setup.arguments.bytes("keys-zone") : nil
    if let zone, zone < 32_768 { throw PolicyFailure("nginx: keys-zone should be at least 32KiB") }
    sample = setup.nameSample
    nameLimit = zone.map { max(2, Int(KeyZoneUse.names(inZoneOf: $0) / setup.requestWeight)) } ?? .max
    maxSize = setup.capacity
    block = setup.countsObjects ? 1 : 4096
    header = setup.countsObjects ? 0 : 600
    inactive = setup.arguments.nanoseconds("inactive") / 1_000_000_000
    minUses = UInt8(setup.arguments.integer("min-uses"))
    loadsAt = setup.arguments.nanoseconds("loader-delay") / 1000
    objects = ObjectTable(objects: setup.objects)
    lastUse = ObjectTable(objects: setup.objects)
  }

  func prefetch(_ id: Int32) {
    objects.prefetch(id)
    lastUse.prefetch(id)
  }

  func prefetchNeighbours(of id: Int32) { ObjectList.prefetchNeighbours(of: id, in: objects) }

  mutating func lookup(_ request: CacheRequest) -> Bool {
    advance(to: request.time)
    note(request)
    return objects[request.id].bytes > 0
  }

  mutating func admit(_ request: CacheRequest) -> Bool {
    advance(to: request.time)
    if !remembers(request.id) { note(request) }
    if objects[request.id].marks < minUses, !isPrefilling { return false }
    let size = (request.bytes + header + block - 1) & -block
    objects[request.id].bytes = size
    queue.bytes += size
    storedCount += 1
    if isPrefilling {
      objects[request.id].marks = 0
      prefill.bytes += size
      prefill.names += Int(lastUse[request.id].names)
    }
    return true
  }

  /// Whether an object would be stored after so many more requests; -1 stands for one without a number.
  func wouldAdmit(_ id: Int32, after requests: Int) -> Bool {
    (id < 0 ? 0 : Int(objects[id].marks)) + requests >= Int(minUses)
  }

  var keyZoneUse: KeyZoneUse {
    // Until requests have filled the disk, their names grow with the stored bytes and with the time, or more slowly.
    let elapsed = Double(max(Self.second, wake ?? 0)) / Double(Self.second)
    let growth = min(Double(maxSize) / Double(max(1, queue.bytes - prefill.bytes)), Double(inactive) / elapsed)
    let isSteady = evictions.evictions > 0 && prefill.bytes == 0
    let steadyNames = isSteady ? 0 : Double(names - prefill.names) * growth
    var use = evictions
    use.names = max(Double(mostNames), steadyNames) * sample.rate
    return use
  }

  /// Counts a use and makes the object the newest.
  private mutating func note(_ request: CacheRequest) {
    let id = request.id
    if remembers(id) {
      queue.renew(id, in: objects)
      if prefill.bytes > 0, objects[id].marks < minUses, objects[id].bytes > 0 {
        if objects[id].marks == 0 { prefill.names -= Int(lastUse[id].names) }
        if objects[id].marks + 1 == minUses { prefill.bytes -= objects[id].bytes }
      }
      if objects[id].marks < .max { objects[id].marks += 1 }
    } else {
      let added = sample.names(of: request)
      while names + added > nameLimit, queue.oldest >= 0 {
        watermark = nameLimit - nameLimit / 8
        evictions.byZone += dropOldest()
      }
      queue.insert(id, bytes: 0, marks: 1, in: objects)
      lastUse[id].names = Int32(added)
      names += added
      mostNames = max(mostNames, names)
    }
    lastUse[id].second = Int32(truncatingIfNeeded: request.time / Self.second)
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
      let left = Int64(lastUse[queue.oldest].second) + inactive - moment / Self.second
      if left > 0 {
        sleep = min(left, Self.longestSleep)
        break
      }
      evictions.byInactive += dropOldest()
      deleted += 1
      if deleted == Self.filesAtOnce { return Self.pause }
    }
    while queue.bytes >= maxSize || names >= watermark, queue.oldest >= 0 {
      if queue.bytes >= maxSize { evictions.byDisk += dropOldest() } else { evictions.byZone += dropOldest() }
      deleted += 1
      if deleted >= Self.filesAtOnce { return Self.pause }
    }
    return sleep * Self.second
  }

  /// Returns the number of names that have gone.
  private mutating func dropOldest() -> Int {
    let id = queue.oldest
    if objects[id].bytes > 0 { storedCount -= 1 }
    if objects[id].marks < minUses { prefill.bytes -= objects[id].bytes }
    if objects[id].marks == 0 { prefill.names -= Int(lastUse[id].names) }
    queue.remove(id, in: objects)
    names -= Int(lastUse[id].names)
    return Int(lastUse[id].names)
  }

  /// Directories are named by the digest of the key, so their order is as good as any.
  private mutating func load(at moment: Int64) {
    let stored = queue.members(in: objects).filter { objects[$0].bytes > 0 }
    for id in stored.sortedOutOfLine(by: { (XXH3.hash(UInt64($0)), $0) < (XXH3.hash(UInt64($1)), $1) }) {
      queue.renew(id, in: objects)
      lastUse[id].second = Int32(truncatingIfNeeded: moment / Self.second)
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

  mutating func copyState(of other: borrowing Self) {
    objects = other.objects.copy()
    lastUse = other.lastUse.copy()
    prefill = other.prefill
    (queue, storedCount, wake, loadsAt) = (other.queue, other.storedCount, other.wake, other.loadsAt)
    (names, mostNames, watermark, evictions) = (other.names, other.mostNames, other.watermark, other.evictions)
  }

  func validate() throws(InvariantViolation) {
    try queue.validate(in: objects)
    let stored = queue.members(in: objects).count { objects[$0].bytes > 0 }
    if stored != storedCount { throw InvariantViolation("\(stored) objects are stored, counted \(storedCount)") }
  }
}
