import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Content, revalidations and fills during failures")
struct CacheFaultTests {
  private static let modes = ["exact", "fast", "caches"]

  private func failure(_ what: String, at: String, for duration: String, keeps: Bool? = nil) -> String {
    #"{"what": "\#(what)", "at": "\#(at)", "duration": "\#(duration)"\#(keeps.map { ", \"keeps_content\": \($0)" } ?? "")}"#
  }

  private func run(_ mode: String, _ failures: [String], _ overrides: [String]) throws -> PlatformResults {
    try TestPlatform.run(
      [
        "fidelity=\(mode)", "failures=[\(failures.joined(separator: ","))]", "warmup=0s", "viewers.premiere=null",
        "viewers.memberships=500", "network.origin_link=50Gbit/s", "cdn.edge.sites=1", "cdn.edge.disk=200GB",
      ] + overrides, tolerance: .infinity)
  }

  /// A night whose fills begin at 20:02, and take a few minutes of their window of 15.
  private func night(_ mode: String, _ failures: String..., servers: Int = 1) throws -> PlatformResults {
    try run(
      mode, failures,
      [
        "duration=20min", "cdn.history=1h", "catalog.titles=200", "catalog.drift=0.5", "viewers.memberships=100",
        "cdn.edge.disk=20GB", "cdn.edge.policy=hot-title-placement", "cdn.edge.forecaster=nightly",
        "cdn.edge.fill_start=20:02", "cdn.edge.fill_window=15min", "cdn.edge.fill_rate=300Mbit/s",
        "cdn.edge.servers=\(servers)",
      ])
  }

  @Test("a server that is down already can lose its content", arguments: modes)
  func nestedLoss(mode: String) throws {
    func hits(_ failures: String...) throws -> Double { try run(mode, failures, []).value("byte_hit_ratio") }
    let reboot = failure("edge-server", at: "20:01", for: "3min", keeps: true)
    let nested = try hits(reboot, failure("edge-server", at: "20:02", for: "1min"))
    #expect(try abs(nested - hits(failure("edge-server", at: "20:01", for: "3min"))) < 0.01)
    #expect(try nested < hits(reboot) - 0.2)
  }

  @Test("no revalidation crosses a dead origin link", arguments: ["exact", "fast"], [false, true])
  func deadLink(mode: String, hasRegional: Bool) throws {
    func outage(_ staleIfError: String) throws -> PlatformResults {
      try run(
        mode, [failure("origin-link", at: "20:03", for: "1h")],
        [
          "warmup=4min", "cdn.edge.ttl=10s", "cdn.edge.stale_if_error=\(staleIfError)", "player.abr=fixed:q=0",
          "cdn.origin.timeout=1s",
        ]
          + (hasRegional ? [#"cdn.regional={"count": 1, "ttl": "10s"}"#] : []))
    }
    let strict = try outage("0s")
    let lenient = try outage("1h")
    #expect(strict.value("origin_revalidations") == 0 && lenient.value("origin_revalidations") == 0)
    #expect(strict.value("edge_bytes") < 0.05 * lenient.value("edge_bytes"))
  }

  @Test("behind a dead origin link, stale copies wait for the cache's timeout", arguments: modes)
  func silentOrigin(mode: String) throws {
    func bytes(timeout: String) throws -> Double {
      try run(
        mode, [failure("origin-link", at: "20:03", for: "1h")],
        [
          "warmup=4min", "cdn.edge.ttl=10s", "cdn.edge.stale_if_error=1h", "player.abr=fixed:q=0",
          "cdn.origin.timeout=\(timeout)",
        ]
      ).value("edge_bytes")
    }
    #expect(try bytes(timeout: "60s") < 0.1 * bytes(timeout: "1s"))
  }

  @Test("fills go on after an outage", .long, arguments: modes, ["20:01", "20:02:10"])
  func slowTierInterrupted(mode: String, start: String) throws {
    let planned = try night(mode, servers: 2).value("fill_bytes")
    #expect(planned > 1e9)
    for outage in [
      failure("edge-site", at: start, for: "2min", keeps: true), failure("origin", at: start, for: "2min"),
      #"{"what": "edge-server", "servers": [1], "at": "\#(start)", "duration": "2min", "keeps_content": true}"#,
    ] {
      #expect(try abs(night(mode, outage, servers: 2).value("fill_bytes") / planned - 1) < 1e-6, "\(outage)")
    }
  }

  @Test("fills that an outage keeps out of their window are missed", arguments: modes, ["origin", "origin-link"])
  func missed(mode: String, what: String) throws {
    let results = try night(mode, failure(what, at: "20:01", for: "17min"))
    #expect(results.value("fill_bytes") == 0)
    #expect(try results.value("fill_missed_bytes") == night(mode).value("fill_bytes"))
  }
}
