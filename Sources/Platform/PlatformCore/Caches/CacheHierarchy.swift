import CDNModel
import SimEngine

/// The caches of a platform, or of some of its sites, tier by tier.
///
///     request logs --> edge caches --misses--> regional caches --> shield --> origin
final class CacheHierarchy: @unchecked Sendable {
  /// Numbers of the sites that `edges` begins with; the caches of providers follow.
  let sites: [Int]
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

  var all: [CacheContent] { edges + middle }

  /// The caches of the providers if they fetch from the shield; only then does a replay ask them.
  var shieldedProviders: [CacheContent] {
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
  var isCopyable: Bool { all.allSatisfy { $0.servers.isCopyable } }

  /// Whether the same visits give both hierarchies the same request logs in the history.
  func hasSameHistoryLogs(as other: CacheHierarchy) -> Bool {
    sites == other.sites && edges.first?.sample.rate == other.edges.first?.sample.rate
      && edges.first?.servers.readsVideo == other.edges.first?.servers.readsVideo
  }

  /// Takes over the content of a hierarchy of equal sites, before the run.
  func copyContent(of other: CacheHierarchy) {
    for (cache, original) in zip(edges.prefix(sites.count) + middle, other.edges.prefix(sites.count) + other.middle) {
      cache.copyContent(of: original)
    }
  }

  /// Has every tier consume its log; the fills of the edge go upstream with its misses.
  ///
  /// - Parameters:
  ///   - logs: one for each of the first edge caches, in time order.
  ///   - end: as for `CacheContent.consume`.
  ///   - upstreamLogs: what the middle tiers have logged of exact fetches; `nil` in a replay, where they log nothing.
  ///   - observe: called with the place of each cache in `all` and what it asks upstream, on any thread.
  func commit(
    _ logs: [[LoggedRequest]], upstreamLogs: [[LoggedRequest]]? = nil, until end: SimTime?, jobs: Int,
    observe: (@Sendable (Int, [LoggedRequest]) -> Void)? = nil
  ) {
    commitEdges(logs, upstreamLogs: upstreamLogs, until: end, jobs: jobs, observe: observe)()
  }

  /// The same for the edge alone; returns the rest of the commit, which has to run before the caches are used again.
  ///
  /// - Parameter sizes: for each log, which has to be sorted then, as for `CacheContent.consume`; or empty.
  func commitEdges(
    _ logs: [[LoggedRequest]], sizes: [[Int64]] = [], upstreamLogs: [[LoggedRequest]]? = nil, until end: SimTime?,
    jobs: Int,
    observe: (@Sendable (Int, [LoggedRequest]) -> Void)?
  ) -> () -> Void {
    var senders: [(cache: CacheContent, log: [LoggedRequest])] = []
    func consume(_ logs: [[LoggedRequest]], by caches: [CacheContent], from first: Int) -> [(
      to: CacheContent?, log: [LoggedRequest]
    )] {
      let misses = ReplicationPool.map(count: logs.count, jobs: jobs) { index in
        var log = logs[index]
        let known = first + index < sizes.count ? sizes[index] : []
        if known.isEmpty { log.sortByTime() }
        let upstream = caches[index].consume(log, until: end, passesAllOn: upstreamLogs == nil, sizes: known)
        observe?(first + index, upstream)
        return upstream + caches[index].takeFillLog()
      }
      senders += zip(caches, misses).filter { $0.0.parent?.passesStaleContent == true }.map { ($0, $1) }
      return zip(caches, misses).map { ($0.parent, $1) }
    }
    var sent = consume(logs, by: edges, from: 0) + zip(middle, upstreamLogs ?? []).map { ($0, $1) }
    return { [self] in
      for tier in [middle.prefix(regionalNumbers.count), middle.dropFirst(regionalNumbers.count)] where !tier.isEmpty {
        let logs = tier.map { cache in sent.filter { $0.to === cache }.flatMap(\.log) }
        sent = sent.filter { sender in !tier.contains { $0 === sender.to } }
        sent += consume(logs, by: Array(tier), from: edges.count + tier.startIndex)
      }
      for (cache, log) in senders.reversed() { cache.inheritStaleness(of: log) }
      for cache in middle { cache.servedStale = [:] }
      if end != nil { for (_, log) in sent { countAtOrigin(log) } }
      guard upstreamLogs != nil else { return }
      visitsAtOrigin = sent.flatMap(\.log).filter {
        $0.isVisit && $0.kind == .demand && edges[0].sample.isVideo($0.key)
      }
    }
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
