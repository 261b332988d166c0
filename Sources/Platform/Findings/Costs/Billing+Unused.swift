import PlatformCore
import Scenarios

// The sites, tiers and vendors that cost money and carry nothing.

extension Billing {
  private struct Unused {
    let name: String
    let cause: String
    let monthly: Double
  }

  /// Rows of summary.csv; none on a platform without any traffic.
  func unusedRows(_ bill: DeliveryBill) -> [MetricRow] {
    guard months > 0, !isIdle(Array(topology.places)) else { return [] }
    let monthly = zip(bill.periodByLink(count: topology.links.count), topology.links).map {
      // A site without a share of the viewers still has its equipment.
      $1.keptShare > 0 ? $0 / months / $1.keptShare : 0
    }
    let all = unusedSites(bill, monthly: monthly) + unusedTiers(monthly: monthly) + unusedVendors(bill)
    return all.flatMap { Metrics.unused.rows(of: $0.monthly, entity: "\($0.name): \($0.cause)", in: .eachSummary) }
  }

  private func isIdle(_ links: [Int]) -> Bool { gigabytes(.sent, of: links) == 0 }

  /// - Parameter monthly: the monthly cost of each link.
  private func unusedSites(_ bill: DeliveryBill, monthly: [Double]) -> [Unused] {
    guard scenario.cdn.edge.ownsSites else { return [] }
    let sites = topology.sites.compactMap { site -> Unused? in
      guard isIdle([site]), let cause = cause(ofIdleSite: site) else { return nil }
      return Unused(name: "site \(topology.links[site].name)", cause: cause, monthly: monthly[site])
    }
    guard sites.count == topology.sites.count, let first = sites.first else { return sites }
    let copies = Double(scenario.cdn.edge.sites) / Double(sites.count)
    let overheads = [ownedName("sites_month"), ownedName("setup")]
    let common = bill.lines.filter { [.peering, .sharedLinks].contains($0.part) || overheads.contains($0.name) }
    let equipment = copies * sites.reduce(0) { $0 + $1.monthly }
    return [Unused(name: "the own sites", cause: first.cause, monthly: equipment + common.month)]
  }

  /// `nil` if the run was too short to tell.
  private func cause(ofIdleSite site: Int) -> String? {
    if scenario.providerShares(ofSite: site).reduce(0, { $0 + $1.share }) > 1 - 1e-9 {
      return "the vendors' shares add up to 100 % (lower cdn.providers[].share)"
    }
    if let routing = scenario.titleRouting, !routing.usedSides.contains(where: { routing[$0] == HotTitleSettings.edge })
    {
      return Self.noTitles
    }
    return traffic.basis.isExtrapolated ? nil : "no viewer is routed there"
  }

  private static let noTitles = "cdn.hot_titles routes no title there"

  private func unusedTiers(monthly: [Double]) -> [Unused] {
    topology.middle.compactMap { number in
      let link = topology.links[number]
      let below = topology.places.filter { place in
        sequence(first: place) { topology.links[$0].parent }.contains(number)
      }
      // Fills for sites without viewers are no use either.
      let servesViewers = !isIdle(below)
      guard !servesViewers || isIdle([number]) && !traffic.basis.isExtrapolated else { return nil }
      var cause = servesViewers ? "the caches below it never miss" : "the sites below it serve no viewer"
      if link.kind == .shield, !servesViewers, !topology.vendors.isEmpty, !scenario.cdn.shieldsProviders {
        cause = "the vendors fetch past it (set cdn.shield.for_providers=true)"
      }
      let name = link.kind == .shield ? "the shield" : "regional cache \(link.name)"
      return Unused(name: name, cause: cause, monthly: monthly[number])
    }
  }

  private func unusedVendors(_ bill: DeliveryBill) -> [Unused] {
    let needed = neededContracts
    return topology.vendors.flatMap { number -> [Unused] in
      let vendor = topology.links[number]
      let idle = vendor.members.filter { !needed.contains($0) && isIdle([$0]) }
      guard idle.count == vendor.members.count else {
        return idle.map { contract in
          let lines = bill.lines(ofContract: contract).filter { $0.name != Self.reservationName(at: vendor) }
          return Unused(
            name: "contract \(topology.links[contract].name)", cause: "the vendor has no viewer in its regions",
            monthly: lines.month)
        }
      }
      let isNamed = TitleSide.allCases.contains { scenario.cdn.hotTitles?[$0] == vendor.name }
      let cause = isNamed ? Self.noTitles : "it has no share, and takes neither overflow nor failover"
      return [Unused(name: "vendor \(vendor.name)", cause: cause, monthly: idle.flatMap(bill.lines(ofContract:)).month)]
    }
  }

  /// The links of the contracts that have a share at any site, simulated or not, or that are kept for overflow or failover.
  private var neededContracts: Set<Int> {
    let cdn = scenario.cdn
    let points = scenario.providerPoints
    var needed: [Int] = []
    for site in 0..<max(1, cdn.edge.listed.count) {
      let used = scenario.usedProviderPoints(ofSite: site)
      needed += used
      guard !cdn.edge.ownsSites else { continue }
      // Vendors with a share take over from each other, so only a single one needs a standby.
      let others = points.indices.filter { !used.contains($0) }
      needed += others.filter { used.count == 1 && (cdn.steering != nil || points[$0].provider.share == nil) }
      needed += others.filter { points[$0].provider.name == cdn.givenOverflow?.to }
    }
    return Set(needed.map { topology.providers.lowerBound + $0 })
  }
}
