/// A convolution with a weight [out, in / group, taps...] and perhaps a bias [out].
package struct Convolution: Operator {
  /// The window.
  package var window: Window
  /// Groups of channels that do not see each other.
  package var group: Int

  /// A convolution.
  package init(_ window: Window, group: Int) { (self.window, self.group) = (window, group) }

  package var name: String { "Conv" }
  package var quantization: QuantizationRule { .layer }

  /// Whether each channel has exactly one filter, which sees no other channel.
  package static func isDepthwise(weight shape: [Int], groups: Int) -> Bool {
    groups > 1 && shape.starts(with: [groups, 1])
  }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count >= 2, inputs[0].count == inputs[1].count, inputs[0].count == 3 || inputs[0].count == 4 else {
      throw ShapeMismatch(
        "a weight of shape \(inputs.dropFirst().first ?? []) does not fit an input of shape \(inputs.first ?? [])")
    }
    let (x, weight) = (inputs[0], inputs[1])
    let taps = x.count == 4 ? [window.kernelHeight, window.kernelWidth] : [window.kernelWidth]
    guard
      group >= 1, weight[1] >= 1, weight[0] >= 1, x[1].isMultiple(of: group), x[1] / group == weight[1],
      weight[0].isMultiple(of: group), Array(weight.dropFirst(2)) == taps
    else {
      throw ShapeMismatch("a weight of shape \(weight) in \(group) groups does not fit an input of shape \(x)")
    }
    try Shapes.checkBias(inputs, outputs: weight[0])
    guard let extent = window.output(height: x.count == 4 ? x[2] : 1, width: x[x.count - 1]) else {
      throw ShapeMismatch("the window does not fit an input of shape \(x)")
    }
    return try Shapes.limited([x[0], weight[0]] + (x.count == 4 ? [extent.height, extent.width] : [extent.width]))
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    ConvolutionKernel(window: window, group: group, input: inputs[0].shape, outputChannels: inputs[1].shape[0])
      .forward(inputs[0], weight: inputs[1].values, bias: inputs.count > 2 ? inputs[2].values : nil)
  }
}

extension Operation {
  /// A convolution.
  package static func convolution(_ window: Window, group: Int) -> Operation {
    Operation(Convolution(window, group: group))
  }
}
