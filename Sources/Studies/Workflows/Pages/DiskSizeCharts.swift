import Advice
import Platform
import Reporting
import Runs
import TextFormats

/// Monthly cost, byte hit ratio and origin traffic against disk size, a line for each policy, where a comparison varies both.
struct DiskSizeCharts {
  let charts: [(name: String, chart: LineChart)]

  init(_ choices: RankedChoices) {
    let settings = VariedSettings(choices.results.configurations.map(\.settings))
    guard let disk = settings.paths.firstIndex(where: { $0.hasPrefix("cdn.") && $0.hasSuffix(".disk") }),
      settings.paths.contains(where: { $0.hasSuffix(".policy") })
    else {
      charts = []
      return
    }
    let tier = String(settings.paths[disk].split(separator: ".")[1])
    let sizes = settings.values.map { Double((try? Quantity.bytes($0[disk])) ?? 0) }
    let (unit, unitBytes) = (sizes.max() ?? 0) >= 1e12 ? ("TB", 1e12) : ("GB", 1e9)
    // A line is all that is varied besides the disk.
    let names = settings.names.map {
      $0.enumerated().filter { $0.offset != disk }.map(\.element).joined(separator: " ")
    }
    let lines = names.enumerated().filter { names.firstIndex(of: $1) == $0 }.map(\.element)

    func chart(_ title: String, _ metric: String, factor: Double, y: ChartAxis) -> LineChart? {
      let known = Metrics.all.first { $0.name == metric && choices.results.contains($0) }
      guard let means = known.map(choices.figures(of:)) else { return nil }
      let series = lines.map { line in
        let members = names.indices.filter { names[$0] == line }.sorted { sizes[$0] < sizes[$1] }
        return LineChart.Series(line, members.map { ChartPoint(sizes[$0] / unitBytes, means[$0] * factor) })
      }
      return LineChart(title, x: ChartAxis("\(tier) disk", unit: unit, includesZero: false), y: y, series: series)
    }
    let hits = chart(
      "Byte hit ratio by disk size", tier == "edge" ? "byte_hit_ratio" : "\(tier)_byte_hit_ratio", factor: 100,
      y: ChartAxis("\(tier) byte hit ratio", unit: "%", includesZero: false))
    let origin = chart(
      "Origin traffic by disk size", "origin_bytes", factor: 1e-9, y: ChartAxis("origin traffic", unit: "GB"))
    let cost = chart(
      "Monthly cost by disk size", "cost_per_month", factor: 1,
      y: ChartAxis("cost per month", unit: choices.results.currency.symbol, includesZero: false))
    charts = [("cost-by-disk", cost), ("byte-hit-ratio-by-disk", hits), ("origin-traffic-by-disk", origin)].compactMap {
      name, chart in
      chart.map { (name, $0) }
    }
  }
}
