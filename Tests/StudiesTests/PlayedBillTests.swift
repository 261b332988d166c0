import Findings
import Platform
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles

@Suite("What visits cannot do is played for the bill")
struct PlayedBillTests {
  private static let site = """
    { "name": "site", "fidelity": "caches", "duration": "3d", "warmup": "2d",
      "catalog": { "titles": 300, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none",
        "rungs": ["1Mbps", "3Mbps", "6Mbps"] },
      "viewers": { "memberships": 3000, "diurnal": "evening", "access": [{ "share": 1, "rate": "50Mbps" }] },
      "network": { "edge_link": "20Gbps", "origin_link": "10Gbps" },
      "cdn": { "history": "0s", "edge": { "sites": 1, "disk": "200GB", "policy": "lru" } } }
    """
  private static let vendor = #"cdn.providers=[{"name": "oak", "contracts": [{"per_gb": [{"price": 0.2}]}]}]"#
  private static let event = [
    "viewers.memberships=0", "player.abr=media3", "duration=2d", "warmup=1d",
    #"live=[{"name": "m", "start": "20:00", "length": "1h", "segment": "4s", "latency": "20s","#
      + #" "audience": {"curve": [{"at": "20:00", "viewers": 0}, {"at": "20:03", "viewers": 300}]}}]"#,
  ]

  private func run(_ settings: [String], seed: UInt64 = 1) throws -> Replication {
    let overrides = settings.map { setting in
      let parts = setting.split(separator: "=", maxSplits: 1).map(String.init)
      return ScenarioOverride(path: parts[0], value: parts[1], origin: setting)
    }
    let file = try ScenarioFile(JSONText(parsing: Self.site, source: "site.json"), overrides: overrides)
    return Replication(try file.run(RunIdentity(seed: seed), jobs: 1))
  }

  private func value(_ name: String, _ run: Replication) -> Double {
    run.summary.first { $0.metric == name && $0.entity == "all" }?.value ?? .nan
  }

  private func flags(_ prefix: String, _ run: Replication) -> [String] {
    run.summary.map(\.metric).filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
  }

  @Test("prefilled copies expire during the history, so an evening has the hit ratio of days with the same TTL")
  func expiryInHistory() throws {
    let expiring = ["cdn.edge.ttl=10min", "cdn.edge.revalidate=false", "viewers.memberships=1000"]
    let days = value("month_byte_hit_ratio", try run(expiring))
    let evening = try run(expiring + ["fidelity=fast", "duration=10min", "warmup=0s", "cdn.history=3d"])
    #expect(days < 0.15 && abs(value("month_byte_hit_ratio", evening) - days) < 0.03)
  }

  @Test("a calm platform plays nothing")
  func calm() throws {
    let calm = try run([Self.vendor, "cdn.overflow.above=0.9"])
    #expect(flags("bill_played_", calm).isEmpty && flags("not_played_", calm).isEmpty)
  }

  @Test(
    "the month of a cache run is that of a day with everyone played", .long,
    arguments: [
      ("slow_misses", ["cdn.origin.service=1.5s", "player.abr=shaka"], "month_traffic_bytes", 0.04),
      ("full_links", ["network.edge_link=600Mbit/s"], "month_traffic_bytes", 0.04),
      ("spill_over", ["cdn.edge.servers=4", "cdn.edge.load_factor=1.25"], "month_byte_hit_ratio", 0.08),
      ("prefetching", ["cdn.edge.prefetch=8"], "month_origin_bytes", 0.08),
    ])
  func slowTierLikePlayers(limit: String, settings: [String], metric: String, bound: Double) throws {
    let billed = try run(settings)
    let played = try run(settings + ["fidelity=fast"])
    #expect(flags("bill_played_", billed) == [limit] && flags("bill_played_", played).isEmpty)
    #expect(abs(value(metric, billed) / value(metric, played) - 1) < bound)
  }

  @Test("overflow near its threshold is billed as it is steered", .long)
  func slowTierOverflow() throws {
    let settings = [Self.vendor, "cdn.overflow.above=0.9", "network.edge_link=950Mbit/s", "duration=9d"]
    let gigabytes = try [settings, settings + ["fidelity=fast"]].map {
      try #require(try run($0).value(Metrics.providerBills.monthlyBill))
    }
    #expect((0.6...1.6).contains(gigabytes[0] / gigabytes[1]), "\(gigabytes)")
  }

  @Test("viewers whom a long outage of the origin drives away are not billed")
  func outage() throws {
    let failure = #"failures=[{"at": "19:00", "what": "origin", "duration": "3h"}]"#
    let (long, short) = try (run([failure]), run([failure, "failures.0.duration=10s"]))
    #expect(flags("bill_played_", long) == ["outages"] && flags("bill_played_", short).isEmpty)
    #expect(value("month_viewing_hours", long) < 0.997 * value("month_viewing_hours", short))
  }

