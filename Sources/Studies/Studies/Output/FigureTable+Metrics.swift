import Findings
import Reporting

extension FigureTable {
  /// The entities that have a metric.
  func entities(_ metric: Metric) -> [String] { entities(component: metric.component, metric: metric.name) }
}
