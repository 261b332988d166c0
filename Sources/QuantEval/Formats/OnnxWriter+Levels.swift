// Weights, biases and inputs of layers in integers, with their levels beside them.

extension OnnxWriter {
  /// The input of a layer behind a pair of its own; tensors that several layers read with the same quantizer get one pair.
  mutating func quantizedInput(of layer: Int, _ quantizer: AffineQuantizer) -> String {
    let tensor = network.nodes[layer].inputs[0]
    // Runtimes have no kernels for signed inputs with unsigned weights.
    let shift: Int32 = quantizer.minimum < 0 && hasUnsignedWeights(layer) ? 128 : 0
    let stored = AffineQuantizer(
      scale: quantizer.scale, zeroPoint: quantizer.zeroPoint + shift, minimum: quantizer.minimum + shift,
      maximum: quantizer.maximum + shift)
    let key = "\(tensor)|\(stored.scale.bitPattern)|\(stored.zeroPoint)|\(stored.maximum)"
    if let known = quantizedInputs[key] { return known }
    let isTaken = quantizedInputs.values.contains("\(tensor)/dequantized")
    let name = isTaken ? "\(tensor)/\(quantizedInputs.count)" : tensor
    var source = read(tensor)
    if quantizer.maximum < 127
      || quantizer.levelCount < 256 && quantizer.minimum > -128 && !nonnegative.contains(tensor)
    {
      // The integers of int8 beyond the range must not be reached: those of fewer bits, and -128 of a symmetric range.
      let (low, high) = (Float(quantizer.minimum - quantizer.zeroPoint), Float(quantizer.maximum - quantizer.zeroPoint))
      let minimum = add(OnnxConstant("\(name)/lowest", Tensor(shape: [], values: [low * quantizer.scale])))
      let maximum = add(OnnxConstant("\(name)/highest", Tensor(shape: [], values: [high * quantizer.scale])))
      let clipped = "\(name)/clipped"
      nodes.append(
        OnnxWrittenNode(type: "Clip", name: "\(name)/clip", inputs: [source, minimum, maximum], outputs: [clipped]))
      source = clipped
    }
    let result = pair(source, stored, as: "\(name)/dequantized")
    quantizedInputs[key] = result
    return result
  }

  /// Names of the tensors that have no negative values whatever the input is.
  static func nonnegative(_ network: Network) -> Set<String> {
    var names: Set<String> = []
    for node in network.nodes {
      let isOne: Bool =
        switch node.operation.own {
        case let own as Pointwise:
          switch own {
          case .relu, .sigmoid, .hardSigmoid, .exponential, .absolute: true
          case .clip(let minimum, _): minimum >= 0
          case .identity: names.contains(node.inputs[0])
          default: false
          }
        case is Softmax: true
        case let own as Pairwise: (own == .add || own == .multiply) && node.inputs.allSatisfy(names.contains)
        case is Concatenation, is Pooling, is GlobalAveragePooling, is Flattening, is Reshaping, is Transposition,
          is Slicing, is PixelShuffle:
          node.inputs.allSatisfy(names.contains)
        default: false
        }
      if isOne { names.insert(node.output) }
    }
    return names
  }

  /// The bias of a layer: floats, or 32-bit integers of the accumulator's scale.
  mutating func bias(_ index: Int) -> String? {
    guard let name = network.nodes[index].bias, let tensor = network.parameters[name] else { return nil }
    guard let input = deployed?.layerInputs[index]?.input ?? deployed?.tensors[network.nodes[index].inputs[0]],
      let weights = weights[index]
    else {
      return add(OnnxConstant(name, tensor))
    }
    let scales = weights.map { input.scale * $0.scale }
    let integers = tensor.values.enumerated().map { channel, value in
      let level = (Double(value) / Double(scales[scales.count == 1 ? 0 : channel])).rounded(.toNearestOrEven)
      return Int32(min(max(level, Double(Int32.min)), Double(Int32.max)))
    }
    let raw = integers.withUnsafeBytes { Array($0) }
    let stored = add(OnnxConstant("\(name)/quantized", shape: tensor.shape, type: .int32, raw: raw))
    let extents = scales.count == 1 ? [] : [scales.count]
    let scale = add(OnnxConstant("\(name)/scale", Tensor(shape: extents, values: scales)))
    let result = "\(name)/dequantized"
    nodes.append(
      OnnxWrittenNode(
        type: "DequantizeLinear", name: result, inputs: [stored, scale], outputs: [result],
        attributes: scales.count == 1 ? [] : [.integer("axis", 0)]))
    return result
  }

