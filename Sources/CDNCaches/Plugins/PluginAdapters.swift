/// A plug-in in the replay of a trace.
struct PluginPolicy: EvictionPolicy, ~Copyable {
  static let description = PolicyDescription("plugin", "a program decides", source: "the user")
  static var hashesKeys: Bool { true }
  static var readsVideo: Bool { true }

  private let cache: PluginCache
  /// The key of each object.
  private let keys: [UInt64]

  init(_ setup: PolicySetup) throws(PolicyFailure) { throw PolicyFailure("a plug-in needs a program") }

  private init(_ cache: PluginCache, keys: [UInt64]) { (self.cache, self.keys) = (cache, keys) }

  static func replay(_ input: ReplayInput, through cache: PluginCache) throws(PolicyFailure) -> ReplayCounts {
    let (trace, ignoresSizes, isFiltered) = (input.trace, input.ignoresSizes, input.makeAdmission != nil)
    var input = input
    var policy = PluginPolicy(cache, keys: trace.keys)
    input.announce = { (range) throws(PolicyFailure) in
      if let failure = cache.failure.value { throw failure }
      // What an admission filter lets through depends on the hits before it.
      guard !isFiltered else { return }
      cache.expect(
        range.map { index in
          let id = trace.ids[index]
          var request = CacheRequest(
            id: id, bytes: ignoresSizes ? 1 : trace.bytes[index], index: Int64(index), key: trace.keys[Int(id)])
          trace.addVideo(to: &request)
          return PluginCache.Event(request: request)
        })
    }
    let counts = try CDNCaches.replay(input, through: &policy)
    if let failure = cache.failure.value { throw failure }
    return counts
  }

  mutating func lookup(_ request: CacheRequest) -> Bool { cache.lookup(request) }
  mutating func admit(_ request: CacheRequest) -> Bool { cache.admit(request) }
  var capacity: Int64 { cache.capacity }
  var residentBytes: Int64 { cache.residentBytes }
  var residentCount: Int { cache.residentCount }
  func contains(_ id: Int32) -> Bool { cache.contains(keys[Int(id)]) }
  mutating func reserve(objects: Int) {}
  func validate() throws(InvariantViolation) { try checkCapacity(residentBytes, capacity) }
}

/// A request or a session that a cache will get next.
package struct ExpectedRequest {
  let key: SegmentKey
  /// `nil` for the start of a session.
  let bytes: Int64?
  /// In nanoseconds.
  let now: Int64

  package init(_ key: SegmentKey, bytes: Int64?, now: Int64) { (self.key, self.bytes, self.now) = (key, bytes, now) }
}

/// A plug-in in a cache of the platform.
final class PluginStore: ReactiveStore, VideoStore {
  private let cache: PluginCache
  private let titles: (any TitleLengths)?

  init(_ cache: PluginCache, titles: (any TitleLengths)?) { (self.cache, self.titles) = (cache, titles) }

  private func request(_ key: SegmentKey, _ bytes: Int64, _ now: Int64) -> CacheRequest {
    var request = CacheRequest(id: 0, bytes: bytes, index: 0, key: key.rawValue)
    (request.time, request.video) = (now / 1_000, VideoSegment(key, in: titles))
    return request
  }

  func expect(_ coming: [ExpectedRequest]) {
    cache.expect(coming.map { .init(request: request($0.key, $0.bytes ?? 0, $0.now), isSession: $0.bytes == nil) })
  }

  var readsVideo: Bool { true }
  func preloadTitles(of keys: [SegmentKey]) {}
  func sessionStarts(with key: SegmentKey, now: Int64) { cache.sessionStarts(request(key, 0, now)) }
  func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool { cache.lookup(request(key, bytes, now)) }

  func admit(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool {
    contains(key) || cache.admit(request(key, bytes, now))
  }

  func contains(_ key: SegmentKey) -> Bool { cache.contains(key.rawValue) }
  var capacity: Int64 { cache.capacity }
  var residentBytes: Int64 { cache.residentBytes }
  var evictions: UInt64 { cache.evictions }
  func removeAll() { cache.removeAll() }
  func validate() throws(InvariantViolation) { try checkCapacity(residentBytes, capacity) }
}

extension EdgeCache {
  /// Whether the policy is a plug-in, which is faster with `expect`.
  package var hasPlugin: Bool { other is PluginStore }

  /// Announces the next calls of `lookup` and `sessionStarts`; each miss must be offered to `admit` at once.
  ///
  /// - Parameter isPrefill: whether the objects go to `prefill` instead.
  package func expect(_ coming: [ExpectedRequest], isPrefill: Bool = false) {
    // What an admission filter lets through depends on the hits before it.
    guard let store = other as? PluginStore, storesOnMiss, admission == nil || isPrefill else { return }
    store.expect(coming.filter { $0.bytes == nil || !prefixes.contains($0.key) })
  }
}
