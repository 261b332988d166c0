package import BackendModel
package import PlatformCore
package import SimEngine

/// What one of the services did in a stretch of time.
package struct StationSpan: Sendable {
  let calls: CallTotals
  let seconds: Double
  /// Calls that wait at the end.
  let waiting: Int
  /// Calls that never reached it, because a circuit breaker was open.
  var refused: Int64 = 0
  /// The use of its servers in every window.
  var servers = ResourceUse()

  init(_ calls: CallTotals, seconds: Double, waiting: Int) {
    self.calls = calls
    self.seconds = seconds
    self.waiting = waiting
  }
}

/// Gateway, stores and search: each is a station with servers and a queue.
package struct StationMetrics: MetricGroup {
  package typealias Subject = StationSpan

  package let requests = Measure<StationSpan>("requests", "{component} requests", .backEnd(.byViewers)) {
    Double($0.calls.arrivals)
  }
  package let requestRate = Measure<StationSpan>(
    "requests_per_s", "{component} request rate", unit: "1/s", in: [.summary, .series],
    .chart(.serviceRequests, as: "{component}"), .backEnd(.byViewers)
  ) { Double($0.calls.arrivals) / $0.seconds }
  package let failedShare = Measure<StationSpan>(
    "failed_share", "share of failed {component} requests", better: .less,
    in: [.summary, .series],
    .chart(.serviceFailed, as: "{component}")
  ) { Double($0.calls.failed) / Double($0.calls.finished) }
  package let failures = CallOutcome.allCases.filter { $0 != .served && $0 != .circuitOpen }.map { outcome in
    let words = outcome.name.replacing("_", with: " ")
    return Measure<StationSpan>(
      outcome.name, "{component} requests that ended as \(words)", .backEnd(.byViewers)
    ) { Double($0.calls[outcome]) }
  }
  package let refusedByBreaker = Measure<StationSpan>(
    CallOutcome.circuitOpen.name, "{component} requests that ended as circuit open", .backEnd(.byViewers)
  ) { Double($0.refused) }
  package let use = Measure<StationSpan>(
    "utilisation", "{component} utilisation", in: [.summary, .series],
    .chart(.serviceUtilisation, as: "{component}")
  ) { $0.calls.utilisation }
  package let peakUse = Measure<StationSpan>(
    "utilisation_peak", "peak {component} utilisation", better: .less,
    .use(of: "the {component} service")
  ) { $0.servers.peak }
  package let fullTime = Measure<StationSpan>(
    "full_s", "time with all {component} servers busy", unit: "s", better: .less,
    .full("the {component} service")
  ) { $0.servers.fullSeconds }
  package let waitingMean = Measure<StationSpan>(
    "waiting_mean", "mean {component} queue length", better: .less, .backEnd(.byViewers)
  ) { $0.calls.waitingSeconds / $0.seconds }
  package let waiting = Measure<StationSpan>(
    "waiting", "{component} queue length", in: .series,
    .chart(.serviceWaiting, as: "{component}"), .backEnd(.byViewers)
  ) { Double($0.waiting) }
  package let latency = Measure<StationSpan>(
    "latency_mean_s", "mean {component} latency", unit: "s", better: .less, in: [.summary, .series],
    .chart(.serviceLatency, as: "{component}")
  ) { $0.calls.meanLatencySeconds }
}

/// How long callers wait for one of the services, by kind of call where it has several.
package struct LatencyMetrics: MetricGroup {
  package typealias Subject = LogLinearHistogram

  package let median = Measure<LogLinearHistogram>(
    "latency_p50_s", "median {component} latency", unit: "s", better: .less,
    .chart(.serviceQuantiles)
  ) { $0.quantile(0.5) }
  package let late = Measure<LogLinearHistogram>(
    "latency_p95_s", "p95 {component} latency", unit: "s",
    better: .less,
    .chart(.serviceQuantiles)
  ) { $0.quantile(0.95) }
  package let latest = Measure<LogLinearHistogram>(
    "latency_p99_s", "p99 {component} latency", unit: "s",
    better: .less,
    .chart(.serviceQuantiles)
  ) { $0.quantile(0.99) }
}

/// What only the gateway tells.
package struct GatewayMetrics: MetricGroup {
  package typealias Subject = ServiceTotals

  package let startsServed = Measure<ServiceTotals>(
    "starts_served", "session starts served by the gateway", better: .more, .backEnd(.byViewers)
  ) {
    Double($0.requests[served: .startSession])
  }
  package let startsFailed = Measure<ServiceTotals>(
    "starts_failed", "start attempts that failed at the gateway", better: .less,
    .chart(.serviceTrouble, as: "starts failed"), .backEnd(.byViewers)
  ) { Double($0.requests[failed: .startSession]) }
  package let positionsWritten = Measure<ServiceTotals>(
    "positions_written", "resume positions written", .backEnd(.byViewers)
  ) {
    Double($0.requests[served: .savePosition])
  }
  package let positionsLost = Measure<ServiceTotals>(
    "positions_lost", "failed writes of resume positions", better: .less, .chart(.serviceTrouble, as: "positions lost"),
    .backEnd(.byViewers)
  ) { Double($0.requests[failed: .savePosition]) }
  package let positionsMissed = Measure<ServiceTotals>(
    "positions_missed", "sessions started without their resume position", better: .less, .backEnd(.byViewers)
  ) {
    Double($0.requests.positionsMissed)
  }
  package let lateAnswers = Measure<ServiceTotals>(
    "late_answers", "late responses", better: .less, .chart(.serviceTrouble, as: "late responses"), .backEnd(.byViewers)
  ) { Double($0.lateAnswers) }
  package let breakerOpenings = Measure<ServiceTotals>(
    "breaker_openings", "circuit breaker openings", better: .less, .chart(.serviceTrouble, as: "breaker opened")
  ) { Double($0.breakerOpenings) }
}

