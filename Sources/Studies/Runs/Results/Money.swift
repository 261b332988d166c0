import Findings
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
