import Findings
import Reporting
import SimEngine

/// The configurations of a comparison by one metric.
struct Ranking {
  /// The metric.
  let metric: Metric
  /// What people call it above a column.
  let name: String
  /// The value of each configuration in each replication, in the order of the configurations.
  let values: [[Double]]
  /// The means of the configurations.
  let means: [Double]
  /// The configurations from the best on; `nil` for a metric of which neither more nor less is better.
  let subset: BestSubset?

  /// Configurations that follow all others whatever their value, each with the reason.
  let demoted: [Int: String]

  init(_ metric: Metric, of results: ComparisonResults, demoting demoted: [Int: String] = [:]) {
    self.demoted = demoted
    self.metric = metric
    let column = metric.shown.lazy.compactMap { if case .ranked(let column) = $0 { column.rawValue } else { nil } }
      .first
    name = column ?? MetricText(metric.name, unit: metric.unit).name
    // What was not observed in every replication has no rank.
    values = results.values(of: metric).map { $0.allSatisfy(\.isFinite) ? $0 : [] }
    means = values.map { Estimate(known: $0).mean }
    let competing = values.enumerated().map { demoted[$0] == nil ? $1 : [] }
    subset = metric.better.map { BestSubset(competing, wantsLess: $0 == .less) }
  }

  /// The configurations in the order of the ranking, those without a value last.
  var order: [Int] {
    let ranked = (subset?.ranked.map(\.alternative) ?? []) + demoted.keys.sorted { (means[$0], $0) < (means[$1], $1) }
    return ranked + values.indices.filter { !ranked.contains($0) }
  }

  /// Whether a configuration is the best, or not measurably worse.
  func isContender(_ configuration: Int) -> Bool { subset?.contenders.contains(configuration) ?? false }

  /// Whether differences have confidence intervals.
  var hasIntervals: Bool { values.contains { $0.count > 1 } }

  /// Whether all configurations come to the same.
  var isSame: Bool {
    subset.map { subset in
      subset.ranked.count == values.count
        && subset.ranked.allSatisfy { ($0.deficit?.mean ?? 0) <= 1e-9 * means[$0.alternative].magnitude }
    } ?? false
  }

  /// Replications that would tell the best from all that may yet be it; `nil` where more than a thousand would not.
  var replicationsToSettle: Int? {
    let needed = subset?.ranked.filter(\.isContender).compactMap(\.deficit).map { $0.replicationsToSettle() } ?? []
    return needed.contains(nil) ? nil : needed.compactMap { $0 }.max()
  }
}
