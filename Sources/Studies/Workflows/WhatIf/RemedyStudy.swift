package import Advice
import Findings
import PageLayout
import Platform
import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// `simrun what-if` with actions: one period played without the failure, with waiting, with each action, and with all.
package struct RemedyStudy {
  /// The month with the failure and all actions.
  private let month: ScenarioFile
  private let change: ScenarioChange

  private static let calm = "no failure"
  private static let tones: [Tone] = [.blue, .green, .orange, .pink, .midBlue, .ink]

  package init(today: ScenarioFile, change: ScenarioChange) throws {
    var month = try WhatIfStudy(today: today, change: change).sides[1]
    month.purpose.needsOnlyDemand = true
    (self.month, self.change) = (month, change)
  }

  /// The failure that the actions are about.
  private var failureNumber: Int { month.scenario.statedFailures.count - 1 }

  /// The options of each side, its words, and the actions that it has.
  private var candidates: [(options: String, words: String, numbers: [Int])] {
    let each = change.remedies.map { (options: $0.options, words: $0.words, numbers: Array($0.numbers)) }
    let all = (
      each.map(\.options).joined(separator: " "), each.count > 2 ? "take all actions" : "take both actions",
      each.flatMap(\.numbers)
    )
    return [("", "wait", [])] + each + (each.count > 1 ? [all] : [])
  }

  /// Runs all sides, and writes their tables, the ranking and the page.
  package func run(on scheduler: RunScheduler, writer: ResultWriter) throws -> RemedyRanking {
    try writer.check(for: month.scenario)
    let scenario = month.scenario
    if let plugin = scenario.pluginSetting { throw change.error("players cannot be simulated with \(plugin)") }
    let added = change.remedies.flatMap(\.numbers)
    let numbers = [failureNumber] + added.map { failureNumber + 1 + $0 }
    let trouble = (scenario.occurrences + scenario.playedFailures).filter {
      $0.event.kind == .failure && $0.event.number.map(numbers.contains) == true
    }
    let demand = try scheduler.leavingProgress(0.9) {
      try WhatIfStudy.run([RunSource(name: "demand", file: month)], on: scheduler)
    }
    guard
      let pair = try PlayedPair.fitting(
        .newEvents(trouble), of: .init(sides: [month, month], runs: demand + demand, changesCaches: false),
        overloads: [],
        budget: .infinity), trouble.allSatisfy({ pair.period.measured.contains($0.span.lowerBound) })
    else { throw change.error("the failure and the actions do not fit into one played period") }
    // The new actions are the last ones, and the failure is the last of those that are played.
    let whole = pair.files[1]
    guard !whole.scenario.statedFailures.isEmpty else {
      throw change.error("the scenario's last failure does not reach the players", "add --outage")
    }
    func side(keeping kept: [Int], hasFailure: Bool = true) throws -> ScenarioFile {
      var side = whole.scenario
      let first = side.actions.count - added.count
      side.actions = side.actions.enumerated().filter { $0.offset < first || kept.contains(added[$0.offset - first]) }
        .map(\.element)
      if !hasFailure { side.statedFailures.removeLast() }
      var file = try whole.stating(side)
      file.purpose.needsOnlyDemand = true
      return file
    }
    let candidates = candidates
    let files = try [side(keeping: [], hasFailure: false)] + candidates.map { try side(keeping: $0.numbers) }
    let sources = zip([Self.calm] + candidates.map(\.words), files).map { RunSource(name: $0, file: $1) }
    let results = try zip(sources, WhatIfStudy.run(sources, on: scheduler)).map {
      ResultFiles.Configuration($0.file, name: $0.name, replications: [$1])
    }
    let remedies = zip(candidates, results.dropFirst()).map {
      RemedyRanking.Remedy(options: $0.options, words: $0.words, pair.difference(of: [results[0], $1]))
    }
    let ranking = RemedyRanking(
      change.phrases.isEmpty ? "the scenario's failure" : Purchase.list(change.phrases), remedies)
    let best = 1 + (candidates.firstIndex { $0.options == ranking.remedies[0].options } ?? 0)
    let content = ResultWriter.Content(
      scenario: files[best].scenario, configurations: results, sources: sources, files: whole.inputs,
      warnings: results[1].warnings)
    try writer.write(content) { folder in
      try folder.write(ranking.file, to: RemedyRanking.schema.fileName)
      try folder.write(ranking.remedies[0].played.runs.table, to: RunDifference.schema.fileName)
      try WhatIfStudy.write([files[0], files[best]], to: folder, for: writer.directory.path)
      guard writer.hasPage else { return }
      try writePage(
        ranking, of: try ResultFolder(folder, title: writer.directory.path, holding: results), whole.scenario,
        to: folder)
    }
    return ranking
  }

  private func writePage(
    _ ranking: RemedyRanking, of folder: ResultFolder, _ whole: Scenario, to directory: OutputDirectory
  ) throws {
    let timeline = ScenarioTimeline(scenario: Scenario.settings.resolved(whole))
    let spans = timeline.spans.filter {
      $0.kind == .failure || $0.kind == .event && $0.range.lowerBound >= timeline.warmup
    }
    func strip(_ title: String, _ metric: Metric, unit: String = "", factor: Double = 1, height: Double)
      -> TimelineChart.Strip
    {
      func line(_ name: String, as label: String) -> LineChart.Series? {
        var series = folder.mean(of: metric, runs: folder.runs(of: name))?.scaled(by: factor)
        series?.name = label
        return series
      }
      // The winner is drawn last, over the lines that coincide with it.
      let lines = ranking.remedies.enumerated().reversed().map { rank, remedy in
        line(remedy.words, as: "\(rank + 1) \(remedy.words)")?
          .drawn(in: remedy.options.isEmpty ? .vermilion : Self.tones[rank % Self.tones.count])
      }
      let all = [line(Self.calm, as: Self.calm)?.drawn(in: .grey, as: .dashedLine)] + lines
      return .lines(
        LineChart(
          title, x: timeline.axis, y: ChartAxis("", unit: unit), series: all.compactMap(\.self),
          spans: spans.filter { $0.kind == .failure }, height: height))
    }
    var axis = timeline.axis
    (axis.range, axis.unit) = (max(0, timeline.warmup - 300)...whole.duration.seconds, "")
    let chart = TimelineChart(
      "The remedies", axis: axis,
      strips: [
        .lanes(LaneChart("", LaneChart(events: spans).lanes)),
        strip("Viewers", Metrics.viewers.concurrency, height: 200),
        strip("Rebuffering", Metrics.playback.rebufferRatio, unit: "%", factor: 100, height: 80),
        strip("Bit rate", Metrics.playback.meanBitrate, unit: "Mbit/s", factor: 1e-3, height: 80),
      ])
    let picture = Picture(
      "remedies", ranking.finding, caption: "Hours are lost while viewers are away, and while they wait in a stall.",
      chart,
      data: [TableSchema.timeseries.fileName, RemedyRanking.schema.fileName])
    let scenarios = [
      ("changed.json", "the played period with the best remedy"), ("today.json", "the same without the failure"),
    ]
    let sections: [ReportPage.Section] = [
      .init(
        "",
        [
          .lead(ranking.sentence), .picture(picture),
          .sideBySide([.markedTable(ranking.table)], [.facts(ranking.facts)]),
        ]),
      .init("Files", [.links(scenarios + DataPackage.simulation.links(to: folder.contains))], isFolded: true),
    ]
    let page = ReportPage(
      title: "\(whole.name): what to do", identity: WhatIfReport.identity(of: folder), sections: sections)
    try ReportFiles.write(page, [.init(picture)], to: directory)
  }
}
