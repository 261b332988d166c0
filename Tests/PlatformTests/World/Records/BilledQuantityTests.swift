import Scenarios
import Testing

@testable import Findings
@testable import ResultRows

@Suite("The quantities of the bill")
struct BilledQuantityTests {
  private func contract(_ json: String) throws -> ContractSettings {
    let scenario = try TestPlatform.scenario("cdn.prices.owned.peering=\(json)")
    return try #require(scenario.cdn.prices.owned?.peering)
  }

  @Test("each gigabyte is billed in one volume tier")
  func volumeTiers() throws {
    let tiered = try contract(#"{"per_gb": [{"price": 0.03}, {"above": "1TB", "price": 0.02}]}"#)
    let bill = ContractBill(tiered, use: .init(gigabytes: 2_500, mbps: 0), keptShare: 1)
    let volumes = bill.charges.filter { $0.tier != nil }.map(\.quantity)
    #expect(volumes == [1_000, 1_500])
  }

  @Test("the rate of a slice is scaled to the whole platform before the commitment applies")
  func rateOfSlice() throws {
    let committed = try contract(#"{"per_mbps": 2, "committed_rate": "300Mbit/s"}"#)
    let bill = ContractBill(committed, use: .init(gigabytes: 0, mbps: 100), keptShare: 0.25)
    let rate = bill.charges.first { $0.key == "per_mbps" }
    #expect(rate?.quantity == 400)
  }

  @Test("the setup cost is written off over the lifetime")
  func setupCost() throws {
    let run = try TestPlatform.run([
      "duration=1min", "warmup=0s", "viewers.premiere=null", "viewers.memberships=100",
      #"cdn.prices.owned={"setup": 8000, "lifetime_months": 40}"#,
    ])
    #expect(run.bill.month[.fixed] == 200)
  }
}
