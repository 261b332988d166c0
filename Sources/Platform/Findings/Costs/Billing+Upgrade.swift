import PlatformCore
import Scenarios

// The capacity plan of a run as lines of a bill, so that a comparison can split an upgrade by price.

extension Billing {
  private var peakLoads: [PeakLoad] { traffic.peakLoads(ownsSites: scenario.cdn.edge.ownsSites) }

  var capacityPlan: CapacityPlan { CapacityPlan(peakLoads, of: scenario) }

  /// The monthly cost of the traffic that overloaded links hold back, and that larger ones would carry.
  var costOfHeldBackTraffic: Double? {
    guard traffic.isHeldBack else { return nil }
    var ample = self
    ample.traffic.hasAmpleLinks = true
    return max(0, ample.lines.month - lines.month)
  }

  /// The lines that a plan would add to the bill.
  func lines(of plan: CapacityPlan) -> [BillLine] {
    guard !plan.orders.isEmpty else { return [] }
    let equipment = equipmentLines
    let portEntries = scenario.priceEntries(for: \.portPerGbps)
    let purchaseEntries = scenario.priceEntries(for: \.edgeServer)
    let runningEntries = scenario.priceEntries(for: \.serverMonth)
    return plan.orders.flatMap { order -> [BillLine] in
      let link = order.link
      func name(_ key: String, _ entries: [Int?]) -> PriceName {
        ownedName(key, entry: link.kind == .edge ? entries[link.number] : nil)
      }
      let server = name(link.kind == .edge ? "edge_server" : "regional_server", purchaseEntries)
      // The amount that each price is for.
      let units: [PriceName: Double] =
        switch order.resource {
        case .link where link.kind == .provider: [Self.reservationName(at: link): 1e9]
        case .link: [name("port_per_gbps", portEntries): 1e9]
        case .server: [server: 1, name("server_month", runningEntries): 1]
        case .disk: [ownedName("disk_per_tb"): 1e12, PriceName("cdn.prices.storage_per_gb_month"): 1e9]
        }
      return equipment.compactMap { line in
        guard let unit = units[line.name] else { return nil }
        return BillLine(
          part: line.part, name: line.name, price: line.price, quantity: order.amount * order.copies / unit,
          lifetimeMonths: line.lifetimeMonths)
      }
    }
  }

  /// Rows of summary.csv: the resources that are over their limit and have no price.
  func unpricedOverloadRows(_ plan: CapacityPlan) -> [MetricRow] {
    peakLoads.flatMap { load in
      CapacityPlan.Resource.allCases.flatMap { resource -> [MetricRow] in
        guard let use = load.use(of: resource), use > 1, plan.order(resource, at: load.link)?.monthly ?? 0 == 0 else {
          return []
        }
        let entity = "\(load.link.kind.rawValue) \(resource.rawValue) \(load.link.name)"
        return Metrics.unpricedOverloads.rows(of: use, entity: entity, in: .eachSummary)
      }
    }
  }
}
