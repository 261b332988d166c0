import SimEngine
import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Derivatives")
struct DerivativeTests {
  static let cases: [(String, Operation, [[Int]])] = [
    ("add", .add, [[2, 3, 4], [3, 1]]), ("subtract", .subtract, [[2, 3, 4], [4]]),
    ("multiply", .multiply, [[2, 3, 4], [2, 1, 4]]), ("divide", .divide, [[2, 3], [2, 3]]),
    ("matrix product", .matrixProduct, [[2, 3, 4], [4, 2]]),
    ("relu", .relu, [[2, 5]]), ("leaky relu", .leakyRelu(alpha: 0.1), [[2, 5]]),
    ("clip", .clip(minimum: -0.5, maximum: 0.7), [[2, 5]]), ("sigmoid", .sigmoid, [[2, 5]]), ("tanh", .tanh, [[2, 5]]),
    ("softmax", .softmax(axis: 1, isFlattened: false), [[2, 3, 2]]),
    ("flattened softmax", .softmax(axis: 1, isFlattened: true), [[2, 3, 2]]),
    ("max pool", .maxPool(Window(kernel: 2, stride: 1, pad: 1), ceil: false), [[1, 2, 3, 3]]),
    (
      "average pool", .averagePool(Window(kernel: 2, stride: 2, pad: 1), ceil: true, countsPadding: true),
      [[1, 2, 3, 3]]
    ),
    ("global average pool", .globalAveragePool, [[2, 3, 2, 2]]),
    ("mean", .reduceMean([-1, 1], keepsAxes: false), [[2, 3, 2, 2]]),
    ("mean of all", .reduceMean([], keepsAxes: true), [[1, 3, 2]]),
    ("flatten", .flatten(axis: 1), [[2, 3, 2]]), ("reshape", .reshape([0, -1], allowsZero: false), [[2, 3, 2]]),
    ("concatenate", Operation(Concatenation(axis: 1)), [[2, 1, 2], [2, 3, 2]]),
    ("transpose", Operation(Transposition(order: [0, 2, 1])), [[2, 3, 2]]),
    ("depth to space", Operation(PixelShuffle(block: 2)), [[2, 8, 1, 2]]),
    ("depth to space, CRD", Operation(PixelShuffle(block: 2, mode: .crd)), [[2, 8, 1, 2]]),
    ("space to depth", Operation(PixelShuffle(block: 2, isInverse: true)), [[1, 2, 2, 4]]),
    ("pad", Operation(Padding(amounts: [1, 0, 2, 1], axes: [2, 1], value: 3)), [[2, 2, 2]]),
    ("slice", Operation(Slicing(parts: [.init(axis: 1, start: 2, count: 2, step: -2)])), [[2, 3, 2]]),
    ("expand", Operation(Expansion(extents: [2, 3, 2])), [[3, 1]]), ("identity", .identity, [[2, 3]]),
    ("prelu", Operation(Pairwise.prelu), [[2, 3, 4], [3, 1]]),
    ("maximum", Operation(Pairwise.maximum), [[2, 3], [2, 3]]),
    ("gelu", Operation(Pointwise.gelu(isApproximate: false)), [[2, 5]]),
    ("hard swish", Operation(Pointwise.hardSwish), [[2, 5]]),
    ("sum", Operation(Reduction(kind: .sum, axes: [1], keepsAxes: false)), [[2, 3, 2]]),
    ("largest", Operation(Reduction(kind: .maximum, axes: [-1], keepsAxes: true)), [[2, 3, 2]]),
    ("layer normalization", Operation(LayerNormalization(axis: 1, epsilon: 1e-5)), [[2, 3, 2], [3, 2], [3, 2]]),
    ("group normalization", Operation(GroupNormalization(groups: 2, epsilon: 1e-5)), [[2, 4, 3], [4], [4]]),
    ("erf", Operation(Pointwise.erf), [[2, 5]]), ("where", Operation(Selection()), [[2, 3], [3], [2, 3]]),
    ("reflection", Operation(Padding(amounts: [2, 1], axes: [1], value: 0, mode: .reflect)), [[2, 3]]),
    ("L1 norm", Operation(Reduction(kind: .absolutes, axes: [1], keepsAxes: false)), [[2, 3]]),
    ("L2 norm", Operation(Reduction(kind: .norm, axes: [1], keepsAxes: false)), [[2, 3]]),
    ("product", Operation(Reduction(kind: .product, axes: [1], keepsAxes: false)), [[2, 3]]),
    ("log-sum-exp", Operation(Reduction(kind: .logarithmOfPowers, axes: [1], keepsAxes: false)), [[2, 3]]),
  ]

