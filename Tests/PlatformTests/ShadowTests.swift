import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore

@Suite("Shadow replays and exports")
struct ShadowTests {
  private func record(_ overrides: [String], _ change: (inout RunOptions) -> Void) throws -> RunRecord {
    var options = RunOptions(jobs: 1)
    change(&options)
    let scenario = try TestPlatform.scenario(FastModeTests.platform + overrides)
    return try World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1)).run(options)
  }

  @Test(
    "a shadow has the hits, traffic and cost of a run of its own, with placement and failed caches",
    arguments: ["fidelity=fast", "fidelity=exact"])
  func slowTierAgrees(fidelity: String) throws {
    let failures = """
      failures=[{"at": "20:03", "what": "edge-cache", "which": [0], "remaining": 0.25, "duration": "2min"},
        {"at": "20:05", "what": "regional-cache", "which": [0], "duration": "1min"}]
      """
    let base = [fidelity, "cdn.sample_rate=3", failures]
    let others = [
      ["cdn.edge.policy=lru"], ["cdn.edge.policy=s3fifo", "cdn.edge.disk=35GB", "cdn.regional.policy=fifo"],
      ["cdn.edge.policy=hot-title-placement", "cdn.edge.forecaster=last-window", "cdn.edge.refill=3min"],
    ]
    let record = try record(base) { $0.recordsLog = true }
    let scenarios = try others.map { try TestPlatform.scenario(FastModeTests.platform + base + $0) }
    var shadows: [PlatformResults] = []
    let replay = try ShadowReplay(record, pattern: TestPlatform.pattern, scenarios: scenarios)
    #expect(try replay.run(jobs: 2, keepsGoing: { _ in true }, take: { shadows.append(try PlatformResults($0)) }))
    for (shadow, scenario) in zip(shadows, scenarios) {
      let own = try TestPlatform.runWithBill(scenario)
      #expect(own.obstacle == nil && shadow.value("shadow") == 1)
      #expect(abs(shadow.value("byte_hit_ratio") - own.value("byte_hit_ratio")) < 0.003)
      for metric in ["origin_bytes", "midgress_bytes", "cost_total", "fill_bytes"] where own.value(metric) > 0 {
        #expect(abs(shadow.value(metric) / own.value(metric) - 1) < 0.02, "\(scenario.cdn.edge.cache.policy) \(metric)")
      }
    }
    #expect(shadows[2].value("fill_bytes") > 0)
    #expect(shadows[0].value("byte_hit_ratio") - shadows[1].value("byte_hit_ratio") > 0.01)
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
