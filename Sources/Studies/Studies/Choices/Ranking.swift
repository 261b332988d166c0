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
  /// The configurations of each group from the best on; none for a metric of which neither more nor less is better.
  private let subsets: [BestSubset]
  private let groups: [[Int]]
  /// Configurations that follow the others of their group whatever their value.
  let demoted: Set<Int>
  /// Whether differences have confidence intervals that hold for the platform.
  let hasIntervals: Bool

  /// That of the first group.
  var subset: BestSubset? { subsets.first }

  /// - Parameter groups: the configurations that compete with each other; all by default.
  init(_ metric: Metric, of results: ComparisonResults, demoting demoted: Set<Int> = [], in groups: [[Int]]? = nil) {
    self.demoted = demoted
    self.groups = groups ?? [Array(results.configurations.indices)]
    self.metric = metric
    let column = metric.shown.lazy.compactMap { if case .ranked(let column) = $0 { column.rawValue } else { nil } }
      .first
    name = column ?? MetricText(metric.name, unit: metric.unit).name
    // What was not observed in every replication has no rank.
    values = results.values(of: metric).map { $0.allSatisfy(\.isFinite) ? $0 : [] }
    means = values.map { Estimate(known: $0).mean }
    hasIntervals = !results.hasUnlikeSites && values.contains { $0.count > 1 }
    subsets = self.groups.compactMap { [values] group in
      let competing = Set(group).subtracting(demoted)
      return metric.better.map {
        BestSubset(values.indices.map { competing.contains($0) ? values[$0] : [] }, wantsLess: $0 == .less)
      }
    }
  }

  /// The configurations in the order of the ranking, group by group, those without a value last.
  var order: [Int] {
    groups.enumerated().flatMap { number, group -> [Int] in
      let ranked = subsets.isEmpty ? [] : subsets[number].ranked.map(\.alternative)
      let last = group.filter(demoted.contains).sorted { (means[$0], $0) < (means[$1], $1) }
      return (ranked + last + group).withoutRepeats
    }
  }

  /// Whether a configuration is the best of its group, or not measurably worse.
  func isContender(_ configuration: Int) -> Bool { subsets.contains { $0.contenders.contains(configuration) } }

  /// For the ranked configurations other than the best of each group: their deficit, and the size of the best value.
  var gaps: [Int: (deficit: Estimate, best: Double)] {
    var gaps: [Int: (deficit: Estimate, best: Double)] = [:]
    for subset in subsets {
      for member in subset.ranked {
        gaps[member.alternative] = member.deficit.map { ($0, means[subset.ranked[0].alternative].magnitude) }
      }
    }
    return gaps
  }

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
