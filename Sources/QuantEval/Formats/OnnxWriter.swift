// Writing ONNX: the float network, or with QuantizeLinear / DequantizeLinear pairs where it is quantized, from which
// runtimes take what runs in integers.

/// Writes a network as an ONNX model, in the oldest opset from 13 on that has all its operators.
package struct OnnxWriter {
  let network: Network
  /// Layers whose input is quantized for them alone.
  let plan: QuantizationPlan
  /// Quantizers of weights by node.
  let weights: [Int: [AffineQuantizer]]
  /// The network as a runtime has it in integers, if it is that.
  let deployed: DeployedNetwork?
  let encoding: WeightEncoding
  let nonnegative: Set<String>
  private let opset: Int64
  /// Shapes of all tensors for two sizes of the batch.
  private let shapes: [[String: [Int]]]
  var nodes: [OnnxWrittenNode] = []
  private var constants: [OnnxConstant] = []
  private var constantNames: Set<String> = []
  var quantizedInputs: [String: String] = [:]
  /// Names under which tensors are read, where they are not their own.
  private var names: [String: String] = [:]

  /// The bytes of a model.
  /// - Parameter plan: Layers to quantize: weights are stored as bytes with their scales, inputs pass a pair of
  ///   QuantizeLinear and DequantizeLinear. Inputs whose range is narrower than a byte are clipped to it first.
  package static func bytes(
    _ network: Network, plan: QuantizationPlan = [:], encoding: WeightEncoding = WeightEncoding()
  ) -> [UInt8] {
    var weights = plan.compactMapValues(\.weight)
    // Runtimes turn a float bias into 32-bit integers of the accumulator's scale when they load the file.
    for index in network.quantizableNodes {
      guard let quantizers = weights[index], let input = plan[index]?.input else { continue }
      weights[index] = DeployedNetwork.fitted(
        quantizers, network.weight(of: index), bias: network.bias(of: index), input: input)
    }
    var writer = OnnxWriter(network, plan: plan, weights: weights, deployed: nil, encoding: encoding)
    return writer.model()
  }

  /// The bytes of a model that runtimes run in integers.
  package static func bytes(_ deployed: DeployedNetwork, encoding: WeightEncoding = WeightEncoding()) -> [UInt8] {
    var writer = OnnxWriter(
      deployed.network, plan: deployed.layerInputs, weights: deployed.weights, deployed: deployed, encoding: encoding)
    return writer.model()
  }

  private init(
    _ network: Network, plan: QuantizationPlan, weights: [Int: [AffineQuantizer]], deployed: DeployedNetwork?,
    encoding: WeightEncoding
  ) {
    (self.network, self.plan, self.weights, self.deployed) = (network, plan, weights, deployed)
    self.encoding = encoding
    nonnegative = Self.nonnegative(network)
    opset = network.nodes.reduce(encoding.packsInt4 ? 21 : 13) {
      max($0, ($1.operation.own as? any OnnxOperator)?.sinceOpset ?? 13)
    }
    shapes = (network.fixedBatch.map { [$0] } ?? [2, 3]).map {
      (try? NetworkCheck.shapes(of: network, batch: $0, source: network.name)) ?? [:]
    }
  }

  /// The nodes and constants of a float network alone, without the extents of its inputs and outputs.
  static func steps(_ network: Network) -> (nodes: WireWriter, constants: [OnnxConstant]) {
    var writer = OnnxWriter(network, plan: [:], weights: [:], deployed: nil, encoding: WeightEncoding())
    _ = writer.addInputs()
    for index in network.nodes.indices { writer.add(index) }
    var steps = WireWriter()
    for node in writer.nodes { node.write(to: &steps) }
    return (steps, writer.constants)
  }

  private mutating func model() -> [UInt8] {
    let inputs = addInputs()
    for index in network.nodes.indices { add(index) }
    leaveOutDetours(inputs)
    var freeNames = network.freeExtents.names
    if let following = network.freeExtents.following {
      if let (constants, steps) = following.replaced(in: constants) {
        (self.constants, nodes) = (constants, steps + nodes)
      } else {
        freeNames = following.otherNames
      }
    }
    var model = WireWriter()
    // The version of the format that came with the opset.
    model.integer(1, opset >= 21 ? 10 : opset >= 19 ? 9 : opset >= 15 ? 8 : 7)
    model.text(2, "simrun")
    model.message(7) { graph in
      for node in nodes { node.write(to: &graph) }
      graph.text(2, network.name.isEmpty ? "network" : network.name)
      for tensor in constants { tensor.write(to: &graph) }
      for (name, type) in inputs { graph.message(11) { write(value: &$0, name, type, freeNames) } }
      for name in network.outputNames { graph.message(12) { write(value: &$0, name, 1, freeNames) } }
    }
    model.message(8) { message in
      message.text(1, "")
      message.integer(2, opset)
    }
    for domain in Set(nodes.compactMap(\.domain)).sorted() {
      model.message(8) { message in
        message.text(1, domain)
        message.integer(2, 1)
      }
    }
    // determinism: the keys are put in order.
    for key in network.metadata.keys.sorted() {
      model.message(14) { entry in
        entry.text(1, key)
        entry.text(2, network.metadata[key] ?? "")
      }
    }
    return model.bytes
  }

  /// Declares a tensor; extents that grow with the batch are symbolic, as are those that the network leaves free.
  private func write(
    value message: inout WireWriter, _ name: String, _ type: Int64, _ freeNames: [String: [Int: String]]
  ) {
    let (first, last) = (shapes[0][name] ?? [], shapes[shapes.count - 1][name] ?? [])
    message.text(1, name)
    message.message(2) { message in
      message.message(1) { tensor in
        tensor.integer(1, type)
        tensor.message(2) { extents in
          for (axis, (extent, other)) in zip(first, last).enumerated() {
            let symbol = freeNames[name]?[axis] ?? (extent == other ? nil : network.freeExtents.batch)
            extents.message(1) { dimension in
              guard let symbol else { return dimension.integer(1, Int64(extent)) }
              if !symbol.isEmpty { dimension.text(2, symbol) }
            }
          }
        }
      }
    }
  }

  /// The model's inputs with their element types; what reads whole numbers there reads floats here.
  private mutating func addInputs() -> [(name: String, type: Int64)] {
    var inputs: [(name: String, type: Int64)] = []
    for node in network.nodes {
      guard let part = node.operation.as(InputPart.self) else { continue }
      inputs.append((node.output, part.elementType))
      guard part.elementType != 1 else { continue }
      let cast = "\(node.output)/cast"
      nodes.append(
        OnnxWrittenNode(
          type: "Cast", name: cast, inputs: [node.output], outputs: [cast], attributes: [.integer("to", 1)]))
      names[node.output] = cast
    }
    if inputs.isEmpty { inputs = [(network.inputName, 1)] }
    for (name, _) in inputs {
      guard let quantizer = deployed?.tensors[name] else { continue }
      names[name] = pair(names[name] ?? name, quantizer, as: "\(name)/dequantized")
    }
    return inputs
  }

  mutating func add(_ constant: OnnxConstant) -> String {
    if constantNames.insert(constant.name).inserted { constants.append(constant) }
    return constant.name
  }

  /// The name under which a tensor is read; constants are written when they are first read.
  mutating func read(_ name: String) -> String {
    if let known = names[name] { return known }
    guard let tensor = network.parameters[name] else { return name }
    guard let quantizer = deployed?.tensors[name] else { return add(OnnxConstant(name, tensor)) }
    let stored = raw(name, tensor, quantizer)
    let result = "\(name)/dequantized"
    nodes.append(
      OnnxWrittenNode(
        type: "DequantizeLinear", name: result, inputs: [stored] + levels(name, quantizer), outputs: [result]))
    names[name] = result
    return result
  }

  /// The levels of a constant.
  private mutating func raw(_ name: String, _ tensor: Tensor, _ quantizer: AffineQuantizer) -> String {
    let raw = tensor.unsignedLevels(quantizer)
    return add(OnnxConstant("\(name)/quantized", shape: tensor.shape, type: .uint8, raw: raw))
  }

  /// Scale and zero point as constants.
  mutating func levels(_ name: String, _ quantizer: AffineQuantizer) -> [String] {
    let raw = [UInt8(truncatingIfNeeded: quantizer.zeroPoint)]
    let type: OnnxTensor.ElementType = quantizer.minimum < 0 ? .int8 : .uint8
    return [
      add(OnnxConstant("\(name)/scale", Tensor(shape: [], values: [quantizer.scale]))),
      add(OnnxConstant("\(name)/zero_point", shape: [], type: type, raw: raw)),
    ]
  }

  /// A pair of QuantizeLinear and DequantizeLinear behind a tensor.
  mutating func pair(_ source: String, _ quantizer: AffineQuantizer, as result: String) -> String {
    let levels = levels(result, quantizer)
    let quantized = "\(result)/quantized"
    nodes.append(
      OnnxWrittenNode(type: "QuantizeLinear", name: quantized, inputs: [source] + levels, outputs: [quantized]))
    nodes.append(
      OnnxWrittenNode(
        type: "DequantizeLinear", name: "\(result)/dequantize", inputs: [quantized] + levels, outputs: [result]))
    return result
  }

  private mutating func add(_ index: Int) {
    let node = network.nodes[index]
    guard !(node.operation.own is InputPart) else { return }
    // A rectifier that the range of its output replaces was written with the layer before it.
    guard deployed?.absorbed[node.inputs[0]] != node.output else { return }
    let output = deployed?.absorbed[node.output] ?? node.output
    let quantizer = deployed?.tensors[output]
    let target = quantizer == nil ? output : "\(output)/float"
    if plan[index]?.dynamic != nil, let weight = weights[index], !(node.operation.own is TransposedConvolution) {
      addDynamic(index, weight, as: target)
    } else if let blocks = plan[index]?.blocks {
      addBlockwise(index, blocks, as: target)
    } else if node.operation.own is Dense {
      addDense(index, as: target)
    } else if node.operation.own is Gathering, let table = network.parameters[node.inputs[0]],
      let levels = deployed?.tensors[node.inputs[0]]
    {
      // Picked first: else the whole table would become floats for every row.
      let stored = raw(node.inputs[0], table, levels)
      add(node, [stored, read(node.inputs[1])], as: "\(target)/levels")
      nodes.append(
        OnnxWrittenNode(
          type: "DequantizeLinear", name: "\(node.name)/dequantize",
          inputs: ["\(target)/levels"] + self.levels(node.inputs[0], levels), outputs: [target]))
    } else {
      var inputs = node.inputs.map { $0 == network.inputName && !hasPlainInput ? $0 : read($0) }
      if let own = plan[index]?.input { inputs[0] = quantizedInput(of: index, own) }
      if plan[index]?.dynamic != nil, weights[index] != nil { inputs[0] = dynamicallyRounded(node.inputs[0]) }
      if node.weight != nil {
        inputs.append(weight(index, transposed: false))
        if !hasSeparateBias(index), let bias = bias(index) { inputs.append(bias) }
      } else {
        for name in node.parameters { inputs.append(read(name)) }
      }
      add(node, inputs, as: hasSeparateBias(index) ? "\(node.output)/product" : target)
      if hasSeparateBias(index) { addBias(index, as: target) }
    }
    if let quantizer { _ = pair(target, quantizer, as: output) }
  }

  private var hasPlainInput: Bool { !network.nodes.contains { $0.operation.own is InputPart } }

  /// A node as its operator says it.
  func draft(_ node: Node, _ inputs: [String]) -> OnnxDraft {
    let own = (node.inputs + node.parameters).map { shapes[0][$0] ?? network.parameters[$0]?.shape ?? [] }
    var draft = OnnxDraft(node, inputs: inputs, shapes: own, opset: opset, batch: network.batchSource)
    (node.operation.own as? any OnnxOperator)?.write(&draft)
    return draft
  }

  private mutating func add(_ node: Node, _ inputs: [String], as output: String) {
    let draft = draft(node, inputs)
    for constant in draft.constants { _ = add(constant) }
    nodes += draft.before
    var result = draft.after.isEmpty ? output : "\(node.name)/plain"
    let skipped = [String](repeating: "", count: draft.skippedOutputs)
    nodes.append(
      OnnxWrittenNode(
        type: draft.type, name: node.name, inputs: draft.inputs, outputs: skipped + [result],
        attributes: draft.attributes))
    for (place, step) in draft.after.enumerated() {
      let next = place == draft.after.count - 1 ? output : "\(node.name)/after\(place)"
      let shape = step.integers.map { [add(OnnxConstant("\(node.name)/after\(place)/shape", integers: $0))] } ?? []
      nodes.append(
        OnnxWrittenNode(
          type: step.type, name: "\(node.name)/after\(place)", inputs: [result] + shape, outputs: [next],
          attributes: step.attributes))
      result = next
    }
  }

  private mutating func addDense(_ index: Int, as output: String) {
    let node = network.nodes[index]
    let input = plan[index]?.input.map { quantizedInput(of: index, $0) } ?? read(node.inputs[0])
    // Only Gemm takes its bias in integers, and only for rows.
    let isGemm =
      node.operation.as(Dense.self)?.isGemm == true || deployed != nil && shapes[0][node.inputs[0]]?.count == 2
    let weight = weight(index, transposed: !isGemm)
    let isSeparate = node.bias != nil && (!isGemm || hasSeparateBias(index))
    let bias = isSeparate ? [] : bias(index).map { [$0] } ?? []
    nodes.append(
      OnnxWrittenNode(
        type: isGemm ? "Gemm" : "MatMul", name: node.name, inputs: [input, weight] + bias,
        outputs: [isSeparate ? "\(node.output)/product" : output], attributes: isGemm ? [.integer("transB", 1)] : []))
    if isSeparate { addBias(index, as: output) }
  }

  /// Whether a layer's bias gets a node of its own.
  ///
  /// onnxruntime rounds a layer's own bias to the scale of its accumulator, which inputs below 8 bits make coarse enough
  /// to change answers.
  private func hasSeparateBias(_ index: Int) -> Bool {
    network.nodes[index].bias != nil && weights[index] != nil && plan[index]?.input?.levelCount ?? .max <= 128
  }

  /// Adds a layer's bias to its product, in float.
  private mutating func addBias(_ index: Int, as output: String) {
    let node = network.nodes[index]
    let bias = network.bias(of: index)
    let shape = [bias.count] + network.weight(of: index).shape.dropFirst(2).map { _ in 1 }
    let sum = ["\(node.output)/product", add(OnnxConstant(node.bias ?? "", Tensor(shape: shape, values: bias)))]
    nodes.append(OnnxWrittenNode(type: "Add", name: "\(node.name)/bias", inputs: sum, outputs: [output]))
  }
}
