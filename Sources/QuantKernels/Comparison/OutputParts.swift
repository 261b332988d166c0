import TextFormats

/// The error of an output part by part, because large values hide the loss of small ones in the overall SQNR.
///
/// A part is one index of a channel axis, over all rows. A detector's output has boxes in pixels beside scores below 1,
/// and one scale for both rounds every score to zero.
package struct OutputParts: Sendable {
  /// One channel or slice.
  package struct Part: Sendable {
    /// Axis 0 holds the rows.
    package let axis: Int
    package let index: Int
    package let signalToNoise_dB: Double

    package var name: String { "index \(index) of axis \(axis)" }
  }

  /// The part with the lowest SQNR; `nil` if the output has no parts with enough values.
  package let worst: Part?
  /// The lost parts that the overall SQNR hides, on the axis that has the largest share of them.
  package let lost: [Part]
  /// The extent of that axis.
  package let extent: Int

  /// A part is lost below this SQNR, where its error is a third of its values.
  package static let lost_dB = 10.0
  /// The overall SQNR hides a part that is so much lower.
  package static let hidden_dB = 15.0
  /// With fewer values, a part has a low SQNR whenever they happen to be near zero.
  package static let leastValues = 8

  init(_ found: Tensor, reference: Tensor, kind: OutputKind, overall: SignalComparison) {
    let byAxis = Self.channelAxes(of: reference.shape).map { Self.parts(found, reference, axis: $0, kind: kind) }
    worst = byAxis.joined().min { $0.signalToNoise_dB < $1.signalToNoise_dB }
    let limit = min(Self.lost_dB, overall.signalToNoise_dB - Self.hidden_dB)
    func share(_ parts: [Part]) -> Double {
      parts.first.map { Double(parts.count) / Double(reference.shape[$0.axis]) } ?? 0
    }
    lost = byAxis.map { $0.filter { $0.signalToNoise_dB < limit } }.max { share($0) < share($1) } ?? []
    extent = lost.first.map { reference.shape[$0.axis] } ?? 0
  }

  /// The axes that may hold channels: the first after the rows and the last, but of three not the height or width.
  package static func channelAxes(of shape: [Int]) -> [Int] {
    var axes = shape.indices.dropFirst().filter { shape[$0] > 1 }
    if axes.count == 3 {
      // Height and width are the two neighbours that are more alike.
      func ratio(_ axis: Int) -> Double {
        Double(max(shape[axis], shape[axes[1]])) / Double(min(shape[axis], shape[axes[1]]))
      }
      axes =
        ratio(axes[0]) == ratio(axes[2]) ? [axes[0], axes[2]] : [ratio(axes[0]) > ratio(axes[2]) ? axes[0] : axes[2]]
    } else if axes.count > 3 {
      axes = [axes[0], axes[axes.count - 1]]
    }
    let count = shape.reduce(1, *)
    return axes.filter { count / shape[$0] >= leastValues }
  }

  /// The sums and extremes of one part.
  private struct Slice {
    var signal = SignalComparison()
    var lowest = Float.infinity
    var highest = -Float.infinity
    /// The largest magnitude in the other model.
    var foundPeak: Float = 0

    var isScore: Bool { lowest >= 0 && highest <= 1 }
  }

  /// The usual confidence threshold of detectors.
  private static let leastScore: Float = 0.25

  /// The parts of one axis whose values matter.
  private static func parts(_ found: Tensor, _ reference: Tensor, axis: Int, kind: OutputKind) -> [Part] {
    let extent = reference.shape[axis]
    let inner = reference.shape.dropFirst(axis + 1).reduce(1, *)
    var slices = [Slice](repeating: Slice(), count: extent)
    for (run, start) in stride(from: 0, to: reference.count, by: inner).enumerated() {
      var slice = slices[run % extent]
      for position in start..<start + inner {
        let expected = reference.values[position]
        slice.signal.add(expected, found.values[position])
        slice.lowest = min(slice.lowest, expected)
        slice.highest = max(slice.highest, expected)
        slice.foundPeak = max(slice.foundPeak, found.values[position].magnitude)
      }
      slices[run % extent] = slice
    }
    // The dimensions of an embedding are only used together, so an unusually weak one does not matter. Elsewhere, only
    // what is as small as the rounding of 32-bit floats is left out.
    let energies = slices.map(\.signal.referenceEnergy).sortedOutOfLine()
    let isEmbedding = kind == .embeddings && inner == 1
    let leastEnergy = isEmbedding ? 0.1 * energies[extent / 2] : 1e-12 * energies.reduce(0, +) / Double(extent)
    // Where scores survive at all, a class that does not occur in these rows may well round to zero.
    let keepsScores = slices.contains { $0.isScore && $0.highest > 0 && $0.signal.signalToNoise_dB >= lost_dB }
    return slices.enumerated().compactMap { index, slice in
      let isAbsentClass = keepsScores && slice.isScore && max(slice.highest, slice.foundPeak) < leastScore
      let decibels = slice.signal.signalToNoise_dB
      guard slice.signal.referenceEnergy > leastEnergy, !isAbsentClass || decibels >= lost_dB else { return nil }
      return Part(axis: axis, index: index, signalToNoise_dB: decibels)
    }
  }
}
