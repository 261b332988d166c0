import Findings
import Platform
package import Reporting
import Scenarios
import SimEngine

extension MonthLoad {
  /// That of a stored run.
  ///
  /// Before 0.10.0 there was no load.csv, so the busiest day of timeseries.csv stands in for it.
  package init(_ folder: ResultFolder, run: Int, timeline: ScenarioTimeline) throws {
    let stored = try folder.records(TableSchema.load.fileName, of: run)
    self.init(stored.isEmpty ? Self.simulatedDay(in: folder, run: run, timeline: timeline) : stored)
  }

  private static func simulatedDay(in folder: ResultFolder, run: Int, timeline: ScenarioTimeline) -> [TableRecord] {
    func points(_ metric: Metric, _ entity: String) -> [ChartPoint] {
      let series = folder.timeSeries(metric.component, metric.name, entity: entity)
      return series?.points[run].filter { $0.x > timeline.warmup && $0.x < latestSeconds } ?? []
    }
    let (sites, vendors) = (Metrics.edgeLinks, Metrics.providers)
    let all = (points(sites.traffic, "all") + points(vendors.traffic, "all")).filter(\.y.isFinite)
    let totals = Dictionary(all.map { ($0.x, $0.y) }, uniquingKeysWith: +)
    guard let peak = all.max(by: { totals[$0.x] ?? 0 < totals[$1.x] ?? 0 }) else { return [] }
    let day = timeline.calendar.day(around: .zero + .seconds(peak.x))
    func rows(_ kind: PlatformLink.Kind, _ entity: String, _ traffic: Metric, _ use: Metric) -> [TableRecord] {
      let sent = points(traffic, entity)
      let uses = Dictionary(points(use, entity).map { ($0.x, $0.y) }, uniquingKeysWith: max)
      return zip([timeline.warmup] + sent.map(\.x), sent).compactMap { start, point in
        guard day.contains(.zero + .seconds(start)) else { return nil }
        let capacity: Double = point.y / (uses[point.x] ?? .nan)
        return TableRecord([
          "start_s": "\(start)", "end_s": "\(point.x)", "kind": kind.rawValue, "entity": entity,
          Column.demand.rawValue: "\(point.y)", Column.capacity.rawValue: "\(capacity.rounded(toDigits: 4))",
        ])
      }
    }
    let names = folder.series.map(\.key).filter { $0.metric == vendors.traffic.name && $0.entity != "all" }
    return rows(.edge, "all", sites.traffic, sites.use)
      + names.flatMap { rows(.provider, $0.entity, vendors.traffic, vendors.use) }
  }
}
