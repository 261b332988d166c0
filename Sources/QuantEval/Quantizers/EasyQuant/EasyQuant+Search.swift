extension EasyQuant {
  /// Scales of all layers.
  /// - Parameters:
  ///   - rows: Calibration rows; the first scale of an input is that of the largest float magnitude in them.
  ///   - bits: Bits of the weights, and of the inputs unless `inputBits` says otherwise; 32 leaves them in float.
  ///   - granularity: Per channel concerns convolutions; dense layers keep one scale.
  func search(
    _ network: Network, rows: Tensor, bits: Int, inputBits: Int? = nil, granularity: Granularity
  ) -> (plan: QuantizationPlan, layers: [Layer]) {
    var model = SimulatedNetwork(network, plan: [:])
    var layers: [Layer] = []
    let count = min(rowLimit, rows.shape[0])
    guard count > 0 else { return ([:], []) }
    var float = PartialRun(Forward(network), rows: rows.rows(0..<count))
    var quantized = float
    forEachLayer(of: network) { index, progress in
      float.advance(to: index)
      quantized.advance(to: index, layer: model.layer)
      let floatInput = float.layerInput
      let sample = LayerSample(
        network, node: index, input: quantized.layerInput, floatInput: floatInput, rows: count, weightBits: bits,
        inputBits: inputBits ?? bits)
      let search = LayerSearch(
        settings: self, sample: sample,
        weightRanges: QuantizedWeight.thresholds(sample.weight, sample.operation.isDense ? .perTensor : granularity),
        inputRange: Double(floatInput.absoluteMaximum))
      let found = search.run(index, progress: progress)
      model = model.replacing(index, of: network, with: found.quantization)
      layers.append(found.layer)
    }
    return (model.plan, layers)
  }

  /// Calls `body` for each layer, with a function that reports what share of that layer is done.
  func forEachLayer(of network: Network, _ body: (_ node: Int, _ progress: (Double) -> Void) -> Void) {
    let nodes = network.quantizableNodes
    let shapes = (try? NetworkCheck.shapes(of: network, batch: network.fixedBatch ?? 1, source: network.name)) ?? [:]
    let work = nodes.map { Double(shapes[network.nodes[$0].output]?.reduce(network.weight(of: $0).rowCount, *) ?? 0) }
    let total = max(1, work.reduce(0, +))
    var done = 0.0
    observer?(.started(layers: nodes.count))
    for (position, index) in nodes.enumerated() {
      body(index) { share in
        observer?(
          .advanced(layer: position + 1, layers: nodes.count, fraction: (done + share * work[position]) / total))
      }
      done += work[position]
    }
  }
}
