// The exponential average that all estimators of players are made of.

internal import SimEngine

/// An exponentially weighted average that starts at zero and is corrected for it.
///
/// A sample that weighs `x` half lives keeps the share `a = 0.5^x` of what was believed; the sum is divided by `1 - product
/// of all a`. No call of the C library, so that every machine computes the same bits.
struct CorrectedAverage<Value: BinaryFloatingPoint & BitwiseCopyable & Sendable>: BitwiseCopyable, Sendable {
  private var sum: Value = 0
  /// Weight that the initial zero still has.
  private var rest: Value = 1

  /// Takes in a sample.
  @inline(__always)
  mutating func add(_ sample: Double, halfLives: Double) {
    add(sample, keeping: Value(DeterministicMath.halved(times: halfLives)))
  }

  /// Takes a sample into a fast and a slow average.
  @inline(__always)
  static func add(_ sample: Double, to fast: inout Self, and slow: inout Self, halfLives: SIMD2<Double>) {
    let keep = DeterministicMath.halved(times: halfLives)
    fast.add(sample, keeping: Value(keep[0]))
    slow.add(sample, keeping: Value(keep[1]))
  }

  @inline(__always)
  private mutating func add(_ sample: Double, keeping keep: Value) {
    sum = keep * sum + (1 - keep) * Value(sample)
    rest = max(rest * keep, Value(DualEwma.leastRest))
  }

  /// The average; `nil` before the first sample.
  var value: Double? { rest < 1 ? Double(sum / (1 - rest)) : nil }

  /// The share of the average that comes from samples; for light ones, their weight in half lives times ln 2.
  var sampledShare: Double { Double(1 - rest) }
}
