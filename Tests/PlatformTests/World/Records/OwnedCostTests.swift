import PlatformCore
import Testing

@testable import Findings
@testable import ResultRows

@Suite("The cost of an owned CDN")
struct OwnedCostTests {
  @Test("hardware is written off, disks count once, and links are billed by their rate")
  func bill() throws {
    let results = try TestPlatform.runWithBill([
      "viewers.premiere=null", "viewers.earlier=2h", "viewers.memberships=400", "duration=7min", "cdn.edge.servers=2",
      "cdn.prices.egress_per_gb=0", "cdn.prices.midgress_per_gb=0",
      #"""
      cdn.prices.owned={"edge_server": 6000, "server_month": 50, "disk_per_tb": 120000, "lifetime_months": 40, "port_per_gbps": 8,
       
        "peering": {"per_mbps": 0.5}, "backbone": {"per_mbps": 1, "committed_rate": "10Gbit/s"},
        "transit": {"per_gb": [{"price": 0.01}]}}
      """#,
    ])
    func expect(_ metric: String, _ dollars: Double) {
      #expect(dollars > 0 && abs(results.value(metric) / dollars - 1) < 1e-9, "\(metric)")
    }
    // Five minutes are 1/8640 of a month. The 95th percentile of a day is its 15th highest sample.
    expect("cost_servers", 4 * (150 + 50) / 8_640)
    expect("cost_ports", 2.5 * 8 / 8_640)
    expect("cost_storage", 0.01 * 3_000 / 8_640)
    expect("cost_peering", results.month.ordinary.week.rates(.sent, of: [0, 1]).sorted(by: >)[14] / 1e6 * 0.5 / 8_640)
    expect("cost_backbone", 10_000 / 8_640)
    expect("cost_origin_transit", results.value("origin_bytes") / 1e9 * 0.01)
    #expect(results.value("cost_disk_writes") == 0)
    let parts = ["servers", "ports", "storage", "peering", "backbone", "origin_transit"]
    expect("cost_total", parts.reduce(0) { $0 + results.value("cost_\($1)") })
    expect("cost_total", results.cdn.filter { $0.entity != "all" }.reduce(0) { $0 + $1.cost })
  }

  @Test("a volume commitment that is not used up is charged by time, whatever the hour")
  func commitment() throws {
    let results = try TestPlatform.runWithBill([
      "viewers.premiere=null", "viewers.earlier=2h", "viewers.memberships=400", "duration=7min",
      // At the peak, the period's share of the month's bytes is larger than its share of the time.
      "viewers.diurnal=\((0..<24).map { $0 < 18 ? 0.5 : 2.5 })",
      #"cdn.prices.owned={"peering": {"per_gb": [{"price": 0.01}], "commitment": "1000TB"}}"#,
    ])
    #expect(abs(results.value("cost_peering") / (10_000 / 8_640) - 1) < 1e-9)
  }
}
