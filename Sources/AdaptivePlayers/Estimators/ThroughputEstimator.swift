// What a session believes about its network: one of a few estimators, held inline.

import SimEngine

/// A throughput and latency estimator as one value of at most 53 bytes.
package enum ThroughputEstimator: BitwiseCopyable, Sendable {
  /// A fast and a slow exponential average; the smaller counts.
  case dualEwma(DualEwma)
  /// The same over whole requests, the wait for the first byte included.
  case wholeRequests(DualEwma)
  /// A mean, harmonic mean or percentile over the last samples.
  case recent(RecentSamples)
  /// What dash.js 5.1 measures.
  case dashJs(DashJsThroughput)
  /// What hls.js 1.6 measures.
  case hlsJs(HlsJsThroughput)

  /// Takes in a transfer that ended; those that were given up teach only the players that count them.
  package mutating func record(_ sample: TransferSample) { update { $0.record(sample) } }

  /// Takes in a finished transfer.
  ///
  /// - Parameters:
  ///   - bits: bits carried; a transfer without bits is ignored.
  ///   - transferMs: time from the first byte to the last, in milliseconds; a transfer that took no time is ignored, since
  ///     it says nothing about the network.
  ///   - latencyMs: time from the request to the first byte, in milliseconds.
  mutating func record(bits: Double, transferMs: Double, latencyMs: Double) {
    update { $0.record(bits: bits, transferMs: transferMs, latencyMs: latencyMs) }
  }

  /// Estimated throughput in kbit/s, `nil` before the first sample.
  package var throughputKbps: Double? { EstimatorState(self).throughputKbps }

  /// Estimated time to the first byte in milliseconds, 0 before the first sample.
  package var latencyMs: Double { EstimatorState(self).latencyMs }

  private mutating func update(_ body: (inout EstimatorState) -> Void) {
    var state = EstimatorState(self)
    body(&state)
    self = state.estimator
  }
}
