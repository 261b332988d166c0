import PageLayout
import Reporting
import TextFormats
import ViewingData

/// The page beside a fitted scenario, on which its owner checks what was read.
struct FitPage {
  static let fileName = "fit.html"
  /// The width of the labels in what `fit` prints.
  static let labelWidth = 12

  let name: String
  let record: FittedRecord
  /// The plays of each title, the most played first.
  let titles: [(name: String, plays: Double)]
  /// What `fit` prints.
  let lines: [String]
  var hasDates = true

  private static let shownTitles = 15
  /// A shorter record is drawn by hour.
  private static let leastDays = 3.0
  private static let omissions = ["dropped", "skipped", "changed"]

  private var curves: ArrivalCurves { record.curves }
  private var plays: Double { titles.reduce(0) { $0 + $1.plays } }

  /// Joins the lines of a list that was wrapped to 100 columns.
  static func unwrapped(_ lines: [String]) -> [String] {
    lines.joined(separator: "\n").replacing(",\n" + String(repeating: " ", count: labelWidth), with: ", ")
      .split(separator: "\n").map(String.init)
  }

  /// The lines with their labels; one without a label continues the one before it.
  private var facts: [(topic: String, fact: Fact)] {
    var topic = ""
    return Self.unwrapped(lines).map { line in
      let label = line.prefix(Self.labelWidth).split(separator: " ").joined(separator: " ")
      if !label.isEmpty { topic = label }
      return (topic, Fact(label, String(line.dropFirst(Self.labelWidth))))
    }
  }

  /// Lines of which the first has a label.
  static func labelled(_ label: String, _ lines: [String]) -> [String] {
    lines.enumerated().map {
      (($0 == 0 ? label : "") + String(repeating: " ", count: labelWidth)).prefix(labelWidth) + $1
    }
  }

  func html(with check: FitCheck) -> String {
    let compared: [ReportPage.Item?] = [
      check.table.map { .markedTable($0) },
      check.remark.map { .paragraph($0.prefix(1).uppercased() + $0.dropFirst() + ".") },
    ]
    let facts = facts
    let omitted = facts.filter { Self.omissions.contains($0.topic) }.map(\.fact)
    let assumed = facts.filter { $0.topic == "assumed" }.map(\.fact.text)
    let read = facts.filter { !(Self.omissions + ["assumed", "most played"]).contains($0.topic) }.map(\.fact)
    let days = [0, curves.lengthS - 1].map { clock(after: $0).prefix(10) }
    let period = days[0] == days[1] ? "on \(days[0])" : "from \(days[0]) to \(days[1])"
    let lead =
      titles.isEmpty ? "Live viewing" : "\(counted(plays, "play")) of \(counted(Double(titles.count), "title"))"
    let warnings = WarningLog.all.map { ReportPage.Item.warning("Warning: \($0.text).") }
    let figures: [ReportPage.Item] = [.figure(playsOverTime), .figure(dailyCurve)]
    let sections: [ReportPage.Section] = [
      .init("", [.lead(hasDates ? "\(lead), \(period)." : "\(lead).")] + warnings + (titles.isEmpty ? [] : figures)),
      .init("The file and a run of the scenario", compared.compactMap(\.self)),
      .init("The most played titles", titles.isEmpty ? [] : [.markedTable(mostPlayed)]),
      .init("What was dropped or changed", [omitted.isEmpty ? .paragraph("Nothing.") : .facts(omitted)]),
      .init("What was assumed", [.sentences(assumed)]), .init("What was read", [.facts(read)]),
    ]
    return ReportPage(
      title: "\(name): the fitted demand", subtitle: "Compare these figures with your dashboard.",
      sections: sections.filter { !$0.items.isEmpty }
    ).html
  }

  private func counted(_ count: Double, _ noun: String) -> String {
    "\(DisplayNumber.count(count)) \(noun)\(count == 1 ? "" : "s")"
  }

  /// `2026-03-02T20:00`, on the record's clock.
  private func clock(after seconds: Double) -> String {
    String(DateText.isoText(microseconds: Int64((curves.localStart + seconds) * 1e6)).prefix(16))
  }

  private var playsOverTime: BarChart {
    let isByDay = curves.lengthS >= Self.leastDays * 86_400 || record.assumesDailyCurve
    var bars: [(name: String, plays: Double)] = []
    for (hour, count) in curves.hourly.enumerated() {
      let time = clock(after: Double(hour) * 3_600)
      let label = isByDay ? String(time.prefix(10)) : time.dropFirst(11).prefix(2) + ":00"
      if bars.last?.name != label { bars.append((label, 0)) }
      bars[bars.count - 1].plays += Double(count) * record.audience
    }
    return BarChart(
      "Plays by \(isByDay ? "day" : "hour")", x: isByDay ? "day" : "hour", y: ChartAxis("plays"),
      categories: bars.map(\.name), series: [.init("plays", bars.map { .init($0.plays) })])
  }

  private var dailyCurve: LineChart {
    let daily = record.assumesDailyCurve ? ArrivalCurves.typicalDay : curves.daily
    let mean = daily.reduce(0, +) / 24
    let note = record.assumesDailyCurve ? ", assumed" : curves.lengthS < 86_400 ? ", assumed outside the data" : ""
    return LineChart(
      "The daily curve" + note, x: ChartAxis("time of day", scale: .clock(startSeconds: 0)),
      y: ChartAxis("plays that begin, against the mean of the day"),
      series: [.init("plays", (0...24).map { ChartPoint(Double($0) * 3_600, daily[$0 % 24] / mean) })])
  }

  private var mostPlayed: MarkedTable {
    let plays = plays
    var table = MarkedTable([.init("rank"), .init("title", .text), .init("plays"), .init("share")])
    table.isNarrow = true
    for (rank, title) in titles.prefix(Self.shownTitles).enumerated() {
      let share = DisplayNumber.fixed(100 * title.plays / plays, decimals: 1) + " %"
      table.append(
        ["\(rank + 1)", title.name.shortened(to: 120), DisplayNumber.count(title.plays), share].map { .init($0) })
    }
    return table
  }
}
