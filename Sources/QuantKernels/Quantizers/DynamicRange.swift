// Dynamic quantization: the range of a tensor is found as it comes, so that no row is cut off and none has more levels than it needs.
// Runtimes pay for it with a pass over every input.

/// The range of a layer's input, found anew for each row.
///
/// As DynamicQuantizeLinear of ONNX has it for one row at a time: unsigned levels from the smallest to the largest value and 0,
/// computed in 32-bit floats.
package struct DynamicRange: Sendable {
  /// Bits of a level.
  let bits: Int
  /// Values of a row.
  let rowSize: Int

  package init(bits: Int, rowSize: Int) {
    self.bits = bits
    self.rowSize = rowSize
  }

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
