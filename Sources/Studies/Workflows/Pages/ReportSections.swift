// The sections of a run's report. A figure is left out where the run has no rows for it, a section where nothing is
// left of it; a metric that is declared for no figure here is drawn plainly at the end, so none is ever invisible.

import Findings

/// The sections of the report of a run, in the order of a viewer's question: what do I see, why, and what does it cost.
enum ReportSections {
  static let all = [viewers, startup, players, devices, frames, days, delivery, links, services, cluster, ingest, cost]

  /// What a page begins with: the first three of these that a run has.
  static let atAGlance: [FigureLayout] = {
    let order: [ReportChart] = [
      .concurrency, .edgeTraffic, .rebuffering, .dailyHitRatio, .upstreamTraffic, .originTraffic, .hitRatio,
      .unavailability, .redirections,
      .clusterCommands, .slots, .backlog, .workers, .published, .serviceLatency, .serviceUtilisation,
    ]
    let figures = all.flatMap(\.figures)
    return order.compactMap { chart in figures.first { $0.file == chart.rawValue } }
  }()

  private static let viewers = SectionLayout(
    "Viewers", tables: ["viewers", "player", "live"],
    [
      FigureLayout(.concurrency, "Concurrent viewers", axis: "watching", of: "viewers"),
      FigureLayout(.arrivals, "Arrivals and abandonment", axis: "viewers"),
      FigureLayout(.abandonment, "Abandonment by cause", axis: "abandoned per window", of: "sessions", form: .areas),
      FigureLayout(.startup, "Start-up time", axis: "time to first frame"),
      FigureLayout(.rebuffering, "Rebuffering", axis: "share of viewing time"),
      FigureLayout(
        .pictureQuality, "Estimated video quality (VMAF)", axis: "from 20 (bad) to 100 (excellent)", of: "points",
        includesZero: false),
      FigureLayout(.bitrate, "Played bit rate", axis: "nominal bit rate", includesZero: false),
      FigureLayout(
        .downloadForecast, "Accuracy of download time predictions", axis: "predicted / actual time",
        by: "cache status", form: .bars, entities: .every),
      FigureLayout(.latency, "Live latency", axis: "latency", includesZero: false),
      FigureLayout(
        .livePlaces, "Live viewers on target and catching up",
        axis: "share of time since the first frame"),
      FigureLayout(.seeks, "Seeks", axis: "seeks", form: .bars),
      FigureLayout(.seekWait, "Mean wait after a seek", axis: "wait", form: .bars),
    ])

  private static let startup = SectionLayout(
    "Start-up breakdown", "Time to first frame, split by start-up phase.",
    [
      FigureLayout(.startupParts, "Start-up time by phase", axis: "mean wait", form: .areas, entities: .every),
      FigureLayout(
        .startupBlame, "Causes of slow starts", axis: "share of sessions delayed", by: "part", form: .bars,
        entities: .every),
      FigureLayout(
        .startupDelayed, "Slow starts by cause", axis: "share of sessions", entities: .every),
      FigureLayout(
        .startupLost, "Abandonment by start-up phase", axis: "share of sessions abandoned", by: "part", form: .bars,
        entities: .every),
    ])

  private static let players = SectionLayout(
    "Players", "What the viewers of each player in the mix got; their devices may differ too.",
    [
      FigureLayout(
        .playerOpinion, "Mean opinion score by player", axis: "mean opinion score", of: "1 to 5", by: "player",
        form: .bars, entities: .each("player")),
      FigureLayout(
        .playerStartup, "Start-up time by player", axis: "mean start-up time", by: "player", form: .bars,
        entities: .each("player")),
      FigureLayout(
        .playerRebuffering, "Rebuffering by player", axis: "share of viewing time", by: "player", form: .bars,
        entities: .each("player")),
      FigureLayout(
        .playerBitrate, "Bit rate by player", axis: "nominal bit rate", by: "player", form: .bars,
        entities: .each("player")),
    ])

