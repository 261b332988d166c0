/// Axes of extent 1 repeated; one of them may follow the batch, which the second input knows.
package struct Expansion: Operator {
  /// Extents of the output; `nil` is the batch.
  package var extents: [Int?]

  package init(extents: [Int?]) {
    self.extents = extents
  }

  package var name: String { "Expand" }
  package var quantization: QuantizationRule { .sharedRange }

  private func target(_ inputs: [[Int]]) -> [Int] { extents.map { $0 ?? inputs.last?.first ?? 1 } }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    try Shapes.broadcast(inputs[0], Shapes.limited(target(inputs)))
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let shapes = inputs.map(\.shape)
    guard let shape = try? shape(of: shapes) else { preconditionFailure("the network was checked") }
    return Rearrangement.expand(inputs[0], shape)
  }
}
