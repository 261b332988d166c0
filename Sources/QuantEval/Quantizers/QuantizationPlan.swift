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

  /// The quantizers of a layer's weight by min-max; `nil` for more than 8 bits.
  static func weight(_ network: Network, _ index: Int, bits: Int, _ granularity: Granularity) -> [AffineQuantizer]? {
    guard bits <= 8 else { return nil }
    return QuantizedWeight.thresholds(network.weight(of: index), granularity).map {
      .symmetric(threshold: $0, bits: bits)
    }
  }
}
