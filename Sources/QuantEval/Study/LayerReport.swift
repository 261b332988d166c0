// Which layer is to blame: every quantized layer beside its float self.

/// What quantization does to one layer.
package struct LayerReport: Sendable {
  /// Name of the node.
  package let layer: String
  /// Index of the node.
  let node: Int
  /// Its output with the whole network quantized, beside the float output.
  package let graphwise: SignalComparison
  /// Its output with only this layer quantized.
  package let layerwise: SignalComparison
  /// The network's output with only this layer quantized.
  package let logits: SignalComparison
  /// Rows right with only this layer quantized.
  package let correct: Int
  /// Scales of the weight; empty where it is in float.
  package let weightScales: [Float]
  /// The quantizer of the input.
  package let input: AffineQuantizer?
  /// Share of the input's values that the range cuts off.
  package let inputSaturation: Double

  /// Reports of all layers of a plan, in execution order.
  /// - Parameter logits: The float network's outputs for the rows.
  package static func reports(
    _ network: Network, plan: QuantizationPlan, rows: DataRows, logits: Tensor
  ) -> [LayerReport] {
    let float = Forward(network)
    let whole = SimulatedNetwork(network, plan: plan)
    let layers = network.quantizableNodes.filter { plan[$0] != nil }
    var graphwise = [SignalComparison](repeating: SignalComparison(), count: network.nodes.count)
    var layerwise = graphwise
    var saturated = [Double](repeating: 0, count: network.nodes.count)
    float.forEachBatch(rows.inputs) { batch, count in
      var outputs: [Int: Tensor] = [:]
      var inputs: [Int: Tensor] = [:]
      _ = float.run(
        batch,
        layer: { index, input in
          inputs[index] = input
          return float.compute(network.nodes[index], [input])
        },
        observe: { index, tensor in if plan[index] != nil { outputs[index] = tensor } })
      let size = batch.shape[0]
      func valid(_ tensor: Tensor) -> [Float] { Array(tensor.values.prefix(tensor.count / size * count)) }
      for index in layers {
        guard let input = inputs[index], let output = outputs[index] else { continue }
        layerwise[index].add(valid(output), valid(whole.layer(index, input)))
        if let quantizer = plan[index]?.input {
          saturated[index] += quantizer.saturation(valid(input)) * Double(count)
        }
      }
      _ = whole.forward.run(
        batch, layer: whole.layer,
        observe: { index, tensor in
          if let output = outputs[index] { graphwise[index].add(valid(output), valid(tensor)) }
        })
    }
    let binary = logits.rowCount == 1 ? BinaryScore(network, outputs: logits) : nil
    return layers.map { index in
      let only = SimulatedNetwork(network, plan: plan.filter { $0.key == index }).outputs(rows.inputs)
      let score = ModelScore(only, float: logits, labels: rows.labels, kind: .classes, binary: binary)
      let scales: [Float]? = plan[index]?.blocks?.scales ?? plan[index]?.weight?.map(\.scale)
      return LayerReport(
        layer: network.nodes[index].name, node: index, graphwise: graphwise[index], layerwise: layerwise[index],
        logits: score.logits, correct: score.correct, weightScales: scales ?? [],
        input: plan[index]?.input, inputSaturation: saturated[index] / Double(max(1, rows.count)))
    }
  }
}
