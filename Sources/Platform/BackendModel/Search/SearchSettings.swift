package import SimEngine
package import TextFormats

/// The search cluster: every query asks all shards of the index.
package struct SearchSettings: SettingsGroup, Hashable {
  /// Parts of the index.
  package var shards = 5
  /// Copies of each part.
  package var replicas = 2
  /// Queries that a replica works on at once.
  var threads = 8
  /// Threads that the whole has beside those of a part; see `scaled(by:)`.
  var spareThreads = 0
  /// Queries that may wait at a replica.
  var queueLimit = 1_000
  /// Work of one shard for one query.
  package var service = ServiceTime(mean: .milliseconds(12), cv: 1)
  /// Time to merge the shards' answers.
  package var merge = ServiceTime(mean: .milliseconds(2), cv: 0.5)
  /// Round trip between gateway and shards.
  package var roundTrip = SimDuration.milliseconds(1)
  /// After how long an unanswered shard is asked once more at another replica; 0 for never.
  var hedgeAfter = SimDuration.zero
  /// Whether an answer without a shard that is down counts.
  var allowsPartial = true
  /// How often new titles become visible.
  var refreshInterval = SimDuration.milliseconds(30_000)
  /// Time from publication until a title is in the next refresh.
  var indexing = SimDuration.milliseconds(10_000)

  /// Five shards, two copies.
  package init() {}

  /// The table of `services.search`.
  package static var settings: SettingsTable<SearchSettings> {
    SettingsTable<SearchSettings>("The search cluster: every query goes to all shards.")
      .integer("shards", \.shards, 1...64, "Shards of the index.")
      .integer("replicas", \.replicas, 1...255, "Replicas of each shard.")
      .integer("threads", \.threads, 1...100_000, "Concurrent queries per replica.")
      .integer("queue_limit", \.queueLimit, 0...10_000_000, "Queries that may wait at a replica.")
      .group("service", \.service, "Service time of one query at one shard.")
      .group("merge", \.merge, "Time to merge the shards' answers.")
      .duration("round_trip", \.roundTrip.nanoseconds, 0...10_000_000_000, "Round trip between gateway and shards.")
      .duration(
        "hedge_after", \.hedgeAfter.nanoseconds, 0...60_000_000_000,
        "Delay before a hedged request goes to another replica; 0s: never."
      )
      .flag("allow_partial", \.allowsPartial, "Whether partial results are returned when a shard is down.")
      .duration(
        "refresh", \.refreshInterval.nanoseconds, 1_000_000...86_400_000_000_000, "Index refresh interval."
      )
      .duration(
        "indexing", \.indexing.nanoseconds, 0...86_400_000_000_000,
        "Time from publication until a title is ready for the next refresh."
      )
      .check { search, places in
        search.hedgeAfter > .zero && search.replicas < 2
          ? [places.finding("hedge_after", "hedging needs another replica, but 'replicas' is 1")] : []
      }
  }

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
