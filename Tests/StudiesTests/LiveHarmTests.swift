import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Advice
@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import Studies

@Suite("What outages and overflow do to a live audience, and what the summary says")
struct LiveHarmTests {
  private static let curve = #""curve": [{"at": "20:01", "viewers": 0}, {"at": "20:03", "viewers": 100}]"#
  private static let wave = #""rise": "1min", "fall": "1min", "drop_out": 0"#
  private static let vendor = #"cdn.providers=[{"name": "acme", "contracts": [{"per_gb": [{"price": 0.01}]}]}]"#
  private static let onlyVendor = ["cdn.edge.sites=0", vendor]

  /// An audience from 20:01 to 20:31.
  private func run(_ settings: [String], viewers: Int = 1_000, audience: String = curve) throws -> Replication {
    let common = [
      "fidelity=caches", "duration=35min", "warmup=0s", "viewers.premiere=null", "viewers.memberships=0",
      "cdn.history=0s", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#, "network.edge_link=20Gbit/s",
      #"live=[{"name": "m", "start": "20:01", "length": "30min", "audience": {"viewers": \#(viewers), \#(audience)}}]"#,
    ]
    return Replication(try ScenarioFile.smoke(common + settings).run(RunIdentity(seed: 1), jobs: 1))
  }

  private func outage(_ what: String, at time: String = "20:10", more: String = "") -> String {
    #"failures=[{"at": "\#(time)", "what": "\#(what)", "duration": "3min"\#(more)}]"#
  }

  private func effects(_ run: Replication) -> FailureEffects {
    FailureEffects(ScenarioTimeline(scenario: nil), figures: MetricSummary([run])) { name in
      run.tables.filter { $0.name == name }.flatMap(\.rows.records)
    }
  }

  private func bytes(_ run: Replication) -> Double {
    run.summary.filter { $0.entity == "all" && ["edge_bytes", "provider_bytes"].contains($0.metric) }
      .reduce(0) { $0 + $1.value }
  }

  @Test(
    "an outage costs a cache run only its minutes, and is reported with its size",
    arguments: ["provider", "edge-site", "edge-link", "origin", "origin-link"], [curve, wave])
  func outageInCacheRun(what: String, audience: String) throws {
    let platform = what == "provider" ? Self.onlyVendor : []
    let (normal, failed) = try (run(platform, audience: audience), run(platform + [outage(what)], audience: audience))
    #expect(abs(bytes(failed) / bytes(normal) - 26.0 / 29) < 0.015)
    let worst = try #require(effects(failed).worst)
    let unserved = try #require(worst.unserved)
    #expect(unserved.share.observed > 0.98)
    #expect(abs(unserved.traffic.observed * 180e9 / 8 / (bytes(normal) - bytes(failed)) - 1) < 0.01)
    #expect(worst.size?.contains("of the demand went unserved") == true)
  }

  @Test(
    "played viewers return too, and the loss of the only vendor is reported", .long,
    arguments: [["fidelity=exact"], ["fidelity=fast", "viewers.sample_rate=2"]], [curve, wave])
  func slowTierPlayedOutage(mode: [String], audience: String) throws {
    let normal = try run(Self.onlyVendor + mode, viewers: 200, audience: audience)
    let failed = try run(Self.onlyVendor + mode + [outage("provider")], viewers: 200, audience: audience)
    #expect(abs(bytes(failed) / bytes(normal) - 26.0 / 29) < 0.04)
    let worst = try #require(effects(failed).worst)
    #expect(worst.isNoticed && worst.advice(drained: []).contains { $0.hasPrefix("Give the viewers another site") })
  }

  @Test("the traffic that a site loses is no noise while the audience rises")
  func risingAudience() throws {
    let rise = #""curve": [{"at": "20:01", "viewers": 0}, {"at": "20:30", "viewers": 100}]"#
    let failure = #"failures=[{"at": "20:20", "what": "edge-site", "which": [0], "duration": "5min"}]"#
    let worst = try #require(effects(run(["cdn.steering={}", failure], audience: rise)).worst)
    #expect(worst.unserved == nil && worst.changes.map(\.measure.name) == ["edge_gbps"])
  }

  @Test("Limit names the sites that overflow with their share, and neither fixed shares nor a failover")
  func overflow() throws {
    func limit(_ run: Replication) -> String { PlatformLimit(MetricSummary([run])).summary ?? "" }
    let steering = [Self.vendor, #"cdn.steering={"by": "manifest"}"#, #"cdn.overflow={"above": 0.8, "share": 0.2}"#]
    let calm = try run(steering + [outage("edge-site", more: #", "which": [0]"#)])
    #expect(limit(calm).hasPrefix("none"))
    let channel = #"live=[{"name": "tv", "audience": {"viewers": 1000, "drop_out": 0}}]"#
    let wanted = try #require(try run(steering + [channel]).value(Metrics.edgeLinks.peakUse)) * 20
    let full = try run(steering + [channel, "network.edge_link=1Gbit/s"])
    #expect(abs(try #require(full.value(Metrics.diversion.peakShare)) - (1 - 0.8 / wanted)) < 0.03)
    #expect(limit(full).contains(#/^edge-\d and edge-\d sent up to [\d.]+ % of their viewers elsewhere/#))
  }

  @Test("a channel that rises faster than steering reacts is played for the bill")
  func surge() throws {
    let curve = #"[{"at": "20:05", "viewers": 1}, {"at": "20:07", "viewers": 100}, {"at": "21:30", "viewers": 1}]"#
    let channel = #"live=[{"name": "tv", "audience": {"viewers": 1000, "curve": \#(curve)}}]"#
    let result = try run([Self.vendor, "cdn.overflow={}", "network.edge_link=1Gbit/s", channel])
    #expect(result.summary.contains { $0.metric == "bill_played_overflow" })
    #expect(!result.warnings.contains { $0.code == "not-played" })
  }
}