  private static let devices = SectionLayout(
    "Devices and codecs", "Playback quality by device class, and traffic by codec.",
    [
      FigureLayout(
        .deviceSessions, "Viewers by device", axis: "arrivals", of: "sessions", by: "device", form: .bars,
        entities: .each("device")),
      FigureLayout(
        .deviceBitrate, "Bit rate by device", axis: "nominal bit rate", by: "device", form: .bars,
        entities: .each("device")),
      FigureLayout(
        .deviceOpinion, "Mean opinion score by device", axis: "mean opinion score", of: "1 to 5", by: "device",
        form: .bars, entities: .each("device")),
      FigureLayout(
        .deviceRebuffering, "Rebuffering by device", axis: "share of viewing time", by: "device", form: .bars,
        entities: .each("device")),
      FigureLayout(
        .codecBytes, "Requested bytes by codec", axis: "requested", by: "codec", form: .bars, entities: .each("codec")),
    ])

  private static let frames = SectionLayout(
    "Frame-level playback",
    "A sample of sessions, replayed through decoder and renderer with their segment arrival times.",
    tables: ["frames"], files: ["frames.csv", "frame_stages.csv"],
    [
      FigureLayout(
        .frameDrops, "Dropped frames", axis: "share of frames", by: "device", form: .bars,
        entities: .every),
      FigureLayout(
        .firstFrame, "Decoder delay to the first frame", axis: "mean delay", by: "device",
        form: .bars, entities: .every),
    ])

  private static let days = SectionLayout(
    "Caches by day", "Each step is 24 hours.",
    [
      FigureLayout(.dailyHitRatio, "Daily byte hit ratio by tier", axis: "byte hit ratio", includesZero: false),
      FigureLayout(
        .dailySiteHitRatio, "Daily byte hit ratio of each edge site", axis: "byte hit ratio", form: .spread,
        entities: .parts,
        includesZero: false),
      FigureLayout(.occupancy, "Disk occupancy", axis: "share of the disks"),
      FigureLayout(.dailyWrites, "Fetches, fills and disk writes", axis: "per day"),
    ])

  private static let delivery = SectionLayout(
    "Delivery", tables: ["cdn", "regional", "shield", "origin", "hot_titles"], files: ["cdn.csv"],
    [
      FigureLayout(
        .hitRatio, "Hit ratio by tier", axis: "hit ratio",
        includesZero: false),
      FigureLayout(.originTraffic, "Upstream egress", axis: "traffic"),
      FigureLayout(.upstreamTraffic, "Upstream traffic of the edge", axis: "traffic"),
      FigureLayout(.edgeTraffic, "Edge egress", axis: "traffic"),
      FigureLayout(
        .missCauses, "Cache misses by cause", axis: "share of the tier's requests", by: "cause",
        form: .missCauses),
      FigureLayout(.requests, "Edge request rate", axis: "requests"),
    ])

  private static let links = SectionLayout(
    "Links", tables: ["network"],
    [
      FigureLayout(.utilisation, "Link utilisation", axis: "share of link capacity"),
      FigureLayout(
        .edgeUtilisation, "Utilisation of the edge links", axis: "share of link capacity", form: .spread,
        entities: .parts),
      FigureLayout(
        .regionalUtilisation, "Utilisation of the regional links", axis: "share of link capacity", form: .spread,
        entities: .parts),
      FigureLayout(
        .sharedUtilisation, "Shared link utilisation", axis: "share of link capacity",
        entities: .parts),
      FigureLayout(.providerUtilisation, "Utilisation of the vendors", axis: "share of capacity", entities: .parts),
    ])