  /// The weight of a layer: floats, or integers behind a DequantizeLinear.
  mutating func weight(_ index: Int, transposed: Bool) -> String {
    let name = network.nodes[index].weight ?? ""
    var tensor = network.weight(of: index)
    let spreading = network.nodes[index].operation.as(TransposedConvolution.self)
    func inFileLayout(_ weight: Tensor) -> Tensor {
      spreading?.exchanged(weight) ?? (transposed ? Rearrangement.transpose(weight, [1, 0]) : weight)
    }
    guard let quantizers = weights[index] else { return add(OnnxConstant(name, inFileLayout(tensor))) }
    tensor = inFileLayout(QuantizedWeight(tensor, quantizers: quantizers).levels)
    // In a grouped transposed convolution no axis counts the output channels, so the groups are put side by side.
    let (shape, groups) = (tensor.shape, quantizers.count > 1 ? spreading?.group ?? 1 : 1)
    let split = [shape[0] / groups, groups, tensor.rowCount]
    if groups > 1 {
      let grouped = Tensor(shape: [groups, split[0], split[2]], values: tensor.values)
      tensor = Tensor(
        shape: [split[0], quantizers.count] + shape.dropFirst(2),
        values: Rearrangement.transpose(grouped, [1, 0, 2]).values)
    }
    let extents = quantizers.count == 1 ? [] : [quantizers.count]
    let scale = add(OnnxConstant("\(name)/scale", Tensor(shape: extents, values: quantizers.map(\.scale))))
    let isNarrow = encoding.packsInt4 && quantizers.allSatisfy { $0.minimum >= -8 && $0.maximum <= 7 }
    let isUnsigned = hasUnsignedWeights(index)
    func stored(_ what: String, _ levels: Tensor) -> OnnxConstant {
      isNarrow
        ? OnnxConstant(
          "\(name)/\(what)", shape: levels.shape, type: .int4, raw: levels.packedInt4)
        : OnnxConstant("\(name)/\(what)", levels: levels, isUnsigned: isUnsigned)
    }
    let inputs = [add(stored("quantized", tensor)), scale, add(stored("zero_point", Tensor(shape: extents)))]
    nodes.append(
      OnnxWrittenNode(
        type: "DequantizeLinear", name: "\(name)/dequantize", inputs: inputs, outputs: ["\(name)/dequantized"],
        attributes: quantizers.count == 1 ? [] : [.integer("axis", transposed || spreading != nil ? 1 : 0)]))
    guard groups > 1 else { return "\(name)/dequantized" }
    let steps: [(type: String, inputs: [String], attributes: [OnnxWrittenAttribute])] = [
      ("Reshape", [add(OnnxConstant("\(name)/split", integers: split))], []),
      ("Transpose", [], [.integers("perm", [1, 0, 2])]),
      ("Reshape", [add(OnnxConstant("\(name)/shape", integers: shape))], []),
    ]
    var result = "\(name)/dequantized"
    for (place, step) in steps.enumerated() {
      let next = "\(name)/regrouped\(place)"
      nodes.append(
        OnnxWrittenNode(
          type: step.type, name: next, inputs: [result] + step.inputs, outputs: [next], attributes: step.attributes))
      result = next
    }
    return result
  }
}
