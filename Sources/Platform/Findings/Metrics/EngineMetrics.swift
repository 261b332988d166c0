import PlatformCore
import PlatformRunners
import Scenarios
import SimEngine

/// What was simulated.
package struct RunExtent: Sendable {
  let events: UInt64
  /// The slice of the platform; `nil` for a scenario without sites.
  let sites: Int?
  let keptShare: Double
  /// What became of viewers who ran ahead of the clock; `nil` where nobody did.
  var ahead: FastModeTotals?
  /// What a run in which they did came upon, so that this one was made instead.
  var beganAgain: (because: AheadObstacle, at: SimTime)?
  /// Whether a setting kept a run event by event that was to run ahead of the clock.
  var isKeptExact = false
  /// Whether a cache run stands for a played one, in `compare --shadow`.
  var isShadow = false
  /// Whether some tier places files by the true demand.
  var hasOracle = false
  /// `nil` without a back end that can be sampled.
  var backEndScale: Double?

  /// Whether the run sampled its caches, at least until a restart in exact mode.
  var beganFast: Bool { ahead != nil || beganAgain != nil }

  /// When the run was restarted, if the cause matches.
  func restartS(_ matches: (AheadObstacle) -> Bool) -> Double {
    beganAgain.flatMap { matches($0.because) ? $0.at.sinceStart.seconds : nil } ?? .nan
  }
}

/// The totals of a run in fast mode.
struct FastModeTotals: Sendable {
  let run: FastModeRecord
  /// Minutes of all sites, and those that ran exactly.
  let minutes: Double
  let exactMinutes: Double
  /// Why the run ended before its time, if it did.
  let obstacle: AheadObstacle?
  /// Sites whose viewers the services see.
  let backEndSites: Int
  /// Whether a cache has several servers, whose requests in flight are estimated from the log.
  let estimatesLoads: Bool

  /// `nil` in exact mode.
  init?(_ record: RunRecord) {
    guard let fastMode = record.fastMode else { return nil }
    let cdn = record.scenario.cdn
    (run, obstacle, backEndSites) = (fastMode, record.obstacle, record.scale.toldSites)
    minutes = Double(record.sites.count) * record.reached.sinceStart.seconds / 60
    exactMinutes = record.sites.compactMap(\.repeatedTime).reduce(0) { $0 + $1.seconds } / 60
    estimatesLoads = cdn.boundsServerLoads
  }
}

