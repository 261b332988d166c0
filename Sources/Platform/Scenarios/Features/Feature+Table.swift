import CDNModel
import SimEngine

// Every scenario key has an entry here. Fallbacks, omissions, unused keys, warnings and the reference read the table.

extension Feature {
  package static let all: [Feature] = demand + live + network + caches + routing + backEnd + foundDuringRun

  private static let notModelled = Support.omitted("cache-only mode does not model it")
  private static let notSampled = Support.omitted("exact mode samples nothing")
  /// Played for the bill where that matters, and fits the budget of work.
  private static let playedForBill = Support.approximated(warnings: ["not-played"])

  private static func inGroup(_ group: String, _ keys: String...) -> [String] { keys.map { "\(group).\($0)" } }

  private static func inTiers(_ keys: String...) -> [String] {
    ["cdn.edge", "cdn.regional", "cdn.shield"].flatMap { tier in keys.map { "\(tier).\($0)" } }
  }

  private static let demand = [
    Feature(
      "The run and its output",
      keys: [
        "name", "description", "kind", "seed", "start", "weekday", "duration", "warmup", "fidelity", "output", "vary",
        "replications", "format_version", "today", "viewers.tolerated_quality_loss",
      ]),
    Feature(
      "A subset of the sites or viewers", keys: ["scale"],
      exact: .approximated(warnings: ["unlike-sites", "partial-slice", "fewer-viewers"])),
    Feature(
      "Sampling of viewers", keys: ["viewers.sample_rate"], exact: notSampled, fast: .simulated, cacheRun: notModelled),
    Feature("Weighted live sessions", keys: ["viewers.live_weight"], exact: notSampled, fast: .simulated),
    Feature("Sampling of caches", keys: ["cdn.sample_rate"], exact: notSampled, fast: .simulated),
    Feature(
      "Titles and demand",
      keys: ["catalog", "regions"]
        + inGroup(
          "viewers", "memberships", "sessions_per_day", "diurnal", "weekly", "complete_share", "partial",
          "resume_share", "devices", "premiere", "earlier", "sessions", "like", "record", "next_episode")),
    Feature(
      "Players and their access links",
      keys: ["player", "network.tcp"] + inGroup("viewers", "access", "round_trip", "seeks", "startup")
        + inGroup("viewers.patience", "startup_grace", "lost_per_second", "stall_mean"),
      sampled: .approximate, omission: .viewers
    ) { _ in "player" },
    Feature(
      "Viewers who come back", keys: inGroup("viewers.patience", "return_share", "return_delay"), fast: .approximate,
      cacheRun: notModelled, omission: .returns
    ) { $0.viewers.patience.returnShare > 0 ? "return_share" : nil },
    Feature(
      "Prices and the capacity plan",
      keys: ["cdn.prices", "cdn.capacity"] + inGroup("cdn.providers[]", "capacity_per_gbps", "origin_per_gb"),
      keepsRequests: true),
  ]

  private static let live = [
    Feature(
      "Live channels and their audiences",
      keys: inGroup(
        "live[]", "name", "start", "day", "length", "every", "segment", "chunk", "delay", "window", "latency",
        "delivery", "protocol",
        "parts",
        "manifest_update")
        + inGroup(
          "live[].audience", "viewers", "curve", "table", "column", "channel", "time_zone", "kick_off", "stay", "at",
          "rise", "fall", "drop_out", "half_time",
          "from_beginning"),
      fast: .approximate),
    Feature(
      "Live manifests and early requests",
      keys: inGroup("live[]", "clock_error", "too_early", "manifest_bytes") + ["cdn.edge.live"], fast: .approximate,
      cacheRun: notModelled),
    Feature("Rewinds", keys: ["live[].audience.rewinds"], sampled: .approximate, cacheRun: notModelled, omission: .live)
    {
      $0.live.contains { $0.audience.rewinds != nil } ? "rewinds" : nil
    },
    Feature(
      "Ad breaks and failures of encoders", keys: ["live[].advertising"], sampled: .approximate, cacheRun: notModelled,
      omission: .live
    ) { scenario in
      let watched = scenario.withoutIdleChannels
      if watched.live.contains(where: { $0.advertising != nil }) { return "advertising" }
      return watched.faults.contains { $0.target == .encoder } ? "failures" : nil
    },
  ]

  private static let network = [
    Feature(
      "Links to viewers",
      keys: inGroup(
        "network", "edge_link", "edge_link_factor", "edge_buffer", "edge_trace", "edge_trace_units", "cross_traffic",
        "shared_links") + ["cdn.edge.sites[].link", "cdn.providers[].capacity"],
      sampled: .approximated(warnings: ["few-players"]),
      cacheRun: playedForBill),
    Feature(
      "Upstream links",
      keys: inGroup("network", "backhaul_link", "origin_link")
        + ["cdn.edge.sites[].backhaul", "cdn.regional.link", "cdn.shield.link"], fast: .approximate,
      cacheRun: playedForBill),
    Feature(
      "The time that a miss takes",
      keys: inGroup("network", "fetch_rate", "backhaul_latency") + inTiers("disk_latency") + [
        "cdn.regional.origin_latency", "cdn.shield.origin_latency", "cdn.edge.sites[].latency",
      ], sampled: playedForBill),
    Feature(
      "The origin's service and errors",
      keys: inGroup("cdn.origin", "service", "service_cv", "on_error", "retry_after", "timeout", "extra_round_trip"),
      sampled: playedForBill, cacheRun: notModelled),
  ]

