import Advice
import Findings
import PageLayout
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

extension RankedChoices {
  private static let mostSeries = 7
  private static let mostCategories = 12

  /// The deciding metric over several keys: a group of bars for each assumption, or else for each value of the last key.
  ///
  /// Bills differ by too little for bars from zero, so each design is set against the best one under its assumption.
  var gridPicture: Picture? {
    guard settings.paths.count > 1, let metric = columns.first, rows.contains(where: \.score.isFinite) else {
      return nil
    }
    let keys = Array(settings.paths.indices)
    let assumed = keys.filter { ScenarioKey(settings.paths[$0]).role == .assumption }
    let hasDecisions = (1..<keys.count).contains(assumed.count)
    let across = hasDecisions ? assumed : Array(keys.suffix(1))
    let within = keys.filter { !across.contains($0) }
    let cells = rows.sorted { $0.design < $1.design }.filter(\.score.isFinite).map { row in
      (category: settings.brief(row.design, keys: across), series: settings.brief(row.design, keys: within), row: row)
    }
    let categories = cells.map(\.category).withoutRepeats
    let series = cells.map(\.series).withoutRepeats
    let isRelative = hasDecisions && metric.better != nil
    func value(_ name: String, in category: String) -> Double {
      let group = cells.filter { $0.category == category }
      let score = group.first { $0.series == name }?.row.score ?? .nan
      let eligible = group.filter { $0.row.objection == nil }.map(\.row.score)
      let best = (metric.better == .less ? eligible.min() : eligible.max()) ?? .nan
      return isRelative ? score - best : score
    }
    let drawn = Array(categories.prefix(Self.mostCategories))
    let values = series.prefix(Self.mostSeries).map { name in drawn.map { value(name, in: $0) } }
    let scale = MetricColumn(metric, values.flatMap(\.self), in: results.currency)
    let chart = BarChart(
      "", x: across.map { settings.keys[$0] }.joined(separator: ", "),
      y: ChartAxis(isRelative ? "difference" : heading(metric), unit: scale.unit), categories: drawn,
      series: zip(series, values).map { name, values in .init(name, values.map { .init($0 * scale.factor) }) })
    let isCut = series.count > Self.mostSeries || categories.count > Self.mostCategories
    let notes = [
      isRelative ? "The best eligible design has no bar." : nil, isCut ? "The ranking below has more designs." : nil,
    ]
    return Picture(
      "grid", heading(metric).capitalisedFirst + (isRelative ? ", against the best design under each assumption" : ""),
      caption: notes.compactMap(\.self).joined(separator: " "), chart, data: [Self.fileName])
  }
}
