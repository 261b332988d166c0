// Derivatives of operators that are no convolution or dense layer: what reaches their inputs for what reaches the output.

internal import Glibc

/// An operator that a gradient can pass.
protocol DifferentiableOperator: Operator {
  /// Gradients of the inputs and then the parameters, in their order; those at the end that nobody trains may be left out.
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor]
}

extension Pairwise: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    func gathered(_ first: Tensor, _ second: Tensor) -> [Tensor] {
      [first.gathered(onto: inputs[0].shape), second.gathered(onto: inputs[1].shape)]
    }
    func masked(_ comparison: Pairwise) -> Tensor {
      Pairwise.multiply.compute([gradient, comparison.compute(inputs)])
    }
    switch self {
    case .add: return gathered(gradient, gradient)
    case .subtract: return gathered(gradient, ElementwiseKernel.map(gradient) { -$0 })
    case .multiply:
      return gathered(
        Pairwise.multiply.compute([gradient, inputs[1]]),
        Pairwise.multiply.compute([gradient, inputs[0]]))
    case .divide:
      let quotient = Pairwise.divide.compute([gradient, inputs[1]])
      return gathered(quotient, ElementwiseKernel.combine(quotient, output) { -$0 * $1 })
    case .power:
      let powers = ElementwiseKernel.combine(output, inputs[0]) { $1 == 0 ? 0 : $0 / $1 }
      let slopes = Pairwise.multiply.compute([powers, inputs[1]])
      return [Pairwise.multiply.compute([gradient, slopes]).gathered(onto: inputs[0].shape)]
    case .maximum: return gathered(masked(.greater), masked(.lessOrEqual))
    case .minimum: return gathered(masked(.less), masked(.greaterOrEqual))
    case .prelu:
      let slopes = ElementwiseKernel.combine(inputs[0], inputs[1]) { $0 >= 0 ? 1 : $1 }
      let negative = ElementwiseKernel.map(inputs[0]) { min($0, 0) }
      return gathered(
        Pairwise.multiply.compute([gradient, slopes]),
        Pairwise.multiply.compute([gradient, negative]))
    // What compares has no slope.
    default: return []
    }
  }
}

extension Pointwise: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let x = inputs[0]
    func times(_ other: Tensor, _ slope: (Float) -> Float) -> [Tensor] {
      [Pairwise.multiply.compute([gradient, ElementwiseKernel.map(other, slope)])]
    }
    switch self {
    case .identity, .narrow: return [gradient]
    case .erf: return times(x) { 1.128_379_2 * expf(-$0 * $0) }
    case .gelu(false):
      return times(x) { (x: Float) in 0.5 * erfcf(x * -0.707_106_77) + 0.398_942_3 * x * expf(x * x / -2) }
    case .relu: return [ElementwiseKernel.combine(gradient, x) { $1 > 0 ? $0 : 0 }]
    case .leakyRelu(let alpha): return [ElementwiseKernel.combine(gradient, x) { $1 >= 0 ? $0 : alpha * $0 }]
    case .clip(let minimum, let maximum):
      return [ElementwiseKernel.combine(gradient, x) { $1 >= minimum && $1 <= maximum ? $0 : 0 }]
    case .sigmoid: return [ElementwiseKernel.combine(gradient, output) { $0 * $1 * (1 - $1) }]
    case .tanh: return [ElementwiseKernel.combine(gradient, output) { $0 * (1 - $1 * $1) }]
    case .hardSigmoid(let alpha, _): return times(output) { $0 > 0 && $0 < 1 ? alpha : 0 }
    case .hardSwish: return times(x) { $0 <= -3 ? 0 : $0 >= 3 ? 1 : $0 / 3 + 0.5 }
    case .exponential: return times(output) { $0 }
    case .logarithm: return times(x) { 1 / $0 }
    case .squareRoot: return times(output) { $0 == 0 ? 0 : 0.5 / $0 }
    case .reciprocal: return times(output) { -$0 * $0 }
    case .negative: return times(x) { _ in -1 }
    case .absolute: return times(x) { $0 < 0 ? -1 : 1 }
    case .softplus: return times(x, ElementwiseKernel.sigmoid)
    case .floor, .ceiling, .round, .truncate, .sign, .not, .isNonzero, .isNaN: return []
    default:
      // The slope of a smooth function, from both sides.
      let step: Float = 1.0 / 256
      let (up, down) = (
        compute([ElementwiseKernel.map(x) { $0 + step }]), compute([ElementwiseKernel.map(x) { $0 - step }])
      )
      return times(ElementwiseKernel.combine(up, down) { ($0 - $1) / (2 * step) }) { $0 }
    }
  }
}

