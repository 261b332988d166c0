// A recorded network: bandwidth and latency over time, played cyclically.

/// A network as a sequence of periods of constant bandwidth and latency.
package struct NetworkTrace: Sendable, Equatable {
  /// A span of time in which the network does not change.
  package struct Period: Sendable, Equatable, BitwiseCopyable {
    /// Length in milliseconds.
    package var durationMs: Double
    /// Bandwidth in kbit/s; may be 0.
    package var bandwidthKbps: Double
    /// Time from a request to its first byte in milliseconds.
    package var latencyMs: Double

    /// A period; units as in the properties.
    package init(durationMs: Double, bandwidthKbps: Double, latencyMs: Double) {
      self.durationMs = durationMs
      self.bandwidthKbps = bandwidthKbps
      self.latencyMs = latencyMs
    }
  }

  /// Where it came from, for messages.
  package var source: String
  /// The periods, at least one; after the last the first follows again.
  package var periods: [Period]

  /// A trace.
  /// - Precondition: at least one period carries bits; durations are positive, bandwidths and latencies not negative.
  package init(source: String, periods: [Period]) {
    precondition(
      periods.contains { $0.bandwidthKbps > 0 }
        && periods.allSatisfy { $0.durationMs > 0 && $0.bandwidthKbps >= 0 && $0.latencyMs >= 0 },
      "a trace carries bits, and its periods have lengths")
    self.source = source
    self.periods = periods
  }

  /// The trace with every bandwidth multiplied.
  package func scaled(by factor: Double) -> NetworkTrace {
    var copy = self
    for index in copy.periods.indices { copy.periods[index].bandwidthKbps *= factor }
    return copy
  }
}
