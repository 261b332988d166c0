import TextFormats

extension Law {
  /// An event counts in full and on its own weekday, whichever period is simulated.
  static let ofEvents: [Law] = [
    Law("rest-of-event", when: { $0.event != nil && !$0.sites.isEmpty }, check: limitsOfPartlyPlayedEvent),
    Law("weekday", when: { $0.event != nil && $0.hasWeekend }, check: eventKeepsWeekday),
  ]

  /// The links are made so small that the event overloads them, after the played minutes.
  private static func limitsOfPartlyPlayedEvent(_ trial: LawTrial) throws {
    var platform = trial.platform.with {
      ($0.overflow, $0.hasWeekend) = (nil, false)
      if $0.steering != nil { $0.steering = [:] }
    }
    platform.spare *= try trial.simrun("run", platform).value("edge_utilisation_peak") / 1.3
    let whole = try trial.simrun("run", platform).value("overload_utilisation")
    let played = try trial.simrun("run", platform, days: nil).metric("overload_utilisation") ?? 0
    trial.expect("the overload of a run that plays the first minutes", played, equals: whole, within: 0.15)
  }

  /// The event is on one of the busiest days, so no other day has a higher peak.
  private static func eventKeepsWeekday(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      ($0.overflow, $0.spare) = (nil, 10)
      if $0.weekday == "tuesday" { $0.weekday = "sunday" }
    }
    let peak = platform.sites.isEmpty ? "provider_peak_gbps" : "edge_utilisation_peak"
    let evening = try trial.simrun("run", platform, days: nil, set: ["fidelity=caches", "duration=4h"])
    let later = try trial.simrun("run", platform, days: 4)
    try trial.expect("\(peak) with --days 4", later.value(peak), equals: evening.value(peak), within: 0.12)
    guard !platform.sites.isEmpty, !platform.hasFailure else { return }
    try trial.expect(
      "the sum of the worst peaks with --days 14", trial.simrun("headroom", platform, days: 14).sumOfWorstPeaks,
      equals: trial.simrun("headroom", platform, days: nil).sumOfWorstPeaks, within: 0.12)
  }
}
