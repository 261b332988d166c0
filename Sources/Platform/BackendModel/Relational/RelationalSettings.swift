package import SimEngine
package import TextFormats

/// The relational store of accounts and billing.
package struct RelationalSettings: SettingsGroup, Hashable {
  /// When a commit is acknowledged.
  enum Replication: String, CaseIterable, Sendable {
    /// When the primary and the standby have it on disk: nothing acknowledged is ever lost.
    case synchronous
    /// When the primary has it on disk; the standby follows.
    case asynchronous
  }

  /// Connections that the primary, and each read replica, executes at once.
  var connections = 16
  /// Connections that the whole has beside those of a part; see `scaled(by:)`.
  var spareConnections = 0
  /// Transactions that may wait for a connection.
  var queueLimit = 1_000
  /// Read replicas; without any the primary answers reads.
  var readReplicas = 2
  /// Whether there is a standby that can take over.
  var hasStandby = true
  /// Share of the reads that a cache answers.
  package var cacheHitShare = 0.95
  /// Time of a read that the cache answers.
  package var cachedRead = ServiceTime(mean: .microseconds(500), cv: 0.5)
  /// Time on a connection for a read.
  package var read = ServiceTime(mean: .milliseconds(2), cv: 1.5)
  /// Time on a connection for a transaction, before its commit.
  var write = ServiceTime(mean: .milliseconds(3), cv: 1.0)
  /// Time to flush the log of the primary.
  var flush = ServiceTime(mean: .milliseconds(2), cv: 0.5)
  /// Time to flush the log of the standby.
  var remoteFlush = ServiceTime(mean: .milliseconds(2), cv: 0.5)
  /// Round trip between primary and standby.
  var standbyRoundTrip = SimDuration.milliseconds(2)
  /// When a commit is acknowledged.
  var replication = Replication.synchronous
  /// How long a flush waits for more commits to share it.
  var commitDelay = SimDuration.zero
  /// Commits that share one flush, at most.
  var groupSize = 1_000
  /// Round trip between gateway and store.
  package var roundTrip = SimDuration.microseconds(500)
  /// Until a dead primary is noticed.
  var detection = SimDuration.milliseconds(10_000)
  /// Until the standby has become the primary, from then on.
  var promotion = SimDuration.milliseconds(20_000)

  /// A primary, a synchronous standby and two read replicas.
  package init() {}

  /// The table of `services.relational`.
  package static var settings: SettingsTable<RelationalSettings> {
    SettingsTable<RelationalSettings>("The relational store of accounts and billing.")
      .integer(
        "connections", \.connections, 1...1_000_000, "Concurrent connections of the primary and of each replica."
      )
      .integer("queue_limit", \.queueLimit, 0...10_000_000, "Transactions that may wait for a connection.")
      .integer("read_replicas", \.readReplicas, 0...255, "Read replicas; without any the primary answers reads.")
      .flag("standby", \.hasStandby, "Whether there is a standby that can take over.")
      .fraction("cache_hit", \.cacheHitShare, "Cache hit ratio of reads.")
      .marked(.assumption)
      .group("cached_read", \.cachedRead, "Time of a cached read.")
      .group("read", \.read, "Time on a connection for a read.")
      .group("write", \.write, "Time on a connection for a transaction, before its commit.")
      .group("flush", \.flush, "Time to flush the log of the primary.")
      .group("remote_flush", \.remoteFlush, "Time to flush the log of the standby.")
      .duration(
        "standby_round_trip", \.standbyRoundTrip.nanoseconds, 0...10_000_000_000,
        "Round trip between primary and standby."
      )
      .choice("replication", \.replication, "Whether a commit waits for the standby.")
      .duration(
        "commit_delay", \.commitDelay.nanoseconds, 0...10_000_000_000, "Group commit delay."
      )
      .integer("group_size", \.groupSize, 1...1_000_000, "Maximum commits per flush.")
      .duration("round_trip", \.roundTrip.nanoseconds, 0...10_000_000_000, "Round trip between gateway and store.")
      .duration("detection", \.detection.nanoseconds, 0...3_600_000_000_000, "Time to detect a failed primary.")
      .duration(
        "promotion", \.promotion.nanoseconds, 0...3_600_000_000_000,
        "Time from detection until the standby is promoted.")
  }

  /// The part of the store that serves `share` of the platform.
  ///
  /// Replicas go down to one at least, then connections.
  package func scaled(by share: Double) -> RelationalSettings {
    var scaled = self
    scaled.connections = ScaledCount.of(connections, share: share)
    scaled.spareConnections = max(0, connections - scaled.connections)
    if readReplicas > 0 {
      scaled.readReplicas = ScaledCount.of(readReplicas, share: min(1, share * Double(connections)))
    }
    scaled.queueLimit = queueLimit == 0 ? 0 : ScaledCount.of(queueLimit, share: share)
    return scaled
  }
}
