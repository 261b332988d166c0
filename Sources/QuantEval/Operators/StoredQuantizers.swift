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
public struct StoredQuantization: Sendable, Hashable {
  /// One scale, or one for each index of the axis.
  public var scales: [Float]
  /// As many zero points as scales.
  public var zeroPoints: [Int32]
  /// The axis of the scales when there are several.
  public var axis: Int
  /// Smallest integer of the type.
  public var minimum: Int32
  /// Largest integer of the type.
  public var maximum: Int32

  /// Scales and zero points of an integer type.
  public init(scales: [Float], zeroPoints: [Int32], axis: Int, minimum: Int32, maximum: Int32) {
    self.scales = scales
    self.zeroPoints = zeroPoints
    self.axis = axis
    self.minimum = minimum
    self.maximum = maximum
  }

  fileprivate func check(_ x: [Int]) throws(ShapeMismatch) -> [Int] {
    let extent = scales.count == 1 ? 1 : try x[Shapes.axis(axis, of: x.count)]
    guard scales.count == extent else { throw ShapeMismatch("\(scales.count) scales for an axis of \(extent)") }
    return x
  }

  /// round(x / scale) + zero point, saturated.
  func quantized(_ x: Tensor) -> Tensor {
    perElement(x) { value, scale, zero in
      let level = (value / scale).rounded(.toNearestOrEven) + zero
      return min(max(level, Float(minimum)), Float(maximum))
    }
  }

  /// (q - zero point) * scale.
  func dequantized(_ x: Tensor) -> Tensor { perElement(x) { ($0 - $2) * $1 } }

  private func perElement(_ x: Tensor, _ body: (_ value: Float, _ scale: Float, _ zero: Float) -> Float) -> Tensor {
    guard scales.count > 1 else {
      return ElementwiseKernel.map(x) { body($0, scales[0], Float(zeroPoints[0])) }
    }
    var result = x
    let axis = axis < 0 ? axis + x.shape.count : axis
    let inner = x.shape.dropFirst(axis + 1).reduce(1, *)
    for index in 0..<x.count {
      let channel = index / inner % x.shape[axis]
      result.values[index] = body(x.values[index], scales[channel], Float(zeroPoints[channel]))
    }
    return result
  }
}

extension Quantizing: OnnxOperator {
  static let types = ["QuantizeLinear", "DequantizeLinear"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("block_size", 0) == 0 else { throw reader.error(node, "blocks are not supported") }
    let scales = try reader.required(node, input: 1, "scale").values
    guard scales.allSatisfy({ $0.isFinite && $0 > 0 }), !scales.isEmpty else {
      throw reader.error(node, "a scale is not a positive number")
    }
    let zeroPoints = try reader.constant(node, input: 2, "zero point")
    let stored = zeroPoints?.values ?? [Float](repeating: 0, count: scales.count)
    guard stored.count == scales.count, stored.allSatisfy({ $0.magnitude < 0x1p24 }) else {
      throw reader.error(node, "there are \(scales.count) scales and \(stored.count) zero points")
    }
    // Without a zero point the type is uint8, or since opset 21 what output_dtype says.
    let isQuantizing = node.type == "QuantizeLinear"
    let declared = OnnxTensor.ElementType(rawValue: Int64(node.integer("output_dtype", 0)))
    let type =
      isQuantizing
      ? reader.type(of: node.inputs.count > 2 ? node.inputs[2] : "") ?? declared ?? .uint8
      : reader.type(of: node.inputs[0]) ?? .uint8
    let range = type.range ?? (.min, .max)
    let own = StoredQuantization(
      scales: scales, zeroPoints: stored.map { Int32($0) }, axis: node.integer("axis", 1), minimum: range.0,
      maximum: range.1)
    if isQuantizing {
      try reader.append(node, Quantizing(stored: own), inputs: [node.inputs[0]], type: type)
    } else {
      try reader.append(node, Dequantizing(stored: own), inputs: [node.inputs[0]])
    }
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
