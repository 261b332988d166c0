import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Copies of hot files on several servers")
struct ReplicaTests {
  private func run(_ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    let placed = [
      "cdn.edge.policy=hot-title-placement", "cdn.edge.disk=16GB", "cdn.edge.servers=8", "cdn.edge.sites=1",
      "viewers.memberships=6000", "duration=7min", "warmup=0s",
    ]
    return try TestPlatform.run(placed + overrides, jobs: jobs)
  }

  private func edge(_ results: PlatformResults) throws -> CDNRow {
    try #require(results.cdn.first { $0.tier == "edge" && $0.entity == "all" })
  }

  @Test("they level the load of a site's servers, whoever runs it")
  func balance() throws {
    let single = try run(site)
    let copied = try run(site + ["cdn.edge.replica_share=0.4"])
    let (before, after) = (try #require(edge(single).serverImbalance), try #require(edge(copied).serverImbalance))
    #expect(after - 1 < 0.3 * (before - 1), "\(before) -> \(after)")
    #expect(copied.value("sessions") == single.value("sessions"))
    #expect(try edge(copied).residentBytes <= 60_000_000_000)
    #expect(try run(site + ["cdn.edge.replica_share=0.4"], jobs: 3).digest == copied.digest)
    #expect(try run(site + ["cdn.edge.replica_share=0"]).digest == single.digest)
  }

  /// Most of what is asked for is placed, and equal accesses: then as many requests in flight are as many bytes.
  private let site = [
    "cdn.edge.disk=60GB", #"viewers.access=[{ "share": 1, "rate": "20Mbit/s" }]"#, "network.edge_link=10Gbit/s",
    "network.origin_link=10Gbit/s",
  ]

  @Test("a forecaster places copies too")
  func forecaster() throws {
    let learned = site + ["cdn.edge.forecaster=average:weight=0.2", "cdn.edge.refill=2min"]
    let single = try run(learned)
    let copied = try run(learned + ["cdn.edge.replica_share=0.4"])
    let (before, after) = (try #require(edge(single).serverImbalance), try #require(edge(copied).serverImbalance))
    #expect(after < before, "\(before) -> \(after)")
    #expect(copied.value("fill_bytes") > 0)
  }

  @Test(
    "they need placed files and other servers",
    arguments: [
      (#"cdn.edge={ "replica_share": 0.2, "servers": 4 }"#, "replicates pre-positioned files, but the policy is lru"),
      (
        #"cdn.edge={ "replica_share": 0.2, "policy": "hot-title-placement" }"#,
        "replicates files to other servers, but there is only one"
      ), ("cdn.edge.replica_share=2", "cdn.edge.replica_share"),
    ])
  func refused(override: String, words: String) {
    do {
      _ = try TestPlatform.scenario(override)
      Issue.record("accepted: \(override)")
    } catch { #expect("\(error)".contains(words), "\(error)") }
  }
}
