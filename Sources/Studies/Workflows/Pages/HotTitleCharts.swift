import Advice
import Findings
import PageLayout
import Reporting
import Runs
import SimEngine

/// Monthly cost against start-up time, rebuffering and the origin's link, where a comparison varies `cdn.hot_titles`.
struct HotTitleCharts {
  private(set) var charts: [(name: String, chart: TradeOffChart)] = []

  init(_ choices: RankedChoices) {
    let settings = choices.settings
    guard settings.paths.contains(where: { $0.hasPrefix("cdn.hot_titles") }),
      let cost = Self.axis(Metrics.monthlyCost.total, "cost per month", choices)
    else { return }
    let drawn = [
      ("startup", "mean start-up time", Metrics.startupDelays.mean),
      ("rebuffering", "rebuffering", Metrics.playback.rebufferRatio),
      ("origin-link", "peak use of the origin's link", Metrics.originLink.peakUse),
    ]
    for (name, words, metric) in drawn {
      guard let harm = Self.axis(metric, words, choices) else { continue }
      let unbeaten = choices.order.filter { own in
        !choices.order.contains {
          cost.values[$0].value < cost.values[own].value && harm.values[$0].value <= harm.values[own].value
        }
      }
      let chart = TradeOffChart(
        "Cost against \(words)", x: cost.axis, y: harm.axis,
        points: choices.order.map {
          .init(
            choices.number($0), settings.brief($0), x: cost.values[$0], y: harm.values[$0],
            isUnbeaten: unbeaten.contains($0))
        },
        edge: unbeaten.sorted { cost.values[$0].value < cost.values[$1].value }.map { choices.number($0) })
      charts.append(("cost-against-\(name)", chart))
    }
  }

  /// `nil` unless every configuration has the metric.
  private static func axis(_ metric: Metric, _ words: String, _ choices: RankedChoices) -> (
    axis: ChartAxis, values: [BarChart.Value]
  )? {
    let estimates = zip(choices.figures(of: metric), choices.results.values(of: metric)).map {
      (mean: $0, halfWidth: Estimate(known: $1).halfWidth)
    }
    guard !estimates.isEmpty, estimates.allSatisfy(\.mean.isFinite) else { return nil }
    let scale = MetricColumn(metric, estimates.map(\.mean), in: choices.results.currency)
    let values = estimates.map {
      BarChart.Value($0.mean * scale.factor, halfWidth: $0.halfWidth.map { $0 * scale.factor })
    }
    return (ChartAxis(words, unit: scale.unit, includesZero: false), values)
  }
}
