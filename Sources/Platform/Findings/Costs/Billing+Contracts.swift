import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension Billing {
  /// The traffic that a contract applies to.
  private struct Usage {
    var flow = TrafficAccounts.Flow.sent
    let links: [Int]
    /// The share of the contract's viewers that these links have.
    let keptShare: Double
    /// Who pays for the measured period; nobody if these links only stand for others.
    let payers: Weights
    /// The bytes of that period, if they are not those of the payers.
    var bytes: Double?
    var isPerCircuit = false
  }

  var ownedContractLines: [BillLine] {
    let owned = scenario.cdn.prices.owned ?? OwnedCDNSettings()
    let (edge, kept) = (Array(topology.sites), keptShare)
    var all: [BillLine] = []
    for (entry, sites) in siteGroups(by: \.peering) where !sites.isEmpty {
      let simulated = sites.filter(topology.sites.contains)
      // Sites of which none is simulated are taken to be like the simulated ones.
      let share =
        simulated.isEmpty
        ? kept * Double(topology.shares.count) / sites.reduce(0) { $0 + topology.shares[$1] }
        : scenario.keptShare(of: sites)
      let usage = Usage(
        links: simulated.isEmpty ? edge : simulated, keptShare: share, payers: weights(.sent, of: simulated),
        isPerCircuit: owned.perCircuit.contains("peering"))
      all += lines(.peering, ownedName("peering", entry: entry), peering(of: entry), usage)
    }
    let belowTiers = edge + topology.shieldedProviders
    let backbone = Usage(
      flow: .upstream, links: belowTiers, keptShare: kept, payers: weights(.upstream, of: belowTiers),
      isPerCircuit: owned.perCircuit.contains("backbone"))
    let fills = topology.middle.isEmpty ? traffic.earlierFillBytes : 0
    let toViewers = weights(.fetched, of: topology.pricedOriginDelivery).reduce(0) { $0 + $1.bytes }
    let transit = Usage(
      flow: .transit, links: [topology.origin], keptShare: kept, payers: topTier,
      bytes: max(0, Double(traffic.volume.originBytes) + fills - toViewers))
    return all + lines(.backbone, ownedName("backbone"), owned.backbone, backbone)
      + lines(.originTransit, ownedName("transit"), owned.transit, transit)
  }

  private func peering(of entry: Int?) -> ContractSettings? {
    scenario.cdn.prices.owned.flatMap { owned in entry.map { owned.bySite[$0].peering } ?? owned.peering }
  }

  /// Those of shared links and providers.
  var otherContractLines: [BillLine] {
    var all: [BillLine] = []
    for number in topology.shared {
      let link = topology.links[number]
      let usage = Usage(links: link.members, keptShare: link.keptShare, payers: weights(.sent, of: link.members))
      let name = PriceName("network.shared_links.\(link.number).contract", of: link.name)
      all += lines(.sharedLinks, name, scenario.network.sharedLinks[link.number].contract, usage, contractLink: number)
    }
    let points = scenario.providerPoints
    for (index, (link, point)) in zip(topology.providers, points).enumerated() {
      let contract = points[..<index].count { $0.number == point.number }
      let name =
        point.isOrigin
        ? PriceName("cdn.origin.contract")
        : PriceName("cdn.providers.\(point.number).contracts.\(contract)", of: point.name)
      let usage = Usage(
        links: [link], keptShare: keptShare, payers: [(link, 1)], bytes: weights(.sent, of: [link])[0].bytes)
      var own = lines(point.isOrigin ? .originDelivery : .overflow, name, point.contract, usage, contractLink: link)
      if point.isOrigin, scenario.cdn.origin.contract == nil {
        own[0].name = PriceName("cdn.prices.egress_per_gb")
        own[0].isDefault = own[0].price == PriceSettings().egressPerGB
      }
      all += own
      guard let price = point.provider.originPerGB, topology.pricedOriginDelivery.contains(link) else { continue }
      all.append(
        BillLine(
          part: .originTransit, name: PriceName("cdn.providers.\(point.number).origin_per_gb", of: point.provider.name),
          price: price, quantity: gigabytes(.fetched, of: [link]),
          shares: weights(.fetched, of: [link]).map { (topology.origin, $0.bytes / 1e9 * price) }))
    }
    return all
  }

  private func lines(
    _ part: CostPart, _ name: PriceName, _ contract: ContractSettings?, _ usage: Usage, contractLink: Int? = nil
  ) -> [BillLine] {
    // Links without a contract are metered too, so that stored traffic suffices for a new one.
    let (use, requests) = traffic.metered(
      by: contract ?? ContractSettings(), usage.flow, of: usage.links, isPerCircuit: usage.isPerCircuit)
    guard let contract else { return [] }
    let bill = ContractBill(contract, use: use, keptShare: usage.keptShare / audience)
    let measuredGB = (usage.bytes ?? usage.payers.reduce(0) { $0 + $1.bytes }) / 1e9
    let isMeasured = !usage.payers.isEmpty
    func line(_ key: String, _ price: Double, month: Double, period: Double) -> BillLine {
      BillLine(
        part: part, name: PriceName("\(name.key).\(key)", of: name.owner), price: price, quantity: month,
        contractLink: contractLink, shares: isMeasured ? shares(of: price * period, by: usage.payers) : [])
    }
    // The measured period pays for its hours of what is standing, and for its share of the bytes beyond.
    let volumeShare = bill.gigabytes > 0 ? measuredGB / bill.gigabytes : 0
    let charges = bill.charges.map { charge in
      let period = (charge.quantity - charge.standing) * volumeShare + charge.standing * months * usage.keptShare
      var own = line(charge.key, charge.price, month: charge.quantity, period: period)
      own.tier = charge.tier
      own.unusedQuantity = charge.quantity - charge.used
      return own
    }
    let (monthly, measured) = (requests.month * audience / usage.keptShare, requests.measured)
    let fees = line("per_million_requests", contract.perMillionRequests, month: monthly / 1e6, period: measured / 1e6)
    return charges + [fees]
  }

  /// The traffic that no price applies to; a stated price of 0 is a price.
  var unpriced: [(words: String, gigabytes: Double)] {
    let (prices, links) = (scenario.cdn.prices, topology.links)
    func isOmitted(_ key: String) -> Bool { prices.owned != nil && prices.keysWithDependentDefaults.contains(key) }
    func paysUpstream(_ link: Int) -> Bool {
      (links[link].kind == .edge || topology.shieldedProviders.contains(link))
        && prices.owned?.backbone?.statesPrice == true
        || links[link].parent == topology.origin && prices.owned?.transit?.statesPrice == true
    }
    let shared = scenario.simulatedLinks.filter { $0.settings.contract?.statesPrice == true }.flatMap(\.members)
    var traffic: [(words: String, flow: TrafficAccounts.Flow, links: [Int])] = []
    for (entry, sites) in siteGroups(by: \.peering)
    where isOmitted("egress_per_gb") && peering(of: entry)?.statesPrice != true {
      let free = Set(sites.filter(topology.sites.contains)).subtracting(shared).sorted()
      traffic.append(("delivery by \(entry == nil ? "own sites" : ownedName("", entry: entry).owner)", .sent, free))
    }
    let points = Array(zip(topology.providers, scenario.providerPoints))
    for (link, point) in points where !point.contract.statesPrice && !(point.isOrigin && paysUpstream(link)) {
      traffic.append(("delivery by \(point.isOrigin ? "the origin" : "provider \(point.name)")", .sent, [link]))
    }
    let misses = (topology.caches + topology.shieldedProviders).filter {
      isOmitted("midgress_per_gb") && !paysUpstream($0)
    }
    let vendors = points.filter { link, point in
      !point.isOrigin && point.provider.originPerGB == nil && links[link].parent == topology.origin
        && !paysUpstream(link)
    }.map(\.0)
    traffic += [
      ("traffic between the tiers", .fetched, misses.filter { links[$0].parent != topology.origin }),
      ("traffic from the origin", .fetched, vendors + misses.filter { links[$0].parent == topology.origin }),
      ("pre-positioning", .filled, topology.sites.filter { isOmitted("fill_per_gb") && !paysUpstream($0) }),
    ]
    return traffic.map { ($0.words, gigabytes($0.flow, of: $0.links)) }.filter { $0.1 > 0 }
  }
}
