internal import TextFormats

extension OnnxReader {
  /// Reads the scale at an input of a node, and the optional zero point after it.
  func quantization(
    _ node: OnnxNode, scale input: Int, axis: Int, type: OnnxTensor.ElementType
  ) throws(InputError) -> StoredQuantization {
    let scales = try required(node, input: input, "scale").values
    guard scales.allSatisfy(\.isFinite), !scales.isEmpty else { throw error(node, "a scale is not finite") }
    var zeroPoints = try constant(node, input: input + 1, "zero point")?.values ?? [0]
    if zeroPoints.count == 1 { zeroPoints = Array(repeating: zeroPoints[0], count: scales.count) }
    guard zeroPoints.count == scales.count, zeroPoints.allSatisfy({ $0.magnitude < 0x1p24 }) else {
      throw error(node, "there are \(scales.count) scales and \(zeroPoints.count) zero points")
    }
    let range = type.range ?? (.min, .max)
    return StoredQuantization(
      scales: scales, zeroPoints: zeroPoints.map { Int32($0) }, axis: axis, minimum: range.0, maximum: range.1)
  }

  /// Dequantizes an input of a node, and returns the name of the result.
  mutating func appendDequantized(_ node: OnnxNode, input: Int, scale: Int, axis: Int) throws(InputError) -> String {
    let stored = try quantization(node, scale: scale, axis: axis, type: type(of: node.input(input)) ?? .uint8)
    let name = try appendPart(node, "input\(input)", Dequantizing(stored: stored), inputs: [node.input(input)])
    edges[name]?.type = .float
    return name
  }
}

extension Quantizing: OnnxOperator {
  static let types = ["QuantizeLinear", "DequantizeLinear"]
  static let microsoftTypes = types

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let hasBlocks = node.integer("block_size", 0) != 0
    let declared = try outputType(of: node, reader)
    if !hasBlocks, node.type == "DequantizeLinear", !node.input(1).isEmpty, reader.values(node.input(1)) == nil {
      return try DynamicQuantizationForm.readDequantization(node, &reader)
    }
    // Without a zero point the type is uint8, or since opset 21 what output_dtype says.
    let isQuantizing = node.type == "QuantizeLinear"
    let type =
      isQuantizing
      ? reader.type(of: node.inputs.count > 2 ? node.inputs[2] : "") ?? declared ?? .uint8
      : reader.type(of: node.input(0)) ?? .uint8
    guard !hasBlocks else { return try BlockQuantizationForm.readLinear(node, type: type, &reader) }
    let own = try reader.quantization(node, scale: 1, axis: node.integer("axis", 1), type: type)
    if isQuantizing {
      try reader.append(node, Quantizing(stored: own), inputs: [node.inputs[0]], type: type)
    } else {
      try reader.append(node, Dequantizing(stored: own), inputs: [node.inputs[0]], type: .float)
    }
  }

  /// The type that `output_dtype` asks for; `nil` if the node has none.
  ///
  /// - Throws: `InputError` for a type that is not computed, such as float8, or that contradicts the zero point.
  private static func outputType(of node: OnnxNode, _ reader: OnnxReader) throws(InputError) -> OnnxTensor.ElementType?
  {
    let code = node.integer("output_dtype", 0)
    guard code != 0 else { return nil }
    let isQuantizing = node.type == "QuantizeLinear"
    guard let type = OnnxTensor.ElementType(rawValue: Int64(code)),
      isQuantizing ? type.range != nil : [.float, .float16, .bfloat16].contains(type)
    else {
      throw reader.error(
        node, "the output_dtype \(code)\(17...20 ~= code ? ", a float8 type," : "") is not supported",
        suggestion: isQuantizing ? "integers of 4, 8 or 16 bits" : "float, float16 or bfloat16")
    }
    if isQuantizing, let zeroType = reader.type(of: node.input(2)), zeroType != type {
      throw reader.error(node, "the output_dtype is \(type), but the zero point is \(zeroType)")
    }
    return type
  }

  func write(_ draft: inout OnnxDraft) { draft.add(stored) }
}

extension Dequantizing: OnnxOperator {
  static let types: [String] = []
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try Quantizing.read(node, &reader)
  }
  func write(_ draft: inout OnnxDraft) { draft.add(stored) }
}
