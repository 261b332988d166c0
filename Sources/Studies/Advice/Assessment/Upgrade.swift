import Findings
import Reporting
package import Runs
import SimEngine

/// What a design that is over a limit has to buy.
package struct Upgrade {
  /// The exceeded limits, in words.
  package let limit: String
  /// `nil` if the capacity plan has nothing for them, as for an origin link that the scenario does not state.
  package let purchase: Purchase?
  /// The kinds of resources that are over their limit and have no price, such as `edge server`, with their utilisation.
  let unpriced: [String: Double]

  /// The monthly cost of the traffic that the added links would carry; full links keep it out of the bill.
  private let traffic: (monthly: Double, text: String)

  /// A purchase is sized for this utilisation, so it also carries a somewhat higher load.
  private static let plannedUtilisation = 0.8

  private static let utilisations: [(resource: CapacityPlan.Resource, metric: Metric)] = [
    (.server, Metrics.hardware.serverUse), (.disk, Metrics.hardware.writeUse), (.link, Metrics.cacheRuns.overload),
  ]

  /// `nil` if the runs stay within all limits.
  ///
  /// - Parameters:
  ///   - toleratesFailures: whether links may be overloaded by the scenario's failures.
  ///   - hasPrices: `false` if no resource counts as priced.
  package init?(for runs: [Replication], toleratesFailures: Bool = false, hasPrices: Bool = true) {
    let sparesLinks = toleratesFailures && runs.allSatisfy { $0.value(Metrics.cacheRuns.normallyOverloadedLinks) == 0 }
    let exceeded = Self.utilisations.filter { resource, metric in
      !(resource == .link && sparesLinks) && Estimate(known: runs.compactMap { $0.value(metric) }).mean > 1
    }
    guard !exceeded.isEmpty else { return nil }
    let figures = MetricSummary(runs)
    let link = figures.phrase("link at {} of its capacity ({where})", Metrics.cacheRuns.overload)
    limit = (PlatformLimit.exceededRatings(figures) + [link].compactMap(\.self)).joined(separator: ", ")
    purchase = Purchase(for: runs)
    let heldBack = exceeded.contains { $0.resource == .link } ? figures.mean(Metrics.heldBack.monthly) ?? 0 : 0
    let isShown = heldBack > Tolerance.bill.amount(at: figures.mean(Metrics.monthlyCost.total) ?? 0)
    traffic = isShown ? (heldBack, ", and \(figures.currency.text(heldBack)) for the traffic that then fits") : (0, "")
    let costsMoney = hasPrices && purchase?.price != nil
    let overloads = exceeded.flatMap { resource, metric -> [(String, Double)] in
      let kinds = Self.unpricedKinds(of: resource, measuredBy: metric, in: figures)
      let utilisation = Estimate(known: runs.compactMap { $0.value(metric) }).mean
      return kinds.isEmpty && !costsMoney ? [(resource.rawValue, utilisation)] : kinds
    }
    unpriced = Dictionary(overloads, uniquingKeysWith: max)
  }

  /// Whether a part without a price is one that another upgrade lacks, or has too little of.
  func needsMoreUnpriced(than other: Upgrade?) -> Bool {
    unpriced.contains { kind, utilisation in utilisation * Self.plannedUtilisation > other?.unpriced[kind] ?? 0 }
  }

  /// The sites of a tier are one kind, because chance decides which is busiest; each vendor is its own.
  private static func unpricedKinds(
    of resource: CapacityPlan.Resource, measuredBy metric: Metric, in figures: MetricSummary
  ) -> [(String, Double)] {
    figures.parts(Metrics.unpricedOverloads.use).compactMap { entity, _ in
      guard let match = entity.wholeMatch(of: #/(?s)(?<tier>[a-z]+) (?<resource>[a-z]+) (?<name>.*)/#),
        match.resource == resource.rawValue, let utilisation = figures.mean(metric, entity: String(match.name)),
        utilisation > 1
      else { return nil }
      return (match.tier == "provider" ? entity : "\(match.tier) \(match.resource)", utilisation)
    }
  }

  /// The monthly cost of the parts that have a price, and of the traffic that they let through.
  package var monthly: Double { (purchase?.monthly ?? 0) + traffic.monthly }

  /// The bills of some runs with this upgrade; a run in which full links held back more traffic pays more for it.
  func added(to bills: [Double], of runs: [Replication]) -> [Double] {
    // A single run has a bill for each subsample of the segments, and they share its traffic.
    guard traffic.monthly > 0, bills.count <= runs.count else { return bills.map { $0 + monthly } }
    let own = runs.prefix(bills.count).map { $0.value(Metrics.heldBack.monthly) ?? 0 }
    let mean = own.reduce(0, +) / Double(max(1, own.count))
    return zip(bills, own).map { $0 + monthly + ($1 - mean) }
  }

  /// `2 servers`.
  package var items: String { purchase?.items() ?? "capacity for the \(limit)" }

  /// `2 servers for $900 a month`.
  package var order: String {
    guard let price = purchase?.price else { return "\(items) (no price given)" }
    return "\(items) for \(unpriced.isEmpty ? "" : "at least ")\(price)\(traffic.text)"
  }

  /// The limits, and what to buy.
  package var text: String { purchase == nil ? limit : "\(limit); add \(order)" }
}
