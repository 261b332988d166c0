/// An image brought to another size, each axis on its own.
package struct Resizing: Operator {
  /// How places between pixels are answered.
  package enum Mode: String { case nearest, linear, cubic }

  /// Extents of the output; 0 leaves an axis as it is.
  var extents: [Int]
  /// Output over input size of each axis, as the model says it.
  package var scales: [Float]
  package var mode: Mode
  /// Where the centre of an output pixel lies in the input: the names of the specification.
  package var coordinates: String
  /// How nearest rounds: the names of the specification.
  package var rounding: String
  /// The slope that the cubic has one pixel away, a in Keys, "Cubic convolution interpolation", 1981.
  package var slope: Float = -0.75
  /// How integers are interpolated; `nil` for floats.
  package var integers: IntegerInterpolation?

  package init(
    extents: [Int], scales: [Float], mode: Mode, coordinates: String, rounding: String, slope: Float = -0.75,
    integers: IntegerInterpolation? = nil
  ) {
    self.extents = extents
    self.scales = scales
    self.mode = mode
    self.coordinates = coordinates
    self.rounding = rounding
    self.slope = slope
    self.integers = integers
  }

  package static let coordinateNames = ["half_pixel", "pytorch_half_pixel", "align_corners", "asymmetric"]
  package static let roundingNames = ["round_prefer_floor", "round_prefer_ceil", "floor", "ceil"]

  package var name: String { "Resize" }
  package var quantization: QuantizationRule { mode == .nearest ? .sharedRange : .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count == extents.count, !x.contains(0) else { throw ShapeMismatch("\(extents) is not a size for \(x)") }
    return try Shapes.limited(x.indices.map { extents[$0] == 0 ? x[$0] : extents[$0] })
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    var result = inputs[0]
    if let integers {
      let places = integers.axes.map { axis in
        let extent = result.shape[axis]
        guard extents[axis] != 0 else { return (0..<extent).map { Float($0) } }
        return (0..<extents[axis]).map { place($0, of: extents[axis], in: extent, scale: scales[axis]) }
      }
      return integers.resized(result, places: places)
    }
    for axis in extents.indices where extents[axis] != 0 {
      let extent = result.shape[axis]
      let places = (0..<extents[axis]).map { place($0, of: extents[axis], in: extent, scale: scales[axis]) }
      guard mode != .nearest else {
        result = Rearrangement.pick(result, axis: axis, places.map { min(max(rounded($0), 0), extent - 1) })
        continue
      }
      result = mode == .linear ? linear(result, axis, places) : cubic(result, axis, places)
    }
    return result
  }

  private func linear(_ x: Tensor, _ axis: Int, _ places: [Float]) -> Tensor {
    let limited = places.map { min(max($0, 0), Float(x.shape[axis] - 1)) }
    let lower = limited.map { Int($0) }
    let shares = zip(limited, lower).map { $0 - Float($1) }
    return weighted(x, axis, [(lower, shares.map { 1 - $0 }), (lower.map { $0 + 1 }, shares)])
  }

  /// Four neighbours each; the last pixel goes on beyond the border.
  private func cubic(_ x: Tensor, _ axis: Int, _ places: [Float]) -> Tensor {
    let lower = places.map { Int($0.rounded(.down)) }
    func weight(_ distance: Float) -> Float {
      let d = distance.magnitude
      if d <= 1 { return ((slope + 2) * d - (slope + 3)) * d * d + 1 }
      return ((slope * d - 5 * slope) * d + 8 * slope) * d - 4 * slope
    }
    return weighted(
      x, axis,
      (-1...2).map { step in
        (lower.map { $0 + step }, zip(places, lower).map { weight($0 - Float($1 + step)) })
      })
  }

  /// A sum of pixels of an axis, each with a weight; places beyond the border stand for the last pixel.
  private func weighted(_ x: Tensor, _ axis: Int, _ terms: [(places: [Int], weights: [Float])]) -> Tensor {
    var sum: Tensor?
    for (places, weights) in terms {
      let picked = Rearrangement.pick(x, axis: axis, places.map { min(max($0, 0), x.shape[axis] - 1) })
      let shape = [weights.count] + [Int](repeating: 1, count: x.shape.count - axis - 1)
      let term = Pairwise.multiply.compute([picked, Tensor(shape: shape, values: weights)])
      sum = sum.map { Pairwise.add.compute([$0, term]) } ?? term
    }
    return sum ?? x
  }

  private func place(_ index: Int, of output: Int, in input: Int, scale: Float) -> Float {
    let index = Float(index)
    switch coordinates {
    case "align_corners": return output == 1 ? 0 : index * Float(input - 1) / Float(output - 1)
    case "asymmetric": return index / scale
    case "pytorch_half_pixel" where output == 1: return 0
    default: return (index + 0.5) / scale - 0.5
    }
  }

  private func rounded(_ place: Float) -> Int {
    switch rounding {
    case "floor": Int(place.rounded(.down))
    case "ceil": Int(place.rounded(.up))
    case "round_prefer_ceil": Int((place + 0.5).rounded(.down))
    default: Int((place - 0.5).rounded(.up))
    }
  }
}
