internal import Glibc

/// (x - mean) / sqrt(variance + epsilon) * scale + shift, channel by channel.
package struct ChannelNormalization: Operator {
  /// Keeps the root from zero.
  package var epsilon: Float

  package init(epsilon: Float) {
    self.epsilon = epsilon
  }

  package var name: String { "BatchNormalization" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count >= 2, inputs.count == 5, inputs.dropFirst().allSatisfy({ $0 == [x[1]] }) else {
      throw ShapeMismatch("statistics of shape \(Array(inputs.dropFirst())) do not fit an input of shape \(x)")
    }
    return x
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let folded = BatchNormalization.affine(Array(inputs.dropFirst()), epsilon: epsilon)
    return ElementwiseKernel.scaleChannels(inputs[0], scale: folded.scale, shift: folded.shift)
  }
}

extension Operation {
  /// Batch normalisation at inference time.
  package static func batchNormalization(epsilon: Float) -> Operation {
    Operation(ChannelNormalization(epsilon: epsilon))
  }
}

/// (x - mean) / sqrt(variance + epsilon) over all axes from one on, times a scale, plus a shift if there is one.
package struct LayerNormalization: Operator {
  package var axis: Int
  package var epsilon: Float

  package init(axis: Int, epsilon: Float) {
    self.axis = axis
    self.epsilon = epsilon
  }

  package var name: String { "LayerNormalization" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    let axis = try Shapes.axis(axis, of: x.count)
    let width = x.dropFirst(axis).reduce(1, *)
    guard inputs.count >= 2, inputs.dropFirst().allSatisfy({ $0.reduce(1, *) == width }) else {
      throw ShapeMismatch("scale and shift of shapes \(Array(inputs.dropFirst())) do not fit \(x) from axis \(axis) on")
    }
    return x
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    let width = inputs[1].count
    var result = x
    for row in 0..<(width == 0 ? 0 : x.count / width) {
      let range = row * width..<(row + 1) * width
      let (mean, factor) = MomentKernel.moments(x.values, range, epsilon: epsilon)
      for index in 0..<width {
        let value = (x.values[range.lowerBound + index] - mean) * factor * inputs[1].values[index]
        result.values[range.lowerBound + index] = inputs.count > 2 ? value + inputs[2].values[index] : value
      }
    }
    return result
  }
}

/// (x - mean) / sqrt(variance + epsilon) over each group of channels of each image, then a scale and a shift a channel.
package struct GroupNormalization: Operator {
  /// Groups of channels; every channel is one where it is `nil`.
  package var groups: Int?
  package var epsilon: Float

  package init(groups: Int? = nil, epsilon: Float) {
    self.groups = groups
    self.epsilon = epsilon
  }

  package var name: String { groups == nil ? "InstanceNormalization" : "GroupNormalization" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count >= 3, inputs.count == 3, inputs[1] == [x[1]], inputs[2] == [x[1]], groups ?? 1 > 0, x[1] > 0,
      x[1].isMultiple(of: groups ?? 1)
    else { throw ShapeMismatch("scale and shift do not fit the channels of the shapes \(inputs)") }
    return x
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    let (channels, plane) = (x.shape[1], x.shape.dropFirst(2).reduce(1, *))
    let width = channels / (groups ?? channels) * plane
    var result = x
    for group in 0..<(width == 0 ? 0 : x.count / width) {
      let range = group * width..<(group + 1) * width
      let (mean, factor) = MomentKernel.moments(x.values, range, epsilon: epsilon)
      for index in range {
        let channel = index / plane % channels
        result.values[index] = (x.values[index] - mean) * factor * inputs[1].values[channel] + inputs[2].values[channel]
      }
    }
    return result
  }
}

/// Mean and spread of a stretch.
enum MomentKernel {
  /// The mean, and 1 / sqrt(variance + epsilon); sums in double.
  static func moments(_ values: [Float], _ range: Range<Int>, epsilon: Float) -> (mean: Float, factor: Float) {
    var (sum, squares) = (0.0, 0.0)
    for index in range { sum += Double(values[index]) }
    let mean = sum / Double(range.count)
    for index in range {
      let deviation = Double(values[index]) - mean
      squares += deviation * deviation
    }
    return (Float(mean), Float(1 / (squares / Double(range.count) + Double(epsilon)).squareRoot()))
  }
}

/// e^x normalised over an axis, or over all axes from it on (`isFlattened`, opsets before 13).
package struct Softmax: Operator {
  /// The axis.
  package var axis: Int
  /// Whether the axes from it on are joined.
  package var isFlattened: Bool

  package init(axis: Int, isFlattened: Bool) {
    self.axis = axis
    self.isFlattened = isFlattened
  }

  package var name: String { "Softmax" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    _ = try Shapes.axis(axis, of: inputs[0].count)
    return inputs[0]
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    let axis = axis < 0 ? axis + x.shape.count : axis
    let outer = x.shape.prefix(axis).reduce(1, *)
    if isFlattened {
      return ElementwiseKernel.softmax(x, outer: outer, extent: x.shape.dropFirst(axis).reduce(1, *), inner: 1)
    }
    return ElementwiseKernel.softmax(
      x, outer: outer, extent: x.shape[axis], inner: x.shape.dropFirst(axis + 1).reduce(1, *))
  }
}

extension Operation {
  /// e^x normalised over an axis, or over all axes from it on.
  static func softmax(axis: Int, isFlattened: Bool) -> Operation {
    Operation(Softmax(axis: axis, isFlattened: isFlattened))
  }
}
