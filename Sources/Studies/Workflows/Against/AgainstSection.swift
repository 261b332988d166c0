import Advice
import Findings
import PageLayout
package import Reporting
import Runs
import TextFormats

/// The part of a run's report that lays measured curves over the simulated ones.
enum AgainstSection {
  /// The colour and dashes of measured curves, which no simulated one of these charts has.
  static let measuredStyle = 6

  /// The measured curves of the whole platform, by component and metric.
  static func measured(in folder: ResultFolder) throws -> [String: LineChart.Series] {
    guard let table = try folder.table(MeasuredComparison.seriesName) else { return [:] }
    var lines: [String: LineChart.Series] = [:]
    for row in table.rows where row.count >= 7 && row[2] == "all" {
      let factor = MetricText(row[3], unit: row[4]).factor
      lines["\(row[1]).\(row[3])", default: .init("measured", [])].points.append(
        ChartPoint(Double(row[0]) ?? .nan, (Double(row[5]) ?? .nan) * factor))
    }
    return lines.mapValues { LineChart.Series($0.name, windows: $0.points) }
  }

  /// `nil` for a run that was not compared with anything measured.
  static func section(
    of folder: ResultFolder, timeAxis: ChartAxis
  ) throws -> (section: ReportPage.Section, charts: [ReportFiles.NamedChart])? {
    guard let table = try folder.table(MeasuredComparison.seriesName), !table.rows.isEmpty else { return nil }
    // Earlier releases wrote no day and time.
    let columns = TableSchema.againstSeries.names.dropLast(TableSchema.dayAndTime.count)
    guard table.columns.starts(with: columns) else {
      throw InputError(
        InputPlace(source: "\(folder.path)/\(MeasuredComparison.seriesName)", line: 1),
        "the header is not \(columns.joined(separator: ","))")
    }
    var metrics: [(name: String, unit: String)] = []
    for row in table.rows where row[2] == "all" && !metrics.contains(where: { $0.name == row[3] }) {
      metrics.append((row[3], row[4]))
    }
    var charts: [ReportFiles.NamedChart] = []
    var items: [ReportPage.Item] = []
    for (metric, unit) in metrics {
      let text = MetricText(metric, unit: unit)
      let rows = table.rows.filter { $0[2] == "all" && $0[3] == metric }
      func line(_ name: String, _ column: Int) -> LineChart.Series {
        LineChart.Series(
          name, windows: rows.map { ChartPoint(Double($0[0]) ?? .nan, (Double($0[column]) ?? .nan) * text.factor) })
      }
      var measured = line("measured", 5)
      measured.style = measuredStyle
      let chart = LineChart(
        "\(text.name.capitalisedFirst), measured and simulated", x: timeAxis,
        y: ChartAxis(text.name, unit: text.unit), series: [line("simulated", 6), measured])
      let file = "against-\(metric.replacing("_", with: "-"))"
      charts.append(.init(name: file, chart: chart))
      items.append(
        .figure(chart, dataFile: MeasuredComparison.seriesName, chartFile: "\(ReportFiles.chartFolder)/\(file).svg"))
    }
    if let totals = try folder.table(MeasuredComparison.tableName) {
      let shown = Table(totals.columns, texts: totals.rows)
      items.append(.foldedTable("Measured and simulated, site by site", shown, dataFile: MeasuredComparison.tableName))
    }
    return (ReportPage.Section("Measured and simulated", items), charts)
  }
}

extension MeasuredComparison {
  /// Writes both tables into the folder of the run, and the measured curves over the simulated ones on its page.
  package func write(redrawingPage hasPage: Bool, in currency: Currency) throws {
    let directory = try OutputDirectory(run.path)
    try directory.addToDescribedResult(in: currency) { folder in
      try folder.write(table, to: Self.tableName)
      try folder.write(series, to: Self.seriesName)
    }
    // The page reads both tables from their final place.
    if hasPage { try directory.replacePage(in: currency) { try RunReport(run).write(to: $0) } }
  }
}
