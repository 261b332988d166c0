import Findings
import Runs
import SimEngine

/// The values of one figure in the replications of a run, and in the subsamples of their viewers.
///
/// Two runs with the same seed have the same viewers in each subsample, so their observations are paired.
struct Observations {
  /// By replication, and then by subsample; one value for a replication without subsamples.
  private var values: [[Double]]

  /// A run without the metric counts as 0.
  init(of metric: Metric, in runs: [Replication]) {
    let each = runs.map { run -> [Double] in
      let value = [run].mean(metric)
      return run.subsampleDeviations(of: metric)?.map { value + $0 } ?? [value]
    }
    self.init(each)
  }

  private init(_ values: [[Double]]) {
    let isEven = values.allSatisfy { $0.count == values[0].count }
    self.values = isEven ? values : Self.means(of: values)
  }

  var estimate: Estimate { Estimate(replications: Array(values.joined())) }
  var mean: Double { estimate.mean }

  func scaled(by factor: Double) -> Observations { Observations(values.map { $0.map { $0 * factor } }) }

  func shifted(by amount: Double) -> Observations { Observations(values.map { $0.map { $0 + amount } }) }

  /// Both have only the means of their replications if one lacks subsamples.
  static func + (left: Observations, right: Observations) -> Observations {
    let areAlike = left.values[0].count == right.values[0].count
    let pairs = areAlike ? zip(left.values, right.values) : zip(means(of: left.values), means(of: right.values))
    return Observations(pairs.map { zip($0, $1).map(+) })
  }

  static func - (left: Observations, right: Observations) -> Observations { left + right.scaled(by: -1) }

  private static func means(of values: [[Double]]) -> [[Double]] { values.map { [Estimate(replications: $0).mean] } }
}

extension Replication {
  /// By how much each subsample's value of a metric differs from that of the run; `nil` without subsamples.
  fileprivate func subsampleDeviations(of metric: Metric) -> [Double]? {
    let deviations = ComparisonResults.deviations(in: self)
    return deviations.first { $0.key.metric == metric.name && $0.key.component == metric.component }?.value
  }
}
