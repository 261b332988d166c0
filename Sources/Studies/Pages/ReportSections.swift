// The sections of a run's report. A figure is left out where the run has no rows for it, a section where nothing is
// left of it; a metric that is declared for no figure here is drawn plainly at the end, so none is ever invisible.

import Findings

/// The sections of the report of a run, in the order of a viewer's question: what do I see, why, and what does it cost.
enum ReportSections {
  static let all = [viewers, startup, devices, frames, delivery, links, services, cluster, ingest, cost]

  /// What a page begins with: the first five of these that a run has.
  static let atAGlance: [FigureLayout] = {
    let order: [ReportChart] = [
      .concurrency, .startup, .pictureQuality, .rebuffering, .originTraffic, .hitRatio, .unavailability, .redirections,
      .clusterCommands, .slots, .backlog, .workers, .published, .serviceLatency, .serviceUtilisation,
    ]
    let figures = all.flatMap(\.figures)
    return order.compactMap { chart in figures.first { $0.file == chart.rawValue } }
  }()

  private static let viewers = SectionLayout(
    "Viewers", tables: ["viewers", "player", "live"],
    [
      FigureLayout(.concurrency, "Viewers watching at once", axis: "watching", of: "viewers"),
      FigureLayout(.arrivals, "Viewers arriving, and leaving unserved", axis: "viewers"),
      FigureLayout(.startup, "Start-up delay", axis: "from arrival to the first frame"),
      FigureLayout(.rebuffering, "Rebuffering", axis: "stalled share of viewing time"),
      FigureLayout(
        .pictureQuality, "How good the picture looked", axis: "from 20 (bad) to 100 (excellent)", of: "points",
        includesZero: false),
      FigureLayout(.bitrate, "Bit rate of what was played", axis: "nominal bit rate", includesZero: false),
      FigureLayout(
        .downloadForecast, "What players expected of downloads", axis: "expected of the time that they took",
        by: "where the segment lay", form: .bars, entities: .every),
      FigureLayout(.latency, "How far viewers are behind the live pictures", axis: "latency", includesZero: false),
      FigureLayout(
        .livePlaces, "Live viewers at their place, and on the way back to it",
        axis: "share of the time since their first picture"),
      FigureLayout(.seeks, "Jumps within titles while watching", axis: "jumps", form: .bars),
      FigureLayout(.seekWait, "Wait after a jump, on average", axis: "wait", form: .bars),
    ])

  private static let startup = SectionLayout(
    "Where start-up time goes", "Each session's wait for its first frame, split by what it waited for.",
    [
      FigureLayout(.startupParts, "Start-up time by part", axis: "mean wait", form: .areas, entities: .every),
      FigureLayout(
        .startupBlame, "What made late starts late", axis: "share of the sessions delayed", by: "part", form: .bars,
        entities: .every),
      FigureLayout(
        .startupDelayed, "Late starts by what made them late", axis: "share of the sessions", entities: .every),
      FigureLayout(
        .startupLost, "What viewers gave up on", axis: "share of the sessions lost", by: "part", form: .bars,
        entities: .every),
    ])

  private static let devices = SectionLayout(
    "Devices and codecs", "What each class of devices got, and what each codec carried.",
    [
      FigureLayout(
        .deviceSessions, "Viewers by device", axis: "came", of: "viewers", by: "device", form: .bars,
        entities: .each("device")),
      FigureLayout(
        .deviceBitrate, "Bit rate by device", axis: "nominal bit rate", by: "device", form: .bars,
        entities: .each("device")),
      FigureLayout(
        .deviceOpinion, "What viewers think of it, by device", axis: "mean opinion score", of: "1 to 5", by: "device",
        form: .bars, entities: .each("device")),
      FigureLayout(
        .deviceRebuffering, "Rebuffering by device", axis: "stalled share of viewing time", by: "device", form: .bars,
        entities: .each("device")),
      FigureLayout(
        .codecBytes, "Bytes asked for by codec", axis: "requested", by: "codec", form: .bars, entities: .each("codec")),
    ])

  private static let frames = SectionLayout(
    "Frame by frame",
    "A sample of the sessions played again through decoder and renderer, with the segments as they arrived.",
    tables: ["frames"], files: ["frames.csv", "frame_stages.csv"],
    [
      FigureLayout(
        .frameDrops, "Frames that were never shown", axis: "share of the frames", by: "device", form: .bars,
        entities: .every),
      FigureLayout(
        .firstFrame, "From enough data to the first frame on the screen", axis: "mean delay", by: "device",
        form: .bars, entities: .every),
    ])

  private static let delivery = SectionLayout(
    "Delivery", tables: ["cdn", "regional", "shield", "origin"], files: ["cdn.csv"],
    [
      FigureLayout(
        .hitRatio, "What each tier answered itself", axis: "share of what reached the tier",
        includesZero: false),
      FigureLayout(.originTraffic, "Traffic that left each tier", axis: "traffic"),
      FigureLayout(.edgeTraffic, "Traffic from the edge to viewers", axis: "traffic"),
      FigureLayout(
        .missCauses, "Requests missed, by cause", axis: "share of the requests that reached the tier", by: "cause",
        form: .missCauses),
      FigureLayout(.requests, "Requests at the edge", axis: "requests"),
    ])

