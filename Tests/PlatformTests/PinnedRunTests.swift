import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// One small run for each execution path of fast mode and of cache runs, with its event digest and a hash of its metrics.
///
/// A refactoring must change neither. After an intended change of the model, copy the new values from the failure.
@Suite("Pinned runs")
struct PinnedRunTests {
  private static let platform =
    FastModeTests.platform + [
      "fidelity=fast", "cdn.sample_rate=3", "duration=6min", "cdn.history=0s", "cdn.edge.prefill=popular",
    ]

  private static func fingerprint(_ results: PlatformResults) -> String {
    let values = (results.summary + results.timeseries).filter { $0.component != "engine" && !$0.value.isNaN }
    let hash = values.reduce(UInt64(0)) { StreamKey.mixed($0 ^ $1.value.bitPattern) }
    return "\(results.digest.hex) \(String(hash, radix: 16))"
  }

  private func run(_ overrides: String...) throws -> PlatformResults {
    let results = try TestPlatform.runWithBill(Self.platform + overrides)
    #expect(results.isComplete)
    return results
  }

  @Test("cache runs with LRU, with nightly placement, and on an extended table of sessions")
  func cacheRuns() throws {
    let recorded = try TestRecord.scenario(TestRecord.changing(days: 4), [TestWeek.placement, "cdn.edge.disk=4GB"])
    let found = try [TestWeek.lru.get(), TestWeek.nightly.get(), TestPlatform.run(recorded)].map(Self.fingerprint)
    #expect(
      found == [
        "bc2cbf3e8cdfeafc 691c2bfa048876a9", "0b704bf7dfefdae1 7e11eb9a5260ff09", "7401538e799aab31 defaa4c26d56253b",
      ])
  }

  @Test("plain")
  func plain() throws {
    let results = try run()
    #expect(results.value("exact_minutes") == 0)
    #expect(Self.fingerprint(results) == "a4d2c4ed22eddc60 fb345a2ad2ac8937")
  }

  @Test("sampled viewers, after a history")
  func sampledViewers() throws {
    let results = try run("viewers.sample_rate=5", "cdn.history=20min", "viewers.seeks={}")
    #expect(results.value("viewer_sampled_sites") == 2)
    #expect(Self.fingerprint(results) == "f43279dc8b21c992 b659e07de8e9ed22")
  }

  @Test("a full edge link")
  func fullEdgeLink() throws {
    let results = try run("network.edge_link=1500Mbit/s")
    #expect(results.value("exact_minutes") > 0 && results.value("edge_full_s") > 0)
    #expect(Self.fingerprint(results) == "3d0092df0641eff4 76f9f38e77584df9")
  }

  @Test("a regional outage")
  func regionalOutage() throws {
    let results = try run(#"failures=[{"at": "20:03", "what": "regional-cache", "which": [0], "duration": "1min"}]"#)
    #expect(results.value("bypassed_fetches") > 0)
    #expect(Self.fingerprint(results) == "e44d85018bc749c5 607dec6a9b27866")
  }

  @Test("a live channel")
  func live() throws {
    let results = try run(#"live=[{"name": "news", "audience": {"viewers": 100}}]"#)
    #expect(results.observed.total.live.fetches > 0)
    #expect(Self.fingerprint(results) == "a633fb2dabf047f6 aca21b7487e967d7")
  }

  @Test("a cache run with placement and failed caches")
  func failedCaches() throws {
    let base =
      Self.platform + [
        """
        failures=[{"at": "20:02", "what": "edge-cache", "which": [0], "remaining": 0.25, "duration": "1min"},
          {"at": "20:04", "what": "regional-cache", "which": [0], "duration": "30s"}]
        """
      ]
    let placement = [
      "cdn.edge.policy=hot-title-placement:pinned-share=0.6", "cdn.edge.forecaster=last-window", "cdn.edge.refill=2min",
    ]
    let results = try TestPlatform.run(TestPlatform.scenario(base + placement + ["fidelity=caches"]))
    #expect(results.value("fill_bytes") > 0)
    #expect(Self.fingerprint(results) == "0898aa412c6c6a6d e92ed624b12f5ccf")
  }
}
