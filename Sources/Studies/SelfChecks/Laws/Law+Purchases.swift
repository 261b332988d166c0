import SimEngine
import TextFormats

extension Law {
  /// What `headroom` advises is enough, is needed, and costs what it says.
  static let ofPurchases: [Law] = [
    Law("additions", when: { !$0.sites.isEmpty || $0.limitsVendors }, check: additionsAreRight),
    Law("vendor-peaks", when: { $0.sites.isEmpty }, check: vendorsTakeOverInProportion),
    Law("worst-failure", when: { $0.steering != nil }, check: worstFailureIsPredicted),
    Law("peaks", when: { !$0.sites.isEmpty }, check: samePeaksWithShortcuts),
    Law("slice", when: { $0.steering != nil }, check: samePeaksInSlice),
    Law("growth", when: { $0.checksGrowth }, check: growthBuysWhenNeeded),
  ]

  private static let target = 0.8

  private static func additionsAreRight(_ trial: LawTrial) throws {
    let (platform, before) = (trial.platform, try trial.simrun("headroom", days: nil))
    let additions = try before.additions
    for link in try trial.simrun("headroom", days: nil, set: additions).rows("headroom") {
      trial.expect(
        "the worst load of \(link["link"]) with the additions", link.number("worst_utilisation"), atMost: target + 0.02)
    }
    // The additions are not sized for a link that loses capacity.
    let checked = platform.with { if $0.event == .linkFailure { $0.event = nil } }
    let after = try trial.simrun("run", checked, set: additions)
    // Overflow fills a vendor before it fills the sites.
    let peaks =
      (platform.sites.isEmpty ? [] : ["edge"])
      + (platform.limitsVendors && platform.overflow == nil ? ["provider"] : [])
    for peak in peaks.map({ $0 + "_utilisation_peak" }) {
      try trial.expect("\(peak) with the additions", after.value(peak), atMost: target * 1.12)
    }
    // Equal sites all get what the busiest needs, and headroom.csv begins with that.
    for link in try before.edgeLinks.prefix(platform.hasEqualSites ? 1 : .max) where link.number("add_ports_gbps") > 0 {
      let port = link["add_ports"].split(separator: " ").last.flatMap { Double($0) } ?? 0
      let capacity = link.number("capacity_gbps") + link.number("add_ports_gbps") - port
      trial.expect(
        link.number("worst_peak_gbps") / capacity > target - 0.04, "one port fewer would do at \(link["link"])")
    }
    // Several regional caches share their keys, so all of them get the largest addition.
    guard platform.regionalCaches < 2 || !additions.contains(where: { $0.hasPrefix("cdn.regional") }) else { return }
    try trial.expect(
      "the rise of the bill", after.bill.hardware - trial.simrun("run").bill.hardware, equals: before.priceOfAdditions,
      within: 0.01, plus: 0.01)
  }

