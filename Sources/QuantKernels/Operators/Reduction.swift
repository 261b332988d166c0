internal import Glibc

/// One number for all elements along some axes.
package struct Reduction: Operator {
  /// What is made of the elements.
  package enum Kind: String, Sendable, CaseIterable {
    case mean = "ReduceMean"
    case sum = "ReduceSum"
    case maximum = "ReduceMax"
    case minimum = "ReduceMin"
    case product = "ReduceProd"
    case squares = "ReduceSumSquare"
    case absolutes = "ReduceL1"
    case norm = "ReduceL2"
    case logarithm = "ReduceLogSum"
    case logarithmOfPowers = "ReduceLogSumExp"
  }

  /// What is made of the elements.
  package var kind: Kind
  /// The axes; all where none are named.
  package var axes: [Int]
  /// Whether the axes stay, with extent 1.
  package var keepsAxes: Bool

  package init(kind: Kind, axes: [Int], keepsAxes: Bool) {
    self.kind = kind
    self.axes = axes
    self.keepsAxes = keepsAxes
  }

  package var name: String { kind.rawValue }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    var reduced: [Int] = []
    for axis in axes { reduced.append(try Shapes.axis(axis, of: x.count)) }
    if axes.isEmpty { reduced = Array(x.indices) }
    return x.indices.compactMap { reduced.contains($0) ? (keepsAxes ? 1 : nil) : x[$0] }
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    func folded(_ start: Double, _ body: (Double, Double) -> Double) -> Tensor {
      Rearrangement.reduce(x, axes: axes, keepsAxes: keepsAxes, from: start, body)
    }
    func map(_ x: Tensor, _ body: (Float) -> Float) -> Tensor { ElementwiseKernel.map(x, body) }
    switch kind {
    case .mean: return Rearrangement.mean(x, axes: axes.isEmpty ? Array(x.shape.indices) : axes, keepsAxes: keepsAxes)
    case .sum: return folded(0) { $0 + $1 }
    case .maximum: return folded(-.infinity) { max($0, $1) }
    case .minimum: return folded(.infinity) { min($0, $1) }
    case .product: return folded(1) { $0 * $1 }
    case .squares: return folded(0) { $0 + $1 * $1 }
    case .absolutes: return folded(0) { $0 + abs($1) }
    case .norm: return map(folded(0) { $0 + $1 * $1 }) { $0.squareRoot() }
    case .logarithm: return map(folded(0) { $0 + $1 }, logf)
    case .logarithmOfPowers:
      let largest = Reduction(kind: .maximum, axes: axes, keepsAxes: true).compute(inputs)
      let powers = ElementwiseKernel.combine(x, largest) { expf($0 - $1) }
      let sum = Reduction(kind: .logarithm, axes: axes, keepsAxes: keepsAxes).compute([powers])
      return Pairwise.add.compute([sum, Tensor(shape: sum.shape, values: largest.values)])
    }
  }
}

extension Operation {
  /// The mean over axes; over all where none are named.
  static func reduceMean(_ axes: [Int], keepsAxes: Bool) -> Operation {
    Operation(Reduction(kind: .mean, axes: axes, keepsAxes: keepsAxes))
  }
}

/// The place of the largest or smallest element along an axis; the first of equals.
package struct Extremum: Operator {
  var isLargest: Bool
  package var axis: Int
  package var keepsAxis: Bool

  package init(isLargest: Bool, axis: Int, keepsAxis: Bool) {
    self.isLargest = isLargest
    self.axis = axis
    self.keepsAxis = keepsAxis
  }

  package var name: String { isLargest ? "ArgMax" : "ArgMin" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    try Reduction(kind: .maximum, axes: [axis], keepsAxes: keepsAxis).shape(of: inputs)
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    let axis = axis < 0 ? axis + x.shape.count : axis
    let (inner, extent) = (x.shape.dropFirst(axis + 1).reduce(1, *), x.shape[axis])
    guard let shape = try? shape(of: [x.shape]) else { preconditionFailure("the network was checked") }
    var result = Tensor(shape: shape)
    for place in result.values.indices {
      let start = place / inner * inner * extent + place % inner
      var best = 0
      for index in 0..<extent {
        let (value, known) = (x.values[start + index * inner], x.values[start + best * inner])
        if isLargest ? value > known : value < known { best = index }
      }
      result.values[place] = Float(best)
    }
    return result
  }
}
