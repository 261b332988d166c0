// Every figure of a run's tables that depends on a price is made here, so that `RepricedRun` can replace them all.

import CDNModel
import PlatformCore
import Scenarios

extension Billing {
  var bill: DeliveryBill {
    DeliveryBill(
      lines: lines, unpriced: unpriced, isAssumed: scenario.cdn.prices.areAssumed, volume: traffic.volume,
      hours: traffic.seconds / 3_600, earlierFillBytes: Int64(traffic.earlierFillBytes), basis: traffic.basis,
      keptShare: keptShare, isInDollars: scenario.cdn.prices.isInDollars)
  }

  /// The metrics of `totalRows`; which of them a run has depends on its prices.
  static let totalMetrics = Set(
    [
      Metrics.monthlyCost.all, Metrics.cost.all, Metrics.investment.all, Metrics.prices.all, Metrics.unpriced.all,
      Metrics.unpricedOverloads.all, Metrics.unused.all,
    ].joined().map(\.fullName))

  func totalRows(_ bill: DeliveryBill) -> [MetricRow] {
    Metrics.monthlyCost.rows(of: bill, in: .summary) + Metrics.cost.rows(of: bill, in: .summary) + priceRows(bill)
      + unusedRows(bill)
  }

  /// Rows of summary.csv: the investment, the cost per GB, the monthly bill by price, and what has no price.
  private func priceRows(_ bill: DeliveryBill) -> [MetricRow] {
    let gigabytes = gigabytes(.sent, of: Array(topology.places))
    let investment = Investment(lines: bill.lines, costPerGB: gigabytes > 0 ? bill.lines.month / gigabytes : .nan)
    var rows = Metrics.investment.rows(of: investment, in: .summary)
    let plan = capacityPlan
    let additions = Dictionary(grouping: lines(of: plan), by: \.name)
    var byName = Dictionary(grouping: bill.lines.filter { $0.price > 0 }, by: \.name)
    for name in bill.lines.map(\.name) {
      guard let lines = byName.removeValue(forKey: name) else { continue }
      let price = PriceLine(lines: lines, additions: additions[name] ?? [], isAssumed: bill.isAssumed)
      rows += Metrics.prices.rows(of: price, entity: name.entity, in: .eachSummary)
    }
    rows += unpricedOverloadRows(plan)
    return rows + bill.unpriced.flatMap { Metrics.unpriced.rows(of: $0.gigabytes, entity: $0.words, in: .eachSummary) }
  }

  /// bill.csv: the lines that cost something, and the traffic that has no price.
  func table(of bill: DeliveryBill) -> ComponentTable {
    let currency = scenario.cdn.prices.currency
    let lines = bill.lines.flatMap(\.splitByUse).filter { $0.month > 0 || $0.period > 0 }
    var rows = lines.map { line -> [ComponentTable.Field] in
      let words = line.name.words
      let item = line.unusedQuantity > 0 ? "unused commitment for \(words.subject)" : words.subject
      let key = line.name.key + (line.tier.map { ".\($0.number).price" } ?? "")
      return [
        .text(line.part.rawValue), .text(item), .number(line.tier?.aboveGB), .number(line.quantity),
        .number(line.price), .text("\(currency) " + (line.tier == nil ? words.unit : "per GB")),
        .number(line.lifetimeMonths),
        .number(line.month), .number(line.period), .text(key),
        .text(line.isDefault ? "default" : bill.isAssumed ? "assumed" : "given"),
      ]
    }
    rows += bill.unpriced.map { words, gigabytes -> [ComponentTable.Field] in
      [
        .text(""), .text(words), .number(nil), .number(gigabytes), .number(0), .text("\(currency) per GB"),
        .number(nil),
        .number(0), .number(0), .text(""), .text("missing"),
      ]
    }
    return ComponentTable(.bill, rows: rows)
  }

  var capacityRows: [MetricRow] {
    Metrics.capacity.rows(of: capacityPlan, in: .summary)
      + Metrics.heldBack.rows(of: costOfHeldBackTraffic, in: .summary)
  }

