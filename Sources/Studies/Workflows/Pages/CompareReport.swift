// report.html of a comparison: which configuration to choose, and what speaks for it; all the rest folded below.

package import Advice
package import Findings
import PageLayout
package import Reporting
import Runs
import ScenarioFiles
import SimEngine
package import TextFormats

/// The report of a comparison.
package struct CompareReport {
  private let results: ComparisonResults
  private let choices: RankedChoices
  private let settings: VariedSettings
  private let folder: ResultFolder
  private let metrics: [Metric]
  private let name: String
  private let timeline: ScenarioTimeline
  /// The resolved scenario.
  private let scenario: JSONValue?

  /// Alternatives up to which a forest plot shows one of them with all metrics; beyond, one metric with all of them.
  private static let forestsByConfiguration = 3
  /// Configurations that are drawn over time; more lines nobody tells apart.
  private static let lineLimit = 7
  /// Two labels of so many characters fit into the title of a chart.
  private static let longestLabel = 32
  /// The assumptions whose decisions get a section each; the overview has all.
  private static let detailedDecisions = 12

  /// The report of a comparison whose files stand in a folder.
  ///
  /// - Parameters:
  ///   - choices: the configurations as the page begins with them.
  ///   - metrics: the metrics whose differences are drawn; all are in compare.csv.
  package init(
    _ results: ComparisonResults, choices: RankedChoices, name: String, scenario: JSONValue?, folder: ResultFolder,
    metrics: [Metric]
  ) {
    self.results = results
    self.choices = choices
    self.folder = folder
    self.metrics =
      choices.showsBill ? metrics : (choices.columns.prefix(1) + metrics).withoutRepeats.filter { !$0.isOfBill }
    self.name = name
    self.scenario = scenario
    settings = choices.settings
    timeline = ScenarioTimeline(scenario: scenario)
  }

  /// Writes report.html, and each chart as `charts/NAME.svg`.
  package func write(to directory: OutputDirectory) throws {
    let (page, charts) = try page()
    try ReportFiles.write(page, charts, to: directory)
  }

  /// The page, and its charts by file name.
  func page() throws -> (page: ReportPage, charts: [ReportFiles.NamedChart]) {
    var charts: [ReportFiles.NamedChart] = []
    func figure(_ chart: any Chart, _ name: String, data: String, remark: String = "") -> ReportPage.Item {
      charts.append(.init(name: name, chart: chart))
      return .figure(chart, remark: remark, dataFile: data, chartFile: "charts/\(name).svg")
    }
    let recommendations = choices.recommendations
    var title = recommendations.first?.headline ?? RankedChoices.noChoice
    let subtitle =
      "\(name): \(results.configurations.count) designs compared" + (choices.extent.map { ", over \($0)" } ?? "")
    let stored = folder.warnings.filter { $0.configuration == nil || $0.code == RunWarning.failedPlugin }
    var opening: [ReportPage.Item] = []
    var details: [ReportPage.Section] = []
    let pictures = try ComparisonPictures(choices, folder: folder, timeline: timeline)?.pictures() ?? clusterPictures()
    charts += pictures.map(ReportFiles.NamedChart.init)
    let hasSavings = Savings(choices) != nil
    // The savings of a single decision have a picture of their own.
    let grid = hasSavings ? nil : choices.gridPicture
    if choices.decisions.count > 1, !recommendations.isEmpty {
      title = "The decision under each assumption"
      opening = [.markedTable(DecisionSections.overview(recommendations))]
      for (number, advice) in recommendations.prefix(Self.detailedDecisions).enumerated() {
        guard let decision = DecisionSections(advice) else { continue }
        let sections = decision.sections { figure($0, "stress-\(number + 1)", data: AdviceFiles.stress) }
        let items =
          [.lead(advice.headline)] + decision.keyFigures + decision.terms
          + sections.flatMap { [.lead($0.title)] + $0.items }
        details.append(.init("With \(advice.assumptionWords)", items, isFolded: true))
      }
    } else if let advice = recommendations.first {
      let decision = DecisionSections(advice)
      opening = decision?.keyFigures ?? []
      opening += pictures.map(ReportPage.Item.picture) + (decision?.terms ?? [.facts(advice.facts)])
      details = decision?.sections { figure($0, "stress", data: AdviceFiles.stress) } ?? []
    }
    if let grid {
      charts.append(.init(grid))
      opening.insert(.picture(grid), at: 0)
    }
    if choices.decisions.count > 1 || recommendations.isEmpty { opening += pictures.map(ReportPage.Item.picture) }
    var deployment = (try? Deployment.facts(storedIn: folder)) ?? []
    deployment += AccessRule.caution(about: deployment, scenario: scenario)
    opening.append(.facts(deployment + (results.backTest.map { [$0.fact] } ?? []) + choices.assumed()))
    if !choices.doubts.isEmpty { opening.append(.remark(choices.doubts.joined(separator: " "))) }
    opening += (stored + choices.warnings).withoutRepeats.pageItems(naming: choices.subject)
    var ranking: [ReportPage.Item] = [.markedTable(choices.table())]
    ranking.append(.remark(([choices.legend("Bold")].compactMap(\.self) + choices.notes).joined(separator: " ")))
    if let front = choices.frontChart {
      ranking.append(
        figure(
          front, "money-against-quality", data: "compare.csv",
          remark: "Numbers refer to the table. Filled points are Pareto-optimal."))
    }
    var sections = [ReportPage.Section("", opening), .init(choices.title, ranking, isFolded: hasSavings)] + details
    if let peaks {
      sections.append(.init("Peaks with and without the scenario's failures", [.markedTable(peaks)], isFolded: true))
    }
    let bySize = DiskSizeCharts(choices).charts.map { figure($0.chart, $0.name, data: "compare.csv") }
    if !bySize.isEmpty { sections.append(.init("By disk size", bySize)) }

    let tradeOffs = HotTitleCharts(choices).charts.map {
      figure($0.chart, $0.name, data: "compare.csv")
    }
    if !tradeOffs.isEmpty {
      sections.append(
        .init(
          "Cost against viewers and the origin",
          [.remark("Lower left is better. Numbers refer to the table.")] + tradeOffs))
    }
    // The savings replace the differences in cost, which stay as files.
    let replaced = hasSavings && choices.showsBill ? metrics.filter(\.isOfBill).map { "difference-\($0.fileName)" } : []
    let forests = forests.map { (name: $0.name, item: figure($0.chart, $0.name, data: "compare.csv")) }
      .filter { !replaced.contains($0.name) }.map(\.item)
    if !forests.isEmpty {
      let introduction =
        "Squares are mean paired differences from \(settings.label(results.baseline)). Whiskers are Holm-corrected "
        + "confidence intervals, blue where they exclude zero. An arrow marks an interval that extends beyond the "
        + "axis."
      sections.append(.init("Differences from the baseline", [.paragraph(introduction)] + forests, isFolded: true))
    }
    let overTime = try overTime { figure($0, $1, data: "timeseries.csv", remark: $2) }
    if !overTime.isEmpty {
      var introduction = "Lines are medians over replications; bands span minimum to maximum."
      if results.configurations.count > Self.lineLimit {
        introduction += " The first \(Self.lineLimit) configurations of the table are shown."
      }
      sections.append(.init("Over time", [.paragraph(introduction)] + overTime, isFolded: true))
    }
    let manifest = (file: "run.json", meaning: "the settings of each configuration, the warnings, and the scenario")
    let tables = DataPackage.simulation.links { $0 == Savings.schema.fileName ? hasSavings : folder.contains($0) }
    let links = tables + (folder.contains(manifest.file) ? [manifest] : [])
    let table = results.table(metrics: choices.showsBill ? [] : Metrics.all.filter { !$0.isOfBill })
    sections.append(.init("All metrics and files", [.links(links), .table(table)], isFolded: true))
    sections = sections.filter { !$0.isFolded } + sections.filter(\.isFolded)
    return (ReportPage(title: title, subtitle: subtitle, sections: sections), charts)
  }

  /// Without a single decision, the cluster of the first design is drawn.
  private func clusterPictures() throws -> [Picture] {
    guard choices.isAboutCluster, let design = choices.order.first,
      let run = folder.runs(of: results.configurations[design].name).first,
      let log = try ClusterLog(folder, run: run, timeline: timeline)
    else { return [] }
    return ClusterLog.pictures(of: [(log, "", "With \(settings.label(design)): ")])
  }

  /// `nil` where nothing fails.
  private var peaks: MarkedTable? {
    guard results.contains(Metrics.normalPeaks.origin) else { return nil }
    let metrics = [
      (Metrics.origin.peakTraffic, "origin peak"), (Metrics.normalPeaks.origin, "origin peak without failures"),
      (Metrics.edgeLinks.peakUse, "busiest edge link"),
      (Metrics.normalPeaks.edgeUse, "busiest edge link without failures"),
    ]
    let columns = metrics.map { ($1, $0, results.values(of: $0).map { Estimate(known: $0).mean }) }
      .filter { $2.allSatisfy(\.isFinite) }
      .map { (heading: $0, scale: MetricColumn($1, $2, in: results.currency), means: $2) }
    var table = MarkedTable(
      [.init(""), .init("configuration", .text)] + columns.map { .init("\($0.heading) [\($0.scale.unit)]") })
    for index in choices.order {
      table.append(
        ["\(choices.number(index))", .init(settings.brief(index))]
          + columns.map { .init($0.scale.text($0.means[index])) })
    }
    return table
  }

  // MARK: - Charts

  private func overTime(
    _ figure: (_ chart: any Chart, _ name: String, _ remark: String) -> ReportPage.Item
  ) throws -> [ReportPage.Item] {
    let drawn = choices.order.prefix(Self.lineLimit)
    var plotter = ReportPlotter(
      folder: timeline.charted(folder),
      groups: drawn.map { .init(name: settings.brief($0), runs: folder.runs(of: results.configurations[$0].name)) },
      timeAxis: timeline.chartAxis, spans: timeline.spans)
    return try Metrics.all.filter { $0.isShown(.comparedOverTime) }.compactMap { metric in
      let layout = FigureLayout(
        file: metric.fileName, metric.phrase.capitalisedFirst, axis: MetricText(metric.name, unit: metric.unit).name,
        metrics: [ChartedMetric(component: metric.component, metric: metric.name, label: nil)])
      guard case .chart(let chart, let remark)? = try plotter.drawing(layout) else { return nil }
      return figure(chart, layout.file, remark)
    }
  }

  private var forests: [(name: String, chart: ForestChart)] {
    func row(_ row: ComparisonResults.Row, name: String) -> ForestChart.Row? {
      guard let comparison = row.comparison, let relative = comparison.relativeDifference, row.baseline != 0 else {
        return nil
      }
      // What is only the rounding of sums is no difference.
      if row.isRounding { return .init(name, 0, interval: 0...0) }
      let half = results.hasUnlikeSites ? nil : row.correctedHalfWidth.map { $0 / abs(row.baseline) }
      return .init(
        name, relative * 100, interval: half.map { ((relative - $0) * 100)...((relative + $0) * 100) })
    }
    func chart(_ title: String, _ rows: [ForestChart.Row]) -> ForestChart {
      ForestChart(title, axis: ChartAxis("relative difference", unit: "%", range: Self.range(rows)), rows: rows)
    }
    func label(_ configuration: Int) -> String {
      let text = settings.label(configuration)
      return text.count <= Self.longestLabel ? text : "row \(choices.number(configuration))"
    }
    let baseline = label(results.baseline)
    let alternatives = choices.order.filter { $0 != results.baseline }
    func rows(_ configuration: Int, _ metrics: [Metric]) -> [ComparisonResults.Row] {
      results.rows(metrics: metrics).filter { $0.configuration == results.configurations[configuration].name }
    }
    if alternatives.count <= Self.forestsByConfiguration {
      return alternatives.enumerated().compactMap { index, configuration in
        let rows = rows(configuration, metrics).compactMap { row($0, name: MetricText($0.metric, unit: $0.unit).name) }
        return rows.isEmpty
          ? nil : ("difference-\(index + 1)", chart("\(label(configuration)) against \(baseline)", rows))
      }
    }
    return metrics.compactMap { metric in
      let rows = alternatives.flatMap { configuration in
        rows(configuration, [metric]).compactMap { row($0, name: settings.brief(configuration)) }
      }
      guard !rows.isEmpty else { return nil }
      let text = MetricText(metric.name, unit: metric.unit).name
      return ("difference-\(metric.fileName)", chart("\(text.capitalisedFirst) against \(baseline)", rows))
    }
  }

  /// A range that one vague row cannot stretch until the others are points: at most four times the median reach.
  private static func range(_ rows: [ForestChart.Row]) -> ClosedRange<Double>? {
    func reach(_ row: ForestChart.Row) -> Double {
      max(abs(row.value), abs(row.interval?.lowerBound ?? row.value), abs(row.interval?.upperBound ?? row.value))
    }
    let reaches = rows.map { reach($0) }.filter { $0.isFinite && $0 > 0 }.sorted()
    // Where nothing differs at all, zero stands in the middle.
    guard let largest = reaches.last else { return -1...1 }
    guard largest > 4 * reaches[reaches.count / 2] else { return nil }
    let limit = 4 * reaches[reaches.count / 2]
    let step = ForestChart.step(for: limit / 3)
    return -3 * step...3 * step
  }
}

extension Metric {
  fileprivate var isOfBill: Bool { unit.hasPrefix("$") || component == Metrics.cost.total.component }

  /// Component and name as a part of file names: `player-rebuffer-ratio`.
  fileprivate var fileName: String { "\(component)-\(name)".replacing("_", with: "-") }
}

extension RankedChoices {
  /// The times of the longest failover in the first run of the best design, if the comparison is about the cluster.
  package func failoverSentence(scenario: JSONValue?) -> String? {
    guard isAboutCluster, let best = order.first, let run = results.configurations[best].replications.first else {
      return nil
    }
    return ClusterLog(run, timeline: ScenarioTimeline(scenario: scenario))?.sentence.map {
      "Row \(number(best)), first run: \($0)"
    }
  }
}
