// Operators of models that were quantized before: what onnxruntime's dynamic quantizer writes, in the parts that it is made of.

internal import TextFormats

/// DynamicQuantizeLinear: unsigned bytes over the range that a tensor has at that moment, with their scale and zero point.
///
/// The range is that of a row, as the model has it when it is asked about one row at a time: what a row gives does not depend on
/// those beside it.
enum DynamicQuantizationForm: OnnxForm {
  static let types = ["DynamicQuantizeLinear"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let x = node.inputs[0]
    let shapes = try reader.shapes(node, input: 0)
    let batch = reader.batchAxis(shapes)
    let axes = shapes[0].indices.filter { $0 != batch }
    func number(_ value: Float) -> String {
      reader.constant(of: node, "\(value)", Tensor(shape: [], values: [value]))
    }
    func part(_ name: String, _ own: any Operator, _ inputs: [String]) throws(InputError) -> String {
      try reader.appendPart(node, name, own, inputs: inputs)
    }
    func end(_ kind: Reduction.Kind, _ own: Pairwise) throws(InputError) -> String {
      let extreme = try part(kind.rawValue, Reduction(kind: kind, axes: axes, keepsAxes: batch != nil), [x])
      return try part(own.rawValue, own, [extreme, number(0)])
    }
    let (low, high) = (try end(.minimum, .minimum), try end(.maximum, .maximum))
    let width = try part("width", Pairwise.subtract, [high, low])
    let step = try part("step", Pairwise.divide, [width, number(255)])
    // Of zeros alone any scale will do.
    let scale = try part("scale", Pairwise.maximum, [step, number(0x1p-100)])
    let below = try part("below", Pairwise.divide, [try part("depth", Pointwise.negative, [low]), scale])
    let zero = try part("zero_point", Pointwise.round, [below])
    let levels = try part("levels", Pointwise.round, [try part("steps", Pairwise.divide, [x, scale])])
    let moved = try part("moved", Pairwise.add, [levels, zero])
    let results: [(source: String, own: Pointwise, type: OnnxTensor.ElementType)] = [
      (moved, .clip(minimum: 0, maximum: 255), .uint8), (scale, .identity, .float), (zero, .identity, .uint8),
    ]
    for (output, result) in results.enumerated() where node.outputs.count > output && !node.outputs[output].isEmpty {
      try reader.append(node, result.own, inputs: [result.source], output: output, type: result.type)
    }
  }

  /// Reads a DequantizeLinear whose scale and zero point were computed for each row.
  static func readDequantization(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let shapes = try reader.shapes(node, input: 0)
    let batch = reader.batchAxis(shapes)
    // A transpose since the quantization may have moved the batch axis.
    let alongBatch = Reshaping(target: shapes[0].indices.map { $0 == batch ? -1 : 1 }, allowsZero: false)
    var levels = node.inputs[0]
    if !node.input(2).isEmpty {
      let zero = try reader.appendPart(node, "zero_point", alongBatch, inputs: [node.inputs[2]])
      levels = try reader.appendPart(node, "centered", Pairwise.subtract, inputs: [levels, zero])
    }
    let scale = try reader.appendPart(node, "scale", alongBatch, inputs: [node.inputs[1]])
    try reader.append(node, Pairwise.multiply, inputs: [levels, scale], type: .float)
  }
}

/// MatMulInteger and ConvInteger: layers of what lies above the zero points.
enum IntegerLayerForm: OnnxForm {
  static let types = ["MatMulInteger", "ConvInteger"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.inputs.count > 1 else { throw reader.error(node, "it has no weight") }
    var layer = node
    layer.inputs = Array(node.inputs.prefix(2))
    for (place, what) in ["input", "weight"].enumerated() where node.inputs.count > place + 2 {
      let zero = node.inputs[place + 2]
      guard !zero.isEmpty, reader.known(zero)?.values.allSatisfy({ $0 == 0 }) != true else { continue }
      guard node.type == "MatMulInteger" || reader.known(zero)?.count ?? 1 == 1 else {
        throw reader.error(node, "a zero point for each channel is not supported")
      }
      layer.inputs[place] = try reader.appendPart(node, what, Pairwise.subtract, inputs: [node.inputs[place], zero])
    }
    if node.type == "MatMulInteger" {
      try MatrixMultiplication.read(layer, &reader)
    } else {
      try Convolution.read(layer, &reader)
    }
    if [.uint8, .int8].contains(reader.type(of: node.inputs[0])), let last = reader.nodes.indices.last,
      reader.nodes[last].output == node.outputs.first, reader.nodes[last].operation.isQuantizable
    {
      reader.nodes[last].storedLevels = StoredLevels(input: .centered, weightScales: [1])
    }
  }
}
