import SimEngine
import Testing

@testable import Advice
@testable import Findings
@testable import ResultRows
@testable import RunResults
@testable import Runs

@Suite("The recommended design")
struct DecisionTests {
  private func row(_ metric: Metric, _ value: Double, entity: String = "all") -> MetricRow {
    MetricRow(component: metric.component, entity: entity, metric: metric.name, unit: metric.unit, value: value)
  }

  /// A run with a monthly cost and further results.
  private func run(cost: Double, _ rows: [MetricRow] = []) -> Replication {
    let summary = [row(Metrics.monthlyCost.total, cost)] + rows
    return Replication(
      number: 0, digest: 0, events: 0, isComplete: true, reached: .zero, summary: summary, timeseries: [], tables: [])
  }

  /// The choice by cost among disk sizes that have one run each.
  private func decide(_ runs: [Replication], baseline: Int = 0) -> Decision {
    let configurations = runs.enumerated().map { index, run in
      let disk = "\(index + 1)TB"
      return ResultFiles.Configuration(name: disk, replications: [run], settings: [("cdn.edge.disk", disk)])
    }
    let results = ComparisonResults(configurations: configurations, baseline: baseline)
    let criterion = Decision.Criterion(metric: Metrics.monthlyCost.total, guardsViewers: true)
    return Decision(results, members: Array(runs.indices), assumptions: [], by: criterion)
  }

  @Test("the cheapest design does not win if it overloads a link")
  func overloadedDesign() {
    let overloaded = run(cost: 50, [row(Metrics.cacheRuns.overload, 1.2)])
    let decision = decide([run(cost: 100), overloaded, run(cost: 80)])
    #expect(decision.winner == 2)
  }

  @Test("a change that saves nothing is not recommended", arguments: [0, 1])
  func equalCosts(baseline: Int) {
    let decision = decide([run(cost: 100), run(cost: 100)], baseline: baseline)
    #expect(decision.winner == baseline)
  }

  @Test("a break-even price belongs to the first design that overtakes the winner")
  func nearestBreakEven() throws {
    func egress(_ monthly: Double) -> [MetricRow] {
      let key = "cdn.prices.egress_per_gb"
      return [row(Metrics.prices.price, 0.01, entity: key), row(Metrics.prices.monthly, monthly, entity: key)]
    }
    // The runner-up overtakes the winner at three times the price, and the third design at 1.5 times.
    let decision = decide([run(cost: 100, egress(50)), run(cost: 110, egress(45)), run(cost: 120, egress(10))])
    let limit = try #require(BreakEven.all(of: decision).first?.upper)
    #expect(limit.factor == 1.5)
    #expect(limit.winner == 2)
  }

  @Test("an investment is repaid by the saving in running costs, without its write-off")
  func payback() {
    let key = "cdn.prices.owned.edge_server"
    let server = [
      row(Metrics.prices.price, 6_000, entity: key), row(Metrics.prices.purchase, 6_000, entity: key),
      row(Metrics.investment.writeOff, 100),
    ]
    let owned = PricedBill([run(cost: 600, server)])
    let rented = PricedBill([run(cost: 1_000, [row(Metrics.investment.writeOff, 0)])])
    // Running costs fall from $1,000 to $500 a month.
    #expect(owned.paybackMonths(from: rented) == 12)
  }
}
