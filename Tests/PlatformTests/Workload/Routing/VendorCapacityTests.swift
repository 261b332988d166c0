import PlatformCore
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import ResultRows

@Suite("Vendors with a capacity")
struct VendorCapacityTests {
  /// About 1.7 Gbit/s, from the start of the run.
  private static let steady = [
    "viewers.premiere=null", "viewers.earlier=1h", "viewers.sample_rate=1", "network.origin_link=20Gbit/s",
  ]

  private func vendors(_ first: String, _ second: String) -> String {
    #"cdn.providers=[{"name": "a", "hit_ratio": 1, \#(first)}, {"name": "b", "share": 0.5, "hit_ratio": 1, \#(second)}]"#
  }

  @Test(
    "two vendors serve viewers as two sites with the same links do", arguments: ["2Gbit/s", "550Mbit/s"],
    ["fast", "exact"])
  func likeSites(link: String, fidelity: String) throws {
    let common = Self.steady + ["fidelity=\(fidelity)", "viewers.access.1.line=mobile"]
    let keys = #""capacity": "\#(link)", "extra_round_trip": "0s""#
    let bought = try TestPlatform.run(common + ["cdn.edge.sites=0", vendors(keys, keys)])
    let built = try TestPlatform.run(common + ["network.edge_link=\(link)", "cdn.edge.disk=1TB"])
    #expect(abs(bought.value("mean_bitrate_kbps") / built.value("mean_bitrate_kbps") - 1) < 0.03)
    #expect(abs(bought.value("provider_utilisation_peak") - built.value("edge_utilisation_peak")) < 0.08)
    #expect((bought.value("provider_full_s") > 0) == (link == "550Mbit/s"))
  }

  @Test("their viewers also rebuffer as much; links of 2.8 Gbit/s are a third too small", arguments: [10_000, 2_800])
  func rebuffersLikeSites(megabits: Int) throws {
    let common = Self.steady + ["fidelity=fast", "viewers.access.1.line=mobile", "viewers.memberships=10000"]
    let keys = #""capacity": "\#(megabits)Mbit/s", "extra_round_trip": "0s""#
    // Stalls are rare, so one run has too few of them.
    let ratios = try [
      ["cdn.edge.sites=0", vendors(keys, keys)], ["network.edge_link=\(megabits)Mbit/s", "cdn.edge.disk=1TB"],
    ]
    .map { design in
      try (1...4).reduce(0) { sum, seed in
        try sum + TestPlatform.run(common + design, identity: RunIdentity(seed: UInt64(seed))).value("rebuffer_ratio")
      }
    }
    #expect(abs(ratios[0] / ratios[1] - 1) < 0.25, "\(ratios)")
  }

  @Test("all contracts of a vendor share its capacity", arguments: ["caches", "fast", "exact"])
  func contracts(fidelity: String) throws {
    let run = try TestPlatform.run(
      Self.steady + [
        "fidelity=\(fidelity)", "cdn.edge.owned=false",
        #"cdn.edge.sites=[{"name": "n", "region": "north", "share": 3}, {"name": "s", "region": "south", "share": 1}]"#,
        #"cdn.providers=[{"name": "a", "capacity": "1Gbit/s", "contracts": [{}, {"regions": ["south"]}]}]"#,
      ])
    let use = run.value("provider_utilisation_peak", entity: "a")
    #expect(fidelity == "caches" ? use > 1.4 && run.value("overload_utilisation") > 1.4 : (0.9...1.001).contains(use))
    #expect(abs(run.value("provider_peak_gbps", entity: "a") - use) < 1e-6)
  }

