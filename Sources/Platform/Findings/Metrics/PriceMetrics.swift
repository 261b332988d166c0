/// The lines of the bill that are proportional to one price of a scenario.
package struct PriceLine: Sendable {
  let lines: [BillLine]
  /// What the capacity plan would add to them.
  let additions: [BillLine]
  /// Whether the scenario marks all prices as assumptions.
  let isAssumed: Bool
}

/// The monthly bill by price; the lines add up to `cost_per_month`, so other prices need no new run.
package struct PriceMetrics: MetricGroup {
  package typealias Subject = PriceLine

  package let price = Measure<PriceLine>(
    "price", "a price, by scenario key; of volume tiers, the highest", in: .eachSummary
  ) { $0.lines.reduce(0) { max($0, $1.price) } }
  package let monthly = Measure<PriceLine>(
    "price_per_month", "part of the monthly cost that is proportional to a price", unit: "$", in: .eachSummary
  ) { $0.lines.month }
  package let purchase = Measure<PriceLine>(
    "price_investment", "part of the investment that is proportional to a price", unit: "$", in: .eachSummary,
    when: { $0.lines.investment > 0 }
  ) { $0.lines.investment }
  package let addedMonthly = Measure<PriceLine>(
    "price_add_per_month", "part of capacity_add_cost_per_month that is proportional to a price", unit: "$",
    in: .eachSummary, .namesParts
  ) { $0.additions.month }
  package let isAssumed = Measure<PriceLine>(
    "price_assumed", "whether a price is a default, or marked as assumed", in: .eachSummary,
    when: { $0.isAssumed || $0.lines[0].isDefault }
  ) { _ in 1 }
  package let isDefault = Measure<PriceLine>(
    "price_default", "whether a price has its default value", in: .eachSummary,
    when: { $0.lines[0].isDefault }
  ) { _ in 1 }
}

/// The traffic that no price of the scenario applies to.
package struct UnpricedMetrics: MetricGroup {
  package typealias Subject = Double

  package let bytes = Measure<Double>(
    "unpriced_bytes_per_month", "monthly traffic of the whole platform that costs nothing, by kind", unit: "bytes",
    in: .eachSummary, .namesParts
  ) { $0 * 1e9 }
}

/// The resources over their limit that no price of the scenario applies to.
package struct UnpricedOverloadMetrics: MetricGroup {
  package typealias Subject = Double

  package let use = Measure<Double>(
    "unpriced_overload_utilisation",
    "peak utilisation of an overloaded resource without a price, by tier, kind and name",
    in: .eachSummary, .namesParts
  ) { $0 }
}

/// What is paid for and carries nothing.
package struct UnusedMetrics: MetricGroup {
  package typealias Subject = Double

  package let monthly = Measure<Double>(
    "unused_per_month", "monthly cost of a site, tier or vendor that carries nothing, by name and cause", unit: "$",
    in: .eachSummary, .namesParts, .line(.warning, "{} a month for no traffic at {where}")
  ) { $0 }
}

/// What the whole platform costs to buy, and for each GB.
package struct Investment: Sendable {
  let lines: [BillLine]
  let costPerGB: Double
}

package struct InvestmentMetrics: MetricGroup {
  package typealias Subject = Investment

  package let perGB = Measure<Investment>(
    "cost_per_gb", "monthly cost per GB delivered to viewers", unit: "$/GB", better: .less
  ) { $0.costPerGB }
  package let total = Measure<Investment>(
    "investment", "purchase price of the whole platform", unit: "$", better: .less
  ) { $0.lines.investment }
  package let writeOff = Measure<Investment>(
    "write_off_per_month", "part of the monthly cost that writes off the investment", unit: "$"
  ) { $0.lines.filter { $0.lifetimeMonths != nil }.month }
}
