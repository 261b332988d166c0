import CDNModel
import PlatformCore
import Scenarios

extension PlatformResults {
  /// Rows of summary.csv: the investment, the cost per GB, and the monthly bill by price.
  func priceRows(_ bill: DeliveryBill) -> [MetricRow] {
    let lines = (volumeLines(bill.month) + ownedLines + contractLines).filter { $0.price > 0 }
    let gigabytes = billingMonth.traffic(.sent, of: Array(topology.places)).gigabytes / scale.keptShare
    let investment = Investment(
      dollars: lines.reduce(0) { $0 + $1.purchase },
      lifetimeMonths: Double(scenario.cdn.prices.owned?.lifetimeMonths ?? 1),
      costPerGB: gigabytes > 0 ? bill.month.total / gigabytes : .nan)
    var rows = Metrics.investment.rows(of: investment, in: .summary)
    for var line in lines {
      if scenario.cdn.prices.areAssumed { line.isAssumed = true }
      rows += Metrics.prices.rows(of: line, entity: line.name, in: .eachSummary)
    }
    return rows
  }

  private func volumeLines(_ month: Costs) -> [PriceLine] {
    var month = month
    // Without a contract, the origin's viewers cost the price of egress.
    if scenario.cdn.origin.contract == nil { month[.egress] = month.sum(of: [.egress, .originDelivery]) }
    let settings = scenario.cdn.prices
    var keys: [(String, CostPart, KeyPath<PriceSettings, Double>)] = [
      ("egress_per_gb", .egress, \.egressPerGB), ("midgress_per_gb", .midgress, \.midgressPerGB),
      ("fill_per_gb", .fill, \.fillPerGB),
    ]
    if settings.owned?.diskPerTB == nil {
      keys.append(("storage_per_gb_month", .storage, \.storagePerGBMonth))
      keys.append(("disk_write_per_gb", .diskWrites, \.diskWritePerGB))
    }
    return keys.map { key, part, price in
      PriceLine(
        name: "cdn.prices.\(key)", price: settings[keyPath: price], monthly: month[part] ?? 0,
        isAssumed: settings[keyPath: price] == PriceSettings()[keyPath: price])
    }
  }

  private var ownedLines: [PriceLine] {
    guard let owned = scenario.cdn.prices.owned else { return [] }
    func line(_ key: String, _ price: Double, bought: Double = 0, monthly: Double = 0) -> PriceLine {
      PriceLine(
        name: "cdn.prices.owned.\(key)", price: price,
        monthly: price * (bought / Double(owned.lifetimeMonths) + monthly), purchase: price * bought)
    }
    let equipment = Equipment(platformOf: scenario)
    return [
      line("edge_server", owned.edgeServer, bought: equipment.edgeServers),
      line("regional_server", owned.regionalServer, bought: equipment.upstreamServers),
      line("server_month", owned.serverMonth, monthly: equipment.edgeServers + equipment.upstreamServers),
      line("disk_per_tb", owned.diskPerTB ?? 0, bought: equipment.diskBytes / 1e12),
      line("port_per_gbps", owned.portPerGbps, monthly: equipment.portGbps),
      line("fixed_month", owned.fixedMonth, monthly: 1),
      line("setup", owned.setup, bought: 1),
      line(
        "encoding_per_hour", owned.encodingPerHour, bought: media.catalogHours, monthly: media.releasedHoursPerMonth),
      line("origin_storage_per_gb_month", owned.originStoragePerGBMonth, monthly: media.originGB),
    ]
  }

  private var contractLines: [PriceLine] {
    var lines: [PriceLine] = []
    func add(_ key: String, of owner: String? = nil, _ contract: ContractSettings?, _ bill: ContractBill?) {
      guard let contract, let bill else { return }
      let suffix = owner.map { " \($0)" } ?? ""
      let byRate = bill.billedMbps * contract.perMbps
      lines.append(PriceLine(name: "\(key).per_mbps\(suffix)", price: contract.perMbps, monthly: byRate))
      lines.append(
        PriceLine(
          name: "\(key).per_gb\(contract.perGB.count == 1 ? ".0.price" : "")\(suffix)",
          price: contract.perGB.map(\.price).max() ?? 0, monthly: max(0, bill.month - byRate - bill.forRequests)))
      lines.append(
        PriceLine(
          name: "\(key).per_million_requests\(suffix)", price: contract.perMillionRequests, monthly: bill.forRequests))
    }
    if let owned = scenario.cdn.prices.owned, let cost = ownedCost {
      add("cdn.prices.owned.peering", owned.peering, cost.peering)
      add("cdn.prices.owned.backbone", owned.backbone, cost.backbone)
      add("cdn.prices.owned.transit", owned.transit, cost.transit)
    }
    let links = sharedLinkBills
    for (number, link) in scenario.network.sharedLinks.enumerated() {
      let bill = links.first { $0.name == link.name }?.bill
      add("network.shared_links.\(number).contract", of: link.name, link.contract, bill)
    }
    let points = scenario.providerPoints
    for (index, span) in providerSpans.enumerated() {
      let point = points[index]
      if point.isOrigin {
        add("cdn.origin.contract", scenario.cdn.origin.contract, span.bill)
        continue
      }
      let contract = points[..<index].count { $0.number == point.number }
      add("cdn.providers.\(point.number).contracts.\(contract)", of: point.name, point.contract, span.bill)
    }
    return lines
  }
}
