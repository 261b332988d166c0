package import TextFormats

/// What a CDN costs that you own: hardware that is written off over time, and contracts for its links.
package struct OwnedCDNSettings: SettingsGroup, Equatable {
  package var edgeServer = 0.0
  package var regionalServer = 0.0
  package var serverMonth = 0.0
  package var diskPerTB: Double?
  package var lifetimeMonths = 60
  package var portPerGbps = 0.0
  package var peering: ContractSettings?
  package var backbone: ContractSettings?
  package var transit: ContractSettings?
  package var perCircuit: [String] = []
  package var bySite: [SitePrices] = []
  package var fixedMonth = 0.0
  package var sitesMonth = 0.0
  package var setup = 0.0
  package var encodingPerHour = 0.0
  package var encodingFactors: [EncodingFactor] = []
  package var originStoragePerGBMonth = 0.0

  package init() {}

  package static var settings: SettingsTable<OwnedCDNSettings> {
    SettingsTable<OwnedCDNSettings>("Costs of a CDN that you own.")
      .number("edge_server", \.edgeServer, 0...1e9, "Purchase price of an edge server without disks.")
      .assumed("free edge servers", under: .serverCost)
      .number("regional_server", \.regionalServer, 0...1e9, "The same for a server of a regional cache or the shield.")
      .assumed("free regional servers", under: .serverCost, if: .upperTiers)
      .number("server_month", \.serverMonth, 0...1e9, "Power, space and operation of any server, per month.")
      .assumed("no running costs of servers", under: .serverCost, if: .caches)
      .value(
        "disk_per_tb", \.diskPerTB, .optional(.number(0...1e6), initial: 100),
        "Purchase price of a TB of disk. It replaces storage_per_gb_month and disk_write_per_gb."
      )
      .marked(.called("price of a TB of disk"))
      .assumed("disks at a cloud's list price", under: .diskCost, if: .rentedDisks)
      .integer("lifetime_months", \.lifetimeMonths, 1...600, "Months over which servers and disks are written off.")
      .assumed("a write-off over {} months", under: .writeOff)
      .number(
        "port_per_gbps", \.portPerGbps, 0...1e6,
        "Monthly price per Gbit/s of capacity, used or not, of the edge, shared, regional and shield links, and of a "
          + "stated origin link."
      )
      .assumed("free ports", under: .portCost, if: .caches)
      .optionalGroup("peering", \.peering, "Contract for the traffic from edge sites to viewers.")
      .optionalGroup("backbone", \.backbone, "Contract for the traffic into edge sites: misses and fills.")
      .optionalGroup("transit", \.transit, "Contract for the traffic from the origin.")
      .texts(
        "per_circuit", \.perCircuit, 0...2,
        "The contracts, of \"peering\" and \"backbone\", that bill the sum of each site's own percentile, instead of the "
          + "percentile of all sites together."
      )
      .list("by_site", \.bySite, 0...10_000, "Sites or regions with their own prices for servers, ports and peering.")
      .marked(.prefix("site prices"))
      .number("fixed_month", \.fixedMonth, 0...1e12, "Fixed costs per month of every design, such as licences.")
      .number(
        "sites_month", \.sitesMonth, 0...1e12,
        "Fixed costs per month of all own sites together, such as their staff. A design without sites does not pay them."
      )
      .assumed("no staff for own sites", under: .ownOrVendor, unless: "fixed_month")
      .number(
        "setup", \.setup, 0...1e12,
        "One-off cost of building the own sites, written off like their hardware. A design without sites does not pay it."
      )
      .number(
        "encoding_per_hour", \.encodingPerHour, 0...1e6,
        "Price of encoding an hour of a title in one codec, with all its rungs. The catalog is written off "
          + "like hardware; releases are paid as they come."
      )
      .assumed("free encoding", under: .codecChoice)
      .list("encoding_factors", \.encodingFactors, 0...16, "Codecs whose encoding costs more or less than that.")
      .number(
        "origin_storage_per_gb_month", \.originStoragePerGBMonth, 0...1_000,
        "Price of keeping the catalog's encoded files at the origin, per GB and 30 days."
      )
      .assumed("free origin storage", under: .codecChoice, .ladderChoice)
      .check { owned, places in
        var findings: [InputDiagnostic] = [
          ("peering", owned.peering), ("backbone", owned.backbone), ("transit", owned.transit),
        ].compactMap {
          $1?.regions.isEmpty == false ? places.finding("\($0).regions", "this contract covers all regions") : nil
        }
        for (place, name) in owned.perCircuit.enumerated() where name != "peering" && name != "backbone" {
          findings.append(places.finding("per_circuit[\(place)]", "must be \"peering\" or \"backbone\""))
        }
        if Set(owned.encodingFactors.map(\.codec)).count < owned.encodingFactors.count {
          findings.append(places.finding("encoding_factors", "a codec is listed twice"))
        }
        return findings
      }
  }

  /// Whether it prices servers or peering, in place of a cloud's prices per GB.
  var pricesDelivery: Bool {
    peering != nil || edgeServer > 0 || regionalServer > 0 || serverMonth > 0
      || bySite.contains { $0.peering != nil || $0.edgeServer ?? 0 > 0 || $0.serverMonth ?? 0 > 0 }
  }

  /// What a server of a purchase price costs per month.
  package func monthlyCost(ofServer price: Double) -> Double { price / Double(lifetimeMonths) + serverMonth }
}

/// What encoding costs in one codec, relative to `encoding_per_hour`.
package struct EncodingFactor: SettingsGroup, Equatable {
  package var codec = ""
  package var factor = 1.0

  package init() {}

  package static var settings: SettingsTable<EncodingFactor> {
    SettingsTable<EncodingFactor>("The relative price of encoding in one codec.")
      .text("codec", \.codec, "Its name in catalog.codecs.")
      .number("factor", \.factor, 0...1_000, "Factor on encoding_per_hour.")
      .required("codec", "factor")
  }
}
