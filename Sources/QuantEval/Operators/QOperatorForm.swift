internal import TextFormats

/// The QOperator format.
///
/// Each operator is read as its definition: dequantize the inputs, compute in float, quantize.
enum QOperatorForm: OnnxForm {
  static let types = ["QLinearConv", "QLinearMatMul"]
  static let microsoftTypes = [
    "QGemm", "QLinearAdd", "QLinearAveragePool", "QLinearConcat", "QLinearGlobalAveragePool", "QLinearLeakyRelu",
    "QLinearMul", "QLinearSigmoid", "QLinearSoftmax", "QLinearWhere",
  ]

  /// Positions among a node's inputs.
  ///
  /// An operand is followed by its scale, and a scale by its zero point.
  private struct Layout {
    /// Each operand with the axis of its scales, in case it has several.
    var operands: [(input: Int, axis: Int)]
    var outputScale: Int
    var bias: Int?
  }

  private static func layout(_ node: OnnxNode) -> Layout {
    switch node.type {
    case "QLinearConv": Layout(operands: [(0, 1), (3, 0)], outputScale: 6, bias: 8)
    case "QGemm": Layout(operands: [(0, 0), (3, node.integer("transB", 0) == 0 ? 1 : 0)], outputScale: 7, bias: 6)
    case "QLinearMatMul", "QLinearAdd", "QLinearMul": Layout(operands: [(0, -2), (3, -1)], outputScale: 6)
    case "QLinearWhere": Layout(operands: [(1, 1), (4, 1)], outputScale: 7)
    case "QLinearConcat":
      Layout(operands: stride(from: 2, to: max(3, node.inputs.count), by: 3).map { ($0, 1) }, outputScale: 0)
    default: Layout(operands: [(0, 1)], outputScale: 3)
    }
  }

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("channels_last", 0) == 0 else { throw reader.error(node, "channels_last is not supported") }
    let layout = layout(node)
    var float = node
    float.name = node.label
    float.domain = ""
    float.type = node.type == "QGemm" ? "Gemm" : String(node.type.dropFirst("QLinear".count))
    float.inputs = node.type == "QLinearWhere" ? [node.input(0)] : []
    for (input, axis) in layout.operands {
      float.inputs.append(try reader.appendDequantized(node, input: input, scale: input + 1, axis: axis))
    }
    if let input = layout.bias, let bias = try bias(node, input: input, reader) {
      float.inputs.append(reader.constant(of: node, "bias", bias))
    }
    let hasFloatOutput = node.type == "QGemm" && node.input(layout.outputScale).isEmpty
    if !hasFloatOutput { float.outputs = ["\(node.outputs.first ?? "")/float"] }
    try OnnxRegistry.form(float)?.read(float, &reader)
    guard !hasFloatOutput else { return }
    let type =
      reader.type(of: node.input(layout.outputScale + 1)) ?? reader.type(of: node.input(layout.operands[0].input))
    let stored = try reader.quantization(node, scale: layout.outputScale, axis: 1, type: type ?? .uint8)
    try reader.append(node, Quantizing(stored: stored), inputs: float.outputs, type: type)
  }

  /// The bias in floats.
  ///
  /// The file has it in units of the accumulator.
  private static func bias(_ node: OnnxNode, input: Int, _ reader: OnnxReader) throws(InputError) -> Tensor? {
    guard let bias = try reader.constant(node, input: input, "bias") else { return nil }
    let inputScales = try reader.required(node, input: 1, "scale").values
    let weightScales = try reader.required(node, input: 4, "scale").values
    guard inputScales.count == 1, (try? Shapes.broadcast(bias.shape, [weightScales.count])) != nil else {
      throw reader.error(node, "a bias of shape \(bias.shape) does not fit the scales")
    }
    let factor = inputScales[0] * node.float("alpha", 1)
    let units = Tensor(shape: [weightScales.count], values: weightScales.map { $0 * factor })
    return Pairwise.multiply.compute([bias, units])
  }
}
