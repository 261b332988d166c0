import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Streamed misses and shared errors")
struct StreamedMissTests {
  /// Patient viewers on fast lines, whose requests nearly all miss.
  private static let platform = [
    "duration=6min", "viewers.premiere=null", "viewers.memberships=300", "catalog.titles=2000",
    "catalog.popularity.exponent=0.1", "cdn.edge.sites=1", "cdn.edge.disk=20MB", "network.origin_link=10Gbit/s",
    #"viewers.access=[{"share": 1, "rate": "50Mbit/s"}]"#, "viewers.patience.stall_mean=1h", "player.abr=dash.js@5.1",
  ]
  private static let tiers = [#"cdn.regional={"count": 1, "disk": "20MB"}"#, #"cdn.shield={"disk": "20MB"}"#]

  private static func live(viewers: Int, _ channel: String = "") -> [String] {
    let curve = #"[{"at": "20:00", "viewers": \#(viewers)}, {"at": "20:10", "viewers": \#(viewers)}]"#
    return platform + [
      "viewers.memberships=0", "duration=4min", "warmup=1min", "viewers.patience.lost_per_second=0",
      #"live=[{"name": "tv", "segment": "4s", "latency": "12s", "audience": {"curve": \#(curve)}\#(channel)}]"#,
    ]
  }

  @Test(
    "players see a slow fetch, and switch down instead of stalling", arguments: [[], tiers], ["exact", "fast"])
  func slowFetch(tiers: [String], fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.platform + tiers + ["network.fetch_rate=2500kbit/s", "fidelity=\(fidelity)"])
    // Of the rungs of 0.5, 1.5 and 4 Mbit/s, dash.js alternates between the first two, however many tiers a fetch crosses.
    #expect((750...1_500).contains(results.value("mean_bitrate_kbps")), "\(results.value("mean_bitrate_kbps"))")
    #expect(results.value("rebuffer_ratio") < 0.02, "\(results.value("rebuffer_ratio"))")
  }

  @Test("live players see a slow fetch too", arguments: [[], tiers], ["exact", "fast"])
  func slowLiveFetch(tiers: [String], fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.live(viewers: 5) + tiers + ["network.fetch_rate=2500kbit/s", "fidelity=\(fidelity)"])
    #expect(results.value("mean_bitrate_kbps") < 3_000, "\(results.value("mean_bitrate_kbps"))")
    #expect(results.value("rebuffer_ratio") < 0.03, "\(results.value("rebuffer_ratio"))")
  }

  @Test("of an abandoned miss, only the fetched part is traffic to the viewer", arguments: ["exact", "fast"])
  func abandonedMiss(fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "player.abr=bola", "network.fetch_rate=1Mbit/s", "network.tcp.header_bytes=0", "fidelity=\(fidelity)",
      ])
    let totals = results.observed.total
    #expect(totals.abandonedDownloads > 100)
    #expect(abs(Double(totals.carriedBytes) / Double(totals.segmentBytes + totals.abandonedBytes) - 1) < 0.02)
  }

  @Test("with abandoned misses, the traffic to viewers does not depend on the output interval")
  func abandonedMissesAndOutputInterval() throws {
    let impatient = [
      "player.abr=bola", "network.fetch_rate=1Mbit/s", "cdn.edge.sites=20", "viewers.patience.stall_mean=1s",
      "fidelity=exact",
    ]
    func edgeBytes(interval: String) throws -> Double {
      try TestPlatform.run(Self.platform + impatient + ["output.interval=\(interval)"]).value("edge_bytes")
    }
    #expect(try edgeBytes(interval: "1s") == edgeBytes(interval: "1min"))
  }

  @Test("a stream goes on when the regional cache fails in the middle of it")
  func parentFailsInMidStream() throws {
    let results = try TestPlatform.run(
      Self.platform + Self.tiers + [
        "network.fetch_rate=2500kbit/s", #"failures=[{"at": "20:03", "what": "regional-cache", "duration": "1min"}]"#,
      ])
    #expect(results.isComplete && results.value("fatal_errors") == 0 && results.value("rebuffer_ratio") < 0.02)
  }

  @Test("a live crowd does not outlast an outage, and failed fetches are no traffic", arguments: [[], tiers])
  func crowd(tiers: [String]) throws {
    let crowd = Self.live(viewers: 200) + tiers + ["player.abr=throughput", "player.request_retries=3"]
    let failed = try TestPlatform.run(crowd + [#"failures=[{"at": "20:02", "what": "origin", "duration": "10s"}]"#])
    #expect(failed.value("fatal_errors") > 170, "\(failed.value("fatal_errors"))")
    #expect(abs(failed.value("fetched_gbps") / failed.value("origin_gbps") - 1) < 0.05)
  }

  @Test("404s use up the retries of a live player")
  func missingSegments() throws {
    let results = try TestPlatform.run(
      Self.live(viewers: 40, #", "too_early": "refused""#) + [
        "player.abr=media3", #"failures=[{"at": "20:02", "what": "encoder", "duration": "30s"}]"#,
      ])
    #expect(results.value("fatal_errors") >= 30, "\(results.value("fatal_errors"))")
  }

  @Test(
    "only Media3 fails when it falls behind the window", arguments: ["media3", "shaka@5.2"], ["exact", "fast"])
  func behindTheWindow(player: String, fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.live(viewers: 10, #", "window": "30s""#) + [
        "player.abr=\(player)", "viewers.access.0.rate=300kbit/s", "fidelity=\(fidelity)",
      ])
    #expect((results.value("fatal_errors") > 0) == (player == "media3"))
  }

  @Test("small files miss only where the cache lacks the title", arguments: ["exact", "fast"])
  func smallFiles(fidelity: String) throws {
    let slow = Self.platform + ["cdn.origin.service=1s", "cdn.origin.service_cv=0", "fidelity=\(fidelity)"]
    let cold = try TestPlatform.run(slow).value("startup_p50_s")
    let warm = try TestPlatform.run(slow + ["catalog.titles=2", "cdn.edge.disk=100GB"]).value("startup_p50_s")
    // The manifest, the initialisation segment and the first segment wait a second each.
    #expect(abs(cold - warm - 3) < 0.4, "\(cold) and \(warm)")
  }
}
