import CDNModel
import SimEngine

/// The caches of a platform, or of some of its sites, tier by tier.
///
///     request logs --> edge caches --misses--> regional caches --> shield --> origin
package final class CacheHierarchy: @unchecked Sendable {
  /// Numbers of the sites that `edges` begins with; the caches of providers follow.
  package let sites: [Int]
  let edges: [CacheContent]
  /// Regional caches by their numbers, then the shield.
  let middle: [CacheContent]
  let regionalNumbers: [Int]
  /// The sampled fetches that reached the origin, not scaled.
  private(set) var sampledAtOrigin = CacheTally()
  /// The video samples among them that visits have caused in a played run, until they are taken.
  var visitsAtOrigin: [LoggedRequest] = []

  init(sites: [Int], edges: [CacheContent], regionalNumbers: [Int], middle: [CacheContent]) {
    (self.sites, self.edges, self.regionalNumbers, self.middle) = (sites, edges, regionalNumbers, middle)
  }

  package var all: [CacheContent] { edges + middle }

  /// The sampled requests at the middle tiers, then at the origin.
  var upstreamTallies: [CacheTally] { middle.map(\.tally) + [sampledAtOrigin] }

  /// The caches of the providers if they fetch from the shield; only then does a replay ask them.
  package var shieldedProviders: [CacheContent] {
    let providers = Array(edges.dropFirst(sites.count))
    return providers.contains { $0.parent != nil } ? providers : []
  }

  /// The caches of some of the sites, with all that lie above them.
  func part(sites chosen: [Int]) -> CacheHierarchy {
    let places = Dictionary(uniqueKeysWithValues: zip(sites, edges))
    let edges = chosen.compactMap { places[$0] }
    let regionals = zip(regionalNumbers, middle).filter { _, cache in edges.contains { $0.parent === cache } }
    return CacheHierarchy(
      sites: chosen, edges: edges + shieldedProviders, regionalNumbers: regionals.map(\.0),
      middle: regionals.map(\.1) + middle.dropFirst(regionalNumbers.count))
  }

  /// The next moment at which a cache fails or returns; windows end there.
  func nextFault(after time: SimTime) -> SimTime {
    all.map { $0.faults.nextOutage(after: time) }.min() ?? .distantFuture
  }

  /// Whether all policies and admission rules can be copied.
  package var isCopyable: Bool { all.allSatisfy { $0.servers.isCopyable } }

  /// Whether the same visits give both hierarchies the same request logs in the history.
  func hasSameHistoryLogs(as other: CacheHierarchy) -> Bool {
    sites == other.sites && edges.first?.sample.rate == other.edges.first?.sample.rate
      && edges.first?.servers.readsVideo == other.edges.first?.servers.readsVideo
  }

  /// Takes over the content of a hierarchy of equal sites, before the run.
  package func copyContent(of other: CacheHierarchy) {
    for (cache, original) in zip(edges.prefix(sites.count) + middle, other.edges.prefix(sites.count) + other.middle) {
      cache.copyContent(of: original)
    }
  }

  /// Has every tier consume its log of a played window; the fills of the edge go upstream with its misses.
  ///
  /// - Parameters:
  ///   - logs: one for each of the first edge caches.
  ///   - upstreamLogs: what the middle tiers have logged of exact fetches.
  ///   - end: the time up to which the logs are complete.
  func commit(_ logs: [[LoggedRequest]], upstreamLogs: [[LoggedRequest]], until end: SimTime, jobs: Int) {
    let caches = all
    let consume: Consumer = { place, log in
      caches[place].consume(log, until: end) + caches[place].takeFillLog()
    }
    let misses = ReplicationPool.map(count: logs.count, jobs: jobs) { place in
      var log = logs[place]
      log.sortByTime()
      return consume(place, log)
    }
    let atOrigin = passUpstream(misses, adding: upstreamLogs, jobs: jobs, consume)
    for log in atOrigin { countAtOrigin(log) }
    visitsAtOrigin = atOrigin.joined().filter { $0.isVisit && $0.kind == .demand && edges[0].sample.isVideo($0.key) }
  }

  /// Has the first edge caches replay their logs; fetches take no time.
  ///
  /// - Parameter observe: called with the place of each cache in `all` and what it asks upstream, on any thread.
  /// - Returns: the replay of the upper tiers, which has to run before the caches are used again.
  func replayEdges(_ logs: [NumberedLog], jobs: Int, observe: @escaping @Sendable (Int, UpstreamLog) -> Void) -> () ->
    Void
  {
    let caches = all
    @Sendable func replay(_ log: NumberedLog, at place: Int) -> [LoggedRequest] {
      let upstream = caches[place].replay(log)
      observe(place, upstream)
      guard caches[place].parent != nil else {
        caches[place].fills.transfers.removeAll(keepingCapacity: true)
        return []
      }
      let fills = caches[place].takeFillLog()
      return fills.isEmpty ? upstream.entries : upstream.entries + fills
    }
    let misses = ReplicationPool.map(count: logs.count, jobs: jobs) { replay(logs[$0], at: $0) }
    return { [self] in
      _ = passUpstream(misses, adding: [], jobs: jobs) { replay(NumberedLog($1, for: caches[$0]), at: $0) }
    }
  }

  /// Gives a sorted log to the cache at a place in `all`, and returns what that asks upstream.
  private typealias Consumer = @Sendable (_ place: Int, _ log: [LoggedRequest]) -> [LoggedRequest]

  /// Passes what the first edge caches ask for through the tiers above; returns the logs that reach the origin.
  private func passUpstream(
    _ misses: [[LoggedRequest]], adding upstreamLogs: [[LoggedRequest]], jobs: Int, _ consume: @escaping Consumer
  ) -> [[LoggedRequest]] {
    var senders = Array(zip(edges, misses))
    var sent: [(to: CacheContent?, log: [LoggedRequest])] = senders.map { ($0.parent, $1) }
    sent += zip(middle, upstreamLogs).map { ($0, $1) }
    for tier in [middle.prefix(regionalNumbers.count), middle.dropFirst(regionalNumbers.count)] where !tier.isEmpty {
      let parts = tier.map { cache in sent.filter { $0.to === cache }.map(\.log) }
      let first = edges.count + tier.startIndex
      let passedOn = ReplicationPool.map(count: parts.count, jobs: jobs) { index in
        var log: [LoggedRequest] = []
        log.reserveCapacity(parts[index].reduce(0) { $0 + $1.count })
        for part in parts[index] { log += part }
        log.sortByTime()
        return consume(first + index, log)
      }
      sent.removeAll { sender in tier.contains { $0 === sender.to } }
      sent += zip(tier, passedOn).map { ($0.parent, $1) }
      senders += zip(tier, passedOn)
    }
    for (cache, log) in senders.reversed() where cache.parent?.passesStaleContent == true {
      cache.inheritStaleness(of: log)
    }
    for cache in middle { cache.servedStale = [:] }
    return sent.map(\.log)
  }

  /// Counts sampled requests that reach the origin.
  func countAtOrigin(_ log: [LoggedRequest]) {
    guard let edge = edges.first else { return }
    for entry in log where !entry.key.isWhole {
      let count: Int64 = edge.sample.isVideo(entry.key) ? 1 : 0
      if entry.kind == .revalidation {
        if !edges[0].originOutages.contains(where: { $0 ~= entry.at }) { sampledAtOrigin[.revalidated] += count }
      } else {
        sampledAtOrigin.count(.reactiveHit, bytes: edge.bytes(of: entry.key), requests: count)
      }
    }
  }

  /// The on-demand requests to the origin so far, scaled from the sample to all.
  var originTally: CacheTally {
    var tally = CacheTally()
    tally.add(sampledAtOrigin, times: Int64(edges.first?.sample.rate ?? 1))
    return tally
  }
}
