import TextFormats

extension Law {
  /// A recommendation survives being followed.
  static let ofChoices: [Law] = [
    Law("winner", check: winnerHolds), Law("copy", check: copyDoesNotWin),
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
    try trial.expect(
      trial.simrun("compare", set: [price], with: options).winner != winner, "\(winner) still wins at \(price)")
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
