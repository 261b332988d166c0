package import Findings
import Reporting

/// The highest load of one resource: its demand over its capacity.
package struct ResourceLoad {
  /// The peak utilisation of its kind.
  package let metric: Metric
  package let entity: String
  /// `the edge link of north`, `the capacity at alpha`.
  package let words: String
  package let use: Double
  /// Known for the links of a cache run.
  package let demandGbps: Double?

  /// A smaller excess is rounded away.
  static let leastOverload = 1.005

  package var isOverloaded: Bool { use > Self.leastOverload }
  package var isFull: Bool { use >= ResourceUse.full }
  /// The subject of a sentence.
  package var name: String { metric == Metrics.providers.peakUse && entity != "all" ? entity : words }

  /// `645 of its 600 Gbit/s`, or `154 % of its capacity`.
  package var need: String {
    guard let demandGbps, use > 0 else { return "\(DisplayNumber.percent(use)) of its capacity" }
    let unit = DisplayUnit(for: demandGbps / use, in: "Gbit/s")
    return "\(unit.number(demandGbps)) of its \(unit.number(demandGbps / use)) \(unit.name)"
  }
}

extension MetricSummary {
  /// Every resource with a capacity, the busiest first; a cache run has the loads of its month.
  package var loads: [ResourceLoad] {
    let figures = ofMonth
    var loads: [ResourceLoad] = []
    for metric in Metrics.all {
      for case .use(let words) in metric.shown {
        let demand = MonthPeakMetrics.links.first { $0.use.name == MonthPeakMetrics.prefix + metric.name }?.demand
        var parts = figures.parts(metric)
        if parts.isEmpty, let whole = figures.mean(metric) { parts = [("all", whole)] }
        loads += parts.map { entity, use in
          ResourceLoad(
            metric: metric, entity: entity,
            words: entity == "all" ? placed(words, metric) : words.replacing("{where}", with: entity), use: use,
            demandGbps: demand.flatMap { mean($0, entity: entity) })
        }
      }
    }
    return loads.sorted { $0.use > $1.use }
  }
}
