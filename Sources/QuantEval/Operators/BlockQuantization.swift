internal import TextFormats

/// Tensors with one scale and zero point for each block along an axis.
///
/// Weights are quantized and dequantized when the model is read.
enum BlockQuantizationForm: OnnxForm {
  static let types: [String] = []
  static let microsoftTypes = ["GatherBlockQuantized", "MatMulNBits"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let size = try blockSize(node, reader)
    let bits = node.integer("bits", 4)
    guard [2, 4, 8].contains(bits) else {
      throw reader.error(node, "weights of \(bits) bits are not supported", suggestion: "2, 4 or 8 bits")
    }
    if node.type == "MatMulNBits" {
      try readMatMul(node, size: size, bits: bits, &reader)
    } else {
      try readGather(node, size: size, bits: bits, &reader)
    }
  }

  /// Reads a QuantizeLinear or a DequantizeLinear with `block_size`.
  ///
  /// - Parameter type: The type of its integers.
  static func readLinear(_ node: OnnxNode, type: OnnxTensor.ElementType, _ reader: inout OnnxReader) throws(InputError)
  {
    let blocks = Blocks(
      size: try blockSize(node, reader), axis: node.integer("axis", 1),
      scales: try reader.required(node, input: 1, "scale"),
      zeroPoints: try reader.constant(node, input: 2, "zero point")?.values)
    let (scales, zeroPoints) = try blocks.expanded(to: reader.shape(node, input: 0), node, reader)
    let isQuantizing = node.type == "QuantizeLinear"
    let range = type.range ?? (.min, .max)
    // Whatever a scale of zero quantizes comes back as zero.
    let steps: [(name: String, operation: any Operator, operand: Tensor?)] =
      isQuantizing
      ? [
        ("scaled", Pairwise.divide, scales.zerosAsOnes),
        ("rounded", Pointwise.round, nil),
        ("shifted", Pairwise.add, zeroPoints),
        ("clipped", Pointwise.clip(minimum: Float(range.0), maximum: Float(range.1)), nil),
      ]
      : [("centered", Pairwise.subtract, zeroPoints), ("scaled", Pairwise.multiply, scales)]
    let outputType = isQuantizing ? type : .float
    if let stored = reader.values(node.input(0))?.first {
      // The graph keeps its constants, so the steps of a weight stay out of it.
      let result = steps.reduce(stored) { $1.operation.compute([$0] + [$1.operand].compactMap(\.self)) }
      return try reader.setConstant(node, [result], type: outputType)
    }
    var input = node.input(0)
    for (number, step) in steps.enumerated() {
      let inputs = [input] + [step.operand].compactMap { $0.map { reader.constant(of: node, "\(step.name)-by", $0) } }
      if number == steps.count - 1 { return try reader.append(node, step.operation, inputs: inputs, type: outputType) }
      input = try reader.appendPart(node, step.name, step.operation, inputs: inputs)
    }
  }

  private static func blockSize(_ node: OnnxNode, _ reader: OnnxReader) throws(InputError) -> Int {
    let size = node.integer("block_size", 128)
    guard (1...1 << 24).contains(size) else { throw reader.error(node, "the block size \(size) is out of range") }
    return size
  }

  private static func readMatMul(
    _ node: OnnxNode, size: Int, bits: Int, _ reader: inout OnnxReader
  ) throws(InputError) {
    guard node.input(4).isEmpty else { throw reader.error(node, "group indices (g_idx) are not supported") }
    let depth = node.integer("K", 0)
    let outputs = node.integer("N", 0)
    guard (1...1 << 24).contains(depth), (1...1 << 24).contains(outputs) else {
      throw reader.error(node, "K = \(depth) or N = \(outputs) is out of range")
    }
    let count = (depth + size - 1) / size
    let scales = try reader.required(node, input: 2, "scale").values
    guard scales.count == outputs * count else {
      throw reader.error(node, "it has \(scales.count) scales for \(outputs * count) blocks")
    }
    var blocks = Blocks(size: size, axis: 1, scales: Tensor(shape: [outputs, count], values: scales))
    blocks.zeroPoints = try zeroPoints(node, shape: blocks.scales.shape, bits: bits, reader)
    let padded = try unpacked(node, input: 1, "weight", shape: [outputs, count * size], bits: bits, reader)
    let levels = Rearrangement.slice(padded, [.init(axis: 1, start: 0, count: depth, step: 1)])
    var parameters = [(node.inputs[1], try blocks.dequantized(levels, node, reader))]
    if let bias = try reader.constant(node, input: 5, "bias") { parameters.append((node.inputs[5], bias)) }
    let input = node.integer("accuracy_level", 0) == 4 ? try roundedInput(node, size: size, &reader) : node.inputs[0]
    try reader.append(node, Dense(isGemm: false), inputs: [input], parameters: parameters)
  }

