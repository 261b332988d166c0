internal import Glibc
internal import TextFormats

/// (x - mean) / sqrt(variance + epsilon) * scale + shift, channel by channel.
struct ChannelNormalization: Operator {
  /// Keeps the root from zero.
  var epsilon: Float

  var name: String { "BatchNormalization" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count >= 2, inputs.count == 5, inputs.dropFirst().allSatisfy({ $0 == [x[1]] }) else {
      throw ShapeMismatch("statistics of shape \(Array(inputs.dropFirst())) do not fit an input of shape \(x)")
    }
    return x
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    let folded = BatchNormalization.affine(Array(inputs.dropFirst()), epsilon: epsilon)
    return ElementwiseKernel.scaleChannels(inputs[0], scale: folded.scale, shift: folded.shift)
  }
}

extension Operation {
  /// Batch normalisation at inference time.
  static func batchNormalization(epsilon: Float) -> Operation {
    Operation(ChannelNormalization(epsilon: epsilon))
  }
}

extension ChannelNormalization: OnnxOperator {
  static let types = ["BatchNormalization"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("training_mode", 0) == 0 else {
      throw reader.error(node, "the training mode is not supported", suggestion: "export the model for inference")
    }
    var parameters: [(String, Tensor)] = []
    for (index, what) in ["scale", "shift", "mean", "variance"].enumerated() {
      let tensor = try reader.required(node, input: index + 1, what)
      parameters.append((node.inputs[index + 1], tensor))
    }
    try reader.append(
      node, ChannelNormalization(epsilon: node.float("epsilon", 1e-5)), inputs: [node.inputs[0]], parameters: parameters
    )
  }

  func write(_ draft: inout OnnxDraft) { draft.attributes = [.float("epsilon", epsilon)] }
}

/// (x - mean) / sqrt(variance + epsilon) over all axes from one on, times a scale, plus a shift if there is one.
struct LayerNormalization: Operator {
  var axis: Int
  var epsilon: Float

  var name: String { "LayerNormalization" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    let axis = try Shapes.axis(axis, of: x.count)
    let width = x.dropFirst(axis).reduce(1, *)
    guard inputs.count >= 2, inputs.dropFirst().allSatisfy({ $0.reduce(1, *) == width }) else {
      throw ShapeMismatch("scale and shift of shapes \(Array(inputs.dropFirst())) do not fit \(x) from axis \(axis) on")
    }
    return x
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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

extension LayerNormalization: OnnxOperator {
  static let types = ["LayerNormalization"]
  var sinceOpset: Int64 { 17 }

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let own = LayerNormalization(axis: node.integer("axis", -1), epsilon: node.float("epsilon", 1e-5))
    try reader.append(node, own, inputs: node.inputs)
  }

  func write(_ draft: inout OnnxDraft) { draft.attributes = [.integer("axis", axis), .float("epsilon", epsilon)] }
}

/// (x - mean) / sqrt(variance + epsilon) over each group of channels of each image, then a scale and a shift a channel.
struct GroupNormalization: Operator {
  /// Groups of channels; every channel is one where it is `nil`.
  var groups: Int?
  var epsilon: Float

  var name: String { groups == nil ? "InstanceNormalization" : "GroupNormalization" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count >= 3, inputs.count == 3, inputs[1] == [x[1]], inputs[2] == [x[1]], groups ?? 1 > 0, x[1] > 0,
      x[1].isMultiple(of: groups ?? 1)
    else { throw ShapeMismatch("scale and shift do not fit the channels of the shapes \(inputs)") }
    return x
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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

extension GroupNormalization: OnnxOperator {
  static let types = ["InstanceNormalization", "GroupNormalization"]
  var sinceOpset: Int64 { groups == nil ? 13 : 21 }

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let groups = node.type == "GroupNormalization" ? node.integer("num_groups", 1) : nil
    try reader.append(
      node, GroupNormalization(groups: groups, epsilon: node.float("epsilon", 1e-5)), inputs: node.inputs)
  }

  func write(_ draft: inout OnnxDraft) {
    draft.attributes = [.float("epsilon", epsilon)] + (groups.map { [.integer("num_groups", $0)] } ?? [])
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
struct Softmax: Operator {
  /// The axis.
  var axis: Int
  /// Whether the axes from it on are joined.
  var isFlattened: Bool

  var name: String { "Softmax" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    _ = try Shapes.axis(axis, of: inputs[0].count)
    return inputs[0]
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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

extension Softmax: OnnxOperator {
  static let types = ["Softmax", "LogSoftmax"]

  /// Before opset 13 the axes from the given one on were flattened, and the first was the standard.
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let isOld = reader.opset < 13
    let (axis, rank) = (node.integer("axis", isOld ? 1 : -1), try reader.shape(node, input: 0).count)
    let own = Softmax(axis: axis, isFlattened: isOld && axis != -1 && axis != rank - 1)
    guard node.type == "LogSoftmax" else { return try reader.append(node, own, inputs: [node.inputs[0]]) }
    let shares = try reader.appendPart(node, "shares", own, inputs: [node.inputs[0]])
    try reader.append(node, Pointwise.logarithm, inputs: [shares])
  }

  func write(_ draft: inout OnnxDraft) {
    guard isFlattened, let x = draft.shapes.first else {
      draft.attributes = [.integer("axis", axis)]
      return
    }
    // The axes are joined for it and parted again.
    draft.insert("Flatten", [.integer("axis", axis)])
    draft.attributes = [.integer("axis", 1)]
    draft.follow("Reshape", [], integers: [-1] + x.dropFirst())
  }
}
