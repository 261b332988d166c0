// Dynamic quantization: the range of a tensor is found as it comes, so that no row is cut off and none has more levels than it needs.
// Runtimes pay for it with a pass over every input.

/// The range of a layer's input, found anew for each row.
///
/// As DynamicQuantizeLinear of ONNX has it for one row at a time: unsigned levels from the smallest to the largest value and 0,
/// computed in 32-bit floats.
struct DynamicRange: Sendable {
  /// Bits of a level.
  let bits: Int
  /// Values of a row.
  let rowSize: Int

  /// The quantizer of a row's values.
  func quantizer(of values: [Float], _ row: Range<Int>) -> AffineQuantizer {
    let extremes = Tensor.extremes(values, row)
    let (low, high) = (min(0, extremes.minimum), max(0, extremes.maximum))
    let highest = Int32(1) << Int32(bits) - 1
    let scale = high > low ? (high - low) / Float(highest) : 1
    let zero = min(Float(highest), max(0, -low / scale)).rounded(.toNearestOrEven)
    return AffineQuantizer(scale: scale, zeroPoint: Int32(zero), minimum: 0, maximum: highest)
  }

  /// Every row of a tensor quantized and brought back.
  func quantized(_ tensor: Tensor) -> Tensor {
    var result = tensor
    result.values.withUnsafeMutableBufferPointer { values in
      for start in stride(from: 0, to: values.count, by: max(1, rowSize)) {
        let row = start..<min(values.count, start + rowSize)
        let quantizer = quantizer(of: tensor.values, row)
        for index in row { values[index] = quantizer.quantized(values[index]) }
      }
    }
    return result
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
