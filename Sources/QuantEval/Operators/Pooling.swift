internal import TextFormats

/// The largest value or the mean of each window.
struct Pooling: Operator {
  /// What is made of a window.
  enum Kind: Sendable, Hashable {
    /// The largest value; padding never wins.
    case maximum
    /// The mean, padding counted or not.
    case mean(countsPadding: Bool)
  }

  /// What is made of a window.
  var kind: Kind
  /// The window.
  var window: Window
  /// Whether a last window may hang over the end.
  var ceil: Bool

  var name: String { kind == .maximum ? "MaxPool" : "AveragePool" }
  var quantization: QuantizationRule { kind == .maximum ? .sharedRange : .ownRange }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count == 4 || x.count == 3 else {
      throw ShapeMismatch("an image is expected, the input has the shape \(x)")
    }
    guard let extent = window.output(height: x.count == 4 ? x[2] : 1, width: x[x.count - 1], ceil: ceil),
      window.padTop < window.kernelHeight, window.padBottom < window.kernelHeight,
      window.padLeft < window.kernelWidth, window.padRight < window.kernelWidth
    else { throw ShapeMismatch("the window does not fit an input of shape \(x)") }
    return [x[0], x[1]] + (x.count == 4 ? [extent.height, extent.width] : [extent.width])
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    let kernel = PoolingKernel(window: window, ceil: ceil, input: x.shape)
    switch kind {
    case .maximum: return Tensor(shape: kernel.outputShape(x.shape), values: kernel.largest(x.values))
    case .mean(let countsPadding):
      return Tensor(shape: kernel.outputShape(x.shape), values: kernel.means(x.values, countsPadding: countsPadding))
    }
  }
}

extension Operation {
  /// The largest value of each window.
  package static func maxPool(_ window: Window, ceil: Bool) -> Operation {
    Operation(Pooling(kind: .maximum, window: window, ceil: ceil))
  }
  /// The mean of each window.
  static func averagePool(_ window: Window, ceil: Bool, countsPadding: Bool) -> Operation {
    Operation(Pooling(kind: .mean(countsPadding: countsPadding), window: window, ceil: ceil))
  }
}

extension Pooling: OnnxOperator {
  static let types = ["MaxPool", "AveragePool"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let kind: Kind =
      node.type == "MaxPool" ? .maximum : .mean(countsPadding: node.integer("count_include_pad", 0) == 1)
    let own = Pooling(kind: kind, window: try reader.window(node, kernel: nil), ceil: node.integer("ceil_mode", 0) == 1)
    try reader.append(node, own, inputs: [node.inputs[0]])
  }

  func write(_ draft: inout OnnxDraft) {
    draft.add(window, rank: draft.shapes[0].count - 2, isPooling: true)
    draft.attributes.append(.integer("ceil_mode", ceil ? 1 : 0))
    if case .mean(let counts) = kind { draft.attributes.append(.integer("count_include_pad", counts ? 1 : 0)) }
  }
}

/// The mean of each channel.
struct GlobalAveragePooling: Operator {
  var name: String { "GlobalAveragePool" }
  var quantization: QuantizationRule { .ownRange }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count >= 3 else { throw ShapeMismatch("an image is expected, the input has the shape \(x)") }
    return Array(x.prefix(2)) + [Int](repeating: 1, count: x.count - 2)
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    Rearrangement.mean(inputs[0], axes: Array(2..<inputs[0].shape.count), keepsAxes: true)
  }
}

extension Operation {
  /// The mean of each channel.
  package static var globalAveragePool: Operation { Operation(GlobalAveragePooling()) }
}

extension GlobalAveragePooling: OnnxOperator {
  static let types = ["GlobalAveragePool"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(node, GlobalAveragePooling(), inputs: [node.inputs[0]])
  }
}
