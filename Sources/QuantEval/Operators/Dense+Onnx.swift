internal import TextFormats

extension Dense: OnnxOperator {
  static let types = ["Gemm"]

  /// Y = alpha A' B' + beta C, with a constant B and C: the weight is stored as [out, in], alpha and beta in it.
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("transA", 0) == 0 else { throw reader.error(node, "a transposed input is not supported") }
    guard node.inputs.count > 1 else { throw reader.error(node, "it has no weight") }
    guard var weight = reader.known(node.inputs[1]) else { return try readComputed(node, &reader) }
    guard weight.shape.count == 2 else { throw reader.error(node, "its weight has the shape \(weight.shape)") }
    if node.integer("transB", 0) == 0 { weight = Rearrangement.transpose(weight, [1, 0]) }
    let alpha = node.float("alpha", 1)
    if alpha != 1 { weight = Pairwise.multiply.compute([weight, Tensor(shape: [], values: [alpha])]) }
    var parameters = [(node.inputs[1], weight)]
    if let bias = try reader.constant(node, input: 2, "bias") {
      let outputs = weight.shape[0]
      guard bias.count == outputs || bias.count == 1, bias.shape.last ?? 1 == bias.count else {
        throw reader.error(node, "a bias of shape \(bias.shape) does not fit \(outputs) outputs")
      }
      let beta = node.float("beta", 1)
      let values = (0..<outputs).map { bias.values[bias.count == 1 ? 0 : $0] * beta }
      parameters.append((node.inputs[2], Tensor(shape: [outputs], values: values)))
    }
    try reader.append(node, Dense(isGemm: true), inputs: [node.inputs[0]], parameters: parameters)
  }

  /// Gemm of two computed matrices, in its parts.
  private static func readComputed(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let hasSum = node.inputs.count > 2 && !node.inputs[2].isEmpty
    guard node.float("alpha", 1) == 1, !hasSum || node.float("beta", 1) == 1 else {
      throw reader.error(node, "factors are supported with a constant weight only")
    }
    var right = node.inputs[1]
    if node.integer("transB", 0) != 0 {
      right = try reader.appendPart(node, "transpose", Transposition(order: [1, 0]), inputs: [right])
    }
    let factors = [node.inputs[0], right]
    guard hasSum else { return try reader.append(node, MatrixMultiplication(), inputs: factors) }
    let product = try reader.appendPart(node, "product", MatrixMultiplication(), inputs: factors)
    try reader.append(node, Pairwise.add, inputs: [product, node.inputs[2]])
  }

  func write(_ draft: inout OnnxDraft) {
    if isGemm { draft.attributes = [.integer("transB", 1)] }
  }
}

extension MatrixMultiplication: OnnxOperator {
  static let types = ["MatMul"]

  /// A constant matrix on the right is the weight of a dense layer; everything else is a product of two tensors.
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.inputs.count == 2 else {
      throw reader.error(node, "two inputs are expected, there are \(node.inputs.count)")
    }
    if let weight = reader.known(node.inputs[1]), weight.shape.count == 2, reader.known(node.inputs[0]) == nil {
      return try reader.append(
        node, Dense(isGemm: false), inputs: [node.inputs[0]],
        parameters: [(node.inputs[1], Rearrangement.transpose(weight, [1, 0]))])
    }
    try reader.append(node, MatrixMultiplication(), inputs: node.inputs)
  }
}
