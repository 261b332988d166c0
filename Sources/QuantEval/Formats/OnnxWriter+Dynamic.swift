// Layers whose inputs get their levels as they come, as onnxruntime's dynamic quantizer writes them: its kernels know these steps.

extension OnnxWriter {
  /// A layer that multiplies integers and gives floats.
  mutating func addDynamic(_ index: Int, _ quantizers: [AffineQuantizer], as output: String) {
    let node = network.nodes[index]
    let (levels, scale, zero) = dynamicLevels(of: node.inputs[0])
    func step(_ type: String, _ what: String, _ inputs: [String], _ attributes: [OnnxWrittenAttribute] = []) -> String {
      let result = "\(node.name)/\(what)"
      nodes.append(
        OnnxWrittenNode(type: type, name: result, inputs: inputs, outputs: [result], attributes: attributes))
      return result
    }
    let isDense = node.operation.own is Dense
    let name = node.weight ?? ""
    var weight = QuantizedWeight(network.weight(of: index), quantizers: quantizers).levels
    if isDense { weight = Rearrangement.transpose(weight, [1, 0]) }
    // Kernels of convolutions take unsigned weights only.
    let isUnsigned = !isDense || hasUnsignedWeights(index)
    func stored(_ what: String, _ levels: Tensor) -> String {
      add(OnnxConstant("\(name)/\(what)", levels: levels, isUnsigned: isUnsigned))
    }
    let inputs = [levels, stored("quantized", weight), zero, stored("zero_point", Tensor(shape: []))]
    let product =
      isDense ? step("MatMulInteger", "sums", inputs) : step("ConvInteger", "sums", inputs, draft(node, []).attributes)
    let sums = step("Cast", "sums/float", [product], [.integer("to", 1)])
    // One number a channel, behind as many axes as a picture has.
    let behind = isDense ? [] : [Int](repeating: 1, count: weight.shape.count - 2)
    func byChannel(_ what: String, _ values: [Float]) -> String {
      add(
        OnnxConstant("\(name)/\(what)", Tensor(shape: values.count == 1 ? [] : [values.count] + behind, values: values))
      )
    }
    let scales = step("Mul", "scale", [scale, byChannel("scale", quantizers.map(\.scale))])
    guard node.bias != nil else {
      nodes.append(OnnxWrittenNode(type: "Mul", name: node.name, inputs: [sums, scales], outputs: [output]))
      return
    }
    let sum = [step("Mul", "product", [sums, scales]), byChannel("bias", network.bias(of: index))]
    nodes.append(OnnxWrittenNode(type: "Add", name: node.name, inputs: sum, outputs: [output]))
  }

  /// A tensor rounded to the levels of its own range, in floats: ONNX has no transposed convolution of integers.
  mutating func dynamicallyRounded(_ tensor: String) -> String {
    let (levels, scale, zero) = dynamicLevels(of: tensor)
    let result = "\(tensor)/rounded"
    guard quantizedInputs.updateValue(result, forKey: result) == nil else { return result }
    func step(_ type: String, _ output: String, _ inputs: [String], _ attributes: [OnnxWrittenAttribute] = []) -> String
    {
      nodes.append(OnnxWrittenNode(type: type, name: output, inputs: inputs, outputs: [output], attributes: attributes))
      return output
    }
    let floats = [levels, zero].map { step("Cast", "\($0)/float", [$0], [.integer("to", 1)]) }
    return step("Mul", result, [step("Sub", "\(result)/steps", floats), scale])
  }

  /// Levels of a tensor with their scale and zero point, found once for all who read it.
  private mutating func dynamicLevels(of tensor: String) -> (levels: String, scale: String, zero: String) {
    let results = ["dynamic", "dynamic_scale", "dynamic_zero_point"].map { "\(tensor)/\($0)" }
    if quantizedInputs.updateValue(results[0], forKey: results[0]) == nil {
      nodes.append(
        OnnxWrittenNode(
          type: "DynamicQuantizeLinear", name: "\(tensor)/quantize", inputs: [read(tensor)], outputs: results))
    }
    return (results[0], results[1], results[2])
  }
}
