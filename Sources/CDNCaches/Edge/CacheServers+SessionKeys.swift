extension CacheServers {
  /// Takes a request under a cache key that no other request has: it misses, and its copy only takes up space.
  ///
  /// - Parameter variant: random bits that tell it from other such requests for the file.
  package mutating func miss(_ key: SegmentKey, variant: UInt64, bytes: Int64, now: Int64) -> CacheAnswer {
    guard let server = holder(of: key) else { return .unserved }
    // No file has this many segments.
    let segment = 1 << 23 + Int(variant & (1 << 22 - 1))
    let name = SegmentKey(title: key.title, representation: key.representation, segment: segment)
    caches[server].counters.count(.compulsoryMiss, bytes: bytes)
    caches[server].offer(unique: name, bytes: bytes, now: now)
    var answer = CacheAnswer.firstMiss
    answer.server = UInt8(server)
    return answer
  }
}

extension CacheAnswer {
  package static var firstMiss: CacheAnswer { CacheAnswer(.compulsoryMiss) }
}

extension EdgeCache {
  fileprivate mutating func offer(unique name: SegmentKey, bytes: Int64, now: Int64) {
    guard storesOnMiss, !(other?.lookup(name, bytes: bytes, now: now) ?? reactive.lookup(name)) else { return }
    admission?.observe(name, bytes: bytes, hit: false)
    guard admission?.admits(name, bytes: bytes) ?? true else { return }
    if other?.admit(name, bytes: bytes, now: now) ?? reactive.admit(name, bytes: bytes) { written += bytes }
  }
}