extension MatrixMultiplication: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    func turned(_ x: Tensor) -> Tensor {
      var order = Array(x.shape.indices)
      order.swapAt(order.count - 1, order.count - 2)
      return Rearrangement.transpose(x, order)
    }
    return [
      MatrixKernel.product(gradient, turned(inputs[1])).gathered(onto: inputs[0].shape),
      MatrixKernel.product(turned(inputs[0]), gradient).gathered(onto: inputs[1].shape),
    ]
  }
}

extension Softmax: DifferentiableOperator {
  /// y (g - sum g y) over the axes that were normalised.
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let shape = output.shape
    let axis = axis < 0 ? axis + shape.count : axis
    let outer = shape.prefix(axis).reduce(1, *)
    let extent = isFlattened ? shape.dropFirst(axis).reduce(1, *) : shape[axis]
    let inner = isFlattened ? 1 : shape.dropFirst(axis + 1).reduce(1, *)
    var result = gradient
    for block in 0..<outer {
      for lane in 0..<inner {
        let places = (0..<extent).map { (block * extent + $0) * inner + lane }
        let sum = places.reduce(Float(0)) { $0 + gradient.values[$1] * output.values[$1] }
        for place in places { result.values[place] = output.values[place] * (gradient.values[place] - sum) }
      }
    }
    return [result]
  }
}

extension Pooling: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let x = inputs[0]
    let kernel = PoolingKernel(window: window, ceil: ceil, input: x.shape)
    if case .mean(let countsPadding) = kind {
      return [Tensor(shape: x.shape, values: kernel.spread(gradient.values, countsPadding: countsPadding))]
    }
    var result = Tensor(shape: x.shape)
    for (place, source) in kernel.maxima(x.values).sources.enumerated() {
      result.values[Int(source)] += gradient.values[place]
    }
    return [result]
  }
}

extension GlobalAveragePooling: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let share = Float(inputs[0].shape.dropFirst(2).reduce(1, *))
    return [Rearrangement.expand(ElementwiseKernel.map(gradient) { $0 / share }, inputs[0].shape)]
  }
}

extension Reduction: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let x = inputs[0]
    let axes = axes.isEmpty ? Array(x.shape.indices) : axes.map { $0 < 0 ? $0 + x.shape.count : $0 }
    let kept = x.shape.indices.map { axes.contains($0) ? 1 : x.shape[$0] }
    let spread = Rearrangement.expand(Tensor(shape: kept, values: gradient.values), x.shape)
    func times(_ slope: (_ input: Float, _ output: Float) -> Float) -> [Tensor] {
      let slopes = ElementwiseKernel.combine(x, Tensor(shape: kept, values: output.values), slope)
      return [Pairwise.multiply.compute([spread, slopes])]
    }
    switch kind {
    case .mean:
      let share = Float(gradient.count) / Float(max(1, x.count))
      return [ElementwiseKernel.map(spread) { $0 * share }]
    case .sum: return [spread]
    case .squares: return [ElementwiseKernel.combine(spread, x) { 2 * $0 * $1 }]
    case .maximum, .minimum:
      let best = Rearrangement.expand(Tensor(shape: kept, values: output.values), x.shape)
      let mask = Pairwise.equal.compute([x, best])
      return [Pairwise.multiply.compute([spread, mask])]
    case .absolutes: return times { x, _ in x < 0 ? -1 : 1 }
    case .norm: return times { x, y in y == 0 ? 0 : x / y }
    case .product: return times { x, y in x == 0 ? 0 : y / x }
    case .logarithm: return times { _, y in expf(-y) }
    case .logarithmOfPowers: return times { x, y in expf(x - y) }
    }
  }
}

