import CDNModel
package import Findings
package import Reporting
package import Runs
import ScenarioFiles
package import SimEngine
package import TextFormats

/// What a comparison found, metric by metric and configuration by configuration.
package struct ComparisonResults: Sendable {
  package let configurations: [ResultFiles.Configuration]
  package let baseline: Int
  package let currency: Currency
  /// The configuration that equals the scenario as it was given, if there is one.
  package var own: Int?
  /// The unchanged scenario under each varied assumption, without replications: they are those of the configuration with
  /// its name, or among the extra runs.
  package var unchanged: [ResultFiles.Configuration] = []
  package var extra = ExtraRuns()
  package var backTest: RecordBackTest?
  /// Whether each replication has its own catalog.
  package var redrawsTitles = false
  /// Whether a slice leaves out sites that are unlike the simulated ones, so that no interval holds for the platform.
  package var hasUnlikeSites = false
  /// Whether a release before 0.10 stored them; a new page must then have the mean bills and the winner of its tables.
  var hasEarlierRanking = false
  /// Whether a release before 0.12 stored them, whose winner could have fewer viewing hours.
  var ignoresViewingHours = false
  /// The bills in the tables of release 0.10, by configuration; it scaled those of the repetitions.
  var storedBills: [String: Double] = [:]
  /// The configurations that were left out because a plug-in failed, each with the reason.
  package private(set) var failures: [RunWarning] = []
  /// A warning for each winner of cache runs whose players could not be simulated.
  var notPlayed: [RunWarning] = []
  package var replications: Int { configurations[baseline].replications.count }
  /// One row a metric and configuration.
  package let rows: [Row]
  /// Whether the intervals come from the subsamples of a single replication.
  package let usesSubsamples: Bool
  /// The position of each metric of the whole platform, and for each metric and configuration its values.
  private let places: [ResultFolder.Key: Int]
  private let values: [[[Double]]]

  /// One metric of one configuration against the baseline.
  package struct Row: Sendable {
    /// Part of the platform, as in summary.csv.
    package var component: String
    /// Name of the metric, as in summary.csv.
    package var metric: String
    /// Unit of the metric.
    package var unit: String
    /// Name of the configuration.
    package var configuration: String
    /// Replications.
    package var count: Int
    /// Mean over replications.
    package var mean: Double
    /// Half width of its 95 % interval; `nil` for one replication, unless that has subsamples.
    package var halfWidth: Double?
    /// Mean of the baseline.
    package var baseline: Double
    /// The paired comparison with the baseline; `nil` for the baseline itself.
    package var comparison: PairedComparison?
    /// Chance of a difference at least as large if there were none, after Holm's correction over configurations.
    package var pHolm: Double?
    /// Half the interval of the difference at the level at which Holm's correction decides on it: it leaves out zero
    /// exactly where the difference is significant.
    package var correctedHalfWidth: Double?
  }

  package init(configurations: [ResultFiles.Configuration], baseline: Int) {
    self.configurations = configurations
    self.baseline = baseline
    currency = Currency(of: configurations.flatMap(\.replications))
    // One column of values a metric; all runs list the same platform-wide metrics in the same order.
    let metrics = PlatformMetric.all(in: configurations.flatMap(\.replications))
    let byReplication = configurations.map { configuration in
      configuration.replications.map { replication in
        let known = replication.platformValues
        return metrics.map { known[$0] ?? replication.absentValue(of: $0.metric) }
      }
    }
    let deviations = configurations.map { $0.replications.count == 1 ? Self.deviations(in: $0.replications[0]) : [:] }
    usesSubsamples = deviations.allSatisfy { !$0.isEmpty }
    let own = metrics.indices.map { index in byReplication.map { $0.map { $0[index] } } }
    values = zip(metrics, own).map { metric, values in Self.spread(values, by: deviations.map { $0[metric] }) }
    var rows: [Row] = []
    for (index, metric) in metrics.enumerated() {
      let values = values[index]
      let comparisons = values.indices.map { configuration in
        configuration == baseline ? nil : PairedComparison(known: values[baseline], alternative: values[configuration])
      }
      let corrected = Self.holm(comparisons)
      for configuration in values.indices {
        let estimate = Estimate(known: own[index][configuration])
        rows.append(
          Row(
            component: metric.component, metric: metric.metric, unit: metric.unit,
            configuration: configurations[configuration].name,
            count: estimate.count, mean: estimate.mean, halfWidth: Estimate(known: values[configuration]).halfWidth,
            baseline: Estimate(known: own[index][baseline]).mean, comparison: comparisons[configuration],
            pHolm: corrected[configuration]?.p, correctedHalfWidth: corrected[configuration]?.halfWidth))
      }
    }
    self.rows = rows
    let keys = metrics.map { ResultFolder.Key(component: $0.component, entity: "all", metric: $0.metric) }
    places = Dictionary(zip(keys, keys.indices)) { first, _ in first }
  }

  package mutating func markAsNotPlayed(_ design: String) {
    notPlayed.append(RunWarning(RunWarning.notPlayed, configuration: design, Recommendation.notPlayedText))
  }

  /// Why a plug-in of a configuration failed, if one did.
  package func failure(of configuration: Int) -> String? {
    configurations[configuration].replications.lazy.compactMap(\.failure).first
  }

  /// The comparison of the configurations that have not failed; the first is the baseline if that has.
  ///
  /// - Throws: `PolicyFailure` if there are none.
  package func keeping(_ kept: [Int]) throws -> ComparisonResults {
    let failures = configurations.indices.compactMap { index in
      failure(of: index).map { (name: configurations[index].name, reason: $0) }
    }
    guard !failures.isEmpty else { return self }
    guard !kept.isEmpty else {
      throw PolicyFailure(failures.map { "\($0.name): \($0.reason)" }.joined(separator: "\n"))
    }
    var results = ComparisonResults(
      configurations: kept.map { configurations[$0] }, baseline: kept.firstIndex(of: baseline) ?? 0)
    results.failures = failures.map {
      RunWarning(RunWarning.failedPlugin, configuration: $0.name, "left out, because \($0.reason)")
    }
    return results
  }

  /// The deviations of a replication's subsamples from its value, by metric.
  static func deviations(in replication: Replication) -> [PlatformMetric: [Double]] {
    guard let table = replication.tables.first(where: { $0.name == PlatformResults.subsampleTableName }) else {
      return [:]
    }
    return table.rows.rows.reduce(into: [:]) { deviations, row in
      let fields = row.map(\.plainText)
      let metric = PlatformMetric(MetricRow(component: fields[0], metric: fields[1], unit: fields[2], value: 0))
      deviations[metric, default: []].append(Double(fields[4]) ?? .nan)
    }
  }

  /// Replaces the one value of each configuration by those of its subsamples, if all that have the metric have these.
  private static func spread(_ values: [[Double]], by deviations: [[Double]?]) -> [[Double]] {
    guard let some = deviations.compactMap(\.self).first,
      zip(values, deviations).allSatisfy({ $1?.count == some.count || $0.count == 1 && ($0[0].isNaN || $0[0] == 0) })
    else { return values }
    return zip(values, deviations).map { values, deviations in
      (deviations ?? some.map { _ in 0 }).map { values[0] + $0 }
    }
  }

  /// The value of a metric in each replication, or each subsample, of each configuration; NaN where nothing was observed.
  package func values(of metric: Metric) -> [[Double]] {
    guard let place = places[ResultFolder.Key(metric)] else {
      return configurations.map { $0.replications.map { _ in .nan } }
    }
    return values[place]
  }

  /// Holm's correction over the comparisons that have a p-value, and the intervals that go with it.
  private static func holm(_ comparisons: [PairedComparison?]) -> [(p: Double, halfWidth: Double?)?] {
    let compared = comparisons.indices.filter { comparisons[$0]?.pValue != nil }
    let pValues = compared.compactMap { comparisons[$0]?.pValue }
    var result = [(p: Double, halfWidth: Double?)?](repeating: nil, count: comparisons.count)
    let corrected = zip(MultipleComparisons.holm(pValues), MultipleComparisons.holmLevels(pValues))
    for (index, (p, level)) in zip(compared, corrected) {
      result[index] = (p, comparisons[index]?.difference.halfWidth(confidence: 1 - level))
    }
    return result
  }

  /// Only the rows of some metrics, in their order; all if the list is empty.
  package func rows(metrics: [Metric]) -> [Row] {
    metrics.isEmpty ? rows : metrics.flatMap { metric in rows.filter { $0.isOf(metric) } }
  }

  /// Whether any configuration has a metric.
  package func contains(_ metric: Metric) -> Bool { places[ResultFolder.Key(metric)] != nil }

  func isKnownForAll(_ metric: Metric) -> Bool { values(of: metric).allSatisfy { $0.contains(where: \.isFinite) } }

  /// The metric that ranks in place of one which these results lack.
  ///
  /// Cache runs have video quality but no opinion score, and the results of earlier releases have no monthly cost.
  package func metric(standingFor asked: Metric) -> Metric {
    if asked == Metrics.playback.opinion, contains(Metrics.cacheRuns.cachesOnly), !isKnownForAll(asked) {
      return Metrics.playback.pictureQuality
    }
    return asked == Metrics.monthlyCost.total && !contains(asked) ? Metrics.cost.total : asked
  }

  /// The metrics that a reader looks at first, as far as the configurations have them.
  package var firstMetrics: [Metric] { Metrics.all.filter { $0.isShown(.comparison) && contains($0) } }

  /// The metrics that configurations are ranked by, as far as the configurations have them: those of the cluster where it
  /// is all that was simulated.
  package var rankedMetrics: [Metric] {
    func metrics(ofCluster: Bool) -> [Metric] {
      RankedColumn.allCases.filter { $0.isOfCluster == ofCluster }.compactMap { column in
        Metrics.all.first { $0.isShown(.ranked(column)) && contains($0) }
      }
    }
    let platform = metrics(ofCluster: false)
    return platform.isEmpty ? clusterColumns(among: metrics(ofCluster: true)) : platform
  }

  /// compare.csv.
  package var file: Table { DesignColumns(configurations).appended(to: table()) }

  /// Some metrics of every configuration against the baseline; by default all.
  package func table(metrics: [Metric] = []) -> Table {
    var table = Table(fields: TableSchema.compare.fields)
    for row in rows(metrics: metrics) {
      table.append([
        .text(row.metric), .text(row.unit), .text(row.configuration), .integer(Int64(row.count)), .known(row.mean),
        .known(row.halfWidth), .known(row.baseline), .known(row.comparison?.difference.mean),
        .known(row.comparison?.difference.halfWidth),
        .known(row.comparison?.relativeDifference), .known(row.comparison?.varianceReduction), .known(row.pHolm),
        .text(row.component),
      ])
    }
    return table
  }
}

extension ComparisonResults.Row {
  /// Whether the row is of a metric.
  func isOf(_ metric: Metric) -> Bool { self.metric == metric.name && component == metric.component }

  /// Whether the difference is no more than the rounding of sums.
  package var isRounding: Bool { abs(comparison?.difference.mean ?? 0) <= 1e-9 * abs(baseline) }
}
