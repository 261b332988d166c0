@testable import CDNCaches
@testable import CDNModel
import Foundation
import SimEngine
import TestTiers
import TextFormats
import Testing

@Suite("Generated workloads and tiers")
struct WorkloadTests {
  /// One object a title and independent requests: what the analytic formulas speak of.
  static func independent(titles: Int, requests: Int, exponent: Double, shift: Double = 0) -> WorkloadParameters {
    var parameters = WorkloadParameters()
    parameters.titles = titles
    parameters.requests = requests
    parameters.exponent = exponent
    parameters.shift = shift
    parameters.segments = 1
    parameters.meanSegmentsWatched = 1
    parameters.releasesPerDay = 0
    parameters.dailyDrift = 0
    parameters.ladderKbps = [1000]
    parameters.sizeVariation = 0
    parameters.sessionsPerSecond = 1000
    return parameters
  }

  @Test("titles are asked for as often as Zipf-Mandelbrot says", .enabled(if: Build.isOptimised))
  func popularity() throws {
    let titles = 500
    for (exponent, shift) in [(1.0, 0.0), (0.8, 20.0)] {
      var generator = try WorkloadGenerator(
        WorkloadTests.independent(titles: titles, requests: 1_000_000, exponent: exponent, shift: shift))
      var counts = [Int: Int]()
      while let request = generator.next() { counts[request.key.title, default: 0] += 1 }
      let ranked = counts.values.sorted(by: >)
      let expected = ZipfMandelbrot(count: titles, exponent: exponent, shift: shift).probabilities
      var chiSquare = 0.0
      for (count, probability) in zip(ranked, expected) {
        let mean = probability * 1_000_000
        chiSquare += (Double(count) - mean) * (Double(count) - mean) / mean
      }
      #expect(ranked.count == titles)
      // 499 degrees of freedom: the 99.9 % point is 602. Sorting only brings the counts nearer.
      #expect(chiSquare < 602, "exponent \(exponent), shift \(shift)")
    }
  }

  @Test(
    "LRU and FIFO over a generated trace agree with Che and Fagin within 0.2 % after warm-up, and none beats the ceiling",
    .enabled(if: Build.isOptimised))
  func analytic() throws {
    let titles = 20_000
    let capacity = 1000
    var generator = try WorkloadGenerator(
      WorkloadTests.independent(titles: titles, requests: 2_000_000, exponent: 0.9))
    let trace = generator.trace(name: "generated")
    let warmUp = RequestTrace(
      name: "warm-up", ids: Array(trace.ids.prefix(500_000)), bytes: Array(repeating: 1, count: 500_000))
    let popularity = ZipfMandelbrot(count: titles, exponent: 0.9).probabilities
    let ceiling = CheApproximation.staticCeiling(probabilities: popularity, capacity: capacity)
    for (name, policy) in [("lru", CheApproximation.Policy.lru), ("fifo", .fifo)] {
      var options = CacheStudyOptions(
        policies: [try PolicyRegistry.standard.choice(name)], capacities: [.absolute(Int64(capacity))])
      options.ignoresSizes = true
      let whole = CacheStudy.rows(trace: trace, options: options)[0].counts
      let start = CacheStudy.rows(trace: warmUp, options: options)[0].counts
      let hits = 1 - Double(whole.misses - start.misses) / Double(whole.requests - start.requests)
      let expected = CheApproximation.hitRatios(policy, probabilities: popularity, capacity: Double(capacity)).objects
      #expect(abs(hits - expected) < 0.002, "\(name): \(hits) for \(expected)")
      #expect(hits < ceiling + 0.001)
    }
  }

  static func file(_ writer: TraceWriter) throws -> [UInt8] {
    var bytes: [UInt8] = []
    try writer.write { bytes += $0 }
    return bytes
  }

  @Test("a trace file reads back as the generated trace, in both formats and all packings, and always has equal bytes")
  func files() throws {
    var parameters = WorkloadParameters()
    parameters.requests = 20_000
    var generator = try WorkloadGenerator(parameters)
    let expected = generator.trace(name: "expected")
    for format in [TraceFormat.csv, .oracleGeneral] {
      for compression in TraceCompression.allCases {
        let writer = TraceWriter(parameters, format: format, compression: compression)
        let bytes = try WorkloadTests.file(writer)
        #expect(try WorkloadTests.file(writer) == bytes)
        let read = try TraceTests.withFile(bytes, "t") { try TraceReader().read(path: $0) }
        #expect(read.ids == expected.ids && read.bytes == expected.bytes && read.keys == expected.keys)
      }
    }
    #expect(TraceWriter.format(fileName: "a/b.csv.zst") == .csv)
    #expect(TraceWriter.format(fileName: "b.oracleGeneral.bin.gz") == .oracleGeneral)
    #expect(TraceWriter.format(fileName: "b.txt") == nil)
  }

