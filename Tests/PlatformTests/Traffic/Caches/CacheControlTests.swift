import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Cache controls, initial content and the origin's limits")
struct CacheControlTests {
  private static func run(_ fidelity: Fidelity = .exact, _ overrides: String...) throws -> PlatformResults {
    try TestPlatform.run(
      [
        "duration=6min", "warmup=0s", "viewers.premiere=null", "viewers.memberships=1000", "cdn.edge.disk=200GB",
        #"viewers.access=[{"share": 1, "rate": "20Mbit/s"}]"#, "network.origin_link=50Gbit/s",
        "network.edge_link=10Gbit/s", "fidelity=\(fidelity.rawValue)",
      ] + overrides)
  }

  private static let crowd = #"viewers.premiere={"at": "20:01", "sessions": 200, "rise": "2s", "fall": "2s"}"#

  @Test("a provider serves its viewers where a setting of the edge needs exact mode")
  func providerInExactMode() throws {
    let bytes = try Fidelity.allCases.map {
      try Self.run(
        $0, "cdn.edge.coalescing=false", #"live=[{"name": "one", "audience": {"viewers": 10}}]"#,
        #"cdn.providers=[{"name": "vendor"}]"#, "cdn.overflow.share=0.5"
      )
      .value("provider_bytes")
    }
    #expect(bytes[0] > 0 && bytes[0] == bytes[1])
  }

  @Test(
    "with stale-if-error, cached titles play through an origin outage", arguments: Fidelity.allCases,
    ["cdn.edge", "cdn.regional"])
  func staleIfError(fidelity: Fidelity, tier: String) throws {
    func run(_ window: String) throws -> PlatformResults {
      try Self.run(
        fidelity, #"failures=[{"at": "20:02", "what": "origin", "duration": "3min"}]"#, "cdn.edge.ttl=10s",
        tier == "cdn.edge" ? "cdn.regional=null" : #"cdn.regional={"count": 1, "ttl": "10s", "disk": "1TB"}"#,
        tier == "cdn.edge" ? "cdn.edge.disk=200GB" : "cdn.edge.disk=0B", "\(tier).stale_if_error=\(window)",
        "player.abr=fixed:q=2")
    }
    let (without, with, tooShort) = (try run("0s"), try run("1h"), try run("1s"))
    #expect(without.value("left_in_stall") > 30 && tooShort.value("left_in_stall") > 30)
    #expect(with.value("left_in_stall") == 0 && with.value("origin_failures") > 1_000)
  }

  @Test(
    "with stale-while-revalidate nobody waits for a revalidation, and the origin still gets it",
    arguments: Fidelity.allCases)
  func staleWhileRevalidate(fidelity: Fidelity) throws {
    func run(_ window: String) throws -> PlatformResults {
      try Self.run(
        fidelity, "cdn.edge.ttl=10s", "cdn.origin.service=300ms", "cdn.edge.stale_while_revalidate=\(window)")
    }
    let (waiting, stale) = (try run("0s"), try run("1h"))
    #expect(waiting.value("first_byte_p50_s") > 0.3 && stale.value("first_byte_p95_s") < 0.1)
    #expect(abs(stale.value("origin_revalidations") / waiting.value("origin_revalidations") - 1) < 0.1)
    #expect(stale.value("stale_hits") >= stale.value("origin_revalidations"))
    #expect(stale.value("origin_all_requests") == stale.value("origin_requests") + stale.value("origin_revalidations"))
  }

  @Test(
    "without coalescing, or after the lock timeout, each request goes upstream",
    arguments: ["cdn.edge", "cdn.regional"])
  func coalescing(tier: String) throws {
    func run(_ setting: String) throws -> PlatformResults {
      try Self.run(
        .exact, Self.crowd, "viewers.memberships=0", "duration=2min", "cdn.edge.sites=4", "cdn.origin.service=2s",
        "cdn.origin.service_cv=0", tier == "cdn.edge" ? "cdn.regional=null" : #"cdn.regional={"count": 1}"#,
        "\(tier).\(setting)")
    }
    let (shared, separate) = (try run("coalescing=true"), try run("coalescing=false"))
    let (patient, impatient) = (try run("lock_timeout=10s"), try run("lock_timeout=1s"))
    let coalesced = tier == "cdn.edge" ? "coalesced" : "regional_coalesced"
    #expect(shared.value(coalesced) > 10 && separate.value(coalesced) == 0)
    #expect(patient.value("origin_requests") == shared.value("origin_requests"))
    #expect(impatient.value("origin_requests") > 1.2 * shared.value("origin_requests"))
    #expect(separate.value("origin_requests") > impatient.value("origin_requests"))
  }

