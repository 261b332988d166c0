@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
extension EdgeCache {
  /// An empty cache whose LRU share, given `content`, keeps dates in place of its order and begins filled.
  ///
  /// - Throws: `PolicyFailure` if a policy of the registry cannot work with this capacity.
  public init(
    _ policy: EdgePolicy, capacityBytes wholeBytes: Int64, prefixShare: Double = 0, tracksMissCauses: Bool = true,
    content: ContentLayout? = nil, seed: UInt64 = 0
  ) throws(PolicyFailure) {
    try self.init(
      policy, capacityBytes: wholeBytes, prefixShare: prefixShare, tracksMissCauses: tracksMissCauses,
      load: CacheLoad(), seed: seed, makeLRU: { capacity in content.map { DatedContent($0, capacity: capacity) } })
  }

  /// The reactive share, where it is an LRU by dates.
  public var dated: DatedContent? { other as? DatedContent }
}

@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
extension CacheServers {
  /// What the only server holds by dates, where a request has nothing else to do with it: one server, up, without memory
  /// and without times to live.
  public var dated: DatedContent? { isPlain ? caches[0].dated : nil }

  /// Whether a file is placed on the only server.
  public func isPlaced(_ file: SegmentKey) -> Bool { caches[0].placed.contains(file) }

  /// Counts requests that were answered from what `dated` holds, or from a placed file.
  public mutating func count(_ outcome: EdgeOutcome, requests: Int, bytes: Int64) {
    caches[0].counters.count(outcome, requests: requests, bytes: bytes)
  }

  /// Counts requests for segments that are missing in `dated`, of so many bytes together, and takes them in.
  public mutating func insert(_ row: SegmentRow, bytes: Int64, date: UInt8, into dated: DatedContent) {
    count(dated.cause(ofMissing: row, bytes: bytes), requests: row.count, bytes: bytes)
    caches[0].written += dated.insert(row, bytes: bytes, date: date)
  }

  /// What was counted and written goes back to what it was, unserved requests included.
  ///
  /// - Precondition: there is one server.
  public mutating func restore(_ counters: EdgeCounters, reactiveWrittenBytes: Int64) {
    precondition(count == 1, "counters of several servers are not kept apart")
    caches[0].counters = counters
    caches[0].written = reactiveWrittenBytes
    unserved = EdgeCounters()
  }
}
