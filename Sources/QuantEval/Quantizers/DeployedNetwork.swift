// What a runtime runs in integers is more than layers: sums, pooled and joined tensors and outputs have levels too. A
// tensor that stays in float between two integer kernels costs more time than the kernels save.

/// A network with everything quantized that runtimes have integer kernels for, as its exported file has it.
///
/// Weights are symmetric, and tensors uint8 with a zero point: what the integer kernels for processors want. A rectifier
/// or a clip behind a layer costs nothing: the range of its output does the cutting.
package struct DeployedNetwork: Sendable {
  /// The network, with biases and constants at the values that their integers stand for; its weights are not rounded.
  let network: Network
  /// Quantizers of the layers' weights by node, one or one an output channel.
  let weights: [Int: [AffineQuantizer]]
  /// Quantizers of computed tensors, inputs and constants by name.
  let tensors: [String: AffineQuantizer]
  /// Rectifiers and clips that the range of their output replaces, by the tensor that they read.
  let absorbed: [String: String]
  /// Layers that quantize their own copy of the input: dynamically, or because its other readers keep the floats.
  let layerInputs: QuantizationPlan
  private let model: SimulatedNetwork

  /// Quantizes a network.
  /// - Parameters:
  ///   - plan: Gives the quantizers of weights; layers without them stay in float.
  ///   - method: Where the ranges of tensors are cut off.
  ///   - rows: Calibration rows.
  ///   - known: A calibration of this network on those rows, for this method. It is used if it has all tensors.
  /// - Throws: `InputError` for a tensor that overflows.
  init(_ network: Network, plan: QuantizationPlan, method: RangeMethod, rows: Tensor, known: Calibration? = nil) throws
  {
    let layers = Set(network.quantizableNodes.filter { plan[$0]?.weight != nil })
    let (wanted, absorbed, branches) = Self.choose(network, layers: layers)
    let names = wanted.union(branches)
    let calibration =
      if let known, names.allSatisfy({ known[$0] != nil || network.parameters[$0] != nil }) { known } else {
        try Calibration(
          network, rows: rows, tensors: names, binnings: method.binnings, keepsMagnitudes: method.keepsMagnitudes)
      }
    var tensors: [String: AffineQuantizer] = [:]
    for tensor in calibration.tensors where names.contains(tensor.name) {
      tensors[tensor.name] = method.byteRange(for: tensor)
    }
    var layerInputs: QuantizationPlan = [:]
    for index in layers.sorted() where branches.contains(network.nodes[index].inputs[0]) {
      layerInputs[index] = LayerQuantization(weight: nil, input: tensors[network.nodes[index].inputs[0]])
    }
    // determinism: filtering does not depend on the order.
    tensors = tensors.filter { !branches.contains($0.key) }
    // determinism: each gets a range of its own.
    for name in wanted where tensors[name] == nil {
      guard let (low, high) = network.parameters[name]?.extremes else { continue }
      tensors[name] = .asymmetric(minimum: low, maximum: high, bits: 8, isSigned: false)
    }
    // What only moves values about has the levels of what it moves.
    for node in network.nodes {
      guard case .sharedRange = node.operation.quantization, !absorbed.keys.contains(node.inputs[0]),
        tensors[node.output] != nil, let levels = tensors[node.inputs[0]]
      else { continue }
      tensors[node.output] = levels
    }
    var quantized = network
    var layerPlan: QuantizationPlan = [:]
    for index in layers.sorted() {
      guard let quantizers = plan[index]?.weight,
        let input = layerInputs[index]?.input ?? tensors[network.nodes[index].inputs[0]]
      else { continue }
      let fitted = Self.fitted(
        quantizers, network.weight(of: index), bias: network.bias(of: index), input: input)
      layerPlan[index] = LayerQuantization(weight: fitted, input: input)
      guard network.nodes[index].bias != nil else { continue }
      let bias = network.bias(of: index).enumerated().map { channel, value in
        let scale = Double(input.scale) * Double(fitted[fitted.count == 1 ? 0 : channel].scale)
        return Float((Double(value) / scale).rounded(.toNearestOrEven) * scale)
      }
      quantized.setBias(bias, of: index)
    }
    // determinism: each constant is changed on its own.
    for (name, quantizer) in tensors {
      if let tensor = quantized.parameters[name] { quantized.parameters[name] = quantizer.quantized(tensor) }
    }
    (self.network, self.tensors, self.absorbed, self.layerInputs) = (quantized, tensors, absorbed, layerInputs)
    (weights, model) = (layerPlan.compactMapValues(\.weight), SimulatedNetwork(quantized, plan: layerPlan))
  }

  /// The tensors that need a range if all layers of a network are quantized.
  static func calibratedTensors(of network: Network) -> Set<String> {
    let chosen = choose(network, layers: Set(network.quantizableNodes))
    return chosen.tensors.union(chosen.branches)
  }

  /// Quantizes layers whose inputs get their levels as they come, and tables of embeddings; all else stays in float.
  /// - Parameter plan: Gives the quantizers of weights, and the ranges of inputs.
  init(dynamically network: Network, plan: QuantizationPlan) {
    var quantized = network
    var tables: [String: AffineQuantizer] = [:]
    for name in Self.tables(of: network) {
      guard let table = network.parameters[name] else { continue }
      let (low, high) = table.extremes
      let levels = AffineQuantizer.asymmetric(minimum: low, maximum: high, bits: 8, isSigned: false)
      tables[name] = levels
      quantized.parameters[name] = levels.quantized(table)
    }
    (self.network, weights, tensors) = (quantized, plan.compactMapValues(\.weight), tables)
    (absorbed, layerInputs, model) = ([:], plan, SimulatedNetwork(quantized, plan: plan))
  }

  /// Constants that rows are picked from: tables of embeddings are often most of the file.
  private static func tables(of network: Network) -> [String] {
    network.nodes.filter { $0.operation.own is Gathering && network.parameters[$0.inputs[0]] != nil }.map {
      $0.inputs[0]
    }
  }

  /// The tensors that get levels, the rectifiers that disappear, and the tensors that only dense layers read quantized.
  private static func choose(
    _ network: Network, layers: Set<Int>
  ) -> (tensors: Set<String>, absorbed: [String: String], branches: Set<String>) {
    let kernels = IntegerKernels(network, layers: layers)
    let branches = kernels.branchPoints
    var wanted = kernels.inputs.subtracting(branches).union(tables(of: network))
    var absorbed: [String: String] = [:]
    let constants = Set(network.parameters.names)
    func readers(_ name: String) -> [Int] { network.outputNames.contains(name) ? [] : network.consumers(of: name) }
    for (index, node) in network.nodes.enumerated() {
      if kernels.nodes.contains(index) {
        let next = readers(node.output)
        if next.count == 1, let limits = network.nodes[next[0]].operation.limits, limits.minimum <= 0,
          kernels.givesLevels(index) || wanted.contains(network.nodes[next[0]].output)
        {
          absorbed[node.output] = network.nodes[next[0]].output
          wanted.insert(network.nodes[next[0]].output)
        } else if kernels.givesLevels(index) {
          wanted.insert(node.output)
        }
      } else if case .sharedRange = node.operation.quantization, absorbed[node.inputs[0]] == nil,
        wanted.contains(node.inputs[0]), !constants.contains(node.inputs[0])
      {
        wanted.insert(node.output)
      }
    }
    return (wanted, absorbed, branches.subtracting(wanted))
  }

  /// Quantizers whose steps are large enough for the bias to fit into 32 bits, and small enough to keep it where all weights
  /// of a channel are zero.
  static func fitted(
    _ quantizers: [AffineQuantizer], _ weight: Tensor, bias: [Float], input: AffineQuantizer
  ) -> [AffineQuantizer] {
    let isWhole = quantizers.count == 1
    let biases = isWhole ? [bias.reduce(0) { max($0, $1.magnitude) }] : bias.map(\.magnitude)
    let ranges = QuantizedWeight.thresholds(weight, isWhole ? .perTensor : .perChannel)
    return quantizers.indices.map { channel in
      let (own, least) = (quantizers[channel], biases[channel] / input.scale / 0x1p30)
      guard own.scale < least || ranges[channel] == 0 && least > 0 else { return own }
      return AffineQuantizer(scale: least, zeroPoint: 0, minimum: own.minimum, maximum: own.maximum)
    }
  }

  /// The outputs of rows.
  func outputs(_ rows: Tensor) -> Tensor {
    model.forward.outputs(rows, layer: model.layer, round: SimulatedNetwork.rounding(tensors, except: absorbed))
  }

  func outputs(_ layouts: [OutputLayout], of rows: Tensor) -> [Tensor] {
    model.forward.outputs(
      layouts, of: rows, layer: model.layer, round: SimulatedNetwork.rounding(tensors, except: absorbed))
  }
}

extension RangeMethod {
  /// Whether the method needs all magnitudes in order.
  var keepsMagnitudes: Bool {
    if case .percentile = self { return true }
    return false
  }

  /// Unsigned bytes over the values of a tensor, as far as the method lets them reach.
  func byteRange(for tensor: CalibratedTensor) -> AffineQuantizer {
    let own = choice(for: tensor, bits: 8).quantizer
    let (low, high) = (
      Float(own.minimum - own.zeroPoint) * own.scale, Float(own.maximum - own.zeroPoint) * own.scale
    )
    return .asymmetric(
      minimum: max(tensor.statistics.minimum, low), maximum: min(tensor.statistics.maximum, high), bits: 8,
      isSigned: false)
  }
}
