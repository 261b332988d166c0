// Derivatives of the normalizations, lookups and masks that transformers use.

extension LayerNormalization: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let width = inputs[1].count
    return MomentKernel.gradients(gradient, inputs, width: width, epsilon: epsilon) { $0 % width }
  }
}

extension GroupNormalization: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let channels = output.shape[1]
    let plane = output.shape.dropFirst(2).reduce(1, *)
    let width = channels / (groups ?? channels) * plane
    return MomentKernel.gradients(gradient, inputs, width: width, epsilon: epsilon) { $0 / plane % channels }
  }
}

extension MomentKernel {
  /// Gradients of the input, the scale and the optional shift of a normalization over runs of `width` elements.
  /// - Parameter channel: Maps an element to its scale.
  fileprivate static func gradients(
    _ gradient: Tensor, _ inputs: [Tensor], width: Int, epsilon: Float, channel: (Int) -> Int
  ) -> [Tensor] {
    let x = inputs[0].values
    let weights = inputs[1].values
    var input = gradient.values
    var scale = [Float](repeating: 0, count: weights.count)
    var shift = scale
    for start in stride(from: 0, to: x.count, by: max(1, width)) {
      let run = start..<start + width
      let moments = moments(x, run, epsilon: epsilon)
      var sum = 0.0
      var projection = 0.0
      for index in run {
        let channel = channel(index)
        let normalized = (x[index] - moments.mean) * moments.factor
        scale[channel] += input[index] * normalized
        shift[channel] += input[index]
        input[index] *= weights[channel]
        sum += Double(input[index])
        projection += Double(input[index] * normalized)
      }
      for index in run {
        let normalized = Double((x[index] - moments.mean) * moments.factor)
        input[index] = moments.factor * (input[index] - Float((sum + normalized * projection) / Double(width)))
      }
    }
    return zip(inputs, [input, scale, shift]).map { Tensor(shape: $0.shape, values: $1) }
  }
}

extension Gathering: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] { [scattered(gradient, inputs)] }
}

extension ElementGathering: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] { [scattered(gradient, inputs)] }
}

extension Operator {
  /// The gradient of the first input of an operator that only copies its elements.
  ///
  /// Running the operator on positions, stored as the bit patterns of floats, shows where each output comes from.
  func scattered(_ gradient: Tensor, _ inputs: [Tensor]) -> Tensor {
    let positions = Tensor(
      shape: inputs[0].shape, values: inputs[0].values.indices.map { Float(bitPattern: UInt32($0)) })
    var result = Tensor(shape: positions.shape)
    for (source, value) in zip(compute([positions] + inputs.dropFirst()).values, gradient.values) {
      result.values[Int(source.bitPattern)] += value
    }
    return result
  }
}

extension Selection: DifferentiableOperator {
  func gradients(_ gradient: Tensor, _ inputs: [Tensor], output: Tensor) -> [Tensor] {
    let zero = Tensor(shape: [])
    return [
      Tensor(shape: inputs[0].shape), compute([inputs[0], gradient, zero]).gathered(onto: inputs[1].shape),
      compute([inputs[0], zero, gradient]).gathered(onto: inputs[2].shape),
    ]
  }
}
