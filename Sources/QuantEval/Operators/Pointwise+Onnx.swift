internal import TextFormats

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