  /// The bills of all providers together, or of the one with a link.
  func providerRows(_ bill: DeliveryBill, at link: Int?) -> [MetricRow] {
    let lines = (link.map(topology.contracts(at:)) ?? Array(topology.providers)).flatMap(bill.lines(ofContract:))
    return Metrics.providerBills.rows(
      of: lines, entity: link.map { topology.links[$0].name } ?? "all", in: link == nil ? .summary : .eachSummary)
  }

  /// The cost of the measured period at the own sites, and under each other contract, if there are any.
  func contractRows(_ bill: DeliveryBill) -> [MetricRow] {
    let links = topology.shared.filter { !bill.lines(ofContract: $0).isEmpty } + topology.providers
    guard !links.isEmpty else { return [] }
    let own = bill.period.sum(
      of: CostPart.allCases.filter { ![.sharedLinks, .overflow, .originDelivery].contains($0) })
    let costs = [("own sites", own)] + links.map { (topology.links[$0].name, bill.lines(ofContract: $0).period) }
    return costs.flatMap { Metrics.providerCost.rows(of: $1, entity: $0, in: .eachSummary) }
  }

  /// The providers that serve a side of `cdn.hot_titles`; the overflow of the edge belongs to its side.
  func providers(of side: TitleSide, _ settings: HotTitleSettings) -> [Int] {
    zip(topology.providers, scenario.providerPoints.map(\.provider.name)).filter { _, name in
      settings[side] == HotTitleSettings.edge ? name != settings.hot && name != settings.rest : name == settings[side]
    }.map(\.0)
  }

  func monthlyCost(of side: TitleSide, _ settings: HotTitleSettings, _ bill: DeliveryBill) -> Double {
    let edge = settings[side] == HotTitleSettings.edge ? bill.month.sum(of: Self.edgeParts) : 0
    return providers(of: side, settings).reduce(edge) { $0 + bill.lines(ofContract: $1).month }
  }

  /// The parts of the bill that the platform's own CDN causes.
  private static let edgeParts: [CostPart] = [
    .egress, .midgress, .fill, .storage, .diskWrites, .servers, .ports, .peering, .backbone, .sharedLinks,
  ]

  /// The costs of each subsample, to first order.
  func subsampleCosts(_ bill: DeliveryBill) -> [(metric: Metric, values: [Double])] {
    let (played, fetched, fromOrigin) = traffic.subsampleFactors
    let edgeBytes = traffic.measuredBytes(.fetched)[topology.sites].reduce(0, +)
    let edgeShare = edgeBytes / Double(max(1, bill.volume.midgressBytes))
    func spread(_ costs: Costs) -> [Double] {
      let midgress = costs[.midgress] ?? 0
      let delivery = costs.sum(of: [.egress, .peering, .sharedLinks, .overflow])
      let misses = midgress * edgeShare + costs.sum(of: [.diskWrites, .backbone])
      let origin = midgress * (1 - edgeShare) + costs.sum(of: [.originTransit])
      return played.indices.map { group -> Double in
        delivery * played[group] + misses * fetched[group] + origin * fromOrigin[group]
      }
    }
    let costs = spread(bill.period)
    return [
      (Metrics.monthlyCost.total, spread(bill.month)), (Metrics.cost.total, costs),
      (Metrics.cost.perViewerHour, costs.map { $0 / bill.volume.deliveredHours }),
    ]
  }

  /// The cost of the measured period by the tier and the entity of cdn.csv.
  func costsByCache(_ bill: DeliveryBill) -> [[String]: Double] {
    let costs = bill.periodByLink(count: topology.links.count)
    let tiers = [
      ("edge", topology.sites), ("provider", topology.providers), ("regional", topology.regionals),
      ("shield", topology.regionals.upperBound..<topology.origin), ("origin", topology.origin..<topology.origin + 1),
    ]
    var found: [[String]: Double] = [:]
    for (tier, links) in tiers {
      found[[tier, "all"]] = costs[links].reduce(0, +)
      for link in links { found[[tier, topology.links[link].name]] = costs[link] }
    }
    return found
  }
}

extension MetricRow {
  /// Metrics declare money as `$`; their rows have the scenario's currency.
  func inCurrency(_ currency: String) -> MetricRow {
    guard unit.hasPrefix("$") else { return self }
    return MetricRow(
      component: component, entity: entity, metric: metric, unit: currency + unit.dropFirst(), value: value)
  }
}
