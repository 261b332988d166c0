package import Findings

/// A metric of the whole platform, as summary.csv names it.
package struct PlatformMetric: Hashable {
  package let component: String
  package let metric: String
  package let unit: String

  package init(_ row: MetricRow) {
    component = row.component
    metric = row.metric
    unit = row.unit
  }

  /// Those of any run, in the order in which the runs list them: a run may lack a component that another one has.
  package static func all(in runs: [Replication]) -> [PlatformMetric] {
    var metrics: [PlatformMetric] = []
    var listed: Set<PlatformMetric> = []
    for run in runs {
      for row in run.summary where row.entity == "all" {
        let metric = PlatformMetric(row)
        if listed.insert(metric).inserted { metrics.append(metric) }
      }
    }
    return metrics
  }
}

extension Replication {
  package var platformValues: [PlatformMetric: Double] {
    var values: [PlatformMetric: Double] = [:]
    for row in summary where row.entity == "all" { values[PlatformMetric(row)] = row.value }
    return values
  }
}
