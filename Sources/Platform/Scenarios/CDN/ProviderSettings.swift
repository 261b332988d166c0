package import CDNModel
package import SimEngine
package import TextFormats

/// A content delivery network of somebody else, which carries viewers for money.
package struct ProviderSettings: SettingsGroup, Equatable {
  /// Its name in results.
  package var name = ""
  /// Share of the traffic that its caches have; the rest it fetches from the origin.
  package var hitRatio = 0.95
  /// How much longer the round trip to it is than that to the viewer's own site.
  package var extraRoundTrip = SimDuration.milliseconds(5)
  /// One way between it and the origin.
  package var originLatency = SimDuration.milliseconds(30)
  /// What it is paid; regions without a contract of their own have the first.
  package var contracts: [ContractSettings] = []
  /// Share of the viewers that it serves at all times; `nil` where none is given.
  package var share: Double?
  package var regionShares: [RegionShare] = []
  /// The capacity that is reserved for the whole platform; `nil` if it is unlimited.
  package var capacityBitsPerSecond: Int64?
  /// Dollars a month for each Gbit/s of that capacity.
  package var capacityPerGbps = 0.0
  /// Dollars for each GB that it fetches from the origin; `nil` if the origin's transit contract applies.
  package var originPerGB: Double?

  /// Whether it serves some viewers at all times.
  package var takesShare: Bool { share ?? 0 > 0 || regionShares.contains { $0.share > 0 } }

  /// One that hits 95 % and asks for nothing.
  package init() {}

  /// The table of one of `cdn.providers`.
  package static var settings: SettingsTable<ProviderSettings> {
    SettingsTable<ProviderSettings>("A third-party CDN, or vendor.")
      .text("name", \.name, "Name in the results.")
      .fraction(
        "hit_ratio", \.hitRatio, 0...1,
        """
        Byte hit ratio of its caches, without premieres and live channels. Misses go to the origin, or to the shield \
        with 'cdn.shield.for_providers'. In an origin outage, it has either the whole of a title or none of it.
        """
      )
      .marked(.assumption)
      .assumed("a hit ratio of {} at vendors", under: .vendorMisses)
      .duration(
        "extra_round_trip", \.extraRoundTrip.nanoseconds, 0...10_000_000_000,
        """
        Round-trip time added to that of the viewer's own site. A request-only session draws it by the vendors' \
        shares, so the traffic of vendors at very different distances is divided inexactly.
        """
      )
      .duration(
        "origin_latency", \.originLatency.nanoseconds, 100_000...10_000_000_000,
        "One-way latency to the origin, or to the shield."
      )
      .value(
        "capacity", \.capacityBitsPerSecond,
        .optional(.quantity(.bitRate, 1_000...1_000_000_000_000_000), initial: 100_000_000_000),
        "Capacity towards viewers, for all of its contracts together; unlimited if omitted."
      )
      .number("capacity_per_gbps", \.capacityPerGbps, 0...1_000_000, "Monthly price per Gbit/s of 'capacity'.")
      .marked(.assumption, .called("price of capacity at {}"))
      .assumed("free capacity at vendors", under: .reservationCost)
      .list(
        "contracts", \.contracts, 0...100, "Contracts; regions without their own use the first."
      )
      .marked(.prefix("contract"), .firstIsImplied)
      .value(
        "share", \.share, .optional(.fraction(0...1), initial: 0.5),
        "Share of the viewers that it serves at all times. Own sites serve the rest; without them, the first vendor "
          + "that has no share does."
      )
      .list("region_shares", \.regionShares, 0...1_000, "Its shares in single regions, in place of 'share'.")
      .value(
        "origin_per_gb", \.originPerGB, .optional(.number(0...1_000), initial: 0.01),
        "Price per GB that it fetches directly from the origin, in place of 'cdn.prices.owned.transit'."
      )
      .marked(.assumption, .called("price per GB from the origin to {}"))
      .required("name")
      .check { provider, places in
        Set(provider.regionShares.map(\.region)).count < provider.regionShares.count
          ? [places.finding("region_shares", "a region is listed twice")] : []
      }
  }
}

