import Findings
import Reporting

extension FigureTable {
  /// The entities that have a metric.
  func entities(_ metric: Metric) -> [String] {
    figures.lazy.map(\.key).filter { $0.metric == metric.name && $0.component == metric.component }.map(\.entity)
  }
}
