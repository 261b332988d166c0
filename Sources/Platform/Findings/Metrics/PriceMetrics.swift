/// One price of a scenario, and the part of the monthly bill that is proportional to it.
package struct PriceLine: Sendable {
  /// The scenario key, followed for the contract of a provider or a link by a space and that name.
  let name: String
  let price: Double
  /// Dollars a month, including the write-off of the purchase.
  let monthly: Double
  var purchase = 0.0
  var isAssumed = false
}

/// The monthly bill by price; the lines add up to `cost_per_month`, so other prices need no new run.
package struct PriceMetrics: MetricGroup {
  package typealias Subject = PriceLine

  package let price = Measure<PriceLine>(
    "price", "a price in dollars, by scenario key; of volume tiers, the highest", in: .eachSummary, .shadows
  ) { $0.price }
  package let monthly = Measure<PriceLine>(
    "price_per_month", "part of the monthly cost that is proportional to a price", unit: "$", in: .eachSummary, .shadows
  ) { $0.monthly }
  package let purchase = Measure<PriceLine>(
    "price_investment", "part of the investment that is proportional to a price", unit: "$", in: .eachSummary, .shadows,
    when: { $0.purchase > 0 }
  ) { $0.purchase }
  package let isAssumed = Measure<PriceLine>(
    "price_assumed", "whether a price is a default, or marked as assumed", in: .eachSummary, .shadows,
    when: { $0.isAssumed }
  ) { _ in 1 }
}

/// What the whole platform costs to buy, and for each GB.
package struct Investment: Sendable {
  let dollars: Double
  let lifetimeMonths: Double
  let costPerGB: Double
}

package struct InvestmentMetrics: MetricGroup {
  package typealias Subject = Investment

  package let perGB = Measure<Investment>(
    "cost_per_gb", "monthly cost per GB delivered to viewers", unit: "$/GB", better: .less, .shadows
  ) { $0.costPerGB }
  package let total = Measure<Investment>(
    "investment", "purchase price of the whole platform", unit: "$", better: .less, .shadows
  ) { $0.dollars }
  package let writeOff = Measure<Investment>(
    "write_off_per_month", "part of the monthly cost that writes off the investment", unit: "$", .shadows
  ) { $0.dollars / $0.lifetimeMonths }
}
