import TextFormats

extension Law {
  /// The bill depends on the platform and its prices, and not on how it is simulated or written down.
  static let ofBills: [Law] = [
    Law("days", check: sameBillForAnyDays), Law("shortcuts", check: sameBillWithShortcuts),
    Law("names", check: sameBillWithOtherNames), Law("prices", check: doubledPrices),
    Law("routing", when: { !$0.sites.isEmpty }, check: routingAtOnePrice), Law("repricing", check: repricing),
  ]

  /// A folder that has the results of other prices gives the tables of a new folder.
  private static func repricing(_ trial: LawTrial) throws {
    _ = try trial.simrun("run", trial.platform.with { $0.priceFactor = 2 }, into: "repricing")
    let (repriced, fresh) = try (trial.simrun("run", into: "repricing"), trial.simrun("run"))
    for table in ["summary", "bill", "cdn"] {
      try trial.expect(repriced.rows(table) == fresh.rows(table), "\(table).csv differs after a run at other prices")
    }
  }

  private static func sameBillForAnyDays(_ trial: LawTrial) throws {
    let (platform, reference) = (trial.platform, try trial.simrun("run"))
    let peak = platform.sites.isEmpty ? "provider_peak_gbps" : "edge_utilisation_peak"
    for days in [1, 7] {
      let run = try trial.simrun("run", days: days)
      try trial.expectBill("with --days \(days)", run, equals: reference)
      try trial.expect(
        "the number of requests with --days \(days)", run.billedRequests, equals: reference.billedRequests, within: 0.1)
      guard platform.event != nil, !platform.hasWeekend else { continue }
      try trial.expect("\(peak) with --days \(days)", run.value(peak), equals: reference.value(peak), within: 0.25)
    }
  }

  private static func sameBillWithShortcuts(_ trial: LawTrial) throws {
    let reference = try trial.simrun("run")
    let scaled = try trial.simrun("run", set: ["scale.viewers=0.5"])
    try trial.expectBill("with scale.viewers", scaled, equals: reference, delivery: 0.15)
    // Viewers on full links get lower bit rates than a cache run gives them.
    // The peak of a played event stays below the capacity, even where its demand does not.
    let isPlayed = try reference.metric("cost_played_provider_peak_gbps") != nil
    let loads = ["edge_utilisation_peak", "provider_utilisation_peak"] + (isPlayed ? ["overload_utilisation"] : [])
    guard try loads.allSatisfy({ try reference.metric($0) ?? 0 < 1 }) else {
      return
    }
    try trial.expectBill("of an evening with players", trial.simrun("run", days: nil), equals: reference)
  }

  private static func sameBillWithOtherNames(_ trial: LawTrial) throws {
    let (platform, reference) = (trial.platform, try trial.simrun("run"))
    let renamed = platform.with {
      // Without coordinates, the order of three or more sites says which are neighbours.
      if $0.sites.count == 2 { $0.sites.reverse() }
      for site in $0.sites.indices { $0.sites[site].name = "z-" + $0.sites[site].name }
      $0.failing = "z-" + $0.failing
      for vendor in $0.vendors.indices { $0.vendors[vendor].name = "cdn\(9 - vendor)" }
      if $0.sites.isEmpty { $0.vendors.reverse() }
    }
    try trial.expectBill("with other names and order", trial.simrun("run", renamed), equals: reference)
    guard let whole = platform.vendors.lastIndex(where: { $0.contract == .flat }),
      let share = platform.vendors[whole].share, platform.event != .vendorFailure,
      platform.overflow == nil || !platform.limitsVendors
    else { return }
    let halved = platform.with {
      $0.vendors[whole].share = share / 2
      $0.vendors[whole].capacity = $0.vendors[whole].capacity.map { $0 / 2 }
      var twin = $0.vendors[whole]
      twin.name = "twin"
      $0.vendors.append(twin)
    }
    try trial.expectBill("with a vendor in two halves", trial.simrun("run", halved), equals: reference, delivery: 0.04)
  }

  private static func doubledPrices(_ trial: LawTrial) throws {
    let platform = trial.platform
    let options = ["--replications", "1", "--vary", platform.choice]
    let ranking = try trial.simrun("compare", with: options).rows("ranking")
    let doubled = try trial.simrun("compare", platform.with { $0.priceFactor = 2 }, with: options).rows("ranking")
    trial.expect(
      ranking.map { $0["configuration"] } == doubled.map { $0["configuration"] }, "doubled prices change the ranking")
    for (once, twice) in zip(ranking, doubled) where once["configuration"] == twice["configuration"] {
      trial.expect(
        "the bill of \(once["configuration"]) at doubled prices", twice.number("cost_per_month"),
        equals: 2 * once.number("cost_per_month"), within: 0, plus: 0.01)
    }
    let idle = platform.with {
      $0.vendors.append(RandomPlatform.Vendor(name: "idle", contract: .flat, price: 1, share: 0))
    }
    try trial.expect(
      "the bill with an idle vendor", trial.simrun("run", idle).cost, equals: trial.simrun("run").cost, within: 0.02)
  }

  private static func routingAtOnePrice(_ trial: LawTrial) throws {
    // The price of a GB from an own site.
    let vendor = RandomPlatform.Vendor(name: "acme", contract: .flat, price: 0.001, share: nil)
    let direct = trial.platform.with {
      ($0.vendors, $0.overflow, $0.spare) = ([vendor], nil, 10)
      if $0.hasFailure { $0.event = nil }
      $0.requestPrice = nil
    }
    let routed = direct.with { $0.overflow = ["share": 0.3, "above": 0.08] }
    let costs = try [routed, direct].map { try trial.simrun("run", $0, set: ["cdn.prices.owned=null"]).bill.delivery }
    trial.expect("the cost of delivery with overflow at the same price", costs[0], equals: costs[1], within: 0.04)
  }
}