/// The run itself.
package struct EngineMetrics: MetricGroup {
  package typealias Subject = RunExtent

  package let events = Measure<RunExtent>("events", "events", .cacheRuns) { Double($0.events) }
  package let sites = Measure<RunExtent>(
    "simulated_sites", "simulated edge sites", .cacheRuns, when: { $0.sites != nil }
  ) {
    Double($0.sites ?? 0)
  }
  package let keptShare = Measure<RunExtent>("kept_share", "simulated share of the platform", .cacheRuns) {
    $0.keptShare
  }
  package let repeatedShare = Measure<RunExtent>(
    "repeated_share", "share of site-minutes that ran in exact mode",
    .line(.fidelity, "fast; {} of site-minutes ran in exact mode"), when: { $0.beganFast }
  ) { $0.ahead.map { $0.minutes > 0 ? $0.exactMinutes / $0.minutes : 0 } ?? .nan }
  package let exactMinutes = Measure<RunExtent>(
    "exact_minutes", "site-minutes that ran in exact mode", when: { $0.beganFast }
  ) { $0.ahead?.exactMinutes ?? .nan }
  package let turnsFrom = Measure<RunExtent>(
    "turns_from_s", "time at which a full upstream link first put all sites in exact mode", unit: "s",
    .line(.fidelity, "all sites ran in exact mode while an upstream link was full, first {} after the start"),
    when: { $0.beganFast }
  ) { $0.ahead?.run.exactFrom?.sinceStart.seconds ?? .nan }
  package let toldSites = Measure<RunExtent>(
    "told_sites", "size of the sample of sessions that call the back end, in average sites",
    .line(.fidelity, "back end sampled at the size of {} sites"),
    .quietAtAllSites,
    when: { $0.beganFast }
  ) { $0.ahead.map { Double($0.backEndSites) } ?? .nan }
  package let backEndScale = Measure<RunExtent>(
    "back_end_scale", "factor by which the counts of the sampled back end and cluster were scaled up",
    when: { $0.backEndScale != nil }, value: { $0.backEndScale ?? 1 })
  package let hastyEvictions = Measure<RunExtent>(
    "hasty_evictions", "share of requests predicted as hits whose segment was evicted within the window",
    .line(.warning, "{} of the requests were mispredicted as hits (check with --exact)"),
    .quiet(upTo: Self.noticedShare), when: { $0.beganFast }
  ) { $0.ahead?.run.evictedShare ?? 0 }
  package let fullLinkFoundAt = Measure<RunExtent>(
    "full_link_found_s", "time of a restart in exact mode, caused by a full upstream link", unit: "s",
    .line(.fidelity, "exact, because an upstream link was full {} after the start"), when: { $0.beganFast }
  ) { $0.restartS { if case .fullLink = $0 { true } else { false } } }
  package let restlessCacheFoundAt = Measure<RunExtent>(
    "restless_cache_found_s", "time of a restart in exact mode, caused by a cache that turns over within minutes",
    unit: "s", .line(.fidelity, "exact, because a cache turned over within minutes, found {} after the start"),
    when: { $0.beganFast }
  ) { $0.restartS { $0 == .restlessCache } }
  package let waitingFetchesFoundAt = Measure<RunExtent>(
    "waiting_fetches_found_s", "time of a restart in exact mode, caused by mispredicted waits for coalesced fetches",
    unit: "s", .line(.fidelity, "exact, because many requests were coalesced, found {} after the start"),
    when: { $0.beganFast }
  ) { $0.restartS { $0 == .waitingFetches } }
  package let failingServicesFoundAt = Measure<RunExtent>(
    "failing_services_found_s", "time of a restart in exact mode, caused by failing services",
    unit: "s", .line(.fidelity, "exact, because the services failed many requests, found {} after the start"),
    when: { $0.beganFast }
  ) { $0.restartS { $0 == .failingServices } }
  package let misjudgedShare = Measure<RunExtent>(
    "misjudged_share", "share of requests whose wait for a fetch was mispredicted",
    .line(.warning, "the waits of {} of the requests were mispredicted (check with --exact)"),
    .quiet(upTo: World.unnoticedShare), when: { $0.beganFast }
  ) { $0.ahead?.run.waitingShare ?? 0 }
  package let keptExact = Measure<RunExtent>(
    "kept_exact", "whether a setting kept the run in exact mode", when: { $0.isKeptExact }
  ) { _ in 1 }
  package let sampleRate = Measure<RunExtent>(
    "sample_rate", "cache sampling rate: caches see one in this many segments",
    .line(.sampling, "caches see 1 in {} segments"), .cacheRuns, when: { $0.beganFast }
  ) { $0.ahead.map { Double($0.run.sampling.rate) } ?? .nan }
  package let samplingError = Measure<RunExtent>(
    "sampling_error_share",
    "sampling error of the edge byte hit ratio: 95 % half-width, as a share of the bytes",
    .line(.sampling, "error of the edge byte hit ratio within {} of the bytes"), .cacheRuns, .quietAtZero,
    when: { $0.beganFast }
  ) { $0.ahead.map { $0.run.sampling.rate > 1 ? $0.run.sampling.byteHitRatioError : 0 } ?? 0 }
  package let loadsEstimated = Measure<RunExtent>(
    "server_loads_estimated", "whether fast mode applied load_factor to estimated requests in flight",
    .line(.sampling, "load_factor applies to estimated server loads"), .quietAtZero, when: { $0.beganFast }
  ) { $0.ahead?.estimatesLoads == true ? 1 : 0 }
  package let unscalablePolicy = Measure<RunExtent>(
    "unscalable_policy", "tiers whose cache policy does not scale at this sampling rate",
    .line(.warning, Self.unscalableWarning), .cacheRuns, .quietAtZero, when: { $0.beganFast }
  ) { Double($0.ahead?.run.sampling.unscalableTiers.count ?? 0) }
  package let shadow = Measure<RunExtent>(
    "shadow", "whether this design of compare --shadow was run in cache-only mode alone", .cacheRuns,
    when: { $0.isShadow }
  ) { _ in 1 }
  package let oracle = Measure<RunExtent>(
    "oracle_placement", "whether placement knew the true demand, and filled free of charge",
    .line(.placement, "an oracle: " + Self.oracleNote), .cacheRuns, when: { $0.hasOracle }
  ) { _ in 1 }

  package static let oracleNote =
    "it knows the true demand and its fills are free, which no real cache has; at the edge, use cdn.edge.forecaster=nightly"
  /// The share of mispredicted hits from which on the summary mentions them.
  private static let noticedShare = 0.01
  package static let unscalableWarning =
    "the cache policy does not scale at this sampling rate, so its hit ratio may be some points off; check it on a few "
    + "sites with --set cdn.sample_rate=1 and a small scale.fraction"
}