extension ChannelNormalization: DifferentiableOperator {
  /// Of the parameters scale and shift are trained.
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let (x, parameters) = (inputs[0], Array(inputs.dropFirst()))
    let channels = x.shape[1]
    let plane = x.shape.dropFirst(2).reduce(1, *)
    var (scale, shift) = ([Double](repeating: 0, count: channels), [Double](repeating: 0, count: channels))
    let deviations = parameters[3].values.map { (Double($0) + Double(epsilon)).squareRoot() }
    for index in 0..<gradient.count {
      let channel = index / plane % channels
      let centred = Double(x.values[index]) - Double(parameters[2].values[channel])
      scale[channel] += Double(gradient.values[index]) * centred / deviations[channel]
      shift[channel] += Double(gradient.values[index])
    }
    let factors = BatchNormalization.affine(parameters, epsilon: epsilon).scale
    return [
      ElementwiseKernel.scaleChannels(gradient, scale: factors, shift: [Float](repeating: 0, count: channels)),
      Tensor(shape: [channels], values: scale.map { Float($0) }),
      Tensor(shape: [channels], values: shift.map { Float($0) }),
    ]
  }
}

// MARK: - Operators that move elements about

extension Reshaping: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    [Tensor(shape: inputs[0].shape, values: gradient.values)]
  }
}

extension Flattening: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    [Tensor(shape: inputs[0].shape, values: gradient.values)]
  }
}

extension Transposition: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let order = order.isEmpty ? Array(output.shape.indices.reversed()) : order
    var back = order
    for (place, axis) in order.enumerated() { back[axis] = place }
    return [Rearrangement.transpose(gradient, back)]
  }
}

extension PixelShuffle: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    [PixelShuffle(block: block, mode: mode, isInverse: !isInverse).compute([gradient])]
  }
}

extension Concatenation: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let axis = axis < 0 ? axis + output.shape.count : axis
    var start = 0
    return inputs.map { input in
      defer { start += input.shape[axis] }
      return Rearrangement.slice(gradient, [.init(axis: axis, start: start, count: input.shape[axis], step: 1)])
    }
  }
}

extension Expansion: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    [gradient.gathered(onto: inputs[0].shape)]
  }
}

extension Slicing: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    var result = Tensor(shape: inputs[0].shape)
    var moves = StridedLoop.steps(inputs[0].shape)
    var start = 0
    for part in parts {
      start += part.start * moves[part.axis]
      moves[part.axis] *= part.step
    }
    Rearrangement.walk(gradient.shape, moves) { index, target in
      result.values[start + target] = gradient.values[index]
    }
    return [result]
  }
}

extension Padding: DifferentiableOperator {
  /// A border of a constant taken off.
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    guard mode == .constant else { return [scattered(gradient, inputs)] }
    guard let border = try? Shapes.border(amounts, axes, of: inputs[0].shape) else { return [] }
    return [Rearrangement.pad(gradient, border.map { -$0 }, value: 0)]
  }
}

extension InputPart: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] { [] }
}

extension Tensor {
  /// Sums over the axes along which a tensor of a shape was repeated.
  func gathered(onto shape: [Int]) -> Tensor {
    guard self.shape != shape else { return self }
    var sums = [Double](repeating: 0, count: shape.reduce(1, *))
    Rearrangement.walk(self.shape, StridedLoop.steps(shape, rank: self.shape.count)) { index, target in
      sums[target] += Double(values[index])
    }
    return Tensor(shape: shape, values: sums.map { Float($0) })
  }
}

extension Operation {
  /// Whether the operator declares its derivatives.
  package var isDifferentiable: Bool { own is any DifferentiableOperator }
}
