/// An original model and another version of it, which run on the same rows.
///
/// Inputs and outputs are matched by name. Their order, their float type and whether the batch is fixed may differ.
package struct ModelPair {
  let original: Forward
  let other: Forward
  /// Rows that run together.
  let batch: Int
  /// The shapes of all tensors for such a batch.
  package let shapes: (original: [String: [Int]], other: [String: [Int]])

  package init(
    original: Forward, other: Forward, batch: Int, shapes: (original: [String: [Int]], other: [String: [Int]])
  ) {
    self.original = original
    self.other = other
    self.batch = batch
    self.shapes = shapes
  }

  /// Calls `body` with each batch and the number of its rows that count.
  ///
  /// A fixed batch is filled with its last row.
  func forEachBatch(_ rows: Tensor, _ body: (_ batch: Tensor, _ count: Int) -> Void) {
    let isFixed = original.network.fixedBatch ?? other.network.fixedBatch != nil
    for start in stride(from: 0, to: rows.shape[0], by: batch) {
      let count = min(batch, rows.shape[0] - start)
      body(rows.rows((0..<(isFixed ? batch : count)).map { start + min($0, count - 1) }), count)
    }
  }

  /// Runs the other model on a batch of the original's rows.
  /// - Parameter visit: Sees each computed tensor, and returns the value to continue with.
  func runOther(_ batch: Tensor, visit: (_ name: String, _ tensor: Tensor) -> Tensor) {
    var inputs: [String: Tensor] = [:]
    for name in original.network.inputs.map(\.name) {
      let tensor = original.network.inputPart(name)?.compute([batch]) ?? batch
      inputs[name] = HalfPrecision(other.network.inputPart(name)?.type)?.rounded(tensor) ?? tensor
    }
    let placeholder = Tensor(shape: [other.network.fixedBatch ?? batch.shape[0]] + other.network.inputShape)
    withoutActuallyEscaping(visit) { visit in
      _ = other.run(placeholder, round: { name, tensor in inputs[name] ?? visit(name, tensor) })
    }
  }

  /// Outputs of the other model, in the layouts of the original's.
  package func otherOutputs(_ layouts: [OutputLayout], of rows: Tensor) -> [Tensor] {
    var outputs = layouts.map { _ in Tensor(shape: [0], values: []) }
    forEachBatch(rows) { batch, count in
      runOther(batch) { name, tensor in
        if let index = layouts.firstIndex(where: { $0.name == name }) {
          original.append(tensor, layouts[index], of: batch, count: count, to: &outputs[index])
        }
        return tensor
      }
    }
    return outputs
  }
}

extension Network {
  /// The operator that takes an input out of a row; `nil` if the row is the input.
  package func inputPart(_ name: String) -> InputPart? {
    producer(of: name).flatMap { nodes[$0].operation.as(InputPart.self) }
  }
}
