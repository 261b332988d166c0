package import BackendModel
import SimEngine
package import TextFormats

extension SearchSettings: SettingsGroup {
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
}
