// How far one tensor is from another: direction (cosine) and magnitude (signal to noise).

internal import Glibc

/// Sums over pairs of a reference value and what became of it.
package struct SignalComparison: Sendable {
  private var product = 0.0
  private var reference = 0.0
  private var other = 0.0
  private var error = 0.0
  private var count = 0

  /// Nothing compared yet.
  package init() {}

  /// Compares two tensors of the same size.
  package init(_ reference: Tensor, _ other: Tensor) {
    add(reference.values, other.values)
  }

  /// Takes in more values; sums are in double, in order.
  package mutating func add(_ expected: [Float], _ found: [Float]) {
    precondition(expected.count == found.count, "\(found.count) values beside \(expected.count)")
    for (a, b) in zip(expected, found) { add(a, b) }
  }

  @inline(__always)
  package mutating func add(_ expected: Float, _ found: Float) {
    let (a, b) = (Double(expected), Double(found))
    count += 1
    product += a * b
    reference += a * a
    other += b * b
    error += (a - b) * (a - b)
  }

  /// The sum of the squares of the reference.
  var referenceEnergy: Double { reference }

  /// The cosine of the angle between the two; 1 if both are zero, 0 if one is.
  package var cosine: Double {
    if reference == 0 && other == 0 { return 1 }
    return reference == 0 || other == 0 ? 0 : product / (reference * other).squareRoot()
  }

  /// Sum of squared errors over the sum of squares; infinite where only the reference is zero.
  package var noiseShare: Double { error == 0 ? 0 : error / reference }

  /// Whether all values were finite.
  package var isFinite: Bool { error.isFinite }

  /// The mean of squared errors.
  package var meanSquaredError: Double { error / Double(max(1, count)) }

  /// 10 log10 (sum of squares / sum of squared errors) in dB; infinite where there is no error.
  package var signalToNoise_dB: Double {
    if error == 0 { return .infinity }
    return reference == 0 || !isFinite ? -.infinity : 10 * log10(reference / error)
  }
}

extension SignalComparison {
  /// Mean difference of each channel; the channels are axis 1, of a dense layer over more axes the last.
  package static func channelMeans(_ expected: Tensor, channels: Int, isDense: Bool, minus found: Tensor) -> [Float] {
    let inner = isDense ? 1 : expected.shape.dropFirst(2).reduce(1, *)
    var sums = [Double](repeating: 0, count: channels)
    for index in 0..<expected.count {
      sums[index / inner % channels] += Double(expected.values[index]) - Double(found.values[index])
    }
    let terms = Double(max(1, expected.count / channels))
    return sums.map { Float($0 / terms) }
  }
}
