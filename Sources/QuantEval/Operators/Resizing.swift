internal import TextFormats

/// An image brought to another size, each axis on its own.
struct Resizing: Operator {
  /// How places between pixels are answered.
  enum Mode: String { case nearest, linear, cubic }

  /// Extents of the output; 0 leaves an axis as it is.
  var extents: [Int]
  /// Output over input size of each axis, as the model says it.
  var scales: [Float]
  var mode: Mode
  /// Where the centre of an output pixel lies in the input: the names of the specification.
  var coordinates: String
  /// How nearest rounds: the names of the specification.
  var rounding: String
  /// The slope that the cubic has one pixel away, a in Keys, "Cubic convolution interpolation", 1981.
  var slope: Float = -0.75
  /// How integers are interpolated; `nil` for floats.
  var integers: IntegerInterpolation?

  static let coordinateNames = ["half_pixel", "pytorch_half_pixel", "align_corners", "asymmetric"]
  static let roundingNames = ["round_prefer_floor", "round_prefer_ceil", "floor", "ceil"]

  var name: String { "Resize" }
  var quantization: QuantizationRule { mode == .nearest ? .sharedRange : .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count == extents.count, !x.contains(0) else { throw ShapeMismatch("\(extents) is not a size for \(x)") }
    return try Shapes.limited(x.indices.map { extents[$0] == 0 ? x[$0] : extents[$0] })
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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

extension Resizing: OnnxOperator {
  static let types = ["Resize", "Upsample"]

  @_optimize(none)
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let name = node.text("mode", "nearest")
    guard let mode = Mode(rawValue: name) else {
      throw reader.error(node, "the mode '\(name)' is not supported", suggestion: "nearest, linear or cubic")
    }
    // Before opset 11 pixels were found by dividing their index.
    let isOld = reader.opset < 11
    let coordinates = node.text("coordinate_transformation_mode", isOld ? "asymmetric" : "half_pixel")
    let rounding = node.text("nearest_mode", isOld ? "floor" : "round_prefer_floor")
    guard coordinateNames.contains(coordinates), roundingNames.contains(rounding) else {
      throw reader.error(node, "\(coordinates) with \(rounding) is not supported")
    }
    let shapes = try reader.shapes(node, input: 0)
    let axes = node.integers("axes")
    guard axes.isEmpty, node.text("keep_aspect_ratio_policy", "stretch") == "stretch" else {
      throw reader.error(node, "axes and policies of the aspect ratio are not supported")
    }
    guard node.integer("antialias", 0) == 0, mode != .cubic || node.integer("exclude_outside", 0) == 0 else {
      throw reader.error(node, "antialias and exclude_outside are not supported")
    }
    var targets: [[Int]] = []
    var scales: [Float] = []
    for (version, x) in shapes.enumerated() {
      var sizes: [Int]?
      if node.inputs.count > 3, !node.inputs[3].isEmpty {
        sizes = try reader.integers(node, input: 3, "sizes", version: version)
      }
      var factors = node.attribute("scales")?.floats ?? []
      if factors.isEmpty { factors = try reader.constant(node, input: isOld ? 1 : 2, "scales")?.values ?? [] }
      if let sizes, sizes.count == x.count {
        targets.append(sizes)
        scales = zip(sizes, x).map { Float($0) / Float(max(1, $1)) }
      } else {
        guard factors.count == x.count, factors.allSatisfy({ $0 > 0 && $0 < 65_536 }) else {
          throw reader.error(node, "it has neither sizes nor scales for the shape \(x)")
        }
        targets.append(zip(x, factors).map { Int((Float($0) * $1).rounded(.down)) })
        scales = factors
      }
    }
    guard targets.allSatisfy({ !$0.contains { $0 < 1 } }) else {
      throw reader.error(node, "nothing is left of the shape \(shapes[0])")
    }
    // onnxruntime copies a tensor whose whole shape stays. Otherwise it resamples every axis whose scale is not 1.
    let isCopy = targets == shapes
    let extents = targets[0].indices.map { axis in
      isCopy || scales[axis] == 1 && zip(targets, shapes).allSatisfy { $0[axis] == $1[axis] } ? 0 : targets[0][axis]
    }
    let isFixed = extents.indices.allSatisfy { axis in
      extents[axis] == 0 || targets.allSatisfy { $0[axis] == extents[axis] }
    }
    guard isFixed else { throw reader.error(node, "it resizes the batch") }
    var own = Resizing(
      extents: extents, scales: scales, mode: mode, coordinates: coordinates, rounding: rounding,
      slope: node.float("cubic_coeff_a", -0.75))
    if mode != .nearest, reader.isWhole(node.inputs[0]) {
      guard mode == .linear else {
        throw reader.error(node, "a cubic Resize of integers is not supported", suggestion: "dequantize its input")
      }
      let isByte = [.uint8, .int8].contains(reader.type(of: node.inputs[0]))
      own.integers = IntegerInterpolation(resizing: extents.map { $0 != 0 }, isByte: isByte)
    }
    try reader.append(node, own, inputs: [node.inputs[0]])
  }

  func write(_ draft: inout OnnxDraft) {
    draft.inputs.append("")
    draft.addConstant("scales", Tensor(shape: [scales.count], values: scales))
    draft.attributes = [
      .text("mode", mode.rawValue), .text("coordinate_transformation_mode", coordinates),
      .text("nearest_mode", rounding),
    ]
    if mode == .cubic { draft.attributes.append(.float("cubic_coeff_a", slope)) }
  }
}