  @Test("a derivative is what a small change of an input does to the output", arguments: cases)
  func slopes(name: String, operation: Operation, shapes: [[Int]]) throws {
    var random = RandomStream(StreamKey(seed: 3, replication: 0, entity: name, purpose: "values"))
    func drawn(_ shape: [Int]) -> Tensor {
      Tensor(shape: shape, values: (0..<shape.reduce(1, *)).map { _ in Float(random.uniform(from: -2, to: 2)) })
    }
    let inputs = shapes.map(drawn)
    let output = operation.own.compute(inputs)
    #expect(output.shape == (try operation.own.shape(of: shapes)))
    let weights = drawn(output.shape)
    func value(_ inputs: [Tensor]) -> Double {
      zip(operation.own.compute(inputs).values, weights.values).reduce(0) { $0 + Double($1.0) * Double($1.1) }
    }
    let differentiable = try #require(operation.own as? any DifferentiableOperator)
    let gradients = differentiable.gradients(weights, inputs, output: output)
    #expect(gradients.map(\.shape) == shapes)
    let step: Float = 1.0 / 256
    for (side, gradient) in gradients.enumerated() {
      for index in 0..<gradient.count {
        var (up, down) = (inputs, inputs)
        up[side].values[index] += step
        down[side].values[index] -= step
        let slope = (value(up) - value(down)) / Double(2 * step)
        #expect(abs(slope - Double(gradient.values[index])) < 2e-2 * max(1, abs(slope)), "input \(side)[\(index)]")
      }
    }
  }

  @Test("a gather adds up the gradients of an element that it picks twice")
  func gather() {
    let x = Tensor(shape: [1, 3])
    let gradient = Tensor(shape: [1, 3], values: [1, 2, 4])
    var indices = Tensor(shape: [3], values: [2, 0, -1])
    #expect(Gathering(axis: 1).gradients(gradient, [x, indices], output: x)[0].values == [2, 0, 5])
    indices.shape = [1, 3]
    #expect(ElementGathering(axis: 1).gradients(gradient, [x, indices], output: x)[0].values == [2, 0, 5])
  }

  @Test("scale and shift of a batch normalisation have their derivatives")
  func batchNormalization() {
    var random = RandomStream(StreamKey(seed: 4, replication: 0, entity: "normalisation", purpose: "values"))
    func drawn(_ shape: [Int], _ low: Double) -> Tensor {
      Tensor(shape: shape, values: (0..<shape.reduce(1, *)).map { _ in Float(random.uniform(from: low, to: 2)) })
    }
    let x = drawn([2, 3, 2], -2)
    let parameters = [drawn([3], 0.5), drawn([3], -1), drawn([3], -1), drawn([3], 0.5)]
    let normalization = ChannelNormalization(epsilon: 1e-5)
    let output = normalization.compute([x] + parameters)
    let weights = drawn([2, 3, 2], -2)
    let gradients = normalization.gradients(weights, [x] + parameters, output: output)
    for (which, gradient) in gradients.dropFirst().enumerated() {
      for index in 0..<3 {
        func value(_ change: Float) -> Double {
          var changed = parameters
          changed[which].values[index] += change
          let y = normalization.compute([x] + changed).values
          return zip(y, weights.values).reduce(0) { $0 + Double($1.0) * Double($1.1) }
        }
        let slope = (value(1.0 / 64) - value(-1.0 / 64)) * 32
        #expect(abs(slope - Double(gradient.values[index])) < 1e-2 * max(1, abs(slope)))
      }
    }
  }
}
