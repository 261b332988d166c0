import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("A shield behind the vendors")
struct VendorShieldTests {
  private static let modes = ["exact", "fast", "caches"]
  private static let bought = [
    "viewers.premiere=null", "viewers.earlier=1h", "viewers.sample_rate=1", "cdn.edge.sites=0",
    "network.origin_link=20Gbit/s",
    #"cdn.providers=[{"name": "a", "hit_ratio": 0.5}, {"name": "b", "share": 0.5, "hit_ratio": 0.5}]"#,
  ]
  private static let emptyShield = #"cdn.shield={"disk": "1TB", "prefill": "empty"}"#

  @Test(
    "the origin sends as much on demand in every mode",
    arguments: [[String](), ["cdn.history=1h"], ["catalog.drift=0.3"]])
  func modesAgree(settings: [String]) throws {
    let shield = [#"cdn.shield={"disk": "10GB", "prefill": "empty"}"#]
    let runs = try Self.modes.map { try TestPlatform.run(Self.bought + shield + settings + ["fidelity=\($0)"]) }
    let (origin, misses) = (runs[0].value("origin_bytes"), runs[0].value("shield_bytes"))
    #expect(origin < 0.85 * misses && abs(misses / runs[0].value("provider_bytes") - 0.5) < 0.1)
    for run in runs.dropFirst() {
      #expect(abs(run.value("origin_bytes") / origin - 1) < 0.05)
      #expect(abs(run.value("shield_bytes") / misses - 1) < 0.05)
    }
  }

  @Test("the origin sends each live segment once for any number of vendors", arguments: modes, [1, 4])
  func live(fidelity: String, count: Int) throws {
    let vendors = (0..<count).map { #"{"name": "v\#($0)", "share": \#(1 / Double(count))}"# }.joined(separator: ",")
    let common = [
      "fidelity=\(fidelity)", "viewers.premiere=null", "viewers.memberships=0", "cdn.edge.sites=0",
      #"viewers.access=[{"share": 1, "rate": "50Mbit/s"}]"#, "cdn.providers=[\(vendors)]",
      #"live=[{"name": "news", "audience": {"viewers": 100, "rise": "1s", "fall": "1s", "drop_out": 0}}]"#,
    ]
    let (direct, shielded) = (try TestPlatform.run(common), try TestPlatform.run(common + [Self.emptyShield]))
    // Eight minutes are 240 segments.
    #expect(abs(shielded.value("origin_requests") - 240) < 4)
    #expect(abs(direct.value("origin_requests") / Double(count) - 240) < 4)
  }

  @Test("a premiere hits at the vendors, so headroom does not add it to the shield's peak")
  func premiere() throws {
    let shieldPeaks = try ["null", #"{"at": "20:02", "sessions": 3000, "length": "20min"}"#].map { premiere in
      let scenario = try TestPlatform.scenario(
        Self.bought + [#"cdn.shield={"disk": "5GB"}"#, "viewers.premiere=\(premiere)"]
      ).headroomRun
      let run = try CacheRun(
        forHeadroom: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, identity: RunIdentity(seed: 1))
      let record = run.run(for: RunOptions(jobs: 1).purpose, jobs: 1) { _ in true }?.first
      let load = try PlatformResults(#require(record)).normalLoad(of: scenario)
      let links = try #require(try Headroom(load, of: run, jobs: 1) { _ in true }).links
      return try #require(links.first { $0.link.kind == .shield }).worstPeak
    }
    #expect(abs(shieldPeaks[1] / shieldPeaks[0] - 1) < 0.15)
  }

  @Test("an idle vendor does not change what the shield starts with")
  func idleVendor() throws {
    let bytes = try [true, false].map { isOn in
      try TestPlatform.run([
        "fidelity=caches", #"cdn.providers=[{"name": "a"}]"#,
        #"cdn.shield={"disk": "20GB", "for_providers": \#(isOn)}"#,
      ]).value("origin_bytes")
    }
    #expect(bytes[0] == bytes[1] && bytes[0] > 0)
  }

  @Test("vendors fetch from the origin while the shield is down", arguments: modes, [false, true])
  func failure(fidelity: String, isLive: Bool) throws {
    let live = [
      "viewers.memberships=0", #"live=[{"name": "news", "audience": {"viewers": 100, "rise": "1s", "fall": "1s"}}]"#,
    ]
    let common = Self.bought + ["fidelity=\(fidelity)"] + (isLive ? live : [])
    let failed = try TestPlatform.run(
      common + [#"cdn.shield={"disk": "1TB"}"#, #"failures=[{"at": "20:01", "what": "shield", "duration": "1h"}]"#])
    let direct = try TestPlatform.run(common)
    #expect(abs(failed.value("origin_bytes") / direct.value("origin_bytes") - 1) < 0.12)
    #expect(abs(failed.value("provider_bytes") / direct.value("provider_bytes") - 1) < 0.02)
  }

  @Test(
    "sites reach the origin past a failed regional cache and a failed shield", arguments: ["exact", "fast"], [1, 2])
  func twoFailures(fidelity: String, count: Int) throws {
    let failures = ["shield", "regional-cache"].prefix(count).map {
      #"{"at": "20:01", "what": "\#($0)", "duration": "1h"}"#
    }
    let common = ["fidelity=\(fidelity)", "network.origin_link=20Gbit/s", #"cdn.regional={"count": 1, "disk": "2GB"}"#]
    let failed = try TestPlatform.run(common + [Self.emptyShield, "failures=[\(failures.joined(separator: ","))]"])
    #expect(try abs(failed.value("edge_bytes") / TestPlatform.run(common).value("edge_bytes") - 1) < 0.02)
    #expect(failed.value("shield_bytes") == 0)
  }

  @Test("with own sites, vendors use the shield only on request", arguments: modes)
  func withSites(fidelity: String) throws {
    let common = [
      "fidelity=\(fidelity)", "viewers.premiere=null", "network.origin_link=20Gbit/s", "cdn.edge.disk=1TB",
      #"cdn.providers=[{"name": "a", "share": 0.5, "hit_ratio": 0.5}]"#, #"cdn.shield={"disk": "1TB"}"#,
    ]
    let bypassed = try TestPlatform.run(common)
    let shielded = try TestPlatform.run(common + ["cdn.shield.for_providers=true"])
    #expect(bypassed.value("provider_past_shield_bytes") > 0.8 * bypassed.value("origin_bytes"))
    #expect(shielded.value("origin_bytes") < 0.1 * bypassed.value("origin_bytes"))
    #expect(shielded.value("provider_past_shield_bytes").isNaN)
  }

  @Test("the shield sees the misses of a vendor that gets titles by their popularity", arguments: modes)
  func routedByTitle(fidelity: String) throws {
    let run = try TestPlatform.run([
      "fidelity=\(fidelity)", "viewers.premiere=null", #"cdn.hot_titles={"share": 0.1, "rest": "a"}"#,
      #"cdn.providers=[{"name": "a", "hit_ratio": 0.5}]"#, #"cdn.shield={"disk": "1TB", "for_providers": true}"#,
      "cdn.edge.disk=1TB",
    ])
    #expect(abs(run.value("shield_bytes") / run.value("provider_bytes") - 0.5) < 0.06)
    #expect(run.value("origin_bytes") < 0.1 * run.value("shield_bytes"))
  }

  @Test("a vendor keeps its hit ratio while new titles come")
  func releases() throws {
    let run = try TestPlatform.run(
      Self.bought + [
        Self.emptyShield, "fidelity=caches", "duration=12d", "warmup=8d", "viewers.memberships=200",
        "catalog.titles=300",
        #"catalog.releases={"per_day": 10, "boost": 20, "half_life": "2d"}"#,
      ])
    #expect(abs(run.value("provider_byte_hit_ratio") - 0.5) < 0.04)
  }

  @Test("the shield's disk, link and traffic are billed")
  func bill() throws {
    let run = try TestPlatform.runWithBill(
      Self.bought + [
        "fidelity=caches", "start=00:00", "duration=1d", "warmup=0s", "viewers.memberships=200",
        #"cdn.shield={"disk": "1TB", "link": "10Gbit/s", "prefill": "empty"}"#,
        #"cdn.prices={"midgress_per_gb": 0.01, "storage_per_gb_month": 0.02, "owned": {"port_per_gbps": 3}}"#,
      ])
    let gigabytes = 30 * (run.value("shield_bytes") + run.value("origin_bytes")) / 1e9
    #expect(abs(run.value("cost_per_month_midgress") / (0.01 * gigabytes) - 1) < 1e-3)
    #expect(run.value("cost_per_month_storage") == 20 && run.value("cost_per_month_ports") == 90)
  }
}
