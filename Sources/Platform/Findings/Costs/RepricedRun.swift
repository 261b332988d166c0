package import PlatformCore
package import Scenarios

/// The figures of a run that depend on prices, made from its stored traffic.
package struct RepricedRun {
  /// bill.csv.
  package let billTable: ComponentTable
  /// The column `cost_usd` of cdn.csv, by tier and entity.
  package let costsByCache: [[String]: Double]
  /// The column `deviation` of subsamples.csv, by metric and subsample.
  package private(set) var deviations: [[String]: Double] = [:]
  private let totals: [MetricRow]
  /// The priced values among the other rows of summary.csv, by metric and entity.
  private var values: [[String]: Double] = [:]

  /// `nil` if the scenario's contracts need a quantity that is not stored.
  ///
  /// - Parameter scenario: it equals that of the run in `withoutPrices`.
  package init?(_ quantities: TrafficQuantities, for scenario: Scenario, catalog: @autoclosure () -> Catalog) {
    let known = BilledTraffic.Known(quantities)
    let scenario = scenario.runsCachesOnly ? scenario.withoutOmissions : scenario
    self.init(
      Billing(
        scenario: scenario, traffic: BilledTraffic(known: known, topology: Topology(scenario), run: nil),
        media: BilledMedia(scenario, catalog: catalog()), keptShare: PlatformScale(scenario: scenario).keptShare))
    guard known.isSufficient else { return nil }
  }

  init(_ billing: Billing) {
    let bill = billing.bill
    billTable = billing.table(of: bill)
    costsByCache = billing.costsByCache(bill)
    totals = billing.totalRows(bill).map { $0.inCurrency(billing.scenario.cdn.prices.currency) }
    var rows = billing.capacityRows + billing.contractRows(bill) + billing.providerRows(bill, at: nil)
    for link in billing.topology.providerLinks { rows += billing.providerRows(bill, at: link) }
    for row in rows { values[[row.metric, row.entity]] = row.value }
    for side in TitleSide.allCases {
      values[[Metrics.titleSides.cost.name, side.name]] = billing.scenario.titleRouting.map {
        billing.monthlyCost(of: side, $0, bill)
      }
    }
    for (metric, costs) in billing.subsampleCosts(bill) {
      for (number, value) in PlatformResults.deviations(of: costs).enumerated() {
        deviations[[metric.name, "\(number)"]] = value
      }
    }
  }

  /// The rows of summary.csv, from those of the run at its earlier prices.
  package func summary(replacing earlier: [MetricRow]) -> [MetricRow] {
    func isTotal(_ row: MetricRow) -> Bool { Billing.totalMetrics.contains("\(row.component).\(row.metric)") }
    var rows = earlier.filter { !isTotal($0) }
    for (index, row) in rows.enumerated() { rows[index].value = values[[row.metric, row.entity]] ?? row.value }
    rows.insert(contentsOf: totals, at: earlier.firstIndex(where: isTotal) ?? rows.count)
    return rows
  }
}
