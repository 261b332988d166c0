import TextFormats

/// The prices that a fitted scenario starts with, for its user to edit.
///
/// docs/reference/scenario-sources.md gives their sources.
enum FittedPrices {
  /// The group `cdn`: own sites with their prices, and two vendors that serve nobody yet.
  ///
  /// - Parameter hasLinks: whether the scenario sizes its links; the default ones are too large to pay for.
  static func cdn(edge: JSONValue, hasLinks: Bool = true) -> JSONValue {
    [
      "edge": edge,
      "//providers":
        "assumed; each serves its share, and with cdn.edge.sites=0 the first serves the rest",
      "providers": [
        vendor(
          "first", share: nil, perMillionRequests: 1,
          [(0, 0.085), (10, 0.08), (50, 0.06), (150, 0.04), (500, 0.03), (1_024, 0.025), (5_120, 0.02)]),
        vendor("second", share: 0, perMillionRequests: 0.75, [(0, 0.08), (10, 0.055), (150, 0.03), (500, 0.02)]),
      ],
      "//prices": "assumed, for sites of your own; put in yours, and remove 'assumed'",
      "prices": [
        "assumed": true, "egress_per_gb": 0, "midgress_per_gb": 0, "fill_per_gb": 0,
        "owned": [
          "edge_server": 10_000, "regional_server": 20_000, "server_month": 200, "disk_per_tb": 150,
          "port_per_gbps": .number(hasLinks ? 10 : 0),
          "peering": ["per_mbps": 0.05], "backbone": ["per_mbps": 0.1], "transit": ["per_mbps": 0.3], "setup": 0,
          "sites_month": 0, "fixed_month": 0,
        ],
      ],
    ]
  }

  private static func vendor(
    _ name: String, share: Double?, perMillionRequests: Double, _ tiers: [(aboveTB: Int, price: Double)]
  ) -> JSONValue {
    let steps = tiers.map { tier -> JSONValue in ["above": .text("\(tier.aboveTB)TB"), "price": .number(tier.price)] }
    var vendor: JSONValue = ["name": .text(name)]
    if let share { vendor["share"] = .number(share) }
    vendor["contracts"] = [
      ["per_gb": .array(steps), "commitment": "0TB", "per_million_requests": .number(perMillionRequests)]
    ]
    return vendor
  }
}
