import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("The clock of the cache policies")
struct PolicyClockTests {
  @Test("nginx evicts during a history that follows a prefill, and then misses as much as LRU")
  func historyAfterPrefill() throws {
    func fetchedPerMonth(_ policy: String) throws -> Double {
      try TestPlatform.runWithBill([
        "fidelity=fast", "duration=4min", "viewers.premiere=null", "viewers.memberships=300", "cdn.history=3d",
        "cdn.edge.prefill=popular", "cdn.prices.midgress_per_gb=1", "cdn.edge.policy=\(policy)",
      ]).value("cost_per_month_midgress")
    }
    #expect(try abs(fetchedPerMonth("nginx:inactive=30d") / fetchedPerMonth("lru") - 1) < 0.1)
  }
}
