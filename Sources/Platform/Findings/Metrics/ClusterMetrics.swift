import ClusterModel
import SimEngine

/// What the session-state cluster did in a stretch of time.
package struct ClusterSpan: Sendable {
  let totals: StoreTotals
  let nodes: Int
  /// Latencies of commands, in seconds.
  var readLatencies = LogLinearHistogram()
  var writeLatencies = LogLinearHistogram()
  /// The use of the busiest node, in every window.
  var busiestNode = ResourceUse()
  /// How long reshards were under way in the whole run, and how many did not finish; `nil` if the scenario has none.
  var reshards: (seconds: Double, unfinished: Int)?
  var reshardProgress: ReshardProgress?
  var drainStops = 0
  var openOutage: OpenOutage?

  init(_ totals: StoreTotals, nodes: Int) {
    self.totals = totals
    self.nodes = nodes
  }

  var seconds: Double { totals.elapsed.seconds }

  func perSecond(_ count: Int64) -> Double { Double(count) / seconds }
}

/// The cluster that keeps the positions of sessions.
package struct ClusterMetrics: MetricGroup {
  package typealias Subject = ClusterSpan

  package let commands = Measure<ClusterSpan>(
    "cluster_commands", "commands", .line(.cluster, "{} commands"), .backEnd(.byViewers)
  ) {
    Double($0.totals.commands)
  }
  package let writes = Measure<ClusterSpan>("cluster_writes", "write commands", .backEnd(.byViewers)) {
    Double($0.totals.writeCommands)
  }
  package let writeShare = Measure<ClusterSpan>(
    "cluster_write_share", "share of write commands", .line(.cluster, "{} writes")
  ) { Double($0.totals.writeCommands) / Double($0.totals.commands) }
  package let failedCommands = Measure<ClusterSpan>(
    "cluster_failed_commands", "failed commands", better: .less, .comparison, .ranked(.failures),
    .line(.cluster, "{} failed"), .backEnd(.byViewers)
  ) { Double($0.totals.failedCommands) }
  package let commandRate = Measure<ClusterSpan>(
    "cluster_commands_per_s", "command rate", unit: "1/s", in: .series, .chart(.clusterCommands, as: "all"),
    .backEnd(.byViewers)
  ) { $0.perSecond($0.totals.commands) }
  package let failureRate = Measure<ClusterSpan>(
    "cluster_failed_per_s", "rate of failed commands", unit: "1/s", better: .less, in: .series,
    .chart(.clusterCommands, as: "failed"), .backEnd(.byViewers)
  ) { $0.perSecond($0.totals.failedCommands) }

  package let moved = Measure<ClusterSpan>(
    "cluster_moved_per_s", "redirections", unit: "1/s", better: .less, in: [.summary, .series], .comparison,
    .line(.redirections, "{} MOVED/s"), .chart(.redirections, as: "MOVED"), .backEnd(.sample)
  ) { $0.perSecond($0.totals.clients.moved) }
  package let asked = Measure<ClusterSpan>(
    "cluster_ask_per_s", "ASK redirections", unit: "1/s", better: .less, in: [.summary, .series],
    .line(.redirections, "{} ASK/s"), .chart(.redirections, as: "ASK"), .backEnd(.sample)
  ) { $0.perSecond($0.totals.clients.asked) }
  package let triedAgain = Measure<ClusterSpan>(
    "cluster_tryagain_per_s", "TRYAGAIN replies, for a partly migrated slot", unit: "1/s", better: .less,
    in: [.summary, .series],
    .chart(.redirections, as: "TRYAGAIN"), .backEnd(.sample)
  ) { $0.perSecond($0.totals.clients.triedAgain) }
  package let down = Measure<ClusterSpan>(
    "cluster_down_per_s", "CLUSTERDOWN replies", unit: "1/s", better: .less,
    in: [.summary, .series],
    .chart(.redirections, as: "CLUSTERDOWN"), .backEnd(.byViewers)
  ) { $0.perSecond($0.totals.clients.clusterDown) }
  package let unanswered = Measure<ClusterSpan>(
    "cluster_unanswered_per_s", "attempts at an unresponsive node", unit: "1/s", better: .less,
    in: [.summary, .series],
    .chart(.redirections, as: "unanswered"), .backEnd(.byViewers)
  ) { $0.perSecond($0.totals.clients.unanswered) }
  package let mapRefreshes = Measure<ClusterSpan>(
    "cluster_map_refreshes_per_s", "slot map refreshes by clients", unit: "1/s", in: [.summary, .series],
    .chart(.mapRefreshes), .backEnd(.sample)
  ) { $0.perSecond($0.totals.clients.refreshes) }

  package let readMedian = Measure<ClusterSpan>(
    "cluster_read_p50_ms", "median read latency", unit: "ms", better: .less
  ) {
    $0.readLatencies.quantile(0.5) * 1e3
  }
  package let readLatest = Measure<ClusterSpan>(
    "cluster_read_p99_ms", "p99 read latency", unit: "ms", better: .less
  ) { $0.readLatencies.quantile(0.99) * 1e3 }
  package let writeMedian = Measure<ClusterSpan>(
    "cluster_write_p50_ms", "median write latency", unit: "ms", better: .less
  ) {
    $0.writeLatencies.quantile(0.5) * 1e3
  }
  package let writeLatest = Measure<ClusterSpan>(
    "cluster_write_p99_ms", "p99 write latency", unit: "ms", better: .less, .ranked(.writes),
    .line(.cluster, "p99 write latency {}")
  ) { $0.writeLatencies.quantile(0.99) * 1e3 }
  package let writeMaximum = Measure<ClusterSpan>(
    "cluster_write_max_ms", "maximum write latency", unit: "ms", better: .less
  ) {
    $0.writeLatencies.quantile(1) * 1e3
  }

  package let nodeUse = Measure<ClusterSpan>(
    "cluster_node_use", "utilisation of the busiest cluster node", better: .less, in: .series,
    .chart(.nodeUse)
  ) { $0.busiestNode.peak }
  package let nodePeakUse = Measure<ClusterSpan>(
    "cluster_node_use_peak", "peak utilisation of a cluster node", better: .less,
    .use(of: "the busiest node of the session cluster")
  ) { $0.busiestNode.peak }
  package let nodeFullTime = Measure<ClusterSpan>(
    "cluster_node_full_s", "time with a saturated cluster node", unit: "s",
    better: .less,
    .full("the busiest node of the session cluster")
  ) { $0.busiestNode.fullSeconds }

  package let unavailable = Measure<ClusterSpan>(
    "cluster_unavailable_s", "time in which any client could not use some slot", unit: "s", better: .less,
    in: [.summary, .series], .comparison, .ranked(.unavailability),
    .comparedOverTime, .line(.cluster, "partly unavailable for {}"), .chart(.unavailability)
  ) { $0.totals.unavailable.seconds }
  package let unavailableSlots = Measure<ClusterSpan>(
    "cluster_unavailable_slot_s", "unavailable time, weighted by the shares of slots and clients", unit: "s",
    better: .less
  ) { $0.totals.unavailableSlots.seconds }
  package let acknowledgedWrites = Measure<ClusterSpan>(
    "cluster_acknowledged_writes", "acknowledged writes", .backEnd(.byViewers)
  ) {
    Double($0.totals.writes.acknowledged)
  }
  package let unconfirmedWrites = Measure<ClusterSpan>(
    "cluster_unconfirmed_writes", "writes acknowledged by too few replicas", better: .less, .backEnd(.byViewers)
  ) { Double($0.totals.unconfirmedWrites) }
  package let lostWrites = Measure<ClusterSpan>(
    "cluster_lost_writes", "lost writes", better: .less, in: [.summary, .series], .comparison, .ranked(.losses),
    .line(.redirections, "{} acknowledged writes lost"), .chart(.lostWrites), .backEnd(.byViewers)
  ) { Double($0.totals.writes.lost) }

  package let gossip = Measure<ClusterSpan>(
    "cluster_gossip_bytes_per_s", "cluster bus traffic", unit: "bytes/s", better: .less,
    in: [.summary, .series],
    .chart(.gossip)
  ) { $0.perSecond($0.totals.busBytes) }
  package let gossipPerNode = Measure<ClusterSpan>(
    "cluster_gossip_bytes_per_s_per_node", "gossip traffic per node", unit: "bytes/s", better: .less, .comparison,
    .ranked(.gossip), .line(.gossip, "{} per node")
  ) { $0.perSecond($0.totals.busBytes) / Double($0.nodes) }
  package let nodes = Measure<ClusterSpan>("cluster_nodes", "cluster nodes", .line(.gossip, "{} nodes")) {
    Double($0.nodes)
  }
  package let elections = Measure<ClusterSpan>("cluster_elections", "failovers", .line(.gossip, "{} elections")) {
    Double($0.totals.elections)
  }
  package let movedSlots = Measure<ClusterSpan>(
    "cluster_moved_slots", "migrated slots", in: [.summary, .series], .line(.gossip, "{} slots migrated"),
    .chart(.movedSlots)
  ) { Double($0.totals.movedSlots) }
  package let falseFailovers = Measure<ClusterSpan>(
    "cluster_false_failovers", "failovers of masters that had only stalled or were slow", better: .less,
    .ranked(.falseFailovers)
  ) { Double($0.totals.falseFailovers) }
  package let movedReplies = Measure<ClusterSpan>(
    "cluster_moved_replies", "MOVED replies", better: .less, .ranked(.moved), .backEnd(.sample)
  ) {
    Double($0.totals.clients.moved)
  }
  package let askReplies = Measure<ClusterSpan>(
    "cluster_ask_replies", "ASK replies", better: .less, .ranked(.asked), .backEnd(.sample)
  ) {
    Double($0.totals.clients.asked)
  }
  package let reshardTime = Measure<ClusterSpan>(
    "cluster_reshard_s", "duration of the reshards, if all finished", unit: "s", better: .less, .ranked(.reshard),
    when: { $0.reshards != nil },
    value: { span in span.reshards.flatMap { $0.unfinished == 0 ? $0.seconds : nil } ?? .nan })
  package let unfinishedReshards = Measure<ClusterSpan>(
    "cluster_unfinished_reshards", "reshards that did not finish", better: .less,
    when: { $0.reshards != nil }, value: { Double($0.reshards?.unfinished ?? 0) })
  package let reshardedSlots = Measure<ClusterSpan>(
    "cluster_reshard_slots_done", "slots that an unfinished reshard had moved by the end of the run",
    when: { $0.reshardProgress != nil }, value: { Double($0.reshardProgress?.movedSlots ?? 0) })
  package let plannedSlots = Measure<ClusterSpan>(
    "cluster_reshard_slots_planned", "slots that this reshard moves in all", when: { $0.reshardProgress != nil },
    value: { span in span.reshardProgress.map { Double($0.movedSlots + $0.slotsLeft) } ?? 0 })
  package let reshardTimeLeft = Measure<ClusterSpan>(
    "cluster_reshard_left_s", "time that its other slots would take, without stops or faults", unit: "s", better: .less,
    when: { $0.reshardProgress != nil }, value: { $0.reshardProgress?.secondsLeft ?? 0 })
  package let drainStops = Measure<ClusterSpan>(
    "cluster_drain_stops", "stops of redis-cli at a drained master that had become a replica", better: .less,
    when: { $0.drainStops > 0 }, value: { Double($0.drainStops) })
  package let openOutage = Measure<ClusterSpan>(
    "cluster_open_outage_s", "length so far of an outage that had not ended with the run", unit: "s", better: .less
  ) { $0.openOutage?.seconds ?? 0 }
  package let irreplaceableMasters = Measure<ClusterSpan>(
    "cluster_irreplaceable_share", "share of masters that are dead at the end, and that no failover can replace",
    better: .less
  ) { $0.openOutage?.irreplaceableShare ?? 0 }
}

/// The nodes of the cluster, one by one.
package struct NodeMetrics: MetricGroup {
  package typealias Subject = Int

  package let slots = Measure<Int>("cluster_slots", "slots served by a node", in: .eachSeries, .chart(.slots)) {
    Double($0)
  }
}

/// The events `failover` that promoted nobody.
package struct FailedFailoverMetrics: MetricGroup {
  package typealias Subject = Int

  package let count = Measure<Int>(
    "cluster_failed_failovers", "manual failovers that did nothing, by their reason", better: .less, in: .eachSummary,
    .namesParts, .line(.warning, "a failover event did nothing: {where}")
  ) { Double($0) }
}
