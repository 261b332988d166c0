@testable import CDNCaches
@testable import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Exports of requests")
struct ExportedRequestTests {
  private func record(_ overrides: [String], _ change: (inout RunOptions) -> Void) throws -> RunRecord {
    var options = RunOptions(jobs: 1)
    change(&options)
    let scenario = try TestPlatform.scenario(FastModeTests.platform + overrides)
    return try World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1)).run(options)
  }

  @Test("an export has every request, in time order, and an LRU over it has the run's byte hit ratio")
  func export() throws {
    let record = try record(["fidelity=fast", "cdn.sample_rate=3", "network.edge_link=1500Mbit/s", "warmup=0s"]) {
      $0.exportedSites = [1]
    }
    let site = try #require(try PlatformResults(record).cdn.first { $0.entity == "edge-1" })
    var requests: [ExportedRequest] = []
    try #require(record.exports.first).forEachBatch(includesHistory: true) { requests += $0 }
    #expect(requests.count { $0.second >= 5_400 } == site.requests)
    #expect(zip(requests, requests.dropFirst()).allSatisfy { $0.second <= $1.second })
    var cache = LRUCache(capacityBytes: 60_000_000_000)
    var hitBytes: Int64 = 0
    for request in requests {
      let isHit = cache.lookup(request.key)
      if !isHit { cache.admit(request.key, bytes: request.bytes) }
      if isHit, request.second >= 5_400 { hitBytes += request.bytes }
    }
    #expect(abs(Double(hitBytes - site.hitBytes) / Double(site.requestedBytes)) < 0.003)
  }
}
