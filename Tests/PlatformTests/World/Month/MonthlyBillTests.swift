import PlatformCore
import PlatformRunners
@testable import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import ResultRows

@Suite("The monthly bill")
struct MonthlyBillTests {
  /// Ten measured minutes of a flat day.
  private static let steady = [
    "duration=12min", "viewers.premiere=null", "viewers.earlier=2h", "viewers.memberships=400",
    "cdn.prices.egress_per_gb=0", "cdn.prices.midgress_per_gb=0",
  ]

  private static let day = steady + ["fidelity=caches", "duration=1d", "warmup=0s"]

  private func expect(_ run: PlatformResults, _ metric: String, _ value: Double) {
    #expect(value > 0 && abs(run.value(metric) / value - 1) < 1e-6, "\(metric): \(run.value(metric)), not \(value)")
  }

  @Test("every kind of price equals a calculation by hand")
  func byHand() throws {
    let run = try TestPlatform.runWithBill(
      Self.day + [
        "cdn.prices.egress_per_gb=0.01", "cdn.prices.midgress_per_gb=0.002", "cdn.edge.servers=2",
        #"""
        cdn.prices.owned={"edge_server": 6000, "server_month": 50, "disk_per_tb": 120000, "lifetime_months": 40,
          "port_per_gbps": 20, "peering": {"per_gb": [{"price": 0.03}, {"above": "10TB", "price": 0.02}]},
          "backbone": {"per_gb": [{"price": 0.001}], "commitment": "5000TB"},
          "transit": {"per_mbps": 2, "committed_rate": "10Gbit/s"}}
        """#,
        #"""
        network.shared_links=[{"name": "ring", "sites": ["edge-0", "edge-1"], "capacity": "4Gbit/s",
          "contract": {"per_mbps": 0.5}}]
        """#,
      ])
    let (egressGB, originGB) = (run.value("edge_bytes") / 1e9 * 30, run.value("origin_bytes") / 1e9 * 30)
    expect(run, "cost_per_month_egress", egressGB * 0.01)
    expect(run, "cost_per_month_midgress", run.value("midgress_bytes") / 1e9 * 30 * 0.002)
    #expect(egressGB > 10_000 && originGB < 5e6)
    expect(run, "cost_per_month_peering", 10_000 * 0.03 + (egressGB - 10_000) * 0.02)
    expect(run, "cost_per_month_backbone", 5e6 * 0.001)
    expect(run, "cost_per_month_origin_transit", 10_000 * 2)
    // The busiest 5 % of a day's 288 samples are 14.4, so the 15th highest is billed.
    expect(run, "cost_per_month_transit", run.curve("edge_gbps").sorted(by: >)[14] * 1_000 * 0.5)
    expect(run, "cost_per_month_servers", 4 * (6_000 / 40 + 50))
    expect(run, "cost_per_month_storage", 0.01 * 120_000 / 40)
    expect(run, "cost_per_month_ports", (2 * 1 + 4 + 0.5) * 20)
    expect(run, "cost_per_month", CostPart.allCases.reduce(0) { $0 + (run.bill.month[$1] ?? 0) })
    // On a flat day, every part of the period's cost is its share of the month.
    for part in CostPart.allCases where run.bill.month[part] ?? 0 > 0 {
      expect(run, "cost_\(part.rawValue)", run.value("cost_per_month_\(part.rawValue)") / 30)
    }
    #expect(run.value("cost_month_extrapolated") == 0 && run.value("cost_assumed_share") == 0)
  }

  @Test("the 95th percentile leaves out the busiest 36 hours")
  func percentile() {
    var contract = ContractSettings()
    contract.perMbps = 2
    func bill(peakHours: Double) -> Double {
      let traffic = MonthAccounts.Traffic(samples: [(900, 12 * peakHours), (100, 12 * (720 - peakHours))])
      return ContractBill(contract, use: .init([traffic], percentile: contract.percentile), keptShare: 1).charges
        .reduce(0) { $0 + $1.price * $1.quantity }
    }
    #expect(bill(peakHours: 36) == 200 && bill(peakHours: 37) == 1_800)
  }

  @Test("the overflow of a failure is paid once")
  func failureCountsOnce() throws {
    let run = try TestPlatform.runWithBill(
      Self.steady + [
        "duration=17min", "cdn.steering={}", #"cdn.overflow={"above": 10}"#, "network.edge_link=150Mbit/s",
        #"cdn.providers=[{"name": "second", "contracts": [{"per_gb": [{"price": 0.1}]}]}]"#,
        #"failures=[{"at": "20:08", "what": "edge-site", "which": [0], "duration": "4min"}]"#,
      ])
    expect(run, "cost_per_month_overflow", run.value("provider_bytes") / 1e9 * 0.1)
    expect(run, "cost_overflow", run.value("provider_month"))
  }

  @Test("a short outage, and the time of day, leave the month as it is", .long)
  func slowTierWholeDays() throws {
    let evening =
      Self.steady + [
        "cdn.prices.egress_per_gb=0.01", "cdn.history=3d",
        "viewers.diurnal=[1,1,1,1,1,1,1,1,1,1,1,1,2,2,2,2,2,2,4,4,4,4,4,4]",
      ]
    func month(_ overrides: String...) throws -> Double {
      try TestPlatform.runWithBill(evening + overrides).value("cost_per_month_egress")
    }
    let normal = try month()
    #expect(
      try abs(month(#"failures=[{"at": "20:01", "what": "edge-site", "duration": "3min"}]"#) / normal - 1) < 0.001)
    #expect(try abs(month("start=04:00") / normal - 1) < 0.04)
  }

  @Test("the weekly curve applies before overflow")
  func weekendOverflow() throws {
    let platform =
      Self.day + [
        "weekday=monday", "network.edge_link=300Mbit/s", "cdn.overflow={}", "cdn.sample_rate=31",
        "viewers.weekly=[1,1,1,1,1,3,3]",
        #"cdn.providers=[{"name": "second", "contracts": [{"per_gb": [{"price": 0.1}]}]}]"#,
      ]
    let monday = try TestPlatform.runWithBill(platform)
    let week = try TestPlatform.runWithBill(platform + ["duration=7d"])
    #expect(monday.value("provider_bytes") < 0.01 * week.value("provider_bytes"))
    #expect(abs(monday.value("provider_month") / week.value("provider_month") - 1) < 0.2)
  }

  @Test("a run that is interrupted during its billed day is incomplete")
  func interruptedDay() throws {
    let world = try World(
      scenario: TestPlatform.scenario(Self.steady), pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let results = try PlatformResults(world.run(jobs: 1) { $0.time < $0.end })
    #expect(results.reached == .seconds(720) && !results.isComplete)
  }

  @Test("an evening, half of the sites and a week of the caches give the same bill", .long)
  func slowTierEstimates() throws {
    let platform = [
      "viewers.premiere=null", "viewers.earlier=3h", "cdn.edge.sites=4", "viewers.memberships=12000",
      "viewers.sessions_per_day=5", "network.origin_link=10Gbit/s", "network.edge_link=5Gbit/s",
      "viewers.diurnal=[6, 4, 2, 2, 1, 1, 2, 2, 3, 4, 5, 6, 7, 7, 7, 8, 9, 11, 14, 17, 20, 20, 17, 11]",
      "cdn.prices.egress_per_gb=0.002", "cdn.prices.midgress_per_gb=0.002",
      #"cdn.prices.owned={"peering": {"per_mbps": 0.3}, "backbone": {"per_mbps": 0.5}}"#,
    ]
    let evening = platform + ["fidelity=fast", "start=19:00", "duration=3h", "warmup=15min", "cdn.history=1d"]
    let week = try TestPlatform.runWithBill(platform + ["fidelity=caches", "duration=8d", "warmup=1d"])
    #expect(week.value("cost_month_extrapolated") == 0)
    for run in [try TestPlatform.runWithBill(evening), try TestPlatform.runWithBill(evening + ["scale.fraction=0.5"])] {
      for metric in ["cost_per_month", "cost_per_month_egress", "cost_per_month_peering"] {
        #expect(abs(run.value(metric) / week.value(metric) - 1) < 0.05, "\(metric) \(run.value(metric))")
      }
    }
  }

  @Test("doubling every link costs the price of the added ports, and limits are reported")
  func capacity() throws {
    let priced =
      Self.day + [
        #"cdn.prices.owned={"port_per_gbps": 30}"#, "cdn.edge.server_throughput=500Mbit/s",
        "cdn.edge.drive_writes_per_day=2",
      ]
    let (single, doubled) = (
      try TestPlatform.runWithBill(priced), try TestPlatform.runWithBill(priced + ["network.edge_link_factor=2"])
    )
    #expect(abs(doubled.value("cost_per_month") - single.value("cost_per_month") - 2 * 30) < 1e-6)
    // The link has twice the server's throughput.
    #expect(abs(single.value("server_utilisation_peak") / single.value("edge_utilisation_peak") - 2) < 1e-6)
    let written = Double(single.observed.sites[0].diskWrittenBytes) / 5e9
    #expect(written > 0 && abs(single.value("drive_write_utilisation", entity: "edge-0") / (written / 2) - 1) < 1e-6)
  }
}
