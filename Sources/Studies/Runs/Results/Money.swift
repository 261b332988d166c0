package import Findings
package import Reporting
package import Scenarios
import TextFormats

extension Currency {
  private static let moneyKeys = Set(Metrics.all.filter { $0.unit == "$" }.map { ResultFolder.Key($0) })

  package init(of scenario: Scenario) { self.init(scenario.cdn.prices.currency) }

  /// Runs have their currency as the unit of their costs.
  package init(of runs: [Replication]) {
    let cost = runs.lazy.flatMap(\.summary).first { Self.moneyKeys.contains(ResultFolder.Key($0)) }
    self.init(cost?.unit ?? "$")
  }

  package init(of table: FigureTable) {
    self.init(table.figures.first { Self.moneyKeys.contains($0.key) }?.unit ?? "$")
  }

  /// Throws `InputError` if the bills of the folders have different currencies.
  package init(commonTo folders: [ResultFolder]) throws {
    let units = folders.compactMap { folder in
      folder.figures[ResultFolder.Key(Metrics.monthlyCost.total)].map { (source: folder.path, currency: $0.unit) }
    }
    try Self.checkSame(units)
    self.init(units.first?.currency ?? "$")
  }

  package static func checkSame(_ all: [(source: String, currency: String)]) throws {
    guard let other = all.first(where: { $0.currency != all[0].currency }) else { return }
    throw InputError(
      InputPlace(source: other.source, path: "cdn.prices.currency"),
      "costs in \(other.currency) cannot be compared with costs in \(all[0].currency), because nothing is converted")
  }
}

extension Metric {
  /// The monthly costs that no traffic changes, and those that misses and fills cause.
  package static let fixedCosts = costs(.storage, .servers, .ports, .fixed, .encoding, .originStorage)
  package static let upstreamCosts = costs(.midgress, .fill, .diskWrites, .backbone, .originTransit)

  package static func costs(_ parts: CostPart...) -> [Metric] { parts.compactMap(MonthlyCostMetrics.metric(of:)) }
}

extension Replication {
  private static let costNames = Set(
    Metrics.all.filter { $0.unit == "$" && ![Metrics.today.bill, Metrics.cost.perViewerHour].contains($0) }.map(\.name))

  /// What stands for a metric that the run lacks: 0 for a cost that its bill does not have, and otherwise NaN.
  package func absentValue(of metric: String) -> Double {
    Self.costNames.contains(metric) && value(Metrics.monthlyCost.total)?.isFinite == true ? 0 : .nan
  }
}
