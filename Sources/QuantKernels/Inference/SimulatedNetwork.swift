// A network whose chosen layers have quantized weights and inputs. All else is computed in float.

/// How one layer is quantized.
package struct LayerQuantization: Sendable {
  /// One quantizer of the weight, or one an output channel; `nil` leaves it in float.
  package var weight: [AffineQuantizer]?
  /// The quantizer of the input; `nil` leaves it in float.
  package var input: AffineQuantizer?
  /// The range of an input that has no quantizer because each row gets its own.
  package var dynamic: DynamicRange?
  /// The weight in blocks, in place of `weight`.
  package var blocks: WeightBlocks?

  /// A quantization of a layer.
  package init(weight: [AffineQuantizer]?, input: AffineQuantizer?) {
    self.weight = weight
    self.input = input
  }

  /// An input as its levels have it.
  func quantized(_ input: Tensor) -> Tensor { self.input?.quantized(input) ?? dynamic?.quantized(input) ?? input }

  /// `nil` if the input stays in float.
  package var inputLevels: InputLevels? { input.map { .fixed($0) } ?? dynamic.map { .dynamic($0) } }
}

/// Which layers of a network are quantized and how; the key is the index of the node.
package typealias QuantizationPlan = [Int: LayerQuantization]

/// A network with quantized layers.
///
/// A layer whose weights and input are both quantized multiplies integers. The others multiply rounded floats.
package struct SimulatedNetwork: Sendable {
  /// The plan.
  package let plan: QuantizationPlan
  /// Runs the network with ``layer(_:_:)``; its weights are rounded only in the layers that multiply floats.
  package let forward: Forward
  let integerLayers: [Int: IntegerLayer]

  /// Quantizes the weights of a network.
  package init(_ network: Network, plan: QuantizationPlan) {
    var rounded = network
    var integerLayers: [Int: IntegerLayer] = [:]
    for index in network.quantizableNodes {
      guard let layer = plan[index], let name = network.nodes[index].weight else { continue }
      rounded.nodes[index].storedLevels = nil
      if let blocks = layer.blocks { rounded.parameters[name] = blocks.dequantized }
      guard let quantizers = layer.weight else { continue }
      let weight = QuantizedWeight(network.weight(of: index), quantizers: quantizers)
      integerLayers[index] = layer.inputLevels.flatMap { IntegerLayer(network, node: index, weight: weight, input: $0) }
      if integerLayers[index] == nil { rounded.parameters[name] = weight.tensor }
    }
    self.init(plan: plan, forward: Forward(rounded), integerLayers: integerLayers)
  }

  private init(plan: QuantizationPlan, forward: Forward, integerLayers: [Int: IntegerLayer]) {
    (self.plan, self.forward, self.integerLayers) = (plan, forward, integerLayers)
  }

  /// A copy in which one layer of the float network `original` is quantized differently.
  package func replacing(_ index: Int, of original: Network, with quantization: LayerQuantization) -> SimulatedNetwork {
    var network = forward.network
    if let name = network.nodes[index].weight { network.parameters[name] = original.parameters[name] }
    let changed = SimulatedNetwork(network, plan: [index: quantization])
    var layers = integerLayers
    layers[index] = changed.integerLayers[index]
    return SimulatedNetwork(plan: plan.merging(changed.plan) { $1 }, forward: changed.forward, integerLayers: layers)
  }

  /// What a layer computes from its input.
  package func layer(_ index: Int, _ input: Tensor) -> Tensor {
    integerLayers[index]?.output(input)
      ?? forward.compute(forward.network.nodes[index], [plan[index]?.quantized(input) ?? input])
  }

  /// The outputs of rows.
  package func outputs(_ rows: Tensor) -> Tensor { forward.outputs(rows, layer: layer) }

  package func outputs(_ layouts: [OutputLayout], of rows: Tensor) -> [Tensor] {
    forward.outputs(layouts, of: rows, layer: layer)
  }

  /// A step for `Forward` that rounds each tensor to its levels, unless a later tensor has absorbed it.
  package static func rounding(
    _ tensors: [String: AffineQuantizer], except absorbed: [String: String]
  ) -> (String, Tensor) -> Tensor {
    { name, tensor in
      guard absorbed[name] == nil, let quantizer = tensors[name] else { return tensor }
      return quantizer.quantized(tensor)
    }
  }
}

extension Forward {
  /// The output of one node for all rows; node -1 is the input itself.
  package func tensor(ofNode index: Int, _ rows: Tensor, layer: ((Int, Tensor) -> Tensor)? = nil) -> Tensor {
    var values: [Float] = []
    var shape = [0]
    forEachBatch(rows) { batch, count in
      _ = run(
        batch, layer: layer,
        observe: { node, tensor in
          guard node == index else { return }
          shape = tensor.shape
          values.append(contentsOf: tensor.values.prefix(count * tensor.rowCount))
        })
    }
    shape[0] = rows.shape[0]
    return Tensor(shape: shape, values: values)
  }
}
