import Platform
import SimEngine

/// What was simulated.
package struct RunExtent: Sendable {
  let events: UInt64
  /// The slice of the platform; `nil` for a scenario without sites.
  let sites: Int?
  let keptShare: Double
  /// What became of viewers who ran ahead of the clock; `nil` where nobody did.
  var ahead: AheadTally?
  /// What a run in which they did came upon, so that this one was made instead.
  var beganAgain: (because: AheadObstacle, at: SimTime)?
  /// Whether a setting kept a run event by event that was to run ahead of the clock.
  var isKeptExact = false
}

/// How far it was right to let viewers run ahead of the clock.
struct AheadTally: Sendable {
  /// Minutes of all sites, and those that were taken event by event.
  var minutes = 0.0
  var exactMinutes = 0.0
  /// When all sites first took turns with the tiers above, if they did.
  var turnsFrom: SimTime?
  /// Why the run ended before its time, if it did.
  var obstacle: AheadObstacle?
  /// Share of the requests whose fetch was misjudged.
  var misjudgedShare = 0.0
  /// Sites whose viewers the services hear of.
  var toldSites = 0
  /// Share of the sites' evictions for which dates of last use are too coarse.
  var hastyShare = 0.0
}

/// The run itself.
package struct EngineMetrics: MetricGroup {
  package typealias Subject = RunExtent

  package let events = Measure<RunExtent>("events", "events") { Double($0.events) }
  package let sites = Measure<RunExtent>("simulated_sites", "edge sites simulated", when: { $0.sites != nil }) {
    Double($0.sites ?? 0)
  }
  package let keptShare = Measure<RunExtent>("kept_share", "the share of the platform that is simulated") {
    $0.keptShare
  }
  package let repeatedShare = Measure<RunExtent>(
    "repeated_share", "the share of the sites' minutes simulated event by event",
    .line(.fidelity, "{} of the sites' minutes event by event"),
    when: { $0.ahead != nil }
  ) { $0.ahead.map { $0.minutes > 0 ? $0.exactMinutes / $0.minutes : 0 } ?? 0 }
  package let exactMinutes = Measure<RunExtent>(
    "exact_minutes", "the minutes simulated event by event, added up over the sites", when: { $0.ahead != nil }
  ) { $0.ahead?.exactMinutes ?? 0 }
  package let turnsFrom = Measure<RunExtent>(
    "turns_from_s", "when sites and the tiers above them began to take turns, because a link there was full", unit: "s",
    .line(.fidelity, "all sites event by event while a link above them was full, first {} after the start"),
    when: { $0.ahead?.turnsFrom != nil }
  ) { $0.ahead?.turnsFrom?.sinceStart.seconds ?? 0 }
  package let toldSites = Measure<RunExtent>(
    "told_sites", "the sites that services are simulated for", .line(.fidelity, "services for {} sites"),
    when: { $0.ahead != nil }
  ) { Double($0.ahead?.toldSites ?? 0) }
  package let hastyEvictions = Measure<RunExtent>(
    "hasty_evictions", "the share of evictions within two minutes of the last use",
    .line(.fidelity, "{} of the evictions too soon for dates of last use: --exact tells"),
    when: { ($0.ahead?.hastyShare ?? 0) > 0.01 }
  ) { $0.ahead?.hastyShare ?? 0 }
  package let fullLinkFoundAt = Measure<RunExtent>(
    "full_link_found_s", "when a link above the sites was found full, and the run begun again event by event",
    unit: "s", .line(.fidelity, "event by event, because a link above the sites was full {} after the start"),
    when: { if case .fullLink? = $0.beganAgain?.because { true } else { false } }
  ) { $0.beganAgain?.at.sinceStart.seconds ?? 0 }
  package let restlessCacheFoundAt = Measure<RunExtent>(
    "restless_cache_found_s",
    "when a cache was found that evicts what was used minutes before, and the run begun again event by event",
    unit: "s", .line(.fidelity, "event by event, because a cache turned over within minutes, seen {} after the start"),
    when: { $0.beganAgain?.because == .restlessCache }
  ) { $0.beganAgain?.at.sinceStart.seconds ?? 0 }
  package let waitingFetchesFoundAt = Measure<RunExtent>(
    "waiting_fetches_found_s",
    "when too many requests were found to wait for the fetches of others, and the run begun again event by event",
    unit: "s",
    .line(.fidelity, "event by event, because requests waited for the fetches of others, seen {} after the start"),
    when: { $0.beganAgain?.because == .waitingFetches }
  ) { $0.beganAgain?.at.sinceStart.seconds ?? 0 }
  package let failingServicesFoundAt = Measure<RunExtent>(
    "failing_services_found_s",
    "when the services were found to fail too many requests, and the run begun again event by event", unit: "s",
    .line(.fidelity, "event by event, because the services failed many requests, seen {} after the start"),
    when: { $0.beganAgain?.because == .failingServices }
  ) { $0.beganAgain?.at.sinceStart.seconds ?? 0 }
  package let misjudgedShare = Measure<RunExtent>(
    "misjudged_share", "the share of the requests that would have waited for the fetches of others, event by event",
    .line(.fidelity, "{} of the requests did not wait for fetches as they should: --exact tells"),
    when: { ($0.ahead?.misjudgedShare ?? 0) > World.unnoticedShare }
  ) { $0.ahead?.misjudgedShare ?? 0 }
  package let keptExact = Measure<RunExtent>(
    "kept_exact", "whether a setting kept the run event by event",
    when: { $0.isKeptExact }
  ) { _ in 1 }
}
