import CDNModel
import ReferenceData
import TestTiers
import TextFormats
import Testing

@Suite("Agreement with libCacheSim")
struct GoldenTests {
  static func trace(_ name: String) throws -> RequestTrace {
    try TraceReader().read(path: Reference.path("cache/\(name).csv"))
  }

  /// Our name of a reference row's policy, nil where there is none.
  static func policy(_ row: [String: String]) -> String? {
    switch row["policy"] ?? "" {
    case "FIFO": "fifo"
    case "LRU": "lru"
    case "LFU": "lfu"
    case "ARC": "arc"
    case "SIEVE": "sieve"
    case "GDSF": "gdsf"
    case "Size": "size"
    case "Belady": "belady"
    case "TwoQ": "twoq"
    case "LIRS": "lirs"
    case "CLOCK": row["params"] == "n-bit-counter=2" ? "clock:bits=2" : "clock"
    case "SLRU": row["params"] == "n-seg=4" ? "slru:segments=4" : "slru:ratio=1:4"
    case "S3-FIFO":
      (row["params"] ?? "").hasSuffix("threshold=1") ? "s3fifo:threshold=1" : "s3fifo:threshold=2"
    case "W-TinyLFU":
      (row["params"] ?? "").hasPrefix("window-size=0.10") ? "wtinylfu:window=0.10" : "wtinylfu:window=0.01"
    default: nil
    }
  }

  static func run(
    _ trace: RequestTrace, _ policy: String, admission: String = "none", size: Int64, ignoresSizes: Bool = false,
    _ compatibility: Compatibility, seed: UInt64 = 0
  ) throws -> CacheStudyRow {
    var options = CacheStudyOptions(
      policies: [try PolicyRegistry.standard.choice(policy)], capacities: [.absolute(size)])
    options.ignoresSizes = ignoresSizes
    options.compatibility = compatibility
    options.admission = try AdmissionRegistry.standard.choice(admission)
    options.seed = seed
    return CacheStudy.rows(trace: trace, options: options)[0]
  }

  @Test(
    "n_miss and miss_bytes agree exactly in both versions", .long,
    arguments: Build.isOptimised ? ["web12", "edge_a", "videoseg_a", "zipf09_a"] : ["edge_a"])
  func slowTierExactRows(name: String) throws { try GoldenTests.compareRows(of: name) }

  @Test("requests for blocks of disks likewise", thirdParty)
  func exactRowsOfBlocks() throws { try GoldenTests.compareRows(of: "cloudphysics") }

  private static let thirdParty = ConditionTrait.enabled(
    if: Build.isOptimised && Reference.has("cache/cloudphysics.csv"), "\(Reference.absence)")

  private static func compareRows(of name: String) throws {
    let trace = try GoldenTests.trace(name)
    var compared = 0
    for row in try Reference.table("cache/expected_miss_ratio.csv") where row["trace"] == name {
      guard let policy = GoldenTests.policy(row), let size = Int64(row["cache_size"] ?? "") else { continue }
      let admission = row["admission"] == "second-hit" ? "second-hit" : "none"
      for (version, suffix) in [(Compatibility.v2024, ""), (.v035, "_pypi035")] {
        let misses = row["n_miss" + suffix] ?? ""
        if misses.isEmpty { continue }
        let ours = try GoldenTests.run(
          trace, policy, admission: admission, size: size, ignoresSizes: row["ignore_obj_size"] == "1", version)
        let what = "\(policy) \(admission) \(size) \(version.rawValue) \(row["ignore_obj_size"] ?? "")"
        #expect("\(ours.counts.misses)" == misses, "\(name) \(what) \(ours.status)")
        #expect("\(ours.counts.missBytes)" == row["miss_bytes" + suffix], "\(name) \(what)")
        #expect("\(ours.counts.requests)" == row["n_req"])
        #expect("\(ours.counts.requestBytes)" == row["req_bytes"])
        compared += 1
      }
    }
    #expect(compared > 150)
  }

  @Test("the simulator's own unit vectors agree exactly", thirdParty)
  func upstreamVectors() throws {
    let trace = try GoldenTests.trace("cloudphysics")
    let names = [
      "LRU": "lru", "Clock": "clock", "FIFO": "fifo", "Belady": "belady", "LFU": "lfu", "GDSF": "gdsf",
      "LIRS": "lirs", "TwoQ": "twoq", "ARC": "arc", "Sieve": "sieve", "S3FIFO": "s3fifo", "SLRU": "slru:segments=5",
    ]
    var compared = 0
    for row in try Reference.table("cache/upstream_test_vectors.csv") {
      guard let policy = names[row["policy"] ?? ""], let size = Int64(row["cache_size"] ?? "") else { continue }
      let ours = try GoldenTests.run(trace, policy, size: size, .v2024)
      #expect("\(ours.counts.misses)" == row["n_miss"], "\(policy) \(size)")
      #expect("\(ours.counts.missBytes)" == row["miss_bytes"], "\(policy) \(size)")
      compared += 1
    }
    #expect(compared >= 44)
  }

  @Test(
    "policies that draw buckets have the misses of five seeds of the reference", .long, .enabled(if: Build.isOptimised))
  func releaseTierRandomisedRows() throws {
    let names = ["beladySize": "belady-size", "hyperbolic": "hyperbolic", "random": "random"]
    // The reference gives least and greatest of five seeds that it does not name: one of ours lies as near as they do.
    try GoldenTests.compareSeeds(names, seeds: 1...1) { misses, row in
      guard let least = Double(row["n_miss_min"] ?? ""), let greatest = Double(row["n_miss_max"] ?? "") else { return }
      let slack = max(greatest - least, 0.0005 * least)
      let mean = misses.reduce(0, +) / Double(misses.count)
      #expect(mean >= least - slack && mean <= greatest + slack, "\(row): \(misses)")
    }
  }

  @Test("policies with streams of their own stay near the reference", .enabled(if: Build.isOptimised))
  func learnedRows() throws {
    try GoldenTests.compareSeeds(["lecar": "lecar", "lhd": "lhd"], seeds: 1...5) { misses, row in
      guard let mean = Double(row["n_miss_mean"] ?? ""), let deviation = Double(row["n_miss_sd"] ?? "") else { return }
      let ourMean = misses.reduce(0, +) / Double(misses.count)
      #expect(abs(ourMean - mean) <= max(4 * deviation, 0.006 * mean), "\(row): \(misses)")
    }
  }

  /// Runs these seeds of each row whose policy has a name.
  private static func compareSeeds(
    _ names: [String: String], seeds: ClosedRange<UInt64>,
    _ check: (_ misses: [Double], _ row: [String: String]) -> Void
  ) throws {
    var traces: [String: RequestTrace] = [:]
    for row in try Reference.table("cache/expected_randomised.csv") {
      guard let policy = names[row["policy"] ?? ""], let name = row["trace"], let size = Int64(row["cache_size"] ?? ""),
        Reference.has("cache/\(name).csv")
      else { continue }
      if traces[name] == nil { traces[name] = try GoldenTests.trace(name) }
      guard let trace = traces[name] else { continue }
      let misses = try seeds.map { seed in
        let ours = try GoldenTests.run(
          trace, policy, size: size, ignoresSizes: row["ignore_obj_size"] == "1", .v035, seed: seed)
        return Double(ours.counts.misses)
      }
      check(misses, row)
    }
  }
}
