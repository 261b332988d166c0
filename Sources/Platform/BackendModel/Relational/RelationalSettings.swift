package import SimEngine
import TextFormats

/// The relational store of accounts and billing.
package struct RelationalSettings: Sendable, Hashable {
  /// When a commit is acknowledged.
  package enum Replication: String, CaseIterable, Sendable {
    /// When the primary and the standby have it on disk: nothing acknowledged is ever lost.
    case synchronous
    /// When the primary has it on disk; the standby follows.
    case asynchronous
  }

  /// Connections that the primary, and each read replica, executes at once.
  package var connections = 16
  /// Connections that the whole has beside those of a part; see `scaled(by:)`.
  var spareConnections = 0
  /// Transactions that may wait for a connection.
  package var queueLimit = 1_000
  /// Read replicas; without any the primary answers reads.
  package var readReplicas = 2
  /// Whether there is a standby that can take over.
  package var hasStandby = true
  /// Share of the reads that a cache answers.
  package var cacheHitShare = 0.95
  /// Time of a read that the cache answers.
  package var cachedRead = ServiceTime(mean: .microseconds(500), cv: 0.5)
  /// Time on a connection for a read.
  package var read = ServiceTime(mean: .milliseconds(2), cv: 1.5)
  /// Time on a connection for a transaction, before its commit.
  package var write = ServiceTime(mean: .milliseconds(3), cv: 1.0)
  /// Time to flush the log of the primary.
  package var flush = ServiceTime(mean: .milliseconds(2), cv: 0.5)
  /// Time to flush the log of the standby.
  package var remoteFlush = ServiceTime(mean: .milliseconds(2), cv: 0.5)
  /// Round trip between primary and standby.
  package var standbyRoundTrip = SimDuration.milliseconds(2)
  /// When a commit is acknowledged.
  package var replication = Replication.synchronous
  /// How long a flush waits for more commits to share it.
  package var commitDelay = SimDuration.zero
  /// Commits that share one flush, at most.
  package var groupSize = 1_000
  /// Round trip between gateway and store.
  package var roundTrip = SimDuration.microseconds(500)
  /// Until a dead primary is noticed.
  package var detection = SimDuration.milliseconds(10_000)
  /// Until the standby has become the primary, from then on.
  package var promotion = SimDuration.milliseconds(20_000)

  /// A primary, a synchronous standby and two read replicas.
  package init() {}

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
