// Small dense networks asked one row at a time, inside a simulation: every sum is formed in a fixed order, so that the
// answer is the same on every machine, whatever its vector units and matrix libraries.

package import TextFormats

/// A chain of dense layers and rectifiers, in integers or in float.
///
/// With a precision such as `w8a8` weights are quantized by output channel and inputs by the ranges that the model carries
/// in itself; accumulators are 32-bit integers, exact. `fp32` adds floats one after the other.
package struct ScoringNetwork: Sendable {
  private enum Weights {
    /// Input by input, so that the sums of all outputs grow side by side, each in the order of the inputs.
    case float([Float])
    case integer([Int8], input: AffineQuantizer, scales: [Float], bias: [Int32])
  }

  private struct Layer {
    let inputs: Int
    let outputs: Int
    let weights: Weights
    let bias: [Float]
    let isRectified: Bool
  }

  private let layers: [Layer]
  /// Length of an input row.
  package let inputCount: Int
  /// Length of an output row.
  package let outputCount: Int

  /// Prepares a network whose layers are quantized by a plan; layers without one stay in float.
  /// - Throws: `InputError` for an operation that is no dense layer or rectifier.
  @_optimize(none)
  package init(_ network: Network, plan: QuantizationPlan, source: String) throws(InputError) {
    var layers: [Layer] = []
    var tensor = network.inputName
    for (index, node) in network.nodes.enumerated() {
      let place = InputPlace(source: source, path: "node '\(node.name)' (\(node.operation.name))")
      guard node.inputs == [tensor] else { throw InputError(place, "the layers form no chain") }
      tensor = node.output
      switch node.operation {
      case let operation where operation.own is Dense:
        let weight = network.weight(of: index)
        var weights = Weights.float(weight.values)
        if let quantizers = plan[index]?.weight, let input = plan[index]?.input {
          let quantized = QuantizedWeight(weight, quantizers: quantizers)
          weights = .integer(
            quantized.integers, input: input,
            scales: (0..<weight.shape[0]).map { input.scale * quantized.quantizer(of: $0).scale },
            bias: quantized.accumulatorBias(network.bias(of: index), input: input))
        } else if let quantizers = plan[index]?.weight {
          weights = .float(QuantizedWeight(weight, quantizers: quantizers).tensor.values)
        }
        if case .float(let values) = weights {
          let rows = Tensor(shape: weight.shape, values: values)
          weights = .float(Rearrangement.transpose(rows, [1, 0]).values)
        }
        layers.append(
          Layer(
            inputs: weight.shape[1], outputs: weight.shape[0], weights: weights, bias: network.bias(of: index),
            isRectified: false))
      case .relu:
        guard let last = layers.popLast() else { throw InputError(place, "a rectifier before the first layer") }
        layers.append(
          Layer(
            inputs: last.inputs, outputs: last.outputs, weights: last.weights, bias: last.bias, isRectified: true))
      case .identity, .flatten(axis: 1): continue
      default: throw InputError(place, "only chains of dense layers and rectifiers can be asked inside a simulation")
      }
    }
    guard let first = layers.first, let last = layers.last, tensor == network.outputName else {
      throw InputError(InputPlace(source: source), "it has no layers")
    }
    self.layers = layers
    inputCount = first.inputs
    outputCount = last.outputs
  }

  /// The index of the largest of the first `count` outputs, the first of equals.
  /// - Precondition: There are ``inputCount`` features.
  package func best(_ features: UnsafeBufferPointer<Float>, among count: Int) -> Int {
    scores(features) { scores in
      var best = 0
      for index in 1..<max(1, min(count, scores.count)) where scores[index] > scores[best] { best = index }
      return best
    }
  }

  /// Shows the outputs for a row.
  /// - Precondition: There are ``inputCount`` features.
  package func scores<Result>(
    _ features: UnsafeBufferPointer<Float>, _ body: (UnsafeBufferPointer<Float>) -> Result
  ) -> Result {
    precondition(features.count == inputCount, "\(features.count) features for a network of \(inputCount)")
    let width = layers.reduce(inputCount) { max($0, max($1.inputs, $1.outputs)) }
    return withUnsafeTemporaryAllocation(of: Float.self, capacity: 2 * width) { room in
      withUnsafeTemporaryAllocation(of: Int32.self, capacity: width) { levels in
        for index in 0..<inputCount { room[index] = features[index] }
        var (current, next) = (0, width)
        for layer in layers {
          Self.run(layer, room, from: current, to: next, levels)
          swap(&current, &next)
        }
        return body(UnsafeBufferPointer(rebasing: room[current..<current + outputCount]))
      }
    }
  }

  private static func run(
    _ layer: Layer, _ room: UnsafeMutableBufferPointer<Float>, from source: Int, to target: Int,
    _ levels: UnsafeMutableBufferPointer<Int32>
  ) {
    switch layer.weights {
    case .float(let weights):
      weights.withUnsafeBufferPointer { weights in
        let sums = UnsafeMutableBufferPointer(rebasing: room[target..<target + layer.outputs])
        for output in sums.indices { sums[output] = 0 }
        for input in 0..<layer.inputs {
          let (value, first) = (room[source + input], input * layer.outputs)
          for output in sums.indices { sums[output] += weights[first + output] * value }
        }
        for output in sums.indices {
          let sum = sums[output] + layer.bias[output]
          sums[output] = layer.isRectified ? max(0, sum) : sum
        }
      }
    case .integer(let weights, let quantizer, let scales, let bias):
      for input in 0..<layer.inputs {
        levels[input] = Int32(quantizer.level(room[source + input])) - quantizer.zeroPoint
      }
      for output in 0..<layer.outputs {
        var sum = bias[output]
        for input in 0..<layer.inputs { sum &+= Int32(weights[output * layer.inputs + input]) &* levels[input] }
        let value = Float(sum) * scales[output]
        room[target + output] = layer.isRectified ? max(0, value) : value
      }
    }
  }
}
