// Two exponentially weighted averages of the throughput, a fast and a slow one; the smaller is believed.

/// Dual EWMA over transfer time, as in Shaka and earlier releases of dash.js.
///
/// A sample weighs as much as its transfer took. The estimate is the smaller average: drops are believed at once, rises
/// slowly. Latency is averaged per request with its own half life. State: 48 bytes.
package struct DualEwma: BitwiseCopyable, Sendable {
  private var fast = CorrectedAverage<Double>()
  private var slow = CorrectedAverage<Double>()
  private var latencies = LatencyTrail()
  private let fastHalfLifeMs: Float
  private let slowHalfLifeMs: Float

  /// Share of the old latency kept by each request: a half life of two requests.
  static var latencyKeep: Float { 0.70710677 }
  /// A weight that changes no sum any more; smaller ones would end as subnormal numbers, on which processors are slow.
  static var leastRest: Float { 0x1p-60 }

  /// Averages with the given half lives in seconds of transfer; dash.js uses 3 and 8.
  /// - Precondition: both are positive.
  init(fastHalfLifeSeconds: Double = 3, slowHalfLifeSeconds: Double = 8) {
    precondition(fastHalfLifeSeconds > 0 && slowHalfLifeSeconds > 0, "a half life is positive")
    fastHalfLifeMs = Float(fastHalfLifeSeconds * 1000)
    slowHalfLifeMs = Float(slowHalfLifeSeconds * 1000)
  }

  /// Takes in a finished transfer of `kbps` that lasted `transferMs`.
  @inline(__always)
  mutating func record(kbps: Double, transferMs: Double, latencyMs: Double) {
    let halfLives = transferMs / SIMD2(Double(fastHalfLifeMs), Double(slowHalfLifeMs))
    CorrectedAverage.add(kbps, to: &fast, and: &slow, halfLives: halfLives)
    latencies.add(milliseconds: Float(latencyMs))
  }

  /// What several requests in a row do to an average of the latency, whatever it was before them.
  struct LatencyTrail: BitwiseCopyable, Sendable {
    @usableFromInline var latency: Float = 0
    @usableFromInline var rest: Float = 1

    /// More requests, each with that time to the first byte in milliseconds.
    @inline(__always)
    mutating func add(milliseconds: Float, times: Int = 1) {
      // Every two halve what was there: that is a number's exponent.
      let halved = Float(bitPattern: UInt32(truncatingIfNeeded: 127 &- min(60, times >> 1)) << 23)
      let keep = times & 1 == 1 ? halved * DualEwma.latencyKeep : halved
      latency = keep * latency + (1 - keep) * milliseconds
      rest = max(rest * keep, DualEwma.leastRest)
    }
  }

  /// Estimated throughput in kbit/s, `nil` before the first sample.
  var throughputKbps: Double? {
    guard let fast = fast.value, let slow = slow.value else { return nil }
    return min(fast, slow)
  }

  /// Estimated time to the first byte in milliseconds.
  var latencyMs: Double { latencies.rest < 1 ? Double(latencies.latency / (1 - latencies.rest)) : 0 }
}
