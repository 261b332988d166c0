internal import TextFormats

/// round(x / scale) + zero point, saturated, as numbers: quantization that a model carries in itself.
struct Quantizing: Operator {
  var stored: StoredQuantization
  var name: String { "QuantizeLinear" }
  var quantization: QuantizationRule { .float }
  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] { try stored.check(inputs[0]) }
  func compute(_ inputs: [Tensor]) -> Tensor { stored.quantized(inputs[0]) }
}

/// (q - zero point) * scale.
struct Dequantizing: Operator {
  var stored: StoredQuantization
  var name: String { "DequantizeLinear" }
  var quantization: QuantizationRule { .float }
  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] { try stored.check(inputs[0]) }
  func compute(_ inputs: [Tensor]) -> Tensor { stored.dequantized(inputs[0]) }
}

/// Scales and zero points that a model carries in itself.
struct StoredQuantization: Sendable, Hashable {
  /// One scale, or one for each index of the axis.
  var scales: [Float]
  /// As many zero points as scales.
  var zeroPoints: [Int32]
  /// The axis of the scales when there are several.
  var axis: Int
  /// Smallest integer of the type.
  var minimum: Int32
  /// Largest integer of the type.
  var maximum: Int32

  /// The same as one quantizer; `nil` for several scales, an unusual scale or more than 8 bits.
  var byteQuantizer: AffineQuantizer? {
    guard scales.count == 1, (0x1p-100...0x1p100).contains(scales[0]), Int(maximum) - Int(minimum) <= 255,
      (minimum...maximum).contains(zeroPoints[0])
    else { return nil }
    return AffineQuantizer(scale: scales[0], zeroPoint: zeroPoints[0], minimum: minimum, maximum: maximum)
  }

  fileprivate func check(_ x: [Int]) throws(ShapeMismatch) -> [Int] {
    let extent = scales.count == 1 ? 1 : try x[Shapes.axis(axis, of: x.count)]
    guard scales.count == extent else { throw ShapeMismatch("\(scales.count) scales for an axis of \(extent)") }
    return x
  }

  /// round(x / scale) + zero point, saturated.
  func quantized(_ x: Tensor) -> Tensor {
    let (lowest, highest) = (Float(minimum), Float(maximum))
    return perElement(x) { value, scale, zero in
      // Quantizers give a scale of zero to a channel whose weights are all zero.
      let level = AffineQuantizer.rounded(value == 0 ? 0 : value / scale) + zero
      return min(max(level, lowest), highest)
    }
  }

  /// (q - zero point) * scale.
  func dequantized(_ x: Tensor) -> Tensor { perElement(x) { ($0 - $2) * $1 } }

  private func perElement(_ x: Tensor, _ body: (_ value: Float, _ scale: Float, _ zero: Float) -> Float) -> Tensor {
    guard scales.count > 1 else {
      let scale = scales[0]
      let zero = Float(zeroPoints[0])
      return ElementwiseKernel.map(x) { body($0, scale, zero) }
    }
    var result = x
    let axis = axis < 0 ? axis + x.shape.count : axis
    let inner = x.shape.dropFirst(axis + 1).reduce(1, *)
    result.values.withUnsafeMutableBufferPointer { values in
      var (start, channel) = (0, 0)
      while start < values.count {
        let (scale, zero) = (scales[channel], Float(zeroPoints[channel]))
        for index in start..<start + inner { values[index] = body(values[index], scale, zero) }
        (start, channel) = (start + inner, channel + 1 == scales.count ? 0 : channel + 1)
      }
    }
    return result
  }
}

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