  /// At accuracy level 4, onnxruntime also rounds each block of the input to symmetric int8.
  private static func roundedInput(_ node: OnnxNode, size: Int, _ reader: inout OnnxReader) throws(InputError) -> String
  {
    func part(_ name: String, _ operation: any Operator, _ inputs: String...) throws(InputError) -> String {
      try reader.appendPart(node, name, operation, inputs: inputs)
    }
    func number(_ value: Float) -> String { reader.constant(of: node, "\(value)", Tensor(shape: [], values: [value])) }
    let shape = try reader.shape(node, input: 0)
    let depth = shape.last ?? 0
    let leading = shape.dropLast().map { _ in 0 }
    let border = Padding(amounts: [0, (size - depth % size) % size], axes: [-1], value: 0)
    let padded = try part("padded", border, node.inputs[0])
    let blocks = try part("blocks", Reshaping(target: leading + [-1, size], allowsZero: false), padded)
    let magnitudes = try part("magnitudes", Pointwise.absolute, blocks)
    let largest = try part("largest", Reduction(kind: .maximum, axes: [-1], keepsAxes: true), magnitudes)
    let scale = try part(
      "scale", Pairwise.maximum, part("step", Pairwise.divide, largest, number(127)), number(0x1p-100))
    let levels = try part("levels", Pointwise.round, part("scaled", Pairwise.divide, blocks, scale))
    let rounded = try part("rounded", Pairwise.multiply, levels, scale)
    let joined = try part("joined", Reshaping(target: leading + [-1], allowsZero: false), rounded)
    return try part("input", Slicing(parts: [.init(axis: leading.count, start: 0, count: depth, step: 1)]), joined)
  }

  private static func readGather(
    _ node: OnnxNode, size: Int, bits: Int, _ reader: inout OnnxReader
  ) throws(InputError) {
    var levels = try reader.required(node, input: 0, "table")
    var blocks = Blocks(
      size: size, axis: node.integer("quantize_axis", 1), scales: try reader.required(node, input: 2, "scale"),
      zeroPoints: try reader.constant(node, input: 3, "zero point")?.values)
    if reader.type(of: node.inputs[0]) == .uint8, let width = levels.shape.last, levels.count > 0 {
      let shape = levels.shape.dropLast() + [width * 8 / bits]
      levels = try unpacked(node, input: 0, "table", shape: Array(shape), bits: bits, reader)
      blocks.zeroPoints = try zeroPoints(node, shape: blocks.scales.shape, bits: bits, reader)
    }
    let values = try blocks.dequantized(levels, node, reader)
    let table = reader.constant(of: node, "table", values)
    try reader.append(node, Gathering(axis: node.integer("gather_axis", 0)), inputs: [table, node.inputs[1]])
  }

  /// Zero points of packed weights: packed likewise, in floats, or by default the middle of the range.
  private static func zeroPoints(
    _ node: OnnxNode, shape: [Int], bits: Int, _ reader: OnnxReader
  ) throws(InputError) -> [Float] {
    guard let stored = try reader.constant(node, input: 3, "zero point") else {
      return Tensor(shape: shape, repeating: Float(1 << (bits - 1))).values
    }
    guard reader.isWhole(node.inputs[3]) else { return stored.values }
    return try unpacked(node, input: 3, "zero point", shape: shape, bits: bits, reader).values
  }

  /// Splits bytes into integers, low bits first.
  ///
  /// Each run of the last axis starts at a whole byte.
  private static func unpacked(
    _ node: OnnxNode, input: Int, _ what: String, shape: [Int], bits: Int, _ reader: OnnxReader
  ) throws(InputError) -> Tensor {
    try reader.checkConstant(node, shape)
    let bytes = try reader.required(node, input: input, what).exactBytes
    let width = shape.last ?? 1
    let rows = shape.dropLast().reduce(1, *)
    let rowBytes = (width * bits + 7) / 8
    guard bytes.count == rows * rowBytes, !bytes.isEmpty else {
      throw reader.error(node, "its \(what) has \(bytes.count) bytes, \(rows * rowBytes) are expected")
    }
    return Tensor.unpacking(bytes, shape: shape, bits: bits)
  }
}

/// The scales and zero points of one tensor.
private struct Blocks {
  let size: Int
  let axis: Int
  let scales: Tensor
  var zeroPoints: [Float]?

  func dequantized(_ levels: Tensor, _ node: OnnxNode, _ reader: OnnxReader) throws(InputError) -> Tensor {
    let (scales, zeroPoints) = try expanded(to: levels.shape, node, reader)
    return Pairwise.multiply.compute([Pairwise.subtract.compute([levels, zeroPoints]), scales])
  }

  /// The scale and the zero point of each element of a tensor.
  func expanded(to whole: [Int], _ node: OnnxNode, _ reader: OnnxReader) throws(InputError) -> (Tensor, Tensor) {
    guard let axis = try? Shapes.axis(axis, of: whole.count), !whole.contains(0) else {
      throw reader.error(node, "a tensor of shape \(whole) has no blocks along axis \(axis)")
    }
    try reader.checkConstant(node, whole)
    var shape = whole
    shape[axis] = (shape[axis] + size - 1) / size
    guard scales.shape == shape, zeroPoints?.count ?? scales.count == scales.count else {
      throw reader.error(node, "blocks of \(size) need scales and zero points of shape \(shape)")
    }
    guard scales.firstNonFinite == nil else { throw reader.error(node, "a scale is not finite") }
    let blocks = (0..<whole[axis]).map { $0 / size }
    func expanded(_ values: [Float]) -> Tensor {
      Rearrangement.pick(Tensor(shape: shape, values: values), axis: axis, blocks)
    }
    return (expanded(scales.values), zeroPoints.map(expanded) ?? Tensor(shape: [], values: [0]))
  }
}
