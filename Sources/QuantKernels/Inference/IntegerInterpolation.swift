/// Linear interpolation of integers, with the results of onnxruntime's Resize.
///
/// The result is truncated, so that a rounding error in the last place can cost a whole level. The neighbours are therefore
/// weighted and added in onnxruntime's order, and not one axis after the other.
package struct IntegerInterpolation: Sendable, Hashable {
  /// The interpolated axes, ascending.
  let axes: [Int]
  /// Whether positions are cut to ten binary places, as for bytes with the channels last.
  private let isFixedPoint: Bool

  /// - Parameter resizing: For each axis, whether its extent changes.
  package init(resizing: [Bool], isByte: Bool) {
    let rank = resizing.count
    let hasChannelsLast = rank == 4 && resizing[1] && !resizing[3]
    let spatial = hasChannelsLast ? 1..<3 : rank == 4 || rank == 5 ? 2..<rank : rank < 4 ? 0..<rank : 0..<0
    axes = resizing.indices.filter { resizing[$0] || spatial.contains($0) }
    isFixedPoint = hasChannelsLast && isByte
  }

  /// The two pixels around a position on one axis.
  private struct Neighbours {
    let offsets: SIMD2<Int>
    let weights: SIMD2<Float>
  }

  /// - Parameter places: For each of `axes`, where the output's pixels lie in the input.
  func resized(_ x: Tensor, places: [[Float]]) -> Tensor {
    var shape = x.shape
    for (axis, list) in zip(axes, places) { shape[axis] = list.count }
    let strides = shape.indices.map { x.shape.dropFirst($0 + 1).reduce(1, *) }
    let tables = zip(axes, places).map { axis, list in
      list.map { neighbours(of: $0, extent: x.shape[axis], stride: strides[axis]) }
    }
    let others = shape.indices.filter { !axes.contains($0) }
    var result = Tensor(shape: shape)
    var index = [Int](repeating: 0, count: shape.count)
    for position in 0..<result.count {
      let base = others.reduce(0) { $0 + index[$1] * strides[$1] }
      var sum: Float = 0
      var exactSum = 0.0
      // The lowest bit of a corner belongs to the last axis.
      for corner in 0..<1 << axes.count {
        var offset = base
        var weight: Float = 1
        for bit in axes.indices {
          let number = axes.count - 1 - bit
          let pair = tables[number][index[axes[number]]]
          offset += pair.offsets[corner >> bit & 1]
          weight *= pair.weights[corner >> bit & 1]
        }
        sum += weight * x.values[offset]
        exactSum += Double(weight) * Double(x.values[offset])
      }
      result.values[position] = isFixedPoint ? Float(exactSum.rounded(.towardZero)) : sum.rounded(.towardZero)
      for axis in shape.indices.reversed() {
        index[axis] += 1
        if index[axis] < shape[axis] { break }
        index[axis] = 0
      }
    }
    return result
  }

  private func neighbours(of place: Float, extent: Int, stride: Int) -> Neighbours {
    var place = min(max(place, 0), Float(extent - 1))
    if isFixedPoint { place = (place * 1_024).rounded(.down) / 1_024 }
    let lower = Int(place)
    let upper = min(lower + 1, extent - 1)
    return Neighbours(
      offsets: [lower * stride, upper * stride],
      weights: lower == upper ? [0.5, 0.5] : [Float(upper) - place, place - Float(lower)])
  }
}
