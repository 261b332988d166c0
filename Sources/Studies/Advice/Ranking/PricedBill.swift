package import Findings
import Runs
import SimEngine

/// A price of a scenario; the same key with another value, in another scenario, is another price.
package struct Price: Hashable {
  /// The entity of the metric `price`: the key, and after a space the name of a provider or link.
  package let name: String
  package let value: Double
  package let isAssumed: Bool

  package static func == (one: Price, other: Price) -> Bool { one.name == other.name && one.value == other.value }
  package func hash(into hasher: inout Hasher) { hasher.combine(name) }

  package var key: String { PriceName(entity: name).key }
  /// What is paid for, and by what unit.
  package var words: (subject: String, unit: String) { PriceName(entity: name).words }
}

/// The mean monthly bill of some replications and the upgrade that they need, by price.
package struct PricedBill {
  /// In the order of their names.
  package let prices: [Price]
  private var monthlyByPrice: [Price: Double] = [:]
  private var purchases: [String: Double] = [:]
  private let runs: ArraySlice<Replication>
  let upgrade: Upgrade?
  /// The amount in the ranking of a stored folder, where that differs from the runs.
  var stored: Double?
  /// The part of the upgrade's monthly cost that writes off its purchase.
  private var upgradeWriteOff = 0.0

  init(_ runs: ArraySlice<Replication>, with upgrade: Upgrade? = nil) {
    self.upgrade = upgrade
    self.runs = runs
    func byEntity(_ metric: Metric) -> [String: [Double]] {
      let rows = runs.flatMap { $0.summary.finiteRows(named: metric.name) }
      return Dictionary(grouping: rows, by: \.entity).mapValues { $0.map(\.value) }
    }
    let assumed = byEntity(Metrics.prices.isAssumed)
    let monthly = byEntity(Metrics.prices.monthly)
    prices = byEntity(Metrics.prices.price).map { Price(name: $0, value: $1[0], isAssumed: assumed[$0] != nil) }
      .sorted { $0.name < $1.name }
    for price in prices { monthlyByPrice[price] = Estimate(known: monthly[price.name] ?? [0]).mean }
    purchases = byEntity(Metrics.prices.purchase).mapValues { $0[0] }
    for price in prices {
      guard let added = upgrade?.purchase?.monthlyByPrice[price.name] else { continue }
      let present = self.monthly(price)
      monthlyByPrice[price] = present + added
      guard let bought = purchases[price.name], present > 0 else { continue }
      // New equipment is written off over as many months as the present one.
      purchases[price.name] = bought * (present + added) / present
      upgradeWriteOff += added
    }
  }

  /// NaN where the runs lack the metric.
  package func mean(_ metric: Metric) -> Double { Estimate(known: runs.compactMap { $0.value(metric) }).mean }
  /// Without the upgrade, and with it.
  package var billed: Double { stored ?? mean(Metrics.monthlyCost.total) }
  package var total: Double { billed + upgradeCost }
  package var upgradeCost: Double { upgrade?.monthly ?? 0 }
  /// The total for each delivered GB.
  package var perGB: Double { mean(Metrics.investment.perGB) * (billed > 0 ? total / billed : 1) }
  private var writeOff: Double { mean(Metrics.investment.writeOff) + upgradeWriteOff }
  package func monthly(_ price: Price) -> Double { monthlyByPrice[price] ?? 0 }

  /// What has to be bought to get here from another platform; equipment that is no longer needed is not sold.
  package func investment(from other: PricedBill) -> Double {
    prices.reduce(0) { $0 + max(0, purchases[$1.name, default: 0] - other.purchases[$1.name, default: 0]) }
  }

  /// The months until lower running costs have repaid that investment; `nil` if there is none, or if they never do.
  package func paybackMonths(from other: PricedBill) -> Double? {
    let saved = (other.total - other.writeOff) - (total - writeOff)
    let dollars = investment(from: other)
    return saved > 0 && dollars > 0 ? dollars / saved : nil
  }
}
