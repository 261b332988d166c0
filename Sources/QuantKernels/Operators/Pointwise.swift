internal import Glibc

/// A function of one element at a time.
package enum Pointwise: Operator {
  /// The input itself.
  case identity
  /// max(x, 0).
  case relu
  /// x, or alpha x below zero.
  case leakyRelu(alpha: Float)
  /// x limited to a range.
  case clip(minimum: Float, maximum: Float)
  /// 1 / (1 + e^-x).
  case sigmoid
  /// The hyperbolic tangent.
  case tanh
  /// alpha x + beta limited to [0, 1].
  case hardSigmoid(alpha: Float, beta: Float)
  /// x limited(x / 6 + 1/2).
  case hardSwish
  /// x times the normal distribution function of x, or its approximation by a hyperbolic tangent.
  case gelu(isApproximate: Bool)
  /// x, or alpha (e^x - 1) below zero, times gamma.
  case elu(alpha: Float, gamma: Float)
  /// log(1 + e^x).
  case softplus
  /// x / (1 + |x|).
  case softsign
  /// x tanh(log(1 + e^x)).
  case mish
  /// The error function.
  case erf
  /// Elementary functions.
  case exponential, logarithm, squareRoot, reciprocal, negative, absolute, sine, cosine, sign
  /// Roundings: down, up, to nearest with ties to even, towards zero.
  case floor, ceiling, round, truncate
  /// 1 where x is 0, else 0.
  case not
  /// 1 where x is not 0, else 0.
  case isNonzero
  /// 1 where x is not a number, else 0.
  case isNaN
  /// The nearest 16-bit float.
  case narrow(HalfPrecision)

  package var name: String {
    switch self {
    case .identity: "Identity"
    case .relu: "Relu"
    case .leakyRelu: "LeakyRelu"
    case .clip: "Clip"
    case .sigmoid: "Sigmoid"
    case .tanh: "Tanh"
    case .hardSigmoid: "HardSigmoid"
    case .hardSwish: "HardSwish"
    case .gelu: "Gelu"
    case .elu(_, let gamma): gamma == 1 ? "Elu" : "Selu"
    case .softplus: "Softplus"
    case .softsign: "Softsign"
    case .mish: "Mish"
    case .erf: "Erf"
    case .exponential: "Exp"
    case .logarithm: "Log"
    case .squareRoot: "Sqrt"
    case .reciprocal: "Reciprocal"
    case .negative: "Neg"
    case .absolute: "Abs"
    case .sine: "Sin"
    case .cosine: "Cos"
    case .sign: "Sign"
    case .floor: "Floor"
    case .ceiling: "Ceil"
    case .round: "Round"
    case .truncate, .narrow: "Cast"
    case .not: "Not"
    case .isNonzero: "Cast"
    case .isNaN: "IsNaN"
    }
  }

  package var quantization: QuantizationRule {
    switch self {
    case .identity, .relu, .clip: .sharedRange
    case .leakyRelu, .sigmoid: .ownRange
    default: .float
    }
  }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard let x = inputs.first else { throw ShapeMismatch("the node has no input") }
    return x
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    func map(_ body: (Float) -> Float) -> Tensor { ElementwiseKernel.map(x, body) }
    switch self {
    case .identity: return x
    case .relu: return ElementwiseKernel.map(x) { $0 <= 0 ? 0 : $0 }
    case .leakyRelu(let alpha): return ElementwiseKernel.map(x) { $0 >= 0 ? $0 : alpha * $0 }
    case .clip(let minimum, let maximum):
      return ElementwiseKernel.map(x) { Swift.min(Swift.max($0, minimum), maximum) }
    case .sigmoid: return ElementwiseKernel.map(x, ElementwiseKernel.sigmoid)
    case .tanh: return ElementwiseKernel.map(x, ElementwiseKernel.tanh)
    case .hardSigmoid(let alpha, let beta):
      return ElementwiseKernel.map(x) { Swift.min(Swift.max(alpha * $0 + beta, 0), 1) }
    case .hardSwish: return ElementwiseKernel.map(x) { $0 * Swift.min(Swift.max($0 / 6 + 0.5, 0), 1) }
    case .gelu(false): return map { 0.5 * $0 * (1 + erff($0 * 0.707_106_77)) }
    case .gelu(true): return map { 0.5 * $0 * (1 + tanhf(0.797_884_56 * ($0 + 0.044715 * $0 * $0 * $0))) }
    case .elu(let alpha, let gamma): return map { gamma * ($0 > 0 ? $0 : alpha * expm1f($0)) }
    case .softplus: return map(Self.softplus)
    case .softsign: return map { $0 / (1 + $0.magnitude) }
    case .mish: return map { $0 * tanhf(Self.softplus($0)) }
    case .erf: return map(erff)
    case .exponential: return map(expf)
    case .logarithm: return map(logf)
    case .squareRoot: return ElementwiseKernel.map(x) { $0.squareRoot() }
    case .reciprocal: return ElementwiseKernel.map(x) { 1 / $0 }
    case .negative: return ElementwiseKernel.map(x) { -$0 }
    case .absolute: return ElementwiseKernel.map(x) { $0.magnitude }
    case .sine: return map(sinf)
    case .cosine: return map(cosf)
    case .sign: return map { $0 > 0 ? 1 : $0 < 0 ? -1 : 0 }
    case .floor: return map { $0.rounded(.down) }
    case .ceiling: return map { $0.rounded(.up) }
    case .round: return map { $0.rounded(.toNearestOrEven) }
    case .truncate: return map { $0.rounded(.towardZero) }
    case .narrow(let precision): return precision.rounded(x)
    case .not: return map { $0 == 0 ? 1 : 0 }
    case .isNonzero: return map { $0 == 0 ? 0 : 1 }
    case .isNaN: return ElementwiseKernel.map(x) { $0.isNaN ? 1 : 0 }
    }
  }

  private static func softplus(_ x: Float) -> Float { x > 20 ? x : log1pf(expf(x)) }
}

extension Operation {
  /// The input itself.
  package static var identity: Operation { Operation(Pointwise.identity) }
  /// max(x, 0).
  package static var relu: Operation { Operation(Pointwise.relu) }
  /// x, or alpha x below zero.
  static func leakyRelu(alpha: Float) -> Operation { Operation(Pointwise.leakyRelu(alpha: alpha)) }
  /// x limited to a range.
  static func clip(minimum: Float, maximum: Float) -> Operation {
    Operation(Pointwise.clip(minimum: minimum, maximum: maximum))
  }
  /// 1 / (1 + e^-x).
  static var sigmoid: Operation { Operation(Pointwise.sigmoid) }
  /// The hyperbolic tangent.
  static var tanh: Operation { Operation(Pointwise.tanh) }
}
