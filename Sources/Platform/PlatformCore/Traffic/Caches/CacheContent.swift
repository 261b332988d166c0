package import CDNModel
import Scenarios
package import SimEngine

/// The content of one cache of any tier, and what it has counted.
///
/// Requests reach it in time order through `lookup` and `store`: one by one from a `CacheFetcher` in exact mode, and from a
/// request log (`consume`) in fast mode. The history and cache runs `replay` whole logs. Viewers in fast mode only `peek`.
///
/// Sendable because one thread at a time writes to it, and none while others read.
package final class CacheContent: @unchecked Sendable {
  @exclusivity(unchecked) package var servers: CacheServers
  /// Whether the policy uses titles and sessions.
  let readsVideo: Bool
  let catalog: Catalog
  let sample: SegmentSample
  /// The numbers that the servers were set up with.
  var sampleNumbers = SampleNumbers()
  let diskBytes: Int64
  /// Time to the first byte of a segment that is read from disk.
  let diskLatency: SimDuration
  /// The next cache on the way to the origin.
  let parent: CacheContent?
  @exclusivity(unchecked) var path: FetchPath
  private let originTimes: FirstByteTimes
  /// Whether requests go on to the parent while all servers are down.
  ///
  /// At the edge they are misses instead.
  let isBypassable: Bool

  package var faults: CacheFaults
  let controls: CacheControls
  /// The periods in which the origin answers nothing.
  @exclusivity(unchecked) package var originOutages: [Range<SimTime>] = []
  @exclusivity(unchecked) package var originSilence = OriginSilence()
  /// The requests of the present log that a middle tier has answered with a stale copy, and when that expired.
  var servedStale: [StaleRequest: Int64] = [:]
  /// How its placement follows the viewers, if it does.
  @exclusivity(unchecked) var planner: (any PlacementPlanner)?
  /// What a provider hits; its servers store nothing.
  @exclusivity(unchecked) var providerContent: ProviderContent?
  @exclusivity(unchecked) package var fills = FillQueue()
  /// The rate that the backhaul of a site leaves a fill, in bit/s.
  var fillLimit = Double.infinity
  /// `nil` except at a site with several servers and live viewers.
  var liveServers: LiveServers?
  /// What a sampled cache has fetched since it was empty, while that is known.
  @exclusivity(unchecked) var fetchedSegments: FetchedSegments?
  /// Whether lookups go by each segment's own key, because a miss costs a long wait in this window.
  @exclusivity(unchecked) var isBehindTrouble = false
  @exclusivity(unchecked) package var schedule = CacheSchedule()
  /// Its state at the start of the history, and at the end of each of its days.
  var history: [CacheMark] = []

  /// Counts of the sample, not scaled.
  @exclusivity(unchecked) var tally = CacheTally()
  /// The sampled requests that went past it while it was down.
  var bypassed: Int64 = 0
  /// `nil` except at the edge.
  @exclusivity(unchecked) var hitsByRank: RankedHits?
  @exclusivity(unchecked) var prefetched = PrefetchLedger()
  /// Fetches of the log that have not arrived yet.
  @exclusivity(unchecked) var pending = PendingFetches()
  /// The part of `tally` that visits have caused, for `PredictionAudit`.
  @exclusivity(unchecked) var ofVisits = (upstreamRequests: Int64(0), coalesced: Int64(0))
  @exclusivity(unchecked) var loads = LoggedLoads()
  /// Detects a sample that is too small for the policy; `nil` for policies that scale.
  @exclusivity(unchecked) var turnover: AdmissionTurnover?
  /// Changes whenever a failure makes earlier answers obsolete.
  @exclusivity(unchecked) private(set) var version: UInt8 = 0
  /// Share of the servers that works, where some failed without names: segments are spread over them by a hash.
  @exclusivity(unchecked) var workingShare = 1.0 {
    didSet { if (workingShare < 1) != (oldValue < 1) { version &+= 1 } }
  }

  /// Outages that each server is in.
  private var outages: [Int]
  /// How often each server has lost its content.
  private var contentLosses: [UInt16]
  private var writtenBeforeStart: Int64 = 0
  /// Objects offered to the policy after a fetch, and the probes and audio among them.
  @exclusivity(unchecked) var offered = (all: 0, uncounted: 0)

  init(
    _ servers: consuming CacheServers, settings: CacheSettings, catalog: Catalog, sample: SegmentSample,
    parent: CacheContent?,
    path: FetchPath, isBypassable: Bool = false, faults: CacheFaults = CacheFaults()
  ) {
    self.faults = faults
    outages = [Int](repeating: 0, count: servers.count)
    (contentLosses, controls) = ([UInt16](repeating: 0, count: servers.count), CacheControls(settings))
    readsVideo = servers.readsVideo
    self.servers = servers
    (diskBytes, diskLatency) = (settings.diskBytes, settings.diskLatency)
    (self.catalog, self.sample, self.parent, self.path) = (catalog, sample, parent, path)
    (self.isBypassable, originTimes) = (isBypassable, path.origin)
    if sample.rate > 1, settings.samplingRisk == .onSmallDisks { turnover = AdmissionTurnover() }
    restartCounters()
    startSchedule()
  }

  /// Takes over the content and the placement of an equal cache, and counts from now on.
  package func copyContent(of original: CacheContent) {
    servers.copyState(of: original.servers)
    (turnover, history, fills, planner) = (original.turnover, original.history, original.fills, original.planner)
    restartCounters()
  }

  // MARK: - Requests

  /// The size of a sample or a probe.
  @inline(__always)
  func bytes(of key: SegmentKey) -> Int64 { sample.bytes(of: key, in: catalog) }

  /// Looks a request up, counts it, and marks the object as used.
  @inline(__always)
  func lookup(_ key: SegmentKey, bytes: Int64, vendor: VendorAnswer = .drawn, at now: SimTime) -> CacheAnswer {
    let answer: CacheAnswer =
      if providerContent?.hits(key, vendor, at: now) == true {
        .held
      } else if !isUp(serverOf: key) {
        .unserved
      } else if let variant = keyVariant(of: key, at: now) {
        servers.miss(key, variant: variant, bytes: bytes, now: now.nanoseconds)
      } else {
        servers.lookup(key, bytes: bytes, now: now.nanoseconds)
      }
    guard !key.isWhole else { return answer }
    if sample.isVideo(key) {
      tally.count(answer.outcome, bytes: bytes)
    } else {
      tally.countAudio(answer.outcome, bytes: bytes, requests: Int64(sample.weight(of: key)))
    }
    if now >= .zero { hitsByRank?.count(bytes: bytes, of: key.title, isHit: answer.outcome.isHit, at: now) }
    if answer.isInMemory {
      if sample.isVideo(key) { tally[.memoryHits] += 1 }
      tally[.memoryHitBytes] += bytes
    }
    return answer
  }

  /// Offers a fetched object to a server, by default the one that it belongs to.
  @inline(__always)
  func store(_ key: SegmentKey, bytes: Int64, on server: Int? = nil, at now: SimTime) {
    guard isUp(serverOf: key) else { return }
    let isStored = servers.admit(key, bytes: bytes, to: server, now: now.nanoseconds)
    offered.all &+= 1
    if !sample.isVideo(key) {
      offered.uncounted &+= 1
    } else if isStored, let earlier = turnover?.replaceOldest(with: key) {
      turnover?.count(isGone: !servers.isStored(earlier))
    }
  }

  /// Whether its forecaster or its policy counts sessions.
  var countsSessions: Bool { planner?.countsSessions == true || readsVideo }

  /// Tells them that a session starts with a segment; a forecaster has its own figures for the time before the run.
  func sessionStarts(with key: SegmentKey, at now: SimTime) {
    if now >= .zero { planner?.count(title: key.title) }
    if readsVideo { servers.sessionStarts(with: key, now: now.nanoseconds) }
  }

  /// What a request for `key` would find if it fared as `standIn` does; changes nothing.
  ///
  /// Placed files and prefixes are looked up by the key itself.
  package func peek(
    _ key: SegmentKey, standIn: SegmentKey, vendor: VendorAnswer = .drawn, findsCause: Bool = false, at now: SimTime
  ) -> CacheAnswer {
    if providerContent?.hits(standIn, vendor, at: now) == true { return .held }
    if keyVariant(of: standIn, at: now) != nil, isUp { return .firstMiss }
    var answer = servers.peek(key, standIn: standIn, findsCause: findsCause, now: now.nanoseconds)
    // A probe has one byte, whatever the size of the segments that it stands for.
    if answer.isInMemory, standIn.isWhole { answer.isInMemory = servers.fitsMemory(key, bytes: bytes(of: key)) }
    if answer.isStale, revalidatesInBackground(standIn, at: now) { answer.isStale = false }
    if looksUpOwnKeys { correct(&answer, for: key) }
    return answer
  }

  /// What the caches above would answer.
  func upstreamAnswers(_ key: SegmentKey, standIn: SegmentKey, at now: SimTime) -> UpstreamAnswers {
    guard let parent else { return UpstreamAnswers() }
    let source = CacheSource(parent.peek(key, standIn: standIn, at: now))
    return UpstreamAnswers(
      first: source, then: source.isLocal ? UpstreamAnswers() : parent.upstreamAnswers(key, standIn: standIn, at: now))
  }

  /// Whether an object would be stored after a miss that follows so many others which the cache has not seen yet.
  package func wouldStore(_ key: SegmentKey, earlierMisses: Int) -> Bool {
    isUp(serverOf: key) && servers.wouldStore(key, bytes: bytes(of: key), earlierMisses: earlierMisses)
  }

  /// Whether a request that has just missed is among the first for an object, which nginx neither locks nor stores.
  @inline(always)
  func isBelowMinUses(_ key: SegmentKey) -> Bool {
    controls.hasMinUses && !servers.wouldStore(key, bytes: bytes(of: key), earlierMisses: -1)
  }

  // MARK: - Failures

  /// Whether any server works.
  var isUp: Bool { servers.upCount > 0 }

  @inline(__always)
  func isUp(serverOf key: SegmentKey) -> Bool {
    workingShare >= 1 || Double(StreamKey.mixed(key.rawValue) >> 11) * 0x1p-53 < workingShare
  }

  /// Names the store that holds a live segment now; `nil` if its server is down.
  ///
  /// A segment that was stored under another name is on another server, or has been lost.
  func store(ofLive key: SegmentKey) -> UInt32? {
    guard !faults.isEmpty else { return 0 }
    guard isUp(serverOf: key), let server = servers.holder(of: key) else { return nil }
    return UInt32(server) << 16 | UInt32(contentLosses[server])
  }

  /// The numbers of all servers.
  package var allServers: [Int] { Array(outages.indices) }

  /// Takes servers down; returns those that were up.
  @discardableResult
  package func fail(_ failing: [Int], losesContent: Bool) -> [Int] {
    version &+= 1
    for server in failing {
      outages[server] += 1
      servers.setUp(false, server: server, losesContent: losesContent)
      guard losesContent else { continue }
      contentLosses[server] &+= 1
      fills.discardPieces(on: server)
    }
    return failing.filter { outages[$0] == 1 }
  }

  /// Ends an outage of some servers.
  package func restore(_ returning: [Int]) {
    version &+= 1
    for server in returning {
      outages[server] -= 1
      if outages[server] == 0 { servers.setUp(true, server: server, losesContent: false) }
    }
  }

  // MARK: - Observation

  /// Counts from now on: what the cache has seen so far was before the run.
  func restartCounters() {
    servers.restartCounters()
    writtenBeforeStart = servers.reactiveWrittenBytes
    tally = CacheTally()
    offered = (0, 0)
    ofVisits = (0, 0)
    fills.totals = FillTotals()
  }

  /// The bytes that it has fetched on demand and filled, scaled from the sample.
  var upstreamBytes: Double { Double(tally[.fetchedBytes]) * Double(sample.rate) + Double(fills.totals.bytes) }

  /// The broken invariant, if the cache holds more than its disk, or did at the end of a day of the history.
  var overfullDisk: String? {
    let most = history.reduce(servers.residentBytes) { max($0, $1.residentBytes) }
    return most > diskBytes ? "a cache held \(most) bytes on a disk of \(diskBytes)" : nil
  }

  /// Adds the present state to `history`.
  func markHistory(at now: SimTime) {
    let rate = Int64(sample.rate)
    history.append(
      CacheMark(
        at: now, requestedBytes: tally.requestedBytes * rate, hitBytes: tally.hitBytes * rate,
        fillBytes: fills.totals.bytes,
        residentBytes: servers.residentBytes))
  }

  /// The counts so far, scaled from the sample to the whole cache.
  ///
  /// - Parameter isInFlight: whether a segment is being fetched, besides the fetches of the log.
  func observe(at now: SimTime, isInFlight: (SegmentKey) -> Bool = { _ in false }) -> CacheObservation {
    prefetched.settle { servers.isStored($0) || pending.arrival(of: $0) != nil || isInFlight($0) }
    var sampled = tally
    // The policy does not say which objects it evicts: all kinds are taken to leave in the proportion in which they come.
    let uncountedShare = Double(offered.uncounted) / Double(max(1, offered.all))
    // The estimate may fall a little. A running maximum would depend on when it is observed, so readers clamp differences.
    tally[.evictions] = servers.evictions - Int64(Double(servers.evictions) * uncountedShare)
    sampled[.evictions] = tally[.evictions]
    sampled[.writtenBytes] = servers.reactiveWrittenBytes - writtenBeforeStart
    sampled[.prefetchedBytes] = prefetched.fetchedBytes
    sampled[.prefetchUsedBytes] = prefetched.usedBytes
    sampled[.prefetchWastedBytes] = prefetched.wastedBytes
    var observation = CacheObservation(residentBytes: servers.residentBytes)
    (observation.fills, observation.history) = (fills.totals + (planner?.totals(at: now) ?? FillTotals()), history)
    observation.hitsByRank = hitsByRank
    observation.liveServers = liveServers
    observation.version = version
    observation.bypassed = bypassed * Int64(sample.rate)
    observation.keyZoneUse = servers.keyZoneUse
    observation.counted.add(sampled, times: Int64(sample.rate))
    if servers.count > 1 {
      observation.serverBytes = allServers.map { servers.requestedBytes(of: $0) * Int64(sample.rate) }
    }
    return observation
  }
}
