import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("The offline bound and the infinite cache")
struct BoundTests {
  /// nginx holds more than its size for some seconds, and static-top does not start empty.
  private static let policies = PolicyRegistry.standard.names.filter {
    !["nginx", "static-top", "belady-size"].contains($0)
  }

  /// PFOO-L by bytes: the shortest reuse intervals, until they fill the cache on average.
  private func relaxedMisses(_ trace: RequestTrace, capacity: Int64) -> Double {
    var (last, intervals, missed) = ([Int32: Int](), [(length: Double, bytes: Double)](), 0.0)
    for index in 0..<trace.count {
      let previous = last.updateValue(index, forKey: trace.ids[index])
      guard index >= trace.warmUpCount else { continue }
      missed += Double(trace.bytes[index])
      if let previous {
        intervals.append((Double(index - max(previous, trace.warmUpCount - 1)), Double(trace.bytes[index])))
      }
    }
    var budget = Double(capacity) * Double(trace.count - trace.warmUpCount)
    for (length, bytes) in intervals.sorted(by: { $0.length < $1.length }) where budget > 0 {
      missed -= min(bytes, budget / length)
      budget -= bytes * length
    }
    return missed
  }

  @Test("no policy that starts empty and fills on demand beats it", arguments: 1...12)
  func property(seed: Int) throws {
    var random = TestRandom(seed: UInt64(seed))
    let hasUnitSizes = seed % 3 == 0
    var trace = PolicyTests.trace(
      seed: UInt64(seed), requests: 3_000, objects: 50 + random.below(500), unitSizes: hasUnitSizes)
    trace.warmUp(nanoseconds: seed % 2 == 0 ? 0 : Int64(random.below(25)) * 1_000_000_000)
    var options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices((Self.policies + ["score:uses/size"]).joined(separator: ",")),
      capacities: (0..<3).map { _ in .share(0.01 + 0.6 * random.unit()) })
    options.ignoresSizes = hasUnitSizes
    let bounds = TraceBounds.all(trace: trace, options: options)
    for (index, row) in CacheStudy.rows(trace: trace, options: options).enumerated() where row.status == "ok" {
      let (offline, infinite) = (bounds[index % 3].offline.counts, bounds[index % 3].infinite.counts)
      #expect(row.counts.missBytes >= offline.missBytes, "\(row.policy) at \(row.capacity)")
      #expect(offline.missBytes >= infinite.missBytes && offline.requestBytes == row.counts.requestBytes)
    }
  }

  @Test(
    "for equal sizes it lies between PFOO-L and Belady with one more place, and Belady misses more", arguments: 1...4)
  func equalSizes(seed: UInt64) throws {
    let trace = PolicyTests.trace(seed: seed, requests: 5_000, objects: 400, unitSizes: true)
    let capacity = 10 * Int64(seed)
    let options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices("belady"),
      capacities: [.absolute(capacity), .absolute(capacity + 1)])
    let belady = CacheStudy.rows(trace: trace, options: options).map(\.counts.misses)
    let bound = trace.boundCounts(capacity: capacity, ignoringSizes: true).offline.misses
    // Belady has to store every object, for which one more place is enough.
    #expect(belady[0] >= bound && bound >= belady[1])
    #expect(Double(bound) > relaxedMisses(trace, capacity: capacity))
  }

  @Test("a worked example with unequal sizes and a warm-up")
  func example() {
    var trace = RequestTrace(name: "", ids: [0, 1, 0, 1, 2, 1], bytes: [6, 7, 6, 7, 9, 7])
    // The first two intervals overlap and share 10 bytes; the third has the cache to itself.
    #expect(trace.boundCounts(capacity: 10, ignoringSizes: false).offline.missBytes == 42 - 10 - 7)
    #expect(trace.boundCounts(capacity: 10, ignoringSizes: false).infinite.missBytes == 22)
    trace.warmUpCount = 3
    #expect(trace.boundCounts(capacity: 10, ignoringSizes: false).offline.missBytes == 9)
  }
}