/// What a provider is paid for a month.
package struct ContractSettings: SettingsGroup, Equatable {
  /// Regions whose viewers it is for; empty for all others.
  package var regions: [String] = []
  /// Prices by volume.
  var perGB: [PriceStepSettings] = []
  /// Volume of a month that is paid for whether it is used or not.
  var committedBytes: Int64 = 0
  /// $ a month for each Mbit/s of the billed rate.
  var perMbps: Double {
    get { statedPerMbps ?? 0 }
    set { statedPerMbps = newValue }
  }
  private var statedPerMbps: Double?
  /// Rate that is paid for whether it is used or not.
  var committedBitsPerSecond: Int64 = 0
  /// Share of the five-minute samples that the billed rate is not below.
  package var percentile = 0.95
  /// Days of a month that are like the run.
  package var days = 30
  package var perMillionRequests = 0.0

  /// Nothing costs anything.
  package init() {}

  /// Compares the terms in force, whether they are stated or not.
  package static func == (one: ContractSettings, other: ContractSettings) -> Bool {
    one.regions == other.regions && one.perGB == other.perGB && one.perMbps == other.perMbps
      && one.perMillionRequests == other.perMillionRequests && one.committedBytes == other.committedBytes
      && one.committedBitsPerSecond == other.committedBitsPerSecond && one.percentile == other.percentile
      && one.days == other.days
  }

  /// The table of one of `cdn.providers[].contracts`.
  package static var settings: SettingsTable<ContractSettings> {
    SettingsTable<ContractSettings>("Monthly contract; all prices are in cdn.prices.currency.")
      .texts("regions", \.regions, 0...1_000, "Regions that it covers; if omitted, all that no other contract covers.")
      .list("per_gb", \.perGB, 0...100, "Tiered prices by volume: each GB is billed at the price of its tier.")
      .marked(.prefix("tier"), .firstIsImplied)
      .bytes(
        "commitment", \.committedBytes, 0...Int64.max, "Committed monthly volume, billed even if unused."
      )
      .number("per_mbps", \.perMbps, 0...1_000_000, "Monthly price per Mbit/s of the billed rate.")
      .marked(.assumption, .called("price per Mbit/s of {}"))
      .number(
        "per_million_requests", \.perMillionRequests, 0...1_000_000,
        "Price per million requests: video and audio segments, manifests and playlists."
      )
      .marked(.assumption, .called("price per million requests of {}"))
      .bitRate(
        "committed_rate", \.committedBitsPerSecond, 0...1_000_000_000_000_000,
        "Committed rate, billed even if unused."
      )
      .fraction(
        "percentile", \.percentile, 0...1,
        "Percentile of the month's five-minute samples that gives the billed rate."
      )
      .integer(
        "days", \.days, 1...30,
        "Days in a 30-day month that are like the run; the other days have no traffic."
      )
      .marked(.assumption)
      .check { contract, places in
        for index in contract.perGB.indices.dropFirst()
        where contract.perGB[index].aboveBytes <= contract.perGB[index - 1].aboveBytes {
          return [places.finding("per_gb[\(index)].above", "price tiers must be in ascending order")]
        }
        guard let first = contract.perGB.first, first.aboveBytes > 0 else { return [] }
        return [
          places.finding("per_gb[0].above", "the first tier must begin at zero", suggestion: "remove it")
        ]
      }
  }

  /// Whether any traffic costs money.
  package var hasPrice: Bool { perMbps > 0 || perMillionRequests > 0 || perGB.contains { $0.price > 0 } }

  /// Whether it names any price, which may be 0.
  package var statesPrice: Bool { hasPrice || statedPerMbps != nil || !perGB.isEmpty }

  /// The contract as the cost model takes it.
  package var contract: DeliveryContract {
    var contract = DeliveryContract()
    contract.steps = perGB.map { .init(aboveGB: Double($0.aboveBytes) / 1e9, perGB: $0.price) }
    contract.committedGB = Double(committedBytes) / 1e9
    contract.perMbps = perMbps
    contract.committedMbps = Double(committedBitsPerSecond) / 1e6
    contract.percentile = percentile
    return contract
  }
}

/// A price for what goes beyond a volume.
struct PriceStepSettings: SettingsGroup, Equatable {
  /// Volume of a month from which on it holds.
  var aboveBytes: Int64 = 0
  /// $ per GB.
  var price = 0.0

  /// From the first byte on.
  init() {}

  /// The table of a step of `per_gb`.
  static var settings: SettingsTable<PriceStepSettings> {
    SettingsTable<PriceStepSettings>("A price tier, which applies up to the volume of the next one.")
      .bytes("above", \.aboveBytes, 0...Int64.max, "Monthly volume at which the tier begins.")
      .number("price", \.price, 0...1_000, "Price per GB.")
      .marked(.assumption, .called("price per GB of {}"))
      .required("price")
  }
}

/// Who goes to another provider, and when.
package struct OverflowSettings: SettingsGroup, Equatable {
  /// Whose load decides.
  package enum Measure: String, CaseIterable, Sendable {
    /// That of the viewer's own site.
    case site
    /// That of all sites together.
    case platform
  }

  /// Name of the provider; empty for the first one.
  package var to = ""
  /// Use of the links from which on viewers go there.
  package var above = 0.9
  /// Whose load decides.
  package var of = Measure.site
  /// Share of the viewers who go there at all times.
  package var share = 0.0
  /// Regions whose viewers may go there; empty for all.
  package var regions: [String] = []

  /// What a site cannot carry.
  package init() {}

  /// The table of `cdn.overflow`.
  package static var settings: SettingsTable<OverflowSettings> {
    SettingsTable<OverflowSettings>("Overflow to a vendor; 'cdn.steering' sets the reaction time.")
      .text("to", \.to, "Name of the vendor; if omitted, the first of 'cdn.providers'.")
      .fraction("above", \.above, 0...10, "Edge link utilisation above which new viewers overflow.")
      .choice("of", \.of, "Which utilisation counts: that of the viewer's own site, or of all sites together.")
      .fraction(
        "share", \.share, "Share of viewers sent there at any load. Without own sites, the vendors serve all viewers."
      )
      .marked(.called("share of viewers at the vendor"))
      .texts("regions", \.regions, 0...1_000, "Regions whose viewers may overflow; if omitted, all.")
  }
}
