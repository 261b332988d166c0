@testable import CDNCaches
@testable import CDNModel
import ReferenceData
import TextFormats
import Testing

/// What nginx and Varnish did with a known sequence of requests.
@Suite("Real caches")
struct MeasuredCacheTests {
  static func hitRatio(_ policy: String, rate: Double) throws -> Double {
    var reader = TraceReader()
    reader.keepsTimes = true
    var trace = try reader.read(path: Reference.path("real/caches/zipf.csv"))
    trace.setRate(perSecond: rate)
    let options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices(policy), capacities: [.absolute(500 << 20)])
    return 1 - CacheStudy.rows(trace: trace, options: options)[0].counts.objectMissRatio
  }

  @Test(
    "nginx's hit ratio within 1 point, Varnish's within 0.5",
    arguments: [
      ("nginx:inactive=1d", 300.0, 0.71315, 0.01), ("nginx:inactive=1d", 3100, 0.75475, 0.01),
      ("nginx:inactive=30s", 300, 0.66938, 0.01), ("varnish", 300, 0.70787, 0.005),
    ])
  func measured(policy: String, rate: Double, ratio: Double, tolerance: Double) throws {
    let simulated = try Self.hitRatio(policy, rate: rate)
    #expect(abs(simulated - ratio) < tolerance, "\(simulated)")
  }
}

@Suite("Caches that follow a product")
struct ProductCacheTests {
  /// Counts of requests for objects `ids` of 100 kB, `perSecond` of them.
  static func misses(_ ids: [Int32], perSecond: Double, _ policy: String, capacity: Int64) throws -> Int64 {
    var trace = RequestTrace(name: "t", ids: ids, bytes: ids.map { _ in 100_000 })
    trace.setRate(perSecond: perSecond)
    var options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices(policy), capacities: [.absolute(capacity)])
    options.validationInterval = 1
    let row = CacheStudy.rows(trace: trace, options: options)[0]
    #expect(row.status == "ok")
    return row.counts.misses
  }

  @Test("nginx keeps more than its size until the manager wakes")
  func lateEviction() throws {
    let rounds = (0..<5).flatMap { _ in (0..<50).map { Int32($0) } }
    // 50 objects of 100 kB in a cache of 1 MB: asked for within 10 s none is evicted, over minutes all are.
    #expect(try Self.misses(rounds, perSecond: 1000, "nginx", capacity: 1_000_000) == 50)
    #expect(try Self.misses(rounds, perSecond: 1, "nginx", capacity: 1_000_000) == 250)
    #expect(try Self.misses(rounds, perSecond: 1000, "lru", capacity: 1_000_000) == 250)
  }

  @Test("nginx drops what was not asked for, however much room there is, and stores by min-uses")
  func inactive() throws {
    #expect(try Self.misses([0, 0, 0], perSecond: 0.05, "nginx:inactive=30s", capacity: 1 << 40) == 1)
    #expect(try Self.misses([0, 0, 0], perSecond: 0.02, "nginx:inactive=30s,loader-delay=0s", capacity: 1 << 40) == 3)
    #expect(try Self.misses([0, 0, 0, 0], perSecond: 1, "nginx:min-uses=3", capacity: 1 << 40) == 3)
  }

  @Test("Varnish leaves an object in its place that moved up a moment ago")
  func lruInterval() throws {
    // Room for two: the second request for 0 renews it only where the interval has passed, else it is the oldest.
    let ids: [Int32] = [0, 1, 0, 2, 0]
    #expect(try Self.misses(ids, perSecond: 10, "varnish", capacity: 210_000) == 4)
    #expect(try Self.misses(ids, perSecond: 0.1, "varnish", capacity: 210_000) == 3)
  }

  @Test("policies that need a clock say so where a trace has none")
  func noTimes() throws {
    let options = CacheStudyOptions(policies: try PolicyRegistry.standard.choices("nginx"), capacities: [.absolute(10)])
    let row = CacheStudy.rows(trace: RequestTrace(name: "t", ids: [0], bytes: [1]), options: options)[0]
    #expect(row.status.contains("--rate"))
  }

  @Test("a warm-up fills the cache and is not counted")
  func warmUp() throws {
    var trace = RequestTrace(name: "t", ids: [0, 1, 2, 0, 1, 2], bytes: [1, 1, 1, 1, 1, 1])
    trace.setRate(perSecond: 1)
    trace.warmUp(nanoseconds: 3_000_000_000)
    let options = CacheStudyOptions(policies: try PolicyRegistry.standard.choices("lru"), capacities: [.absolute(10)])
    let counts = CacheStudy.rows(trace: trace, options: options)[0].counts
    #expect(counts.requests == 3 && counts.misses == 0)
    #expect(MissRatioCurve.lru(trace: trace, capacities: [10])[0].objectMissRatio == 0)
  }
}
