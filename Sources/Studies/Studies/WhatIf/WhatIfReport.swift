import Advice
import Findings
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// report.html of `simrun what-if`: the answer, one day of both sides, and both bills.
struct WhatIfReport {
  let answer: DifferenceAnswer
  let sides: [Scenario]
  /// Those that the change adds.
  let events: [Occurrence]
  let folder: ResultFolder

  func write(to directory: OutputDirectory) throws {
    let table = answer.table()
    let remarks = answer.remarks + (answer.playCommand.map { ["\(DifferenceAnswer.playHint) \($0)"] } ?? [])
    let notes = [.facts(answer.facts())] + remarks.map(ReportPage.Item.remark) + answer.warnings.pageItems()
    let body: [ReportPage.Item] = table.rows.isEmpty ? notes : [.sideBySide([.markedTable(table)], notes)]
    let chart = chart
    let scenarios = [("changed.json", "the scenario with the change"), ("today.json", "the same without it")]
    let sections: [ReportPage.Section] = [
      .init("", [.lead(answer.sentence)] + body + (chart.map { [.wide($0)] } ?? [])),
      .init("The monthly bill", [.prices(answer.month.priceSheet)]),
      .init("Files", [.links(scenarios + DataPackage.simulation.links(to: folder.contains))], isFolded: true),
    ]
    let command = ArgumentLine.text(["simrun"] + (folder.manifest?["argv"]?.listItems ?? []).map(\.plainText))
    let identity = [("command", command), ("simrun", folder.manifest?["tool_version"]?.plainText ?? "")]
    let page = ReportPage(title: "\(sides[0].name): what if", identity: identity, sections: sections)
    try ReportFiles.write(page, chart.map { [.init(name: "busiest-day", chart: $0)] } ?? [], to: directory)
  }

  /// The day of the first new event, or else the busiest, with one scale and one colour for each vendor.
  private var chart: TimelineChart? {
    let timeline = ScenarioTimeline(scenario: folder.manifest?["scenario"])
    let traffic = WhatIfStudy.names.map { DayTraffic(folder, runs: folder.runs(of: $0), timeline: timeline) }
    guard let moment = events.map(\.span.lowerBound.seconds).min() ?? traffic[1].peakTime else { return nil }
    var charts = zip(["Traffic today", "Traffic with it"], traffic).compactMap { $1.chart($0, around: moment) }
    guard charts.count == 2 else { return nil }
    let names = charts.flatMap(\.series).map(\.name).withoutRepeats
    let top = charts.map(\.stackedPeak).max() ?? 1
    for side in charts.indices {
      charts[side].yAxis.range = 0...1.08 * top
      for (index, area) in charts[side].series.enumerated() {
        charts[side].series[index].style = names.firstIndex(of: area.name)
      }
    }
    charts[1].spans = events.map {
      let isFailure = $0.event.kind == .failure
      var span = LineChart.Span(isFailure ? "outage" : "event", $0.span.lowerBound.seconds...$0.span.upperBound.seconds)
      span.kind = isFailure ? .failure : .event
      return span
    }
    return TimelineChart("A day of traffic, today and with the change", charts: charts, stripHeight: 190)
  }
}