  @Test("overflow stops at the capacity of the vendor", arguments: ["caches", "fast", "exact"])
  func overflow(fidelity: String) throws {
    let common =
      Self.steady + [
        "fidelity=\(fidelity)", #"cdn.overflow={"above": 0.2}"#, #"cdn.steering={"by": "manifest", "ttl": "10s"}"#,
      ]
    let unlimited = try TestPlatform.run(common + [#"cdn.providers=[{"name": "a"}]"#])
    let limited = try TestPlatform.run(common + [#"cdn.providers=[{"name": "a", "capacity": "400Mbit/s"}]"#])
    #expect(unlimited.value("provider_gbps") > 1)
    #expect((0.33...0.401).contains(limited.value("provider_gbps")))
    #expect(
      limited.value("edge_gbps") + limited.value("provider_gbps") > 0.93
        * (unlimited.value("edge_gbps") + unlimited.value("provider_gbps")))
  }

  @Test("steering relieves a busy vendor", arguments: ["caches", "fast", "exact"])
  func steering(fidelity: String) throws {
    let run = try TestPlatform.run(
      Self.steady + [
        "fidelity=\(fidelity)", "cdn.edge.sites=0", vendors(#""capacity": "600Mbit/s""#, #""capacity": "5Gbit/s""#),
        #"cdn.steering={"above": 0.7, "by": "manifest", "ttl": "10s"}"#,
      ])
    #expect(abs(run.value("provider_utilisation", entity: "a") - 0.7) < 0.08)
    #expect(run.value("provider_gbps", entity: "b") > 1.1)
  }

  @Test("reserved capacity is billed, and priced in the plan")
  func price() throws {
    let run = try TestPlatform.runWithBill(
      Self.steady + [
        "fidelity=caches", "cdn.edge.sites=0", #"cdn.capacity.port_sizes=["100Mbit/s"]"#,
        vendors(
          #""capacity": "500Mbit/s", "capacity_per_gbps": 1000"#, #""capacity": "5Gbit/s", "capacity_per_gbps": 10"#),
      ])
    #expect(run.value("provider_month", entity: "a") == 500 && run.value("provider_month", entity: "b") == 50)
    let added = run.value("capacity_add_provider_gbps")
    #expect(added >= run.value("provider_peak_gbps", entity: "a") / 0.8 - 0.5)
    #expect(abs(run.value("capacity_add_cost_per_month") - 1_000 * added) < 1e-6)
  }

  @Test("a vendor's extra round trip counts like any other", arguments: ["caches", "fast", "exact"], ["", "mobile"])
  func roundTrip(fidelity: String, line: String) throws {
    func run(own: Int, extra: Int) throws -> PlatformResults {
      try TestPlatform.run(
        [
          "viewers.premiere=null", "fidelity=\(fidelity)", "cdn.edge.sites=0",
          #"viewers.access=[{"share": 1, "rate": "50Mbit/s", "loss": 0.004}]"#,
          #"viewers.round_trip={"mean": "\#(own)ms", "cv": 0}"#,
          #"cdn.providers=[{"name": "a", "extra_round_trip": "\#(extra)ms"}]"#,
        ] + (line.isEmpty ? [] : ["viewers.access.0.line=\(line)"]))
    }
    let (split, whole, near) = (try run(own: 20, extra: 60), try run(own: 80, extra: 0), try run(own: 20, extra: 0))
    #expect(abs(split.value("provider_bytes") / whole.value("provider_bytes") - 1) < 0.02)
    #expect(near.value("provider_bytes") > 1.5 * whole.value("provider_bytes"))
    guard fidelity != "caches" else { return }
    #expect(abs(split.value("startup_mean_s") / whole.value("startup_mean_s") - 1) < 0.06)
  }

  @Test("a cache run counts the viewers at each vendor as a played run does")
  func viewers() throws {
    let common = Self.steady + ["cdn.edge.sites=0", vendors(#""share": null"#, #""capacity": null"#)]
    let (cached, played) = (try TestPlatform.run(common + ["fidelity=caches"]), try TestPlatform.run(common))
    #expect(played.value("provider_concurrency_peak") <= played.value("concurrency_peak"))
    for name in ["a", "b", "all"] {
      let counts = [cached, played].map { $0.value("provider_concurrency_peak", entity: name) }
      #expect(abs(counts[0] / counts[1] - 1) < 0.12, "\(name): \(counts)")
    }
  }
}
