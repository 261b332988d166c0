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
  /// Why a configuration is not eligible: it exceeds a limit, or is worse for viewers.
  let objections: [Int: String]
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
    objections = results.exceededLimits.merging(guardsViewers ? results.harmToViewers : [:]) { "\($0), \($1)" }
    let demoted = objections.count < results.configurations.count ? objections : [:]
    rankings = columns.enumerated().map { Ranking($1, of: results, demoting: $0 == 0 ? demoted : [:]) }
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
      + (first.demoted.isEmpty ? "" : "; those \(objection) last")
  }

  /// What the configurations at the end of the table have in common.
  var objection: String {
    let limits = results.exceededLimits
    let kinds = [(!limits.isEmpty, "over a limit"), (limits != objections, "worse for viewers")]
    return kinds.filter(\.0).map(\.1).joined(separator: " or ")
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
    return "\(ranking.name) of \(RunFigures.duration(hours * 3_600))"
  }

  // MARK: - Table

  /// A row a configuration: its settings, the metrics, and its gap to the best.
  func table(_ style: RunFigures.Style) -> MarkedTable {
    var columns = [Table.Column("")]
    columns += settings.keys.map { Table.Column($0.isEmpty ? "configuration" : $0, .text) }
    var fields: [[MarkedTable.Cell]] = order.enumerated().map { place, configuration in
      ["\(place + 1)"] + settings.values[configuration].map { MarkedTable.Cell($0) }
    }
    var ratios: (column: Int, scale: MetricColumn)?
    for (index, ranking) in rankings.enumerated() {
      let scale = MetricColumn(ranking.metric, ranking.means)
      if ranking.metric == Metrics.edge.byteHitRatio { ratios = (columns.count, scale) }
      columns.append(Table.Column(heading(ranking) + (scale.unit.isEmpty ? "" : " [\(scale.unit)]")))
      for (place, configuration) in order.enumerated() {
        let isMarked = ranking.hasIntervals && ranking.isContender(configuration) && !isKnownOfBaselineOnly(ranking)
        fields[place].append(.init(scale.text(ranking.means[configuration]), isMarked: isMarked))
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
        results.isOracle(configuration) ? "oracle" : nil, objections[configuration],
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
    _ ranking: Ranking, _ scale: MetricColumn, _ style: RunFigures.Style
  ) -> (column: Table.Column, texts: [String])? {
    guard let members = ranking.subset?.ranked, let best = members.first else { return nil }
    let mean = ranking.means[best.alternative].magnitude
    let factor = mean > 0 ? 100 / mean : scale.factor
    let texts = order.map { configuration -> String in
      guard let deficit = members.first(where: { $0.alternative == configuration })?.deficit else { return "" }
      let half = deficit.halfWidth.map { " \(style.plusMinus) \(DisplayNumber.significant($0 * factor, digits: 2))" }
      return DisplayNumber.significant(deficit.mean * factor, digits: 3) + (half ?? "")
    }
    return (Table.Column("gap to best [\(mean > 0 ? "%" : scale.unit)]"), texts)
  }

  // MARK: - Sentences

  /// One sentence for each metric of which more or less is better, four at most, and one for money against quality.
  func sentences(_ style: RunFigures.Style) -> [String] {
    var told = rankings.enumerated().filter { $0 == 0 || !Self.hitRatios.contains($1.metric) }.map(\.element)
      .filter { $0.subset != nil && !isKnownOfBaselineOnly($0) }
    // Where there is more to tell, viewers come before the origin.
    if told.count > 4 { told.removeAll { $0.metric.shown.contains(.ranked(.origin)) } }
    return told.prefix(4).map { sentence($0, style) } + [frontSentence].compactMap { $0 }
  }

  /// Shadows have no viewer metrics, so the baseline has nothing to be better than.
  private func isKnownOfBaselineOnly(_ ranking: Ranking) -> Bool {
    results.hasShadows && ranking.values.count { !$0.isEmpty } < 2
  }

  private func sentence(_ ranking: Ranking, _ style: RunFigures.Style) -> String {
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
    } else if let change, let gain = gain(change, style) {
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
  private func gain(_ row: ComparisonResults.Row, _ style: RunFigures.Style) -> String? {
    guard let size = row.size(plusMinus: style.plusMinus) else { return nil }
    if row.halfWidth != nil, !row.isSignificant { return "not significantly different from the baseline" }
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
      !Recommendation(self).lacksReplications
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
    var text = "\(title) (\(method))\n" + Recommendation(self).sentences(.terminal).map { $0 + "\n" }.joined() + "\n"
    var shown = Array(order.indices)
    if shown.count > Self.rowsShown {
      shown = shown.filter { $0 < Self.rowsShown - 1 || order[$0] == results.baseline }
    }
    text += table(.terminal).text(rows: shown + results.boundRows.indices.map { count + $0 })
    if shown.count < count { text += "... and \(count - shown.count) more on the page and in compare.csv\n" }
    if let legend = legend("*") { text += legend + "\n" }
    return text + sentences(.terminal).map { $0 + "\n" }.joined()
  }
}
