// report.html of a run: made from the files of its folder alone, so `simrun report` can make it again.

import Advice
import Findings
import PageLayout
package import Reporting
import Runs
import SimEngine
import TextFormats

package struct RunReport {
  private let folder: ResultFolder
  private let timeline: ScenarioTimeline
  private let group: ReportPlotter.Group
  /// Runs of other folders, whose curves are drawn beside.
  private let others: [ReportPlotter.Group]

  /// A report of the first configuration in a folder.
  ///
  /// - Parameter others: folders whose curves are drawn over those of the first.
  package init(_ folder: ResultFolder, below others: [ResultFolder] = []) {
    let folders = [folder] + others
    timeline = ScenarioTimeline(scenario: folder.manifest?["scenario"])
    self.folder = others.isEmpty ? timeline.charted(folder) : ResultFolder(joining: folders)
    let names = Self.names(folders.map(\.title))
    var offset = 0
    var groups: [ReportPlotter.Group] = []
    for (folder, name) in zip(folders, names) {
      let configuration = folder.configurations.first ?? "base"
      groups.append(.init(name: name, runs: folder.runs(of: configuration).map { $0 + offset }))
      offset += folder.runs.count
    }
    group = groups[0]
    self.others = Array(groups.dropFirst())
  }

  /// The last part of every path; the whole where two end alike.
  private static func names(_ paths: [String]) -> [String] {
    let last = paths.map { $0.split(separator: "/").last.map(String.init) ?? $0 }
    return Set(last).count == last.count ? last : paths
  }

  /// Writes report.html, and each chart as `charts/NAME.svg`.
  package func write(to directory: OutputDirectory) throws {
    let (page, charts) = try page()
    try ReportFiles.write(page, charts, to: directory)
  }

  /// The page, and its charts by file name.
  func page() throws -> (page: ReportPage, charts: [ReportFiles.NamedChart]) {
    var charts: [ReportFiles.NamedChart] = []
    let configuration = folder.configurations.first ?? ""
    let figures = MetricSummary(folder: folder, runs: group.runs).ofMonth
    let summary = RunSummary(figures: figures, backTest: try RecordBackTest(storedIn: folder))
    let effects = try FailureEffects(timeline, figures: figures) { name in
      try folder.records("\(name).csv").filter { $0["configuration"] == configuration }
    }
    var plotter = ReportPlotter(
      folder: folder, groups: [group] + others, timeAxis: timeline.chartAxis, spans: effects.marking(timeline.spans))
    let log = try group.runs.first.flatMap { try ClusterLog(folder, run: $0, timeline: timeline) }
    let lead = group.runs.count > 1 ? "In the first run: " : ""
    let cluster = ClusterLog.pictures(of: log.map { [($0, "", lead)] } ?? [])
    let opening = RunOpening(
      folder: folder, configuration: configuration, runs: group.runs, timeline: timeline, summary: summary,
      effects: effects, isOverlay: !others.isEmpty, cluster: cluster)
    var sections = try opening.sections(&plotter, &charts)
    if let against = try AgainstSection.section(of: folder, timeAxis: timeline.chartAxis) {
      sections.append(against.section)
      charts += against.charts
    }
    let popularity = PopularitySections(folder: folder, configuration: configuration)
    let ranks = try popularity.ranks(addingTo: &charts)
    var bytesAndCost = [ReportPage.Item]()
    if let chart = RunVerdict(figures: figures, effects: effects).sources {
      bytesAndCost.append(Self.figure(chart, "sources", "summary.csv", &charts))
    }
    bytesAndCost += ranks.map { [$0.figure] } ?? []
    if case .chart(let chart, _)? = try plotter.drawing(ReportSections.monthlyCost) {
      bytesAndCost.append(Self.figure(chart, ReportSections.monthlyCost.file, "summary.csv", &charts))
    }
    if let bill = try BillText.table(in: folder, of: configuration) {
      bytesAndCost.append(.markedTable(bill))
      if bill.rows.joined().contains(where: { $0.text.contains("per Mbit/s") }) {
        bytesAndCost.append(
          .remark("Traffic priced per Mbit/s is billed at a percentile of the month, below its peaks."))
      }
    }
    if !summary.doubts.isEmpty { bytesAndCost.append(.remark(summary.doubts.joined(separator: " "))) }
    if !bytesAndCost.isEmpty { sections.append(.init("Where the bytes came from, and what they cost", bytesAndCost)) }
    if let sides = popularity.sides { sections.append(sides) }
    if let first = group.runs.first, let drawing = try PlatformPicture(folder, run: first).drawing(timeline) {
      let remark =
        "Circle size shows a site's traffic, or what it was before a failure; the ring shows link utilisation."
      let figure = Self.figure(drawing, "platform", "timeseries.csv", remark: remark, &charts)
      sections.append(.init("Platform", [figure], isFolded: !PlatformPicture.sitesDiffer(in: drawing)))
    }
    let viewers = ViewerSections(folder: folder, configuration: configuration, timeline: timeline)
    sections += try viewers.places() + [viewers.incidents(), ranks?.table].compactMap(\.self)
    let errors = figures.hasSamplingErrors ? [ReportPage.Item.remark("Intervals are 95 % sampling errors.")] : []
    sections.append(.init("Summary", [.facts(summary.details)] + errors, isFolded: true))
    let replaced = cluster.isEmpty || !others.isEmpty ? [] : [ReportChart.slots.rawValue]
    for layout in ReportSections.all {
      if let section = try section(layout, without: replaced, &plotter, &charts) { sections.append(section) }
    }
    if let section = leftovers(&plotter, &charts) { sections.append(section) }
    sections = sections.filter { !$0.isFolded } + sections.filter(\.isFolded) + [files]
    return (
      ReportPage(title: title, subtitle: subtitle, identity: identity, sections: sections), charts
    )
  }

  private static func figure(
    _ chart: any Chart, _ name: String, _ data: String, remark: String = "", _ charts: inout [ReportFiles.NamedChart]
  ) -> ReportPage.Item {
    charts.append(.init(name: name, chart: chart))
    return .figure(chart, remark: remark, dataFile: data, chartFile: "charts/\(name).svg")
  }

  /// - Parameter replaced: the charts that a picture replaces.
  private func section(
    _ layout: SectionLayout, without replaced: [String], _ plotter: inout ReportPlotter,
    _ charts: inout [ReportFiles.NamedChart]
  ) throws -> ReportPage.Section? {
    let common = plotter.spans
    plotter.spans += try layout.marks.map { try spans($0) } ?? []
    defer { plotter.spans = common }
    var figures: [ReportPage.Item] = []
    var sentences: [String] = []
    var tablesShown: [ReportPage.Item] = []
    for figure in layout.figures {
      switch try plotter.drawing(figure) {
      case nil: break
      case .sentence(let sentence): sentences.append(sentence)
      case .table(let title, let table): tablesShown += [.paragraph(title), .table(table)]
      case .chart where replaced.contains(figure.file): break
      case .chart(let chart, let remark):
        figures.append(Self.figure(chart, figure.file, figure.form.dataFile, remark: remark, &charts))
      }
    }
    guard !figures.isEmpty || !sentences.isEmpty || !tablesShown.isEmpty else { return nil }
    var items: [ReportPage.Item] = []
    if !layout.introduction.isEmpty { items.append(.paragraph(layout.introduction)) }
    items += figures + tablesShown
    if !sentences.isEmpty { items.append(.paragraph(sentences.joined(separator: " "))) }
    items += try tables(layout)
    return ReportPage.Section(layout.title, items, isFolded: true)
  }

  /// Marked events of the first run, the first of those that happen within a minute.
  private func spans(_ marks: EventMarks) throws -> [LineChart.Span] {
    guard let first = group.runs.first, let table = try folder.table(marks.file),
      let time = table.columns.firstIndex(of: marks.time), let place = table.columns.firstIndex(of: marks.place),
      let event = table.columns.firstIndex(of: "event")
    else { return [] }
    let run = folder.runs[first]
    var spans: [LineChart.Span] = []
    for row in table.rows where row[1] == run.configuration && row[2] == run.replication {
      guard let seconds = Double(row[time]), spans.count < Self.markLimit,
        seconds - (spans.last?.range.lowerBound ?? -.infinity) >= 60
      else { continue }
      let name = marks.names.isEmpty ? row[event] : marks.names.first { $0.event == row[event] }?.name
      if let name { spans.append(LineChart.Span("\(row[place]) \(name)", seconds...seconds)) }
    }
    return spans
  }

  private static let markLimit = 12

  /// What no section draws: plain figures, so that a metric is never invisible.
  private func leftovers(
    _ plotter: inout ReportPlotter, _ charts: inout [ReportFiles.NamedChart]
  ) -> ReportPage.Section? {
    let rest = folder.series.filter { row in
      row.key.entity == "all" && !plotter.drawn.contains(row.key)
    }
    var items: [ReportPage.Item] = []
    for row in rest.prefix(40) {
      let text = MetricText(row.key.metric, unit: row.unit)
      let component = row.key.component.replacing("_", with: " ")
      let layout = FigureLayout(
        file: "\(row.key.component)-\(row.key.metric)".replacing("_", with: "-"),
        "\(component): \(text.name)".capitalisedFirst, axis: text.name,
        metrics: [ChartedMetric(component: row.key.component, metric: row.key.metric, label: nil)])
      guard let drawing = try? plotter.drawing(layout), case .chart(let chart, let remark) = drawing else { continue }
      items.append(Self.figure(chart, layout.file, "timeseries.csv", remark: remark, &charts))
    }
    return items.isEmpty ? nil : ReportPage.Section("Other metrics", items, isFolded: true)
  }

  // MARK: - Tables

  private func tables(_ layout: SectionLayout) throws -> [ReportPage.Item] {
    var items: [ReportPage.Item] = []
    let rows = folder.summary.filter { layout.components.contains($0.key.component) }
    let totals = rows.filter { $0.key.entity == "all" }
    if !totals.isEmpty {
      items.append(.foldedTable("Metrics: \(layout.title.lowercased())", totalsTable(totals), dataFile: "summary.csv"))
    }
    if let table = entityTable(rows.filter { $0.key.entity != "all" }) {
      items.append(.foldedTable("In detail: \(layout.title.lowercased())", table, dataFile: "summary.csv"))
    }
    for file in layout.files {
      if let table = try fileTable(file) {
        items.append(.foldedTable("First rows of \(file)", table, dataFile: file))
      }
    }
    return items
  }

  /// The first rows of a table of the folder, those of the first run.
  private func fileTable(_ file: String) throws -> Table? {
    guard let first = group.runs.first, let table = try folder.table(file), table.columns.count > 3 else { return nil }
    let run = folder.runs[first]
    let rows = table.rows.lazy.filter { $0[1] == run.configuration && $0[2] == run.replication }.prefix(Self.fileRows)
    let columns = Array(table.columns.dropFirst(3))
    let text = columns.indices.filter { column in
      rows.contains { Double($0[column + 3]) == nil && !$0[column + 3].isEmpty }
    }
    var shown = Table(columns, text: text.map { columns[$0] })
    for row in rows {
      shown.append(row.dropFirst(3).map { Double($0).map { .number($0) } ?? ($0.isEmpty ? .empty : .text($0)) })
    }
    return shown.isEmpty ? nil : shown
  }

  private static let fileRows = 60

  private func totalsTable(_ rows: [ResultFolder.Figure]) -> Table {
    let hasIntervals = group.runs.count > 1
    var table = Table(
      ["component", "metric", "unit", "value"] + (hasIntervals ? ["± 95 %", "n"] : []),
      text: ["component", "metric", "unit"])
    for row in rows {
      let known = group.runs.map { row.values[$0] }.filter(\.isFinite)
      let estimate = known.isEmpty ? nil : Estimate(replications: known)
      var cells: [Table.Cell] = [
        .text(row.key.component), .text(row.key.metric), .text(row.unit), .known(estimate?.mean),
      ]
      if hasIntervals { cells += [.known(estimate?.halfWidth), .integer(Int64(known.count))] }
      table.append(cells)
    }
    return table
  }

  /// A row an entity, a column a metric.
  private func entityTable(_ rows: [ResultFolder.Figure]) -> Table? {
    var entities: [String] = []
    var metrics: [String] = []
    var places: [String: [String: Int]] = [:]
    for (place, row) in rows.enumerated() {
      if places[row.key.entity] == nil { entities.append(row.key.entity) }
      if !metrics.contains(row.key.metric) { metrics.append(row.key.metric) }
      places[row.key.entity, default: [:]][row.key.metric] = place
    }
    guard !entities.isEmpty, metrics.count <= 24 else { return nil }
    var table = Table(["entity"] + metrics, text: ["entity"])
    for entity in entities {
      table.append(
        [.text(entity)]
          + metrics.map { metric in
            guard let place = places[entity]?[metric] else { return .empty }
            let known = group.runs.map { rows[place].values[$0] }.filter(\.isFinite)
            return known.isEmpty ? .empty : .known(known.reduce(0, +) / Double(known.count))
          })
    }
    return table
  }

  // MARK: - Around the sections

  private var scenario: JSONValue? { folder.manifest?["scenario"] }

  private var title: String { scenario?["name"]?.plainText ?? "Results" }

  private var subtitle: String {
    var parts: [String] = []
    if let description = scenario?["description"]?.plainText, !description.isEmpty { parts.append(description) }
    if !changes.isEmpty { parts.append("The command line changed the scenario; see the foot of the page.") }
    let figures = MetricSummary(folder: folder, runs: group.runs)
    if let sites = figures.mean(Metrics.engine.sites), let share = figures.mean(Metrics.engine.keptShare),
      share < 0.9999
    {
      parts.append(
        "Simulated: \(sites == 1 ? "one edge site" : "\(DisplayNumber.significant(sites)) edge sites"), "
          + "\(DisplayNumber.percent(share)) of the platform; results cover the simulated "
          + "part"
          + (figures.mean(Metrics.ingest.simulatedShare) == nil ? "." : "; ingest is simulated whole."))
    }
    if group.runs.count > 1 {
      parts.append(
        "\(group.runs.count) replications: values are means ± 95 % half-widths; lines are medians; bands span "
          + "minimum to maximum.")
    }
    if !others.isEmpty {
      parts.append("Shown together with \(group.name): \(others.map(\.name).joined(separator: ", ")).")
    }
    if folder.manifest?["status"]?.plainText == "incomplete" {
      parts.append("INTERRUPTED: the results are partial.")
    }
    return parts.joined(separator: " ")
  }

  /// What the command line changed of the scenario.
  private var changes: [String] {
    guard case .array(let arguments)? = folder.manifest?["argv"] else { return [] }
    let words = arguments.map(\.plainText)
    let names = ["--set": "", "--until": "until ", "--days": "days ", "--seed": "seed "]
    return words.indices.compactMap { index in
      let parts = words[index].split(separator: "=", maxSplits: 1).map(String.init)
      guard let name = parts.first.flatMap({ names[$0] }) else { return nil }
      return parts.count == 2 ? name + parts[1] : index + 1 < words.count ? name + words[index + 1] : nil
    }
  }

  private var identity: [(name: String, value: String)] {
    guard let manifest = folder.manifest else { return [] }
    let names = [
      ("seed", "seed"), ("replications", "replications"), ("digest", "digest"), ("events", "event_count"),
      ("simrun", "tool_version"), ("source", "git_revision"), ("scenario SHA-256", "scenario_sha256"),
      ("media", "media"),
    ]
    return names.compactMap { name, key in manifest[key].map { (name, $0.plainText) } }
      + changes.map { ("override", $0) }
  }

  private var files: ReportPage.Section {
    let others = [
      (file: "run.json", meaning: "version, arguments, seed, scenario with all its defaults, digest, machine"),
      (file: "results.sqlite", meaning: "the same tables in SQLite"),
    ]
    let links = DataPackage.simulation.links(to: folder.contains) + others.filter { folder.contains($0.file) }
    return ReportPage.Section("Files", [.links(links)], isFolded: true)
  }
}

extension FigureLayout.Form {
  /// The file that a figure of this form is drawn from.
  var dataFile: String {
    switch self {
    case .lines, .spread, .areas: "timeseries.csv"
    case .bars, .groupedBars: "summary.csv"
    case .missCauses: "cdn.csv"
    }
  }
}
