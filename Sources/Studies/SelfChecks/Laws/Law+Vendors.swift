import TextFormats

extension Law {
  /// Vendors take over from each other, and a shield takes only their misses.
  static let ofVendors: [Law] = [
    Law("shield", when: { $0.shieldsVendors == true }, check: shieldOnlyTakesMisses),
    Law("empty-shield", when: { $0.shieldsVendors == true }, check: shieldWithoutDiskSavesNothing),
    Law("live-shield", when: { $0.shieldsVendors == true }, check: shieldFetchesLiveSegmentsOnce),
    Law("takeover", when: { $0.sites.isEmpty }, check: vendorsTakeOverByShares),
  ]

  private static func shieldOnlyTakesMisses(_ trial: LawTrial) throws {
    let shielded = try trial.simrun("run")
    let bypassed = try trial.simrun("run", trial.platform.with { $0.shieldsVendors = false })
    try trial.expect(
      "the origin's traffic with a shield behind the vendors", shielded.value("origin_bytes"),
      atMost: 1.05 * bypassed.value("origin_bytes"))
    try trial.expect(
      "the vendors' traffic with a shield behind them", shielded.value("provider_bytes"),
      equals: bypassed.value("provider_bytes"), within: 0.01)
  }

  private static func shieldWithoutDiskSavesNothing(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      ($0.sites, $0.steering, $0.overflow, $0.regionalCaches) = ([], nil, nil, 0)
      ($0.event, $0.hasChannel, $0.vendors[0].share) = (nil, false, nil)
    }
    try trial.expect(
      "the origin's traffic behind a shield without a disk",
      trial.simrun("run", platform, set: ["cdn.shield.disk=100MB"]).value("origin_bytes"),
      equals: trial.simrun("run", platform.with { $0.shieldsVendors = nil }).value("origin_bytes"), within: 0.1)
  }

  private static func shieldFetchesLiveSegmentsOnce(_ trial: LawTrial) throws {
    let one = trial.platform.liveOnly.with { ($0.shieldsVendors, $0.eventDay) = (nil, nil) }
    let two = one.with {
      $0.shieldsVendors = true
      $0.vendors.append(RandomPlatform.Vendor(name: "bolt", contract: .flat, price: 0.01, share: 0.4))
    }
    try trial.expect(
      "the origin's live traffic for two vendors behind a shield", trial.simrun("run", two).value("origin_bytes"),
      equals: trial.simrun("run", one).value("origin_bytes"), within: 0.1)
  }

  /// The failure covers one evening, and so the peak if all weekdays are equal.
  private static func vendorsTakeOverByShares(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      ($0.event, $0.hasWeekend) = (nil, false)
      $0.vendors.append(RandomPlatform.Vendor(name: "third", contract: .flat, price: 0.01, share: 0.15))
    }
    let failure = #"failures=[{"at":"19:00","duration":"5h","what":"provider","which":["acme"]}]"#
    let run = try trial.simrun("run", platform, set: [failure])
    let others = platform.vendors.dropFirst()
    for vendor in others {
      try trial.expect(
        "the peak of \(vendor.name) when acme fails", run.value("provider_peak_gbps", of: vendor.name),
        equals: run.value("provider_peak_gbps") * (vendor.share ?? 0) / others.compactMap(\.share).reduce(0, +),
        within: 0.05)
    }
  }
}
