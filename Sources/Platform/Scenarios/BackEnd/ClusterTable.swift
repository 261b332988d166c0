package import ClusterModel
package import SimEngine
public import TextFormats

/// The cluster that keeps sessions and resume offsets; a property a key of the file.
@usableFromInline package struct ClusterTable: SettingsGroup, Equatable {
  /// Rules that the nodes follow.
  enum Rules: String, CaseIterable, Sendable {
    /// Redis 7.0.15, its stale election included.
    case version7_0 = "7.0"
    /// Without the stale election and without chains of replicas.
    case fixed
  }

  /// When quiet stretches are skipped over.
  enum Aggregation: String, CaseIterable, Sendable {
    /// In clusters of more than 60 nodes.
    case automatic = "auto"
    /// Always.
    case always
    /// Never: every message is simulated.
    case never
  }

  /// How slots change their master.
  package enum Migration: String, CaseIterable, Sendable {
    /// With MIGRATE, as redis-cli does.
    case keyByKey = "key-by-key"
    /// With CLUSTER MIGRATION IMPORT of Redis 8.
    case atomic
  }

  /// Masters at the start.
  var masters = 6
  /// Replicas of each master.
  var replicas = 1
  /// `cluster-node-timeout`.
  var nodeTimeout = SimDuration.milliseconds(15_000)
  /// Rules that the nodes follow.
  var rules = Rules.version7_0
  /// `cluster-require-full-coverage`.
  var requiresFullCoverage = true
  /// `cluster-allow-reads-when-down`.
  var allowsReadsWhenDown = false
  /// `cluster-allow-replica-migration`.
  var allowsReplicaMigration = true
  /// `cluster-replica-validity-factor`.
  package var replicaValidityFactor = ClusterSettings().replicaValidityFactor
  /// Whether quiet stretches are skipped over.
  var aggregation = Aggregation.automatic
  /// One way between two nodes.
  var latency = SimDuration.microseconds(100)
  /// Mean of an exponential addition to it.
  var jitter = SimDuration.microseconds(400)
  /// Chance that a message between nodes is lost and sent again.
  var loss = 0.0
  /// Instances of the gateway, each with a slot map of its own.
  var instances = 24
  /// One way between an instance and a node.
  var clientLatency = SimDuration.microseconds(250)
  /// How long an instance waits for an answer, and how often it then retries.
  package var clientTimeout = SlotMapClient.defaultTimeout
  package var clientRetries = SlotMapClient.defaultRetries
  /// How long a node works on one command.
  var service = SimDuration.microseconds(20)
  /// Keys of the whole store; 0 for one a membership.
  var keys = 0
  /// Replicas that must have a write before it is acknowledged.
  var waitReplicas = 0
  /// Keys of a MIGRATE.
  var pipeline = 10
  /// Bytes of a key with its value.
  var keyBytes: Int64 = 100
  package var persistence = Persistence.everyWrite
  package var migration = Migration.keyByKey
  /// Bits a second between two nodes.
  package var bandwidth: Int64 = 10_000_000_000
  /// Resume offsets.
  package var resume = ResumeSettings()
  /// Commands that do not come from viewers.
  package var load = ClusterLoadSettings()
  /// What happens to the cluster.
  package var events: [ClusterHappening] = []

  /// Six masters with a replica each.
  @usableFromInline package init() {}

  /// The table of `cluster`.
  @usableFromInline package static var settings: SettingsTable<ClusterTable> {
    let second: Int64 = 1_000_000_000
    let nodes = SettingsTable<ClusterTable>("The Redis-like cluster that stores sessions and resume positions.")
      .integer("masters", \.masters, 3...2_000, "Masters at the start.")
      .integer("replicas", \.replicas, 0...100, "Replicas of each master.")
      .duration(
        "node_timeout", \.nodeTimeout.nanoseconds, 10_000_000...(3_600 * second),
        "cluster-node-timeout: how long a node may be unresponsive before it is suspected."
      )
      .choice(
        "rules", \.rules,
        """
        Node behaviour: Redis 7.0.15 as released, or without its known defects. These are a manual failover without a \
        vote soon after a won election, and a replica of a replica after crossing failovers.
        """
      )
      .flag(
        "full_coverage", \.requiresFullCoverage,
        "cluster-require-full-coverage: one unserved slot takes the cluster down."
      )
      .flag("reads_when_down", \.allowsReadsWhenDown, "cluster-allow-reads-when-down.")
      .flag(
        "replica_migration", \.allowsReplicaMigration,
        "cluster-allow-replica-migration: a spare replica moves to a master without any, and a drained master becomes a "
          + "replica, which stops redis-cli in a scale-in."
      )
      .integer(
        "replica_validity_factor", \.replicaValidityFactor, 0...1_000_000,
        "cluster-replica-validity-factor: a replica that has lost its master for more node timeouts does not stand "
          + "for election; 0: it always does."
      )
      .choice(
        "persistence", \.persistence,
        """
        What a restarted node has: every write, all but the last second, or nothing. These are appendfsync always, \
        appendfsync everysec when the host crashes, and no persistence. cluster_lost_writes counts only writes of the \
        run.
        """
      )
      .assumed("durable writes", under: .any, if: .clusterRestart)
    let network =
      nodes
      .choice(
        "aggregation", \.aggregation, "Whether idle periods are fast-forwarded, with gossip messages only counted."
      )
      .duration("latency", \.latency.nanoseconds, 0...second, "One-way latency between two nodes.")
      .marked(.assumption)
      .duration("jitter", \.jitter.nanoseconds, 0...second, "Mean of the exponential jitter added to that latency.")
      .marked(.assumption)
      .fraction("loss", \.loss, 0...0.5, "Probability that a message between nodes is lost and retransmitted.")
      .marked(.assumption)
    let clients =
      network
      .integer("instances", \.instances, 1...10_000, "Gateway instances, each with its own slot map.")
      .duration(
        "client_latency", \.clientLatency.nanoseconds, 0...second, "One-way latency between an instance and a node."
      )
      .duration(
        "client_timeout", \.clientTimeout.nanoseconds, 1_000_000...(3_600 * second),
        """
        How long an instance waits for a node, as socket_timeout in redis-py. For its versions 4.6 to 7.4, which have \
        none, set 1h.
        """
      )
      .integer(
        "client_retries", \.clientRetries, 0...100,
        """
        Retries after a timeout, a refused connection or CLUSTERDOWN, as Retry in redis-py. Retry n waits a random \
        share of 10 ms times 2^n, and at most 1 s.
        """
      )
      .duration("service", \.service.nanoseconds, 0...second, "Service time of one command.")
      .integer("keys", \.keys, 0...10_000_000_000, "Keys in the store; 0: one per membership.")
      .marked(.assumption)
      .integer(
        "wait_replicas", \.waitReplicas, 0...10,
        """
        Replicas that must have a write before it is acknowledged. Without them it fails after 100 ms, but may \
        persist.
        """
      )
      .integer(
        "pipeline", \.pipeline, 1...10_000,
        "Keys moved by one MIGRATE. It blocks both nodes for 0.5 ms plus 20 us a key."
      )
      .bytes("key_bytes", \.keyBytes, 1...1_000_000_000, "Size of a key with its value.")
      .choice("migration", \.migration, "How slots migrate: key by key as with redis-cli, or atomically as in Redis 8.")
      .bitRate("bandwidth", \.bandwidth, 1_000_000...10_000_000_000_000, "Bandwidth for migrations between two nodes.")
    return
      clients
      .group("resume", \.resume, "Resume positions.")
      .group("load", \.load, "Commands that do not come from viewers.")
      .marked(.assumption)
      .list("events", \.events, 0...1_000, "Faults and operations on the cluster.")
      .marked(.assumption)
      .check { cluster, places in cluster.contradictions(places) }
  }

  /// What could never succeed for want of replicas.
  private func contradictions(_ places: SettingsPlaces) -> [InputDiagnostic] {
    var findings: [InputDiagnostic] = []
    if waitReplicas > replicas {
      findings.append(
        places.finding(
          "wait_replicas", "every write would fail: a master has \(replicas) replica\(replicas == 1 ? "" : "s")",
          suggestion: "at most \(replicas), or more 'replicas'"))
    }
    for (index, happening) in events.enumerated()
    where replicas == 0 && (happening.action == .failover || happening.handsOver) {
      let key = happening.handsOver ? "hand_over" : "action"
      findings.append(
        places.finding(
          "events[\(index)].\(key)", "there is no replica that could take over", suggestion: "\"replicas\": 1"))
    }
    return findings
  }
}

