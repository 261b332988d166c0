import Advice
import Findings
import PageLayout
import Reporting
import Runs
import TextFormats

/// The first sections of a run's page: the answer, its timeline, and what happened.
struct RunOpening {
  let folder: ResultFolder
  let configuration: String
  let runs: [Int]
  let timeline: ScenarioTimeline
  let summary: RunSummary
  let effects: FailureEffects
  /// Whether the curves of other folders are drawn too.
  let isOverlay: Bool

  private static let incidentKey =
    "Lost viewers quit or failed to start, and are among the affected, like those at sites that took over. A fatal "
    + "error ends a session, so it is no rebuffering. Red marks failures that viewers noticed, and grey the events "
    + "that they did not."

  /// The pictures of the session cluster in the first run.
  let cluster: [Picture]

  func sections(_ plotter: inout ReportPlotter, _ charts: inout [ReportFiles.NamedChart]) throws -> [ReportPage.Section]
  {
    let stored = ResultFiles.Configuration(named: configuration, in: folder.manifest)
    let verdict = RunVerdict(figures: summary.figures, effects: effects, defaults: stored.defaults)
    let measured = try MeasuredVerdict(storedIn: folder, runs: runs)
    let incident = effects.worst.flatMap { $0.isNoticed && measured == nil ? $0 : nil }
    let spans = effects.marking(timeline.spans).map { span in
      var shown = span
      // Beside an incident, what the back end does by plan is of no concern.
      if incident != nil, timeline.isOfBackEnd(span) { shown.kind = .harmless }
      return shown
    }
    let sites = isOverlay ? nil : SiteTimelines(folder, runs: runs, axis: timeline.chartAxis, spans: spans)
    let audience = try folder.records(PlatformResults.audienceTableName + ".csv")
    var menu = sites?.menu(audience: audience.filter { $0["configuration"] == configuration })
    let whole = try wholeTimeline(&plotter, spans: spans)

    let day = try busiestDay()
    if let day { charts.append(.init(name: "busiest-day", chart: day)) }
    let firstChart: [ReportPage.Item] = day.map { [.wide($0)] } ?? []
    let today = stored.isChanged ? [] : TodayCheck(summary.figures).facts(subject: "the run")
    let caveats =
      [summary.backTest?.fact].compactMap(\.self) + today
      + Assumptions.ofRun(summary.figures, defaults: stored.defaults).facts()
    let steps = incident.map(effects.advice) ?? []
    let advice = steps.isEmpty ? nil : Fact("What to do", steps.joined(separator: " "))
    var opening: [ReportPage.Item] = (measured?.sentence ?? verdict.sentence).map { [.lead($0)] } ?? []
    var platform: [ReportPage.Item] = []
    let drawn = try incident.flatMap { isOverlay ? nil : try picture(of: $0, sites: sites, spans: spans) }
    let isClusterAlone = summary.figures.mean(Metrics.arrivals.sessions) == nil && !isOverlay
    let opensWithCluster = drawn == nil && isClusterAlone && !cluster.isEmpty
    if let whole, !opensWithCluster { charts.append(.init(name: "timeline", chart: whole)) }
    menu?.firstName = "the whole platform"
    let wholeItems: [ReportPage.Item] = whole.map { [.wide($0, menu: menu)] } ?? []
    opening += [.facts([advice].compactMap(\.self))]
    if let drawn {
      charts.append(.init(drawn))
      opening += folder.warnings.pageItems() + [.picture(drawn), .remark(Self.incidentKey)] + firstChart
      platform = [.keyFigures(verdict.keyFigures), .facts(caveats)] + wholeItems
    } else {
      opening += [measured.map { .markedTable($0.table) } ?? .keyFigures(verdict.keyFigures)]
      opening += [.facts(caveats)] + folder.warnings.pageItems() + firstChart
      opening += opensWithCluster ? cluster.map(ReportPage.Item.picture) : wholeItems
    }
    let events = events(repeatsHeadline: incident == nil && (measured != nil || effects.worst?.lateTitles == nil))
    let sessions = try runs.first.flatMap { try SessionPicture.section(of: folder, run: $0, timeline: timeline) }
    charts += (cluster + (sessions?.pictures ?? [])).map(ReportFiles.NamedChart.init)
    let sections: [(String, [ReportPage.Item])] = [
      ("What happened", events), ("The whole platform", platform),
      ("What viewers saw", sessions.map { $0.pictures.map(ReportPage.Item.picture) + [.remark($0.remark)] } ?? []),
      ("What happened in the session cluster", isClusterAlone ? [] : cluster.map(ReportPage.Item.picture)),
    ]
    return [.init("", opening)] + sections.filter { !$0.1.isEmpty }.map { .init($0, $1) }
  }

