internal import Glibc
internal import TextFormats

/// A function of two elements at a time, with broadcasting; truth is 1 and 0.
enum Pairwise: String, Operator {
  case add = "Add"
  case subtract = "Sub"
  case multiply = "Mul"
  case divide = "Div"
  case power = "Pow"
  case maximum = "Max"
  case minimum = "Min"
  case remainder = "Mod"
  /// x, or slope times x below zero.
  case prelu = "PRelu"
  case equal = "Equal"
  case greater = "Greater"
  case less = "Less"
  case greaterOrEqual = "GreaterOrEqual"
  case lessOrEqual = "LessOrEqual"
  case and = "And"
  case or = "Or"
  case xor = "Xor"

  var name: String { rawValue }

  var quantization: QuantizationRule {
    switch self {
    case .add, .multiply: .ownRange
    default: .float
    }
  }

  /// Whether the result is a truth.
  var isComparison: Bool {
    switch self {
    case .equal, .greater, .less, .greaterOrEqual, .lessOrEqual, .and, .or, .xor: true
    default: false
    }
  }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 2 else { throw ShapeMismatch("two inputs are expected, there are \(inputs.count)") }
    return try Shapes.broadcast(inputs[0], inputs[1])
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    let (a, b) = (inputs[0], inputs[1])
    func slow(_ body: (Float, Float) -> Float) -> Tensor { ElementwiseKernel.combine(a, b, body) }
    switch self {
    case .add: return ElementwiseKernel.combine(a, b) { $0 + $1 }
    case .subtract: return ElementwiseKernel.combine(a, b) { $0 - $1 }
    case .multiply: return ElementwiseKernel.combine(a, b) { $0 * $1 }
    case .divide: return ElementwiseKernel.combine(a, b) { $0 / $1 }
    case .power:
      if b.count == 1, b.values[0] == 2 { return ElementwiseKernel.combine(a, b) { x, _ in x * x } }
      return slow(powf)
    case .maximum: return ElementwiseKernel.combine(a, b) { $0 > $1 ? $0 : $1 }
    case .minimum: return ElementwiseKernel.combine(a, b) { $0 < $1 ? $0 : $1 }
    // Of whole numbers the sign is that of the divisor.
    case .remainder: return slow { $0 - $1 * ($0 / $1).rounded(.down) }
    case .prelu: return ElementwiseKernel.combine(a, b) { $0 >= 0 ? $0 : $0 * $1 }
    case .equal: return slow { $0 == $1 ? 1 : 0 }
    case .greater: return slow { $0 > $1 ? 1 : 0 }
    case .less: return slow { $0 < $1 ? 1 : 0 }
    case .greaterOrEqual: return slow { $0 >= $1 ? 1 : 0 }
    case .lessOrEqual: return slow { $0 <= $1 ? 1 : 0 }
    case .and: return slow { $0 != 0 && $1 != 0 ? 1 : 0 }
    case .or: return slow { $0 != 0 || $1 != 0 ? 1 : 0 }
    case .xor: return slow { ($0 != 0) != ($1 != 0) ? 1 : 0 }
    }
  }
}

extension Operation {
  /// The sum.
  package static var add: Operation { Operation(Pairwise.add) }
  /// The difference.
  static var subtract: Operation { Operation(Pairwise.subtract) }
  /// The product, element by element.
  static var multiply: Operation { Operation(Pairwise.multiply) }
  /// The quotient.
  static var divide: Operation { Operation(Pairwise.divide) }
}

extension Pairwise: OnnxOperator {
  static let types = allCases.map(\.rawValue) + ["Sum"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let own = Pairwise(rawValue: node.type) ?? .add
    guard var left = node.inputs.first else { throw reader.error(node, "it has no input") }
    // Max, Min and Sum take any number of inputs.
    let takesMore = [.maximum, .minimum].contains(own) || node.type == "Sum"
    guard node.inputs.count == 2 || takesMore else {
      throw reader.error(node, "two inputs are expected, there are \(node.inputs.count)")
    }
    guard node.inputs.count > 1 else { return try reader.alias(node) }
    if own == .remainder, node.integer("fmod", 0) != 0 { throw reader.error(node, "fmod is not supported") }
    for (index, right) in node.inputs.dropFirst().dropLast().enumerated() {
      left = try reader.appendPart(node, "\(index)", own, inputs: [left, right])
    }
    let inputs = [left, node.inputs[node.inputs.count - 1]]
    let isWhole = inputs.allSatisfy { reader.isWhole($0) }
    if own == .divide, isWhole {
      // Whole numbers divide towards zero.
      let quotient = try reader.appendPart(node, "quotient", own, inputs: inputs)
      return try reader.append(node, Pointwise.truncate, inputs: [quotient], isWhole: true)
    }
    try reader.append(node, own, inputs: inputs, isWhole: isWhole || own.isComparison)
  }

  func write(_ draft: inout OnnxDraft) {
    guard isComparison else { return }
    if [.and, .or, .xor].contains(self) {
      draft.insert("Cast", [.integer("to", 9)], input: 0)
      draft.insert("Cast", [.integer("to", 9)], input: 1)
    }
    draft.follow("Cast", [.integer("to", 1)])
  }
}

extension Pairwise: CaseIterable {}

/// One of two tensors, element by element: the second where the first is not 0, else the third.
struct Selection: Operator {
  var name: String { "Where" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 3 else { throw ShapeMismatch("three inputs are expected, there are \(inputs.count)") }
    return try Shapes.broadcast(Shapes.broadcast(inputs[0], inputs[1]), inputs[2])
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    guard let shape = try? shape(of: inputs.map(\.shape)) else { preconditionFailure("the network was checked") }
    let parts = inputs.map { Rearrangement.expand($0, shape).values }
    return Tensor(
      shape: shape, values: parts[0].indices.map { parts[0][$0] != 0 ? parts[1][$0] : parts[2][$0] })
  }
}

extension Selection: OnnxOperator {
  static let types = ["Where"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(
      node, Selection(), inputs: node.inputs, isWhole: node.inputs.dropFirst().allSatisfy { reader.isWhole($0) })
  }

  func write(_ draft: inout OnnxDraft) { draft.insert("Cast", [.integer("to", 9)], input: 0) }
}
