package import BackendModel
import SimEngine
package import TextFormats

extension HistorySettings: SettingsGroup {
  /// The table of `services.history`.
  package static var settings: SettingsTable<HistorySettings> {
    SettingsTable<HistorySettings>("The wide-column store of viewing history.")
      .integer("nodes", \.nodes, 1...10_000, "Nodes of the ring.")
      .integer("threads", \.threads, 1...100_000, "Concurrent requests per node.")
      .integer("queue_limit", \.queueLimit, 0...10_000_000, "Requests that may wait at a node.")
      .integer("replication", \.replication, 1...32, "Copies of each row.")
      .choice("read_consistency", \.readConsistency, "Replicas that must answer a read.")
      .choice("write_consistency", \.writeConsistency, "Replicas that must answer a write.")
      .choice("read_fan_out", \.readFanOut, "Which replicas a read queries.")
      .group("read", \.read, "Service time of a read at one replica, excluding rows.")
      .group("write", \.write, "Service time of a write at one replica.")
      .duration("round_trip", \.roundTrip.nanoseconds, 0...10_000_000_000, "Round trip between gateway and replicas.")
      .duration(
        "timeout", \.timeout.nanoseconds, 1_000_000...600_000_000_000, "How long the coordinator waits for replicas."
      )
      .duration(
        "detection", \.detection.nanoseconds, 0...3_600_000_000_000, "Time to detect that a node is down."
      )
      .duration(
        "hint_window", \.hintWindow.nanoseconds, 0...2_592_000_000_000_000,
        "How long hints are kept for a node that is down."
      )
      .rate("hint_replay", \.hintReplayPerSecond, 0.001...1e9, "Rate at which hints are replayed to a recovered node.")
      .choice("speculation", \.speculation, "Speculative retry: when a read queries one more replica.")
      .fraction(
        "speculation_percentile", \.speculationPercentile, 0.5...0.9999,
        "Latency percentile that triggers the speculative retry."
      )
      .duration(
        "speculation_delay", \.speculationDelay.nanoseconds, 0...600_000_000_000, "The delay of 'fixed'."
      )
      .group("growth", \.growth, "Growth and roll-up of rows.")
      .check { history, places in
        history.replication <= history.nodes
          ? []
          : [places.finding("replication", "more copies than the \(history.nodes) 'nodes' can hold")]
      }
  }
}

extension HistoryGrowthSettings: SettingsGroup {
  /// The table of `services.history.growth`.
  package static var settings: SettingsTable<HistoryGrowthSettings> {
    SettingsTable<HistoryGrowthSettings>("Growth and roll-up of rows.")
      .flag("roll_up", \.rollsUp, "Whether live rows are rolled up into compressed chunks.")
      .integer("live_rows", \.liveRows, 1...60_000, "Live rows of a member at which they are rolled up.")
      .number("rows_per_member", \.rowsPerMember, 0...1e6, "Rows that a member has at the start, on average.")
      .bytes("row", \.rowBytes, 1...1_000_000_000, "Size of a live row.")
      .number("compression", \.compression, 1...1_000, "Compression ratio of rows in a chunk.")
      .bytes("chunk", \.chunkBytes, 0...1_000_000_000, "Size of an empty chunk.")
      .duration("row_read", \.rowRead.nanoseconds, 0...1_000_000_000, "Added read time per live row.")
      .duration("chunk_read", \.chunkRead.nanoseconds, 0...1_000_000_000, "Added read time per chunk.")
      .duration(
        "chunk_write", \.chunkWrite.nanoseconds, 0...60_000_000_000, "Service time to write a chunk at one replica.")
  }
}
