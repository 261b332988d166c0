import Advice
import Findings
import PageLayout
import Reporting
import Runs
import Scenarios
import SimEngine
import TextFormats

/// The sections of a run's page on titles: the two sides of `cdn.hot_titles`, and the demand by popularity rank.
struct PopularitySections {
  let folder: ResultFolder
  let configuration: String

  private typealias Column = (name: String, unit: String, words: String, values: [Double])

  /// `nil` without routing by title.
  var sides: ReportPage.Section? {
    let runs = folder.runs(of: configuration)
    guard let line = MetricSummary(folder: folder, runs: runs).line(.hotTitles) else { return nil }
    let names = TitleSide.allCases.map(\.name)
    let columns = Metrics.titleSides.all.map { metric -> Column in
      let values = names.map { name -> Double in
        let row = folder.summary.first { $0.key.metric == metric.name && $0.key.entity == name }
        return Estimate(known: runs.compactMap { row?.values[$0] }).mean
      }
      return (metric.name, Currency(of: folder.figures).unit(metric.unit), metric.phrase, values)
    }
    let places = folder.manifest?["scenario"]?["cdn"]?["hot_titles"]
    var items = [ReportPage.Item.paragraph("Hot set: \(line).")]
    if columns[0].values[0].isFinite {
      items.append(.markedTable(Self.table("titles", names.map { "\($0): \(places?[$0]?.plainText ?? "")" }, columns)))
      items.append(
        .remark(
          "Costs are for a month of the whole platform, without what both sides share. The other columns cover the measured period."
        ))
    }
    return ReportPage.Section("Hot titles and the rest", items)
  }

  /// `nil` for results without popularity.csv, or without plays.
  func ranks(addingTo charts: inout [ReportFiles.NamedChart]) throws -> (
    figure: ReportPage.Item, table: ReportPage.Section
  )? {
    let file = PlatformResults.popularityTableName + ".csv"
    let bands = try folder.records(file).filter { $0["configuration"] == configuration }.grouped(by: "first_rank")
    guard bands.contains(where: { $0.mean("plays") > 0 }) else { return nil }
    let ranks = bands.map {
      $0[0]["first_rank"] == $0[0]["last_rank"] ? $0[0]["last_rank"] : "\($0[0]["first_rank"])–\($0[0]["last_rank"])"
    }
    func column(_ name: String, _ words: String, unit: String = "") -> Column {
      (name, unit, words, bands.map { $0.mean(name) })
    }
    func cumulative(_ name: String, _ words: String) -> Column {
      (name, "", words, bands.indices.map { last in bands[...last].reduce(0.0) { $0 + $1.mean(name) } })
    }
    let shares = [
      cumulative("play_share", "plays, cumulative"), cumulative("byte_share", "bytes, cumulative"),
      column("byte_hit_ratio", "edge byte hit ratio"),
    ]
    let chart = BarChart(
      "Plays, bytes and hit ratio by popularity rank", x: "titles up to rank", y: ChartAxis("share", unit: "%"),
      categories: bands.map { $0[0]["last_rank"] },
      series: shares.map { BarChart.Series($0.words, $0.values.map { BarChart.Value(100 * $0) }) })
    charts.append(.init(name: "popularity", chart: chart))
    let columns =
      [column("plays", "plays"), column("requested_bytes", "requested", unit: "bytes")] + shares + [
        column("hot_play_share", "plays on the hot side")
      ]
    let remark =
      "Titles are ranked by their demand in the measured period. Each hit ratio is that of the titles since the rank before."
    return (
      .figure(chart, remark: remark, dataFile: file, chartFile: "charts/popularity.svg"),
      .init("Popularity", [.markedTable(Self.table("ranks", ranks, columns))], isFolded: true)
    )
  }

  /// A table of the columns that have any value.
  private static func table(_ heading: String, _ names: [String], _ columns: [Column]) -> MarkedTable {
    let known = columns.filter { $0.values.contains(where: \.isFinite) }
    let scales = known.map { MetricColumn($0.name, unit: $0.unit, $0.values, digits: $0.unit.isEmpty ? 4 : 3) }
    let headings = zip(known, scales).map { $0.words + ($1.unit.isEmpty ? "" : " [\($1.unit)]") }
    var table = MarkedTable([.init(heading, .text)] + headings.map { .init($0) })
    for (row, name) in names.enumerated() {
      let cells = [name] + zip(known, scales).map { $1.text($0.values[row]) }
      table.append(cells.map { .init($0) })
    }
    return table
  }
}
