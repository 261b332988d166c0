package import BackendModel
import SimEngine
package import TextFormats

extension RelationalSettings: SettingsGroup {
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
}
