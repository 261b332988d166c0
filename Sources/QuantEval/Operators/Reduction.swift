internal import Glibc
internal import TextFormats

/// One number for all elements along some axes.
struct Reduction: Operator {
  /// What is made of the elements.
  enum Kind: String, Sendable, CaseIterable {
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
  var kind: Kind
  /// The axes; all where none are named.
  var axes: [Int]
  /// Whether the axes stay, with extent 1.
  var keepsAxes: Bool

  var name: String { kind.rawValue }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    var reduced: [Int] = []
    for axis in axes { reduced.append(try Shapes.axis(axis, of: x.count)) }
    if axes.isEmpty { reduced = Array(x.indices) }
    return x.indices.compactMap { reduced.contains($0) ? (keepsAxes ? 1 : nil) : x[$0] }
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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

extension Reduction: OnnxOperator {
  static let types = Kind.allCases.map(\.rawValue) + ["GlobalMaxPool"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard let kind = Kind(rawValue: node.type) else {
      let rank = try reader.shape(node, input: 0).count
      let own = Reduction(kind: .maximum, axes: Array(2..<max(2, rank)), keepsAxes: true)
      return try reader.append(node, own, inputs: [node.inputs[0]])
    }
    let axes = try reader.axes(node, inputSinceOpset: kind == .sum ? 13 : 18)
    if axes.isEmpty, node.integer("noop_with_empty_axes", 0) != 0 { return try reader.alias(node) }
    let own = Reduction(kind: kind, axes: axes, keepsAxes: node.integer("keepdims", 1) != 0)
    guard !reader.coversBatch(node.inputs[0], axes: axes) else {
      throw reader.error(node, "a \(kind == .mean ? "mean" : "value") over the batch is not a property of one row")
    }
    try reader.append(node, own, inputs: [node.inputs[0]])
  }

  func write(_ draft: inout OnnxDraft) {
    if !axes.isEmpty {
      if draft.opset >= (kind == .sum ? 13 : 18) {
        draft.addIntegers("axes", axes)
      } else {
        draft.attributes.append(.integers("axes", axes))
      }
    }
    draft.attributes.append(.integer("keepdims", keepsAxes ? 1 : 0))
  }
}

/// The place of the largest or smallest element along an axis; the first of equals.
struct Extremum: Operator {
  var isLargest: Bool
  var axis: Int
  var keepsAxis: Bool

  var name: String { isLargest ? "ArgMax" : "ArgMin" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    try Reduction(kind: .maximum, axes: [axis], keepsAxes: keepsAxis).shape(of: inputs)
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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

extension Extremum: OnnxOperator {
  static let types = ["ArgMax", "ArgMin"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("select_last_index", 0) == 0 else {
      throw reader.error(node, "the last of equals is not supported")
    }
    let own = Extremum(
      isLargest: node.type == "ArgMax", axis: node.integer("axis", 0), keepsAxis: node.integer("keepdims", 1) != 0)
    try reader.append(node, own, inputs: [node.inputs[0]], isWhole: true)
  }

  func write(_ draft: inout OnnxDraft) {
    draft.attributes = [.integer("axis", axis), .integer("keepdims", keepsAxis ? 1 : 0)]
    draft.follow("Cast", [.integer("to", 1)])
  }
}
