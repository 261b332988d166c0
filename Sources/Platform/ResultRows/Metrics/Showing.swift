import TextFormats

/// Where a metric is shown beside the tables.
package enum Showing: Hashable, Sendable {
  /// First in a comparison, unless other metrics are asked for.
  case comparison
  /// In the ranked table that a comparison begins with.
  case ranked(RankedColumn)
  /// In the report of a comparison over time, a line a configuration.
  case comparedOverTime
  /// In the results of a cache run, where other metrics of its group need players.
  case cacheRuns
  /// With a standard error where viewers are sampled; it must follow from what a `ViewerSubsample` counts.
  case samplingError
  /// It is counted at the sites that call the back end, and this is how it becomes that of all simulated sites.
  case backEnd(BackEndRule)
  /// In a line of the summary at the end of a run: `{}` stands for the value, `{where}` for the site or cache that has
  /// the greatest; `{s}` is left out where the value is 1.
  case line(SummaryLine, String)
  /// Its line is left out unless the value is greater.
  case quiet(upTo: Double)
  /// Its line is left out if the value is the number of simulated sites.
  case quietAtAllSites
  /// Its rows for single sites, caches or links only name those that it concerns.
  case namesParts
  /// In a chart of a run's report; the name in its legend is the metric's own, or the entity's, if none is given.
  case chart(ReportChart, as: String? = nil)
  /// The greatest use of a resource; `{where}` as above, `the edge link of {where}`.
  case use(of: String)
  /// How long a resource was full: where that is not zero, it limited the platform. `{s}` is left out where there is only
  /// one: `the edge link{s} of {where}`.
  case full(String)

  package static let quietAtZero = Showing.quiet(upTo: 0)

  /// With the name of the component put in.
  func filled(component: String) -> Showing {
    func filled(_ text: String) -> String { text.replacingIfPresent("{component}", with: component) }
    return switch self {
    case .comparison, .ranked, .comparedOverTime, .cacheRuns, .samplingError, .quiet,
      .quietAtAllSites, .namesParts, .backEnd:
      self
    case .line(let line, let text): .line(line, filled(text))
    case .chart(let chart, let name): .chart(chart, as: name.map(filled))
    case .use(let text): .use(of: filled(text))
    case .full(let text): .full(filled(text))
    }
  }
}

/// How a count of the back end, which a sample of the sessions calls, becomes that of all sessions.
package enum BackEndRule: Hashable, Sendable {
  /// In proportion to the viewers.
  case byViewers
  /// In proportion to the stored members, of which every site has the same number.
  case byMembers
  /// Not scaled, although it depends on the load: one redirection refreshes a client's whole slot map.
  case sample
}

/// What configurations are ranked by, the first that a scenario has unless another is asked for.
package enum RankedColumn: String, CaseIterable, Sendable {
  case cost
  case origin = "origin traffic"
  case quality
  case stalls
  case latency = "live latency"
  case unavailability
  case failures = "failed commands"
  case losses = "lost writes"
  case writes = "p99 of writes"
  case reshard = "reshard time"
  case gossip
  case falseFailovers = "false failovers"
  case moved = "MOVED"
  case asked = "ASK"

  /// Whether it is of the session cluster: viewers matter more, so these are for configurations without any.
  package var isOfCluster: Bool {
    switch self {
    case .cost, .origin, .quality, .stalls, .latency: false
    case .unavailability, .failures, .losses, .writes, .reshard, .gossip, .falseFailovers, .moved, .asked: true
    }
  }
}

/// The lines of the summary at the end of a run, in their order.
package enum SummaryLine: String, CaseIterable, Sendable {
  case demand
  case viewers
  case startup
  case neverPlayed = "failed to start"
  case rebuffering
  case bitrate
  case quality
  case live
  case lostViewers = "abandoned"
  case edgeHits = "edge hits"
  case edgeLinks = "edge links"
  case hardware
  case upstream
  case placement
  case steering
  case forecasts
  case hotTitles = "hot titles"
  case overflow = "vendors"
  case origin
  case ingest
  case cluster
  case redirections
  case gossip
  case fidelity
  case sampling
  case played = "simulated players"
  case playedForBill = "players for the bill"
  case notModelled = "not modelled"
  case warning
  case coldCache = "cold cache"
}

/// The charts of a run's report, by the names of their files.
///
/// Workflows/Pages/ReportSections.swift says how each is drawn.
package enum ReportChart: String, CaseIterable, Sendable {
  case concurrency, arrivals, abandonment, startup, rebuffering, bitrate
  case pictureQuality = "picture-quality"
  case downloadForecast = "download-forecast"
  case seeks
  case seekWait = "seek-wait"
  case latency
  case livePlaces = "live-places"

  case startupParts = "startup-parts"
  case startupBlame = "startup-blame"
  case startupDelayed = "startup-delayed"
  case startupLost = "startup-lost"

  case deviceSessions = "device-sessions"
  case deviceBitrate = "device-bitrate"
  case deviceOpinion = "device-opinion"
  case deviceRebuffering = "device-rebuffering"
  case playerOpinion = "player-opinion"
  case playerStartup = "player-startup"
  case playerRebuffering = "player-rebuffering"
  case playerBitrate = "player-bitrate"
  case codecBytes = "codec-bytes"
  case frameDrops = "frame-drops"
  case firstFrame = "first-frame"

  case dailyHitRatio = "daily-hit-ratio"
  case dailySiteHitRatio = "daily-site-hit-ratio"
  case occupancy
  case dailyWrites = "daily-writes"
  case upstreamTraffic = "upstream-traffic"

  case hitRatio = "hit-ratio"
  case originTraffic = "origin-traffic"
  case edgeTraffic = "edge-traffic"
  /// Drawn from cdn.csv.
  case missCauses = "miss-causes"
  case requests, utilisation
  case edgeUtilisation = "edge-utilisation"
  case regionalUtilisation = "regional-utilisation"
  case sharedUtilisation = "shared-utilisation"
  case providerUtilisation = "provider-utilisation"

  case serviceLatency = "service-latency"
  case serviceQuantiles = "service-quantiles"
  case serviceUtilisation = "service-utilisation"
  case serviceWaiting = "service-waiting"
  case serviceFailed = "service-failed"
  case serviceTrouble = "service-trouble"
  case serviceRequests = "service-requests"
  case serviceRetries = "service-retries"
  case lostToServices = "lost-to-services"
  case hints

  case slots, redirections, unavailability
  case lostWrites = "lost-writes"
  case clusterCommands = "cluster-commands"
  case nodeUse = "node-use"
  case movedSlots = "moved-slots"
  case gossip
  case mapRefreshes = "map-refreshes"

  case backlog
  case backlogTasks = "backlog-tasks"
  case workers, titles, published, uploads
  case uploadQueue = "upload-queue"
  case timeToPublish = "time-to-publish"
  case coreHours = "core-hours"

  case cost
  case periodCost = "period-cost"
  case providerCost = "provider-cost"
}
