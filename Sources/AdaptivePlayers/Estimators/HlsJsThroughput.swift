// What hls.js 1.6 believes about its network.

internal import SimEngine

/// The bandwidth estimator of hls.js 1.6.
///
/// A transfer counts from its request to the end of parsing, less the wait for the first byte, of which no more than the
/// average wait is taken off. After a request was given up, an estimate that is still too high for the next quality is
/// forgotten, and that quality's bitrate is believed until the next sample. 37 bytes.
package struct HlsJsThroughput: BitwiseCopyable, Sendable {
  private let raiseShare: Double
  private var fast = CorrectedAverage<Float>()
  private var slow = CorrectedAverage<Float>()
  private var wait = CorrectedAverage<Float>()
  /// What is believed without a sample, in kbit/s; 0 for what the player began with.
  private var assumedKbps: Float = 0
  private var hasParsed = false

  /// An estimator without samples.
  init() { self.init(raiseShare: HlsJs.raiseShare) }

  init(raiseShare: Double) { self.raiseShare = raiseShare }

  /// Takes in a transfer that ended.
  mutating func record(_ sample: TransferSample) {
    guard let nextKbps = sample.insteadKbps else {
      recordWait(sample.waitMs)
      record(sample, parsingMs: sample.parsingMs ?? (hasParsed ? HlsJs.parsingMs : HlsJs.firstParsingMs))
      hasParsed = true
      return
    }
    if sample.bytes > 0 { record(sample, parsingMs: 0) } else { recordWait(sample.waitMs) }
    if (throughputKbps ?? 0) * raiseShare > nextKbps {
      self = HlsJsThroughput(raiseShare: raiseShare)
      assumedKbps = Float(nextKbps)
      hasParsed = true
    }
  }

  private mutating func record(_ sample: TransferSample, parsingMs: Double) {
    let lastingMs = sample.waitMs - min(sample.waitMs, latencyMs) + sample.transferMs + parsingMs
    let countedMs = max(lastingMs, HlsJs.leastTransferMs)
    let kbps = Double(sample.bytes) * 8 / countedMs
    let halfLives = countedMs / 1000 / SIMD2(HlsJs.halfLives.fastSeconds, HlsJs.halfLives.slowSeconds)
    CorrectedAverage.add(kbps, to: &fast, and: &slow, halfLives: halfLives)
  }

  /// Long waits weigh little: `sqrt(2) exp(-s^2 / 2)` for a wait of s seconds.
  private mutating func recordWait(_ ms: Double) {
    let weight = 2.0.squareRoot() * DeterministicMath.exp(-(ms / 1000) * (ms / 1000) / 2)
    wait.add(max(ms, HlsJs.leastWaitMs), halfLives: weight / HlsJs.waitHalfLife)
  }

  /// Estimated throughput in kbit/s, `nil` before the first sample.
  var throughputKbps: Double? {
    guard let fast = fast.value, let slow = slow.value else { return assumedKbps > 0 ? Double(assumedKbps) : nil }
    return min(fast, slow)
  }

  /// Estimated time to the first byte in milliseconds.
  var latencyMs: Double { (wait.sampledShare >= HlsJs.leastWaitShare ? wait.value : nil) ?? HlsJs.initialWaitMs }
}
