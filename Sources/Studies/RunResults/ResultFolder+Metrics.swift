package import Findings
package import Reporting

extension ResultFolder.Key {
  /// A metric of the whole platform, or of one of its parts.
  package init(_ metric: Metric, entity: String = "all") {
    self.init(component: metric.component, entity: entity, metric: metric.name)
  }

  package init(_ row: MetricRow) { self.init(component: row.component, entity: row.entity, metric: row.metric) }
}
