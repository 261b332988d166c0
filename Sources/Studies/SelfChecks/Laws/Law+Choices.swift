import TextFormats

extension Law {
  /// A recommendation survives being followed.
  static let ofChoices: [Law] = [
    Law("winner", check: winnerHolds), Law("copy", check: copyDoesNotWin),
    Law("upgrade", check: winnerCostsNoMore),
    Law("failover", when: { $0.sites.count > 1 }, check: designWithoutFailoverDoesNotWin),
    Law("find", when: { $0.checksSearch }, check: searchFindsOwnValue),
  ]

  private static let once = ["--replications", "1"]

  private static func winnerHolds(_ trial: LawTrial) throws {
    let options = once + ["--vary", trial.platform.choice]
    let comparison = try trial.simrun("compare", with: options)
    guard let winner = try comparison.winner, let advice = try comparison.rows("recommendation").first else { return }
    let applied = trial.platform.with { $0.applied = winner.hasSuffix("=unchanged") ? nil : winner }
    try trial.expect(
      "the winner's bill alone", trial.simrun("run", applied).cost, equals: advice.number("cost_per_month"),
      within: 0.02)
    let again = try trial.simrun("compare", applied, with: options).rows("recommendation")
    trial.expect(
      "the saving after \(winner) is applied", again.first?.number("saving_per_year") ?? 0,
      atMost: 0.02 * 12 * advice.number("cost_per_month"))
    // A break-even price far from today's may exceed the range of its key, and volume tiers have no single key.
    let limits = try comparison.rows("break_even").filter { !$0["price"].hasSuffix(".per_gb") }.flatMap { row in
      [("high", 1.1), ("low", 0.9)].filter { (0.05...20).contains(row.number($0.0) / row.number("value")) }
        .map { "\(row["price"])=\(row.number($0.0) * $0.1)" }
    }
    guard let price = limits.first else { return }
    // Beyond that price, another design is cheaper, although it may still save too little to be recommended.
    let repriced = try trial.simrun("compare", set: [price], with: options)
    try trial.expect(
      repriced.winner != winner || repriced.output.contains(" Marginal "), "\(winner) is still the cheapest at \(price)"
    )
  }

  /// The winner never costs more than the reference and its upgrade, unless it removes harm that the headline names.
  private static func winnerCostsNoMore(_ trial: LawTrial) throws {
    // The second comparison has a reference over a limit, with or without a price.
    for settings in [[], overload(of: trial.platform)] {
      let comparison = try trial.simrun("compare", set: settings, with: once + ["--vary", trial.platform.choice])
      guard let winner = try comparison.winner, let advice = try comparison.rows("recommendation").first else {
        trial.expect(false, "no design wins")
        continue
      }
      let today = try trial.simrun("run", set: settings)
      let isOverLimit = try ["server_utilisation_peak", "overload_utilisation"].contains {
        try today.metric($0) ?? 0 > 1
      }
      trial.expect(settings.isEmpty || isOverLimit, "the reference stays within its limits")
      let upgrade = try isOverLimit ? today.value("capacity_add_cost_per_month") : 0
      let row = try comparison.rows("ranking").first { $0["configuration"] == winner }
      let cost = advice.number("cost_per_month") + (row?.number("cure_per_month") ?? 0)
      if row?["upgrade"].isEmpty == false {
        trial.expect(comparison.output.contains(", and add "), "the headline omits the upgrade of \(winner)")
      }
      guard !comparison.output.contains(#/; today's design has [^;]*(unserved|throttled)/#) else { continue }
      let limit = advice.number("reference_cost_per_month") + upgrade
      trial.expect("the cost of \(winner) with its upgrade", cost, atMost: limit * (1 + 1e-9))
    }
  }

  /// Settings that take the servers or a vendor beyond the limit; for every third seed, these have no price.
  private static func overload(of platform: RandomPlatform) -> [String] {
    let isFree = platform.seed.isMultiple(of: 3)
    guard !platform.sites.isEmpty else {
      return platform.vendors.indices.flatMap {
        ["cdn.providers.\($0).capacity=100Mbit/s", "cdn.providers.\($0).capacity_per_gbps=\(isFree ? 0 : 30)"]
      }
    }
    let prices = isFree ? ["cdn.prices.owned.edge_server=0", "cdn.prices.owned.server_month=0"] : []
    return ["cdn.edge.server_throughput=100Mbit/s"] + prices
  }

  private static func copyDoesNotWin(_ trial: LawTrial) throws {
    let advice = try trial.simrun("compare", with: once + ["--vary", "cdn.prices.assumed=false,true"]).rows(
      "recommendation")
    for row in advice { trial.expect("the saving of a copy", row.number("saving_per_year"), atMost: 0) }
  }

  private static func designWithoutFailoverDoesNotWin(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      ($0.event, $0.failing, $0.steering, $0.overflow, $0.spare) = (.siteFailure, $0.sites[0].name, [:], nil, 10)
      // A vendor that has a share would take over.
      $0.vendors = []
    }
    let winner = try trial.simrun("compare", platform, with: once + ["--vary", "cdn.steering={},null"]).winner
    trial.expect(winner != "cdn.steering=null", "the design without failover wins")
  }

  private static func searchFindsOwnValue(_ trial: LawTrial) throws {
    let (key, range) =
      trial.platform.sites.isEmpty ? ("cdn.providers.1.share", "0,1") : ("cdn.edge.disk_factor", "0.5,5")
    let limit = try trial.simrun("run").cost * 1.0001
    let search = try trial.simrun(
      "run", with: once + ["--find", key, "--between", range, "--so-that", "cost_per_month < \(limit)"])
    guard let found = try search.rows("find").first(where: { $0["keeps"] == "1" }) else {
      return trial.expect(false, "the search finds no value, although the scenario's own value does")
    }
    try trial.expect(
      "the bill with the found value", trial.simrun("run", set: ["\(key)=\(found["value"])"]).cost, atMost: 1.01 * limit
    )
  }
}
