import TextFormats

extension Law {
  /// An event counts in full and on its own weekday, whichever period is simulated.
  static let ofEvents: [Law] = [
    Law("rest-of-event", when: { $0.event != nil && !$0.sites.isEmpty }, check: limitsOfPartlyPlayedEvent),
    Law("weekday", when: { $0.event != nil && $0.hasWeekend }, check: eventKeepsWeekday),
    Law("negligible", when: { $0.hasWeekend }, check: negligibleEventChangesNoBill),
    Law("daily", when: { $0.hasWeekend && $0.hasCurves }, check: dailyEventEqualsChannel),
  ]

  /// The links are made so small that the event overloads them, after the played minutes.
  private static func limitsOfPartlyPlayedEvent(_ trial: LawTrial) throws {
    var platform = trial.platform.with {
      ($0.overflow, $0.hasWeekend) = (nil, false)
      if $0.steering != nil { $0.steering = [:] }
    }
    // A played event cannot exceed a link, so its demand is measured on ample ones.
    let ample = platform.ample
    platform.spare = try ample.spare * trial.simrun("run", ample).value("edge_utilisation_peak") / 1.3
    let whole = try trial.simrun("run", platform).value("overload_utilisation")
    let played = try trial.simrun("run", platform, days: nil).metric("overload_utilisation") ?? 0
    trial.expect("the overload of a run that simulates the first minutes", played, equals: whole, within: 0.15)
  }

  /// The event is on one of the busiest days, so no other day has a higher peak.
  private static func eventKeepsWeekday(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      ($0.overflow, $0.spare) = (nil, 10)
      if $0.eventDay != nil { $0.eventDay = "saturday" } else if $0.weekday == "tuesday" { $0.weekday = "sunday" }
    }
    let onItsDay = platform.with { ($0.weekday, $0.eventDay) = ($0.eventDay ?? $0.weekday, nil) }
    let peak = platform.sites.isEmpty ? "provider_peak_gbps" : "edge_utilisation_peak"
    let evening = try trial.simrun("run", onItsDay, days: nil, set: ["fidelity=caches", "duration=4h"])
    let later = try trial.simrun("run", platform, days: 4)
    try trial.expect("\(peak) with --days 4", later.value(peak), equals: evening.value(peak), within: 0.12)
    guard !platform.sites.isEmpty, !platform.hasFailure else { return }
    try trial.expect(
      "the sum of the worst peaks with --days 14", trial.simrun("headroom", platform, days: 14).sumOfWorstPeaks,
      equals: trial.simrun("headroom", onItsDay, days: nil).sumOfWorstPeaks, within: 0.12)
  }

  /// A daily show for two viewers covers the busy hours of weekdays and of the weekend.
  private static func negligibleEventChangesNoBill(_ trial: LawTrial) throws {
    let platform = trial.platform.ample.with { ($0.event, $0.hasChannel) = (nil, false) }
    let show = #"live=[{"name":"show","start":"11:00","length":"13h","every":"1d","audience":{"viewers":2}}]"#
    try trial.expectBill(
      "with a daily show for two viewers", trial.simrun("run", platform, set: [show]),
      equals: trial.simrun("run", platform), delivery: 0.04)
  }

  private static func dailyEventEqualsChannel(_ trial: LawTrial) throws {
    let platform = trial.platform.ample.with { ($0.event, $0.hasChannel) = (nil, false) }
    let daily = audience(of: 1_500, following: game)
    let always = audience(of: 1_500, following: game + [("22:04", 100), ("22:05", 0)])
    let event = [#"live=[{"name":"show","start":"20:05","length":"2h","every":"1d","audience":\#(daily)}]"#]
    let channel = [#"live=[{"name":"show","audience":\#(always)}]"#]
    try trial.expectBill(
      "of a daily event", trial.simrun("run", platform, set: event),
      equals: trial.simrun("run", platform, set: channel),
      delivery: 0.06)
    func peak(_ live: [String]) throws -> Double {
      try trial.simrun("headroom", platform, days: nil, set: live).rows("headroom")
        .filter { ["edge", "provider"].contains($0["kind"]) }.reduce(0) { $0 + $1.number("normal_peak_gbps") }
    }
    try trial.expect("the sum of the peaks of a daily event", peak(event), equals: peak(channel), within: 0.12)
  }
}
