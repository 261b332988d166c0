import CDNModel
import PlatformCore
import Scenarios

// Servers, disks and ports are counted for the whole platform, simulated or not. In the measured period, each simulated
// link pays for the share of its viewers that is simulated.

extension Billing {
  /// How much of something a link and the cache behind it have.
  private typealias Amount = (_ capacity: Double, _ cache: CacheSettings?) -> Double

  var equipmentLines: [BillLine] { ownEquipmentLines + reservationLines }

  static func reservationName(at vendor: PlatformLink) -> PriceName {
    PriceName("cdn.providers.\(vendor.number).capacity_per_gbps", of: vendor.name)
  }

  /// The capacity that is reserved at providers.
  private var reservationLines: [BillLine] {
    zip(topology.vendors.map { topology.links[$0] }, scenario.cdn.providers).compactMap { link, provider in
      guard link.capacity.isFinite, provider.capacityPerGbps > 0 else { return nil }
      var line = BillLine(
        part: .overflow, name: Self.reservationName(at: link),
        price: provider.capacityPerGbps, quantity: link.capacity / 1e9, contractLink: link.members[0])
      line.shares = [(link.members[0], line.month * link.keptShare * months)]
      return line
    }
  }

  private var ownEquipmentLines: [BillLine] {
    let (prices, sites) = (scenario.cdn.prices, Array(0..<scenario.cdn.edge.sites))
    func disks(per unit: Double) -> Amount { { Double($1?.diskBytes ?? 0) / unit } }
    var storage = line(
      .storage, PriceName("cdn.prices.storage_per_gb_month"), prices.storagePerGBMonth, disks(per: 1e9), sites)
    storage.isDefault = prices.storagePerGBMonth == PriceSettings().storagePerGBMonth
    guard let owned = prices.owned else { return [storage] }
    let lifetime = Double(owned.lifetimeMonths)
    if let price = owned.diskPerTB {
      storage = line(.storage, ownedName("disk_per_tb"), price, disks(per: 1e12), sites, lifetime: lifetime)
    }
    func lines(
      _ part: CostPart, _ key: String, _ general: Double, _ own: KeyPath<SitePrices, Double?>, _ amount: Amount,
      hasUpstream: Bool = true, lifetime: Double? = nil
    ) -> [BillLine] {
      siteGroups(by: own).map { entry, sites in
        line(
          part, ownedName(key, entry: entry), entry.flatMap { owned.bySite[$0][keyPath: own] } ?? general, amount,
          sites,
          hasUpstream: hasUpstream && entry == nil, lifetime: lifetime)
      }
    }
    let servers: Amount = { Double($1?.servers ?? 0) }
    let ports = lines(.ports, "port_per_gbps", owned.portPerGbps, \.portPerGbps, { capacity, _ in capacity / 1e9 })
    var all = [storage]
    all += lines(
      .servers, "edge_server", owned.edgeServer, \.edgeServer, servers, hasUpstream: false, lifetime: lifetime)
    all.append(line(.servers, ownedName("regional_server"), owned.regionalServer, servers, [], lifetime: lifetime))
    all += lines(.servers, "server_month", owned.serverMonth, \.serverMonth, servers)
    return all + (ports.contains { $0.price > 0 } ? ports : [])
  }

  /// - Parameter hasUpstream: whether the price also applies to all that is no edge site.
  private func line(
    _ part: CostPart, _ name: PriceName, _ price: Double, _ amount: Amount, _ sites: [Int], hasUpstream: Bool = true,
    lifetime: Double? = nil
  ) -> BillLine {
    let (cdn, network) = (scenario.cdn, scenario.network)
    let sites = cdn.edge.ownsSites ? sites : []
    func ofSite(_ site: Int) -> Double {
      amount(Double(scenario.edgeBitsPerSecond(ofSite: site)), cdn.edge.cache(ofSite: site))
    }
    func ofTier(_ tier: MidTierSettings?) -> Double { tier.map { amount(Double($0.linkBitsPerSecond), $0.cache) } ?? 0 }
    var quantity = cdn.edge.listed.isEmpty ? ofSite(0) * Double(sites.count) : sites.reduce(0) { $0 + ofSite($1) }
    var links = sites.filter(topology.sites.contains)
    if hasUpstream {
      quantity += ofTier(cdn.regional?.tier) * Double(scenario.regionalCount) + ofTier(cdn.shield)
      let backhauls = scenario.limitsBackhauls ? (0..<cdn.edge.sites).compactMap(scenario.backhaulBitsPerSecond) : []
      let rates = scenario.ownSharedLinks.map(\.bitsPerSecond) + backhauls + [network.statedOriginBitsPerSecond ?? 0]
      quantity += rates.reduce(0) { $0 + amount(Double($1), nil) }
      links += topology.backhauls
      links += (topology.middle.lowerBound..<topology.shared.upperBound).filter {
        $0 != topology.origin || network.statedOriginBitsPerSecond != nil
      }
    }
    var line = BillLine(part: part, name: name, price: price, quantity: quantity, lifetimeMonths: lifetime)
    line.shares = links.flatMap { number -> [BillLine.Share] in
      let link = topology.links[number]
      let dollars = price / (lifetime ?? 1) * amount(link.capacity, link.cache) * link.keptShare * months
      guard link.cache == nil else { return [(number, dollars)] }
      return shares(of: dollars, by: link.kind == .origin ? topTier : weights(.sent, of: link.members))
    }
    return line
  }
}