  /// Cache runs and the results of earlier releases do not count departures, so they get the sites against the rest.
  private func picture(of failure: FailureOutcome, sites: SiteTimelines?, spans: [LineChart.Span]) throws -> Picture? {
    if !timeline.isCacheRun,
      let incident = try IncidentPicture(failure, in: folder, runs: runs, timeline: timeline, spans: spans)
    {
      return incident.picture
    }
    return sites?.chart(of: failure).map { Picture("incident", $0.title, $0, data: ["timeseries.csv"]) }
  }

  private func busiestDay() throws -> TimelineChart? {
    guard timeline.isCacheRun, !isOverlay else { return nil }
    var strips = try DayTraffic(folder, runs: runs, timeline: timeline).strips()
    for index in strips.indices { strips[index].spans = effects.marking(timeline.monthSpans) }
    return strips.isEmpty
      ? nil : TimelineChart("The busiest day", charts: strips, stripHeight: strips.count > 1 ? 100 : 180)
  }

  private func events(repeatsHeadline: Bool) -> [ReportPage.Item] {
    var items: [ReportPage.Item] = []
    if let worst = effects.worst {
      if repeatsHeadline { items.append(.paragraph(effects.headline(of: worst) + ".")) }
      if !worst.changes.isEmpty { items.append(.markedTable(worst.table())) }
    }
    let label = effects.worst == nil ? "Failures" : "Other failures"
    let facts =
      effects.others().enumerated().map { Fact($0 == 0 ? label : "", $1) }
      + [effects.otherChecks].compactMap(\.self)
      + (PlatformLimit(summary.figures, namesLosses: !effects.isNoticed).bottlenecks.map { [Fact("Bottleneck", $0)] }
        ?? [])
      + summary.topicsOfPage
    return items + (facts.isEmpty ? [] : [.facts(facts)])
  }

  /// The first three metrics over time that the run has, with what was measured where there is that.
  private func wholeTimeline(_ plotter: inout ReportPlotter, spans: [LineChart.Span]) throws -> TimelineChart? {
    let measured = try AgainstSection.measured(in: folder)
    var curves: [LineChart] = []
    for layout in ReportSections.atAGlance where curves.count < 3 {
      guard case .chart(let chart, _)? = try plotter.drawing(layout), var curve = chart as? LineChart else { continue }
      curve.spans = spans
      // A cache run counts only these over time.
      if timeline.isCacheRun, layout.file == ReportChart.concurrency.rawValue { curve.title = "Live viewers" }
      curve.series.removeAll { !isOverlay && !$0.points.contains { $0.y > 0 } }
      if let line = layout.metrics.lazy.compactMap({ measured[$0.fullName] }).first {
        // Short times are drawn in milliseconds.
        curve.series.append(curve.yAxis.unit == "ms" ? line.scaled(by: 1_000) : line)
        curve.series[curve.series.count - 1].style = AgainstSection.measuredStyle
      }
      curves.append(curve)
    }
    return curves.isEmpty ? nil : TimelineChart("The run over time", charts: curves)
  }
}
