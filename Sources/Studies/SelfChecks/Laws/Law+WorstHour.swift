import TextFormats

extension Law {
  /// Peaks, outages and today's bill are those of the month, whichever days are simulated.
  static let ofWorstHour: [Law] = [
    Law("month-peaks", check: peaksAddUp), Law("worst-outage", check: defaultOutageIsWorst),
    Law("one-bill", check: todayHasOneBill),
  ]

  /// A cache run of Monday and Tuesday, for a platform with a vendor, and a weekly match, a busy weekend or both.
  private struct ShortRun {
    let trial: LawTrial
    let platform: RandomPlatform
    let settings: [String]
    /// The largest site or the first vendor, its metric in timeseries.csv, and how long it fails.
    let failing: (name: String, metric: String)
    let minutes: Int

    /// With the usual audience, a site has about 100 viewers, and the half hours of a flat peak differ by 10 % by chance.
    private static let audienceWithoutMatch = 5.0

    /// - Parameter isSmall: few viewers and titles, and prices by the GB, so that the bill depends on the drawn catalog.
    init(_ trial: LawTrial, isSmall: Bool = false) {
      let platform = trial.platform.ample.with {
        $0.event = $0.hasWeekend && $0.event == nil ? nil : .match
        ($0.matchEveryDays, $0.eventDay, $0.weekday) = (7, $0.eventDay ?? $0.weekday, "monday")
        // Live viewers on varying lines would take most of the time.
        ($0.line, $0.matchSegment) = (nil, "6s")
        $0.audience = isSmall ? 0.1 : $0.event == nil ? Self.audienceWithoutMatch : 1
        if $0.vendors.isEmpty { $0.vendors = [.init(name: "acme", contract: .flat, price: 0.012)] }
        if !$0.sites.isEmpty { $0.vendors[0].share = 0.3 }
        for number in $0.vendors.indices { $0.vendors[number].capacity = 10 }
      }
      var keys = OptionalKeys(of: platform)
      let site = platform.sites.indices.max { platform.sites[$0].share < platform.sites[$1].share }
      let sites = site.map { [(platform.name(ofSite: $0), "edge_gbps")] } ?? []
      failing = keys.pick(sites + [("acme", "provider_gbps")])
      minutes = keys.pick([30, 60, 120])
      if isSmall { keys.settings = ["catalog.titles=30", "catalog.complexity_cv=0.5", "cdn.prices={}"] }
      settings =
        keys.settings.filter { !$0.hasPrefix("viewers.access") } + [
          "fidelity=caches", "start=00:00", "warmup=1d", "cdn.history=0s",
        ]
      self.trial = trial
      self.platform = platform
    }

    func simrun(_ verb: String, days: Int = 2, _ options: String...) throws -> CommandResults {
      try trial.simrun(verb, platform, days: nil, set: settings + ["duration=\(days)d"], with: options)
    }

    var outage: CommandResults { get throws { try simrun("what-if", "--outage", "\(failing.name):for=\(minutes)min") } }
  }

  private static func peaksAddUp(_ trial: LawTrial) throws {
    let sides = try ShortRun(trial).outage.rows("summary")
    // The platform as it was drawn also has overflow, full links and played crowds.
    let runs =
      try ["today", "changed"].map { side in sides.filter { $0["configuration"] == side } }
      + [trial.simrun("run").rows("summary")]
    for rows in runs {
      let whole = rows.first { $0["metric"] == "month_peak_gbps" }?.number("value") ?? .nan
      let parts = rows.filter {
        ["month_edge_peak_gbps", "month_provider_peak_gbps"].contains($0["metric"]) && $0["entity"] != "all"
      }
      let rounding = 1 + 1e-6
      trial.expect("the platform's peak", whole, atMost: rounding * parts.reduce(0) { $0 + $1.number("value") })
      for part in parts {
        trial.expect("the peak of \(part["entity"])", part.number("value"), atMost: rounding * whole)
      }
    }
  }

  /// An outage displaces what the part would have sent, so one simulated week gives that for every start.
  private static func defaultOutageIsWorst(_ trial: LawTrial) throws {
    let run = ShortRun(trial)
    let days = ["Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday", "Monday"]
    guard let time = try run.outage.output.firstMatch(of: #/from (\d\d):(\d\d) on (\w+)/#),
      let hour = Int(time.1), let minute = Int(time.2), let day = days.firstIndex(of: String(time.3))
    else { return trial.expect(false, "the answer names no day and time") }
    let rates = try run.simrun("run", days: 8).series(run.failing.metric, of: run.failing.name).suffix(7 * 288)
    let week = Array(rates) + rates
    guard rates.count == 7 * 288 else { return trial.expect(false, "the week has \(rates.count) windows") }
    func displaced(from period: Int) -> Double { week[period..<period + run.minutes / 5].reduce(0, +) * 300 / 8 }
    trial.expect(
      "the most GB that an outage of \(run.failing.name) displaces", (0..<rates.count).map(displaced).max() ?? .nan,
      atMost: 1.1 * displaced(from: day * 288 + hour * 12 + minute / 5))
  }

  private static func todayHasOneBill(_ trial: LawTrial) throws {
    let run = ShortRun(trial, isSmall: true)
    let bill = try run.simrun("run").cost
    try trial.expect("today's bill in what-if", run.outage.cost, equals: bill, within: 0.01)
    let share = "cdn.providers.\(run.platform.vendors.count - 1).share=0.6"
    let advice = try run.simrun("compare", "--vary", share).rows("recommendation").first
    trial.expect(
      "today's bill in compare", advice?.number("reference_cost_per_month") ?? .nan, equals: bill, within: 0.01)
  }
}
