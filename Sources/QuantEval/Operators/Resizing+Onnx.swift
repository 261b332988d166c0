internal import TextFormats

extension Resizing: OnnxOperator {
  static let types = ["Resize", "Upsample"]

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
