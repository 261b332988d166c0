import TextFormats

extension Law {
  /// A live audience costs what it watches, and a crowd that fills the links is neither overlooked nor a saving.
  static let ofLiveAudiences: [Law] = [
    Law("live-cost", when: { $0.event == .match }, check: costOfLiveAudience),
    Law("outage", when: { $0.event == .match }, check: outageCostsItsMinutes),
    Law("curve", when: { $0.event == .match && $0.hasCurves }, check: curveHasItsPeakAndCost),
    Law("sum", when: { $0.event == .match }, check: liveAndOnDemandAddUp),
    Law("crowd", when: { $0.overflow != nil }, check: crowdIsLimit),
    Law("played-winner", when: { $0.overflow != nil }, check: winnerHoldsWhenPlayed),
  ]

  /// An audience is drawn at random, so the arithmetic needs a large one.
  private static let largeAudience = 10_000
  /// The points of a curve that peaks at 100.
  static let game = [("20:05", 0), ("20:40", 90), ("20:55", 90), ("20:57", 50), ("21:15", 100)]

  static func audience(of viewers: Int, following points: [(String, Int)]) -> String {
    let curve = points.map { #"{"at":"\#($0)","viewers":\#($1)}"# }.joined(separator: ",")
    return #"{"viewers":\#(viewers),"curve":[\#(curve)]}"#
  }

  private static func costOfLiveAudience(_ trial: LawTrial) throws {
    let (platform, hours) = (trial.platform.liveOnly, 2.0)
    let audience = #"{"viewers":\#(largeAudience),"rise":"1s","fall":"1s","drop_out":0}"#
    let settings = ["viewers.access.0.rate=40Mbit/s", "live.0.audience=\(audience)"]
    let hoursOfMonth: Double = Double(largeAudience) * hours * 30 / Double(platform.matchEveryDays ?? 30)
    try trial.expect(
      "the cost of a live audience", trial.simrun("run", platform, set: settings).bill.delivery,
      equals: hoursOfMonth * 3_600 * RandomPlatform.topRate / 8e9 * 0.01, within: platform.line == nil ? 0.05 : 0.2)
  }

  /// The outage takes ten of 120 minutes, in which the audience is near its peak.
  private static func outageCostsItsMinutes(_ trial: LawTrial) throws {
    let drawn = trial.platform
    let platform = drawn.liveOnly.with {
      ($0.matchEveryDays, $0.eventDay, $0.shieldsVendors) = (nil, nil, nil)
      if drawn.vendors.isEmpty { ($0.sites, $0.vendors, $0.spare, $0.routesByTitle) = (drawn.sites, [], 10, false) }
    }
    let what = drawn.hasWeekend ? "origin-link" : platform.sites.isEmpty ? "provider" : "edge-site"
    let normal = try trial.simrun("run", platform)
    let failed = try trial.simrun(
      "run", platform, set: [#"failures=[{"at":"20:45","duration":"10min","what":"\#(what)"}]"#])
    try trial.expect(
      "the billed traffic with an outage of \(what)", failed.billedGigabytes,
      equals: normal.billedGigabytes * 110 / 120, within: 0.05)
    trial.expect(failed.output.contains("went unserved"), "the summary does not tell of the outage of \(what)")
  }

  private static func curveHasItsPeakAndCost(_ trial: LawTrial) throws {
    let platform = trial.platform.liveOnly.with { ($0.matchEveryDays, $0.eventDay) = (nil, nil) }
    func run(_ audiences: String...) throws -> CommandResults {
      let channels = audiences.enumerated().map {
        #"{"name":"c\#($0)","start":"20:05","length":"2h","audience":\#($1)}"#
      }
      return try trial.simrun("run", platform, set: ["live=[\(channels.joined(separator: ","))]"])
    }
    let (whole, half) = (
      try run(audience(of: largeAudience, following: game)), audience(of: largeAudience / 2, following: game)
    )
    try trial.expect(
      "the peak of a curve", whole.value("provider_concurrency_peak"), equals: Double(largeAudience), within: 0.05)
    let table = try trial.file("time,viewers\n" + game.map { "\($0),\($1)\n" }.joined(), suffix: "csv")
    let stated: JSONValue = ["viewers": .integer(Int64(largeAudience)), "table": .text(table)]
    for (form, other) in try [("as a table", run(stated.text())), ("in two halves", run(half, half))] {
      try trial.expect("the cost of a curve \(form)", other.bill.delivery, equals: whole.bill.delivery, within: 0.03)
    }
  }

  /// The match makes four times the requests per GB of the titles, and about as much traffic as they do in a day.
  private static func liveAndOnDemandAddUp(_ trial: LawTrial) throws {
    let platform = trial.platform.ample.with {
      for vendor in $0.vendors.indices { $0.vendors[vendor].contract = .flat }
      ($0.hasChannel, $0.requestPrice, $0.matchSegment) = (false, 0.75, "1s")
    }
    let crowd = ["live.0.audience.viewers=6000"]
    let both = try trial.simrun("run", platform, set: crowd)
    let titles = try trial.simrun("run", platform.with { $0.event = nil })
    let match = try trial.simrun("run", platform.with { $0.hasViewersOnDemand = false }, set: crowd)
    try trial.expect(
      "the billed traffic of titles and match together", both.billedGigabytes,
      equals: titles.billedGigabytes + match.billedGigabytes, within: 0.05)
    try trial.expect(
      "the number of requests of titles and match together", both.billedRequests,
      equals: titles.billedRequests + match.billedRequests, within: 0.05)
  }

  // MARK: - Crowds

  /// A crowd that comes within minutes, and wants two to four times the link of a site whose overflow is dear.
  private static func crowd(_ trial: LawTrial) -> (platform: RandomPlatform, settings: [String]) {
    let drawn = trial.platform
    let platform = drawn.liveOnly.with {
      ($0.sites, $0.spare, $0.crossTraffic, $0.limitsServers) = ([drawn.sites[0]], 1, nil, false)
      ($0.steering, $0.overflow, $0.line) = (["by": "manifest"], ["above": 0.8], nil)
      ($0.hasWeekend, $0.hasServices, $0.routesByTitle, $0.shieldsVendors) = (false, false, false, nil)
    }
    let viewers = Int(2_000 + 1_000 * drawn.spare)
    let wave = #"{"viewers":\#(viewers),"rise":"1min","fall":"1min"}"#
    let audience = drawn.hasCurves ? audience(of: viewers, following: [("19:56", 0), ("19:58", 100)]) : wave
    let stream = #""start":"19:56","length":"15min","segment":"6s","latency":"24s""#
    let match = #"live=[{"name":"match",\#(stream),"audience":\#(audience)}]"#
    return (platform, [match, "viewers.sample_rate=30", "warmup=0s", "cdn.history=0s", "cdn.prices.owned=null"])
  }

  private static func crowdIsLimit(_ trial: LawTrial) throws {
    let (platform, settings) = crowd(trial)
    let overflowing = try trial.simrun("run", platform, set: settings)
    trial.expect(
      overflowing.output.contains(" Limit ") && !overflowing.output.contains(" Limit none"),
      "a site that overflows is no limit")
    let early = try trial.simrun(
      "run", platform.with { $0.overflow = nil }, days: nil, set: settings + ["warmup=18min"])
    try trial.expect(early.value("overloaded_links") > 0, "a crowd in the warm-up overloads no link")
  }

  private static func winnerHoldsWhenPlayed(_ trial: LawTrial) throws {
    let (platform, settings) = crowd(trial)
    let options = ["--replications", "1", "--vary", "cdn.steering.by=manifest,dns"]
    guard let winner = try trial.simrun("compare", platform, set: settings, with: options).winner else { return }
    let played = try trial.simrun("compare", platform, days: nil, set: settings, with: options).rows("ranking")
    guard let objection = played.first(where: { $0["configuration"] == winner })?["objection"] else {
      return trial.expect(false, "the comparison with players lacks \(winner)")
    }
    trial.expect(objection.isEmpty, "the winner \(winner) is ruled out with players: \(objection)")
  }
}
