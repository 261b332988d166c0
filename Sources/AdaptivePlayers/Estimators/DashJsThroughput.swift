// What dash.js 5.1 believes about its network, with the slip that it makes on every segment that it fetches again.

/// The throughput model of dash.js 5.1.
///
/// Two averages over the rate between first and last byte, of given-up requests too. The player looks a transfer's times up
/// by its address and takes the first match, so that **a segment fetched again at the same quality counts with the times
/// of its first transfer**; if that was given up, with 0 kbit/s. 52 bytes.
package struct DashJsThroughput: BitwiseCopyable, Sendable {
  /// The latest first transfers, the newest first.
  ///
  /// Only what is in the buffer is fetched again, so that a few are enough.
  private var timings = InlineArray<8, FirstTiming>(repeating: FirstTiming())
  private var fast = CorrectedAverage<Float>()
  private var slow = CorrectedAverage<Float>()
  private var lastWaitMs: Float = 0

  /// Takes in a transfer that ended.
  mutating func record(_ sample: TransferSample) {
    let transferMs = max(sample.transferMs, 0.001)
    lastWaitMs = Float(sample.waitMs)
    if sample.insteadKbps != nil {
      _ = timing(of: sample, kbps: 0, transferMs)
      add(kbps: (Double(sample.bytes) * 8 / transferMs).rounded(), transferMs: transferMs)
    } else {
      let kbps = ((Double(sample.bytes) + DashJs.headerBytes) * 8 / transferMs).rounded()
      let first = timing(of: sample, kbps: kbps, transferMs)
      add(kbps: first.kbps, transferMs: first.ms)
    }
  }

  private mutating func add(kbps: Double, transferMs: Double) {
    let halfLives = transferMs / 1000 / SIMD2(DashJs.halfLives.fastSeconds, DashJs.halfLives.slowSeconds)
    CorrectedAverage.add(kbps, to: &fast, and: &slow, halfLives: halfLives)
  }

  /// The first timing of an address, which is the given one where the address is new.
  private mutating func timing(of sample: TransferSample, kbps: Double, _ ms: Double) -> (kbps: Double, ms: Double) {
    let timing = FirstTiming(segment: sample.segment, quality: sample.quality, kbps: kbps, ms: ms)
    for index in timings.indices where timings[index].isOfSameAddress(as: timing) {
      return (timings[index].kbps, timings[index].ms)
    }
    for index in stride(from: timings.count - 1, to: 0, by: -1) { timings[index] = timings[index - 1] }
    timings[0] = timing
    return (kbps, ms)
  }

  /// Estimated throughput in kbit/s, `nil` before the first sample.
  var throughputKbps: Double? {
    guard let fast = fast.value, let slow = slow.value else { return nil }
    return min(fast, slow)
  }

  /// Wait for the first byte of the last transfer in milliseconds; no rule of the player asks for it.
  var latencyMs: Double { Double(lastWaitMs) }
}

/// What the first transfer of an address took, in 4 bytes.
///
/// Quality in 5 bits, the segment's last 4 bits; rate and time as short floating-point numbers: 5 bits of exponent and 10 of
/// fraction (within 0.05 %), 4 and 4 (within 3 %, for a weight).
private struct FirstTiming: BitwiseCopyable, Sendable {
  private var bits = UInt32.max

  /// Of no transfer.
  init() {}

  init(segment: Int, quality: Int, kbps: Double, ms: Double) {
    let address = UInt32(truncatingIfNeeded: (segment & 15) << 5 | quality & 31)
    bits = address << 23 | Self.short(kbps, 5, 10) << 8 | Self.short(ms, 4, 4)
  }

  /// Only the latest few segments are asked about, whose last bits differ.
  func isOfSameAddress(as other: FirstTiming) -> Bool { bits != .max && bits >> 23 == other.bits >> 23 }

  var kbps: Double { Self.long(bits >> 8 & 0x7FFF, 10) }

  var ms: Double { Self.long(bits & 0xFF, 4) }

  /// A number from 1 on by exponent and rounded fraction; 0 for anything below.
  private static func short(_ value: Double, _ exponent: UInt32, _ fraction: UInt32) -> UInt32 {
    guard value >= 1 else { return 0 }
    let one = Float(1).bitPattern
    let rounded = (Float(value).bitPattern - one + 1 << (22 - fraction)) >> (23 - fraction)
    return min(max(rounded, 1), 1 << (exponent + fraction) - 1)
  }

  private static func long(_ short: UInt32, _ fraction: UInt32) -> Double {
    short == 0 ? 0 : Double(Float(bitPattern: Float(1).bitPattern + short << (23 - fraction)))
  }
}
