import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("What vendors miss")
struct VendorMissTests {
  private static let modes = ["exact", "fast", "caches"]
  private static let bought = [
    "viewers.premiere=null", "viewers.earlier=1h", "viewers.sample_rate=1", "cdn.edge.sites=0",
    "network.origin_link=20Gbit/s", #"cdn.providers=[{"name": "a", "hit_ratio": 0.8}]"#,
  ]

  @Test("the chances fall exponentially with the plays, and make the hit ratio")
  func chances() {
    // With x = exp(-T), (x + 2 x^2) / 3 = 1 / 3 has the solution x = 1 / 2.
    let chances = ProviderContent.missChances(plays: [0, 1, 2], demand: [0, 1, 2], missRatio: 1.0 / 3)
    #expect(zip(chances, [1, 0.5, 0.25]).allSatisfy { abs($0 - $1) < 1e-5 })
    #expect(ProviderContent.missChances(plays: [0, 1], demand: [0, 1], missRatio: 0) == [0, 0])
  }

  @Test("a vendor has its hit ratio, also with a single title", arguments: modes, [1, 50])
  func hitRatio(fidelity: String, titles: Int) throws {
    let run = try TestPlatform.run(Self.bought + ["fidelity=\(fidelity)", "catalog.titles=\(titles)"])
    #expect(abs(run.value("provider_byte_hit_ratio") - 0.8) < 0.025)
  }

  @Test("a retry does not find what the origin has failed to deliver", arguments: ["exact", "fast"])
  func missesComeInRuns(fidelity: String) throws {
    func gaveUp(errors: Double) throws -> Double {
      let failure = #"failures=[{"at": "20:02", "what": "origin", "duration": "5min", "errors": \#(errors)}]"#
      return try TestPlatform.run(Self.bought + ["fidelity=\(fidelity)", "player.abr=hls.js", failure])
        .value("people_gave_up")
    }
    let down = try gaveUp(errors: 1)
    #expect(try down > 10 && gaveUp(errors: 0.99) > 0.8 * down)
  }

  /// The origin's traffic with one player for four viewers, relative to that with a player for each.
  private func sampledOriginTraffic(_ settings: [String]) throws -> Double {
    let common = FullLinkTests.platform + Self.bought + ["cdn.providers.0.hit_ratio=0.6"] + settings
    let runs = try [4, 1].map { try TestPlatform.run(common + ["viewers.sample_rate=\($0)"]) }
    return runs[0].value("origin_bytes") / runs[1].value("origin_bytes")
  }

  @Test("after an outage of the origin, the sampled sessions that are left are those that hit")
  func survivors() throws {
    let outage = #"failures=[{"at": "20:00:30", "what": "origin", "duration": "3min"}]"#
    let ratio = try sampledOriginTraffic([outage, "warmup=5min", "duration=8min", "viewers.patience.return_share=0"])
    #expect(abs(ratio - 1) < 0.2)
  }

  @Test("sampled sessions that miss a slow origin throughout choose lower renditions too")
  func slowOrigin() throws {
    let ratio = try sampledOriginTraffic(["cdn.origin.service=1500ms", "player.abr=shaka", "duration=6min"])
    #expect(abs(ratio - 1) < 0.15)
  }

  @Test("a premiere adds nothing to the origin's traffic", arguments: modes)
  func premiere(fidelity: String) throws {
    // A session hits or misses as a whole, so it takes many to see a change of 3 %.
    let larger = ["viewers.memberships=10000", "network.edge_link=10Gbit/s", "duration=7min"]
    let common = Self.bought + larger + ["fidelity=\(fidelity)"]
    let without = try TestPlatform.run(common)
    let crowd = #"viewers.premiere={"at": "20:02", "sessions": 4000, "rise": "30s", "fall": "1min", "length": "10min"}"#
    let with = try TestPlatform.run(common + [crowd])
    #expect(with.value("provider_bytes") > 1.5 * without.value("provider_bytes"))
    #expect(abs(with.value("origin_bytes") / without.value("origin_bytes") - 1) < 0.03)
  }

  @Test("a shield for 40 % of the catalog takes 47 % of the misses, as it does behind 30 LRU caches")
  func smallShield() throws {
    let run = try TestPlatform.run(
      Self.bought + [
        "fidelity=caches", "duration=3d", "warmup=1d", "catalog.titles=1000", "catalog.complexity_cv=0",
        #"catalog.popularity={"exponent": 0.9, "shift": 0}"#,
        #"catalog.lengths=[{"share": 1, "mean": "50min", "cv": 0}]"#,
        #"viewers.access=[{"share": 1, "rate": "40Mbit/s"}]"#,
        "viewers.sessions_per_day=5", "viewers.complete_share=1", "viewers.resume_share=0",
        "cdn.providers.0.hit_ratio=0.9", #"cdn.shield={"disk": "620GB"}"#,
      ])
    #expect(abs(run.value("provider_byte_hit_ratio") - 0.9) < 0.01)
    #expect(abs(1 - run.value("origin_bytes") / run.value("shield_bytes") - 0.47) < 0.04)
  }

  @Test("a vendor's own price for origin traffic replaces the transit contract, except behind a shield")
  func originPrice() throws {
    let common =
      Self.bought + [
        "fidelity=caches", "start=00:00", "duration=1d", "warmup=0s", "viewers.memberships=200",
        #"cdn.providers=[{"name": "a", "hit_ratio": 0.8}, {"name": "b", "share": 0.25, "hit_ratio": 0.8}]"#,
        #"cdn.prices={"owned": {"transit": {"per_gb": [{"price": 0.05}]}}}"#,
      ]
    func transit(_ settings: String...) throws -> Double {
      try TestPlatform.runWithBill(common + settings).value("cost_per_month_origin_transit")
    }
    let (plain, shield) = (try transit(), #"cdn.shield={"disk": "5GB"}"#)
    #expect(try abs(transit("cdn.providers.1.origin_per_gb=0") / plain - 0.75) < 1e-3)
    #expect(try abs(transit("cdn.providers.1.origin_per_gb=0.01") / plain - 0.8) < 1e-3)
    #expect(try transit(shield, "cdn.providers.1.origin_per_gb=0") == transit(shield))
  }

  @Test("live viewers who give up at a vendor are replaced on a platform with services", arguments: ["exact", "fast"])
  func replacedWithServices(fidelity: String) throws {
    let run = try TestPlatform.run(
      Self.bought + [
        "fidelity=\(fidelity)", "services={}", "viewers.sessions_per_day=0.001", "viewers.patience.stall_mean=1s",
        #"viewers.access=[{"share": 1, "rate": "1Mbit/s", "line": "mobile"}]"#,
        #"live=[{"name": "news", "audience": {"viewers": 100, "rise": "1s", "fall": "1s", "drop_out": 0}}]"#,
      ])
    #expect(run.value("sessions") > 20 && abs(run.value("provider_concurrency_peak") / 100 - 1) < 0.25)
  }
}
