import CDNModel
import PlatformCore
import Scenarios

/// The equipment of one cache or link, or the part of it that the simulated viewers pay for.
struct Equipment: Sendable {
  var edgeServers = 0.0
  var upstreamServers = 0.0
  var diskBytes = 0.0
  var portGbps = 0.0

  static func + (left: Equipment, right: Equipment) -> Equipment {
    Equipment(
      edgeServers: left.edgeServers + right.edgeServers, upstreamServers: left.upstreamServers + right.upstreamServers,
      diskBytes: left.diskBytes + right.diskBytes, portGbps: left.portGbps + right.portGbps)
  }

  static func * (one: Equipment, count: Double) -> Equipment {
    Equipment(
      edgeServers: one.edgeServers * count, upstreamServers: one.upstreamServers * count,
      diskBytes: one.diskBytes * count, portGbps: one.portGbps * count)
  }

  /// Dollars a month; disks are in the storage price.
  func serverCost(_ prices: OwnedCDNSettings) -> Double {
    edgeServers * prices.monthlyCost(ofServer: prices.edgeServer)
      + upstreamServers * prices.monthlyCost(ofServer: prices.regionalServer)
  }

  func portCost(_ prices: OwnedCDNSettings) -> Double { portGbps * prices.portPerGbps }
}

extension Equipment {
  init(site: Int, of scenario: Scenario) {
    guard scenario.cdn.edge.ownsSites else {
      self.init()
      return
    }
    let cache = scenario.cdn.edge.cache(ofSite: site)
    self.init(
      edgeServers: Double(cache.servers), diskBytes: Double(cache.diskBytes),
      portGbps: Double(scenario.edgeBitsPerSecond(ofSite: site)) / 1e9)
  }

  init(_ tier: MidTierSettings?) {
    self.init(
      upstreamServers: Double(tier?.cache.servers ?? 0), diskBytes: Double(tier?.cache.diskBytes ?? 0),
      portGbps: Double(tier?.linkBitsPerSecond ?? 0) / 1e9)
  }

  /// That of the whole platform, simulated or not.
  init(platformOf scenario: Scenario) {
    let (cdn, network) = (scenario.cdn, scenario.network)
    let edge =
      cdn.edge.listed.isEmpty
      ? Equipment(site: 0, of: scenario) * Double(cdn.edge.sites)
      : cdn.edge.listed.indices.reduce(Equipment()) { $0 + Equipment(site: $1, of: scenario) }
    let links = network.sharedLinks.reduce(Double(network.originBitsPerSecond)) { $0 + Double($1.bitsPerSecond) }
    self =
      edge + Equipment(cdn.regional?.tier) * Double(scenario.regionalCount) + Equipment(cdn.shield)
      + Equipment(portGbps: links / 1e9)
  }
}

/// What the servers, ports and link contracts of an owned CDN cost.
struct OwnedCDNCost: Sendable {
  private let prices: OwnedCDNSettings
  /// The measured period, in months.
  private let months: Double
  /// What the simulated part pays for: each cache by tier, and the links that belong to no cache.
  private let tiers: [(name: String, caches: [Equipment])]
  private let sharedLinks: Equipment
  private let originLink: Equipment
  private let platform: Equipment
  private let media: BilledMedia
  private let keptShare: Double
  var peering: ContractBill?
  var backbone: ContractBill?
  var transit: ContractBill?

  init?(_ scenario: Scenario, media: BilledMedia, keptShare: Double, seconds: Double) {
    guard let prices = scenario.cdn.prices.owned else { return nil }
    let (cdn, map) = (scenario.cdn, RegionalMap(scenario: scenario))
    (self.prices, months, platform) = (prices, seconds / BillingMonth.seconds, Equipment(platformOf: scenario))
    self.keptShare = keptShare
    self.media = media
    tiers = [
      ("edge", (0..<scenario.simulatedEdgeSites).map { Equipment(site: $0, of: scenario) * scenario.scale.viewers }),
      ("regional", (0..<map.kept).map { Equipment(cdn.regional?.tier) * scenario.keptShare(of: map.sites(of: $0)) }),
      ("shield", [Equipment(cdn.shield) * keptShare]),
    ]
    sharedLinks = Equipment(portGbps: scenario.simulatedLinks.reduce(0) { $0 + $1.capacity } / 1e9)
    originLink = Equipment(portGbps: Double(scenario.network.originBitsPerSecond) / 1e9 * keptShare)
  }

  /// Dollars a month that belong to no cache or link.
  private var overheads: [(part: CostPart, dollars: Double)] {
    let lifetime = Double(prices.lifetimeMonths)
    return [
      (.fixed, prices.fixedMonth + prices.setup / lifetime),
      (.encoding, prices.encodingPerHour * (media.catalogHours / lifetime + media.releasedHoursPerMonth)),
      (.originStorage, prices.originStoragePerGBMonth * media.originGB),
    ]
  }

  func add(toPeriod period: inout Costs, month: inout Costs) {
    let simulated = tiers.flatMap(\.caches).reduce(sharedLinks + originLink, +) * months
    (period[.servers], month[.servers]) = (simulated.serverCost(prices), platform.serverCost(prices))
    if prices.portPerGbps > 0 {
      (period[.ports], month[.ports]) = (simulated.portCost(prices), platform.portCost(prices))
    }
    for (part, dollars) in overheads where dollars > 0 {
      month[part] = dollars
      period[part] = dollars * months * keptShare
    }
    for (part, bill) in [(CostPart.peering, peering), (.backbone, backbone), (.originTransit, transit)] {
      (period[part], month[part]) = (bill?.period, bill?.month)
    }
  }

  /// Adds the costs of the measured period to the rows of cdn.csv.
  ///
  /// A contract is split by bytes. Transit and the origin's port go to the tier that fetches.
  func allocate(to rows: inout [CDNRow]) {
    func dollars(_ equipment: Equipment) -> Double {
      (equipment.serverCost(prices) + equipment.portCost(prices)) * months
    }
    let top = ["shield", "regional", "edge"].first { tier in rows.contains { $0.tier == tier } }
    for (tier, caches) in tiers {
      let members = rows.indices.filter { rows[$0].tier == tier }
      guard let all = members.first.map({ rows[$0] }) else { continue }
      for (index, equipment) in zip(members, [caches.reduce(Equipment(), +)] + caches) {
        func part(of cost: Double, by bytes: (CDNRow) -> Int64) -> Double {
          cost * Double(bytes(rows[index])) / Double(max(1, bytes(all)))
        }
        var cost = dollars(equipment)
        if tier == top { cost += part(of: (transit?.period ?? 0) + dollars(originLink), by: \.fetchedBytes) }
        if tier == "edge" {
          cost += part(of: (peering?.period ?? 0) + dollars(sharedLinks), by: \.sentBytes)
          cost += part(of: overheads.reduce(0) { $0 + $1.dollars } * months * keptShare, by: \.sentBytes)
          cost += part(of: backbone?.period ?? 0) { $0.fetchedBytes + $0.fillBytes }
        }
        rows[index].cost += cost
      }
    }
  }
}
