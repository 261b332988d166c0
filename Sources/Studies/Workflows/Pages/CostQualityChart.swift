import Advice
import Findings
import PageLayout
import Reporting
import Runs
import SimEngine

extension RankedChoices {
  /// Cost and quality of all configurations, and those that no other one beats; `nil` where there is no trade-off to show.
  var frontChart: TradeOffChart? {
    func ranking(_ column: RankedColumn) -> Ranking? {
      guard let metric = results.rankedMetrics.first(where: { $0.isShown(.ranked(column)) }) else { return nil }
      return Ranking(metric, of: results, upgrades: rows.reduce(into: [:]) { $0[$1.design] = $1.upgrade })
    }
    guard showsBill, let cost = ranking(.cost), let quality = ranking(.quality), !cost.isSame, !results.hasShadows,
      decisions.count == 1, !results.hasUnlikeSites, !recommendations.contains(where: \.lacksReplications)
    else { return nil }
    let front = ParetoFront(
      (cost.values, cost.metric.better == .less), (quality.values, quality.metric.better == .less))
    guard !front.members.isEmpty else { return nil }
    func axis(_ ranking: Ranking) -> (ChartAxis, (Int) -> BarChart.Value) {
      let scale = MetricColumn(ranking.metric, ranking.means, in: results.currency)
      return (
        ChartAxis(heading(ranking.metric), unit: scale.unit, includesZero: false),
        { configuration in
          let estimate = Estimate(known: ranking.values[configuration])
          return .init(estimate.mean * scale.factor, halfWidth: estimate.halfWidth.map { $0 * scale.factor })
        }
      )
    }
    let (x, money) = axis(cost)
    let (y, looks) = axis(quality)
    return TradeOffChart(
      "Cost against quality: upper left is better", x: x, y: y,
      points: order.map { configuration in
        .init(
          number(configuration), settings.brief(configuration), x: money(configuration),
          y: looks(configuration), isUnbeaten: front.members.contains(configuration))
      }, edge: front.edge.map { number($0) })
  }
}
