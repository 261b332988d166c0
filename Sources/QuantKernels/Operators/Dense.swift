/// y = x W^T + b over the last axis, with a weight [out, in] and perhaps a bias [out].
package struct Dense: Operator {
  /// Whether the model called it Gemm (rank 2) or MatMul (any rank).
  package var isGemm: Bool

  package init(isGemm: Bool) {
    self.isGemm = isGemm
  }

  package var name: String { isGemm ? "Gemm" : "MatMul" }
  package var quantization: QuantizationRule { .layer }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count >= 2, inputs[1].count == 2, let last = inputs[0].last, last == inputs[1][1],
      inputs[0].count >= 2 || !isGemm
    else {
      throw ShapeMismatch(
        "a weight of shape \(inputs.dropFirst().first ?? []) does not fit an input of shape \(inputs.first ?? [])")
    }
    try Shapes.checkBias(inputs, outputs: inputs[1][0])
    return try Shapes.limited(inputs[0].dropLast() + [inputs[1][0]])
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    DenseKernel.forward(inputs[0], weight: inputs[1], bias: inputs.count > 2 ? inputs[2].values : nil)
  }
}

extension Operation {
  /// A dense layer.
  package static func dense(isGemm: Bool) -> Operation { Operation(Dense(isGemm: isGemm)) }
}

/// The product of two computed matrices, leading axes broadcast.
package struct MatrixMultiplication: Operator {
  package init() {}

  package var name: String { "MatMul" }
  package var quantization: QuantizationRule { .ownRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 2 else { throw ShapeMismatch("two inputs are expected, there are \(inputs.count)") }
    let (a, b) = (inputs[0], inputs[1])
    guard a.count >= 2, b.count >= 2, a[a.count - 1] == b[b.count - 2] else {
      throw ShapeMismatch("matrices of the shapes \(a) and \(b) cannot be multiplied")
    }
    return try Shapes.limited(
      Shapes.broadcast(Array(a.dropLast(2)), Array(b.dropLast(2))) + [a[a.count - 2], b[b.count - 1]])
  }

  package func compute(_ inputs: [Tensor]) -> Tensor { MatrixKernel.product(inputs[0], inputs[1]) }
}

extension Operation {
  /// The product of two computed matrices.
  static var matrixProduct: Operation { Operation(MatrixMultiplication()) }
}
