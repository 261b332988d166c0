import Advice
import Findings
import PageLayout
import Reporting
import Runs
import Scenarios
import SimEngine
import TextFormats

/// report.html of `simrun what-if` with actions: the ranking, and what each remedy does to viewers over time.
struct RemedyReport {
  let ranking: RemedyRanking
  let folder: ResultFolder
  /// The simulated period with all actions.
  let scenario: Scenario

  private static let tones: [Tone] = [.blue, .green, .orange, .pink, .midBlue, .ink]
  /// The chart begins so many seconds before the failures.
  private static let leadS = 300.0

  func write(to directory: OutputDirectory) throws {
    let picture = Picture(
      "remedies", ranking.finding,
      caption:
        "Viewers are missing while they are away after giving up. Those who do not return lose the rest of their "
        + "title too.", chart, data: [TableSchema.timeseries.fileName, RemedyRanking.schema.fileName])
    let notes =
      [.facts(ranking.facts)] + ranking.remarks.map(ReportPage.Item.remark) + ranking.shownWarnings.pageItems()
    let scenarios = [
      ("changed.json", "the simulated period with the best remedy"), ("today.json", "the same without the failure"),
    ]
    let sections: [ReportPage.Section] = [
      .init("", [.lead(ranking.sentence), .picture(picture), .markedTable(ranking.table)] + notes),
      .init("Files", [.links(scenarios + DataPackage.simulation.links(to: folder.contains))], isFolded: true),
    ]
    let page = ReportPage(
      title: "\(scenario.name): what to do", identity: WhatIfReport.identity(of: folder), sections: sections)
    try ReportFiles.write(page, [.init(picture)], to: directory)
  }

  var chart: TimelineChart {
    let timeline = ScenarioTimeline(scenario: Scenario.settings.resolved(scenario))
    let drains = CheckLog(of: scenario).spans(until: timeline.end)
    let spans = (timeline.spans + drains).filter {
      $0.kind == .failure || $0.kind == .event && $0.range.lowerBound >= timeline.warmup
    }
    func strip(_ title: String, unit: String = "", height: Double, _ series: [LineChart.Series]) -> TimelineChart.Strip
    {
      .lines(
        LineChart(
          title, x: timeline.axis, y: ChartAxis("", unit: unit), series: series,
          spans: spans.filter { $0.kind == .failure }, height: height))
    }
    var axis = timeline.axis
    axis.range = max(0, timeline.warmup - Self.leadS)...scenario.duration.seconds
    axis.unit = ""
    return TimelineChart(
      "The remedies", axis: axis,
      strips: [
        .lanes(LaneChart("", LaneChart(events: spans).lanes)),
        strip("Missing viewers", height: 140, lines(missingViewers(on:))),
        strip("Sessions given up so far", height: 110, lines(sessionsGivenUp(on:))),
        strip("Rebuffering", unit: "%", height: 80, withCalm(Metrics.playback.rebufferRatio, factor: 100)),
        strip("Bit rate", unit: "Mbit/s", height: 80, withCalm(Metrics.playback.meanBitrate, factor: 1e-3)),
      ])
  }

  private func series(of metric: Metric, on side: String) -> LineChart.Series? {
    folder.mean(of: metric, runs: folder.runs(of: side))
  }

  /// Those who watch without the failures, and not on a side.
  private func missingViewers(on side: String) -> LineChart.Series? {
    guard let usual = series(of: Metrics.viewers.concurrency, on: RemedyQuestion.calm),
      let present = series(of: Metrics.viewers.concurrency, on: side)
    else { return nil }
    var missing = LineChart.Series("", windows: present.points, start: present.start)
    for (index, point) in zip(missing.points.indices, usual.points) {
      missing.points[index].y = max(0, point.y - missing.points[index].y)
    }
    return missing
  }

  /// The running total of the sessions that are given up, beyond those without the failures.
  private func sessionsGivenUp(on side: String) -> LineChart.Series? {
    let endings = [Metrics.viewers.leftAtStartup, Metrics.viewers.leftInStall, Metrics.viewers.leftAfterJump]
    let own = endings.compactMap { series(of: $0, on: side) }
    let usual = endings.compactMap { series(of: $0, on: RemedyQuestion.calm) }
    guard let first = own.first else { return nil }
    var total = LineChart.Series("", windows: first.points, start: first.start)
    var sum = 0.0
    for index in total.points.indices {
      let counts = [own, usual].map { $0.reduce(0) { $0 + ($1.points.dropFirst(index).first?.y ?? 0) } }
      sum += counts[0] - counts[1]
      total.points[index].y = max(0, sum)
    }
    return total
  }

  /// A line for each remedy; the winner is drawn last, over the lines that coincide with it.
  private func lines(_ series: (_ side: String) -> LineChart.Series?) -> [LineChart.Series] {
    ranking.remedies.enumerated().reversed().compactMap { rank, remedy in
      var line = series(remedy.words)
      line?.name = "\(rank + 1) \(remedy.words)"
      return line?.drawn(in: remedy.options.isEmpty ? .vermilion : Self.tones[rank % Self.tones.count])
    }
  }

  private func withCalm(_ metric: Metric, factor: Double) -> [LineChart.Series] {
    var calm = series(of: metric, on: RemedyQuestion.calm)?.scaled(by: factor).drawn(in: .grey, as: .dashedLine)
    calm?.name = RemedyQuestion.calm
    return [calm].compactMap(\.self) + lines { series(of: metric, on: $0)?.scaled(by: factor) }
  }
}
