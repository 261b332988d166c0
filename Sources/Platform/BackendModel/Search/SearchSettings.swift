package import SimEngine
import TextFormats

/// The search cluster: every query asks all shards of the index.
package struct SearchSettings: Sendable, Hashable {
  /// Parts of the index.
  package var shards = 5
  /// Copies of each part.
  package var replicas = 2
  /// Queries that a replica works on at once.
  package var threads = 8
  /// Threads that the whole has beside those of a part; see `scaled(by:)`.
  var spareThreads = 0
  /// Queries that may wait at a replica.
  package var queueLimit = 1_000
  /// Work of one shard for one query.
  package var service = ServiceTime(mean: .milliseconds(12), cv: 1)
  /// Time to merge the shards' answers.
  package var merge = ServiceTime(mean: .milliseconds(2), cv: 0.5)
  /// Round trip between gateway and shards.
  package var roundTrip = SimDuration.milliseconds(1)
  /// After how long an unanswered shard is asked once more at another replica; 0 for never.
  package var hedgeAfter = SimDuration.zero
  /// Whether an answer without a shard that is down counts.
  package var allowsPartial = true
  /// How often new titles become visible.
  package var refreshInterval = SimDuration.milliseconds(30_000)
  /// Time from publication until a title is in the next refresh.
  package var indexing = SimDuration.milliseconds(10_000)

  /// Five shards, two copies.
  package init() {}

  /// The part of the cluster that serves `share` of the platform.
  ///
  /// Shards stay, because the fan-out decides the tail; replicas go down to two at least, then threads.
  package func scaled(by share: Double) -> SearchSettings {
    var scaled = self
    scaled.replicas = min(replicas, ScaledCount.of(replicas, share: share, minimum: 2))
    let kept = Double(replicas) * share / Double(scaled.replicas)
    scaled.threads = ScaledCount.of(threads, share: kept)
    scaled.spareThreads = max(0, threads - scaled.threads)
    scaled.queueLimit = queueLimit == 0 ? 0 : ScaledCount.of(queueLimit, share: kept)
    return scaled
  }
}
