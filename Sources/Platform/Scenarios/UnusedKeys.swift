import CDNModel
import PlayerModel
import SimEngine
import TextFormats

/// The keys of a scenario that cannot change a result, given its other values.
package struct UnusedKeys {
  /// Each key or group with the reason; a group comes before its keys, and hides them.
  package private(set) var all: [(key: String, reason: String)] = []
  /// Those among them that a table of sessions contradicts; they are reported even if no option sets them.
  package private(set) var contradicted: [String] = []
  private let scenario: Scenario
  /// The keys so far, and the groups that contain them; many channels give thousands of keys.
  private var added: Set<String> = []
  private var addedGroups: Set<String> = []

  package init(_ scenario: Scenario) {
    self.scenario = scenario
    if let cluster = scenario.cluster {
      add(
        ["migration", "bandwidth", "pipeline", "key_bytes"], in: "cluster", "no event scales the cluster",
        if: cluster.reshardTimes(after: scenario.start).isEmpty)
      add(["cluster.pipeline"], "an atomic migration sends no MIGRATE", if: cluster.migration == .atomic)
      add(["cluster.replica_validity_factor"], "there are no replicas", if: cluster.replicas == 0)
      add(["cluster.replica_validity_factor"], "the cluster has no events", if: cluster.events.isEmpty)
      add(["cluster.persistence"], "no event restarts a node", if: !cluster.restartsNodes)
    }
    if scenario.kind == .cluster {
      add(["catalog", "live", "regions", "player", "network", "cdn", "services", "ingest"], "a cluster runs alone")
      add(["today"], "a cluster has no viewers")
      if scenario.today != nil { contradicted.append("today") }
      return
    }
    addModes()
    for (key, reason) in scenario.unusedIngestKeys { add([key], reason) }
    if !scenario.cdn.edge.ownsSites { addEdge() }
    for inherited in scenario.inheritedKeys where inherited.factor == nil {
      if let reason = inherited.reasonForNoEffect { add([inherited.key], reason) }
    }
    addSteering()
    addPrices()
    for (key, cache) in scenario.cdn.tiers { addCache(cache, at: key) }
    addPlacement()
    addLive()
    addViewers()
    addDemand()
  }

  /// Whether a key is one of them, or lies in one of their groups.
  package func contains(_ key: String) -> Bool {
    let steps = key.split(whereSeparator: ".[]".contains)
    return all.contains { steps.starts(with: $0.key.split(whereSeparator: ".[]".contains)) }
  }

  private mutating func add(_ keys: [String], in group: String = "", _ reason: String, if isUnused: Bool = true) {
    guard isUnused else { return }
    for key in keys.map({ group.isEmpty ? $0 : "\(group).\($0)" }) {
      let groups = key.indices.filter { key[$0] == "." || key[$0] == "[" }.map { String(key[..<$0]) }
      guard added.isDisjoint(with: groups), added.insert(key).inserted else { continue }
      if addedGroups.contains(key) { all.removeAll { $0.key.hasPrefix(key + ".") || $0.key.hasPrefix(key + "[") } }
      addedGroups.formUnion(groups)
      all.append((key, reason))
    }
  }

  private var hasLiveViewers: Bool { scenario.hasLiveViewers }
  private var hasOriginFailure: Bool {
    scenario.hasLateFirstBytes || scenario.failures.contains { $0.kind.failsFetches || $0.kind.hindersSomeFetches }
  }
  private var hasRefusedSegments: Bool { scenario.live.contains { $0.tooEarly == .refused } }
  private var hasDowntime: Bool { scenario.effectiveFailures.contains(where: \.cutsOffViewers) }
  private var mayTimeOut: Bool {
    scenario.hasLateFirstBytes
      || scenario.effectiveFailures.contains { $0.cutsOffViewers || $0.isBrownout || $0.has(.lessCapacity) }
  }

  private mutating func addModes() {
    let servesViewers = scenario.originProvider != nil
    // A live event may be played for the bill, with the delays of steering and of its viewers' returns.
    var played = scenario.hasLiveEvent ? ["cdn.steering.", "viewers.patience.return_delay"] : []
    // So are the live fetches that a cache does not share.
    if scenario.hasLiveViewers {
      played += ["cdn.edge.live"] + scenario.cdn.tiers.map { "\($0.key).coalescing" }
    }
    for (key, reason) in scenario.omittedKeys where !played.contains(where: key.hasPrefix) {
      add([key], reason)
    }
    add(
      ["playlist_ttl", "not_found_ttl"], in: "cdn.edge.live", "cache-only mode does not model it",
      if: scenario.runsCachesOnly && scenario.hasLiveViewers)
    add(
      ["extra_round_trip", "contract"], in: "cdn.origin", "cdn.hot_titles sends nobody to the origin",
      if: !servesViewers)
    if let titles = scenario.cdn.hotTitles, titles.usedSides.count == 1 {
      add(["at", titles.share == 0 ? "hot" : "rest"], in: "cdn.hot_titles", "all titles are on one side")
    }
    add(["on_error", "retry_after"], in: "cdn.origin", "the origin does not fail", if: !hasOriginFailure)
    add(
      ["cdn.origin.timeout"], "the origin's link does not fail, and nothing above the edge is slow",
      if: !scenario.hasLateFirstBytes
        && !scenario.failures.map(\.kind).contains {
          $0.target == .origin && $0.has(.lessCapacity) || $0.delay > .zero && !$0.target.servesViewers
        })
    add(
      ["cdn.origin.retry_after"], "the edge passes errors on, unless cdn.origin.on_error is retry",
      if: scenario.cdn.origin.onError == .pass && !scenario.cdn.edge.placesFiles)
    add(
      ["cdn.origin.service_cv"], "services.object_store.first_byte replaces it",
      if: scenario.services?.objectStore != nil)
    add(["network.edge_trace_units"], "there is no network.edge_trace", if: scenario.network.edgeTrace.isEmpty)
  }

  private mutating func addEdge() {
    let reason = "the platform has no sites"
    let used = ["sites", "owned", "live"] + (scenario.cdn.shield == nil ? [] : ["signed_links"])
    let edge = EdgeSettings.settings.leafPaths.filter { !used.contains(where: $0.hasPrefix) }
    add(edge + ["live.coalescing", "live.not_found_ttl"], in: "cdn.edge", reason)
    add(["today.byte_hit_ratio"], "it is that of own sites; a vendor has cdn.providers[].hit_ratio")
    if scenario.today?.byteHitRatio != nil { contradicted.append("today.byte_hit_ratio") }
    for site in scenario.cdn.edge.listed.indices {
      add(["disk", "servers", "link"], in: "cdn.edge.sites[\(site)]", reason)
    }
    add(["owned"], in: "cdn.edge", "'sites' is 0", if: !scenario.cdn.edge.hasSites)
    add(["above", "of"], in: "cdn.overflow", reason)
    add(
      ["share", "regions"], in: "cdn.overflow", "the only vendor serves everyone",
      if: scenario.cdn.providers.count < 2)
    let target = scenario.cdn.providers.first { $0.name == scenario.cdn.givenOverflow?.to }
    add(
      ["to"], in: "cdn.overflow", "without sites nothing overflows, and that vendor has its own share",
      if: target?.share != nil && scenario.cdn.givenOverflow?.share == 0)
    add(["regions"], in: "cdn.overflow", reason, if: scenario.cdn.givenOverflow?.share == 0)
    add(["edge_server", "per_circuit", "by_site", "setup", "sites_month"], in: "cdn.prices.owned", reason)
    add(["edge_link", "edge_link_factor", "shared_links", "cross_traffic", "edge_trace"], in: "network", reason)
    add(["network.backhaul_link"], reason)
    add(["cdn.regional"] + scenario.failuresLeftOut.map { "failures[\($0)]" }, reason)
  }

  private mutating func addSteering() {
    let (cdn, group) = (scenario.cdn, "cdn.steering")
    let sites = 0..<max(1, cdn.edge.listed.count)
    let points = scenario.providerPoints
    let used = Set(sites.flatMap(scenario.usedProviderPoints).map { points[$0].number })
    let measuresLoad = cdn.overflow != nil || !scenario.network.sharedLinks.isEmpty
    let (isAlone, hasThreshold) = (scenario.simulatedEdgeSites < 2 || !cdn.edge.ownsSites, cdn.steering?.above != nil)
    let method = cdn.steering?.by ?? .dns
    let brownouts = scenario.failures.map(\.kind).filter { $0.isBrownout && $0.target.servesViewers }
    let statesChecks = cdn.steering.map { $0.maxDelay != nil || $0.maxErrors != SteeringSettings().maxErrors } ?? false
    // The errors of several failures add up.
    let served = scenario.faults.filter { $0.effect == .errors && $0.target.servesViewers }.map(\.course.remaining)
    let failsDefaultCheck = HealthChecks(SteeringSettings()).fails(delay: .zero, errors: 1 - served.reduce(1, *))
    let movesViewers =
      hasDowntime || scenario.actions.contains { $0.share != nil }
      || !brownouts.isEmpty && (method.namesBackups || statesChecks || failsDefaultCheck)
    let relievesProviders = hasThreshold && scenario.limitsProviders
    add(
      [group], "there is no second site to steer to",
      if: isAlone && !measuresLoad && !relievesProviders && (used.isEmpty || !movesViewers))
    add([group], "no site fails, and 'above' is not set", if: !movesViewers && !hasThreshold && !measuresLoad)
    add(["candidates", "extra_round_trip"], in: group, "there is no second site to steer to", if: isAlone)
    add(
      ["above"], in: group, "there is no second site, and no vendor has a capacity", if: isAlone && !relievesProviders
    )
    add(["candidates"], in: group, "there is only one other site", if: scenario.simulatedEdgeSites == 2)
    add(
      ["detection", "max_delay", "max_errors", "hold"], in: group, "a list has no health checks", if: method == .list)
    add(["ttl"], in: group, "the site or CDN is chosen only when a session starts", if: !method.reachesPlayingSessions)
    add(["max_delay"], in: group, "no site or vendor is slow", if: !brownouts.contains { $0.delay > .zero })
    add(["max_errors"], in: group, "no site or vendor returns errors", if: !brownouts.contains { $0.has(.errors) })
    add(["detection", "hold"], in: group, "no site or vendor fails", if: !hasDowntime && brownouts.isEmpty)
    add(["interval"], in: group, "nothing is steered by load", if: !hasThreshold && !measuresLoad)
    add(["prefer"], in: group, "it needs both 'above' and cdn.overflow", if: !hasThreshold || cdn.overflow == nil)
    add(
      ["extra_round_trip"], in: group, "the sites have coordinates", if: cdn.edge.listed.contains { $0.latitude != nil }
    )
    for (number, provider) in cdn.providers.enumerated() {
      let isUsed =
        used.contains(number) || !cdn.edge.ownsSites && (movesViewers || relievesProviders)
        || scenario.actions.contains { $0.names.contains(provider.name) }
      let key = "cdn.providers[\(number)]"
      add(
        ["hit_ratio", "extra_round_trip", "origin_latency", "origin_per_gb"], in: key,
        "it has no share, and cdn.overflow sends nobody there",
        if: !isUsed && cdn.hotTitles?.uses(provider.name) != true)
      add(
        ["extra_round_trip"], in: key, "cache-only mode counts it only for a vendor with a share",
        if: scenario.runsCachesOnly
          && !sites.flatMap(scenario.providerShares).contains { points[$0.point].number == number })
      add(["capacity_per_gbps"], in: key, "it has no 'capacity'", if: provider.capacityBitsPerSecond == nil)
      add(["origin_per_gb"], in: key, "it fetches from the shield", if: cdn.shieldsProviders)
    }
    add(["cdn.shield.for_providers"], "there are no vendors", if: cdn.shield != nil && cdn.providers.isEmpty)
  }

  private mutating func addPrices() {
    guard let owned = scenario.cdn.prices.owned else { return }
    let peering = [owned.peering] + owned.bySite.map(\.peering)
    let contracts = owned.perCircuit.flatMap { $0 == "peering" ? peering : [owned.backbone] }
    add(
      ["cdn.prices.owned.per_circuit"], "these contracts have no price per Mbit/s",
      if: !contracts.isEmpty && contracts.allSatisfy { $0?.perMbps ?? 0 == 0 })
  }

  private mutating func addCache(_ cache: CacheSettings, at key: String) {
    let (isEdge, viewers) = (key == "cdn.edge", scenario.viewers)
    let hasOnDemand =
      viewers.memberships > 0 || viewers.premiere != nil || !viewers.sessions.isEmpty || !viewers.like.isEmpty
    add(
      ["policy", "admission", "prefill", "ttl", "stale_if_error", "disk_latency", "prefix_segments", "prefetch"]
        + ["revalidate", "session_keys"],
      in: key,
      "it does not apply to live segments, and nobody watches on demand", if: !hasOnDemand && hasLiveViewers)
    add(
      ["prefill", "ttl", "revalidate"], in: key, "the whole disk holds placed files",
      if: cache.serverBytes.reactive == 0 && cache.serverBytes.pinned > 0)
    let neverExpires = cache.timeToLive == .zero
    add(["revalidate", "stale_if_error"], in: key, "without 'ttl' nothing expires", if: neverExpires)
    add(["session_keys.content_parameters"], in: key, "no key has a token", if: cache.sessionKeys.token == 0)
    add(["stale_if_error"], in: key, "the origin does not fail", if: !hasOriginFailure)
    add(
      ["stale_while_revalidate"], in: key, "without 'ttl' nothing expires",
      if: neverExpires && !(isEdge && hasLiveViewers))
    add(["lock_timeout"], in: key, "request coalescing is off", if: !cache.coalesces)
    add(
      ["lock_timeout"], in: key, "live requests wait behind a lock only with cdn.edge.live.coalescing=locked",
      if: !hasOnDemand && !(isEdge && scenario.cdn.edge.live.coalescing == .locked))
    let servers = isEdge ? scenario.cdn.edge.mostServers : cache.servers
    add(["load_factor", "spread"], in: key, "there is only one server", if: servers == 1)
    add(["promotion_hits"], in: key, "there is no 'memory'", if: cache.memoryBytes == 0)
    add(["prefix_share"], in: key, "'prefix_segments' is 0", if: cache.prefixSegments == 0)
  }

  private mutating func addPlacement() {
    let (edge, group) = (scenario.cdn.edge, "cdn.edge")
    add(
      ["forecaster", "refill", "inference", "fill_rate", "fill_start", "fill_window", "fill_payback"], in: group,
      "it applies to hot-title-placement only", if: !edge.placesFiles)
    add(
      ["catalog.rendition_names", "viewers.record.date"], "only hot-title-placement writes a plan",
      if: !edge.placesFiles)
    func unread(of other: Forecaster) -> [String] { other.keys.filter { !edge.forecasterKind.keys.contains($0) } }
    add(["fill_rate"], in: group, "the oracle's fills take no time", if: edge.forecasterKind == .oracle)
    add(["inference"], in: group, "the forecaster is not learned", if: (try? edge.forecasterChoice)?.precision == nil)
    add(unread(of: .periodic), in: group, "the forecaster \(edge.forecaster) places once a day at most")
    add(unread(of: .nightly), in: group, "it applies to the forecaster nightly only")
  }

  private mutating func addDemand() {
    let viewers = scenario.viewers
    add(
      ["weekday"], "viewers.weekly is the same on all days",
      if: Set(viewers.weekly).count == 1 && scenario.liveCycleDays == 1)
    guard let period = RecordedPeriod(scenario) else {
      let keys =
        scenario.live.contains(where: \.audience.followsRecord) ? [".length", ".start", ".date", ".skip_days"] : [""]
      return add(keys.map { "viewers.record" + $0 }, "there is no table of sessions")
    }
    let arrivals = "the table of sessions gives the arrivals"
    let scaled = "\(arrivals); viewers.record.audience scales them"
    add(["viewers.sessions_per_day"], scaled)
    add(["viewers.memberships"], scaled, if: scenario.services == nil && scenario.cluster == nil)
    add(["viewers.diurnal"], arrivals, if: !period.repeated.isEmpty)
    add(
      ["viewers.weekly", "weekday"], arrivals,
      if: period.lengthS >= 7 * 86_400 && scenario.duration - scenario.warmup >= .day * 7)
    add(
      ["complete_share", "partial", "resume_share"], in: "viewers", "the table of sessions gives the watch times",
      if: !scenario.hasPremiere)
    add(["catalog.popularity"], "the table of sessions gives the titles")
    add(["releases", "drift"], in: "catalog", "the run ends within the table of sessions", if: !period.isExtended)
    add(
      ["cdn.edge.prefill"],
      "with cdn.edge.content or viewers.like, caches start as the table's sessions would leave them",
      if: scenario.startsWithRecordedContent && scenario.cdn.edge.cache.prefill != .popular)
    add(["cdn.edge.content"], "cdn.history warms the caches", if: scenario.cdn.history > .zero)
    addSites()
  }

  private mutating func addSites() {
    for (number, region) in scenario.regions.enumerated() {
      let key = "regions[\(number)].own_titles"
      add([key], "the table of sessions gives the titles")
      if region.ownTitles > 0 { contradicted.append(key) }
    }
    // Shares still divide premieres and live audiences, and scale a slice.
    guard !scenario.hasPremiere, !hasLiveViewers,
      scenario.simulatedEdgeSites == scenario.cdn.edge.sites
    else { return }
    all += scenario.cdn.edge.listed.indices.map {
      ("cdn.edge.sites[\($0)].share", "the table of sessions gives the viewers of each site")
    }
  }

  private mutating func addLive() {
    let players = scenario.player.models
    add(["cdn.edge.live", "viewers.live_weight"], "nobody watches a live channel", if: !hasLiveViewers)
    add(["cdn.edge.live.coalescing"], "cdn.edge.coalescing is off", if: !scenario.cdn.edge.cache.coalesces)
    add(["cdn.edge.live.not_found_ttl"], "no channel has \"too_early\": \"refused\"", if: !hasRefusedSegments)
    for (number, channel) in scenario.live.enumerated() {
      let key = "live[\(number)]"
      add(
        ["start", "audience.at", "audience.half_time"], in: key,
        "in cache-only mode, a channel without a length has its audience from the start",
        if: scenario.runsCachesOnly && !channel.isEvent)
      add([key], "the channel has no viewers", if: channel.audience.viewers == 0)
      let hasCurve = channel.audience.hasCurve
      add(
        ["at", "rise", "fall", "drop_out", "half_time"], in: key + ".audience", "the curve replaces it", if: hasCurve)
      add(
        ["column", "channel", "time_zone"], in: key + ".audience", "the audience has no table",
        if: !channel.audience.hasTable)
      add(
        ["drop_out"], in: key + ".audience", "a channel without a length keeps its viewers",
        if: !hasCurve && !channel.isEvent)
      add(["stay", "kick_off"], in: key + ".audience", "the audience has no curve", if: !hasCurve)
      let readsPlaylists = players.map { $0.readsPlaylists(on: channel.streamProtocol.format) }
      add(
        ["parts"], in: key, "only HLS players request parts, at low latency",
        if: !channel.isLowLatency || !readsPlaylists.contains(true))
      add(["chunk"], in: key, "the channel delivers whole segments", if: !channel.isLowLatency)
      add(
        ["clock_error", "manifest_update", "too_early"], in: key, "HLS players go by their playlists, not by the clock",
        if: !readsPlaylists.contains(false))
    }
  }

  private mutating func addViewers() {
    let isLearned = scenario.player.models.contains { $0.abr == .neural }
    add(
      ["catalog.complexity_cv"], "listed and packaged titles have their own rates", if: !scenario.catalog.listed.isEmpty
    )
    add(["player.abr"], "player.mix replaces it", if: !scenario.player.mix.isEmpty)
    let stated = scenario.player.models.map(\.parameters)
    add(["player.buffer"], "every player states its own", if: stated.allSatisfy { $0.buffer != nil })
    add(["player.startup_buffer"], "every player states its own", if: stated.allSatisfy { $0.startupBuffer != nil })
    add(["player.inference"], "no player has a learned ABR algorithm", if: !isLearned)
    add(["player.request_timeout"], "nothing fails or is slow", if: !mayTimeOut)
    add(["player.request_retries"], "no request fails", if: !mayTimeOut && !hasOriginFailure && !hasRefusedSegments)
    let isOnlyLowLatency = !scenario.has(.onDemand) && scenario.live.allSatisfy(\.isLowLatency)
    let livePlayers = scenario.player.used(scenario.player.liveModels)
    let hasNoTimeout = isOnlyLowLatency && livePlayers.allSatisfy { $0.retries.product == .dashJs }
    add(["player.request_timeout"], "dash.js has no timeout at low latency", if: hasNoTimeout)
    add(
      ["player.request_retries"], "the retries of dash.js do not run out at low latency",
      if: hasNoTimeout && scenario.player.requestRetries != 0)
    add(["viewers.services"], "there are no 'services'", if: scenario.services == nil)
    add(
      ["viewers.patience.return_delay"], "'viewers.patience.return_share' is 0, and nobody watches live",
      if: scenario.viewers.patience.returnShare == 0 && !hasLiveViewers)
    add(
      ["viewers.services.resume_write_interval"], "cluster.resume sets that interval", if: scenario.cluster != nil)
    for number in scenario.viewers.devices.indices {
      add(
        ["picture_time", "megapixel_time", "codec_setup"], in: "viewers.devices[\(number)]",
        "it applies to the sessions of player.frame_sample, which is 0", if: scenario.player.frameSample == 0)
    }
  }
}
