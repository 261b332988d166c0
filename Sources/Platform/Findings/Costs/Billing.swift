import CDNModel
import PlatformCore
import Scenarios
import SimEngine

/// Makes the lines of the bill from a run's traffic and a scenario's prices.
struct Billing {
  /// The bytes of each of some links in the measured period, by which a cost is divided among them.
  typealias Weights = [(link: Int, bytes: Double)]

  let scenario: Scenario
  var traffic: BilledTraffic
  let media: BilledMedia
  /// The share of the viewers that was simulated.
  let keptShare: Double
  /// A factor on the traffic of the month.
  var audience = 1.0

  var topology: Topology { traffic.topology }
  /// The measured period.
  var months: Double { traffic.seconds / MonthAccounts.seconds }

  var lines: [BillLine] { volumeLines + equipmentLines + overheadLines + ownedContractLines + otherContractLines }

  /// A month of the whole platform on some links.
  func gigabytes(_ flow: TrafficAccounts.Flow, of links: [Int]) -> Double {
    traffic.gigabytes(flow, of: links) / keptShare * audience
  }

  func weights(_ flow: TrafficAccounts.Flow, of links: some Sequence<Int>) -> Weights {
    let bytes = traffic.measuredBytes(flow)
    return links.map { ($0, bytes[$0]) }
  }

  /// Divides a cost of the measured period; what no link causes goes to the origin.
  func shares(of dollars: Double, by weights: Weights) -> [BillLine.Share] {
    let sum = weights.reduce(0) { $0 + $1.bytes }
    return sum > 0 ? weights.map { ($0.link, dollars * $0.bytes / sum) } : [(topology.origin, dollars)]
  }

  /// The own caches that fetch from the origin.
  var topTier: Weights {
    weights(.fetched, of: topology.caches.filter { topology.links[$0].parent == topology.origin })
  }

  private var volumeLines: [BillLine] {
    let (prices, sites) = (scenario.cdn.prices.prices, Array(topology.sites))
    func line(
      _ part: CostPart, _ key: String, _ price: KeyPath<DeliveryPrices, Double>, _ flow: TrafficAccounts.Flow,
      _ links: [Int]
    ) -> BillLine {
      BillLine(
        part: part, name: PriceName("cdn.prices.\(key)"), price: prices[keyPath: price],
        quantity: gigabytes(flow, of: links), isDefault: prices[keyPath: price] == DeliveryPrices()[keyPath: price],
        shares: weights(flow, of: links).map { ($0.link, $0.bytes / 1e9 * prices[keyPath: price]) })
    }
    return [
      line(.egress, "egress_per_gb", \.egressPerGB, .sent, sites),
      line(.midgress, "midgress_per_gb", \.midgressPerGB, .fetched, topology.caches + topology.shieldedProviders),
      line(.fill, "fill_per_gb", \.fillPerGB, .filled, sites),
      line(.diskWrites, "disk_write_per_gb", \.diskWritePerGB, .written, topology.caches),
    ]
  }

  /// What belongs to no cache or link.
  private var overheadLines: [BillLine] {
    guard let owned = scenario.cdn.prices.owned else { return [] }
    let lifetime = Double(owned.lifetimeMonths)
    let built = scenario.cdn.edge.ownsSites ? 1.0 : 0
    let items: [(CostPart, String, price: Double, quantity: Double, lifetime: Double?)] = [
      (.fixed, "fixed_month", owned.fixedMonth, 1, nil), (.fixed, "sites_month", owned.sitesMonth, built, nil),
      (.fixed, "setup", owned.setup, built, lifetime),
      (.encoding, "encoding_per_hour", owned.encodingPerHour, media.catalogHours, lifetime),
      (.encoding, "encoding_per_hour", owned.encodingPerHour, media.releasedHoursPerMonth, nil),
      (.originStorage, "origin_storage_per_gb_month", owned.originStoragePerGBMonth, media.originGB, nil),
    ]
    return items.filter { $0.price * $0.quantity > 0 }.map { part, key, price, quantity, lifetime in
      var line = BillLine(
        part: part, name: PriceName("cdn.prices.owned.\(key)"), price: price, quantity: quantity,
        lifetimeMonths: lifetime)
      line.shares = shares(of: line.month * months * keptShare, by: weights(.sent, of: topology.sites))
      return line
    }
  }

  /// The sites of the whole platform, by the entry of `by_site` that gives them a price; `nil` for the general price.
  func siteGroups<Price>(by price: KeyPath<SitePrices, Price?>) -> [(entry: Int?, sites: [Int])] {
    let all = Array(0..<scenario.cdn.edge.sites)
    guard scenario.cdn.edge.ownsSites, let entries = scenario.cdn.prices.owned?.bySite, !entries.isEmpty else {
      return [(nil, all)]
    }
    let ofSites = scenario.priceEntries(for: price)
    let groups = Dictionary(grouping: all) { ofSites[$0] }
    return [(nil, groups[nil] ?? [])] + entries.indices.compactMap { entry in groups[entry].map { (entry, $0) } }
  }

  /// The name of a key of `cdn.prices.owned`, or of one of its `by_site`.
  func ownedName(_ key: String, entry: Int? = nil) -> PriceName {
    guard let entry, let prices = scenario.cdn.prices.owned?.bySite[entry] else {
      return PriceName("cdn.prices.owned.\(key)")
    }
    let names = prices.regions + prices.sites
    let owner = names.count > 2 ? "\(names[0]) and \(names.count - 1) more" : names.joined(separator: " and ")
    return PriceName("cdn.prices.owned.by_site.\(entry).\(key)", of: owner)
  }
}
