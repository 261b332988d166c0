@testable import CDNCaches
@testable import CDNModel
import Scenarios
import SimEngine
import Synchronization
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampled caches")
struct SampledCacheTests {
  private func plan(_ overrides: [String], seed: UInt64 = 1) throws -> WorldPlan {
    let (scenario, identity) = (try TestPlatform.scenario(["fidelity=fast"] + overrides), RunIdentity(seed: seed))
    return WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario),
      catalog: Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity),
      pattern: TestPlatform.pattern, identity: identity)
  }

  @Test("the rate is 61, or the largest prime that leaves the smallest disk 15,000 samples, or the one that is set")
  func rate() throws {
    func rate(_ overrides: String...) throws -> Int {
      try plan(["catalog.titles=5000"] + overrides).cachePlan().sample.rate
    }
    let segment = try plan([]).catalog.meanSegmentBytes
    func disk(samples: Double) -> String { "\(Int(samples * segment))B" }
    let empty = "cdn.edge.prefill=empty"
    #expect(try rate(empty, "cdn.edge.disk=8TB") == 61)
    #expect(try rate(empty, "cdn.edge.disk=\(disk(samples: 15_000 * 22.5))") == 19)
    #expect(try rate(empty, "cdn.edge.disk=\(disk(samples: 29_000))") == 1)
    #expect(
      try rate(empty, "cdn.edge.disk=8TB", #"cdn.regional={"count": 1, "disk": "\#(disk(samples: 110_000))"}"#) == 7)
    #expect(try rate(empty, "cdn.edge.disk=\(disk(samples: 80_000))") == 3, "the clip has 5 segments")
    #expect(try rate("cdn.edge.disk=8TB", "catalog.titles=10") == 1, "a disk holds no more than the catalog")
    #expect(try rate("cdn.edge.policy=hot-title-placement", "cdn.edge.disk=\(disk(samples: 15_000 * 22.5))") == 19)
    #expect(try rate("cdn.sample_rate=7") == 7)
    #expect(try rate("cdn.sample_rate=7", "fidelity=exact") == 1)
  }

  @Test("a busy small disk needs 3,000 samples in a cache run of a day, up to a rate of 31")
  func busyCaches() throws {
    func rate(samples: Double, _ overrides: String...) throws -> Int {
      let busy = ["catalog.titles=5000", "fidelity=caches", "duration=2d", "viewers.memberships=1000000"]
      let disk = try "cdn.edge.disk=\(Int(samples * plan(busy).catalog.meanSegmentBytes))B"
      let world = try plan(busy + [disk] + overrides)
      return SegmentSample.rate(scenario: world.scenario, catalog: world.catalog)
    }
    #expect(try rate(samples: 36_000) == 11)
    #expect(try rate(samples: 200_000) == 31)
    #expect(try rate(samples: 36_000, "duration=3h") == 2)
    #expect(try rate(samples: 36_000, "viewers.memberships=10") == 2)
  }

  @Test("every file has one sample in each run of `rate` segments, and the probe stands for the start before it")
  func sample() throws {
    let sample = try plan(["cdn.sample_rate=7"]).cachePlan().sample
    var offsets: Set<Int> = []
    for title in 0..<50 {
      let first = SegmentKey(title: title, representation: 1, segment: 0)
      let sampled = (0..<70).filter { sample.contains(first.at($0)) }
      #expect(sampled == Array(stride(from: sampled[0], to: 70, by: 7)) && sampled[0] < 7)
      var listed: [SegmentKey] = []
      sample.forEach(from: first, count: 70, entersFile: true) { key, _ in listed.append(key) }
      #expect(listed == (sampled[0] > 0 ? [first.file] : []) + sampled.map(first.at))
      offsets.insert(sampled[0])
    }
    #expect(offsets.count == 7)
  }

  @Test("a log is consumed as exact mode would: a request during a fetch is coalesced, one after it hits")
  func coalescing() throws {
    let world = try plan(["cdn.edge.prefill=empty", "cdn.origin.service=1s", "cdn.origin.service_cv=0"])
    let cache = try world.cachePlan().hierarchy(sites: [0], includesProviders: false).edges[0]
    let key = SegmentKey(title: 0, representation: 0, segment: 5)
    #expect(cache.consume([0, 0.5].map { LoggedRequest(key, at: .seconds($0)) }, until: .seconds(0.6)).count == 1)
    #expect(cache.consume([0.9, 2].map { LoggedRequest(key, at: .seconds($0)) }, until: .seconds(3)).isEmpty)
    #expect(cache.tally[.coalesced] == 2 && cache.tally[.fetched] == 1)
    #expect(cache.tally.values[CacheTally.requests(.reactiveHit)] == 1)
  }

  @Test("a logged request occupies its server `rate` times as long, and one that spills is stored where it went")
  func spill() throws {
    let world = try plan([
      "cdn.edge.prefill=empty", "cdn.edge.servers=4", "cdn.edge.disk_latency=0s", "cdn.sample_rate=7",
    ])
    let cache = try world.cachePlan().hierarchy(sites: [0], includesProviders: false).edges[0]
    let key = SegmentKey(title: 0, representation: 0, segment: 5)
    func fetches(at second: Double) -> Int {
      let request = LoggedRequest(key, at: .seconds(second), transferTime: TransferTime(.seconds(1)))
      return cache.consume([request], until: .seconds(second + 1)).count
    }
    #expect(fetches(at: 0) == 1)
    #expect(fetches(at: 20) == 0, "the server is free again")
    #expect(fetches(at: 26) == 1, "it is still busy, and the next one has no copy")
    #expect(cache.tally.values[CacheTally.requests(.healthMiss)] == 1)
    #expect(fetches(at: 60) + fetches(at: 66) == 0, "now both have one")
  }

  @Test("a log entry keeps its time exactly, and its transfer time to 6 % and never too long")
  func entry() {
    let key = SegmentKey(title: 9, representation: 3, segment: 70)
    for (nanoseconds, seconds) in [(-2_592_000_000_000_001, 0.003), (1, 0.73), (2_592_000_000_000_001, 59.0)] {
      let at = SimTime(nanoseconds: Int64(nanoseconds))
      let entry = LoggedRequest(key, .sessionStart, at: at, transferTime: TransferTime(.seconds(seconds)))
      #expect(entry.key == key && entry.kind == .sessionStart && entry.at == at)
      #expect((0.94...1).contains(entry.transferTime.seconds / seconds))
    }
    #expect(LoggedRequest(key, at: .zero).transferTime == .zero)
    #expect(LoggedRequest(key, at: .zero, transferTime: TransferTime(.seconds(900))).transferTime > .seconds(60))
  }

  @Test("the table of fetches agrees with a dictionary while it grows")
  func table() {
    var stream = RandomStream(StreamKey(seed: 7, replication: 0, entity: "table", purpose: "test"))
    var (table, known, differences) = (SegmentTable<Int>(), [SegmentKey: Int](), 0)
    for step in 0..<20_000 {
      let key = SegmentKey(title: stream.below(50), representation: stream.below(3), segment: stream.below(60))
      if table[key] != known[key] { differences += 1 }
      table.set(step, for: key)
      known[key] = step
    }
    #expect(differences == 0 && table.count == known.count)
  }

  @Test("a log is sorted by time, and entries of one moment keep their order")
  func order() {
    var stream = RandomStream(StreamKey(seed: 7, replication: 0, entity: "log", purpose: "test"))
    var log = (0..<5_000).map {
      LoggedRequest(SegmentKey(rawValue: UInt64($0)), at: .zero + .milliseconds(Int64(stream.below(900)) * 67 - 30_000))
    }
    let expected = log.sorted { ($0.at, $0.key) < ($1.at, $1.key) }.map(\.key)
    log.sortByTime()
    #expect(log.map(\.key) == expected)
  }

  @Test("a total is spread in proportion to weights, within limits, and nothing is lost to rounding")
  func spread() {
    #expect(CacheCurves.spread(100, like: [1, 1, 2], atMost: nil) == [25, 25, 50])
    #expect(CacheCurves.spread(10, like: [1, 1, 1], atMost: nil).reduce(0, +) == 10)
    #expect(CacheCurves.spread(100, like: [1, 1, 2], atMost: [90, 90, 20]) == [40, 40, 20])
    #expect(CacheCurves.spread(30, like: [1, 0, 0], atMost: [10, 10, 30]) == [10, 5, 15])
    #expect(CacheCurves.spread(99, like: [1, 1], atMost: [3, 4]) == [3, 4])
  }

  /// The bytes requested in that time, which are the same for every cache.
  private static let requestedBytes = Mutex<Int64>(0)

  /// The byte hit ratio of one site over the second half of a history.
  private func replay(_ policy: String, disk: String, rate: Int) throws -> (hitRatio: Double, warns: Bool) {
    let world = try plan([
      "catalog.titles=1500", "viewers.memberships=3000", "cdn.history=8h", "cdn.edge.prefill=empty",
      "cdn.edge.policy=\(policy)", "cdn.edge.disk=\(disk)", "cdn.sample_rate=\(rate)",
    ])
    let caches = try world.cachePlan().hierarchy(sites: [0], includesProviders: false)
    let (cache, history) = (caches.edges[0], try #require(world.history))
    let source = history.visits(ofSite: 0)
    for end in [SimTime.zero - SimDuration.seconds(4 * 3_600), .zero] {
      cache.restartCounters()
      let log = CacheHistory.log(of: source, until: end, cache.sample, withSessions: cache.countsSessions)
      _ = cache.consume(log, until: nil)
    }
    let requested = Self.requestedBytes.withLock { known in
      let everything = history.visits(ofSite: 0)
      if known == 0 {
        _ = CacheHistory.log(of: everything, until: .zero - .seconds(4 * 3_600), .everything)
        known = CacheHistory.log(of: everything, until: .zero, .everything).reduce(0) {
          $0 + world.catalog.bytes(of: $1.key)
        }
      }
      return known
    }
    return (
      1 - Double(cache.observe(at: .zero).counted[.fetchedBytes]) / Double(requested),
      !SamplingRecord(caches, scenario: world.scenario).unscalableTiers.isEmpty
    )
  }

  private static let onlinePolicies = PolicyRegistry.standard.entries.filter { !$0.seesFuture && !$0.needsCensus }
    .map(\.description.name)

  @Test(
    "a policy has the hit ratio of its exact cache, or the run warns", .long,
    arguments: ["lru", "s3fifo", "video-aware"])
  func slowTierScales(policy: String) throws { try checkScaling(of: policy) }

  @Test("the same holds for every registered policy", .long, arguments: onlinePolicies)
  func releaseTierScales(policy: String) throws { try checkScaling(of: policy) }

  private func checkScaling(of policy: String) throws {
    let exact = try replay(policy, disk: "200GB", rate: 1)
    // The bound holds for the mean of six samples.
    let samples = try [7, 11, 13, 17, 19, 23].map { try replay(policy, disk: "200GB", rate: $0) }
    let (mean, warns) = (samples.reduce(0) { $0 + $1.hitRatio } / 6, samples.allSatisfy(\.warns))
    #expect(!exact.warns && (0.1...0.9).contains(exact.hitRatio))
    #expect(abs(mean - exact.hitRatio) < 0.003 || warns, "\(samples) against \(exact)")
    // A warning is no way out for a policy that is known to scale.
    #expect(!warns || ["lhd", "lecar", "hyperbolic", "random", "sieve", "lfu"].contains(policy))
  }

  @Test("LHD always warns, LFU on a disk with few samples, LRU never")
  func warnings() throws {
    #expect(try replay("lhd", disk: "200GB", rate: 61).warns)
    #expect(try replay("lfu", disk: "20GB", rate: 61).warns)
    #expect(try !replay("lfu", disk: "20TB", rate: 61).warns)
    #expect(try !replay("lru", disk: "20GB", rate: 61).warns)
  }
}
