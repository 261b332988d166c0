import Scenarios
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Misses that no policy causes")
struct ExpiryAndKeyTests {
  private static let modes = ["exact", "fast", "caches"]

  private static func run(_ mode: String, _ overrides: String...) throws -> PlatformResults {
    try TestPlatform.run(
      [
        "duration=10min", "warmup=0s", "viewers.premiere=null", "viewers.memberships=1000", "cdn.edge.disk=2TB",
        #"viewers.access=[{"share": 1, "rate": "20Mbit/s"}]"#, "network.origin_link=50Gbit/s",
        "network.edge_link=10Gbit/s", "cdn.sample_rate=1", "fidelity=\(mode)",
      ] + overrides)
  }

  @Test("without revalidation, each expired segment is fetched instead", arguments: modes)
  func refetch(mode: String) throws {
    let revalidated = try Self.run(mode, "cdn.edge.ttl=20s")
    let fetched = try Self.run(mode, "cdn.edge.ttl=20s", "cdn.edge.revalidate=false")
    #expect(fetched.value("confirmations") == 0)
    #expect(abs(fetched.value("origin_requests") / revalidated.value("confirmations") - 1) < 0.05)
  }

  @Test("a cache that holds everything misses the share with keys of their own", arguments: modes, [1, 3])
  func sessionKeys(mode: String, servers: Int) throws {
    let results = try Self.run(
      mode, #"cdn.edge.session_keys={"cmcd": 0.1, "token": 0.2}"#, "cdn.edge.servers=\(servers)",
      "cdn.edge.load_factor=100")
    #expect(abs(results.value("byte_hit_ratio") - 0.7) < 0.02)
  }

  @Test("their copies push others out, unless the cache waits for a second request", arguments: modes)
  func pollution(mode: String) throws {
    func keptShare(_ policy: String) throws -> Double {
      let ratios = try ["0", "0.5"].map {
        try Self.run(mode, "cdn.edge.disk=2GB", "cdn.edge.policy=\(policy)", "cdn.edge.session_keys.token=\($0)")
          .value("byte_hit_ratio")
      }
      return ratios[1] / ratios[0]
    }
    let ofLRU = try keptShare("lru")
    #expect(ofLRU < 0.45)
    #expect(try keptShare("nginx:inactive=30d,min-uses=2") > ofLRU)
  }
}