  private static let caches = [
    Feature(
      "Sites and tiers",
      keys: ["cdn.regional.count", "cdn.shield.for_providers", "cdn.history", "cdn.last_fill"]
        + inGroup("cdn.edge", "owned", "content", "log_mismatch", "signed_links", "sites")
        + inGroup("cdn.edge.sites[]", "name", "region", "share", "latitude", "longitude", "regional", "neighbours")),
    Feature(
      "The content of caches",
      keys: inTiers(
        "disk", "policy", "admission", "prefill", "servers", "spread", "replica_share", "memory", "promotion_hits",
        "ttl", "revalidate", "prefix_segments", "prefix_share", "server_throughput", "drive_writes_per_day")
        + inGroup("cdn.edge", "disk_factor", "session_keys", "sites[].disk", "sites[].servers"), keepsRequests: true,
      fast: .approximated(warnings: ["unscalable-policy"])),
    Feature(
      "Pre-positioning",
      keys: inGroup(
        "cdn.edge", "forecaster", "refill", "inference", "fill_rate", "fill_start", "fill_window", "fill_payback"),
      keepsRequests: true, fast: .approximate, cacheRun: .approximated(warnings: ["billed-refills"])),
    Feature("Stale copies", keys: inTiers("stale_while_revalidate", "stale_if_error"), fast: .approximate),
    Feature("Cache policies in plug-ins", exact: .refused) {
      $0.cachePolicies.first { $0.hasPrefix(PolicyPlugins.prefix) }
    },
    Feature(
      "Request coalescing that is off or times out", keys: inTiers("coalescing", "lock_timeout"), fast: .approximate,
      cacheRun: notModelled),
    Feature(
      "Prefetching", keys: ["cdn.edge.prefetch"], fast: .approximate, cacheRun: playedForBill, omission: .prefetch
    ) {
      $0.cdn.edge.prefetch > 0 ? "cdn.edge.prefetch" : nil
    },
    Feature(
      "Spill-over between servers", keys: inTiers("load_factor"), keepsRequests: true, fast: .approximate,
      cacheRun: playedForBill, omission: .serverLoads
    ) { $0.cdn.boundsServerLoads ? "servers" : nil },
  ]

  private static let routing = [
    Feature(
      "Vendors, and routing by share or title",
      keys: ["cdn.hot_titles", "cdn.origin.contract"] + inGroup("cdn.overflow", "share", "regions", "to")
        + inGroup("cdn.providers[]", "name", "hit_ratio", "share", "region_shares", "contracts")),
    Feature("The round trip to a vendor", keys: ["cdn.providers[].extra_round_trip"], sampled: .approximate),
    Feature(
      "The time that a vendor's miss takes", keys: ["cdn.providers[].origin_latency"], sampled: .approximate,
      cacheRun: .omitted("cache-only mode has no latencies")),
    Feature(
      "Overflow and steering by load",
      keys: inGroup("cdn.overflow", "above", "of") + inGroup("cdn.steering", "above", "candidates", "prefer"),
      cacheRun: playedForBill),
    Feature(
      "The delay of steering", keys: inGroup("cdn.steering", "detection", "by", "ttl", "interval", "extra_round_trip"),
      sampled: .approximate, cacheRun: .omitted("in cache-only mode, viewers move at once")),
    Feature(
      "Health checks of brownouts", keys: inGroup("cdn.steering", "max_delay", "max_errors", "hold"),
      sampled: .approximate, cacheRun: playedForBill),
    Feature(
      "Failures and the operator's actions", keys: ["failures", "actions"], sampled: .approximate,
      cacheRun: playedForBill),
    // The fetches then grow faster than the audience.
    Feature("Live channels without request coalescing", fast: .refused, cacheRun: playedForBill) { scenario in
      guard scenario.hasLiveViewers, scenario.cdn.edge.ownsSites else { return nil }
      if !scenario.cdn.edge.cache.coalesces { return "cdn.edge.coalescing=false with live channels" }
      return scenario.cdn.edge.live.coalescing == .none ? "cdn.edge.live.coalescing=none" : nil
    },
  ]

  private static let backEnd = [
    Feature(
      "Services and the session cluster", keys: ["services", "cluster", "viewers.services"], fast: .approximate,
      cacheRun: notModelled, omission: .backEnd
    ) { $0.hasBackEnd ? "services" : nil },
    Feature(
      "Weighted encoding tasks", keys: ["ingest.task_weight"], exact: .omitted("it applies only in cache-only mode"),
      cacheRun: .simulated),
    Feature("Ingest", keys: ["ingest"], cacheRun: .approximate, omission: .backEnd) {
      $0.ingest != nil && !$0.publishesIntoCatalog ? "ingest" : nil
    },
  ]

  // These follow from no key. A run that finds one restarts, if its mode refuses it.
  package static let fullUpstreamLink = Feature(
    "An upstream link is full", fast: .refused, sampled: .approximate, cacheRun: .approximate)
  package static let fastTurnover = Feature("A cache turns over within minutes", fast: .refused)
  package static let manyCoalesced = Feature("Many requests are coalesced", fast: .refused, cacheRun: notModelled)
  package static let failingServices = Feature("The services fail many requests", fast: .refused, cacheRun: notModelled)
  private static let foundDuringRun = [fullUpstreamLink, fastTurnover, manyCoalesced, failingServices]
}
