import Findings
import PageLayout
import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

/// Timelines of groups of sites: those of a failure against the rest, and any region or site that the reader chooses.
struct SiteTimelines {
  private struct Strip {
    let title: String
    let unit: String
    /// Whether the values of sites add up.
    let isSum: Bool
    let values: ([String]) -> [Double]
  }

  private let strips: [Strip]
  private let times: [Double]
  private let sites: [String]
  private let axis: ChartAxis
  private let spans: [LineChart.Span]

  private static let (mostSites, mostRegions) = (300, 100)
  /// A failure is shown with so many times its length before and after it, and with at least so many windows.
  private static let (margin, leastWindows) = (3.0, 30.0)

  /// `nil` unless the folder has the series of several sites.
  init?(_ folder: ResultFolder, runs: [Int], axis: ChartAxis, spans: [LineChart.Span]) {
    func curves(_ metric: Metric, times: [Double]? = nil) -> SiteCurves? {
      SiteCurves(folder, component: metric.component, metric: metric.name, runs: runs, times: times)
    }
    guard let traffic = curves(Metrics.edgeLinks.traffic), traffic.sites.count > 1 else { return nil }
    let viewers = curves(Metrics.viewers.concurrency, times: traffic.times)
    let all = [
      viewers.map { Strip(title: "Viewers", unit: "", isSum: true, values: $0.sum) }
        ?? Strip(title: "Traffic", unit: "Gbit/s", isSum: true, values: traffic.sum),
      curves(Metrics.edgeLinks.use, times: traffic.times).map { use in
        Strip(title: "Utilisation of the busiest link", unit: "%", isSum: false) {
          use.maximum(of: $0).map { 100 * $0 }
        }
      },
      curves(Metrics.edge.byteHitRatio, times: traffic.times).map { hits in
        Strip(title: "Byte hit ratio", unit: "%", isSum: false) {
          hits.mean(of: $0, weightedBy: traffic).map { 100 * $0 }
        }
      },
    ]
    strips = all.compactMap(\.self)
    times = traffic.times
    sites = traffic.sites
    self.axis = axis
    self.spans = spans
  }

  /// The sites of a failure, those that took their viewers, and the rest; `nil` if it hit all sites.
  func chart(of failure: FailureOutcome) -> TimelineChart? {
    guard let hit = failure.sites, !hit.names.isEmpty else { return nil }
    let taken = Set(hit.names + (failure.receivers?.names ?? []))
    let rest = FailureOutcome.Sites(names: sites.filter { !taken.contains($0) })
    let groups = [
      (hit, failure.kind == "edge-site" ? "failed" : "affected", 1), (failure.receivers, "took over", 2),
      (rest, "the rest", 0),
    ].compactMap { sites, role, style in
      sites.flatMap { $0.names.isEmpty ? nil : (name: "\(role): \($0.text().shortened(to: 28))", $0.names, style) }
    }
    let window = (times[times.count - 1] - times[0]) / Double(times.count - 1)
    let reach = max(Self.margin * (failure.period.upperBound - failure.period.lowerBound), Self.leastWindows * window)
    let shown = times.indices.filter {
      failure.period.lowerBound - reach...failure.period.upperBound + reach ~= times[$0]
    }
    let charts = strips.map { strip in
      let lines = groups.map { name, members, style in
        let (values, count) = (strip.values(members), strip.isSum ? Double(members.count) : 1)
        var line = LineChart.Series(name, windows: shown.map { ChartPoint(times[$0], values[$0] / count) })
        line.style = style
        return line
      }
      return chart(strip, title: strip.title + (strip.isSum ? " per site" : ""), x: axis, lines)
    }
    return TimelineChart("The affected sites and the rest", charts: charts)
  }

  /// - Parameter audience: the rows of audience.csv, which give the region of each site.
  func menu(audience: [TableRecord]) -> PlaceMenu {
    func place(_ name: String, _ members: [String]) -> PlaceMenu.Place {
      .init(name, curves: strips.map { $0.values(members) })
    }
    let regions = audience.filter { $0["level"] == "site" && !$0["region"].isEmpty }.grouped(by: "region")
      .prefix(Self.mostRegions).map { rows in place(rows[0]["region"], rows.map { $0["entity"] }.withoutRepeats) }
    var whole = axis
    whole.range = LineChart.Series.start(ofWindowsEnding: times)...times[times.count - 1]
    return PlaceMenu(
      strips: strips.map { chart($0, title: $0.title, x: whole, []) },
      groups: [
        ("Regions", regions),
        (
          sites.count > Self.mostSites ? "The first sites" : "Sites",
          sites.prefix(Self.mostSites).map { place($0, [$0]) }
        ),
      ])
  }

  private func chart(_ strip: Strip, title: String, x: ChartAxis, _ lines: [LineChart.Series]) -> LineChart {
    LineChart(title, x: x, y: ChartAxis(title, unit: strip.unit), series: lines, spans: spans)
  }
}
