package import Findings
import Reporting

extension FigureTable {
  /// The entities that have a metric.
  package func entities(_ metric: Metric) -> [String] { entities(component: metric.component, metric: metric.name) }
}