  private static let services = SectionLayout(
    "Back-end services", "The API gateway, the stores and search.",
    tables: ["gateway", "relational", "history", "search", "object_store"], files: ["service_events.csv"],
    marks: EventMarks(file: "service_events.csv", time: "t_s", place: "component"),
    [
      FigureLayout(.serviceLatency, "Latency by service", axis: "mean latency").spanningDecades,
      FigureLayout(
        .serviceQuantiles, "Latency by service, whole run", axis: "latency", by: "service",
        form: .groupedBars
      ).spanningDecades,
      FigureLayout(.serviceUtilisation, "Utilisation by service", axis: "utilisation"),
      FigureLayout(.serviceWaiting, "Queue length by service", axis: "waiting", of: "requests"),
      FigureLayout(.serviceFailed, "Rejected and failed requests", axis: "share of requests"),
      FigureLayout(
        .serviceTrouble, "Service errors", axis: "count after warm-up", of: "times",
        by: "event", form: .bars),
      FigureLayout(.serviceRequests, "Request rate by service", axis: "requests"),
      FigureLayout(.serviceRetries, "Retries by players", axis: "calls"),
      FigureLayout(
        .lostToServices, "Sessions abandoned after service failures", axis: "abandoned per window", of: "viewers"),
      FigureLayout(.hints, "Pending hints for nodes that are down", axis: "held", of: "writes"),
    ])

  private static let cluster = SectionLayout(
    "Session cluster",
    "Where only some sites call the back end, MOVED, ASK, TRYAGAIN and map refreshes are those of that sample.",
    tables: ["cluster"], files: ["cluster_events.csv"],
    marks: EventMarks(
      file: "cluster_events.csv", time: "time_s", place: "node",
      names: [("declared-failed", "declares a failure"), ("election-won", "is elected"), ("state-down", "is down")]),
    [
      FigureLayout(.slots, "Slots by node", axis: "owned", of: "slots", form: .areas, entities: .each("node")),
      FigureLayout(.redirections, "Redirections and refusals", axis: "replies"),
      FigureLayout(.unavailability, "Time with unavailable slots", axis: "unavailable time per window"),
      FigureLayout(.lostWrites, "Lost acknowledged writes", axis: "lost", of: "writes"),
      FigureLayout(.clusterCommands, "Commands", axis: "commands"),
      FigureLayout(.nodeUse, "Utilisation of the busiest node", axis: "utilisation"),
      FigureLayout(.movedSlots, "Migrated slots", axis: "moved", of: "slots"),
      FigureLayout(.gossip, "Cluster bus traffic", axis: "traffic"),
      FigureLayout(.mapRefreshes, "Slot map refreshes", axis: "refreshes"),
    ])

  private static let ingest = SectionLayout(
    "Ingest", tables: ["ingest"], files: ["ingest.csv"],
    [
      FigureLayout(.backlog, "Encoding backlog", axis: "waiting"),
      FigureLayout(.backlogTasks, "Queued encoding tasks", axis: "waiting", of: "tasks"),
      FigureLayout(.workers, "Encoders", axis: "encoders", of: "workers"),
      FigureLayout(.titles, "Titles in progress", axis: "in progress", of: "titles"),
      FigureLayout(.published, "Titles published", axis: "published per window", of: "titles"),
      FigureLayout(.uploads, "Uploads", axis: "uploads"),
      FigureLayout(.uploadQueue, "Queued and rejected uploads", axis: "uploads", of: "uploads"),
      FigureLayout(
        .timeToPublish, "Time to publish by priority", axis: "time", by: "priority", form: .groupedBars,
        entities: .every
      ).spanningDecades,
      FigureLayout(
        .coreHours, "Core-hours by outcome", axis: "work", by: "outcome", form: .bars),
    ])

  static let monthlyCost = FigureLayout(
    .cost, "Monthly cost of the whole platform", axis: "cost per month", by: "component", form: .bars)

  private static let cost = SectionLayout(
    "Cost", tables: ["cost"],
    [
      FigureLayout(.periodCost, "Cost of the measured period", axis: "cost", by: "component", form: .bars),
      FigureLayout(
        .providerCost, "Cost of the measured period, by vendor", axis: "cost", by: "vendor", form: .bars,
        entities: .parts),
    ])
}
