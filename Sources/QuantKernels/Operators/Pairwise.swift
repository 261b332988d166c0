internal import Glibc

/// A function of two elements at a time, with broadcasting; truth is 1 and 0.
package enum Pairwise: String, Operator {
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

  package var name: String { rawValue }

  package var quantization: QuantizationRule {
    switch self {
    case .add, .multiply: .ownRange
    default: .float
    }
  }

  /// Whether the result is a truth.
  package var isComparison: Bool {
    switch self {
    case .equal, .greater, .less, .greaterOrEqual, .lessOrEqual, .and, .or, .xor: true
    default: false
    }
  }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 2 else { throw ShapeMismatch("two inputs are expected, there are \(inputs.count)") }
    return try Shapes.broadcast(inputs[0], inputs[1])
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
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
  package static var divide: Operation { Operation(Pairwise.divide) }
}

extension Pairwise: CaseIterable {}

/// One of two tensors, element by element: the second where the first is not 0, else the third.
package struct Selection: Operator {
  package init() {}

  package var name: String { "Where" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 3 else { throw ShapeMismatch("three inputs are expected, there are \(inputs.count)") }
    return try Shapes.broadcast(Shapes.broadcast(inputs[0], inputs[1]), inputs[2])
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    guard let shape = try? shape(of: inputs.map(\.shape)) else { preconditionFailure("the network was checked") }
    let parts = inputs.map { Rearrangement.expand($0, shape).values }
    return Tensor(
      shape: shape, values: parts[0].indices.map { parts[0][$0] != 0 ? parts[1][$0] : parts[2][$0] })
  }
}
