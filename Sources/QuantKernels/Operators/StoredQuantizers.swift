/// round(x / scale) + zero point, saturated, as numbers: quantization that a model carries in itself.
package struct Quantizing: Operator {
  package var stored: StoredQuantization

  package init(stored: StoredQuantization) {
    self.stored = stored
  }

  package var name: String { "QuantizeLinear" }
  package var quantization: QuantizationRule { .float }
  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] { try stored.check(inputs[0]) }
  package func compute(_ inputs: [Tensor]) -> Tensor { stored.quantized(inputs[0]) }
}

/// (q - zero point) * scale.
package struct Dequantizing: Operator {
  package var stored: StoredQuantization

  package init(stored: StoredQuantization) {
    self.stored = stored
  }

  package var name: String { "DequantizeLinear" }
  package var quantization: QuantizationRule { .float }
  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] { try stored.check(inputs[0]) }
  package func compute(_ inputs: [Tensor]) -> Tensor { stored.dequantized(inputs[0]) }
}

/// Scales and zero points that a model carries in itself.
package struct StoredQuantization: Sendable, Hashable {
  /// One scale, or one for each index of the axis.
  package var scales: [Float]
  /// As many zero points as scales.
  package var zeroPoints: [Int32]
  /// The axis of the scales when there are several.
  package var axis: Int
  /// Smallest integer of the type.
  package var minimum: Int32
  /// Largest integer of the type.
  var maximum: Int32

  package init(scales: [Float], zeroPoints: [Int32], axis: Int, minimum: Int32, maximum: Int32) {
    self.scales = scales
    self.zeroPoints = zeroPoints
    self.axis = axis
    self.minimum = minimum
    self.maximum = maximum
  }

  /// The same as one quantizer; `nil` for several scales, an unusual scale or more than 8 bits.
  package var byteQuantizer: AffineQuantizer? {
    guard scales.count == 1, (0x1p-100...0x1p100).contains(scales[0]), Int(maximum) - Int(minimum) <= 255,
      (minimum...maximum).contains(zeroPoints[0])
    else { return nil }
    return AffineQuantizer(scale: scales[0], zeroPoint: zeroPoints[0], minimum: minimum, maximum: maximum)
  }

  fileprivate func check(_ x: [Int]) throws(ShapeMismatch) -> [Int] {
    let extent = scales.count == 1 ? 1 : try x[Shapes.axis(axis, of: x.count)]
    guard scales.count == extent else { throw ShapeMismatch("\(scales.count) scales for an axis of \(extent)") }
    return x
  }

  /// round(x / scale) + zero point, saturated.
  func quantized(_ x: Tensor) -> Tensor {
    let (lowest, highest) = (Float(minimum), Float(maximum))
    return perElement(x) { value, scale, zero in
      // Quantizers give a scale of zero to a channel whose weights are all zero.
      let level = AffineQuantizer.rounded(value == 0 ? 0 : value / scale) + zero
      return min(max(level, lowest), highest)
    }
  }

  /// (q - zero point) * scale.
  package func dequantized(_ x: Tensor) -> Tensor { perElement(x) { ($0 - $2) * $1 } }

  private func perElement(_ x: Tensor, _ body: (_ value: Float, _ scale: Float, _ zero: Float) -> Float) -> Tensor {
    guard scales.count > 1 else {
      let scale = scales[0]
      let zero = Float(zeroPoints[0])
      return ElementwiseKernel.map(x) { body($0, scale, zero) }
    }
    var result = x
    let axis = axis < 0 ? axis + x.shape.count : axis
    let inner = x.shape.dropFirst(axis + 1).reduce(1, *)
    result.values.withUnsafeMutableBufferPointer { values in
      var (start, channel) = (0, 0)
      while start < values.count {
        let (scale, zero) = (scales[channel], Float(zeroPoints[channel]))
        for index in start..<start + inner { values[index] = body(values[index], scale, zero) }
        (start, channel) = (start + inner, channel + 1 == scales.count ? 0 : channel + 1)
      }
    }
    return result
  }
}