  @Test("binary records name the next request of the object, counted from 1")
  func nextAccess() throws {
    let parameters = WorkloadTests.independent(titles: 20, requests: 500, exponent: 1)
    let bytes = try WorkloadTests.file(TraceWriter(parameters, format: .oracleGeneral))
    var records: [(key: UInt64, next: Int64)] = []
    bytes.withUnsafeBytes { buffer in
      for offset in stride(from: 0, to: buffer.count, by: 24) {
        records.append(
          (
            buffer.loadUnaligned(fromByteOffset: offset + 4, as: UInt64.self),
            buffer.loadUnaligned(fromByteOffset: offset + 16, as: Int64.self)
          ))
      }
    }
    #expect(records.count == 500)
    for (index, record) in records.enumerated() {
      let next = records[(index + 1)...].firstIndex { $0.key == record.key }
      #expect(record.next == next.map { Int64($0) + 1 } ?? -1)
    }
  }

  @Test("what a tier misses is what the next is asked for, and one tier is one run")
  func tiers() throws {
    let trace = PolicyTests.trace(seed: 6, requests: 20_000, objects: 800)
    var options = CacheStudyOptions(policies: try PolicyRegistry.standard.choices("sieve"), capacities: [.share(0.1)])
    options.seed = 3
    let alone = CacheStudy.rows(trace: trace, options: options)[0]
    let one = TierStudy.rows(trace: trace, tiers: try CacheTier.list("sieve@10%"), options: options)
    #expect(one.count == 1 && one[0].run.counts == alone.counts)
    let rows = TierStudy.rows(
      trace: trace, tiers: try CacheTier.list("3*fifo@1%,s3fifo:small-ratio=0.2,threshold=1@5%,lru@10%"),
      options: options)
    #expect(rows.map(\.caches) == [3, 1, 1])
    var arriving = Int64(trace.count)
    for row in rows {
      #expect(row.run.status == "ok")
      #expect(row.run.counts.requests == arriving)
      #expect(abs(row.servedShare * Double(trace.count) - Double(arriving - row.run.counts.misses)) < 1e-6)
      arriving = row.run.counts.misses
    }
    let failing = TierStudy.rows(
      trace: trace, tiers: try CacheTier.list("lru@5%,s3fifo@5,2*fifo@10%"), options: options)
    #expect(failing.map { $0.run.status == "ok" } == [true, false, false])
    #expect(failing[1].run.status.contains("too small"))
    #expect(failing[2].run.policy == "fifo" && failing[2].caches == 2)
    #expect(failing[2].run.status == "failed: tier 2 sends it no requests")
    for wrong in ["lru", "0*lru@1%", "lru@", "lrru@5%"] {
      #expect(throws: PolicyFailure.self) { try CacheTier.list(wrong) }
    }
  }

  @Test(
    "photo traffic sized for the published FIFO ratios has the published gains of better policies", .long,
    .enabled(if: Build.isOptimised))
  func slowTierPhotoTiers() throws {
    // docs/reference/cache-policies.md, "Photo traffic", has the command line of this workload.
    var parameters = WorkloadTests.independent(titles: 90_000, requests: 1_000_000, exponent: 1.1)
    parameters.dailyDrift = 0.05
    parameters.segmentSeconds = 1
    parameters.ladderKbps = [160, 640]
    parameters.sizeVariation = 0.25
    parameters.sessionsPerSecond = 0.386
    var generator = try WorkloadGenerator(parameters)
    let trace = generator.trace(name: "photos")
    func hits(_ tiers: String) throws -> [Double] {
      TierStudy.rows(
        trace: trace, tiers: try CacheTier.list(tiers), options: CacheStudyOptions(policies: [], capacities: [])
      ).map { 1 - $0.run.counts.objectMissRatio }
    }
    let published = try hits("9*fifo@1.18%,fifo@4.81%")
    let (edge, origin) = (published[0], published[1])
    // Chosen by the sizes.
    #expect(abs(edge - 0.580) < 0.005 && abs(origin - 0.318) < 0.01, "\(edge), \(origin)")
    // Not chosen: Huang et al., SOSP 2013, give +3.6, +2.0 and +8.5 points, 77.3 % and 77.7 to 85.8 %.
    func edgeGain(_ policy: String) throws -> Double { try hits("9*\(policy)@1.18%")[0] - edge }
    let (lru, lfu, slru) = (try edgeGain("lru"), try edgeGain("lfu"), try edgeGain("slru:segments=4"))
    #expect(abs(lru - 0.036) < 0.01, "\(lru)")
    #expect(abs(lfu - 0.020) < 0.03, "\(lfu)")
    #expect(abs(slru - 0.085) < 0.015, "\(slru)")
    #expect(slru > lfu && slru > lru)
    let clairvoyant = try hits("9*belady@1.18%")[0]
    #expect(abs(clairvoyant - 0.773) < 0.05, "\(clairvoyant)")
    let unlimited = try hits("9*lru@100%")[0]
    #expect((0.76..<0.858).contains(unlimited), "\(unlimited)")
    // Behind FIFO edges: +13.9 points.
    let better = try hits("9*fifo@1.18%,slru:segments=4@4.81%")[1] - origin
    #expect(abs(better - 0.139) < 0.02, "\(better)")
  }
}
