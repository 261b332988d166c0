import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

extension CompareStudy {
  /// Makes this a comparison with `--shadow`: all designs become cache runs, and the baseline is also played.
  package mutating func useShadows() throws {
    guard configurations[baseline].file.scenario.kind == .platform else {
      throw InputError(InputPlace(source: "--shadow"), "a cluster-only scenario has no caches")
    }
    guard !configurations[baseline].file.scenario.runsCachesOnly else { return }
    playedBaseline = configurations[baseline]
    original = try original?.with([.shadow])
    configurations = try Self.sharingRates(configurations.map { $0.with(try $0.file.with([.shadow])) })
  }
}

extension Replication {
  /// Whether viewers were played for it.
  var hasViewerMetrics: Bool { value(Metrics.viewers.leftAtStartup) != nil }

  /// The cache run of a design, with the metrics and tables that only a played run of it has.
  func adding(played: Replication) -> Replication {
    func missing(_ rows: [MetricRow], in own: [MetricRow]) -> [MetricRow] {
      let known = Set(own.map { [$0.component, $0.metric] })
      return rows.filter { !known.contains([$0.component, $0.metric]) }
    }
    var both = self
    both.events = played.events
    both.summary.removeAll {
      $0.component == Metrics.engine.shadow.component && $0.metric == Metrics.engine.shadow.name
    }
    both.summary += missing(played.summary, in: summary)
    let byTime = Dictionary(grouping: timeseries + missing(played.timeseries, in: timeseries)) { $0.timeS ?? 0 }
    both.timeseries = byTime.keys.sorted().flatMap { byTime[$0] ?? [] }
    // Subsamples give intervals only if all designs have the same ones.
    for table in played.tables where table.name != PlatformResults.subsampleTableName {
      if let own = both.tables.firstIndex(where: { $0.name == table.name }) {
        if table.name == "sessions" { both.tables[own] = table }
      } else {
        both.tables.append(table)
      }
    }
    return both
  }
}