/// Resume offsets: where viewers stand in their titles.
package struct ResumeSettings: SettingsGroup, Equatable {
  /// How often an active session writes its offset.
  package var writeInterval = SimDuration.milliseconds(60_000)

  /// Once a minute.
  package init() {}

  /// The table of `cluster.resume`.
  package static var settings: SettingsTable<ResumeSettings> {
    SettingsTable<ResumeSettings>("Resume positions: read at session start and written periodically.")
      .duration(
        "write_interval", \.writeInterval.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Interval between writes of a session's position.")
  }
}

/// Commands that do not come from viewers.
package struct ClusterLoadSettings: SettingsGroup, Equatable {
  /// Commands a second of the whole platform.
  package var commandsPerSecond = 0.0
  /// Share of reads among them.
  package var reads = 0.1

  /// None.
  package init() {}

  /// The table of `cluster.load`.
  package static var settings: SettingsTable<ClusterLoadSettings> {
    SettingsTable<ClusterLoadSettings>("Commands that do not come from viewers: a Poisson process over all keys.")
      .rate("commands", \.commandsPerSecond, 0...1_000_000, "Command rate of the whole platform.")
      .fraction("reads", \.reads, "Share of reads among them.")
  }
}

/// Something that happens to the cluster.
package struct ClusterHappening: SettingsGroup, Equatable {
  /// Kinds of happenings.
  package enum Action: String, CaseIterable, Sendable {
    /// Processes die, and are started again after `for` if that is given.
    case kill
    /// Processes stop for `for`, connections stay open.
    case freeze
    /// The nodes are cut off from the others for `for`, with the share `clients` of the gateway.
    case partition
    /// Everything to and from the nodes takes longer by `delay`, for `for`.
    case slowDown = "slow-down"
    /// `masters` join with their replicas, and get their share of the slots.
    case scaleOut = "scale-out"
    /// `masters` are drained and leave.
    case scaleIn = "scale-in"
    /// Every node is restarted, one each `every`, down for `for`.
    case rollingRestart = "rolling-restart"
    /// Replicas take over from the nodes; one that is named itself does so from its master.
    case failover

    /// The keys that it goes by, beside its time.
    fileprivate var keys: [String] {
      switch self {
      case .kill, .freeze: ["masters", "nodes", "for"]
      case .partition: ["masters", "nodes", "for", "clients", "one_way"]
      case .slowDown: ["masters", "nodes", "for", "delay"]
      case .scaleOut, .scaleIn: ["masters"]
      case .rollingRestart: ["for", "every", "hand_over"]
      case .failover: ["masters", "nodes", "mode"]
      }
    }
  }

  /// Local time of day.
  var at = SimDuration.zero
  /// What.
  var action = Action.kill
  /// How many masters, drawn at random, where `nodes` names none.
  var masters = 1
  /// Nodes by number, masters first.
  var nodes: [Int] = []
  /// How long it lasts; zero for ever, where that is possible.
  var lasting = SimDuration.zero
  /// How far restarts are apart.
  var every = SimDuration.milliseconds(60_000)
  /// How much longer ways take.
  var delay = SimDuration.milliseconds(0)
  /// Share of the gateway on the nodes' side of a partition.
  var clients = 0.0
  /// Whether a partition lets the nodes hear the others.
  var isOneWay = false
  /// Whether masters hand over before they are restarted.
  var handsOver = false
  /// The option of `CLUSTER FAILOVER`.
  package var mode = HandoverMode.handshake

  /// A master dies at midnight.
  package init() {}

  /// The table of one of `cluster.events`.
  package static var settings: SettingsTable<ClusterHappening> {
    let day: Int64 = 86_400_000_000_000
    return SettingsTable<ClusterHappening>("A fault or operation on the cluster.")
      .clock("at", \.at.nanoseconds, "Local time of day.")
      .choice("action", \.action, "Kind of event.")
      .integer("masters", \.masters, 1...2_000, "Number of masters drawn at random, if 'nodes' is not given.")
      .value("nodes", \.nodes, .list(.integer(0...1_999), 0...2_000, initial: 0), "Nodes by number, masters first.")
      .duration("for", \.lasting.nanoseconds, 0...day, "Duration; 0s: permanent.")
      .duration("every", \.every.nanoseconds, 1_000_000_000...day, "Interval between restarts.")
      .duration("delay", \.delay.nanoseconds, 0...60_000_000_000, "Added one-way latency.")
      .fraction("clients", \.clients, "Share of the gateway instances on the nodes' side of a partition.")
      .flag("one_way", \.isOneWay, "Whether the partition is asymmetric: the nodes still receive from the others.")
      .flag("hand_over", \.handsOver, "Whether masters fail over manually before they restart.")
      .marked(.choice)
      .choice(
        "mode", \.mode,
        """
        Option of CLUSTER FAILOVER: default needs the master, force only a majority of the masters, and takeover \
        nobody. Only default loses no writes. It is given up after 5 s.
        """
      )
      .marked(.choice)
      .required("at", "action")
      .check { happening, places in happening.contradictions(places) }
  }

  /// What the happening lacks, and what it is told for nothing: a drill in which nothing happens would look passed.
  private func contradictions(_ places: SettingsPlaces) -> [InputDiagnostic] {
    var findings = idleKeys.map { key in
      let owners = Action.allCases.filter { $0.keys.contains(key) }.map { "'\($0.rawValue)'" }
      return places.finding(
        key, "'\(action.rawValue)' has no '\(key)'", suggestion: "allowed for \(owners.joined(separator: ", "))")
    }
    let needsEnd: [Action] = [.freeze, .partition, .slowDown, .rollingRestart]
    if needsEnd.contains(action), lasting == .zero {
      findings.append(
        places.finding("for", "must give the duration of '\(action.rawValue)'", suggestion: "\"for\": \"30s\""))
    }
    if action == .slowDown, delay == .zero {
      findings.append(
        places.finding("delay", "must give the added latency", suggestion: "\"delay\": \"50ms\""))
    }
    if !nodes.isEmpty, masters != Self().masters, action.keys.contains("nodes") {
      findings.append(
        places.finding("masters", "has no effect when 'nodes' is given", suggestion: "remove one of the two"))
    }
    return findings
  }

  /// Keys that the action does not go by, although they are not at their defaults.
  private var idleKeys: [String] {
    guard case .object(let told) = Self.settings.resolved(self),
      case .object(let untold) = Self.settings.resolved(Self())
    else { return [] }
    return zip(told, untold).filter { $0 != $1 }.map(\.0.key)
      .filter { !["at", "action"].contains($0) && !action.keys.contains($0) }
  }
}