  private static let links = SectionLayout(
    "Links", tables: ["network"],
    [
      FigureLayout(.utilisation, "Use of the links", axis: "carried of what the links could carry"),
      FigureLayout(
        .edgeUtilisation, "Use of each edge link", axis: "carried of what the link could carry", form: .spread,
        entities: .parts),
      FigureLayout(
        .sharedUtilisation, "Use of links that sites share", axis: "carried of what the link could carry",
        entities: .parts),
    ])

  private static let services = SectionLayout(
    "Services behind the player", "Stations that sessions pass on their way: the gateway, the stores and search.",
    tables: ["gateway", "relational", "history", "search", "object_store"], files: ["service_events.csv"],
    marks: EventMarks(file: "service_events.csv", time: "t_s", place: "component"),
    [
      FigureLayout(.serviceLatency, "Latency of each service", axis: "mean latency").spanningDecades,
      FigureLayout(
        .serviceQuantiles, "Latency of each service over the whole run", axis: "latency", by: "service",
        form: .groupedBars
      ).spanningDecades,
      FigureLayout(.serviceUtilisation, "Use of each service", axis: "busy share"),
      FigureLayout(.serviceWaiting, "Requests waiting at each service", axis: "waiting", of: "requests"),
      FigureLayout(.serviceFailed, "Requests that stations refused or failed", axis: "share of the requests"),
      FigureLayout(
        .serviceTrouble, "What went wrong around the stations", axis: "in the observed time", of: "times",
        by: "what happened", form: .bars),
      FigureLayout(.serviceRequests, "Requests to each service", axis: "requests"),
      FigureLayout(.serviceRetries, "Calls that players sent again", axis: "calls"),
      FigureLayout(
        .lostToServices, "Viewers lost to services that failed them", axis: "lost in the window", of: "viewers"),
      FigureLayout(.hints, "Writes held for nodes that are down", axis: "held", of: "writes"),
    ])

  private static let cluster = SectionLayout(
    "Session-state cluster", tables: ["cluster"], files: ["cluster_events.csv"],
    marks: EventMarks(
      file: "cluster_events.csv", time: "time_s", place: "node",
      names: [("declared-failed", "declares a failure"), ("election-won", "is elected"), ("state-down", "is down")]),
    [
      FigureLayout(.slots, "Slots by node", axis: "owned", of: "slots", form: .areas, entities: .each("node")),
      FigureLayout(.redirections, "Redirections and refusals", axis: "replies"),
      FigureLayout(.unavailability, "Time without service of some slot", axis: "unserved in the window"),
      FigureLayout(.lostWrites, "Acknowledged writes that were lost", axis: "lost", of: "writes"),
      FigureLayout(.clusterCommands, "Commands", axis: "commands"),
      FigureLayout(.nodeUse, "Use of the busiest node", axis: "busy share"),
      FigureLayout(.movedSlots, "Slots that changed hands", axis: "moved", of: "slots"),
      FigureLayout(.gossip, "Traffic of the cluster bus", axis: "traffic"),
      FigureLayout(.mapRefreshes, "Slot maps that clients asked for", axis: "refreshes"),
    ])

  private static let ingest = SectionLayout(
    "Ingest", tables: ["ingest"], files: ["ingest.csv"],
    [
      FigureLayout(.backlog, "Work that waits for an encoder", axis: "waiting"),
      FigureLayout(.backlogTasks, "Tasks that wait for an encoder", axis: "waiting", of: "tasks"),
      FigureLayout(.workers, "Encoders", axis: "encoders", of: "workers"),
      FigureLayout(.titles, "Titles on their way", axis: "in progress", of: "titles"),
      FigureLayout(.published, "Titles published", axis: "published in the window", of: "titles"),
      FigureLayout(.uploads, "Uploads", axis: "uploads"),
      FigureLayout(.uploadQueue, "Uploads waiting and turned away", axis: "uploads", of: "uploads"),
      FigureLayout(
        .timeToPublish, "From upload to publication, by priority", axis: "time", by: "priority", form: .groupedBars,
        entities: .every
      ).spanningDecades,
      FigureLayout(
        .coreHours, "Where core-hours went", axis: "work", by: "what became of the work", form: .bars),
    ])

  private static let cost = SectionLayout(
    "Cost", "What the observed time costs, the warm-up left out, at the prices of the scenario.", tables: ["cost"],
    [
      FigureLayout(.cost, "Cost by part of the platform", axis: "cost", by: "part of the platform", form: .bars),
      FigureLayout(.providerCost, "Cost by provider", axis: "cost", by: "provider", form: .bars, entities: .parts),
    ])
}
