package import CDNModel
package import TextFormats

/// What moving and keeping bytes costs.
package struct PriceSettings: SettingsGroup, Equatable {
  /// Edge to viewers, per GB.
  package var egressPerGB: Double {
    get { statedEgress ?? standard(\.egressPerGB) }
    set { statedEgress = newValue }
  }
  /// Between tiers on misses, per GB.
  var midgressPerGB: Double {
    get { statedMidgress ?? standard(\.midgressPerGB) }
    set { statedMidgress = newValue }
  }
  /// Filling sites ahead of demand, per GB.
  var fillPerGB: Double {
    get { statedFill ?? standard(\.fillPerGB) }
    set { statedFill = newValue }
  }
  private var statedEgress: Double?
  private var statedMidgress: Double?
  private var statedFill: Double?
  /// Keeping bytes on a disk of the CDN, per GB and month of 30 days.
  package var storagePerGBMonth = DeliveryPrices().storagePerGBMonth
  /// Wear of disks by writing, per GB.
  var diskWritePerGB = DeliveryPrices().diskWritePerGB
  package var owned: OwnedCDNSettings?
  package var areAssumed = false
  package var currency = "$"
  /// Whether the default prices are in its currency.
  package var isInDollars: Bool { ["$", "US$", "USD"].contains(currency.uppercased()) }

  /// Public prices of large clouds, as `DeliveryPrices` lists them.
  package init() {}

  /// The default of a price per GB of traffic.
  private func standard(_ price: KeyPath<DeliveryPrices, Double>) -> Double {
    owned?.pricesDelivery == true ? 0 : DeliveryPrices()[keyPath: price]
  }

  /// The keys that are not stated, and whose defaults depend on `owned`.
  package var keysWithDependentDefaults: [String] {
    let prices = [("egress_per_gb", statedEgress), ("midgress_per_gb", statedMidgress), ("fill_per_gb", statedFill)]
    return prices.filter { $0.1 == nil }.map(\.0)
  }

  /// Compares the prices in force, whether they are stated or not.
  package static func == (one: PriceSettings, other: PriceSettings) -> Bool {
    let prices: [KeyPath<PriceSettings, Double>] = [
      \.egressPerGB, \.midgressPerGB, \.fillPerGB, \.storagePerGBMonth, \.diskWritePerGB,
    ]
    return prices.allSatisfy { one[keyPath: $0] == other[keyPath: $0] } && one.owned == other.owned
      && one.areAssumed == other.areAssumed && one.currency == other.currency
  }

  /// The table of `cdn.prices`.
  package static var settings: SettingsTable<PriceSettings> {
    SettingsTable<PriceSettings>(
      "Prices of traffic and storage. The three prices of traffic default to 0 if 'owned' has 'peering' or "
        + "the price of a server."
    )
    .number("egress_per_gb", \.egressPerGB, 0...1_000, "Edge to viewers, per GB.")
    .number("midgress_per_gb", \.midgressPerGB, 0...1_000, "Between tiers on misses, per GB.")
    .number("fill_per_gb", \.fillPerGB, 0...1_000, "Pre-positioning, per GB.")
    .number("storage_per_gb_month", \.storagePerGBMonth, 0...1_000, "CDN disk storage, per GB and 30 days.")
    .number("disk_write_per_gb", \.diskWritePerGB, 0...1_000, "Disk wear, per GB written.")
    .optionalGroup("owned", \.owned, "Servers, disks and link contracts of a CDN that you own.")
    .marked(.prefix(""), .impliedIfOmitted)
    .flag("assumed", \.areAssumed, "Marks all prices as assumptions; prices left at their defaults always are.")
    .text(
      "currency", \.currency,
      "Symbol or code of the currency of all prices, such as EUR. Nothing is converted, and the defaults are dollars."
    )
    .check { prices, places in
      let name = prices.currency
      let isName = name.first != "." && name.allSatisfy { $0.isLetter || $0.isCurrencySymbol || $0 == "." }
      guard !isName || !(1...5).contains(name.unicodeScalars.count) else { return [] }
      return [
        places.finding(
          "currency", "expected a currency symbol, or a code of up to five letters", suggestion: #""€" or "CHF""#)
      ]
    }
  }

  /// The prices as the cost model takes them.
  package var prices: DeliveryPrices {
    var prices = DeliveryPrices()
    prices.egressPerGB = egressPerGB
    prices.midgressPerGB = midgressPerGB
    prices.fillPerGB = fillPerGB
    prices.storagePerGBMonth = storagePerGBMonth
    prices.diskWritePerGB = diskWritePerGB
    if let owned, let disk = owned.diskPerTB {
      (prices.storagePerGBMonth, prices.diskWritePerGB) = (disk / 1_000 / Double(owned.lifetimeMonths), 0)
    }
    return prices
  }
}