  private static func vendorsTakeOverInProportion(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      $0.vendors.append(RandomPlatform.Vendor(name: "third", contract: .flat, price: 0.01, share: 0.15))
    }
    let shares = platform.vendors.map { $0.share ?? 1 - platform.vendors.compactMap(\.share).reduce(0, +) }
    let rows = try trial.simrun("headroom", platform, days: nil).rows("headroom").filter { $0["kind"] == "provider" }
    let peak = rows.reduce(0) { $0 + $1.number("normal_peak_gbps") }
    for (number, vendor) in platform.vendors.enumerated() {
      let largestOther = shares.indices.filter { $0 != number }.reduce(0) { max($0, shares[$1]) }
      trial.expect(
        "the worst peak of \(vendor.name)", rows.first { $0["link"] == vendor.name }?.number("worst_peak_gbps") ?? 0,
        equals: peak * shares[number] / (1 - largestOther), within: 0.05)
    }
  }

  private static func worstFailureIsPredicted(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      ($0.event, $0.overflow, $0.hasWeekend, $0.spare) = (nil, nil, false, 10)
      if $0.steering?["above"] != nil { $0.steering = [:] }
    }
    let predicted = try trial.simrun("headroom", platform, days: nil)
    let raised = try predicted.edgeLinks.filter { $0["worst_phase"] == "outage" && !$0["worst_failure"].isEmpty }
    guard let failed = raised.first?["worst_failure"] else { return trial.expect(false, "no failure raises a peak") }
    let what = platform.vendors.contains { $0.name == failed } ? "provider" : "edge-site"
    let failure = #"failures=[{"at":"20:00","duration":"3h","what":"\#(what)","which":["\#(failed)"]}]"#
    let run = try trial.simrun("run", platform, set: [failure])
    for link in raised where link["worst_failure"] == failed {
      try trial.expect(
        "the load of \(link["link"]) when \(failed) fails", run.value("edge_utilisation_peak", of: link["link"]),
        equals: link.number("worst_utilisation"), within: 0.15)
    }
    for link in try predicted.rows("headroom") where link["kind"] == "origin" {
      try trial.expect(
        "the origin's peak when \(failed) fails", run.value("origin_peak_gbps"),
        atMost: 1.25 * link.number("worst_peak_gbps"))
    }
  }

  private static func samePeaksWithShortcuts(_ trial: LawTrial) throws {
    let reference = try trial.simrun("headroom", days: nil).sumOfWorstPeaks
    for (what, days, settings) in [("--days 3", 3, [String]()), ("scale.viewers", nil, ["scale.viewers=0.2"])]
      as [(String, Int?, [String])]
    {
      try trial.expect(
        "the sum of the worst peaks with \(what)", trial.simrun("headroom", days: days, set: settings).sumOfWorstPeaks,
        equals: reference, within: 0.12)
    }
  }

  private static func samePeaksInSlice(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      if $0.hasFailure { $0.event = nil }
      guard $0.hasEqualSites else { return }
      ($0.sites, $0.audience) = (Array(repeating: $0.sites[0], count: 8), 2)
    }
    let whole = try trial.simrun("headroom", platform, days: nil).edgeLinks
    let fraction = "scale.fraction=\(platform.hasEqualSites ? 0.25 : 0.5)"
    let slice = try trial.simrun("headroom", platform, days: nil, set: [fraction]).edgeLinks
    let same = whole.filter { link in slice.contains { $0["link"] == link["link"] } }
    let peaks = [slice, same].map { links in links.reduce(0) { $0 + $1.number("worst_peak_gbps") } }
    trial.expect("the sum of the worst peaks in a subset of sites", peaks[0], equals: peaks[1], within: 0.15)
  }

  private static func growthBuysWhenNeeded(_ trial: LawTrial) throws {
    let platform = trial.platform
    let months = try trial.simrun("headroom", days: nil, with: ["--growth", "30%"]).rows("growth_bill")
    func price(inMonth month: Double, set settings: [String] = []) throws -> Double {
      let grown = platform.with { $0.audience = DeterministicMath.pow(1.3, month / 12) }
      return try trial.simrun("headroom", grown, days: nil, set: settings).priceOfAdditions
    }
    // Half a year covers the chance differences between the peaks of two runs.
    let bought = months[11].number("upgrades_per_month")
    try trial.expect("the price of the upgrades by month 12", bought, atMost: price(inMonth: 18) + 0.01)
    // A single order may be rounded up to a large port, which small steps avoid.
    let needs = try price(inMonth: 6, set: [#"cdn.capacity.port_sizes=["100Mbit/s"]"#])
    trial.expect("the price of the needs of month 6", needs, atMost: bought + 0.01)
    // The first month has 2 % more viewers, and the upgrades of today.
    let today = try trial.simrun("run", set: trial.simrun("headroom", days: nil).additions).bill
    let hardware = try trial.simrun("run").bill.hardware + months[0].number("upgrades_per_month")
    trial.expect(
      "the cost of traffic in the first month", months[0].number("cost_per_month") - hardware,
      equals: today.delivery + today.upstream, within: 0.1)
  }
}