/// What only the search tells.
package struct SearchMetrics: MetricGroup {
  package typealias Subject = ServiceTotals

  package let partialAnswers = Measure<ServiceTotals>(
    "partial_answers", "searches with partial results", better: .less, .chart(.serviceTrouble, as: "partial results"),
    .backEnd(.byViewers)
  ) { Double($0.partialAnswers) }
  package let titlesFound = Measure<ServiceTotals>("titles_found", "new titles that are searchable") {
    Double($0.requests.titlesFound)
  }
}

/// How far the search index is behind ingest, at the end of the run.
package struct SearchIndexMetrics: MetricGroup {
  package typealias Subject = ServiceCounters

  package let behind = Measure<ServiceCounters>(
    "titles_not_found_yet", "published titles not yet searchable", better: .less
  ) {
    Double($0.titlesPublished - $0.titlesFound)
  }
}

/// What only the relational store tells, over the whole run.
package struct RelationalMetrics: MetricGroup {
  package typealias Subject = RelationalStore

  package let cacheHitShare = Measure<RelationalStore>(
    "cache_hit_share", "share of reads served from cache", better: .more
  ) {
    Double($0.cacheHits) / Double($0.readTotals.arrivals)
  }
  package let failovers = Measure<RelationalStore>("failovers", "failovers of the relational store") {
    Double($0.failovers)
  }
  package let lostCommits = Measure<RelationalStore>(
    "lost_commits", "transactions lost in a failover", better: .less, .backEnd(.byViewers)
  ) {
    Double($0.lostCommits)
  }
}

/// What only the viewing-history store tells, at the end of the run.
package struct HistoryMetrics: MetricGroup {
  package typealias Subject = HistoryStore

  package let rows = Measure<HistoryStore>("rows", "rows of the viewing history", .backEnd(.byMembers)) {
    Double($0.growth.rows)
  }
  package let storage = Measure<HistoryStore>(
    "storage_bytes", "bytes of the viewing history", unit: "bytes", better: .less, .backEnd(.byMembers)
  ) {
    $0.growth.bytes * Double($0.settings.replication)
  }
  package let savedStorage = Measure<HistoryStore>(
    "storage_saved_bytes", "storage saved by roll-ups", unit: "bytes", .backEnd(.byMembers)
  ) { ($0.growth.bytesWithoutRollUp - $0.growth.bytes) * Double($0.settings.replication) }
  package let savedReads = Measure<HistoryStore>(
    "read_saved_s", "read time saved by roll-ups", unit: "s", .backEnd(.byViewers)
  ) { $0.readSecondsSaved }
  package let rollUps = Measure<HistoryStore>("roll_ups", "roll-ups of old rows", .backEnd(.byViewers)) {
    Double($0.growth.rollUps)
  }
}

/// Writes that are held for nodes of the history store that are down.
package struct HintMetrics: MetricGroup {
  package typealias Subject = HintSpan

  package let replayed = Measure<HintSpan>("hints_replayed", "replayed hints (hinted handoff)", .backEnd(.byViewers)) {
    Double($0.replayed)
  }
  package let pending = Measure<HintSpan>(
    "hints_pending", "pending hints for nodes that are down", better: .less, in: [.summary, .series],
    .chart(.hints, as: "history"), .backEnd(.byViewers)
  ) { Double($0.pending) }
}

/// Held writes that reached their node in a stretch of time, and those that wait at its end.
package struct HintSpan: Sendable {
  let replayed: Int64
  let pending: Int64
}

/// The object store behind the origin.
package struct ObjectStoreMetrics: MetricGroup {
  package typealias Subject = ObjectStoreSpan

  package let requests = Measure<ObjectStoreSpan>("requests", "object store requests") {
    Double($0.calls.arrivals)
  }
  package let shardsLost = Measure<ObjectStoreSpan>("shards_lost", "shards lost with their disk", better: .less) {
    Double($0.store.shardsLost)
  }
  package let shardsRepaired = Measure<ObjectStoreSpan>("shards_repaired", "repaired shards") {
    Double($0.store.shardsRepaired)
  }
  package let objectsLost = Measure<ObjectStoreSpan>("objects_lost", "permanently lost objects", better: .less) {
    $0.store.objectsLost
  }
  package let throttled = Measure<ObjectStoreSpan>(
    "throttled", "throttled object store requests", better: .less
  ) {
    Double($0.calls[.rateLimited])
  }
  package let firstByteMean = Measure<ObjectStoreSpan>(
    "first_byte_mean_s", "mean object store time to first byte", unit: "s", better: .less
  ) { $0.calls.meanLatencySeconds }
  package let firstByteMedian = Measure<ObjectStoreSpan>(
    "first_byte_p50_s", "median object store time to first byte", unit: "s", better: .less
  ) { $0.store.latencies.quantile(0.5) }
  package let firstByteLate = Measure<ObjectStoreSpan>(
    "first_byte_p95_s", "p95 object store time to first byte", unit: "s", better: .less
  ) { $0.store.latencies.quantile(0.95) }
  package let firstByteLatest = Measure<ObjectStoreSpan>(
    "first_byte_p99_s", "p99 object store time to first byte", unit: "s", better: .less
  ) { $0.store.latencies.quantile(0.99) }
}
