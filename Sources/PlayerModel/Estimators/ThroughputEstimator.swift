// What a session believes about its network: one of a few estimators, held inline.

public import SimEngine

/// A throughput and latency estimator as one value of at most 53 bytes.
public enum ThroughputEstimator: BitwiseCopyable, Sendable {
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
  public mutating func record(_ sample: TransferSample) {
    switch self {
    case .dashJs(var throughput):
      throughput.record(sample)
      self = .dashJs(throughput)
    case .hlsJs(var throughput):
      throughput.record(sample)
      self = .hlsJs(throughput)
    case .wholeRequests(var ewma):
      let ms = sample.waitMs + sample.transferMs
      guard sample.bytes > 0, ms > 0 else { return }
      ewma.record(kbps: Double(sample.bytes) * 8 / ms, transferMs: ms, latencyMs: sample.waitMs)
      self = .wholeRequests(ewma)
    case .dualEwma, .recent:
      guard sample.insteadKbps == nil else { return }
      record(bits: Double(sample.bytes) * 8, transferMs: sample.transferMs, latencyMs: sample.waitMs)
    }
  }

  /// Takes in a finished transfer.
  ///
  /// - Parameters:
  ///   - bits: bits carried; a transfer without bits is ignored.
  ///   - transferMs: time from the first byte to the last, in milliseconds; a transfer that took no time is ignored, since
  ///     it says nothing about the network.
  ///   - latencyMs: time from the request to the first byte, in milliseconds.
  public mutating func record(bits: Double, transferMs: Double, latencyMs: Double) {
    guard bits > 0, transferMs > 0 else { return }
    let kbps = bits / transferMs
    switch self {
    case .dualEwma(var ewma):
      ewma.record(kbps: kbps, transferMs: transferMs, latencyMs: latencyMs)
      self = .dualEwma(ewma)
    case .recent(var samples):
      samples.record(kbps: kbps, bits: bits, latencyMs: latencyMs)
      self = .recent(samples)
    case .wholeRequests, .dashJs, .hlsJs:
      preconditionFailure("the estimators of products learn from whole samples")
    }
  }

  /// Takes in many finished transfers at one rate.
  ///
  /// - Precondition: it is a `dualEwma`.
  mutating func record(bits: Double, transferMs: Double, latencies: DualEwma.LatencyTrail) {
    guard case .dualEwma(var ewma) = self else { preconditionFailure("other estimators know single transfers only") }
    guard bits > 0, transferMs > 0 else { return }
    ewma.record(kbps: bits / transferMs, transferMs: transferMs, latencies: latencies)
    self = .dualEwma(ewma)
  }

  /// Takes in a finished transfer of `bytes`.
  public mutating func record(bytes: Int64, transfer: SimDuration, latency: SimDuration) {
    record(bits: Double(bytes) * 8, transferMs: transfer.milliseconds, latencyMs: latency.milliseconds)
  }

  /// Estimated throughput in kbit/s, `nil` before the first sample.
  @inline(__always)
  public var throughputKbps: Double? {
    switch self {
    case .dualEwma(let ewma), .wholeRequests(let ewma): ewma.throughputKbps
    case .recent(let samples): samples.throughputKbps
    case .dashJs(let throughput): throughput.throughputKbps
    case .hlsJs(let throughput): throughput.throughputKbps
    }
  }

  /// Estimated time to the first byte in milliseconds, 0 before the first sample.
  @inline(__always)
  public var latencyMs: Double {
    switch self {
    case .dualEwma(let ewma), .wholeRequests(let ewma): ewma.latencyMs
    case .recent(let samples): samples.latencyMs
    case .dashJs(let throughput): throughput.latencyMs
    case .hlsJs(let throughput): throughput.latencyMs
    }
  }
}
