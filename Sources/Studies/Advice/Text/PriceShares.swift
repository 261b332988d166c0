import Findings
import Runs
import Scenarios

/// The prices of a bill, each with its share of the monthly cost.
struct PriceShares {
  struct Item {
    let key: String
    let price: Double
    let share: Double
    let isAssumed: Bool
    let isDefault: Bool

    func has(_ names: String...) -> Bool { has(names) }
    func has(_ names: [String]) -> Bool { key.split(separator: ".").contains { names.contains(String($0)) } }
  }

  let total: Double
  let prices: [Item]

  init(_ figures: MetricSummary) {
    let (metrics, total) = (Metrics.prices, figures.mean(Metrics.monthlyCost.total) ?? 0)
    self.total = total
    prices = figures.parts(metrics.monthly).map { entity, dollars in
      Item(
        key: PriceName(entity: entity).key, price: figures.mean(metrics.price, entity: entity) ?? 0,
        share: total > 0 ? dollars / total : 0, isAssumed: figures.mean(metrics.isAssumed, entity: entity) != nil,
        isDefault: figures.mean(metrics.isDefault, entity: entity) != nil)
    }
  }

  /// The share of the prices whose keys contain any of some names.
  func share(of names: String...) -> Double { prices.reduce(0) { $0 + ($1.has(names) ? $1.share : 0) } }
}
