// What a comparison comes to, before anything else is told: the configurations ranked by what matters most, in one table
// and at most five sentences. Terminal and page show the same.

package import Findings
import Reporting
import SimEngine
import TextFormats

/// The configurations of a comparison as choices, the best first.
package struct RankedChoices {
  let results: ComparisonResults
  let settings: VariedSettings
  /// The columns of the table; the first decides on the order.
  let rankings: [Ranking]
  /// One for each combination of the varied assumptions.
  let decisions: [Decision]
  /// Why a configuration is not eligible.
  let objections: [Int: Objection]
  /// Whether the table ranks the configurations of each decision by themselves.
  private let isGrouped: Bool
  /// Configurations in the order of the table.
  let order: [Int]

  /// Rows that a terminal shows at most.
  private static let rowsShown = 12
  /// Columns that explain the others.
  private static let hitRatios = [Metrics.edge.byteHitRatio, Metrics.regional.byteHitRatio]

  /// Ranks the configurations.
  ///
  /// - Parameters:
  ///   - metrics: the columns; by default those that are declared for it.
  ///   - first: the metric that decides on the order; by default the first column of which more or less is better.
  package init(_ results: ComparisonResults, metrics: [Metric] = [], rankedBy first: Metric? = nil) {
    self.results = results
    settings = VariedSettings(results.configurations.map(\.name))
    var columns = metrics.isEmpty ? results.rankedMetrics : metrics
    if metrics.isEmpty {
      // Shadows have no viewer metrics.
      if results.hasShadows { columns.removeAll { !$0.shown.contains(.shadows) } }
      if results.contains(Metrics.cacheRuns.cachesOnly) { columns.append(Metrics.upstream.bytes) }
      columns += [Metrics.earlyPlays.lost, Metrics.earlyPlays.highlights].filter { metric in
        results.values(of: metric).joined().contains { $0 > 0 }
      }
      columns += Self.hitRatios.filter(results.contains)
    }
    if results.hasBounds {
      let ratio = Metrics.edge.byteHitRatio
      if !columns.contains(ratio) { columns.append(ratio) }
      columns.removeAll { $0 == Metrics.bounds.closedShare }
      columns.insert(Metrics.bounds.closedShare, at: (columns.firstIndex(of: ratio) ?? 0) + 1)
    }
    // Results of earlier releases have no monthly cost.
    let first =
      first == Metrics.monthlyCost.total && !results.contains(Metrics.monthlyCost.total) ? Metrics.cost.total : first
    let isDefaultOrder = first == nil
    if let first = first ?? columns.first(where: { $0.better != nil }) {
      columns.removeAll { $0 == first }
      columns.insert(first, at: 0)
    }
    // Viewers who get fewer bytes cost less, which must not pass for a saving.
    let guardsViewers =
      isDefaultOrder && columns.first?.component == Metrics.cost.total.component && columns.first?.unit == "$"
    let decisions =
      columns.first.map { Decision.all(of: results, by: .init(metric: $0, guardsViewers: guardsViewers)) } ?? []
    var objections: [Int: Objection] = [:]
    for decision in decisions {
      for (candidate, member) in decision.members.enumerated() { objections[member] = decision.objections[candidate] }
    }
    let hasChoices = decisions.contains { $0.members.count > 1 }
    let groups = hasChoices ? decisions.map(\.members) : [Array(results.configurations.indices)]
    // An order that was asked for keeps oracles in their place, although they are not recommended.
    let demoted = groups.flatMap { group -> [Int] in
      let last = group.filter { isDefaultOrder ? objections[$0] != nil : objections[$0]?.limit != nil }
      return last.count < group.count ? last : []
    }
    self.decisions = decisions
    self.objections = objections
    isGrouped = groups.count > 1
    rankings = columns.enumerated().map { Ranking($1, of: results, demoting: $0 == 0 ? Set(demoted) : [], in: groups) }
    order = rankings.first?.order ?? Array(results.configurations.indices)
  }

  private var count: Int { results.configurations.count }
  var replications: Int { results.configurations.map(\.replications.count).max() ?? 0 }

  /// A configuration's number in the table.
  func number(_ configuration: Int) -> Int { (order.firstIndex(of: configuration) ?? 0) + 1 }

  /// What the table shows: `9 configurations by cost, the best first`.
  package var title: String {
    guard let first = rankings.first, first.subset != nil else { return "\(count) configurations" }
    return "\(count) configurations ranked by \(first.name), best first"
      + (isGrouped ? " under each assumption" : "")
      + (first.demoted.isEmpty ? "" : "; those \(objection) last")
  }

  /// What the configurations at the end of the table have in common.
  private var objection: String { Objection.kinds(of: rankings.first?.demoted.compactMap { objections[$0] } ?? []) }

  /// The decisions that have a choice to make.
  var recommendations: [Recommendation] {
    decisions.filter { $0.runs.count > 1 }.map { Recommendation(decision: $0, rows: $0.members.map(number)) }
  }

  /// The opening lines for a terminal.
  var opening: [String] {
    guard decisions.isEmpty || !recommendations.isEmpty else {
      return ["No recommendation: these configurations differ in assumptions, which cannot be chosen."]
    }
    return byAssumption(\.sentences)
  }

  /// The last lines for a terminal: whether the warnings concern the winner, and the result of the stress test.
  package var closing: [String] { byAssumption { [$0.concern, $0.stress].compactMap(\.self) } }

  private func byAssumption(_ lines: (Recommendation) -> [String]) -> [String] {
    let all = recommendations
    let shown = all.prefix(Self.rowsShown).flatMap { advice -> [String] in
      let own = lines(advice)
      return own.isEmpty || decisions.count == 1 ? own : ["With \(advice.decision.assumption):"] + own.map { "  " + $0 }
    }
    guard all.count > Self.rowsShown, !shown.isEmpty else { return shown }
    return shown + ["... and \(all.count - Self.rowsShown) more in \(AdviceFiles.recommendation)"]
  }

  /// The period and the part of the platform that measured values cover; `nil` without a platform.
  var extent: String? {
    func distinct(_ metric: Metric) -> [Double] {
      results.values(of: metric).joined().filter(\.isFinite).withoutRepeats
    }
    let periods = distinct(Metrics.cost.hours).map { MetricSummary.duration($0 * 3_600) }
    let parts = distinct(Metrics.monthlyCost.simulatedShare).map {
      $0 > 0.9999 ? "whole platform" : "\(Recommendation.percent($0)) of the platform"
    }
    return parts.isEmpty
      ? nil : [periods, parts].map { $0.withoutRepeats.joined(separator: " or ") }.joined(separator: ", ")
  }

  /// What a column covers, for its heading.
  private func extent(of metric: Metric) -> String {
    let isOfBill = Metrics.monthlyCost.all.contains(metric) || Metrics.investment.all.contains(metric)
    return isOfBill ? ", whole platform" : extent.map { ", \($0)" } ?? ""
  }

  /// How the configurations were compared.
  package var method: String {
    // A cluster without a platform has no viewers.
    let common = results.rankedMetrics.allSatisfy { $0.component == "cluster" } ? "load" : "viewers"
    if replications > 1 { return "\(replications) replications with the same \(common)" }
    return "one replication"
      + (results.usesSubsamples ? ", paired intervals from its subsamples" : ": no confidence intervals")
  }

  /// What marks in the table mean; `nil` where nothing is marked.
  func legend(_ mark: String) -> String? {
    let count = isGrouped ? decisions.map(\.members.count).max() ?? 0 : count
    guard count > 1, rankings.contains(where: { $0.subset != nil && $0.hasIntervals }) else { return nil }
    return "\(mark): best, or not significantly worse (95 %, corrected for \(count - 1) "
      + "comparison\(count == 2 ? "" : "s"))"
  }

  /// What stands above a metric's values: `cost per month` or `cost of 4 h`, because money is for a time.
  private func heading(_ ranking: Ranking) -> String {
    let metric = ranking.metric
    if metric == Metrics.monthlyCost.total { return "cost per month" }
    if Self.hitRatios.contains(metric) { return metric.phrase }
    if metric == Metrics.bounds.closedShare { return "gap closed" }
    guard !metric.name.hasPrefix(Metrics.monthlyCost.total.name), metric.component == Metrics.cost.total.component,
      metric.unit == "$", metric != Metrics.cost.perViewerHour,
      let hours = results.values(of: Metrics.cost.hours).joined().first(where: \.isFinite)
    else { return ranking.name }
    return "\(ranking.name) of \(MetricSummary.duration(hours * 3_600))"
  }

  // MARK: - Table

  /// A row a configuration: its settings, the metrics, and its gap to the best.
  func table(_ style: MetricSummary.Style) -> MarkedTable {
    var columns = [Table.Column("")]
    columns += settings.keys.map { Table.Column($0.isEmpty ? "configuration" : $0, .text) }
    var fields: [[MarkedTable.Cell]] = order.enumerated().map { place, configuration in
      ["\(place + 1)"] + settings.values[configuration].map { MarkedTable.Cell($0) }
    }
    var ratios: (column: Int, scale: MetricColumn)?
    for (index, ranking) in rankings.enumerated() {
      let scale = MetricColumn(ranking.metric, ranking.means)
      if ranking.metric == Metrics.edge.byteHitRatio { ratios = (columns.count, scale) }
      let isMoney = style == .page && ranking.metric == Metrics.monthlyCost.total
      let unit = scale.unit.isEmpty || isMoney ? "" : " [\(scale.unit)]"
      columns.append(Table.Column(heading(ranking) + unit + (style == .page ? extent(of: ranking.metric) : "")))
      for (place, configuration) in order.enumerated() {
        let isMarked = ranking.hasIntervals && ranking.isContender(configuration) && !isKnownOfBaselineOnly(ranking)
        let mean = ranking.means[configuration]
        fields[place].append(
          .init(isMoney && mean.isFinite ? Money.text(mean, digits: 4) : scale.text(mean), isMarked: isMarked))
      }
      if index == 0, let behind = deficits(ranking, scale, style) {
        columns.append(behind.column)
        for place in order.indices { fields[place].append(.init(behind.texts[place])) }
      }
    }
    columns.append(Table.Column("", .text))
    var table = MarkedTable(columns)
    for (place, configuration) in order.enumerated() {
      let remarks = [
        configuration == results.baseline ? "baseline" : nil, configuration == results.own ? "scenario" : nil,
        results.isOracle(configuration) && objections[configuration]?.isOracle != true ? "oracle" : nil,
        objections[configuration]?.text,
      ]
      table.append(fields[place] + [.init(remarks.compactMap(\.self).joined(separator: "; "))])
    }
    for bound in results.boundRows {
      guard let ratios else { break }
      var cells = columns.map { _ in MarkedTable.Cell("") }
      (cells[1], cells[ratios.column]) = (.init(bound.name), .init(ratios.scale.text(bound.byteHitRatio)))
      if bound.configurations.count < count {
        cells[columns.count - 1] = .init("for \(Self.list(bound.configurations.map { number($0) }))")
      }
      table.append(cells)
    }
    return table
  }

  /// How much worse than the best each configuration is, in the order of the table.
  private func deficits(
    _ ranking: Ranking, _ scale: MetricColumn, _ style: MetricSummary.Style
  ) -> (column: Table.Column, texts: [String])? {
    guard ranking.subset?.ranked.isEmpty == false else { return nil }
    let gaps = ranking.gaps
    let isRelative = gaps.values.allSatisfy { $0.best > 0 }
    let texts = order.map { configuration -> String in
      guard let (deficit, best) = gaps[configuration] else { return "" }
      let factor = isRelative ? 100 / best : scale.factor
      let half = deficit.halfWidth.map { " \(style.plusMinus) \(DisplayNumber.significant($0 * factor, digits: 2))" }
      return DisplayNumber.significant(deficit.mean * factor, digits: 3) + (half ?? "")
    }
    return (Table.Column("gap to best [\(isRelative ? "%" : scale.unit)]"), texts)
  }

  // MARK: - Sentences

  /// One sentence for each metric of which more or less is better, four at most, and one for money against quality.
  func sentences(_ style: MetricSummary.Style) -> [String] {
    // The best of different assumptions is no finding.
    guard decisions.count < 2 else { return [] }
    var told = rankings.enumerated().filter { $0 == 0 || !Self.hitRatios.contains($1.metric) }.map(\.element)
      .filter { $0.subset != nil && !isKnownOfBaselineOnly($0) }
    // The recommendation has the one saving.
    if decisions.first?.isByCost == true { told.removeAll { $0.metric == Metrics.monthlyCost.total } }
    // Where there is more to tell, viewers come before the origin.
    if told.count > 4 { told.removeAll { $0.metric.shown.contains(.ranked(.origin)) } }
    return told.prefix(4).map { sentence($0, style) } + [frontSentence].compactMap { $0 }
  }

  /// Shadows have no viewer metrics, so the baseline has nothing to be better than.
  private func isKnownOfBaselineOnly(_ ranking: Ranking) -> Bool {
    results.hasShadows && ranking.values.count { !$0.isEmpty } < 2
  }

  private func sentence(_ ranking: Ranking, _ style: MetricSummary.Style) -> String {
    let name = ranking.name.capitalisedFirst + (ranking.demoted.isEmpty ? "" : ", among those not \(objection)")
    guard let best = ranking.subset?.ranked.first?.alternative else { return "\(name): no data." }
    if ranking.isSame { return "\(name): the same in all configurations." }
    let change = results.rows(metrics: [ranking.metric]).first {
      $0.configuration == results.configurations[best].name
    }
    // Holm's correction tells a little more apart than the ranking does. What it says of the baseline is drawn below, so it
    // is said here as well.
    let contenders = (ranking.subset?.contenders ?? []).filter {
      $0 != results.baseline || $0 == best || change?.isSignificant != true
    }
    let settles =
      results.usesSubsamples
      ? "--replications 10 may decide it"
      : ranking.replicationsToSettle.map { "about \($0) replications would decide it" }
        ?? "even 1000 replications would not decide it"
    if ranking.hasIntervals, contenders.count == count {
      return "\(name): no significant difference between the best and any other; \(settles)."
    }
    var text = "\(name): best with \(settings.label(best))" + (results.isOracle(best) ? " (an oracle)" : "")
    if best == results.baseline {
      text += ", the baseline"
    } else if ranking.metric != Metrics.monthlyCost.total, let change, let gain = gain(change, style) {
      text += ", \(gain)"
    }
    let rivals = contenders.dropFirst()
    if ranking.hasIntervals, !rivals.isEmpty {
      text += "; \(Self.list(rivals.map { number($0) })) \(rivals.count == 1 ? "is" : "are") not significantly worse"
      text += " (\(settles))"
    }
    return text + "."
  }

  /// What a configuration changes against the baseline: `12 % +- 2 % less than the baseline`.
  private func gain(_ row: ComparisonResults.Row, _ style: MetricSummary.Style) -> String? {
    guard let size = row.size(plusMinus: style.plusMinus) else { return nil }
    if row.halfWidth != nil, !results.hasUnlikeSites, !row.isSignificant {
      return "not significantly different from the baseline"
    }
    return "\(size) \((row.comparison?.difference.mean ?? 0) < 0 ? "less" : "more") than the baseline"
  }

  static func list(_ numbers: [Int]) -> String {
    let texts = numbers.sorted().map { "\($0)" }
    return texts.count < 2
      ? texts.joined() : "\(texts.dropLast().joined(separator: ", ")) and \(texts[texts.count - 1])"
  }

  // MARK: - Money against quality

  private func ranking(_ column: RankedColumn) -> Ranking? {
    results.rankedMetrics.first { $0.shown.contains(.ranked(column)) }.map { Ranking($0, of: results) }
  }

  private var front: (cost: Ranking, quality: Ranking, front: ParetoFront)? {
    guard let cost = ranking(.cost), let quality = ranking(.quality), !cost.isSame, !results.hasShadows,
      decisions.count == 1, !results.hasUnlikeSites, !recommendations.contains(where: \.lacksReplications)
    else { return nil }
    let front = ParetoFront(
      (cost.values, cost.metric.better == .less), (quality.values, quality.metric.better == .less))
    return front.members.isEmpty ? nil : (cost, quality, front)
  }

  private var frontSentence: String? {
    front.map { front in
      let members = Self.list(front.front.members.map { number($0) })
      if front.front.members.count == 1 {
        return "Cost against quality: only \(members) is Pareto-optimal."
      }
      return "Cost against quality: \(members) are Pareto-optimal."
    }
  }

  /// Cost and quality of all configurations, and those that no other one beats.
  var frontChart: TradeOffChart? {
    guard let (cost, quality, front) = front else { return nil }
    func axis(_ ranking: Ranking) -> (ChartAxis, (Int) -> BarChart.Value) {
      let scale = MetricColumn(ranking.metric, ranking.means)
      return (
        ChartAxis(heading(ranking), unit: scale.unit, includesZero: false),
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

  // MARK: - Terminal

  /// Title, table and sentences for a terminal.
  package var text: String {
    var text = "\(title) (\(method))\n" + opening.map { $0 + "\n" }.joined() + "\n"
    var shown = Array(order.indices)
    if shown.count > Self.rowsShown {
      shown = shown.filter { $0 < Self.rowsShown - 1 || order[$0] == results.baseline }
    }
    text += table(.terminal).text(rows: shown + results.boundRows.indices.map { count + $0 })
    if shown.count < count { text += "... and \(count - shown.count) more on the page and in compare.csv\n" }
    let legends = [legend("*"), extent.map { "Columns other than monthly costs: \($0)." }].compactMap(\.self)
    if !legends.isEmpty { text += legends.joined(separator: ". ") + "\n" }
    return text + (sentences(.terminal) + byAssumption(\.details)).map { $0 + "\n" }.joined()
  }
}
