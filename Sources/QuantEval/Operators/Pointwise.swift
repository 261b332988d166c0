internal import Glibc
internal import TextFormats

/// A function of one element at a time.
enum Pointwise: Operator {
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

  var name: String {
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

  var quantization: QuantizationRule {
    switch self {
    case .identity, .relu, .clip: .sharedRange
    case .leakyRelu, .sigmoid: .ownRange
    default: .float
    }
  }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard let x = inputs.first else { throw ShapeMismatch("the node has no input") }
    return x
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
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
  static var identity: Operation { Operation(Pointwise.identity) }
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

extension Pointwise: OnnxOperator {
  /// Functions without attributes.
  private static let plain: [Pointwise] = [
    .relu, .sigmoid, .tanh, .hardSwish, .softplus, .softsign, .mish, .erf, .exponential, .logarithm, .squareRoot,
    .reciprocal, .negative, .absolute, .sine, .cosine, .sign, .floor, .ceiling, .round, .not,
  ]

  var sinceOpset: Int64 {
    switch self {
    case .hardSwish: 14
    case .mish: 18
    case .gelu: 20
    default: 13
    }
  }

  static let types =
    plain.map(\.name) + [
      "Cast", "Clip", "Dropout", "Elu", "Gelu", "HardSigmoid", "Identity", "IsNaN", "LeakyRelu", "Selu",
    ]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let own: Pointwise
    switch node.type {
    case "LeakyRelu": own = .leakyRelu(alpha: node.float("alpha", 0.01))
    case "HardSigmoid": own = .hardSigmoid(alpha: node.float("alpha", 0.2), beta: node.float("beta", 0.5))
    case "Elu": own = .elu(alpha: node.float("alpha", 1), gamma: 1)
    case "Selu": own = .elu(alpha: node.float("alpha", 1.673_263_2), gamma: node.float("gamma", 1.050_701))
    case "Gelu": own = .gelu(isApproximate: node.text("approximate", "none") == "tanh")
    case "Clip": own = try clip(node, reader)
    case "Cast": return try readCast(node, &reader)
    case "Identity": return try reader.alias(node)
    case "IsNaN": return try reader.append(node, Pointwise.isNaN, inputs: [node.inputs.first ?? ""], isWhole: true)
    case "Dropout":
      if let mode = try reader.constant(node, input: 2, "training mode"), mode.values.contains(where: { $0 != 0 }) {
        throw reader.error(node, "the training mode is not supported", suggestion: "export the model for inference")
      }
      return try reader.alias(node)
    default:
      guard let found = plain.first(where: { $0.name == node.type }) else { return }
      own = found
    }
    try reader.append(node, own, inputs: [node.inputs.first ?? ""])
  }

  /// The limits are attributes up to opset 10 and inputs since; either may be missing.
  private static func clip(_ node: OnnxNode, _ reader: OnnxReader) throws(InputError) -> Pointwise {
    var minimum = node.float("min", -.greatestFiniteMagnitude)
    var maximum = node.float("max", .greatestFiniteMagnitude)
    if let limit = try reader.constant(node, input: 1, "minimum"), limit.count == 1 { minimum = limit.values[0] }
    if let limit = try reader.constant(node, input: 2, "maximum"), limit.count == 1 { maximum = limit.values[0] }
    return .clip(minimum: minimum, maximum: maximum)
  }

  /// All numbers are held as floats: only what a cast cuts off is computed.
  private static func readCast(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard let type = OnnxTensor.ElementType(rawValue: Int64(node.integer("to", 0))) else {
      throw reader.error(node, "the element type to cast to is not supported")
    }
    let isWhole = reader.isWhole(node.inputs.first ?? "")
    if type == .boolean {
      try reader.append(node, Pointwise.isNonzero, inputs: [node.inputs.first ?? ""], isWhole: true)
    } else if type.isFloating || isWhole {
      try reader.alias(node, isWhole: !type.isFloating)
    } else {
      try reader.append(node, Pointwise.truncate, inputs: [node.inputs.first ?? ""], isWhole: true)
    }
  }

  func write(_ draft: inout OnnxDraft) {
    switch self {
    case .leakyRelu(let alpha): draft.attributes = [.float("alpha", alpha)]
    case .hardSigmoid(let alpha, let beta): draft.attributes = [.float("alpha", alpha), .float("beta", beta)]
    case .elu(let alpha, let gamma):
      draft.attributes = [.float("alpha", alpha)] + (gamma == 1 ? [] : [.float("gamma", gamma)])
    case .gelu(let isApproximate): draft.attributes = isApproximate ? [.text("approximate", "tanh")] : []
    case .clip(let minimum, let maximum):
      draft.addConstant("minimum", Tensor(shape: [], values: [minimum]))
      draft.addConstant("maximum", Tensor(shape: [], values: [maximum]))
    // Truth and whole numbers are floats in the written model, too.
    case .truncate:
      draft.insert("Cast", [.integer("to", 7)])
      draft.attributes = [.integer("to", 1)]
    case .not, .isNonzero:
      draft.insert("Cast", [.integer("to", 9)])
      if self == .not { draft.insert("Not", []) }
      draft.type = "Cast"
      draft.attributes = [.integer("to", 1)]
    case .narrow(let precision):
      draft.insert("Cast", [.integer("to", Int(precision.elementType.rawValue))])
      draft.attributes = [.integer("to", 1)]
    case .isNaN: draft.follow("Cast", [.integer("to", 1)])
    default: break
    }
  }
}
