import SimEngine
import Testing

@testable import Advice
@testable import Findings
@testable import ResultRows
@testable import RunResults
@testable import Runs

@Suite("The rule that ranks all designs")
struct RankingRuleTests {
  private static let serverPrice = "cdn.prices.owned.server_month"

  private func row(_ metric: Metric, _ value: Double, entity: String = "all") -> MetricRow {
    MetricRow(component: metric.component, entity: entity, metric: metric.name, unit: metric.unit, value: value)
  }

  /// Ranks designs by the rows of each replication; the first design is the reference.
  private func rank(_ designs: [[[MetricRow]]], varying key: String = "cdn.edge.servers") throws -> Recommendation {
    let configurations = designs.enumerated().map { index, runs in
      let replications = runs.enumerated().map { number, rows in
        Replication(
          number: UInt64(number), digest: 0, events: 0, isComplete: true, reached: .zero, summary: rows,
          timeseries: [], tables: [])
      }
      return ResultFiles.Configuration(name: "\(index)", replications: replications, settings: [(key, "\(index)")])
    }
    var results = ComparisonResults(configurations: configurations, baseline: 0)
    results.own = 0
    return try #require(RankedChoices(results).recommendations.first)
  }

  private func design(cost: Double, _ rows: [MetricRow] = []) -> [[MetricRow]] {
    [[row(Metrics.monthlyCost.total, cost)] + rows]
  }

  /// Two servers at 120 %, and a plan that adds a third and some ports.
  private func overload(serverPrice price: Double, portCost: Double = 0) -> [MetricRow] {
    let plan = [
      row(Metrics.hardware.serverUse, 1.2), row(Metrics.hardware.serverUse, 1.2, entity: "north"),
      row(Metrics.capacity.servers, 1), row(Metrics.capacity.monthly, price + portCost),
    ]
    guard price > 0 else { return plan + [row(Metrics.unpricedOverloads.use, 1.2, entity: "edge server north")] }
    let prices = [
      (Metrics.prices.price, price), (Metrics.prices.monthly, 2 * price), (Metrics.prices.addedMonthly, price),
    ]
    return plan + prices.map { row($0, $1, entity: Self.serverPrice) }
  }

  @Test("the reference competes with its bill plus its upgrade", arguments: [(109.0, 1), (111.0, 0)])
  func pricedReference(otherCost: Double, winner: Int) throws {
    let advice = try rank([design(cost: 100, overload(serverPrice: 10)), design(cost: otherCost)])
    #expect(advice.winner == winner)
    #expect(advice.decision.saving(of: 1)?.mean == 12 * (110 - otherCost))
    #expect(advice.headline.contains("and add 1 server for $10") == (winner == 0))
  }

  @Test("a break-even price also applies to the upgrade")
  func breakEven() throws {
    let advice = try rank([design(cost: 140), design(cost: 100, overload(serverPrice: 10))])
    // Three servers at twice the price use up the saving of $30.
    #expect(BreakEven.all(of: advice.decision).first?.upper?.factor == 2)
  }

  @Test("priced ports do not give a price to the upgrade of free servers")
  func unpricedResource() throws {
    #expect(try rank([design(cost: 100), design(cost: 50, overload(serverPrice: 0, portCost: 5))]).winner == 0)
  }

  @Test("an upgrade without a price does not count if the reference needs it too")
  func commonUpgrade() throws {
    let free = overload(serverPrice: 0)
    let advice = try rank([design(cost: 100, free), design(cost: 900), design(cost: 50, free)])
    #expect(advice.winner == 2)
    #expect(advice.headline.hasSuffix("and add 1 server (no price given)"))
  }

  @Test("an upgrade without a price counts if it is far larger than that of the reference")
  func largerUpgrade() throws {
    let larger = [
      row(Metrics.hardware.serverUse, 2.4), row(Metrics.hardware.serverUse, 2.4, entity: "north"),
      row(Metrics.capacity.servers, 4), row(Metrics.unpricedOverloads.use, 2.4, entity: "edge server north"),
    ]
    #expect(try rank([design(cost: 100, overload(serverPrice: 0)), design(cost: 50, larger)]).winner == 0)
  }

  @Test("a dearer winner names the harm that it removes")
  func removedHarm() throws {
    let unserved = Metrics.unserved.share
    let advice = try rank([design(cost: 100, [row(unserved, 0.02)]), design(cost: 150, [row(unserved, 0)])])
    #expect(advice.headline.hasSuffix("today's design has 2 % of the month's demand unserved"))
  }

  @Test("a design that trades one harm for another leaves the reference as the winner")
  func tradedHarm() throws {
    let today = design(cost: 100, [row(Metrics.unserved.share, 0.02), row(Metrics.playback.pictureQuality, 85)])
    let other = design(cost: 50, [row(Metrics.unserved.share, 0), row(Metrics.playback.pictureQuality, 70)])
    #expect(try rank([today, other]).winner == 0)
  }

  @Test(
    "any lost write counts against a reference that loses none, and otherwise only significantly more",
    arguments: [([0.0, 0, 0], [0.0, 0, 1], 0), ([5, 0, 9], [2, 8, 9], 1), ([5, 0, 9], [25, 21, 28], 0)])
  func lostWrites(today: [Double], faster: [Double], winner: Int) throws {
    let designs = [(30.0, today), (10.0, faster)].map { seconds, losses in
      losses.map { [row(Metrics.cluster.unavailable, seconds), row(Metrics.cluster.lostWrites, $0)] }
    }
    #expect(try rank(designs, varying: "cluster.node_timeout").winner == winner)
  }
}
