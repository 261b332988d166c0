extension StoredFormat {
  /// Without VNNI, two products of uint8 inputs and int8 weights are added in 16 bits, which holds weights up to this.
  static let largestSafeWeight: Int32 = 64

  /// onnxruntime fuses QDQ layers into such kernels, and turns their int8 inputs into uint8.
  ///
  /// ConvInteger and depthwise convolutions do not saturate, but those with several filters for each channel do.
  private func maySaturate(_ node: OnnxNode, _ reader: OnnxReader) -> Bool {
    func type(_ name: String?) -> OnnxTensor.ElementType? { name.flatMap { reader.type(of: $0) } }
    let isUnsigned = type(node.input(0)) == .uint8
    let weights: [String?] =
      switch node.type {
      case "QLinearConv" where isUnsigned, "QLinearMatMul" where isUnsigned, "QGemm" where isUnsigned: [node.input(3)]
      case "MatMulInteger" where isUnsigned: [node.input(1)]
      case "DynamicQuantizeLSTM": [node.input(1), node.input(2)]
      case "Conv", "Gemm", "MatMul":
        [.uint8, .int8].contains(type(levels[node.input(0)])) ? [levels[node.input(1)]] : []
      default: []
      }
    return weights.contains { name in
      guard let name, type(name) == .int8, let stored = reader.known(name) else { return false }
      return !Convolution.isDepthwise(weight: stored.shape, groups: node.integer("group", 1))
        && stored.absoluteMaximum > Float(Self.largestSafeWeight)
    }
  }

  /// Takes note of a node that has been read.
  mutating func record(_ node: OnnxNode, _ reader: OnnxReader) {
    func bits(_ input: Int) -> Int {
      narrowBits[node.input(input)] ?? reader.type(of: node.input(input))?.bits ?? 32
    }
    func addLayer(weight: Int, weightBits: Int? = nil, inputBits: Int? = nil) {
      guard let count = reader.known(node.input(weight))?.count else { return }
      let widths = (weight: weightBits ?? bits(weight), input: inputBits ?? bits(0))
      weightCounts[widths.weight, default: 0] += count
      inputCounts[widths.input, default: 0] += count
    }
    if maySaturate(node, reader) { saturatingLayers += 1 }
    let output = node.outputs.first ?? ""
    if let precision = HalfPrecision(reader.type(of: output)) ?? HalfPrecision(reader.type(of: node.input(0))) {
      kinds.insert(precision.rawValue)
    }
    switch node.type {
    case "QuantizeLinear", "DequantizeLinear":
      hasLinearQuantizer = true
      if node.type == "DequantizeLinear" { (narrowBits[output], levels[output]) = (bits(0), node.input(0)) }
    case "Cast" where bits(0) == 16: narrowBits[output] = 16
    case "Transpose", "Reshape", "Flatten", "DepthToSpace", "SpaceToDepth":
      (narrowBits[output], levels[output]) = (narrowBits[node.input(0)], levels[node.input(0)])
    case "Conv", "ConvTranspose", "Gemm", "MatMul":
      if reader.known(node.input(1)) != nil, bits(1) <= 8 { kinds.insert("QDQ") }
      addLayer(weight: 1)
    case "DynamicQuantizeLinear": kinds.insert("dynamic")
    case "DynamicQuantizeLSTM":
      kinds.insert("dynamic")
      addLayer(weight: 1, inputBits: 8)
    case "MatMulInteger", "ConvInteger":
      if !kinds.contains("dynamic") { kinds.insert("QOperator") }
      addLayer(weight: 1)
    case "MatMulNBits":
      kinds.insert(node.type)
      addLayer(
        weight: 1, weightBits: node.integer("bits", 4), inputBits: node.integer("accuracy_level", 0) == 4 ? 8 : nil)
    case "GatherBlockQuantized": kinds.insert(node.type)
    case "QLinearConv", "QLinearMatMul", "QGemm":
      kinds.insert("QOperator")
      addLayer(weight: 3)
    default: if QOperatorForm.microsoftTypes.contains(node.type) { kinds.insert("QOperator") }
    }
  }
}
