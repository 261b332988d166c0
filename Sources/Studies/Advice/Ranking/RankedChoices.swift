package import Findings
import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

/// The designs of a comparison, the best first, with the figures and verdicts of its decisions.
///
/// The terminal, the page and ranking.csv all show these rows.
package struct RankedChoices {
  package struct Row {
    /// The place among `designs`.
    package let design: Int
    /// Counted from 1; `nil` for an unchanged scenario that was run only as the reference.
    package var number: Int?
    /// A value for each column.
    package let figures: [Double]
    /// What decides on the order: the first figure, with the upgrade if that is the monthly cost.
    package let score: Double
    /// The score of the reference.
    package let reference: Double
    let isReference: Bool
    /// Whether it is the best of its decision, or not significantly worse.
    let isContender: Bool
    package let objection: Objection?
    package let upgrade: Upgrade?
  }

  package let results: ComparisonResults
  /// The compared configurations, and then the references that are not among them.
  let designs: [ResultFiles.Configuration]
  package let settings: VariedSettings
  /// The first decides on the order.
  package let columns: [Metric]
  /// Those that ranking.csv has before `cure_per_month`, in their released order; the others come last.
  let fileColumns: [Metric]
  /// `false` where only parts without a price are compared.
  package let showsBill: Bool
  /// Whether the user has asked for these columns, so that none is left out.
  let hasOwnColumns: Bool
  /// One for each combination of the varied assumptions.
  package let decisions: [Decision]
  package let rows: [Row]
  /// For the screen: how to get the designs, and lines on how the comparison was set up.
  package var deployment = Deployment()
  package var remarks: [String] = []

  /// Columns that explain the others.
  static let hitRatios = [Metrics.edge.byteHitRatio, Metrics.regional.byteHitRatio]

  /// What a table that ranks by the month shows in place of the metrics of the measured period.
  static let ofMonth = [
    (measured: Metrics.edge.byteHitRatio, month: Metrics.monthCaches.byteHitRatio),
    (measured: Metrics.origin.bytes, month: Metrics.monthCaches.originBytes),
  ]

  /// Ranks the configurations.
  ///
  /// - Parameters:
  ///   - metrics: the columns; by default those that are declared for it.
  ///   - asked: the metric that decides on the order; by default the first column of which more or less is better.
  package init(_ results: ComparisonResults, metrics: [Metric] = [], rankedBy asked: Metric? = nil) {
    let asked = asked ?? (metrics.isEmpty ? results.playerCriterion : nil)
    fileColumns = Self.columns(of: results, metrics: metrics, rankedBy: asked)
    let ofParts = results.partCriterion
    var columns = fileColumns
    if metrics.isEmpty, let first = (asked == nil ? ofParts : nil) ?? columns.first {
      columns =
        ([first] + results.outcomeColumns + results.playerOutcomes + results.playerDetails + columns).withoutRepeats
    }
    // Bounds are known only for the measured period.
    for pair in Self.ofMonth.dropFirst(results.hasBounds ? 1 : 0)
    where metrics.isEmpty && columns.first == Metrics.monthlyCost.total && results.contains(pair.month) {
      if let place = columns.firstIndex(of: pair.measured) { columns.insert(pair.month, at: place) }
    }
    let showsBill = ofParts == nil || (metrics + columns.prefix(1)).contains { $0.unit.hasPrefix("$") }
    self.showsBill = showsBill
    // Viewers who get fewer bytes cost less, which must not pass for a saving.
    let isByCost = columns.first?.component == Metrics.cost.total.component && columns.first?.unit == "$"
    let guardsViewers =
      asked == nil && (isByCost || metrics.isEmpty || JudgedPart.all.contains { $0.time == columns.first })
    func decide(by metric: Metric) -> [Decision] {
      Decision.all(of: results, by: .init(metric: metric, guardsViewers: guardsViewers, showsBill: showsBill))
    }
    var decisions = columns.first.map(decide) ?? []
    // Lost viewers have no wait, so losing them must not pass for speed, even where the loss is not yet significant.
    if asked == nil, metrics.isEmpty, !showsBill, decisions.contains(where: \.winnerLosesViewers) {
      columns = ([Metrics.serviceUse.lostViewers] + columns).withoutRepeats
      decisions = decide(by: columns[0])
    }
    var designs = results.configurations
    var rows: [Row] = []
    if decisions.contains(where: { $0.runs.count > 1 }) {
      for decision in decisions {
        let places = decision.members + [designs.count]
        designs += decision.candidates.configurations.dropFirst(decision.members.count)
        // An order that was asked for keeps oracles in their place, although they are not recommended.
        rows += Self.rows(of: decision, at: places, columns: columns) {
          asked == nil || !$0.isOnly(.oracle)
        }
      }
    } else {
      rows = Self.rowsWithoutChoice(results, decisions: decisions, columns: columns)
    }
    for (number, index) in rows.indices.filter({ rows[$0].design < results.configurations.count }).enumerated() {
      rows[index].number = number + 1
    }
    (self.results, self.designs, self.columns, self.decisions, self.rows) = (results, designs, columns, decisions, rows)
    let baseline = results.configurations[results.baseline]
    settings = VariedSettings(designs.map { design in design.settings.map { (baseline.named($0.path), $0.value) } })
    hasOwnColumns = !metrics.isEmpty
  }

  private static func columns(of results: ComparisonResults, metrics: [Metric], rankedBy asked: Metric?) -> [Metric] {
    var columns = metrics.isEmpty ? results.defaultColumns : metrics
    if metrics.isEmpty {
      if results.hasShadows { columns.removeAll { !results.isKnownForAll($0) } }
      let qualities = results.values(of: Metrics.playback.pictureQuality).map { Estimate(known: $0).mean }
      if ViewerHarm.differ(qualities) { columns.append(Metrics.playback.pictureQuality) }
      if results.contains(Metrics.cacheRuns.cachesOnly) { columns.append(Metrics.upstream.bytes) }
      columns += [Metrics.earlyPlays.lost, Metrics.earlyPlays.highlights].filter { metric in
        results.values(of: metric).joined().contains { $0 > 0 }
      }
      columns += hitRatios.filter(results.contains)
    }
    if results.hasBounds {
      let ratio = Metrics.edge.byteHitRatio
      if !columns.contains(ratio) { columns.append(ratio) }
      columns.removeAll { $0 == Metrics.bounds.closedShare }
      columns.insert(Metrics.bounds.closedShare, at: (columns.firstIndex(of: ratio) ?? 0) + 1)
    }
    let first = asked.map(results.metric(standingFor:))
    guard let first = first ?? columns.first(where: { $0.better != nil }) else { return columns }
    return [first] + columns.filter { $0 != first }
  }

  /// The candidates of a decision: the eligible ones by their first figure, with the winner ahead of its equals.
  private static func rows(of decision: Decision, at places: [Int], columns: [Metric], demotes: (Objection) -> Bool)
    -> [Row]
  {
    let figures = columns.map(decision.figures(of:))
    let scores = decision.scores
    func group(_ candidate: Int) -> Int {
      guard let objection = decision.objections[candidate], demotes(objection) else { return 0 }
      return objection.isOnly(.limit) ? 1 : 2
    }
    // Designs that save too little share the winner's place, and among themselves the cheapest still comes first.
    var candidates = Array(decision.runs.indices)
    if decision.marginal != nil { candidates = order(candidates, by: columns[0]) { scores[$0] } }
    let judged = decision.remedyJudge?.order
    let order = order(candidates, by: columns[0], group: group, winner: decision.winner) {
      if let rank = judged?.firstIndex(of: $0) { return -Double(rank) }
      let isPassedOver =
        decision.marginal != nil && scores[$0] < scores[decision.winner ?? $0] && decision.objections[$0] == nil
      return scores[isPassedOver || decision.twins.contains($0) ? decision.winner ?? $0 : $0]
    }
    return order.map { candidate in
      Row(
        design: places[candidate], figures: figures.map { $0[candidate] }, score: scores[candidate],
        reference: scores[decision.reference],
        isReference: candidate == decision.reference,
        isContender: candidate == decision.winner
          || (decision.hasIntervals ? decision.rivals : decision.twins).contains(candidate),
        objection: decision.objections[candidate], upgrade: decision.upgrades[candidate])
    }
  }

  /// Configurations that differ in assumptions only, against the scenario's own or else the baseline.
  private static func rowsWithoutChoice(_ results: ComparisonResults, decisions: [Decision], columns: [Metric]) -> [Row]
  {
    let rankings = columns.map { Ranking($0, of: results) }
    let own = Dictionary(uniqueKeysWithValues: decisions.map { ($0.members[0], $0) })
    let (all, reference) = (results.configurations.indices, results.own ?? results.baseline)
    let scores = all.map { own[$0]?.scores[0] ?? .nan }
    let order = rankings.first.map { first in Self.order(Array(all), by: first.metric) { scores[$0] } } ?? Array(all)
    let contenders = (rankings.first?.subset?.contenders ?? []).prefix(rankings.first?.hasIntervals == true ? .max : 1)
    return order.map { index in
      Row(
        design: index, figures: rankings.map { $0.means[index] }, score: scores[index], reference: scores[reference],
        isReference: index == reference, isContender: contenders.contains(index),
        objection: own[index]?.objections[0], upgrade: own[index]?.upgrades[0])
    }
  }

  /// Sorts by group and figure; ties keep their order, apart from the winner.
  private static func order(
    _ indices: [Int], by metric: Metric, group: (Int) -> Int = { _ in 0 }, winner: Int? = nil,
    figure: (Int) -> Double
  ) -> [Int] {
    let sign = metric.better.map { $0 == .less ? 1.0 : -1 } ?? 0
    let keys = indices.enumerated().map { place, index -> (Int, Double, Int, Int) in
      let value = figure(index)
      return value.isFinite ? (group(index), sign * value, index == winner ? 0 : 1, place) : (.max, 0, 1, place)
    }
    return keys.sorted(by: <).map { indices[$0.3] }
  }

  /// The compared configurations in the order of the table.
  package var order: [Int] { rows.filter { $0.number != nil }.map(\.design) }

  /// A configuration's number in the table.
  package func number(_ configuration: Int) -> Int { rows.first { $0.design == configuration }?.number ?? 0 }

  /// The figure that the table shows for each compared configuration, also of a metric that it has no column for.
  package func figures(of metric: Metric) -> [Double] {
    var figures = results.configurations.map { _ in Double.nan }
    for decision in decisions {
      for (member, figure) in zip(decision.members, decision.figures(of: metric)) { figures[member] = figure }
    }
    return figures
  }

  /// The decisions that have a choice to make.
  package var recommendations: [Recommendation] { decisions.filter { $0.runs.count > 1 }.map(Recommendation.init) }

  /// Whether the reference is what the user has today, and not merely the baseline.
  var isAgainstToday: Bool { recommendations.first?.decision.isAgainstScenario ?? (results.own != nil) }

  /// What the table shows: `9 designs ranked by cost, best first`.
  package var title: String {
    let count = results.configurations.count
    guard let first = columns.first, first.better != nil else { return "\(count) designs" }
    return "\(count) designs ranked by \(first.columnName), best first"
      + (recommendations.count > 1 ? " under each assumption" : "")
  }

  /// The period and the part of the platform that measured values cover; `nil` without a platform.
  package var extent: String? {
    func distinct(_ metric: Metric) -> [Double] {
      results.values(of: metric).joined().filter(\.isFinite).withoutRepeats
    }
    let periods = distinct(Metrics.cost.hours).map { DisplayNumber.duration($0 * 3_600) }
    let parts = distinct(Metrics.monthlyCost.simulatedShare).map {
      $0 > 0.9999 ? "the whole platform" : "\(DisplayNumber.percent($0)) of the platform"
    }
    return parts.isEmpty
      ? nil : [periods, parts].map { $0.withoutRepeats.joined(separator: " or ") }.joined(separator: " on ")
  }

  /// Rising numbers as `1-4, 7`.
  static func list(_ numbers: [Int]) -> String {
    let runs = numbers.sorted().reduce(into: [[Int]]()) { runs, number in
      if runs.last?.last == number - 1 { runs[runs.count - 1].append(number) } else { runs.append([number]) }
    }
    return runs.map { $0.count == 1 ? "\($0[0])" : "\($0[0])-\($0[$0.count - 1])" }.joined(separator: ", ")
  }
}
