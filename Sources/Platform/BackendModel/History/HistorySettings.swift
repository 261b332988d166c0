package import SimEngine
import TextFormats

/// How many replicas must answer.
package enum Consistency: String, CaseIterable, Sendable {
  /// One.
  case one
  /// More than half.
  case quorum
  /// All.
  case all

  /// The number of replicas out of so many.
  package func replicas(of replication: Int) -> Int {
    switch self {
    case .one: 1
    case .quorum: replication / 2 + 1
    case .all: replication
    }
  }
}

/// The wide-column store of what was watched.
package struct HistorySettings: Sendable, Hashable {
  /// Which replicas a read asks.
  package enum ReadFanOut: String, CaseIterable, Sendable {
    /// As many as must answer.
    case needed
    /// All of them; the first answers count.
    case all
  }
  /// When a read asks one replica more.
  package enum Speculation: String, CaseIterable, Sendable {
    /// Never.
    case none
    /// When it takes longer than a share of the recent reads.
    case percentile
    /// After a fixed delay.
    case fixed
  }

  /// Nodes of the ring.
  package var nodes = 12
  /// Requests that a node works on at once.
  package var threads = 8
  /// Threads that the whole has beside those of a part; see `scaled(by:)`.
  var spareThreads = 0
  /// Requests that may wait at a node.
  package var queueLimit = 2_000
  /// Copies of each row.
  package var replication = 3
  /// Replicas that must answer a read.
  package var readConsistency = Consistency.one
  /// Replicas that must answer a write.
  package var writeConsistency = Consistency.one
  /// Which replicas a read asks.
  package var readFanOut = ReadFanOut.needed
  /// Work of one replica for a read without rows.
  package var read = ServiceTime(mean: .milliseconds(2), cv: 1)
  /// Work of one replica for a write.
  package var write = ServiceTime(mean: .milliseconds(1), cv: 1)
  /// Round trip between gateway and replicas.
  package var roundTrip = SimDuration.milliseconds(1)
  /// How long the coordinator waits for replicas.
  package var timeout = SimDuration.milliseconds(2_000)
  /// Until the others know that a node is down.
  package var detection = SimDuration.milliseconds(18_000)
  /// How long hints are kept for a node that is down.
  package var hintWindow = SimDuration.seconds(10_800)
  /// Hints a second that are replayed to a node that is back.
  package var hintReplayPerSecond = 2_000.0
  /// When a read asks one replica more.
  package var speculation = Speculation.percentile
  /// Share of the recent reads that were faster than the delay, for `percentile`.
  package var speculationPercentile = 0.99
  /// The delay, for `fixed`.
  package var speculationDelay = SimDuration.milliseconds(30)
  /// How rows pile up and are rolled up.
  package var growth = HistoryGrowthSettings()

  /// Twelve nodes, three copies.
  package init() {}

  /// The part of the store that serves `share` of the platform.
  ///
  /// Nodes go down to the number of copies at least; what is left of the reduction is taken from their threads.
  package func scaled(by share: Double) -> HistorySettings {
    var scaled = self
    scaled.nodes = min(nodes, ScaledCount.of(nodes, share: share, minimum: replication))
    let kept = Double(nodes) * share / Double(scaled.nodes)
    scaled.threads = ScaledCount.of(threads, share: kept)
    scaled.spareThreads = max(0, threads - scaled.threads)
    scaled.queueLimit = queueLimit == 0 ? 0 : ScaledCount.of(queueLimit, share: kept)
    scaled.hintReplayPerSecond = hintReplayPerSecond * kept
    return scaled
  }
}

/// How the history of a member grows: new rows are live; when there are too many, they are rolled up into a compressed
/// chunk.
package struct HistoryGrowthSettings: Sendable, Hashable {
  /// Whether rows are rolled up at all.
  package var rollsUp = true
  /// Live rows of a member at which they are rolled up.
  package var liveRows = 100
  /// Rows that a member has at the start of the run, on average (geometric).
  package var rowsPerMember = 500.0
  /// Size of a live row.
  package var rowBytes: Int64 = 200
  /// How much smaller rows are in a chunk.
  package var compression = 6.0
  /// Size of an empty chunk.
  package var chunkBytes: Int64 = 512
  /// Further time of a read for each live row.
  package var rowRead = SimDuration.microseconds(5)
  /// Further time of a read for each chunk.
  package var chunkRead = SimDuration.microseconds(20)
  /// Work of a replica to compress and write a chunk.
  package var chunkWrite = SimDuration.milliseconds(5)

  /// A hundred live rows.
  package init() {}
}
