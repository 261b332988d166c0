extension QuantizationPlan {
  /// One precision and one method for all layers that can be quantized.
  /// - Parameters:
  ///   - weightBits: 2 to 8, or 32 for float weights.
  ///   - inputBits: 2 to 8, or 32 for float inputs.
  package init(
    _ network: Network, calibration: Calibration, weightBits: Int, granularity: Granularity, inputBits: Int,
    method: RangeMethod
  ) {
    self = [:]
    for index in network.quantizableNodes {
      let weight = Self.weight(network, index, bits: weightBits, granularity)
      let input =
        inputBits > 8
        ? nil
        : calibration[network.nodes[index].inputs[0]].map { method.choice(for: $0, bits: inputBits).quantizer }
      self[index] = LayerQuantization(weight: weight, input: input)
    }
  }
}

extension QuantizationPlan {
  /// Weights quantized as elsewhere, inputs over the range that each row has.
  /// - Parameters:
  ///   - weightBits: 2 to 8, or 32 for float weights.
  ///   - inputBits: 2 to 8, or 32 for float inputs.
  init(_ network: Network, weightBits: Int, granularity: Granularity, dynamicInputBits inputBits: Int) {
    self = [:]
    let rows = network.fixedBatch ?? 1
    let shapes = (try? NetworkCheck.shapes(of: network, batch: rows, source: network.name)) ?? [:]
    for index in network.quantizableNodes {
      var own = LayerQuantization(
        weight: Self.weight(network, index, bits: weightBits, granularity), input: nil)
      let size = shapes[network.nodes[index].inputs[0]]?.reduce(1, *) ?? 0
      own.dynamic = inputBits > 8 ? nil : DynamicRange(bits: inputBits, rowSize: size / rows)
      self[index] = own
    }
  }
}

extension QuantizationPlan {
  /// The weights of all dense layers in blocks; their inputs and all other layers stay in float.
  init(_ network: Network, weightBits: Int, blockSize: Int) {
    self = [:]
    for index in network.quantizableNodes where network.nodes[index].operation.isDense && weightBits <= 8 {
      var layer = LayerQuantization(weight: nil, input: nil)
      layer.blocks = WeightBlocks(network.weight(of: index), size: blockSize, bits: weightBits)
      self[index] = layer
    }
  }
}
