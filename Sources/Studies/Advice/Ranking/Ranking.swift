package import Findings
import Reporting
import Runs
import SimEngine

/// The configurations of a comparison by one metric.
package struct Ranking {
  package let metric: Metric
  /// The value of each configuration in each replication, in the order of the configurations.
  package let values: [[Double]]
  /// The means of the configurations.
  package let means: [Double]
  /// The competing configurations from the best on; `nil` for a metric of which neither more nor less is better.
  let subset: BestSubset?
  /// Whether differences have confidence intervals that hold for the platform.
  let hasIntervals: Bool

  /// - Parameters:
  ///   - excluded: configurations that do not compete.
  ///   - upgrades: what some configurations have to buy, which is added to their monthly cost.
  package init(
    _ metric: Metric, of results: ComparisonResults, excluding excluded: Set<Int> = [], upgrades: [Int: Upgrade] = [:]
  ) {
    self.metric = metric
    // What was not observed in every replication has no rank.
    let values = results.values(of: metric).enumerated().map { index, values in
      guard values.allSatisfy(\.isFinite) else { return [Double]() }
      guard metric == Metrics.monthlyCost.total, let upgrade = upgrades[index] else { return values }
      return upgrade.added(to: values, of: results.configurations[index].replications)
    }
    self.values = values
    means = values.map { Estimate(known: $0).mean }
    hasIntervals = !results.hasUnlikeSites && values.contains { $0.count > 1 }
    subset = metric.better.map {
      BestSubset(values.indices.map { excluded.contains($0) ? [] : values[$0] }, wantsLess: $0 == .less)
    }
  }

  package var name: String { metric.columnName }

  /// Whether all configurations come to the same.
  package var isSame: Bool {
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

extension Metric {
  /// What people call it above a column.
  var columnName: String {
    for case .ranked(let column) in shown { return column.rawValue }
    return JudgedPart.heading(self) ?? MetricText(name, unit: unit).name
  }
}