  @Test("a busy event is played, and a failure does not change how the rest of an event is billed", .long)
  func slowTierBusyEvent() throws {
    let failure = #"failures=[{"at": "20:30", "what": "edge-link", "remaining": 0.3, "duration": "2min"}]"#
    var traffic: [Double] = []
    for link in ["2200Mbit/s", "4Gbit/s"] {
      let settings = Self.event + ["network.edge_link=\(link)"]
      let (calm, failing) = try (run(settings), run(settings + [failure]))
      #expect(flags("bill_played_", calm) == (link == "4Gbit/s" ? [] : ["busy_events"]))
      #expect((0.88...1.03).contains(value("month_traffic_bytes", failing) / value("month_traffic_bytes", calm)))
      traffic.append(value("month_traffic_bytes", calm))
    }
    #expect(traffic[0] < 0.9 * traffic[1])
  }

  @Test("a link that is too small saves no traffic once it is upgraded")
  func upgrade() throws {
    let (small, ample) = try (run(["network.edge_link=600Mbit/s"]), run([]))
    let upgraded = value("cost_per_month", small) + value("capacity_add_traffic_cost_per_month", small)
    #expect(value("cost_per_month", small) < 0.95 * value("cost_per_month", ample))
    #expect(abs(upgraded / value("cost_per_month", ample) - 1) < 0.02)
  }

  @Test("what cannot be played is named in one warning")
  func notPlayed() throws {
    let full = try run(["network.origin_link=100Mbit/s", "cdn.edge.lock_timeout=1s"])
    let warning = try #require(full.warnings.first { $0.code == "not-played" })
    #expect(warning.text.contains("full upstream links") && flags("not_played_", full) == ["full_upstream_links"])
  }

  private static let channel = [
    "fidelity=exact", "duration=10min", "warmup=2min", "viewers.memberships=0", "player.abr=dash.js",
    #"live=[{"name": "news", "segment": "6s", "latency": "20s", "audience": {"viewers": 100}}]"#,
    "cdn.edge.sites=4", "cdn.origin.service=500ms",
  ]

  /// A metric of the month, over what the eight measured minutes would give in 30 days.
  private func ratio(of monthly: String, to measured: String, _ run: Replication) -> Double {
    value(monthly, run) / (value(measured, run) * 30 * 24 * 60 / 8)
  }

  @Test(
    "without request coalescing, the month has the live fetches of the run",
    arguments: [
      ["cdn.edge.live.coalescing=none"], ["cdn.edge.coalescing=false", #"cdn.shield={"coalescing": false}"#],
      [#"cdn.shield={"coalescing": false}"#],
    ])
  func unsharedFetches(settings: [String]) throws {
    let shared = try run(Self.channel)
    let unshared = try run(Self.channel + settings)
    #expect(flags("bill_played_", unshared) == ["unshared_fetches"] && flags("bill_played_", shared).isEmpty)
    #expect(abs(ratio(of: "month_origin_bytes", to: "origin_bytes", unshared) - 1) < 0.1)
    let days = try run(Self.channel + settings + ["fidelity=caches"])
    #expect(abs(value("month_origin_bytes", days) / value("month_origin_bytes", unshared) - 1) < 0.02)
  }

  @Test("so has a recurring event")
  func unsharedEvent() throws {
    let daily = ["duration=2d", "live.0.every=1d", "cdn.origin.service=500ms", "player.abr=dash.js"]
    let shared = try run(Self.event + daily)
    let unshared = try run(Self.event + daily + ["cdn.edge.live.coalescing=none"])
    #expect(value("month_origin_bytes", shared) < 0.02 * value("month_traffic_bytes", shared))
    #expect(value("month_origin_bytes", unshared) > 0.1 * value("month_traffic_bytes", unshared))
  }

  @Test("a channel that collapses behind its origin link is billed for what is delivered and fetched", .long)
  func slowTierCollapse() throws {
    let settings = Self.channel + ["cdn.edge.live.coalescing=none", "network.origin_link=20Mbit/s"]
    let collapsed = try (1...3).map { try run(settings, seed: $0) }
    #expect(value("month_traffic_bytes", collapsed[0]) < 0.3 * value("month_traffic_bytes", try run(Self.channel)))
    // In a collapse, the ratio of one run has a standard deviation of about 0.12.
    let ratios = collapsed.map { ratio(of: "month_origin_bytes", to: "origin_bytes", $0) }
    #expect(abs(ratios.reduce(0, +) / Double(ratios.count) - 1) < 0.25, "\(ratios)")
  }

  @Test("viewers whom the back end turns away on every day are not billed", .long)
  func slowTierFailingServices() throws {
    let evening = ["fidelity=exact", "start=20:00", "duration=70min", "warmup=10min", "viewers.diurnal=flat"]
    let limit = #"services={"gateway": {"rate_limit": "0.01/s", "rate_burst": 1}}"#
    let healthy = try run(evening + ["services={}"])
    let failing = try run(evening + [limit])
    #expect(flags("bill_played_", failing) == ["failing_services"] && flags("bill_played_", healthy).isEmpty)
    #expect(value("month_traffic_bytes", failing) < 0.5 * value("month_traffic_bytes", healthy))
  }
}
