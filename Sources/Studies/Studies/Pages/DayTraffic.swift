import Findings
import Reporting
import Runs

/// The measured traffic of a cache run's own sites and vendors, which it draws for one day.
struct DayTraffic {
  /// Gbit/s in each window; a capacity is NaN where it is unlimited or unknown.
  private typealias Carrier = (name: String, traffic: [Double], capacity: [Double])

  private let times: [Double]
  private var carriers: [Carrier] = []
  private let timeline: ScenarioTimeline

  private static let ownName = "own sites"
  private static let day = 86_400.0

  init(_ folder: ResultFolder, runs: [Int], timeline: ScenarioTimeline) {
    func points(_ metric: Metric, _ entity: String) -> [[ChartPoint]] {
      let series = folder.timeSeries(metric.component, metric.name, entity: entity)
      return runs.compactMap { series?.points[$0].filter { $0.x > timeline.warmup } }.filter { !$0.isEmpty }
    }
    let vendors = Metrics.providers
    let times = (points(Metrics.edgeLinks.traffic, "all") + points(vendors.traffic, "all")).first?.map(\.x) ?? []
    func means(_ metric: Metric, _ entity: String) -> [Double] {
      let all = points(metric, entity).filter { $0.count == times.count }
      return times.indices.map { index in all.reduce(0) { $0 + $1[index].y } / Double(all.count) }
    }
    // A vendor with a capacity has a series for its total, beside one for each contract.
    let whole = MetricSummary(folder: folder, runs: runs).parts(vendors.concurrencyPeak).map(\.entity)
    let listed = folder.series.map(\.key).filter { $0.metric == vendors.traffic.name }.map(\.entity)
    let names = listed.filter { name in
      name != "all" && (whole.contains(name) || !whole.contains { listed.contains($0) && name.hasPrefix("\($0) ") })
    }
    let sources =
      [("all", Metrics.edgeLinks.traffic, Metrics.edgeLinks.use)] + names.map { ($0, vendors.traffic, vendors.use) }
    for (entity, traffic, use) in sources {
      let sent = means(traffic, entity).map { $0.isFinite ? $0 : 0 }
      let capacity = zip(sent, means(use, entity)).map { ($0 / $1).rounded(toDigits: 4) }
      carriers.append((entity == "all" ? Self.ownName : entity, sent, capacity))
    }
    self.times = times
    self.timeline = timeline
  }

  private func total(at index: Int) -> Double { carriers.reduce(0) { $0 + $1.traffic[index] } }

  var peakTime: Double? { times.indices.max { total(at: $0) < total(at: $1) }.map { times[$0] } }

  /// The day that contains a time, and the two hours on each side of it; `nil` without traffic.
  func chart(_ title: String, around moment: Double) -> LineChart? {
    let midnight = moment - (timeline.startSeconds + moment).truncatingRemainder(dividingBy: Self.day)
    let range = min(midnight, moment - 7_200)...max(midnight + Self.day, moment + 7_200)
    let shown = times.indices.filter { range.contains(times[$0]) }
    let used = carriers.filter { carrier in shown.contains { carrier.traffic[$0] > 0 } }
    guard shown.count > 1, !used.isEmpty else { return nil }
    func series(_ name: String, _ value: (Int) -> Double) -> LineChart.Series {
      LineChart.Series(name, shown.map { ChartPoint(times[$0], value($0)) })
    }
    var chart = LineChart(
      title, x: timeline.chartAxis, y: ChartAxis("traffic", unit: "Gbit/s"),
      series: used.map { carrier in series(carrier.name) { carrier.traffic[$0] } }, isStacked: true)
    let hasOwn = used[0].name == Self.ownName
    var limits = hasOwn ? [series("own capacity") { used[0].capacity[$0] }] : []
    if used.count > limits.count {
      limits.append(series("total capacity") { index in used.reduce(0) { $0 + $1.capacity[index] } })
    }
    // A capacity far above the traffic would flatten the areas.
    let ceiling = 10 * chart.stackedPeak
    chart.limits = limits.filter { $0.points.contains { $0.y <= ceiling } }
    return chart
  }
}
