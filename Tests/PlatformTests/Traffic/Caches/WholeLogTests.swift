@testable import CDNCaches
@testable import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Whole request logs")
struct WholeLogTests {
  private static let designs =
    [
      "lru", "fifo", "arc", "s3fifo", "gdsf", "varnish", "nginx:min-uses=2", "video-aware",
      "score:forecast+approaching",
      "hot-title-placement", "hot-title-placement:pinned-share=0.5",
    ].map { ["cdn.edge.policy=\($0)"] } + [
      ["cdn.edge.admission=second-hit"], ["cdn.sample_rate=1"], ["cdn.edge.disk=5MB"],
    ]

  @Test("a cache that takes whole logs counts and fetches like one that takes each request", arguments: designs)
  func equalsSingleRequests(design: [String]) throws {
    let scenario = try TestPlatform.scenario(
      ["fidelity=fast", "cdn.sample_rate=7", "cdn.history=20min", "catalog.audio.rate=128kbit/s"] + design)
    let world = WorldPlan(testing: scenario)
    let whole = try world.cachePlan().edgeCache(0, parent: nil)
    let single = try world.cachePlan().edgeCache(0, parent: nil)
    let visits = world.visitPlan.historyVisits(ofSite: 0)
    let entries = CacheHistory.log(of: visits, until: .seconds(600), whole.sample, withSessions: true)
    try #require(whole.servesWholeLogs)

    var log = NumberedLog(entries, for: whole)
    let parts = [-600, -600, 30, 601].map { whole.replay(log.removeFirst(before: .seconds($0))) }
    let expected = single.consume(entries, until: nil)

    #expect(expected.count > 100)
    #expect(parts.flatMap(\.entries).map(\.key) == expected.map(\.key))
    #expect(parts.flatMap(\.entries).map(\.at) == expected.map(\.at))
    #expect(parts.flatMap(\.sizes) == single.sizes(in: expected))
    #expect(Self.counts(of: whole) == Self.counts(of: single))
    #expect(whole.servers.counters == single.servers.counters)
    try whole.servers.validate()
  }

  private static func counts(of cache: CacheContent) -> [Int64] {
    let seen = cache.observe(at: .seconds(600))
    var counts = seen.counted.values.indices.map { seen.counted.values[$0] }
    if let ranks = seen.hitsByRank {
      for band in ranks.hitBytes.indices { counts += [ranks.hitBytes[band], ranks.requestedBytes[band]] }
    }
    return counts + [seen.residentBytes, cache.ofVisits.upstreamRequests]
  }
}
