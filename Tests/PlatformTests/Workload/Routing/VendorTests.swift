import PlatformCore
import PlatformRunners
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import ResultRows

@Suite("Several vendors")
struct VendorTests {
  private static let three = #"cdn.providers=[{"name": "a"}, {"name": "b", "share": 0.3}, {"name": "c", "share": 0.2}]"#
  private static let day = ["fidelity=caches", "start=00:00", "duration=1d", "warmup=0s"]
  private static let small = ["viewers.premiere=null", "viewers.memberships=400"]
  private static let regions = #"cdn.edge.sites=[{"name": "n", "region": "north"}, {"name": "s", "region": "south"}]"#

  /// The shares of the delivered bytes at own sites and at the vendors a, b and c.
  private func shares(_ run: PlatformResults) -> [Double] {
    let bytes = [run.value("edge_bytes")] + ["a", "b", "c"].map { run.value("provider_bytes", entity: $0) }
    return bytes.map { $0 / bytes.reduce(0, +) }
  }

  private func areNear(_ found: [Double], _ expected: [Double], within margin: Double) -> Bool {
    zip(found, expected).allSatisfy { $1 == 0 ? $0 == 0 : abs($0 - $1) < margin }
  }

  @Test("three vendors with commitments, one of which fails for a day, match a calculation by hand")
  func byHand() throws {
    let run = try TestPlatform.runWithBill(
      Self.small + Self.day + [
        "duration=2d", "cdn.edge.sites=0",
        #"""
        cdn.providers=[
          {"name": "a", "contracts": [{"per_gb": [{"price": 0.02}, {"above": "5TB", "price": 0.01}], "commitment": "2TB"}]},
          {"name": "b", "share": 0.3, "contracts": [{"per_gb": [{"price": 0.03}], "commitment": "1TB"}]},
          {"name": "c", "share": 0.2, "contracts": [{"per_gb": [{"price": 0.005}], "commitment": "900TB"}]}]
        """#, #"failures=[{"at": "00:00", "what": "provider", "which": ["b"], "duration": "1d"}]"#,
      ])
    let gigabytes = run.accounts.rows.map { $0[0].demand / 1e9 }
    let normal = gigabytes.reduce(0, +) / 2
    let failed = gigabytes[288...].reduce(0, +)
    // The month has 30 normal days. On one of them, a and c divide the viewers of b as 5 to 2.
    let a = 30 * 0.5 * normal + 0.3 * failed * 5 / 7
    // The first of the two days stands for the weekday of the failure.
    let b = 0.3 * (30 * normal - gigabytes[..<288].reduce(0, +))
    let c = 30 * 0.2 * normal + 0.3 * failed * 2 / 7
    #expect(a > 5_000 && b > 1_000 && c < 900_000)
    let bills = ["a": 5_000 * 0.02 + (a - 5_000) * 0.01, "b": b * 0.03, "c": 900_000 * 0.005]
    for (name, dollars) in bills {
      #expect(abs(run.value("provider_month", entity: name) / dollars - 1) < 1e-6, "\(name)")
    }
    #expect(abs(run.value("cost_per_month") / bills.values.reduce(0, +) - 1) < 1e-6)
  }

  @Test("vendors get their shares, with and without own sites", arguments: ["caches", "fast", "exact"], [0, 2])
  func split(fidelity: String, sites: Int) throws {
    let run = try TestPlatform.run([
      Self.three, "viewers.premiere=null", "fidelity=\(fidelity)", "cdn.edge.sites=\(sites)",
    ])
    #expect(
      areNear(shares(run), sites == 0 ? [0, 0.5, 0.3, 0.2] : [0.5, 0, 0.3, 0.2], within: 0.07), "\(shares(run))")
  }

  @Test("the other vendors take the viewers of a failed one", arguments: ["caches", "fast", "exact"], [0, 2])
  func failover(fidelity: String, sites: Int) throws {
    let run = try TestPlatform.run([
      Self.three, "viewers.premiere=null", "fidelity=\(fidelity)", "cdn.edge.sites=\(sites)", "warmup=5min",
      "cdn.steering.ttl=5s", #"failures=[{"at": "20:02", "what": "provider", "which": ["b"], "duration": "1h"}]"#,
    ])
    let withoutSites: [Double] = [0, 5.0 / 7, 0, 2.0 / 7]
    let expected: [Double] = sites == 0 ? withoutSites : [0.5, 0, 0, 0.5]
    #expect(areNear(shares(run), expected, within: 0.07), "\(shares(run))")
  }

  @Test("a vendor without a share stands by where there are no sites", arguments: ["caches", "exact"])
  func standby(fidelity: String) throws {
    let run = try TestPlatform.run(
      Self.small + [
        #"cdn.providers=[{"name": "a"}, {"name": "b"}, {"name": "c"}]"#, "fidelity=\(fidelity)", "cdn.edge.sites=0",
        "warmup=5min", #"failures=[{"at": "20:01", "what": "provider", "which": ["a"], "duration": "1h"}]"#,
      ])
    #expect(shares(run) == [0, 0, 1, 0])
  }

  @Test("a region has its own shares, also where its sites are not built")
  func byRegion() throws {
    let south = #"cdn.providers[1].region_shares=[{"region": "south", "share": 0.8}]"#
    let run = try TestPlatform.run(Self.small + Self.day + [Self.regions, Self.three, south, "cdn.edge.owned=false"])
    #expect(areNear(shares(run), [0, 0.25, 0.55, 0.2], within: 0.02), "\(shares(run))")
    #expect(run.value("cost_per_month_storage") == 0)
  }

  @Test("without sites, the overflow's share goes to its provider, and the rest to the first")
  func overflowShare() throws {
    let vendors = [#"cdn.providers=[{"name": "a"}, {"name": "b"}]"#, "cdn.edge.sites=0", "cdn.overflow.to=b"]
    let divided = try TestPlatform.scenario(vendors + ["cdn.overflow.share=0.25"])
    #expect(divided.providerShares(ofSite: 0).map(\.share) == [0.75, 0.25])
    #expect(divided.headroomRun.providerShares(ofSite: 0).map(\.share) == [0.75, 0.25])
    #expect(try TestPlatform.scenario(vendors).providerShares(ofSite: 0).map(\.point) == [1])
  }

  @Test(
    "shares that count viewers twice, leave some out, or name no region are refused",
    arguments: [
      (["cdn.providers[0].share=0.6"], "add up to 1.1"),
      (["cdn.providers[0].share=0.4", "cdn.edge.sites=0"], "no site serves the rest"),
      (
        [Self.regions, #"cdn.providers[0].region_shares=[{"region": "soth", "share": 0.1}]"#], "no site is in a region"
      ),
    ])
  func refusals(settings: [String], message: String) {
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario([Self.three] + settings) }
    #expect(error?.description.contains(message) == true)
  }
}
