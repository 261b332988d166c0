import Advice
import Findings
import PageLayout
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// report.html of `simrun what-if`: the answer, the outage or event, one day of both sides, and both bills.
struct WhatIfReport {
  let answer: DifferenceAnswer
  let sides: [Scenario]
  /// Those that the change adds.
  let events: [Occurrence]
  let folder: ResultFolder
  /// `nil` unless players were simulated through a new outage or event.
  let incident: Picture?

  func write(to directory: OutputDirectory) throws {
    let table = answer.table()
    let remarks = answer.remarks + (answer.playCommand.map { ["\(DifferenceAnswer.playHint) \($0)"] } ?? [])
    let notes = [.facts(answer.facts())] + remarks.map(ReportPage.Item.remark) + answer.warnings.pageItems()
    let body: [ReportPage.Item] = table.rows.isEmpty ? notes : [.sideBySide([.markedTable(table)], notes)]
    let chart = try chart()
    let day: [ReportPage.Item] = chart.map { [.wide($0)] } ?? []
    var scenarios = [("changed.json", "the scenario with the change"), ("today.json", "the same without it")]
    if answer.played != nil {
      scenarios.append(
        ("\(WhatIfStudy.playedFolder)/changed.json", "its run with players, beside the tables of that run"))
    }
    let sections: [ReportPage.Section] = [
      .init("", [.lead(answer.sentence)] + (incident.map { [.picture($0)] } ?? []) + body + day),
      .init("The monthly bill", [.prices(answer.month.priceSheet)]),
      .init("Files", [.links(scenarios + DataPackage.simulation.links(to: folder.contains))], isFolded: true),
    ]
    let page = ReportPage(title: "\(sides[0].name): what if", identity: Self.identity(of: folder), sections: sections)
    let charts: [ReportFiles.NamedChart?] = [
      chart.map { .init(name: "busiest-day", chart: $0) }, incident.map { .init($0) },
    ]
    try ReportFiles.write(page, charts.compactMap(\.self), to: directory)
  }

  static func identity(of folder: ResultFolder) -> [(String, String)] {
    let command = ArgumentLine.text(["simrun"] + (folder.manifest?["argv"]?.listItems ?? []).map(\.plainText))
    return [("command", command), ("simrun", folder.manifest?["tool_version"]?.plainText ?? "")]
  }

  /// The day of the first new outage or event, or else the busiest, with each vendor against its capacity.
  private func chart() throws -> TimelineChart? {
    let timeline = ScenarioTimeline(scenario: folder.manifest?["scenario"])
    let traffic = try WhatIfStudy.names.map { try DayTraffic(folder, runs: folder.runs(of: $0), timeline: timeline) }
    let moment = events.first?.span.lowerBound ?? traffic[1].peakTime
    var charts = traffic[1].strips(events.isEmpty ? .demand : .weeklyDemand, around: moment, beside: traffic[0])
    let spans = events.map {
      let isFailure = $0.event.kind == .failure
      var span = LineChart.Span(isFailure ? "outage" : "event", $0.span.lowerBound.seconds...$0.span.upperBound.seconds)
      span.kind = isFailure ? .failure : .event
      return span
    }
    for index in charts.indices { charts[index].spans = spans }
    return charts.isEmpty
      ? nil : TimelineChart("A day of traffic, today and with the change", charts: charts, stripHeight: 120)
  }
}
