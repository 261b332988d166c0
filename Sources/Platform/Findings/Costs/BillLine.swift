/// One line of the bill: a price, and the quantity that a month of the whole platform needs of it.
package struct BillLine: Sendable {
  /// Dollars of the measured period that one link of the topology causes.
  typealias Share = (link: Int, dollars: Double)

  let part: CostPart
  /// The price, by its scenario key.
  var name: PriceName
  let price: Double
  var quantity: Double
  /// The months over which a purchase is written off; `nil` for what is paid monthly.
  var lifetimeMonths: Double?
  /// The monthly volume at which it begins, if it is one of several tiers.
  var tier: (number: Int, aboveGB: Double)?
  /// Whether the price is the one that applies if the scenario gives none.
  var isDefault = false
  /// The link of the provider or shared link whose contract has this price.
  var contractLink: Int?
  var shares: [Share] = []
  /// The part of the quantity that is committed and not used.
  var unusedQuantity = 0.0

  var month: Double { price * quantity / (lifetimeMonths ?? 1) }
  var investment: Double { lifetimeMonths == nil ? 0 : price * quantity }
  /// The cost of the simulated part in the measured period.
  var period: Double { shares.reduce(0) { $0 + $1.dollars } }

  /// One line for what was used, and another for the rest of a commitment.
  var splitByUse: [BillLine] {
    guard unusedQuantity > 0 else { return [self] }
    func line(of amount: Double, unused: Double) -> BillLine {
      var line = self
      line.quantity = amount
      line.unusedQuantity = unused
      line.shares = shares.map { ($0.link, $0.dollars * amount / quantity) }
      return line
    }
    return [line(of: quantity - unusedQuantity, unused: 0), line(of: unusedQuantity, unused: unusedQuantity)]
  }
}

extension [BillLine] {
  var month: Double { reduce(0) { $0 + $1.month } }
  var investment: Double { reduce(0) { $0 + $1.investment } }
  var period: Double { reduce(0) { $0 + $1.period } }
}

/// A price by its scenario key; the volume tiers of a contract have one name together.
package struct PriceName: Hashable, Sendable {
  package let key: String
  /// The provider, link or sites that it applies to; empty for the whole platform.
  let owner: String

  init(_ key: String, of owner: String = "") {
    self.key = key
    self.owner = owner
  }

  /// Reads the entity of a row of summary.csv.
  package init(entity: String) {
    key = String(entity.prefix { $0 != " " })
    owner = String(entity.dropFirst(key.count + 1))
  }

  var entity: String { owner.isEmpty ? key : "\(key) \(owner)" }

  /// What is paid for, and by what unit.
  package var words: (subject: String, unit: String) {
    let parts = key.split(separator: ".").map(String.init)
    let place = owner.isEmpty ? "" : " at \(owner)"
    if let known = Self.terms[parts.last ?? ""] { return (known.subject + place, known.unit) }
    let contract = parts.first { ["peering", "backbone", "transit"].contains($0) }
    let subject =
      contract?.replacing("transit", with: "origin transit") ?? (owner.isEmpty ? "traffic at the origin" : "traffic")
    let unit = [
      "per_mbps": "per Mbit/s a month", "per_gb": "per GB in the dearest tier, with the others in proportion",
      "per_million_requests": "per million requests",
    ][parts.last ?? ""]
    return (subject + place, unit ?? "per GB")
  }

  private static let terms: [String: (subject: String, unit: String)] = [
    "egress_per_gb": ("traffic to viewers", "per GB"), "midgress_per_gb": ("traffic between tiers", "per GB"),
    "fill_per_gb": ("pre-positioning", "per GB"), "storage_per_gb_month": ("disk space", "per GB a month"),
    "disk_write_per_gb": ("disk wear", "per GB written"), "edge_server": ("an edge server", "to buy"),
    "regional_server": ("a regional server", "to buy"), "server_month": ("running a server", "a month"),
    "disk_per_tb": ("disk space", "per TB"), "port_per_gbps": ("port capacity", "per Gbit/s a month"),
    "capacity_per_gbps": ("reserved capacity", "per Gbit/s a month"), "origin_per_gb": ("origin fetches", "per GB"),
    "fixed_month": ("fixed overhead", "a month"), "sites_month": ("the overhead of own sites", "a month"),
    "setup": ("the set-up", "once"),
    "encoding_per_hour": ("encoding", "per hour and codec"),
    "origin_storage_per_gb_month": ("origin storage", "per GB a month"),
  ]
}