  /// One short title, whose segments are all requested again and again.
  private static let hotTitle = #"catalog={"titles": 1, "lengths": [{"share": 1, "mean": "1min", "cv": 0}]}"#

  @Test("stale content does not outlive its limit in a lower tier", arguments: Fidelity.allCases)
  func staleLimit(fidelity: Fidelity) throws {
    // The copies are fetched in the first seconds, so the regional ones may be served until about 20:05.
    let results = try Self.run(
      fidelity, Self.hotTitle, "player.abr=fixed:q=2", "cdn.edge.ttl=2min", "cdn.edge.prefill=empty",
      "cdn.sample_rate=1", "cdn.edge.sites=1",
      #"cdn.regional={"count": 1, "ttl": "1s", "stale_if_error": "290s", "disk": "1TB"}"#, "duration=7min",
      #"failures=[{"at": "20:02", "what": "origin", "duration": "5min"}]"#)
    let traffic = results.timeseries.filter { $0.metric == "edge_gbps" && $0.entity == "all" }.map(\.value)
    #expect(traffic[4] > 0.5 * traffic[1] && traffic[5] < 0.01 * traffic[1], "\(traffic)")
  }

  @Test("a stale answer during a revalidation makes the edge ask again", arguments: ["exact", "fast", "caches"])
  func staleAnswer(fidelity: String) throws {
    func revalidations(_ window: String) throws -> Double {
      try Self.run(
        .exact, "fidelity=\(fidelity)", Self.hotTitle, "player.abr=fixed:q=2", "cdn.edge.ttl=1h",
        "cdn.edge.prefill=empty", "cdn.sample_rate=1",
        "cdn.edge.sites=1", "duration=8h", "viewers.memberships=30",
        #"cdn.regional={"count": 1, "ttl": "30min", "stale_while_revalidate": "\#(window)", "disk": "1TB"}"#
      ).value("confirmations")
    }
    let ratio = try revalidations("1d") / revalidations("0s")
    #expect((1.9...2.1).contains(ratio))
  }

  @Test("a lock does not cover revalidations")
  func lockedRevalidations() throws {
    func run(_ timeout: String) throws -> PlatformResults {
      try Self.run(
        .exact, Self.hotTitle, "cdn.edge.ttl=1s", "player.abr=fixed:q=2", "cdn.origin.service=2s",
        "cdn.edge.lock_timeout=\(timeout)")
    }
    let shared = try run("null")
    let locked = try run("10s")
    #expect(shared.value("coalesced") > 100 && locked.value("coalesced") == 0)
    #expect(locked.value("origin_revalidations") > shared.value("origin_revalidations") + 100)
  }

  @Test("the initial content does not pass the admission filter", arguments: Fidelity.allCases)
  func prefill(fidelity: Fidelity) throws {
    let (plain, filtered) = (try Self.run(fidelity), try Self.run(fidelity, "cdn.edge.admission=second-hit"))
    #expect(plain.value("byte_hit_ratio") > 0.99 && filtered.value("byte_hit_ratio") > 0.99)
  }

  @Test("the object store's transfer rate limits a fetch as the fetch rate does", arguments: Fidelity.allCases)
  func transferRate(fidelity: Fidelity) throws {
    func bitrate(_ store: String, _ fetchRate: String = "1Gbit/s") throws -> Double {
      var scenario = try TestPlatform.scenario(
        "duration=4min", "viewers.premiere=null", "viewers.memberships=300", "cdn.edge.disk=0B",
        "services={\"object_store\": {\(store)}}", "network.fetch_rate=\(fetchRate)")
      scenario.fidelity = fidelity
      let world = try World(
        scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
      return try PlatformResults(world.run(.cutShort())).value("mean_bitrate_kbps")
    }
    let (free, limited) = (try bitrate(""), try bitrate(#""transfer_rate": "1Mbit/s""#))
    #expect(limited == (try bitrate("", "1Mbit/s")) && limited < 0.6 * free)
    #expect(try bitrate(#""prefixes": 1, "prefix_rate": "10Mbit/s""#) < 0.6 * free)
  }

  @Test("history calls time out when the replicas are slow")
  func historyTimeout() throws {
    let results = try Self.run(
      .exact,
      #"services={"history": {"timeout": "20ms", "read": {"mean": "300ms", "cv": 0}, "write": {"mean": "300ms", "cv": 0}}}"#
    )
    #expect(results.summary.first { $0.component == "history" && $0.metric == "failed_share" }?.value == 1)
  }
}
