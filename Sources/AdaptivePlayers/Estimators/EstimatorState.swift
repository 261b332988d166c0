internal import SimEngine

/// The throughput estimator of a session in 56 bytes, changed in place.
///
/// `ThroughputEstimator` is its public form.
package struct EstimatorState: BitwiseCopyable, Sendable {
  private enum Kind: UInt8, BitwiseCopyable {
    case dualEwma, wholeRequests, recent, dashJs, hlsJs
  }

  private var state: InlineState<7, Kind>

  init(_ estimator: ThroughputEstimator) {
    state =
      switch estimator {
      case .dualEwma(let value): InlineState(.dualEwma, value)
      case .wholeRequests(let value): InlineState(.wholeRequests, value)
      case .recent(let value): InlineState(.recent, value)
      case .dashJs(let value): InlineState(.dashJs, value)
      case .hlsJs(let value): InlineState(.hlsJs, value)
      }
  }

  var estimator: ThroughputEstimator {
    switch state.kind {
    case .dualEwma: .dualEwma(state.value())
    case .wholeRequests: .wholeRequests(state.value())
    case .recent: .recent(state.value())
    case .dashJs: .dashJs(state.value())
    case .hlsJs: .hlsJs(state.value())
    }
  }

  /// Takes in a transfer that ended; those that were abandoned teach only the players that count them.
  @inline(always)
  mutating func record(_ sample: TransferSample) {
    switch state.kind {
    case .dashJs: state.update(DashJsThroughput.self) { $0.record(sample) }
    case .hlsJs: state.update(HlsJsThroughput.self) { $0.record(sample) }
    case .wholeRequests:
      let isLongWait = sample.waitMs >= SegmentPlayer.longWait.milliseconds
      if isLongWait { record(longWaitMs: sample.waitMs) }
      let ms = (isLongWait ? 0 : sample.waitMs) + sample.transferMs
      guard sample.bytes > 0, ms > 0 else { return }
      state.update(DualEwma.self) {
        $0.record(kbps: Double(sample.bytes) * 8 / ms, transferMs: ms, latencyMs: sample.waitMs)
      }
    case .dualEwma, .recent:
      guard sample.insteadKbps == nil else { return }
      record(bits: Double(sample.bytes) * 8, transferMs: sample.transferMs, latencyMs: sample.waitMs)
    }
  }

  /// Shaka Player samples the progress of a request, so a wait for the first byte is a sample of no throughput.
  @inline(never)
  private mutating func record(longWaitMs: Double) {
    guard state.kind == .wholeRequests else { return }
    state.update(DualEwma.self) { $0.record(kbps: 0, transferMs: longWaitMs, latencyMs: longWaitMs) }
  }

  /// The estimate in kbit/s when the first byte of a request arrives; `nil` after a short wait.
  @inline(always)
  func throughputKbps(afterWait wait: SimDuration) -> Double? {
    guard wait >= SegmentPlayer.longWait else { return nil }
    var later = self
    later.record(longWaitMs: wait.milliseconds)
    return later.throughputKbps
  }

  /// See `ThroughputEstimator.record(bits:transferMs:latencyMs:)`.
  @inline(always)
  mutating func record(bits: Double, transferMs: Double, latencyMs: Double) {
    guard bits > 0, transferMs > 0 else { return }
    let kbps = bits / transferMs
    switch state.kind {
    case .dualEwma: state.update(DualEwma.self) { $0.record(kbps: kbps, transferMs: transferMs, latencyMs: latencyMs) }
    case .recent: state.update(RecentSamples.self) { $0.record(kbps: kbps, bits: bits, latencyMs: latencyMs) }
    case .wholeRequests, .dashJs, .hlsJs: preconditionFailure("the estimators of products learn from whole samples")
    }
  }

  /// Estimated throughput in kbit/s, `nil` before the first sample.
  @inline(__always)
  package var throughputKbps: Double? {
    switch state.kind {
    case .dualEwma, .wholeRequests: state.value(DualEwma.self).throughputKbps
    case .recent: state.value(RecentSamples.self).throughputKbps
    case .dashJs: state.value(DashJsThroughput.self).throughputKbps
    case .hlsJs: state.value(HlsJsThroughput.self).throughputKbps
    }
  }

  /// Estimated time to the first byte in milliseconds, 0 before the first sample.
  @inline(__always)
  package var latencyMs: Double {
    switch state.kind {
    case .dualEwma, .wholeRequests: state.value(DualEwma.self).latencyMs
    case .recent: state.value(RecentSamples.self).latencyMs
    case .dashJs: state.value(DashJsThroughput.self).latencyMs
    case .hlsJs: state.value(HlsJsThroughput.self).latencyMs
    }
  }
}
