/// The largest value or the mean of each window.
package struct Pooling: Operator {
  /// What is made of a window.
  package enum Kind: Sendable, Hashable {
    /// The largest value; padding never wins.
    case maximum
    /// The mean, padding counted or not.
    case mean(countsPadding: Bool)
  }

  /// What is made of a window.
  package var kind: Kind
  /// The window.
  package var window: Window
  /// Whether a last window may hang over the end.
  package var ceil: Bool

  package init(kind: Kind, window: Window, ceil: Bool) {
    self.kind = kind
    self.window = window
    self.ceil = ceil
  }

  package var name: String { kind == .maximum ? "MaxPool" : "AveragePool" }
  package var quantization: QuantizationRule { kind == .maximum ? .sharedRange : .ownRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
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

  package func compute(_ inputs: [Tensor]) -> Tensor {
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
  package static func averagePool(_ window: Window, ceil: Bool, countsPadding: Bool) -> Operation {
    Operation(Pooling(kind: .mean(countsPadding: countsPadding), window: window, ceil: ceil))
  }
}

/// The mean of each channel.
package struct GlobalAveragePooling: Operator {
  package init() {}

  package var name: String { "GlobalAveragePool" }
  package var quantization: QuantizationRule { .ownRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count >= 3 else { throw ShapeMismatch("an image is expected, the input has the shape \(x)") }
    return Array(x.prefix(2)) + [Int](repeating: 1, count: x.count - 2)
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    Rearrangement.mean(inputs[0], axes: Array(2..<inputs[0].shape.count), keepsAxes: true)
  }
}

extension Operation {
  /// The mean of each channel.
  package static var globalAveragePool: Operation { Operation(GlobalAveragePooling()) }
}
